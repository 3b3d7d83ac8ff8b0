/** Decides what a screen reader is told about the clock of a followed lot. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { soonBelowMs } from '../base/countdown.ts'

const lastMinuteMs = 60_000
/** Each bid of a contest extends the lot, and speaking takes seconds. */
const quietMs = 20_000

export class ClosingNews {
  /** The close that the reader knows of. */
  #closesAt: number | undefined
  #isWarned = false
  #extendedAtMs = Number.NEGATIVE_INFINITY

  /** Call this after each change and every second. It returns each piece of news once. */
  take(lot: Pick<AuctionView, 'closesAt' | 'status'>, nowMs: number): 'last_minute' | 'extended' | undefined {
    const leftMs = lot.closesAt - nowMs
    if (lot.status !== 'open' || leftMs <= 0) return undefined

    const known = this.#closesAt ?? lot.closesAt
    const isExtended = lot.closesAt > known && known - nowMs <= soonBelowMs
    if (isExtended && nowMs - this.#extendedAtMs < quietMs) return undefined

    this.#closesAt = lot.closesAt
    if (isExtended) {
      this.#extendedAtMs = nowMs
      this.#isWarned = leftMs <= lastMinuteMs + quietMs
      return 'extended'
    }

    if (this.#isWarned || leftMs > lastMinuteMs) return undefined
    this.#isWarned = true
    return 'last_minute'
  }
}
