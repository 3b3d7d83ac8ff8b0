/**
 * Loads the first views of a catalogue's lots, or a lot's earlier bids, which numbered events then keep up to date.
 *
 * These are not live reads, because each bid would send a whole page of lots again, and no cache could keep their texts.
 */
import { ProblemError } from '../../core/index.ts'
import { sentenceFor, watchForStaleReads } from '../base/app.ts'

/** The shortest time between two reads while the reader scrolls. */
const gapMs = 250
const retryMs = 3_000

/** Runs one read at a time, and retries until a response is current. All requests during a read share one further read. */
export class CardLoader {
  readonly #read: () => Promise<unknown>
  #isDue = false
  #isRunning = false
  #hasStopped = false

  constructor(read: () => Promise<unknown>) {
    this.#read = read
  }

  readonly request = (): void => {
    this.#isDue = true
    if (!this.#isRunning) void this.#run()
  }

  readonly stop = (): void => {
    this.#hasStopped = true
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    // Gathers the requests of one render.
    await Promise.resolve()
    while (this.#isDue && !this.#hasStopped) {
      this.#isDue = false
      let hasFailed = false
      const mayBeStale = watchForStaleReads()
      await this.#read().catch((error: unknown) => {
        // The masthead shows a lost connection. `sentenceFor` rethrows programming errors.
        sentenceFor(error)
        if (error instanceof ProblemError && error.problem.status < 429) return
        hasFailed = true
      })

      const isRetry = hasFailed || mayBeStale()
      this.#isDue ||= isRetry
      const pauseMs = isRetry ? retryMs * (0.5 + Math.random()) : gapMs
      await new Promise((resolve) => setTimeout(resolve, pauseMs))
    }
    this.#isRunning = false
  }
}
