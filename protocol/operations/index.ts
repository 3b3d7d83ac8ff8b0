/**
 * The registry of all HTTP operations, by id.
 *
 * To add an operation, add an entry here. The server's handler table then fails to compile until it has a
 * handler, and `openapi.json` is generated from the registry. A released id, path or method must never
 * change.
 * Source: docs/reference/protocol.md, "HTTP"; docs/internals/spec.md HTTP30.
 */

import { accountsOperations } from './accounts.ts'
import { afterSaleOperations } from './after-sale.ts'
import { auctionOperations } from './auctions.ts'
import { bidCorrectionOperations } from './bid-corrections.ts'
import { buyerOperations } from './buyers.ts'
import { cardOperations } from './cards.ts'
import { consignorOperations } from './consignors.ts'
import { customerOperations } from './customers.ts'
import { documentOperations } from './documents.ts'
import { doorOperations } from './door.ts'
import { exchangeOperations } from './exchange.ts'
import { givingOperations } from './giving.ts'
import { guestOperations } from './guests.ts'
import { houseOperations } from './house.ts'
import { incidentOperations } from './incidents.ts'
import { invoiceOperations } from './invoices.ts'
import { ledgerOperations } from './ledger.ts'
import { linkOperations } from './links.ts'
import { mailOperations } from './mail.ts'
import { marketplaceOperations } from './marketplace.ts'
import { memberOperations } from './members.ts'
import { pageOperations } from './pages.ts'
import { paymentProblemOperations } from './payment-problems.ts'
import { personalDataOperations } from './personal-data.ts'
import { reportOperations } from './reports.ts'
import { resaleOperations } from './resale.ts'
import { saleOperations } from './sales.ts'
import { searchOperations } from './search.ts'
import { setupOperations } from './setup.ts'
import { signInOperations } from './sign-in.ts'
import { textOperations } from './texts.ts'

/** Written out, because the compiler cannot emit an inferred type of this size for the client package. */
type Groups = {
  readonly auctions: typeof auctionOperations
  readonly sales: typeof saleOperations
  readonly 'bid-corrections': typeof bidCorrectionOperations
  readonly giving: typeof givingOperations
  readonly resale: typeof resaleOperations
  readonly links: typeof linkOperations
  readonly marketplace: typeof marketplaceOperations
  readonly consignors: typeof consignorOperations
  readonly invoices: typeof invoiceOperations
  readonly customers: typeof customerOperations
  readonly search: typeof searchOperations
  readonly cards: typeof cardOperations
  readonly 'payment-problems': typeof paymentProblemOperations
  readonly guests: typeof guestOperations
  readonly door: typeof doorOperations
  readonly buyers: typeof buyerOperations
  readonly pages: typeof pageOperations
  readonly 'sign-in': typeof signInOperations
  readonly 'personal-data': typeof personalDataOperations
  readonly mail: typeof mailOperations
  readonly texts: typeof textOperations
  readonly documents: typeof documentOperations
  readonly 'after-sale': typeof afterSaleOperations
  readonly accounts: typeof accountsOperations
  readonly reports: typeof reportOperations
  readonly exchange: typeof exchangeOperations
  readonly house: typeof houseOperations
  readonly members: typeof memberOperations
  readonly setup: typeof setupOperations
  readonly incidents: typeof incidentOperations
  readonly ledger: typeof ledgerOperations
}

/** The intersection of all groups. */
type All = { [Name in keyof Groups]: (group: Groups[Name]) => void }[keyof Groups] extends (
  all: infer Joined,
) => void
  ? { readonly [Id in keyof Joined]: Joined[Id] }
  : never

/** The operations, grouped by topic. */
export const operationGroups: Groups = {
  auctions: auctionOperations,
  sales: saleOperations,
  'bid-corrections': bidCorrectionOperations,
  giving: givingOperations,
  resale: resaleOperations,
  links: linkOperations,
  marketplace: marketplaceOperations,
  consignors: consignorOperations,
  invoices: invoiceOperations,
  customers: customerOperations,
  search: searchOperations,
  cards: cardOperations,
  'payment-problems': paymentProblemOperations,
  guests: guestOperations,
  door: doorOperations,
  buyers: buyerOperations,
  pages: pageOperations,
  'sign-in': signInOperations,
  'personal-data': personalDataOperations,
  mail: mailOperations,
  texts: textOperations,
  documents: documentOperations,
  'after-sale': afterSaleOperations,
  accounts: accountsOperations,
  reports: reportOperations,
  exchange: exchangeOperations,
  house: houseOperations,
  members: memberOperations,
  setup: setupOperations,
  incidents: incidentOperations,
  ledger: ledgerOperations,
}

export const operations: All = Object.assign({}, ...Object.values(operationGroups))

export type OperationId = keyof typeof operations
export type OperationOf<Id extends OperationId> = (typeof operations)[Id]
