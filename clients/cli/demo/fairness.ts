/**
 * Judges a failure from the bidders' side: was a bid that was sent in time refused as late, and for how long was an old price
 * shown as live?
 *
 * It sees only what the bidders' own sessions see. `martillo cluster`, the chaos tests and the simulator all use it.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { BidOutcome, BidRequest, Clock, Session } from '../../core/index.ts'

/** A bid that is sent at least this long before the close must be judged on an open lot. */
export const inTimeMs = 1_000

export interface Fairness {
  /** Bids that were sent at least `inTimeMs` before the close that their bidder saw. */
  readonly sentInTime: number
  readonly refusedAsLate: number
  /** Sent in time, but the client gave up before any server had judged them. */
  readonly neverJudged: number
  /** The longest that a view was called current although another client had seen a newer event. */
  readonly longestStaleMs: number
}

/** What one session shows of one auction. */
interface Screen {
  readonly session: Session
  view: AuctionView | undefined
  isCurrent: boolean
  /** Monotonic. */
  staleSinceMs: number | undefined
}

interface Lot {
  readonly screens: Set<Screen>
  /** The latest event that any client knows of. */
  seq: number
}

export class FairnessRecord {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #lots = new Map<string, Lot>()
  readonly #counts = { sentInTime: 0, refusedAsLate: 0, neverJudged: 0 }
  #longestStaleMs = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** The totals so far. A view that is still old counts up to now. */
  read(): Fairness {
    for (const lot of this.#lots.values()) this.#review(lot)
    return { ...this.#counts, longestStaleMs: Math.round(this.#longestStaleMs) }
  }

  /** Watches an auction. `onView` gets `undefined` if the watch is refused. Returns the function that ends the watch. */
  watch(session: Session, auctionId: string, onView?: (view: AuctionView | undefined) => void): () => void {
    const lot = this.#lots.get(auctionId) ?? { screens: new Set(), seq: 0 }
    const screen: Screen = { session, view: undefined, isCurrent: true, staleSinceMs: undefined }
    this.#lots.set(auctionId, lot)
    lot.screens.add(screen)

    const end = session.watch(
      auctionId,
      (event) => {
        screen.view = event.type === 'refused' ? undefined : event.auction
        this.#review(lot, screen.view?.seq)
        onView?.(screen.view)
      },
      (isCurrent) => {
        screen.isCurrent = isCurrent
        this.#review(lot)
      },
    )
    return () => {
      end()
      this.#review(lot)
      lot.screens.delete(screen)
      if (lot.screens.size === 0) this.#lots.delete(auctionId)
    }
  }

  /** Bids through a session that watches the auction, and settles as `Session.placeBid` does. */
  async placeBid(session: Session, request: BidRequest): Promise<BidOutcome> {
    const lot = this.#lots.get(request.auctionId)
    const view = [...(lot?.screens ?? [])].find((screen) => screen.session === session)?.view
    const isInTime = view?.status === 'open' && session.serverNowMs() <= view.closesAt - inTimeMs
    if (isInTime) this.#counts.sentInTime += 1

    const outcome = await session.placeBid(request).catch((error: unknown) => {
      if (isInTime) this.#counts.neverJudged += 1
      throw error
    })

    if (outcome.type === 'bid_accepted') {
      if (lot !== undefined) this.#review(lot, outcome.seq)
    } else if (isInTime && outcome.code === 'auction_closed') this.#counts.refusedAsLate += 1
    else if (isInTime && outcome.code === 'outcome_unknown') this.#counts.neverJudged += 1
    return outcome
  }

  #review(lot: Lot, seq = 0): void {
    const nowMs = this.#clock.monotonicMs()
    lot.seq = Math.max(lot.seq, seq)
    for (const screen of lot.screens) {
      const { isCurrent, staleSinceMs = nowMs, view } = screen
      this.#longestStaleMs = Math.max(this.#longestStaleMs, nowMs - staleSinceMs)
      const isStale = isCurrent && view !== undefined && view.seq < lot.seq
      screen.staleSinceMs = isStale ? staleSinceMs : undefined
    }
  }
}
