/**
 * Decides at which ticks of the reconciliation Stripe is polled. Stripe allows an account with few payments 10,000 reads a month,
 * and an idle server with the default tick of 15 seconds uses 4,320.
 */

/** Ticks between the polls of an idle server. After any activity, it also polls at every tick for this long. */
const idleTicks = 40
/** Ticks between polls while only old payments are undecided, such as a page that its buyer has abandoned. */
const staleTicks = 8

/** `fresh`: something undecided changed within the last hour, or has yet to be sent. */
export type Waiting = 'fresh' | 'stale' | 'nothing'

export class PollSchedule {
  #sincePoll = Number.POSITIVE_INFINITY
  #sinceActivity = Number.POSITIVE_INFINITY
  #failures = 0

  /** Somebody has used card payments, so more may follow that the books do not know of, such as a saved card. */
  noteActivity(): void {
    this.#sinceActivity = 0
  }

  /** Counts a tick, and returns whether to poll now. */
  tick(waiting: Waiting): boolean {
    if (waiting === 'fresh') this.noteActivity()
    const isActive = this.#sinceActivity++ < idleTicks
    const usual = isActive ? 1 : waiting === 'stale' ? staleTicks : idleTicks
    const backoff = Math.min(2 ** (this.#failures - 1), staleTicks)
    if (++this.#sincePoll < (this.#failures === 0 ? usual : backoff)) return false
    this.#sincePoll = 0
    return true
  }

  noteResult(isComplete: boolean): void {
    this.#failures = isComplete ? 0 : this.#failures + 1
  }
}
