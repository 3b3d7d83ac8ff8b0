/**
 * Registers the auction domain: its commands, events, streams, rejections and state.
 *
 * Source: docs/internals/spec.md AUCTION1 to AUCTION7, BID1 to BID13, CLOSE1 to CLOSE8.
 */

import type { AuctionId } from '../../../../protocol/ids.ts'
import { type ByType, defineCommand } from '../../core/command.ts'
import type { ApplyContext, Domain } from '../../core/domain.ts'
import { archiveDue } from './archive-due.ts'
import { archiveEvents, catalogueEvents } from './archive-events.ts'
import { auctionKind, bidderKind } from './auction.ts'
import { Auctions } from './auctions.ts'
import { buyNowCommand } from './buy-now.ts'
import { cancelAuctionCommand } from './cancel-auction.ts'
import { closeAuctionCommand } from './close-auction.ts'
import { placeBidFields } from './commands.ts'
import { createAuctionCommand } from './create-auction.ts'
import { privateEvents, publicEvents, saleEvents } from './events.ts'
import { extendAuctionCommand } from './extend-auction.ts'
import { Interned } from './interned.ts'
import { shiftClose } from './lifecycle.ts'
import { AuctionLoader } from './loader.ts'
import { madeKind } from './made.ts'
import { pauseAuctionCommand } from './pause-auction.ts'
import { placeBid } from './place-bid.ts'
import { auctionChanged, bidAccepted } from './replies.ts'
import { placeBidRequest } from './requests.ts'
import { resumeAuctionCommand } from './resume-auction.ts'
import { notingOwnBid } from './sales/joining.ts'
import { termsKind } from './stored-terms.ts'
import { violationsOfAuctions } from './violations.ts'
import { withdrawBidCommand } from './withdraw-bid.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly auctions: Auctions
    /** Memory only: equal strings and tables are kept once. */
    readonly interned: Interned
  }
  interface StreamKinds {
    readonly auction: true
    /** Completed sales, for after-sale services. */
    readonly sales: true
    /** The rows of archived auctions. Internal. */
    readonly archive: true
    /** The list of archived auctions, in pages by order of creation. */
    readonly catalogue: true
  }
  interface RejectionTypes {
    readonly bid_too_low: true
    readonly bid_too_high: true
    readonly bid_binding: true
    readonly no_bid: true
    readonly quantity_invalid: true
    readonly auction_not_open: true
    readonly auction_closed: true
    readonly auction_not_found: true
    readonly own_auction: true
    readonly already_leading: true
    readonly buy_now_gone: true
    readonly amount_invalid: true
    readonly not_a_bidder: true
    readonly not_the_seller: true
    readonly not_paused: true
    readonly auction_exists: true
  }
  interface OutboxKinds {
    readonly NEW_AUCTION: true
    readonly NEW_BID: true
    readonly CANCELED_AUCTION: true
    readonly END_OF_AUCTION: true
    readonly WON_AUCTION: true
    readonly OUTBID: true
  }
}

const always = { isReplaceable: false, isDroppable: false }
const withEachBid = { isReplaceable: true, isDroppable: true }

/** Its fields are in commands.ts, because they are encoded by hand for speed. */
const placeBidCommand = defineCommand(placeBidFields, {
  run: notingOwnBid(placeBid),
  request: placeBidRequest,
})

const commands = [
  placeBidCommand,
  createAuctionCommand,
  buyNowCommand,
  closeAuctionCommand,
  cancelAuctionCommand,
  pauseAuctionCommand,
  resumeAuctionCommand,
  extendAuctionCommand,
  withdrawBidCommand,
] as const

export const auctions: Domain = {
  name: 'auctions',
  firstCode: 64,
  commands,
  replies: [bidAccepted, auctionChanged],
  streams: {
    auction: {
      code: 64,
      key: 'auctionId',
      audience: 'all',
      lastEvents: ['auction_sold', 'auction_passed', 'auction_cancelled'],
    },
    sales: { code: 65, audience: 'operators' },
    archive: { code: 66, key: 'auctionId', audience: 'house' },
    catalogue: { code: 67, key: 'page', audience: 'house' },
  },
  events: {
    auction: publicEvents,
    account: privateEvents,
    sales: saleEvents,
    archive: archiveEvents,
    catalogue: catalogueEvents,
  },
  rejections: {
    // A retry may succeed, because time passes and other clients act.
    bid_too_low: { code: 64, mayTurn: true },
    auction_not_open: { code: 65, mayTurn: true },
    auction_closed: { code: 66, mayTurn: true },
    already_leading: { code: 67, mayTurn: true },
    not_paused: { code: 68, mayTurn: true },
    // Retracting a bid can bring back the buy-now offer, or make a rejected asking bid valid.
    buy_now_gone: { code: 71, mayTurn: 'lasting_refusals' },
    amount_invalid: { code: 72, mayTurn: 'lasting_refusals' },
    // These rejections depend only on the request or on facts that never change.
    auction_not_found: { code: 69, mayTurn: false },
    own_auction: { code: 70, mayTurn: false },
    not_a_bidder: { code: 73, mayTurn: false },
    not_the_seller: { code: 74, mayTurn: false },
    auction_exists: { code: 75, mayTurn: false },
    // The counterpart of bid_too_low for falling prices.
    bid_too_high: { code: 76, mayTurn: true },
    // A correction can allow the withdrawal of a maximum.
    bid_binding: { code: 77, mayTurn: 'catalogue' },
    no_bid: { code: 78, mayTurn: true },
    quantity_invalid: { code: 79, mayTurn: true },
  },
  /*
   * NEW_AUCTION → buyers interested in its tags · CANCELED_AUCTION and END_OF_AUCTION → its bidders (END: those
   * that did not win) · NEW_BID, OUTBID, WON_AUCTION → `recipient`.
   */
  outboxKinds: {
    NEW_AUCTION: { code: 64, ...always },
    NEW_BID: { code: 65, ...withEachBid },
    CANCELED_AUCTION: { code: 66, ...always },
    END_OF_AUCTION: { code: 67, ...always },
    WON_AUCTION: { code: 68, ...always },
    OUTBID: { code: 69, ...withEachBid },
  },
  parts: (state) => ({ interned: new Interned(), auctions: new Auctions(state) }),
  rowKinds: [termsKind, auctionKind, bidderKind, madeKind],
  *rows({ auctions }) {
    if (auctions.made.auctions > 0) yield auctions.made
    for (const auction of auctions.all()) {
      yield auction.terms
      yield auction
      yield* auction.bidders
    }
  },
  loader: (state) => new AuctionLoader(state),
  endEntry: archiveDue,
  shiftClock,
  highestEpoch({ auctions }) {
    let most = 0
    for (const { epoch } of auctions.all()) most = Math.max(most, epoch)
    return most
  },
  violations: violationsOfAuctions,
}

/** Open auctions keep their remaining time. End times in the future are reset so that archiving works. */
function shiftClock(context: ApplyContext, fromMs: number, settled: ReadonlySet<AuctionId>): void {
  const { atMs, state } = context
  for (const auction of state.auctions.all()) {
    if (auction.status === 'open' && !auction.terms.isLive && !settled.has(auction.id))
      shiftClose(context, auction, fromMs)
    if (auction.endedAtMs > atMs) state.auctions.noteEnd(auction, atMs)
  }
}
