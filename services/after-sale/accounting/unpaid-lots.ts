/**
 * Finds the underbidder of an unpaid lot, and lists such a lot again, in a deployment that has not switched invoices on.
 *
 * Both apply to English auctions only. The original reserve is secret, so the unpaid hammer price takes its place.
 * Invariant: the new auction's id follows from the old one's, so a repeat creates nothing. Source: docs/internals/spec.md AFTER23.
 */

import { createHash } from 'node:crypto'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { readBidderName } from '../../../protocol/auctions/bidder-names.ts'
import { dropRetracted } from '../../../protocol/auctions/retractions.ts'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import { type BidPlaced, type Cluster, reads } from '../../../state-cluster/index.ts'
import type { Order } from '../schema/events.ts'

/** Bids rise, so the underbidder is among the last events. */
const eventsMax = 500

async function soldAuction(cluster: Cluster, { auctionId }: Order) {
  const view = await cluster.read(reads.auction, { auctionId: auctionId as AuctionId })
  return view?.status === 'sold' && view.format === 'english' ? view : undefined
}

export async function underbidderOf(cluster: Cluster, order: Order): Promise<string | undefined> {
  const view = await soldAuction(cluster, order)
  if (view === undefined) return undefined
  const last = { auctionId: view.id, afterSeq: Math.max(0, view.seq - eventsMax), limit: eventsMax }
  const bids: BidPlaced[] = []
  for (const event of await cluster.read(reads.events, last)) {
    if (event.type === 'bid_placed') bids.push(event)
    else if (event.type === 'bid_retracted') dropRetracted(bids, event)
  }
  // A bid from the room or the telephone without a paddle belongs to nobody.
  const others = bids.filter(
    ({ bidder, secret }) => 'number' in readBidderName(bidder) && secret.bidderId !== order.buyerId,
  )
  return others.sort((a, b) => b.secret.amount - a.secret.amount)[0]?.secret.bidderId
}

export async function relist(
  cluster: Cluster,
  order: Order,
  durationMs: number,
  logger: Logger,
): Promise<boolean> {
  const view = await soldAuction(cluster, order)
  if (view === undefined) return false
  const { currency, format, increments, item, listedAs, openingBid, softClose, tags, title } = view
  const auctionId = createHash('sha256').update(`relist ${view.id}`).digest('hex').slice(0, 20) as AuctionId
  const reply = await cluster.propose(cluster.groupOf(auctionId), {
    type: 'create_auction',
    subject: view.sellerId,
    requestId: `relist-${auctionId}` as RequestId,
    auctionId,
    serverId: view.owner,
    terms: {
      title,
      tags,
      format,
      currency,
      openingBid,
      increments,
      durationMs,
      ...(order.hammer > openingBid && { reserve: order.hammer }),
      ...(item !== undefined && { item }),
      ...(softClose !== undefined && { softClose }),
      ...(listedAs !== undefined && { listedAs }),
    },
  })
  if (reply.ok) logger.info('after_sale_relisted', { auctionId: view.id, newAuctionId: auctionId })
  else logger.warn('after_sale_relist_refused', { auctionId: view.id, code: reply.code })
  return reply.ok
}
