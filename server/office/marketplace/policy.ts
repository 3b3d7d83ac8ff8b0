/** Keeps a marketplace's sellers away from the platform's money. Source: docs/internals/spec.md SELLER6. */

import { isEqual } from 'es-toolkit'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { PurchaseReach } from '../../../protocol/operations/effects.ts'
import {
  type BillingBookView,
  type PurchaseView,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import { refuseUnlessUser } from '../../engine/access/backend-rules.ts'
import { refuseInSale } from '../../engine/access/guards.ts'
import { adviseOnTrust, findStanding, may, theServer } from '../../engine/access/policy.ts'
import { type Policy, refuseRole, refuseStaff, type Verdict } from '../../engine/access/rules.ts'
import { actsForHouse } from '../../engine/auth/auth.ts'
import type { Call } from '../../engine/http/route.ts'
import { findBook, readPurchases } from '../billing/find-book.ts'
import { readInvoices } from '../billing/invoice-reader.ts'
import { consentRules } from './consent-policy.ts'
import { enrolForCopy, enrolForRelisting } from './enrolment-policy.ts'
import { enrolCaller } from './sellers.ts'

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
    voids === 'nothing' ? undefined : (call, body) => refuseVoiding(voids, call, body),
  rules: {
    saveSeller: (call, { subject, vouched }) =>
      vouched === undefined || may(call.identity, 'staff.manage')
        ? refuseUnlessUser(call, subject)
        : refuseRole('only an operator vouches for a seller, or stops doing so'),
    createAuction: enrolCaller,
    createSale: enrolCaller,
    copySale: (call, _, sale) => enrolForCopy(call, sale),
    relistAuction: (call, _, book) => enrolForRelisting(call, book),
    recordDeposit: (call, _, sale) => refuseDeposit(call, sale),
    ...consentRules,
  },
}

/** The guard has seen only the sale. Its book tells whether it sold under a fee, which may have been removed since. */
async function refuseDeposit(call: Call, sale: SaleView): Promise<Verdict> {
  if (findStanding(call.identity, sale) === 'house') return undefined
  const { book } = await call.cluster.read(reads.billingBook, { bookId: sale.id })
  return book === undefined || may(call.identity, 'payments.record', book)
    ? undefined
    : refuseInSale(call, 'payments.record', book)
}

/** A corrected purchase may wait for its invoice, while its money is still on the credited one. */
const hasMoney = ({ invoiceId, payerId, prepaid }: PurchaseView, invoices: readonly InvoiceBody[]): boolean =>
  prepaid === true ||
  invoices.some(({ balance, bidderId, id, paid }) =>
    invoiceId === undefined ? bidderId === payerId && balance < 0 : id === invoiceId && paid > 0,
  )

async function refuseVoiding(voids: PurchaseReach, call: Call, body: unknown): Promise<Verdict> {
  const { cluster, identity, params } = call
  if (actsForHouse(identity)) return undefined
  const isPledge = voids === 'named-pledge'
  const change: Change = { ...Object(body), id: params['id'] }
  if (voids === 'exempted-purchases' && change.taxExempt === undefined) return undefined
  const book = await findBook(call)
  if ('headers' in book) return undefined
  // Without a fee, a seller could record cash, void its purchase, and have the credit pay a marketplace's invoice.
  if (!book.isMarketplace && findStanding(identity, book) !== 'independent') return undefined
  const purchases = await readPurchases(cluster, { bookId: book.id })
  const reached = purchases.filter(
    (one) => one.voided === undefined && !isPledge && reaches[voids](one, change, book),
  )
  if (reached.length === 0 && !isPledge) return undefined

  // Sellers may give up only money that is owed to them, and the owner of a reverse auction is the payer. New charges leave the price.
  const cancelsOwnDebt =
    voids !== 'repriced-purchases' && reached.some(({ payeeId }) => payeeId !== book.sellerId)
  if (cancelsOwnDebt && !may(identity, 'purchases.assign', book))
    return refuseStaff(
      `you cannot change or cancel what you owe a supplier: ${adviseOnTrust(identity, 'purchases.assign', book)}`,
    )

  const { invoices } = await readInvoices({ cluster, identity: theServer }, book)
  const detail = book.isMarketplace
    ? 'a buyer has already paid, so only an operator of the marketplace can make this change'
    : `a buyer has already paid, so you cannot make this change: ${adviseOnTrust(identity, 'purchases.assign', book)}`
  const isPaid = isPledge
    ? invoices.some(({ lines, paid }) => paid > 0 && lines.some(({ id }) => id === params['pledgeId']))
    : reached.some((one) => hasMoney(one, invoices))
  return isPaid ? refuseStaff(detail) : undefined
}
