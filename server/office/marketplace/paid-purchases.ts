/** Keeps a seller from voiding or repricing what the platform has been paid for. Source: docs/reference/spec.md SELLER6. */
import { isEqual } from 'es-toolkit'
import type { InvoiceBody } from '../../../protocol/billing/invoices.ts'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import type { OperationId } from '../../../protocol/operations/index.ts'
import {
  type BillingBookView,
  bookIdOfAuction,
  type PurchaseView,
  reads,
} from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { theServer } from '../../engine/access/policy.ts'
import { hasRole } from '../../engine/auth/auth.ts'
import { problemAnswer } from '../../engine/http/answers.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { findBook, readPurchases } from '../billing/find-book.ts'
import { readInvoices } from '../billing/invoice-reader.ts'

/** The path's `id`, and the fields of the validated bodies that say what a request changes. */
interface Change {
  readonly id: string
  readonly replaces?: string
  readonly bidderId?: string
  readonly taxExempt?: boolean
  readonly charges?: object
  readonly results?: readonly { readonly lot: string }[]
}

type Reach = (purchase: PurchaseView, change: Change, book: BillingBookView) => boolean

const named: Reach = (one, { id }) => one.id === id
const ofLot: Reach = (one, { id }) => one.auctionId === id
const replaced: Reach = (one, { replaces }) => one.id === replaces

/** Whether an operation could void or replace a purchase. */
const reaches: Readonly<Partial<Record<OperationId, Reach>>> = {
  correctPurchase: named,
  voidPurchase: named,
  reopenLot: ofLot,
  enterPaperResult: ofLot,
  makeOffer: replaced,
  relistAuction: replaced,
  reopenSale: () => true,
  mergePaddles: () => true,
  reissueInvoice: (one, { id }) => one.invoiceId === id,
  importResults: (one, { results = [] }) => results.some(({ lot }) => lot === one.lot),
  editSale: (_, { charges }, book) => charges !== undefined && !isEqual(charges, book.charges),
  admitBidder: (one, { bidderId }) =>
    [one.bidderId, one.payerId, ...(one.sharedWith ?? [])].some((id) => id === bidderId),
}

/** A corrected purchase may wait for its invoice, while its money is still on the credited one. */
const hasMoney = ({ invoiceId, payerId, prepaid }: PurchaseView, invoices: readonly InvoiceBody[]): boolean =>
  prepaid === true ||
  invoices.some(({ balance, bidderId, id, paid }) =>
    invoiceId === undefined ? bidderId === payerId && balance < 0 : id === invoiceId && paid > 0,
  )

export async function refusePaidChange(
  operationId: OperationId,
  call: Call,
  body: unknown,
): Promise<HttpAnswer | undefined> {
  const { cluster, identity, params } = call
  const reach = reaches[operationId]
  const isPledge = operationId === 'cancelDonation' || operationId === 'cancelItemOrder'
  if (!(reach || isPledge) || hasRole(identity, 'operator')) return undefined
  const change: Change = { ...Object(body), id: params['id'] }
  if (operationId === 'admitBidder' && change.taxExempt === undefined) return undefined
  const book = await findBook(call)
  if ('headers' in book || !book.isMarketplace) return undefined
  // The payment may have been recorded through another node.
  await cluster.readBarrier?.(cluster.groupOf(book.id as AuctionId))
  const purchases = await readPurchases(cluster, { bookId: book.id })
  const reached = purchases.filter((one) => one.voided === undefined && reach?.(one, change, book))
  if (reached.length === 0 && !isPledge) return undefined
  const { invoices } = await readInvoices({ cluster, identity: theServer }, book)
  const detail = 'a buyer has already paid, so only an operator of the marketplace can make this change'
  const isPaid = isPledge
    ? invoices.some(({ lines, paid }) => paid > 0 && lines.some(({ id }) => id === params['pledgeId']))
    : reached.some((one) => hasMoney(one, invoices))
  return isPaid ? problemAnswer('not_the_seller', { detail }) : undefined
}

/** These marks on an after-sale order record money in the books, or void its purchase. */
export async function refuseMoneyMark(
  { cluster, identity }: Pick<Call, 'cluster' | 'identity'>,
  auctionId: string,
  mark: string,
): Promise<HttpAnswer | undefined> {
  if (!['paid', 'failed', 'refunded'].includes(mark) || hasRole(identity, 'operator')) return undefined
  if (!isId(auctionId) || !(await isFeatureOn(cluster, 'customer_accounts'))) return undefined
  const { book } = await cluster.read(reads.billingBook, { bookId: bookIdOfAuction(auctionId as AuctionId) })
  const detail = `only an operator of the marketplace marks an order as ${mark}`
  return book?.isMarketplace && problemAnswer('not_the_seller', { detail })
}
