/**
 * Deduplication rules for auction commands.
 *
 * The rows of bidders and auctions remember their last accepted request, so a retry gets the original reply.
 * apply.ts calls these rules, and they never change an auction's outcome.
 *
 * Source: docs/internals/spec.md REQUEST6, REQUEST8.
 */

import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { CommandOf, DomainState, RequestRules } from '../../core/domain.ts'
import type { Auction, Bidder } from './auction.ts'
import {
  type AuctionTerms,
  auctionTerms,
  type BuyNow,
  type CreateAuction,
  type ManagingCommand,
  type PlaceBid,
} from './commands.ts'
import { isWithdrawnLot } from './edits/plan-edit.ts'
import { findDraftSale } from './sales/drafts/draft-lots.ts'
import { findOwnRow } from './sales/party.ts'
import { isBeyond } from './visibility.ts'

type WithdrawBid = CommandOf<'withdraw_bid'>

export interface OfBidder {
  readonly auctionId: AuctionId
  readonly subject: SubjectId
}

/** Whether the auction's history was removed, so that its rows can prove nothing about a request. */
export function isRemoved({ auctions }: DomainState, { auctionId }: Pick<OfBidder, 'auctionId'>): boolean {
  return auctions.endOfRemoved(auctionId) !== undefined
}

export function bidderOf(state: DomainState, { auctionId, subject }: OfBidder): Bidder | undefined {
  const auction = state.auctions.get(auctionId)
  return auction && findOwnRow(state, auction, subject)
}

/** Whether a bid or the end of a lot was undone, or an edit may have voided bids. If so, its rows do not show every accepted request. */
const wasTakenBack = (auction: Auction | undefined): boolean =>
  (auction?.lot?.retractions ?? 0) > 0 || auction?.terms.revision !== undefined

/** The rules shared by bidders' commands. A bidder's row remembers its last accepted request. */
export const ofBidder: Pick<RequestRules<OfBidder>, 'isOwnRow' | 'lastReply' | 'noteLast'> = {
  isOwnRow: true,
  lastReply({ state }, command, key) {
    const bidder = bidderOf(state, command)
    if (bidder === undefined || bidder.requestA !== key.a || bidder.requestB !== key.b) return undefined
    const { auction, maxBid, maxSeq: seq, repliedAskingBid: askingBid, repliedPrice: price } = bidder
    const { commitment, order, repliedStatus: status } = bidder
    const isWithdrawn = order === 0 && (auction.format.isSealed || seq === 0)
    const you =
      commitment !== undefined ? { status, commitment } : isWithdrawn ? { status } : { status, maxBid }
    return { ok: true, type: 'bid', auctionId: auction.id, seq, price, askingBid, you }
  },
  noteLast(state, command, key, reply) {
    if (reply.type !== 'bid') return
    const bidder = bidderOf(state, command) as Bidder
    bidder.requestA = key.a
    bidder.requestB = key.b
    bidder.repliedPrice = reply.price
    bidder.repliedAskingBid = reply.askingBid
    bidder.repliedStatus = reply.you.status
    state.changes.touch(bidder)
  },
}

export const placeBidRequest: RequestRules<PlaceBid> = {
  ...ofBidder,
  content: ({ amount, auctionId, kind, quantity }) => [
    auctionId,
    amount,
    kind === 'max' ? 0 : 1,
    ...(quantity === undefined ? [] : [quantity]),
  ],
  wasNeverAccepted(state, command) {
    const bidder = bidderOf(state, command)
    // An accepted bid would have left a bidder row with at least this maximum.
    if (bidder === undefined) return !isRemoved(state, command)
    // A sealed bid can be withdrawn, so the row proves nothing.
    if (bidder.auction.format.isSealed) return false
    // The auctioneer can retract a bid on a lot, and a retry must not bring it back.
    if (wasTakenBack(bidder.auction) || bidder.withdrawals !== undefined) return false
    if (bidder.lowered !== undefined) return false
    return isBeyond(bidder.auction, command.amount, bidder.maxBid)
  },
}

export const buyNowRequest: RequestRules<BuyNow> = {
  ...ofBidder,
  content: ({ auctionId }) => [auctionId],
  // An accepted buy_now would be the last request in the bidder's row, unless the lot was reopened.
  wasNeverAccepted: (state, command) =>
    !isRemoved(state, command) && !wasTakenBack(state.auctions.get(command.auctionId)),
}

export const withdrawBidRequest: RequestRules<WithdrawBid> = {
  ...ofBidder,
  content: ({ amount, auctionId }) => [auctionId, amount ?? null],
  wasNeverAccepted: (state, command) => bidderOf(state, command) === undefined && !isRemoved(state, command),
}

/** The server adds `listedAs`, and may choose another for a retry, such as after an upgrade. */
export const pickRequestedTerms = ({ listedAs: _, ...requested }: AuctionTerms): AuctionTerms => requested

export const createAuctionRequest: RequestRules<CreateAuction> = {
  content: ({ auctionId, private: fields, terms }) => [
    auctionId,
    auctionTerms.encode(pickRequestedTerms(terms)),
    ...(fields ? [fields] : []),
  ],
  isOwnRow: false,
  // A retry is recognised by the auction id.
  lastReply: () => undefined,
  noteLast: () => undefined,
  // An old retry must not bring back a lot that has been withdrawn since, or a draft that was renumbered or deleted.
  wasNeverAccepted(state, command) {
    const { auctionId } = command
    if (findDraftSale(state, auctionId) !== undefined) return state.sales.draftOf(auctionId) !== undefined
    return !isRemoved(state, command) && !isWithdrawnLot(state, state.auctions.get(auctionId))
  },
  isMade(state, { auctionId }) {
    if (state.sales.draftOf(auctionId) !== undefined) return true
    const auction = state.auctions.get(auctionId)
    return auction !== undefined && !isWithdrawnLot(state, auction)
  },
}

/** The rules for management commands. The auction's row remembers the last accepted one. */
export const managingRequest: RequestRules<ManagingCommand> = {
  content: (command) =>
    command.type === 'extend_auction' ? [command.auctionId, command.byMs] : [command.auctionId],
  isOwnRow: false,
  lastReply({ state }, { auctionId }, key) {
    const auction = state.auctions.get(auctionId)
    if (auction === undefined || auction.managedSeq === 0) return undefined
    if (auction.managedA !== key.a || auction.managedB !== key.b) return undefined
    return { ok: true, type: 'auction', auctionId, seq: auction.managedSeq }
  },
  noteLast(state, { auctionId }, key, reply) {
    const auction = state.auctions.get(auctionId)
    if (auction === undefined || reply.type !== 'auction') return
    auction.managedA = key.a
    auction.managedB = key.b
    auction.managedSeq = reply.seq
    state.changes.touch(auction)
  },
  wasNeverAccepted(state, command) {
    if (isRemoved(state, command)) return false
    const auction = state.auctions.get(command.auctionId)
    const isTakenBack = wasTakenBack(auction)
    // An auction ends once, so the close would be the last request in its row.
    if ((command.type === 'close_auction' || command.type === 'cancel_auction') && !isTakenBack) return true
    if (auction === undefined || auction.managedSeq === 0) return true
    // Every accepted command raises `seq`, and an extension moves the deadline. If the expected value still
    // holds, the request was not applied.
    const { expected } = command
    if (expected?.seq !== undefined) return expected.seq === auction.seq
    return command.type === 'extend_auction' && expected?.closesAtMs === auction.closesAtMs && !isTakenBack
  },
}
