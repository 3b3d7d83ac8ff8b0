/** Runs the features' event handlers and followers, but only while a topic with keys or a live read needs them. */
import type { FeedBatch, StreamEvent } from '../../../state-cluster/engine.ts'
import type { TopicSet, Watch } from './topic-set.ts'

type Handler = (event: StreamEvent, watch: Watch) => void

export class ChangeWatch {
  readonly #sets: readonly TopicSet[]
  readonly #watch: Watch
  readonly #handlersByType = new Map<string, readonly Handler[]>()
  #running: AbortController | undefined

  constructor(sets: readonly TopicSet[], watch: Watch) {
    this.#sets = sets
    this.#watch = watch
    for (const [type, handler] of sets.flatMap(({ events = {} }) => Object.entries(events)))
      this.#handlersByType.set(type, [...(this.#handlersByType.get(type) ?? []), handler as Handler])
  }

  start(): void {
    if (this.#running !== undefined) return
    this.#running = new AbortController()
    for (const set of this.#sets) set.follow?.(this.#watch, this.#running.signal)
  }

  stop(): void {
    this.#running?.abort()
    this.#running = undefined
  }

  deliver({ events }: FeedBatch): void {
    if (this.#running === undefined) return
    for (const event of events) {
      const handlers = this.#handlersByType.get(event.type)
      if (handlers === undefined) continue
      for (const handle of handlers) handle(event, this.#watch)
    }
  }
}
