/**
 * The auctioneer's commands on a lot: open_lot, set_asking_bid, place_floor_bid, retract_bid, announce.
 *
 * Input: the lot, and the seller, an auctioneer of its sale or an operator. Replies: auction (bid, for a
 * floor bid) · auction_not_found · not_the_seller · not_a_lot, then each command's own rejections, checked in
 * this order. Each command publishes an audit event. The auctioneer sells a lot with `close_auction` and
 * skips it with `cancel_auction`; reopen-lot.ts undoes both.
 *
 * Invariant: a retraction restores the lot to its state before the last bid, but keeps any soft-close
 * extension.
 * Source: docs/internals/spec.md CLERK1 to CLERK10.
 */

import { added, count, mark, number, text, word } from '../../../../../lib/wire/codec.ts'
import { pickMultiplier } from '../../../../../protocol/auctions/multiplier.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { isAmount } from '../../../../../protocol/money.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext, CommandOf, Rejected, Reply, RequestRules } from '../../../core/domain.ts'
import { refuse, refuseByTime } from '../../../core/refuse.ts'
import { resent } from '../../../core/requested.ts'
import type { Auction, Bidder } from '../auction.ts'
import { forgetLastRequest, publishRetraction, retractEarlierBid } from '../corrections/strike-bids.ts'
import { open, softCloseAfterCorrection } from '../lifecycle.ts'
import type { LotState } from '../lot-state.ts'
import { type Managed, manage } from '../managed.ts'
import { placeBid } from '../place-bid.ts'
import { stamp } from '../publish.ts'
import { managingRequest } from '../requests.ts'
import { isBeyond } from '../visibility.ts'
import { exceedsLimitOnRestore, noteClaims } from './bidder-checks.ts'
import { conditions, managed } from './commands.ts'
import { hasWaitingBook } from './live/book-entries.ts'
import { callBook } from './live/call-book.ts'
import { queueCallNotices } from './live/call-notices.ts'
import { placeLowWrittenBids } from './live/execute-written-bid.ts'
import { renameLeader } from './live/leader-name.ts'
import { unnamedIds } from './live/names.ts'
import { placeAbsenteeBids } from './opening-bids.ts'
import { findOwnRow } from './party.ts'
import { closeAfterRestart, makeRoom } from './schedule.ts'

type Announce = CommandOf<'announce'>

type RetractBid = CommandOf<'retract_bid'>

type PlaceFloorBid = CommandOf<'place_floor_bid'>

type SetAskingBid = CommandOf<'set_asking_bid'>

type OpenLot = CommandOf<'open_lot'>

/** Like `manage`, but rejects auctions that are not lots. */
export function manageLot(
  context: ApplyContext,
  command: Managed,
  run: (auction: Auction, lot: LotState) => Rejected | undefined,
): Reply {
  return manage(context, command, (auction) => {
    const { lot } = auction
    return lot === undefined || context.state.sales.ofLot(auction) === undefined
      ? refuse('not_a_lot')
      : run(auction, lot)
  })
}

/** Returns a rejection unless the lot is open for bids. */
function refuseUnlessOpen({ atMs }: ApplyContext, auction: Auction): Rejected | undefined {
  if (auction.hasEnded || (auction.status === 'open' && atMs >= auction.closesAtMs))
    return refuseByTime('auction_closed', auction)
  return auction.status === 'open' ? undefined : refuseByTime('auction_not_open', auction)
}

/** Opens a lot before its time, for as long as its terms say. Refused: state_changed (it is not scheduled). */
export function openLot(context: ApplyContext, command: OpenLot): Reply {
  return manageLot(context, command, (auction) => {
    if (auction.status !== 'scheduled') return refuse('state_changed')
    const hasBook = hasWaitingBook(context.state, auction)
    auction.opensAtMs = context.atMs
    auction.closesAtMs = closeAfterRestart(context, auction)
    makeRoom(context, auction)
    open(context, auction)
    if (hasBook) callBook(context, auction)
    else placeAbsenteeBids(context, auction)
    // The leader's paddle may have changed before the feature `waiting_book` was on.
    renameLeader(context, auction)
    return undefined
  })
}

/** A note is about the lot of the moment, so the sale's other pages show it only briefly. */
const noteMs = 120_000

function showNote({ atMs, state }: ApplyContext, auction: Auction, lot: string, text: string): void {
  const sale = state.sales.ofLot(auction)
  if (sale === undefined || !state.group.has('whole_gala')) return
  state.sales.setEvening(sale, { ...sale.evening, announcement: { text, atMs, untilMs: atMs + noteMs, lot } })
}

/** The rows cannot prove that an old retry was never applied, so such a retry is not run again. */
function requestOf<C extends Managed>(content: RequestRules<C>['content']): RequestRules<C> {
  const { isOwnRow, lastReply, noteLast } = managingRequest as unknown as RequestRules<C>
  return { isOwnRow, lastReply, noteLast, content, wasNeverAccepted: () => false }
}

export const openLotRequest = requestOf<CommandOf<'open_lot' | 'reopen_lot'>>(({ auctionId }) => [auctionId])

const openLotCommand = declareCommand('open_lot', 116, { ...managed, ...conditions }).as({
  request: openLotRequest,
  run(context, command) {
    // Closing a whole sale opens lots too, but invites nobody to bid.
    const reply = openLot(context, command)
    if (reply.ok) queueCallNotices(context, context.state.auctions.get(command.auctionId) as Auction)
    return reply
  },
})

export const setAskingBidRequest = requestOf<SetAskingBid>(({ amount, auctionId }) => [auctionId, amount])

/**
 * Sets the amount that the next bid must reach. Refused: auction_closed or auction_not_open · bid_binding
 * (sealed and Dutch formats) · amount_invalid (not a valid amount, or not above the price). On a live lot, the first
 * may be below the opening bid.
 */
const setAskingBidCommand = declareCommand('set_asking_bid', 117, {
  ...managed,
  amount: number,
  ...conditions,
}).as({
  request: setAskingBidRequest,
  run(context, command) {
    const { amount } = command
    return manageLot(context, command, (auction, lot) => {
      const refusal = refuseUnlessOpen(context, auction)
      if (refusal !== undefined) return refusal
      const { clock, format, price, terms } = auction
      if (format.isSealed || clock !== undefined) return refuse('bid_binding')
      const isHigher =
        price === undefined
          ? amount >= terms.openingBid || terms.isLive === true
          : isBeyond(auction, amount, price)
      if (!isAmount(amount) || !isHigher) return refuse('amount_invalid')
      auction.lot = { ...lot, askingBid: amount }
      context.publish({ type: 'asking_bid_set', ...stamp(context, auction), askingBid: amount })
      if (price === undefined && context.state.group.has('corrections'))
        placeLowWrittenBids(context, auction, amount)
      return undefined
    })
  },
})

export const placeFloorBidRequest = requestOf<PlaceFloorBid>(({ amount, auctionId, byTelephone, paddle }) => [
  auctionId,
  paddle,
  amount,
  ...(byTelephone ? [true] : []),
])

/** A bid from the floor or by telephone, for the bidder with this paddle. On a live lot, paddle 0 means an unnamed bidder. */
const placeFloorBidCommand = declareCommand('place_floor_bid', 118, {
  ...managed,
  paddle: number,
  amount: number,
  ...conditions,
  byTelephone: added(mark),
  multiplier: added(count),
}).as({
  request: placeFloorBidRequest,
  /**
   * A plain bid for the bidder with this paddle. On a live lot it needs none. Refused as place_bid is; not_admitted where no bidder has the paddle;
   * already_leading or bid_binding where the bidder has a hidden amount on the lot (place-bid.ts).
   */
  run(context, command) {
    const { amount, auctionId, paddle, requestId } = command
    let reply: Reply = refuse('not_admitted')
    const managed = manageLot(context, command, (auction) => {
      const source = command.byTelephone ? 'telephone' : 'room'
      const hasNoPaddle = paddle === 0 && auction.terms.isLive === true
      const refusal = hasNoPaddle ? refuseUnlessOpen(context, auction) : undefined
      if (refusal !== undefined) return refusal
      const subject = hasNoPaddle
        ? unnamedIds[source]
        : context.state.sales.ofLot(auction)?.paddleNumbered(paddle)?.bidderId
      const origin = context.state.group.has('first_run_fixes') ? source : 'bidder'
      if (subject !== undefined)
        reply = placeBid(
          context,
          {
            type: 'place_bid',
            subject,
            requestId,
            auctionId,
            amount,
            kind: 'exact',
            seen: pickMultiplier(command),
          },
          origin,
        )
      if (!reply.ok) return reply
      forgetLastRequest(context.state, findOwnRow(context.state, auction, subject as SubjectId) as Bidder)
      return undefined
    })
    return managed.ok ? reply : managed
  },
})

export const retractBidRequest = requestOf<RetractBid>(({ auctionId }) => [auctionId])

/**
 * Undoes the latest bid that counts. Refused: auction_closed or auction_not_open · no_last_bid · limit_exceeded ·
 * over_limit (for the bidder who would lead again). Without the feature `corrections` it goes back one bid only, and
 * only until another lot opens (sale_moved_on).
 */
const retractBidCommand = declareCommand('retract_bid', 119, { ...managed, ...conditions }).as({
  request: retractBidRequest,
  run(context, command) {
    return manageLot(context, command, (auction, lot) => {
      const goesDeep = context.state.group.has('corrections')
      const refusal = goesDeep && auction.status === 'paused' ? undefined : refuseUnlessOpen(context, auction)
      if (refusal !== undefined) return refusal
      const { last } = lot
      if (last === undefined) return goesDeep ? retractEarlierBid(context, auction) : refuse('no_last_bid')
      if (!goesDeep && last.opened !== context.state.sales.ofLot(auction)?.opened)
        return refuse('sale_moved_on')
      const bidder = auction.bidders[last.alias - 1] as Bidder
      const leader = last.highBidder === undefined ? undefined : auction.bidders[last.highBidder - 1]
      const paddle = leader && context.state.sales.ofLot(auction)?.paddleOf(leader.id)
      const leaderMax = leader === bidder ? last.maxBid : (leader?.maxBid ?? 0)
      const lead = { maxBid: leaderMax, price: last.price ?? 0 }
      if (paddle !== undefined && exceedsLimitOnRestore(context.state, paddle, auction, lead))
        return refuse('over_limit')
      const { highBidder: before, price } = auction
      bidder.maxBid = last.maxBid
      bidder.maxSeq = last.maxSeq
      bidder.binding = last.binding
      forgetLastRequest(context.state, bidder)
      auction.price = last.price
      auction.highBidder = leader
      // The reserve may have been lowered since the bid.
      if (auction.terms.version > 1) auction.price = auction.format.priceWithReserve?.(auction)
      auction.bidCount--
      noteClaims(context.state, auction, bidder, leader)
      auction.lot = {
        retractions: lot.retractions + 1,
        ...(last.floorLeads && { floorLeads: true }),
        ...(last.source && { source: last.source }),
      }
      publishRetraction(context, bidder, before)
      softCloseAfterCorrection(context, auction, { highBidder: before, price })
      return undefined
    })
  },
})

export const announceRequest = requestOf<Announce>(({ auctionId, kind, text }) => [auctionId, kind, text])

/** Sends a message to the sale's followers. Refused: auction_closed · terms_invalid (empty or too long). */
const announceCommand = declareCommand('announce', 120, {
  ...managed,
  kind: word({ fair_warning: 1, note: 2 }),
  text: text(),
  ...resent,
}).as({
  request: announceRequest,
  run(context, command) {
    const { kind, text } = command
    return manageLot(context, command, (auction) => {
      const { id } = auction
      // An ended lot may be archived, so its row cannot record the request.
      if (auction.hasEnded) return refuseByTime('auction_closed', auction)
      if (text.length === 0 || text.length > context.state.limits.announcementLengthMax)
        return refuse('terms_invalid')
      const lot = lotOfId(id)
      if (kind === 'note' && lot !== undefined) showNote(context, auction, lot.number, text)
      const hasSeq = kind === 'fair_warning' && context.state.group.has('fair_samples')
      if (lot !== undefined)
        context.publish({
          type: 'announced',
          saleId: lot.saleId,
          atMs: context.atMs,
          number: lot.number,
          kind,
          text,
          ...(hasSeq && { seq: auction.seq }),
        })
      return undefined
    })
  },
})

export const auctioneerCommands = [
  openLotCommand,
  setAskingBidCommand,
  placeFloorBidCommand,
  retractBidCommand,
  announceCommand,
] as const
