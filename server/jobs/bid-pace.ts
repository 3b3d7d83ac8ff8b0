/**
 * Paces the notifications of accepted bids.
 *
 * A buyer gets one a second for each auction, and that is the latest.
 *
 * Invariant: the last one is always sent. It waits for the end of its second only while nothing else is to be sent to the buyer, so
 * that it delays neither a lost lead nor the end of an auction. Source: docs/reference/spec.md PUBLISH8.
 */
import type { Clock } from '../../lib/runtime/clock.ts'

export const bidPaceMs = 1_000
/** Pairs of buyer and auction whose last notification is remembered; of more, the oldest may get another one early. */
const remembered = 10_000

/** What else waits for the buyer, at any moment. */
export interface Followers {
  /** A later accepted bid in the same auction. */
  readonly hasNewer: () => boolean
  readonly hasAny: () => boolean
}

export class BidPace {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'setTimer'>
  /** When the last one was sent, by buyer and auction; the oldest first. */
  readonly #sentMs = new Map<string, number>()
  readonly #waiting = new Map<string, () => void>()

  constructor(clock: Pick<Clock, 'monotonicMs' | 'setTimer'>) {
    this.#clock = clock
  }

  /**
   * Resolves when the first message of a line (a buyer, or one of its further webhooks) is to be sent, or with `false` where a
   * later one takes its place.
   */
  async turn(line: string, auctionId: string, followers: Followers): Promise<boolean> {
    const key = `${line} ${auctionId}`
    for (;;) {
      if (followers.hasNewer()) return false
      const nowMs = this.#clock.monotonicMs()
      const waitMs = (this.#sentMs.get(key) ?? Number.NEGATIVE_INFINITY) + bidPaceMs - nowMs
      if (waitMs <= 0 || followers.hasAny()) {
        this.#remember(key, nowMs)
        return true
      }
      await new Promise<void>((resolve) => {
        const cancel = this.#clock.setTimer(waitMs, () => this.wake(line))
        this.#waiting.set(line, () => {
          cancel()
          resolve()
        })
      })
    }
  }

  /** Something else is to be sent in this line. */
  wake(line: string): void {
    const waiting = this.#waiting.get(line)
    this.#waiting.delete(line)
    waiting?.()
  }

  /** All are looked at again: the caller stops. */
  wakeAll(): void {
    for (const line of [...this.#waiting.keys()]) this.wake(line)
  }

  #remember(key: string, nowMs: number): void {
    this.#sentMs.delete(key)
    this.#sentMs.set(key, nowMs)
    for (const [oldest, sentMs] of this.#sentMs) {
      if (this.#sentMs.size <= remembered && nowMs - sentMs < bidPaceMs) return
      this.#sentMs.delete(oldest)
    }
  }
}
