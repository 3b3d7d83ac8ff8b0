/**
 * Turns accepted bids into the lines of a history that shows only amounts that were bid.
 *
 * The `price` of a bid belongs to its `highBidder`. If that is not its `bidder`, a hidden maximum outbid the bidder at once,
 * and the amount that the bidder offered is not public.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import type { Amount } from '../../../protocol/money.ts'
import { lastOf } from '../../../protocol/values/built-ins.ts'

export interface HistoryLine {
  readonly seq: number
  readonly serverTime: number
  /** A public name (protocol/auctions/bidder-names.ts). */
  readonly bidder: string
  /** `outbid`: beaten at once. `automatic`: the maximum that beat it. `raised`: the leader raised a maximum, and the price stayed. */
  readonly kind: 'bid' | 'outbid' | 'automatic' | 'raised'
  /** Absent for `outbid` and `raised`, unless the reader placed that bid. */
  readonly amount?: Amount
  readonly retracted?: true
  /** Set if a clerk took this bid from the room or the telephone. */
  readonly source?: NonNullable<BidEntry['source']>
  /** Set if `bidder` is a new paddle number: the name that this person had at an earlier `seq`. */
  readonly formerly?: { readonly bidder: string; readonly seq: number }
}

/** An entry of `http.bids`, or a `bid_placed` event. */
type Bid = Pick<
  BidEntry,
  'bidder' | 'highBidder' | 'price' | 'retracted' | 'seq' | 'serverTime' | 'source' | 'you'
> & { readonly bidCount?: number }

/** A bidder's latest bid so far, and whether any of their bids still counts. */
interface Placer {
  readonly bidder: string
  readonly seq: number
  readonly hasStandingBid: boolean
}

const isPaddle = (name: string): boolean => name.startsWith('paddle-')

/** Whether the leader's name has changed, although no bid was struck out in between and this one did not take the lead. */
function hasNewNumber(before: Bid, bid: Bid): boolean {
  const isNext = before.bidCount !== undefined && bid.bidCount === before.bidCount + 1
  const keepsLeader = bid.bidder !== bid.highBidder || bid.price === before.price
  return isNext && keepsLeader && isPaddle(before.highBidder) && before.highBidder !== bid.highBidder
}

/** Who led after each bid, whatever number their paddle had by then. `undefined` if their own bid is not in the list. */
function listLeaders(bids: readonly Bid[]): (Placer | undefined)[] {
  const byName = new Map<string, Placer | undefined>()
  return bids.map((bid, at) => {
    const { bidder, highBidder, retracted, seq } = bid
    const before = bids[at - 1]
    if (before !== undefined && hasNewNumber(before, bid)) {
      byName.set(highBidder, byName.get(before.highBidder))
      byName.delete(before.highBidder)
    }

    const hasStandingBid = !retracted || byName.get(bidder)?.hasStandingBid === true
    byName.set(bidder, { bidder, seq, hasStandingBid })
    return byName.get(highBidder)
  })
}

/** Takes bids oldest first, and returns lines oldest first. `seq` and `kind` together identify a line. */
export function listHistory(bids: readonly Bid[]): HistoryLine[] {
  let standing: Bid | undefined
  const leaders = listLeaders(bids)
  return bids.flatMap((bid, at): HistoryLine[] => {
    const { bidder, highBidder, price, retracted, seq, serverTime, source, you } = bid
    const line = { seq, serverTime, bidder, ...(retracted && { retracted }) }
    const placed = { ...line, ...(source && { source }) }
    const own = you && { amount: you.amount }
    const isSamePrice = standing?.price === price && standing.highBidder === highBidder
    if (!retracted) standing = bid
    if (bidder === highBidder)
      return [isSamePrice ? { ...placed, kind: 'raised', ...own } : { ...placed, kind: 'bid', amount: price }]

    // The automatic bids of a removed maximum are struck out with it, although the bids that prompted them stand.
    const leader = leaders[at]
    const removed = leader?.hasStandingBid === false && { retracted: true as const }
    const renamed = leader &&
      leader.bidder !== highBidder && { formerly: { bidder: leader.bidder, seq: leader.seq } }
    return [
      { ...placed, kind: 'outbid', ...own },
      { ...line, bidder: highBidder, kind: 'automatic', amount: price, ...removed, ...renamed },
    ]
  })
}

/** Gives the leading line the number that the leader's paddle has now. Earlier lines keep the numbers of their time. */
export function nameLeadingLine(
  lines: readonly HistoryLine[],
  { atClose, highBidder, onPaper, price }: Pick<AuctionView, 'atClose' | 'highBidder' | 'onPaper' | 'price'>,
): HistoryLine[] {
  const last = atClose || onPaper ? undefined : lastOf(lines.filter(({ retracted }) => !retracted))
  // Once a correction has lowered the price, the last line may be somebody else's.
  const isLeading = last !== undefined && last.kind !== 'outbid' && (last.amount ?? 0) <= (price ?? 0)
  if (!isLeading || !isPaddle(last.bidder) || !highBidder || last.bidder === highBidder) return [...lines]

  const { bidder, seq, formerly = { bidder, seq } } = last
  return lines.map((line) => (line === last ? { ...line, bidder: highBidder, formerly } : line))
}

/** Whether the price is below that of the last standing bid, as it is after two rivals are linked. */
export function hasPriceFallen(bids: readonly Pick<Bid, 'price' | 'retracted'>[], price: Amount): boolean {
  return price < (bids.filter(({ retracted }) => !retracted).pop()?.price ?? price)
}
