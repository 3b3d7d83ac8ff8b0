/**
 * Proxy bidding against hidden limits, shared by english.ts (rising prices) and reverse.ts (falling prices).
 *
 * A bidder names a limit, and Martillo bids on its behalf, one increment beyond the competition: up to a
 * maximum for buyers, or down to a minimum for suppliers.
 *
 * place-bid.ts calls `decideBid` once it has checked the lot and the bidder, and then records the decision.
 *
 * Invariant: the price never passes the high bidder's limit; an accepted bid of another bidder moves the price on, unless it is
 * an absentee bid that ties with the price; at equal limits the earlier one leads.
 * Source: docs/internals/spec.md BID3–BID10, BID14, RESERVE1–RESERVE3, REVERSE1–REVERSE3.
 */
import { type Amount, rungAtOrAbove, rungAtOrBelow, stepDown, stepUp } from '../../../../../protocol/money.ts'
import type { ReserveStatus } from '../events.ts'
import type { AuctionFacts, BidDecision, BidFacts, Format, Hammer } from './format.ts'

const alreadyLeading: BidDecision = { isAccepted: false, code: 'already_leading' }

type Bidding = Pick<
  Format,
  'askingBid' | 'decideBid' | 'direction' | 'hammer' | 'isSealed' | 'priceWithReserve' | 'reserveStatus'
>

export function proxyBidding(direction: Format['direction']): Bidding {
  const isRising = direction === 'rising'
  const sign = isRising ? 1 : -1
  const short: BidDecision = { isAccepted: false, code: isRising ? 'bid_too_low' : 'bid_too_high' }
  const oneStep = isRising ? stepUp : stepDown
  /** Round an amount to the ladder: towards the weaker bid, and towards the stronger bid. */
  const rungBefore = isRising ? rungAtOrBelow : rungAtOrAbove
  const rungBeyond = isRising ? rungAtOrAbove : rungAtOrBelow

  /** Whether a bid of `one` beats one of `other`. */
  const beats = (one: Amount, other: Amount): boolean => (one - other) * sign > 0
  const lesser = (one: Amount, other: Amount): Amount => (beats(one, other) ? other : one)
  const greater = (one: Amount, other: Amount): Amount => (beats(one, other) ? one : other)

  /** On a ladder, an amount between two rungs counts as the weaker one. The asking bid is never rounded. */
  function countedAs(
    { terms: { bidsOnLadder, increments } }: AuctionFacts,
    amount: Amount,
    asking: Amount,
  ): Amount {
    if (!bidsOnLadder) return amount
    const rung = rungBefore(increments, amount)
    return beats(asking, amount) || beats(rung, asking) ? rung : asking
  }

  function askingBid({ lot, price, terms }: AuctionFacts): Amount {
    if (lot?.askingBid !== undefined) return lot.askingBid
    return price === undefined ? terms.openingBid : oneStep(terms, price)
  }

  /**
   * Moves the price to the reserve if the high bidder's limit reaches it. On a ladder, the price goes to the first rung that
   * meets the reserve. A limit that counts in full may end before that rung, and is then the price.
   */
  function withReserve({ terms }: AuctionFacts, limit: Amount, price: Amount, isInFull = false): Amount {
    const { bidsOnLadder, increments, reserve } = terms
    if (reserve === undefined || beats(reserve, limit)) return price

    const rung = bidsOnLadder ? rungBeyond(increments, reserve) : reserve
    if (!beats(rung, limit)) return greater(price, rung)
    return isInFull && beats(reserve, price) ? limit : price
  }

  function priceWithReserve(auction: AuctionFacts): Amount | undefined {
    const { highBidder, price } = auction
    return highBidder === undefined || price === undefined
      ? price
      : withReserve(auction, highBidder.maxBid, price, highBidder.hasBidInFull)
  }

  function lead(auction: AuctionFacts, bid: BidFacts, maxBid: Amount, least: Amount): BidDecision {
    const price = withReserve(auction, maxBid, least, bid.isInFull || bid.bidder?.hasBidInFull)
    return { isAccepted: true, leads: true, price, maxBid, ends: false }
  }

  function decideBid(auction: AuctionFacts, bid: BidFacts): BidDecision {
    const { amount: offered, bidder, isAbsentee = false, kind } = bid
    const { highBidder, price } = auction
    const isSplit = bid.maySplit === true && price !== undefined
    const asking = isAbsentee ? auction.terms.openingBid : isSplit ? offered : askingBid(auction)
    const amount = bid.isCalled || bid.isInFull ? offered : countedAs(auction, offered, asking)

    // The first bid has no competitor, so a maximum starts at the asking bid.
    if (highBidder === undefined || price === undefined) {
      if (beats(asking, amount)) return short
      return lead(auction, bid, amount, kind === 'exact' ? amount : asking)
    }

    // A plain bid from the book may take over an equal bid: the bidder's own, which came without a paddle.
    if (bid.isFromBook && (bidder === highBidder || (kind === 'exact' && amount === highBidder.maxBid))) {
      const next = kind === 'exact' ? greater(amount, price) : price
      return lead(auction, bid, greater(amount, highBidder.maxBid), next)
    }

    // The leader does not bid against itself: a stronger maximum is no reason for the price to move.
    if (bidder === highBidder) {
      if (!beats(amount, highBidder.maxBid)) return alreadyLeading
      if (kind === 'max') return lead(auction, bid, amount, price)
      return beats(asking, amount) ? short : lead(auction, bid, amount, amount)
    }

    // At the end of the range the asking bid is the price itself; an equal price is no better bid.
    const isEnough = isAbsentee ? !beats(price, amount) : beats(amount, price)
    if (beats(asking, amount) || !isEnough) return short

    // The challenger takes the lead only by beating the leader's limit, so the earlier of equal limits wins.
    if (beats(amount, highBidder.maxBid)) {
      const next = kind === 'exact' ? amount : lesser(amount, oneStep(auction.terms, highBidder.maxBid))
      return lead(auction, bid, amount, next)
    }

    // The leader's proxy responds with one increment, as far as its limit allows.
    const next = lesser(highBidder.maxBid, oneStep(auction.terms, amount))
    return { isAccepted: true, leads: false, price: next, maxBid: amount, ends: false }
  }

  function reserveStatus({ price, terms: { reserve } }: AuctionFacts): ReserveStatus {
    if (reserve === undefined || reserve === 0) return 'none'
    return price !== undefined && !beats(reserve, price) ? 'met' : 'not_met'
  }

  function hammer(auction: AuctionFacts): Hammer | undefined {
    const { highBidder, price } = auction
    if (highBidder === undefined || price === undefined || reserveStatus(auction) === 'not_met')
      return undefined
    return { winner: highBidder, price }
  }

  return {
    direction,
    isSealed: false,
    askingBid,
    decideBid,
    priceWithReserve,
    reserveStatus,
    hammer,
  }
}
