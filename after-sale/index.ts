/**
 * The door of what follows a sale: orders, payments, distribution and delivery.
 *
 * Invariant: nothing here is on the way of a bid, and nothing is loaded unless a house asks for it.
 */
export {
  type AfterSaleOptions,
  type DatabaseName,
  databaseNames,
  startAfterSale,
} from './after-sale.ts'
export { Desk } from './desk.ts'
export { startEmbedded } from './kit/embedded.ts'
export { httpParty } from './kit/http-party.ts'
export { orderIdOf, type Sale, type SalesSource } from './orders/bridge.ts'
