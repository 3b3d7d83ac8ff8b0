/**
 * Decides which id of a person remains, and describes what a merge would do.
 *
 * Only the contents of sales can move to another id. So a record that is used outside sales keeps its id, whichever record's
 * details and paddle numbers are kept.
 */

import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PeopleMergedBody } from '../../../../protocol/office/identity.ts'
import { chooseMobileOwner } from '../../../../protocol/office/text-kinds.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { type Cluster, type PersonView, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { derive } from '../../../engine/http/derived-ids.ts'
import {
  describeSeller,
  isRegisteredId,
  readAccountEvents,
  readBookIdsOf,
  readJoinedSales,
  readRunningBids,
} from '../../directory/account-use.ts'
import { readConsignors } from '../../directory/consignor-register.ts'
import { maySeePerson } from '../../directory/person-access.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { findSellersEntries } from '../../directory/sellers-entries.ts'

export interface MergePlan {
  readonly fromId: SubjectId
  readonly intoId: SubjectId
  /** The details and paddle numbers of `fromId` are kept. */
  readonly prefersFrom: boolean
}

export const bothInUse =
  'these records cannot be merged, because both are used outside the current sales: in a single auction, a removed sale or the exchange, or with an id from an operator or an identity provider. Staff can join their paddles in each sale instead'

async function isUsedOutsideSales(cluster: Cluster, id: SubjectId): Promise<boolean> {
  if (!isRegisteredId(id)) return true
  for await (const auctionId of readRunningBids(cluster, id))
    if (lotOfId(auctionId) === undefined) return true
  const person = await resolvePerson(cluster, id)
  const saleIds = new Set<string>((await readJoinedSales(cluster, person)).map((sale) => sale.id))
  for (const bookId of await readBookIdsOf(cluster, person)) {
    if (saleIds.has(bookId)) continue
    const { purchases } = await cluster.read(reads.bookPurchases, {
      bookId,
      personId: id,
      after: 0,
      limit: 100,
    })
    if (purchases.some(({ bidderId, payerId }) => bidderId === id || payerId === id)) return true
    if ((await cluster.read(reads.payerAccounts, { bookId, payerIds: [id] })).length > 0) return true
  }
  for await (const event of readAccountEvents(cluster, id))
    if ('marketId' in event || 'orderId' in event) return true
  return false
}

/** Says why staff may not merge two records, if they may not. */
export async function findMergeFault(
  cluster: Cluster,
  one: PersonView,
  other: PersonView,
): Promise<string | undefined> {
  if (findRehearsalOf(one.id) !== findRehearsalOf(other.id))
    return 'a guest of a practice sale can be merged only with another guest of that sale'
  const entries = await findSellersEntries(cluster, [one, other])
  for (const [{ addedBy, id }, joined] of [
    [one, other],
    [other, one],
  ] as const)
    if (addedBy && entries.has(id) && !(await maySeePerson(cluster, describeSeller(addedBy), joined.id)))
      return 'an independent seller entered one of these records, and would see the other: the person can join them when they sign in by e-mail'
  return undefined
}

/** Returns `undefined` if neither id can be merged away. */
export async function planMerge(
  cluster: Cluster,
  keptId: SubjectId,
  duplicateId: SubjectId,
): Promise<MergePlan | undefined> {
  const consignors = new Set((await readConsignors(cluster, [keptId, duplicateId])).map(({ id }) => id))
  for (const [fromId, intoId] of [
    [duplicateId, keptId],
    [keptId, duplicateId],
  ] as const) {
    const losesConsignor = consignors.has(fromId) && !consignors.has(intoId)
    if (!losesConsignor && !(await isUsedOutsideSales(cluster, fromId)))
      return { fromId, intoId, prefersFrom: fromId === keptId }
  }
  return undefined
}

async function previewSales(
  cluster: Cluster,
  keptId: SubjectId,
  duplicateId: SubjectId,
): Promise<PeopleMergedBody['sales']> {
  const sales: PeopleMergedBody['sales'][number][] = []
  for (const { id: saleId, terms } of await readJoinedSales(
    cluster,
    await resolvePerson(cluster, duplicateId),
  )) {
    const found = await cluster.read(reads.linkPreview, {
      bookId: saleId,
      bidderId: duplicateId,
      intoId: keptId,
      isMerge: true,
    })
    if (found?.paddle === undefined) continue
    const {
      contestedLots,
      invoices,
      openLots,
      paddle: formerPaddle,
      intoPaddle: paddle = formerPaddle,
      pledges,
      purchases,
    } = found
    sales.push({
      saleId,
      title: terms.title,
      paddle,
      openLots,
      contestedLots,
      purchases,
      pledges,
      invoices,
      ...(formerPaddle !== paddle && { formerPaddle }),
    })
  }
  return sales
}

export async function previewMerge(
  cluster: Cluster,
  kept: PersonView,
  duplicate: PersonView,
): Promise<Omit<PeopleMergedBody, 'dryRun' | 'id'>> {
  const confirmed: string[] = []
  const ids: SubjectId[] = []
  let blocked = false
  for (const { emailStatus, id } of [kept, duplicate]) {
    const family = await cluster.read(reads.family, { buyerId: id })
    ids.push(...(await resolvePerson(cluster, id)).ids)
    if (emailStatus !== 'unverified') confirmed.push(...family.addresses)
    blocked ||=
      (await cluster.read(reads.block, { groupId: firstGroup(cluster), bidderId: id })) !== undefined
  }
  const addresses =
    confirmed.length > 0 ? [...new Set(confirmed)] : [kept.email ?? duplicate.email ?? []].flat()
  const remaining = [
    ...addresses,
    chooseMobileOwner([kept, duplicate], true)?.phone ?? kept.phone ?? duplicate.phone,
    kept.postalAddress ?? duplicate.postalAddress,
  ]
  const dropped = [kept.email, duplicate.email, kept.phone, duplicate.phone, duplicate.postalAddress].flatMap(
    (one) => (one === undefined || remaining.includes(one) ? [] : one),
  )
  const sales = kept.id === duplicate.id ? [] : await previewSales(cluster, kept.id, duplicate.id)
  const facts = {
    name: kept.name,
    addresses,
    dropped,
    blocked,
    consignors: (await readConsignors(cluster, [...new Set(ids)])).length,
  }
  const paddles = sales.map(({ contestedLots, formerPaddle, paddle, saleId }) => [
    saleId,
    paddle,
    formerPaddle,
    contestedLots,
  ])
  return { ...facts, sales, version: derive('merge', JSON.stringify([ids, duplicate.name, facts, paddles])) }
}
