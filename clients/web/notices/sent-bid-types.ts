/** What `sent-bids.ts` shares with the code that it loads on demand. */
import type { AuctionId } from '../../../protocol/ids.ts'
import type { SessionEvents } from '../../core/session-types.ts'

/** A request without an outcome, as it is stored for the tab. */
export interface SentBid {
  readonly auctionId: AuctionId
  readonly title?: string | undefined
  /** Absent if the bid was never sent, or if release 0.12.0 stored it. */
  readonly frame?: SessionEvents['bid']['frame']
  /** In epoch ms, by the device's clock. */
  readonly sentAtMs?: number
}

export interface BidResult {
  /** `unconfirmed` is still being looked up, and `unknown` is final. */
  readonly status: 'sending' | 'unconfirmed' | 'accepted' | 'not_placed' | 'unknown'
  readonly reason?: string
  /** The auction's `seq` in the response to an accepted bid. */
  readonly seq?: number
}

export interface SentBidNotices {
  /** Whether the bidder has sent nothing newer for the same lot. */
  isLatest(bid: SentBid): boolean
  show(bid: SentBid, result: BidResult): void
  dismiss(bid: SentBid): void
}
