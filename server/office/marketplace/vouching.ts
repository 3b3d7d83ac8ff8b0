/** Finds the sellers for whom an operator may want to vouch, and ends what vouching allowed. Source: docs/internals/spec.md SELLER11, SELLER13. */

import type { SubjectId } from '../../../protocol/ids.ts'
import type { SellersBody } from '../../../protocol/office/billing/marketplace.ts'
import { platformId } from '../../../protocol/office/billing/marketplace-terms.ts'
import { decideStanding } from '../../../protocol/sales/seller-standing.ts'
import { type Cluster, type Consignor, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { senderOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { readAllSales } from '../directory/all-sales.ts'
import { readConsignors } from '../directory/consignor-register.ts'
import { readPeople } from '../directory/contacts.ts'
import { readSellerFacts } from '../directory/seller-standings.ts'

type Review = NonNullable<SellersBody['review']>

async function readGroupSellers(cluster: Cluster) {
  const groups = cluster.groups.map((groupId) => cluster.read(reads.groupSellers, { groupId }))
  return (await Promise.all(groups)).flat()
}

/** `register` is the whole register of consignors. Rejects with `ClusterError`. */
export async function reviewSellers(cluster: Cluster, register: readonly Consignor[]): Promise<Review> {
  const [listed, facts, { earlierSellers }] = await Promise.all([
    readGroupSellers(cluster),
    readSellerFacts(cluster, register),
    cluster.read(reads.house, { groupId: firstGroup(cluster) }),
  ])

  // A consignor has an owner only if somebody outside the invited staff entered it, which now needs vouching.
  const owners = register.flatMap(({ ownerId }) => (ownerId === platformId ? [] : (ownerId ?? [])))
  const earlierIds = new Set(
    [...listed.filter(({ hasEarlier }) => hasEarlier).map(({ id }) => id), ...owners].filter(
      (sellerId) => decideStanding(facts, { sellerId }) !== 'house',
    ),
  )
  const laterIds = listed.filter(({ hasEarlier }) => !hasEarlier).map(({ id }) => id)
  const ids = [...new Set([...earlierIds, ...laterIds])].filter((id) => facts.findEntry(id) === undefined)
  const names = new Map((await readPeople(cluster, ids)).map(({ id, name }) => [id, name]))

  const isStillTrusted = !facts.hasFee && earlierSellers?.isTrusted
  return {
    unlisted: ids.map((id) => ({
      id,
      name: names.get(id) ?? id,
      ...(earlierIds.has(id) && { isEarlier: true }),
    })),
    liveSales: listed.flatMap(({ id, liveSale }) => (liveSale ? { sellerId: id, title: liveSale } : [])),
    ...(isStillTrusted && { trustedUntil: earlierSellers.trustedUntilMs }),
  }
}

/** Whoever made a guest's link may have kept it, so all links that work in the seller's sales end. Rejects with `ClusterError`. */
export async function endGuestLinks(call: Call, sellerId: SubjectId): Promise<void> {
  const { cluster } = call
  const facts = await readSellerFacts(cluster, await readConsignors(cluster, [sellerId, platformId]))
  const ofSales = (await readAllSales(cluster))
    .filter((sale) => sale.sellerId === sellerId && decideStanding(facts, sale) !== 'house')
    .map(({ id }) => id)
  if (ofSales.length === 0) return

  await cluster.propose(firstGroup(cluster), {
    type: 'revoke_links',
    issuer: sellerId,
    by: senderOf(call, undefined),
    ofSales,
  })
}
