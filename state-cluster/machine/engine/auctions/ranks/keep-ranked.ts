/**
 * Records a bid in a rank-only auction.
 *
 * The bid is stored as a sealed bid. Each bidder whose rank changes gets a private event, and only the seller
 * is told the amount.
 *
 * Source: docs/internals/spec.md RANK3–RANK5.
 */
import type { Amount } from '../../../../../protocol/money.ts'
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import { type Auction, aliasOf, type Bidder } from '../auction.ts'
import type { PlaceBid } from '../commands.ts'
import { softClose } from '../lifecycle.ts'
import { notify } from '../publish.ts'
import { keepSealed } from '../sealed-bids.ts'

const rankingOf = ({ bidders, format }: Auction): readonly Bidder[] => format.ranking?.(bidders) ?? []

export function keepRanked(
  context: ApplyContext,
  auction: Auction,
  command: PlaceBid,
  { maxBid }: { readonly maxBid: Amount },
): Reply {
  const before = rankingOf(auction)
  const reply = keepSealed(context, auction, command, { maxBid })
  const after = rankingOf(auction)
  const { epoch, id: auctionId, seq, terms } = auction
  const base = { auctionId, seq, epoch, atMs: context.atMs }
  after.forEach((bidder, at) => {
    const rank = at + 1
    if (bidder.id === command.subject)
      context.publish({
        type: 'offer_made',
        ...base,
        bidderId: terms.sellerId,
        bidder: aliasOf(bidder),
        price: maxBid,
        rank,
      })
    if (before[at] !== bidder) context.publish({ type: 'ranked', ...base, bidderId: bidder.id, rank })
  })
  const [led] = before
  const isNews = led !== after[0]
  // The notification has no price, because that would reveal another bidder's bid.
  if (isNews && led !== undefined) notify(context, 'OUTBID', auction, led.id)
  softClose(context, auction, isNews)
  return reply
}
