/**
 * Turns accepted bids into the lines of a history that shows only amounts that were bid.
 *
 * The `price` of a bid belongs to its `highBidder`. If that is not its `bidder`, a hidden maximum outbid the bidder at once,
 * and the amount that the bidder offered is not public.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import type { Amount } from '../../../protocol/money.ts'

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
}

/** An entry of `http.bids`, or a `bid_placed` event. */
type Bid = Pick<
  BidEntry,
  'bidder' | 'highBidder' | 'price' | 'retracted' | 'seq' | 'serverTime' | 'source' | 'you'
>

/** Takes bids oldest first, and returns lines oldest first. `seq` and `kind` together identify a line. */
export function listHistory(bids: readonly Bid[]): HistoryLine[] {
  let standing: Bid | undefined
  // The automatic bids of a removed maximum are struck out with it, although the bids that prompted them stand.
  const hasStandingBid = new Map<string, boolean>()
  return bids.flatMap((bid): HistoryLine[] => {
    const { bidder, highBidder, price, retracted, seq, serverTime, source, you } = bid
    const line = { seq, serverTime, bidder, ...(retracted && { retracted }) }
    const placed = { ...line, ...(source && { source }) }
    const own = you && { amount: you.amount }
    const isSamePrice = standing?.price === price && standing.highBidder === highBidder
    if (!retracted) standing = bid
    hasStandingBid.set(bidder, !retracted || hasStandingBid.get(bidder) === true)
    const removed = hasStandingBid.get(highBidder) === false && { retracted: true as const }
    if (bidder === highBidder)
      return [isSamePrice ? { ...placed, kind: 'raised', ...own } : { ...placed, kind: 'bid', amount: price }]
    return [
      { ...placed, kind: 'outbid', ...own },
      { ...line, bidder: highBidder, kind: 'automatic', amount: price, ...removed },
    ]
  })
}

/** Gives the leading line the number that the leader's paddle has now. Earlier lines keep the numbers of their time. */
export function nameLeadingLine(
  lines: readonly HistoryLine[],
  { atClose, highBidder, onPaper }: Pick<AuctionView, 'atClose' | 'highBidder' | 'onPaper'>,
): HistoryLine[] {
  const leading = atClose || onPaper ? undefined : lines.findLast(({ retracted }) => !retracted)
  const isPaddle = leading?.kind !== 'outbid' && leading?.bidder.startsWith('paddle-')
  return lines.map((line) =>
    line === leading && isPaddle && highBidder ? { ...line, bidder: highBidder } : line,
  )
}

/** Whether the price is below that of the last standing bid, as it is after two rivals are linked. */
export function hasPriceFallen(bids: readonly Pick<Bid, 'price' | 'retracted'>[], price: Amount): boolean {
  return price < (bids.filter(({ retracted }) => !retracted).pop()?.price ?? price)
}
