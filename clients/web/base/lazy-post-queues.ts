/** Takes the place of the client's post-queues.ts in the pages' build (vite.config.ts), so that it loads with the first order. */
import type * as queues from '../../core/exchange/post-queues.ts'

type Queues = Pick<queues.PostQueues, keyof queues.PostQueues>

export class PostQueues implements Queues {
  readonly #options: queues.PostQueuesOptions
  #loaded: Promise<Queues> | undefined

  constructor(options: queues.PostQueuesOptions) {
    this.#options = options
  }

  /** All calls wait for the same promise, so they keep their order. */
  async add(post: queues.Post): Promise<object> {
    this.#loaded ??= import('../../core/exchange/post-queues.ts').then(
      (code) => new code.PostQueues(this.#options),
      (error: unknown) => {
        this.#loaded = undefined
        throw error
      },
    )
    return await (await this.#loaded).add(post)
  }
}
