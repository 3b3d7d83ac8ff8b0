/**
 * Makes the bids on a lot agree with the links: a party's bids count for one member, and a person who has left it gets theirs back.
 *
 * No public bid is removed. A `bid_retracted` event lists the bids that changed hands, so the offline audit gets the same price.
 * Source: docs/internals/spec.md COUPLE3, COUPLE5.
 */
import type { RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Auction, Bidder } from '../../engine/auctions/auction.ts'
import {
  findPlacer,
  moveBids,
  resolveBids,
  type StandingBid,
} from '../../engine/auctions/corrections/standing-bids.ts'
import {
  forgetLastRequest,
  publishRetraction,
  readBids,
  strikeBids,
} from '../../engine/auctions/corrections/strike-bids.ts'
import { hasBid } from '../../engine/auctions/last-bid.ts'
import { softCloseAfterCorrection } from '../../engine/auctions/lifecycle.ts'
import { askingBidAt } from '../../engine/auctions/price-clock.ts'
import { publishPrivate } from '../../engine/auctions/publish.ts'
import { withdrawAbsenteeBid } from '../../engine/auctions/sales/absentee-bids.ts'
import {
  dropBookEntry,
  findRunningAmount,
  markWaiting,
} from '../../engine/auctions/sales/live/book-entries.ts'
import { findBiddingId, findOwnRow, listPartyIds } from '../../engine/auctions/sales/party.ts'
import { takeBack } from '../../engine/auctions/sealed-bids.ts'
import { publishStaffAct } from '../../engine/house/acts.ts'

interface Actor {
  readonly subject: SubjectId
  readonly requestId: RequestId
  readonly operator: boolean
}

/** Keeps the highest of a party's sealed or absentee bids, and one entry of the book. Nothing that others see changes. */
function dropLowerHiddenBids(context: ApplyContext, auction: Auction, rows: readonly Bidder[]): void {
  const hidden = rows
    .filter(({ order }) => order > 0)
    .sort((x, y) => y.maxBid - x.maxBid || x.order - y.order)
  for (const row of hidden.slice(1)) {
    if (auction.format.isSealed) takeBack(context, row, undefined)
    else withdrawAbsenteeBid(context, auction, row)
    forgetLastRequest(context.state, row)
  }
  keepOneBookEntry(context.state, rows)
}

/** Keeps the highest entry. If a written bid already runs, the book must go on showing that, so a telephone line gives way. */
function keepOneBookEntry(state: DomainState, rows: readonly Bidder[]): void {
  const entries = rows
    .flatMap((row) => (row.onLot?.written ? [{ row, amount: 0, ...row.onLot.written }] : []))
    .sort((x, y) => y.amount - x.amount || x.order - y.order)
  const running = state.group.has('waiting_book')
    ? rows.flatMap((row) => findRunningAmount(state, row) ?? [])
    : []

  const kept = entries.find(({ kind }) => running.length === 0 || kind === 'written')
  if (kept?.waiting && running.length > 0) markWaiting(state, kept.row, Math.max(...running))
  for (const entry of entries) if (entry !== kept) dropBookEntry(state, entry.row)
}

/** Gives `moved` to the person who placed `to`, and returns all the bids as they count afterwards. */
function handOver(
  context: ApplyContext,
  auction: Auction,
  bids: StandingBid[],
  moved: readonly StandingBid[],
  to: StandingBid,
): StandingBid[] {
  const move = { movedSeqs: moved.map(({ seq }) => seq), movedTo: to.seq }
  const after = moveBids(bids, move)
  const changed = [...moved, { ...to, bidderId: findPlacer(to) }]
  const { highBidder: before, price } = auction
  const rows = strikeBids(context, auction, changed, resolveBids(auction, after))
  auction.bidCount = after.length
  publishRetraction(context, rows[0] as Bidder, before, [], move)
  softCloseAfterCorrection(context, auction, { highBidder: before, price })
  return after
}

function regroupPublicBids(context: ApplyContext, auction: Auction, ids: readonly SubjectId[]): void {
  const { state } = context
  const read = readBids(context, auction)
  if ('ok' in read) return
  let bids = read
  for (const id of ids) {
    const party = listPartyIds(state, auction, id)
    const astray = bids.filter(({ bidderId, placedBy }) => placedBy === id && !party.includes(bidderId))
    if (astray[0] !== undefined) bids = handOver(context, auction, bids, astray, astray[0])
  }
  for (const id of ids) {
    const party = listPartyIds(state, auction, id)
    const own = bids.filter(({ bidderId }) => party.includes(bidderId))
    if (new Set(own.map(({ bidderId }) => bidderId)).size < 2) continue
    const keeper = findBiddingId(state, auction, id)
    const to = own.find((bid) => findPlacer(bid) === keeper) ?? (own[0] as StandingBid)
    bids = handOver(
      context,
      auction,
      bids,
      own.filter(({ bidderId }) => bidderId !== findPlacer(to)),
      to,
    )
  }
}

/** `ids` are the people whose links may have changed. The lot must not have ended. */
export function regroupBids(
  context: ApplyContext,
  auction: Auction,
  ids: readonly SubjectId[],
  { operator, requestId, subject }: Actor,
): void {
  const { atMs, state } = context
  const { bidCount, format, seq } = auction
  const findRows = (all: readonly SubjectId[]) => all.flatMap((id) => auction.bidderOf(id) ?? [])
  for (const id of ids) dropLowerHiddenBids(context, auction, findRows(listPartyIds(state, auction, id)))
  if (format.isSealed || bidCount === 0) return
  if (findRows(ids).length > 1) regroupPublicBids(context, auction, ids)
  if (auction.seq > seq)
    publishStaffAct(context, { type: 'regroup_bids', operator, requestId, subject }, auction.id)
  for (const row of new Set(ids.map((id) => findOwnRow(state, auction, id))))
    if (row !== undefined && hasBid(row))
      publishPrivate(
        context,
        row === auction.highBidder ? 'leading' : 'outbid',
        row,
        auction.price ?? 0,
        askingBidAt(auction, atMs),
      )
}

/** Catches a reopened lot up with the links that were made or undone while it was closed. */
export function regroupReopened(context: ApplyContext, auction: Auction, actor: Actor): void {
  const sale = context.state.sales.ofLot(auction)
  const ids = auction.bidders.map(({ id }) => id).filter((id) => sale?.paddleOf(id)?.link !== undefined)
  if (ids.length > 1) regroupBids(context, auction, ids, actor)
}
