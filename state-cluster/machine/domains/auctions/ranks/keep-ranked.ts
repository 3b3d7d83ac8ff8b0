/**
 * Keeps a bid in an auction where each bidder sees its own rank alone.
 *
 * The bid is sealed like any other. Its bidder and those whose rank it changes learn that, each for itself. Leaves the order of
 * bids to the format.
 *
 * Invariant: a bidder hears of its rank exactly when that changes, and the seller alone hears of an amount.
 * Source: docs/reference/spec.md RANK3–RANK5.
 */
import type { Amount } from '../../../../../protocol/money.ts'
import type { ApplyContext, Reply } from '../../../domain.ts'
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
  // Without a price, which would be that of another one.
  if (isNews && led !== undefined) notify(context, 'OUTBID', auction, led.id)
  softClose(context, auction, isNews)
  return reply
}
