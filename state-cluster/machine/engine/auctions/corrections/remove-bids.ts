/**
 * remove_bids removes one person's bids from an auction. restart_lot removes every bid since a lot opened.
 *
 * Replies: auction · those of `manage` · auction_closed · bid_binding (ranked or revealed bids) · no_bid · limit_exceeded.
 * Events: bid_retracted; private leading and outbid; an audit event. Outbox entries: BIDS_REMOVED.
 *
 * Invariant: no reply depends on a sealed or absentee bid.
 * Source: docs/internals/spec.md UNDO2 to UNDO4.
 */

import { id } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, Rejected } from '../../../core/domain.ts'
import { refuse, refuseByTime } from '../../../core/refuse.ts'
import { type Auction, type Bidder, isUnnamed } from '../auction.ts'
import { hasBid } from '../last-bid.ts'
import { isPastClose, softCloseAfterCorrection } from '../lifecycle.ts'
import { manage } from '../managed.ts'
import { notify } from '../publish.ts'
import { withdrawAbsenteeBid } from '../sales/absentee-bids.ts'
import { manageLot } from '../sales/auctioneer.ts'
import { refuseStranger } from '../sales/bidder-checks.ts'
import { conditions, managed } from '../sales/commands.ts'
import { takesAdvanceBids } from '../sales/live/advance-bids.ts'
import { dropBookEntry } from '../sales/live/book-entries.ts'
import { refuseUnlessRunning } from '../sales/live/hammer.ts'
import { isUnnamedId } from '../sales/live/names.ts'
import { findBiddingId, findWrittenRow } from '../sales/party.ts'
import { declareStaffCommand } from '../sales/staff-command.ts'
import { takeBack } from '../sealed-bids.ts'
import { keepBids, resolveBids, type StandingBid } from './standing-bids.ts'
import { forgetLastRequest, isLeadOverLimit, publishRetraction, readBids, strikeBids } from './strike-bids.ts'

/** How many bidders one correction passes over. Each costs a replay of the lot. */
const passedOverMax = 32

const removeBidsCommand = declareStaffCommand('remove_bids', 400, {
  ...managed,
  bidderId: id<SubjectId>(),
  ...conditions,
}).as({
  identity: ['auctionId', 'bidderId'],
  run(context, command) {
    return manage(context, command, (auction) => removeBidsOf(context, auction, command.bidderId))
  },
})

export function removeBidsOf(
  context: ApplyContext,
  auction: Auction,
  personId: SubjectId,
): Rejected | undefined {
  const bidderId = findBiddingId(context.state, auction, personId)
  const { format, status } = auction
  if (auction.hasEnded || isPastClose(auction, context.atMs)) return refuseByTime('auction_closed', auction)
  if (format.ranking !== undefined || auction.isRevealing) return refuse('bid_binding')
  const isHidden = format.isSealed || (status === 'scheduled' && !takesAdvanceBids(context.state, auction))
  const bidder = auction.bidderOf(bidderId)
  if (bidder === undefined) return isHidden ? undefined : refuse('no_bid')
  if (bidder.order > 0) {
    if (format.isSealed) takeBack(context, bidder, undefined)
    else withdrawAbsenteeBid(context, auction, bidder)
    notify(context, 'BIDS_REMOVED', auction, bidderId)
  } else if (hasBid(bidder)) {
    const refusal = removeWhere(context, auction, (bid) => bid.bidderId === bidderId)
    if (refusal !== undefined) return refusal
  } else if (!isHidden && bidder.onLot?.written === undefined) return refuse('no_bid')
  const { written, ...rest } = bidder.onLot ?? {}
  if (written !== undefined) bidder.onLot = rest
  forgetLastRequest(context.state, bidder)

  // After a link or a merge, the book may hold the party's entry under another of its records.
  const booked = findWrittenRow(context.state, auction, personId)
  if (booked !== undefined && context.state.group.has('waiting_book')) dropBookEntry(context.state, booked)
  return undefined
}

const restartLotCommand = declareStaffCommand('restart_lot', 402, { ...managed, ...conditions }).as({
  identity: ['auctionId'],
  run(context, command) {
    return manageLot(
      context,
      command,
      (auction) =>
        refuseUnlessRunning(context, auction) ??
        removeWhere(context, auction, (bid) => !bid.isOpening && !bid.isAdvance),
    )
  },
})

/** Also removes the bids of anybody who would gain the lead and may not hold it, as a second chance passes over them. */
function removeWhere(
  context: ApplyContext,
  auction: Auction,
  isRemoved: (bid: StandingBid) => boolean,
): Rejected | undefined {
  const { state } = context
  const { highBidder: before, price } = auction
  const bids = readBids(context, auction)
  if ('ok' in bids) return bids
  let struck = bids.filter(isRemoved)
  const passedOver: SubjectId[] = []
  if (struck.length === 0) return refuse('no_bid')
  let kept = keepBids(bids, (bid) => !isRemoved(bid))
  let resolved = resolveBids(auction, kept)
  for (let round = 0; round < passedOverMax; round++) {
    const id = resolved.highBidder?.id
    if (id === undefined || id === before?.id || isUnnamedId(id)) break
    if (refuseStranger(state, auction, id) === undefined && !isLeadOverLimit(state, auction, resolved)) break
    context.searched(kept.length)
    passedOver.push(id)
    struck = [...struck, ...kept.filter(({ bidderId }) => bidderId === id)]
    kept = keepBids(kept, ({ bidderId }) => bidderId !== id)
    resolved = resolveBids(auction, kept)
  }
  const bidders = strikeBids(context, auction, struck, resolved)
  // They are told that their bids were removed, so the call must not bid for them again.
  for (const id of state.group.has('waiting_book') ? passedOver : []) {
    const row = findWrittenRow(state, auction, id)
    if (row?.onLot?.written?.kind === 'written') dropBookEntry(state, row)
  }
  const seqs = struck.map(({ seq }) => seq).sort((one, other) => one - other)
  publishRetraction(context, bidders[0] as Bidder, before, seqs)
  softCloseAfterCorrection(context, auction, { highBidder: before, price })
  for (const bidder of bidders) if (!isUnnamed(bidder)) notify(context, 'BIDS_REMOVED', auction, bidder.id)
  return undefined
}

export const removeBidCommands = [removeBidsCommand, restartLotCommand] as const
