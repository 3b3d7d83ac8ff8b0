/** Keeps a marketplace's sellers away from the platform's money. Source: docs/internals/spec.md SELLER6. */

import { isEqual } from 'es-toolkit'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { PurchaseReach } from '../../../protocol/operations/effects.ts'
import {
  type BillingBookView,
  bookIdOfAuction,
  type PurchaseView,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { theServer } from '../../engine/access/policy.ts'
import { type Policy, refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { hasRole } from '../../engine/auth/auth.ts'
import type { Call } from '../../engine/http/route.ts'
import { readConsignors } from '../billing/consignor-register.ts'
import { findBook, readPurchases } from '../billing/find-book.ts'
import { readInvoices } from '../billing/invoice-reader.ts'
import { enrolSeller } from './sellers.ts'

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

/** Whether a request could void or replace a purchase. */
const reaches: Readonly<Record<Exclude<PurchaseReach, 'named-pledge'>, Reach>> = {
  'named-purchase': (one, { id }) => one.id === id,
  'replaced-purchase': (one, { replaces }) => one.id === replaces,
  'purchases-of-lot': (one, { id }) => one.auctionId === id,
  'purchases-of-invoice': (one, { id }) => one.invoiceId === id,
  'purchases-of-sale': () => true,
  'imported-lots': (one, { results = [] }) => results.some(({ lot }) => lot === one.lot),
  'repriced-purchases': (_, { charges }, book) => charges !== undefined && !isEqual(charges, book.charges),
  'exempted-purchases': (one, { bidderId }) =>
    [one.bidderId, one.payerId, ...(one.sharedWith ?? [])].some((id) => id === bidderId),
}

export const marketplacePolicy: Policy = {
  ruleOfEffects: ({ voids }) =>
    voids === 'nothing' ? undefined : (call, body) => refusePaidChange(voids, call, body),
  rules: {
    createAuction: enrolSeller,
    createSale: enrolSeller,
    copySale: enrolSeller,
    relistAuction: enrolSeller,
    recordDeposit: refuseSellerDeposit,
  },
}

/** A corrected purchase may wait for its invoice, while its money is still on the credited one. */
const hasMoney = ({ invoiceId, payerId, prepaid }: PurchaseView, invoices: readonly InvoiceBody[]): boolean =>
  prepaid === true ||
  invoices.some(({ balance, bidderId, id, paid }) =>
    invoiceId === undefined ? bidderId === payerId && balance < 0 : id === invoiceId && paid > 0,
  )

async function refusePaidChange(voids: PurchaseReach, call: Call, body: unknown): Promise<Verdict> {
  const { cluster, identity, params } = call
  if (hasRole(identity, 'operator')) return undefined
  const isPledge = voids === 'named-pledge'
  const change: Change = { ...Object(body), id: params['id'] }
  if (voids === 'exempted-purchases' && change.taxExempt === undefined) return undefined
  const book = await findBook(call)
  if ('headers' in book || !book.isMarketplace) return undefined
  const purchases = await readPurchases(cluster, { bookId: book.id })
  const reached = purchases.filter(
    (one) => one.voided === undefined && !isPledge && reaches[voids](one, change, book),
  )
  if (reached.length === 0 && !isPledge) return undefined
  const { invoices } = await readInvoices({ cluster, identity: theServer }, book)
  const detail = 'a buyer has already paid, so only an operator of the marketplace can make this change'
  const isPaid = isPledge
    ? invoices.some(({ lines, paid }) => paid > 0 && lines.some(({ id }) => id === params['pledgeId']))
    : reached.some((one) => hasMoney(one, invoices))
  return isPaid ? refuseStaff(detail) : undefined
}

/** These marks on an after-sale order record money in the books, or void its purchase. */
export async function refuseMoneyMark(
  { cluster, identity }: Pick<Call, 'cluster' | 'identity'>,
  auctionId: string,
  mark: string,
): Promise<Verdict> {
  if (!['paid', 'failed', 'refunded'].includes(mark) || hasRole(identity, 'operator')) return undefined
  if (!isId(auctionId) || !(await isFeatureOn(cluster, 'customer_accounts'))) return undefined
  const { book } = await cluster.read(reads.billingBook, { bookId: bookIdOfAuction(auctionId as AuctionId) })
  const detail = `only an operator of the marketplace marks an order as ${mark}`
  return book?.isMarketplace && refuseStaff(detail)
}

/** A deposit pays invoices, so a seller could use one to be paid out money that the platform never received. */
async function refuseSellerDeposit(
  { cluster, identity }: Call,
  _: unknown,
  { sellerId }: SaleView,
): Promise<Verdict> {
  if (hasRole(identity, 'operator') || !(await isFeatureOn(cluster, 'customer_accounts'))) return undefined
  const [seller] = await readConsignors(cluster, [sellerId])
  return seller?.inMarketplace && refuseStaff('only an operator of the marketplace records deposits')
}
