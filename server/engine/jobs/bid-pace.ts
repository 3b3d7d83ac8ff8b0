/**
 * Limits `NEW_BID` notifications to one per second per buyer and auction.
 *
 * The latest one is always sent. It waits out its second only while nothing else is queued for the buyer, so
 * it never delays an outbid or end-of-auction notification. Source: docs/internals/spec.md PUBLISH8.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'

export const bidPaceMs = 1_000
/** How many buyer and auction pairs are remembered. An evicted pair may get its next notification early. */
const remembered = 10_000

/** Reports which other messages are currently queued for the buyer. */
export interface Followers {
  /** Whether a later `NEW_BID` for the same auction is queued. */
  readonly hasNewer: () => boolean
  readonly hasAny: () => boolean
}

export class BidPace {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'setTimer'>
  /** When the last notification was sent, by buyer and auction, oldest first. */
  readonly #sentMs = new Map<string, number>()
  readonly #waiting = new Map<string, () => void>()

  constructor(clock: Pick<Clock, 'monotonicMs' | 'setTimer'>) {
    this.#clock = clock
  }

  /**
   * Resolves with true when the first message in a recipient's queue (`line`) may be sent, or with false if a
   * later one replaces it.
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

  /** Call when another message is queued for this recipient. */
  wake(line: string): void {
    const waiting = this.#waiting.get(line)
    this.#waiting.delete(line)
    waiting?.()
  }

  /** Wakes all waiters, so that they notice that the publisher is stopping. */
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
