/** A session's topics: values that the server pushes when they change. Source: docs/reference/protocol.md, "Topics". */
import { isRetried } from '../../../protocol/socket/retried-errors.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { Channel } from '../connection/channel.ts'
import { visitEach } from '../listeners.ts'

/** `value` is null if the thing does not exist for this reader, or if the server refuses the topic. */
export type TopicListener<Value> = (value: Value | null) => void

interface Topic {
  readonly listeners: Set<{ readonly listener: TopicListener<never> }>
  frameId?: number
  value?: unknown
}

export class Topics {
  readonly #options: Channel
  readonly #topics = new Map<string, Topic>()

  constructor(options: Channel) {
    this.#options = options
  }

  listen(name: string, listener: TopicListener<never>): () => void {
    const topic: Topic = this.#topics.get(name) ?? { listeners: new Set() }
    this.#topics.set(name, topic)
    const entry = { listener }
    if (topic.listeners.add(entry).size === 1) this.#request(name)
    else if (topic.value !== undefined) this.#options.notify(listener, topic.value as never)
    return () => {
      if (!topic.listeners.delete(entry) || topic.listeners.size > 0) return
      this.#topics.delete(name)
      this.#options.send({ type: 'unlisten', id: this.#options.nextFrameId(), topic: name })
    }
  }

  /** Requests every topic on a socket that has just opened. */
  resume(): void {
    for (const name of this.#topics.keys()) this.#request(name)
  }

  onPushed(name: string, value: unknown): void {
    const topic = this.#topics.get(name)
    if (topic === undefined) return
    topic.value = value
    visitEach(topic.listeners, ({ listener }) => this.#options.notify(listener, value as never))
  }

  /** Returns false if the error belongs to another request. */
  onError({ code, replyTo, retryAfterMs = 1_000 }: ServerFrameOf<'error'>): boolean {
    const [name] = [...this.#topics].find(([, { frameId }]) => frameId === replyTo) ?? []
    if (name === undefined) return false
    if (isRetried(code)) this.#options.later(retryAfterMs, () => this.#request(name))
    else this.onPushed(name, null)
    return true
  }

  #request(name: string): void {
    const topic = this.#topics.get(name)
    if (topic === undefined) return
    topic.frameId = this.#options.nextFrameId()
    this.#options.send({ type: 'listen', id: topic.frameId, topic: name })
  }
}
