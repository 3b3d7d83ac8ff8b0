/**
 * The Dutch auction: the price falls by the clock until the first bid.
 *
 * The first bid wins, at the price in effect at the bid's timestamp. The price starts at the opening bid and
 * stops at `floor`, where it stays until the close. price-clock.ts runs the clock and stops it during an
 * outage.
 *
 * Invariant: a bidder never pays more than the amount of its bid, nor more than the price at that moment.
 * Source: docs/internals/spec.md DUTCH1–DUTCH6.
 */
import type { OwnTermsOf } from '../../../../../protocol/auctions/formats.ts'
import { type PriceSchedule, priceAt, stepsToFloor } from '../../../../../protocol/auctions/price-schedule.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { AuctionTerms } from '../commands.ts'
import type { AuctionFacts, Format } from './format.ts'

function scheduleOf(openingBid: Amount, own: OwnTermsOf<'dutch'>, startMs: number): PriceSchedule {
  const { fallBy, fallEveryMs, floor } = own
  return { price: openingBid, nextAt: startMs + fallEveryMs, step: fallBy, stepMs: fallEveryMs, floor }
}

function termsFault({ formatTerms, ...terms }: AuctionTerms): string | undefined {
  const { bidsOnLadder, buyNow, durationMs, openingBid, reserve, softClose } = terms
  for (const [name, value] of Object.entries({ bidsOnLadder, buyNow, reserve, softClose }))
    if (value !== undefined) return `${name} must be left out where the price falls by the clock`
  const own = formatTerms as OwnTermsOf<'dutch'>
  if (own.floor >= openingBid) return `formatTerms.floor must be below openingBid (${openingBid})`
  const schedule = scheduleOf(openingBid, own, 0)
  const fallsMs = stepsToFloor(schedule) * schedule.stepMs
  return durationMs > fallsMs
    ? undefined
    : `durationMs must be more than ${fallsMs}: the price is at its floor by then`
}

function askingBid({ clock, price, terms }: AuctionFacts, atMs: number): Amount {
  return price ?? (clock === undefined ? terms.openingBid : priceAt(clock.schedule, atMs))
}

export const dutch: Format = {
  name: 'dutch',
  direction: 'rising',
  isSealed: false,
  termsFault,
  schedule: ({ terms }, atMs) => scheduleOf(terms.openingBid, terms.own as OwnTermsOf<'dutch'>, atMs),
  askingBid,
  decideBid(auction, { amount, atMs }) {
    const price = askingBid(auction, atMs)
    return amount < price
      ? { isAccepted: false, code: 'bid_too_low' }
      : { isAccepted: true, leads: true, price, maxBid: price, ends: true }
  },
  reserveStatus: () => 'none',
  offersBuyNow: () => false,
  hammer: ({ highBidder, price }) =>
    highBidder === undefined || price === undefined ? undefined : { winner: highBidder, price },
}
