/** Decides whether a person has made an account their own, after which only an operator can hand it to anybody. */

import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/lots.ts'
import {
  type Cluster,
  type PersonView,
  type PlacedEvent,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'

const paddlesPerRead = 100

/** The sales in which a person has a paddle, the newest first. */
export async function readJoinedSales(cluster: Cluster, bidderId: SubjectId): Promise<SaleView[]> {
  const sales: SaleView[] = []
  for (const groupId of cluster.groups) {
    let after: string | undefined
    do {
      const page = await cluster.read(reads.paddlesOfBidder, {
        groupId,
        bidderId,
        limit: paddlesPerRead,
        ...(after && { after }),
      })
      sales.push(...page.map(({ sale }) => sale))
      after = page[paddlesPerRead - 1]?.place
    } while (after !== undefined)
  }
  return sales.sort((one, other) => other.madeMs - one.madeMs)
}

/** Whether the person has ever verified an address or bid, or has a saved card. */
export async function isAccountInUse(
  cluster: Cluster,
  { hasBid, id, tokensValidAfterMs }: PersonView,
): Promise<boolean> {
  if (hasBid || tokensValidAfterMs > 0) return true
  // A background job sets `hasBid`, so it misses the latest bids.
  if ((await cluster.read(reads.ownBids, { bidderId: id, limit: 1 })).auctions.length > 0) return true
  if (!(await isFeatureOn(cluster, 'cards'))) return false
  for (const sale of await readJoinedSales(cluster, id))
    if ((await cluster.read(reads.savedCards, { bookId: sale.id, payerIds: [id] })).length > 0) return true
  return false
}

/** Registration derives ids of this form. An operator or an identity provider chose any other id, which may have other roles. */
export const isRegisteredId = (id: SubjectId): boolean => /^[a-z2-7]{20}$/.test(id)

/** The auctions that are not over and on which the person has bid. */
export async function* readRunningBids(cluster: Cluster, bidderId: SubjectId): AsyncGenerator<AuctionId> {
  let after: string | undefined
  do {
    const page = await cluster.read(reads.ownBids, {
      bidderId,
      limit: 100,
      ...(after !== undefined && { after }),
    })
    for (const { auction } of page.auctions) yield auction.id
    after = page.next
  } while (after !== undefined)
}

export async function* readAccountEvents(
  cluster: Cluster,
  key: SubjectId,
): AsyncGenerator<PlacedEvent['event']> {
  const limit = 500
  for (const groupId of cluster.groups)
    for (let after: number | undefined = 0; after !== undefined; ) {
      const page = await cluster.read(reads.stream, { groupId, kind: 'account', key, after, limit })
      const events: readonly PlacedEvent[] = page?.events ?? []
      for (const { event } of events) yield event
      after = events[limit - 1]?.position
    }
}

/** Whether a seller must leave it to an operator to sign this person in. */
export async function needsOperator(
  cluster: Cluster,
  sellerId: SubjectId,
  buyerId: SubjectId,
): Promise<boolean> {
  const person = await cluster.read(reads.person, { buyerId })
  return (
    person === undefined ||
    (await isAccountInUse(cluster, person)) ||
    isUsedElsewhere(cluster, sellerId, buyerId)
  )
}

/** Whoever sees a link can open it, so a seller gets one only for an account that is used nowhere else. */
export async function isUsedElsewhere(
  cluster: Cluster,
  sellerId: SubjectId,
  personId: SubjectId,
): Promise<boolean> {
  if (!isRegisteredId(personId)) return true
  if (await cluster.read(reads.isInOtherSales, { personId, sellerId })) return true
  const auctionIds = new Set<AuctionId>()
  // The account's own events also name auctions that are over, which the list of its bids leaves out.
  for await (const event of readAccountEvents(cluster, personId)) {
    if ('auctionId' in event) auctionIds.add(event.auctionId)
    else if (!('saleId' in event)) return true
  }
  for await (const auctionId of readRunningBids(cluster, personId)) auctionIds.add(auctionId)
  for (const auctionId of auctionIds) {
    // Bidding on a lot needs a paddle, so lots were covered above.
    if (lotOfId(auctionId) !== undefined) continue
    if ((await cluster.read(reads.auction, { auctionId }))?.sellerId !== sellerId) return true
  }
  return false
}
