/**
 * Retries every e-mail that was given up, in the background. A dead letter stays until it is sent or requeued, so a
 * restart in between loses nothing. Source: docs/internals/spec.md OFFICE4.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { type MailRetry, mailEndpoint } from '../../../protocol/office/mail.ts'
import type { Notifications } from '../../engine/jobs/notification-routes.ts'

/** A run stops once failed attempts have taken this long, because it keeps other callers from the dead letters. */
const failingMs = 60_000

interface RetryParts {
  readonly notifications: Notifications | undefined
  readonly clock: Clock
  readonly logger: Logger
}

export class RetryAllMail {
  readonly #parts: RetryParts
  /** For other callers that change dead letters. They are refused during a run, so that nothing is sent twice. */
  readonly guarded: Notifications | undefined
  #otherVisits = 0
  #latest: MailRetry | undefined

  constructor(parts: RetryParts) {
    const { notifications } = parts
    this.#parts = parts
    this.guarded = notifications && {
      ...notifications,
      visitDeadLetters: (decide) => this.#visitUnlessRunning(notifications.visitDeadLetters(decide)),
    }
  }

  /** The current run, or else the last one. */
  get latest(): MailRetry | undefined {
    return this.#latest
  }

  /** Starts a run unless one is in progress. Returns `undefined` if another caller is using the dead letters. */
  start(): MailRetry | undefined {
    if (this.#latest?.running) return this.#latest
    if (this.#otherVisits > 0) return undefined
    const run: MailRetry = { running: true, retried: 0, dropped: 0, failed: 0 }
    this.#latest = run
    void this.#run(run)
      .catch((error: unknown) => {
        this.#parts.logger.warn('mail_retry_failed', { error })
        run.reason = 'The failed messages could not be read. Try again.'
      })
      .finally(() => {
        run.running = false
      })
    return run
  }

  async *#visitUnlessRunning<Visited>(visit: AsyncIterable<Visited>): AsyncIterable<Visited> {
    if (this.#latest?.running)
      throw Object.assign(new Error('failed e-mail is being retried: try again later'), { code: 'EBUSY' })
    this.#otherVisits += 1
    try {
      yield* visit
    } finally {
      this.#otherVisits -= 1
    }
  }

  async #run(run: MailRetry): Promise<void> {
    const { clock, notifications } = this.#parts
    // A requeued message may fail again, and return while the visit goes on.
    const seen = new Set<string>()
    const visit = notifications?.visitDeadLetters(({ endpoint, id }) => {
      if (endpoint !== mailEndpoint || seen.has(id)) return 'keep'
      seen.add(id)
      return 'retry'
    })
    let failedMs = 0
    let startedMs = clock.monotonicMs()
    for await (const { became, detail } of visit ?? []) {
      if (became === 'delivered' || became === 'requeued') run.retried += 1
      if (became === 'dropped') run.dropped += 1
      if (became === 'failed') {
        run.failed += 1
        if (detail !== undefined) run.reason = detail
        failedMs += clock.monotonicMs() - startedMs
        if (failedMs >= failingMs) return
      }
      startedMs = clock.monotonicMs()
    }
  }
}
