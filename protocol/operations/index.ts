/**
 * The registry of all HTTP operations, by id.
 *
 * To add an operation, add an entry here. The server's handler table then fails to compile until it has a
 * handler, and `openapi.json` is generated from the registry. A released id, path or method must never
 * change.
 * Source: docs/reference/protocol.md, "HTTP"; docs/reference/spec.md HTTP30.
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
import { pageOperations } from './pages.ts'
import { paymentProblemOperations } from './payment-problems.ts'
import { personalDataOperations } from './personal-data.ts'
import { reportOperations } from './reports.ts'
import { resaleOperations } from './resale.ts'
import { saleOperations } from './sales.ts'
import { setupOperations } from './setup.ts'
import { signInOperations } from './sign-in.ts'

/** The operations, grouped by topic. */
export const operationGroups = {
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
  cards: cardOperations,
  'payment-problems': paymentProblemOperations,
  guests: guestOperations,
  door: doorOperations,
  buyers: buyerOperations,
  pages: pageOperations,
  'sign-in': signInOperations,
  'personal-data': personalDataOperations,
  mail: mailOperations,
  documents: documentOperations,
  'after-sale': afterSaleOperations,
  accounts: accountsOperations,
  reports: reportOperations,
  exchange: exchangeOperations,
  house: houseOperations,
  setup: setupOperations,
  incidents: incidentOperations,
  ledger: ledgerOperations,
} as const

export const operations = {
  ...auctionOperations,
  ...saleOperations,
  ...bidCorrectionOperations,
  ...givingOperations,
  ...resaleOperations,
  ...linkOperations,
  ...marketplaceOperations,
  ...consignorOperations,
  ...invoiceOperations,
  ...customerOperations,
  ...cardOperations,
  ...paymentProblemOperations,
  ...guestOperations,
  ...doorOperations,
  ...buyerOperations,
  ...pageOperations,
  ...signInOperations,
  ...personalDataOperations,
  ...mailOperations,
  ...documentOperations,
  ...afterSaleOperations,
  ...accountsOperations,
  ...reportOperations,
  ...exchangeOperations,
  ...houseOperations,
  ...setupOperations,
  ...incidentOperations,
  ...ledgerOperations,
} as const

export type OperationId = keyof typeof operations
export type OperationOf<Id extends OperationId> = (typeof operations)[Id]
