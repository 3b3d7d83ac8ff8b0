/**
 * The registry of operations: every HTTP request that the house answers, by id.
 *
 * A new one is a new entry; the server answers them by a table in which the missing handler is then a compile error, and
 * `openapi.json` is made of them. Invariant: a released id, path and method stay.
 * Source: docs/reference/protocol.md, "HTTP"; docs/reference/spec.md HTTP30.
 */

import { afterSaleOperations } from './after-sale.ts'
import { auctionOperations } from './auctions.ts'
import { buyerOperations } from './buyers.ts'
import { exchangeOperations } from './exchange.ts'
import { guestOperations } from './guests.ts'
import { houseOperations } from './house.ts'
import { ledgerOperations } from './ledger.ts'
import { mailOperations } from './mail.ts'
import { pageOperations } from './pages.ts'
import { personalDataOperations } from './personal-data.ts'
import { reportOperations } from './reports.ts'
import { saleOperations } from './sales.ts'
import { signInOperations } from './sign-in.ts'

/** By the part of the house that they are about. */
export const operationGroups = {
  auctions: auctionOperations,
  sales: saleOperations,
  guests: guestOperations,
  buyers: buyerOperations,
  pages: pageOperations,
  'sign-in': signInOperations,
  'personal-data': personalDataOperations,
  mail: mailOperations,
  'after-sale': afterSaleOperations,
  reports: reportOperations,
  exchange: exchangeOperations,
  house: houseOperations,
  ledger: ledgerOperations,
} as const

export const operations = {
  ...auctionOperations,
  ...saleOperations,
  ...guestOperations,
  ...buyerOperations,
  ...pageOperations,
  ...signInOperations,
  ...personalDataOperations,
  ...mailOperations,
  ...afterSaleOperations,
  ...reportOperations,
  ...exchangeOperations,
  ...houseOperations,
  ...ledgerOperations,
} as const

export type OperationId = keyof typeof operations
export type OperationOf<Id extends OperationId> = (typeof operations)[Id]
