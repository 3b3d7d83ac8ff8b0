/** Takes the place of the client's book-watches.ts in the pages' build (vite.config.ts), so that it loads with the first watch. */
import type { Channel } from '../../core/connection/channel.ts'
import type * as books from '../../core/exchange/book-watches.ts'

type Watches = Pick<books.BookWatches, keyof books.BookWatches>

export class BookWatches implements Watches {
  readonly #channel: Channel
  #loaded: Watches | undefined

  constructor(channel: Channel) {
    this.#channel = channel
  }

  watch(...given: Parameters<Watches['watch']>): () => void {
    let isStopped = false
    let stop: (() => void) | undefined
    import('../../core/exchange/book-watches.ts').then(
      (code) => {
        this.#loaded ??= new code.BookWatches(this.#channel)
        if (!isStopped) stop = this.#loaded.watch(...given)
      },
      // `load-code.ts` reports a failed download.
      () => undefined,
    )
    return () => {
      isStopped = true
      stop?.()
    }
  }

  readonly resume: Watches['resume'] = () => this.#loaded?.resume()
  readonly clear: Watches['clear'] = () => this.#loaded?.clear()
  readonly onSubscribed: Watches['onSubscribed'] = (frame) => this.#loaded?.onSubscribed(frame)
  readonly onFrame: Watches['onFrame'] = (frame) => this.#loaded?.onFrame(frame)
  readonly onError: Watches['onError'] = (error) => this.#loaded?.onError(error) ?? false
}
