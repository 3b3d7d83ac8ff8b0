/** Converts purchases for responses, and reads those of one person across all groups. */

import type { SaleId } from '../../../protocol/ids.ts'
import type { PurchaseRecord } from '../../../protocol/office/billing/purchases.ts'
import { type Cluster, type PurchaseView, reads, reopenedReason } from '../../../state-cluster/index.ts'
import { readPersonBooks } from '../directory/person-books.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'

/** A buyer never sees the consignor, the commission, the staff's reasons or the purchase of an earlier winner. */
export function purchaseRecord(purchase: PurchaseView, isForStaff: boolean): PurchaseRecord {
  const { auctionId, bidderId, bookId, currency, fee, hasConsent, id, lot, payeeId, payerId } = purchase
  const { premium, price, quantity, tax, title, total, via, voided } = purchase
  const { collectedAtMs, hasUnknownCharges, invoiceId, paddle, taxBasisPoints, value } = purchase
  const { collectedBy, commission, consignorId, replaces } = purchase
  const reopenedAfterCollection =
    (voided?.reason === reopenedReason && collectedAtMs !== undefined) || undefined
  const record = {
    id,
    bookId,
    saleId: lot === undefined ? undefined : (bookId as SaleId),
    auctionId,
    lot,
    title,
    quantity,
    via,
    bidderId,
    paddle,
    payerId,
    payeeId,
    currency,
    price,
    premium,
    tax,
    taxBasisPoints,
    fee,
    total,
    hasUnknownCharges,
    value,
    hasConsent,
    at: purchase.soldAtMs,
    status: voided === undefined ? 'live' : 'void',
    voidedAt: voided?.atMs,
    invoiceId,
    chargeClass: purchase.chargeClass,
    premiumBasisPoints: purchase.premiumBasisPoints,
    prepaid: purchase.prepaid,
    sharedWith: purchase.sharedWith,
    testPayment: purchase.testPayment,
    lost: purchase.payment === 'lost' || undefined,
    collectedAt: collectedAtMs,
    ...(isForStaff && {
      consignorId,
      commission,
      voidReason: voided?.reason,
      replaces,
      collectedBy,
      reopenedAfterCollection,
    }),
  } satisfies { readonly [Name in keyof PurchaseRecord]?: unknown }
  return Object.fromEntries(Object.entries(record).filter(([, one]) => one !== undefined)) as PurchaseRecord
}

/** One page takes at most this many reads, so it may be short without being the last. */
const readsPerPage = 32

/** A page of a person's purchases, live and void. The cursor is `GROUP.AFTER.SKIP`. */
export async function readPurchasesOf(
  cluster: Cluster,
  { id: personId }: ResolvedPerson,
  cursor: string | undefined,
  limit: number,
): Promise<{ readonly purchases: readonly PurchaseView[]; readonly next?: string }> {
  let [group = 0, after = 0, skip = 0] = (cursor ?? '0').split('.').map(Number)
  const purchases: PurchaseView[] = []
  for (let count = 0; ; count++) {
    const groupId = cluster.groups[group]
    if (groupId === undefined) return { purchases }
    if (purchases.length >= limit || count === readsPerPage)
      return { purchases, next: `${group}.${after}.${skip}` }
    const wanted = { groupId, personId, after, skip, limit: limit - purchases.length }
    const page = await cluster.read(reads.personPurchases, wanted)
    purchases.push(...page.purchases)
    if (page.next === undefined) group++
    after = page.next?.after ?? 0
    skip = page.next?.skip ?? 0
  }
}

/** Like `readPurchasesOf`, but opens only the books that have changed since a time. The cursor is `0.BOOK.SKIP`. */
export async function readChangedPurchases(
  cluster: Cluster,
  person: ResolvedPerson,
  query: { readonly after: string | undefined; readonly changedSince: number; readonly limit: number },
): ReturnType<typeof readPurchasesOf> {
  const [, first = 0, skip = 0] = (query.after ?? '0').split('.').map(Number)
  const purchases: PurchaseView[] = []
  for (const [at, { bookId, changedAtMs }] of (await readPersonBooks(cluster, person)).entries()) {
    if (at < first || changedAtMs < query.changedSince) continue
    const limit = query.limit - purchases.length
    if (limit === 0) return { purchases, next: `0.${at}.0` }

    const page = await cluster.read(reads.bookPurchases, {
      bookId,
      personId: person.id,
      after: at === first ? skip : 0,
      limit,
    })
    purchases.push(...page.purchases)
    if (page.next !== undefined) return { purchases, next: `0.${at}.${page.next}` }
  }
  return { purchases }
}
