/**
 * HTTP handlers that list the purchases of a sale, an auction or a person.
 *
 * Until the books are ready, a sale's purchases are worked out from its lots, as earlier releases did.
 * Source: docs/reference/billing.md; docs/internals/spec.md PURCHASE7.
 */

import { omit } from 'es-toolkit'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import { type AuctionId, isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { PurchaseRecord, PurchaseRecordsBody } from '../../../protocol/office/billing/purchases.ts'
import type { PurchasesBody } from '../../../protocol/sales/sale-answers.ts'
import { type BillingBookView, type Cluster, type PurchaseView, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { findSale } from '../../engine/access/sale-access.ts'
import { owns, subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readReadiness } from '../billing-readiness.ts'
import { type Details, findErasedHolders, readPaddleHolders } from '../directory/contacts.ts'
import type { DebtSources } from '../directory/debts.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'
import { findHiddenConsignors } from './consignor-scope.ts'
import { missingBookAnswer, readPurchases, unreadyAnswer } from './find-book.ts'
import { refuseOtherPaddle } from './policy.ts'
import { purchaseBody } from './purchase-body.ts'
import { purchaseRecord, readChangedPurchases, readPurchasesOf } from './purchase-records.ts'
import { linkConsignors } from './statements.ts'

const purchasesPerPage = 100

export function purchaseHandlers({ orderDesk }: Pick<DebtSources, 'orderDesk'>) {
  return {
    listPurchases: (call) => listOfSale({ cluster: call.cluster, orderDesk }, call),
    listAuctionPurchases: (call, _, book) => listOfAuction({ cluster: call.cluster, orderDesk }, call, book),
    listBuyerPurchases: listOfBuyer,
  } satisfies Partial<Handlers>
}

/** Staff get all purchases of the sale, and a bidder gets only their own. */
async function listOfSale(sources: DebtSources, call: Call<HttpQueryOf<'purchases'>>): Promise<HttpAnswer> {
  const { cluster, identity, params, query } = call
  const bookId = params['id'] as SaleId
  if (!isId(bookId)) return problemAnswer('sale_not_found')
  if (!(await readReadiness(cluster, [cluster.groupOf(bookId as string as AuctionId)])).isReady)
    return listFromLots(sources, call)
  const { book } = await cluster.read(reads.billingBook, { bookId })
  if (book?.kind !== 'sale') return problemAnswer('sale_not_found')
  const isForStaff = may(identity, 'money.read', book)
  const subject = subjectOf(identityOf(call))
  if (!isForStaff) {
    const own = book.isDraft ? undefined : await findOwnPaddle(cluster, book, subject)
    if (own === undefined && (book.isDraft || book.isRemoved)) return problemAnswer('sale_not_found')
    const refusal = refuseOtherPaddle(own, query.paddle)
    if (refusal !== undefined) return refusal
  } else if (query.after === undefined) await linkConsignors(cluster, bookId)
  const page = await cluster.read(reads.salePurchases, {
    bookId,
    withVoid: query.include === 'void',
    limit: Math.min(query.limit, purchasesPerPage),
    ...(isForStaff ? query.paddle !== undefined && { paddle: query.paddle } : { bidderId: subject }),
    ...(query.after !== undefined && { after: query.after }),
  })
  const purchases = (await describeAll(sources, call, book, page.purchases)).map((one) => ({
    ...one,
    lot: one.lot ?? '',
    paddle: one.paddle ?? 0,
    hammerPrice: one.price,
  }))
  const answer: PurchasesBody = { purchases, ...(page.next !== undefined && { next: page.next }) }
  return jsonAnswer(200, answer)
}

/** Once the sale is removed, only a purchase shows that somebody had a paddle. */
async function findOwnPaddle(
  cluster: Cluster,
  { id: bookId, isRemoved }: BillingBookView,
  bidderId: SubjectId,
): Promise<number | undefined> {
  if (!isRemoved) return (await cluster.read(reads.paddle, { saleId: bookId as SaleId, bidderId }))?.paddle
  const first = { bookId, personId: bidderId, after: 0, limit: 1 }
  const [purchase] = (await cluster.read(reads.bookPurchases, first)).purchases
  return purchase && (purchase.paddle ?? 0)
}

async function listOfAuction(
  sources: DebtSources,
  call: Call<HttpQueryOf<'purchaseRecords'>>,
  book: BillingBookView,
): Promise<HttpAnswer> {
  const { cluster, identity, params, query } = call

  const auctionId = params['id'] as AuctionId
  if (!isId(auctionId) || (book.kind === 'sale') === (auctionId === book.id)) return missingBookAnswer(call)
  const all = await readPurchases(cluster, { bookId: book.id, auctionId })
  const isForStaff = may(identity, 'money.read', book)
  const seen = isForStaff
    ? all
    : all.filter(({ bidderId, sharedWith = [] }) =>
        [bidderId, ...sharedWith].some((id) => owns(identity, id)),
      )
  const exists = seen.length > 0 || (isForStaff && (await cluster.read(reads.auction, { auctionId })))
  if (!exists) return missingBookAnswer(call)
  // Purchases are only ever appended, so an index stays valid.
  const from = Number(query.after?.split('.')[0] ?? 0)
  const until = from + Math.min(query.limit, purchasesPerPage)
  const page = seen.slice(from, until).filter(({ voided }) => query.include === 'void' || !voided)
  const purchases = await describeAll(sources, call, book, page)
  const answer: PurchaseRecordsBody = { purchases, ...(until < seen.length && { next: String(until) }) }
  return jsonAnswer(200, answer)
}

async function listOfBuyer(
  call: Call<HttpQueryOf<'buyerPurchases'>>,
  _: unknown,
  person: ResolvedPerson,
): Promise<HttpAnswer> {
  const { cluster, query } = call

  const { id } = person
  if (!isId(id)) return problemAnswer('not_found', { detail: 'there is no such buyer' })
  const refusal = unreadyAnswer(await readReadiness(cluster))
  if (refusal !== undefined) return refusal

  const { after, changedSince, limit, saleId } = query
  const readAcrossBooks = () =>
    changedSince === undefined
      ? readPurchasesOf(cluster, person, after, limit)
      : readChangedPurchases(cluster, person, { after, changedSince, limit })
  const { next, purchases } = await (saleId === undefined
    ? readAcrossBooks()
    : cluster.read(reads.bookPurchases, {
        bookId: saleId as SaleId,
        personId: id,
        after: Number.parseInt(after ?? '0', 10),
        limit,
      }))
  const shown = purchases.filter(({ voided }) => query.include === 'void' || !voided)
  const answer: PurchaseRecordsBody = {
    purchases: shown.map((one) => purchaseRecord(one, may(call.identity, 'money.read'))),
    ...(next !== undefined && { next: String(next) }),
  }
  return jsonAnswer(200, answer)
}

/** Staff also get the winners' names. */
export async function describeAll(
  sources: DebtSources,
  call: Call,
  book: BillingBookView,
  purchases: readonly PurchaseView[],
): Promise<PurchaseRecord[]> {
  const isForStaff = may(call.identity, 'money.read', book)
  const holders = isForStaff
    ? await readPaddleHolders(sources, identityOf(call), book.id as SaleId, purchases)
    : new Map<SubjectId, Details>()
  const erased = await findErasedHolders(call.cluster, isForStaff ? purchases : [], holders)
  const named = isForStaff ? purchases.flatMap(({ consignorId }) => consignorId ?? []) : []
  const hidden = await findHiddenConsignors(call.cluster, identityOf(call), book, named)
  return purchases.map((one) => {
    const record = {
      ...purchaseRecord(one, isForStaff),
      ...holders.get(one.bidderId),
      ...(erased.has(one.bidderId) && { isErased: true as const }),
    }
    return hidden.has(one.consignorId) ? { ...omit(record, ['consignorId']), commission: 0 } : record
  })
}

async function listFromLots(sources: DebtSources, call: Call<HttpQueryOf<'purchases'>>): Promise<HttpAnswer> {
  const { cluster } = sources
  const sale = await findSale(call, call.params['id'] as SaleId)
  if (sale === undefined) return problemAnswer('sale_not_found')
  const { after, limit, paddle: asked } = call.query
  const isHolder = may(call.identity, 'money.read', sale)
  const own = isHolder
    ? undefined
    : await cluster.read(reads.paddle, { saleId: sale.id, bidderId: subjectOf(identityOf(call)) })
  const paddle = isHolder ? asked : own?.paddle
  const refusal = isHolder ? undefined : refuseOtherPaddle(paddle, asked)
  if (refusal !== undefined) return refusal
  const page = await cluster.read(reads.purchases, {
    saleId: sale.id,
    limit: Math.min(limit, purchasesPerPage),
    ...(paddle !== undefined && { paddle }),
    ...(after !== undefined && { after }),
  })
  if (page === undefined) return problemAnswer('sale_not_found')
  const holders = await readPaddleHolders(sources, identityOf(call), sale.id, isHolder ? page.purchases : [])
  const purchases = page.purchases.map((one) => ({
    ...purchaseBody(sale, one),
    ...holders.get(one.bidderId),
  }))
  const answer: PurchasesBody = { purchases, ...(page.next !== undefined && { next: page.next }) }
  return jsonAnswer(200, answer)
}
