/**
 * Checks the invariants of auctions, for the simulator and tests. It is read-only and costs O(state).
 *
 * It covers the items of "What must never happen" that a single state machine can violate, and compares the
 * indexes with the rows.
 *
 * Source: docs/internals/design.md "What must never happen".
 */

import type { SaleId } from '../../../../protocol/ids.ts'
import { rungAtOrAbove } from '../../../../protocol/money.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Auction } from './auction.ts'
import type { AuctionStatus } from './events.ts'
import { hasBid } from './last-bid.ts'
import { hasKnownClose } from './next-closes.ts'
import { Server } from './servers.ts'
import { isBeyond } from './visibility.ts'

const statuses: readonly AuctionStatus[] = ['scheduled', 'open', 'paused', 'sold', 'passed', 'cancelled']

export function violationsOfAuctions(state: DomainState): string[] {
  const violations: string[] = []
  for (const auction of state.auctions.all()) {
    const say = (violation: string): void => {
      violations.push(`${auction.id}: ${violation}`)
    }
    checkBids(auction, say)
    checkEnd(auction, say)
    checkPlace(state, auction, say)
  }
  const { auctions } = state
  const bidders = [...auctions.all()].flatMap((one) => (one.hasEnded ? [] : one.bidders.map(({ id }) => id)))
  if (auctions.closing.size !== auctions.countOf('open'))
    violations.push('the open ones by deadline do not add up')
  if (auctions.byBidder.size !== new Set(bidders).size) violations.push('bidders have auctions that are over')
  const counted = statuses.reduce((sum, status) => sum + state.auctions.countOf(status), 0)
  if (counted !== state.auctions.size) violations.push('the sets by status do not add up')
  if (state.auctions.size > state.limits.auctionsMax) violations.push('too many auctions')
  return [...violations, ...checkNextCloses(state)]
}

function checkNextCloses({ auctions }: DomainState): string[] {
  const expected = new Map<SaleId, number | undefined>()
  for (const lot of auctions.all()) {
    const saleId = lotOfId(lot.id)?.saleId
    if (saleId === undefined) continue
    const nextMs = expected.get(saleId)
    expected.set(saleId, hasKnownClose(lot) ? Math.min(lot.closesAtMs, nextMs ?? lot.closesAtMs) : nextMs)
  }
  return [...expected]
    .filter(([saleId, nextMs]) => auctions.nextCloses.findMs(saleId) !== nextMs)
    .map(([saleId]) => `${saleId}: its next close is not that of its lots`)
}

function checkBids(auction: Auction, say: (violation: string) => void): void {
  const { bidders, highBidder, price, terms } = auction
  if ((highBidder === undefined) !== (price === undefined)) say('a price has a high bidder')
  const { isSealed } = auction.format
  if (isSealed && (highBidder !== undefined) !== (auction.status === 'sold')) say('sealed bids lead nowhere')
  // A buyer who was named at the hammer or on paper need not have bid, or have bid most.
  const isBidFor = !isSealed && auction.lot?.named === undefined
  if (isBidFor && (highBidder === undefined) !== (auction.bidCount === 0)) say('bids have a high bidder')
  if (isBidFor && bidders.filter(hasBid).length > auction.bidCount) say('a bidder without a bid')
  bidders.forEach((bidder, index) => {
    if (bidder.alias !== index + 1) say('aliases are in order of first bid')
    if (auction.bidderOf(bidder.id) !== bidder) say('a bidder is found by id')
    if (
      !auction.lot?.named &&
      highBidder !== undefined &&
      hasBid(bidder) &&
      isBeyond(auction, bidder.maxBid, highBidder.maxBid)
    )
      say('the high bidder has the best maximum')
    if (bidder.maxSeq > auction.seq) say('a maximum of a later seq')
    if (bidder.commitment !== undefined && bidder.maxBid > 0) say('an amount beside a commitment to it')
  })
  if (highBidder !== undefined && price !== undefined && isBeyond(auction, price, highBidder.maxBid))
    say('the high bidder pays more than it bid')
  if (terms.format.name === 'english' && isBidFor) checkEnglish(auction, say)
}

function checkEnglish({ highBidder, price, terms }: Auction, say: (violation: string) => void): void {
  if (price !== undefined && !(Number.isSafeInteger(price) && (price >= terms.openingBid || terms.isLive)))
    say('the price is an amount, at least the opening bid')
  const { reserve } = terms
  if (reserve === undefined || highBidder === undefined) return

  const isRounded = terms.bidsOnLadder && !highBidder.hasBidInFull
  const needed = isRounded ? rungAtOrAbove(terms.increments, reserve) : reserve
  if (highBidder.maxBid >= needed && (price ?? 0) < reserve)
    say('a maximum that reaches the reserve sets the price to it at least')
}

function checkEnd(auction: Auction, say: (violation: string) => void): void {
  const { hammerPrice, highBidder, status, winner } = auction
  const { reserve } = auction.terms
  const isSold = status === 'sold'
  if (isSold !== (winner !== undefined)) say('sold means a winner')
  if (isSold !== (hammerPrice !== undefined)) say('sold means a hammer price')
  if (isSold && winner !== highBidder) say('the winner is the high bidder')
  if (winner !== undefined && hammerPrice !== undefined) {
    if (isBeyond(auction, hammerPrice, winner.maxBid)) say('the winner pays more than it bid')
    if (reserve !== undefined && isBeyond(auction, reserve, hammerPrice) && !auction.lot?.soldBelowReserve)
      say('sold at worse than the reserve')
    if (hammerPrice !== auction.price) say('the hammer price is the high bid')
  }
  if ((status === 'paused') !== (auction.pausedAtMs !== undefined))
    say('a paused auction has the time of its pause, and no other has')
}

function checkPlace(state: DomainState, auction: Auction, say: (violation: string) => void): void {
  const { ordinal, status, terms } = auction
  const owner = auction.hasEnded ? auction.owner : state.servers.get(auction.owner.id)
  if (owner !== auction.owner || !(owner instanceof Server)) {
    say('its owner is a server of the state')
    return
  }
  if (state.auctions.ended.holds(auction) !== auction.hasEnded) say('in the ended ones from its end on')
  if (state.auctions.at(ordinal) !== auction) say('it is not found by ordinal')
  if (state.auctions.get(auction.id) !== auction) say('it is not found by id')
  for (const one of statuses) {
    const isHere = one === status
    if ((state.auctions.byStatus[one]?.has(ordinal) ?? false) !== isHere) say(`set of status ${one}`)
    for (const tag of terms.tags)
      if ((state.tags.get(tag)?.auctions[one]?.has(ordinal) ?? false) !== isHere) say(`set of ${tag}, ${one}`)
  }
  if (state.auctions.closing.has(auction) !== (status === 'open')) say('by deadline while open')
  for (const { id } of auction.bidders) {
    const isHere = state.auctions.byBidder.after(id, ordinal - 1, 1)[0] === ordinal
    if (isHere === auction.hasEnded) say('with its bidders until its end')
  }
  if (owner.openings.holds(auction) !== (status === 'scheduled')) say('in the openings while scheduled')
  if (owner.running.holds(auction) !== (status === 'open')) say('in the running ones while open')
  if (owner.paused.holds(auction) !== (status === 'paused')) say('in the paused ones while paused')
}
