/**
 * The result of a function that reads over HTTP, as a store for user interfaces. The function runs again whenever one of its
 * responses changes. Like `LotWatch`, a query fits React's `useSyncExternalStore` as it is.
 */

import type { HouseHttp } from '../http/http.ts'
import { type Notify, visitEach } from '../listeners.ts'
import { Opaque } from '../opaque.ts'
import type { Answer, LiveRead } from './live-read.ts'

export interface LiveSnapshot<Data> {
  /** Undefined until the function has returned, and after it has thrown. It stays while the server cannot be reached. */
  readonly data: Data | undefined
  /** Why there is no data: what the function threw, or the failure of a read that is being retried. */
  readonly error: unknown
  /** False while the rest may be out of date. */
  readonly isLive: boolean
}

/** It may run at any time, so it must change nothing, not even a response. */
export type LiveLoad<Data> = (http: HouseHttp) => Promise<Data>

export interface QueryContext {
  readonly notify: Notify
  findRead(path: string): LiveRead
  createHttp(get: (path: string) => Promise<unknown>): HouseHttp
  /** Called when the query gains its first subscriber, loses its last one, or has finished a run. */
  onChange(): void
}

/** The reads of one call of the function, each with the answer that the call was given. */
type Run = Map<LiveRead, Answer | undefined>

const unloaded = Object.freeze({ data: undefined, error: undefined, isLive: false })

export class LiveQuery<Data> extends Opaque {
  readonly #load: LiveLoad<Data>
  readonly #context: QueryContext
  readonly #subscribers = new Set<{ readonly onChange: () => void }>()
  #snapshot: LiveSnapshot<Data> = unloaded
  #result: { readonly run: Run; readonly data?: Data; readonly error?: unknown } | undefined
  #running: Run | undefined

  /** Use `LiveStore.query`. */
  constructor(load: LiveLoad<Data>, context: QueryContext) {
    super()
    this.#load = load
    this.#context = context
  }

  /** Returns the same object until something changes. */
  readonly getSnapshot = (): LiveSnapshot<Data> => this.#snapshot

  /** The snapshot before anything has loaded, for React's rendering on a server. */
  readonly getServerSnapshot = (): LiveSnapshot<Data> => unloaded

  /** Calls `onChange` after each change, until the returned function is called. The query reads while it has a subscriber. */
  readonly subscribe = (onChange: () => void): (() => void) => {
    const subscriber = { onChange }
    if (this.#subscribers.add(subscriber).size === 1) {
      this.#context.onChange()
      void this.#run()
    }

    return () => {
      if (!this.#subscribers.delete(subscriber) || this.hasSubscribers) return
      this.#result = undefined
      this.#running = undefined
      this.#snapshot = unloaded
      this.#context.onChange()
    }
  }

  // ── For the store ────────────────────────────────────────────────────────────────────────────────────

  get hasSubscribers(): boolean {
    return this.#subscribers.size > 0
  }

  /** Whether the snapshot has a result that is about to be replaced. */
  get isUpdating(): boolean {
    return this.#result !== undefined && this.#running !== undefined
  }

  get reads(): readonly LiveRead[] {
    return [...(this.#result?.run.keys() ?? []), ...(this.#running?.keys() ?? [])]
  }

  /** Runs the function again if an answer has changed, and publishes the snapshot if it differs. */
  update(): void {
    const failure = this.reads.find((read) => read.failure !== undefined)?.failure
    // A run is left to finish, so that frequent changes cannot starve it, unless it is waiting for a read that fails.
    const latest = this.#running === undefined ? this.#result?.run : failure ? this.#running : undefined
    const isOutdated = [...(latest ?? [])].some(([read, given]) => given && given !== read.answer)
    if (isOutdated) void this.#run()

    const before = this.#snapshot
    const data = this.#result?.data
    const error = this.#result === undefined ? failure : this.#result.error
    const isCurrent = this.#running === undefined || before.isLive
    const isLive = isCurrent && this.reads.every((read) => read.isLive)
    if (data === before.data && error === before.error && isLive === before.isLive) return

    this.#snapshot = Object.freeze({ data, error, isLive })
    visitEach(this.#subscribers, ({ onChange }) => this.#context.notify(onChange, undefined))
  }

  async #run(): Promise<void> {
    const run: Run = new Map()
    this.#running = run
    const http = this.#context.createHttp((path) => this.#get(run, path))

    let outcome: { readonly data: Data } | { readonly error: unknown }
    try {
      outcome = { data: await this.#load(http) }
    } catch (error) {
      outcome = { error }
    }
    if (this.#running !== run) return

    this.#running = undefined
    this.#result = { run, ...outcome }
    this.#context.onChange()
  }

  /** A read that fails keeps the function waiting, so no `catch` can turn a lost request into an empty list. */
  async #get(run: Run, path: string): Promise<unknown> {
    const read = this.#context.findRead(path)
    run.set(read, run.get(read))

    const answer = await read.waitForAnswer()
    run.set(read, run.get(read) ?? answer)
    if (answer.value instanceof Error) throw answer.value
    return answer.value
  }
}
