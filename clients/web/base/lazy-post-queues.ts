/**
 * Takes the place of the client's post-queues.ts in the pages' build (vite.config.ts), so that it loads with the trading page.
 * It must not load with the first order, which would wait without a deadline for a download.
 */
import type * as queues from '../../core/exchange/post-queues.ts'

type Queues = Pick<queues.PostQueues, keyof queues.PostQueues>

let Provided: typeof queues.PostQueues | undefined

/** A page that trades calls this before its first request. */
export function providePostQueues(code: typeof queues.PostQueues): void {
  Provided = code
}

export class PostQueues implements Queues {
  readonly #options: queues.PostQueuesOptions
  #queues: Queues | undefined

  constructor(options: queues.PostQueuesOptions) {
    this.#options = options
  }

  add(post: queues.Post): Promise<object> {
    if (Provided === undefined) return Promise.reject(new Error('call `providePostQueues` first'))

    this.#queues ??= new Provided(this.#options)
    return this.#queues.add(post)
  }
}
