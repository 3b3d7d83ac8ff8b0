/**
 * The entry point of the after-sale services: orders, payments, distribution and delivery.
 *
 * None of this code is on the path of a bid, and it is loaded only if the deployment enables it.
 */
export {
  type AfterSaleOptions,
  allSimulated,
  type ConsumerName,
  consumerNames,
  type DatabaseName,
  databaseNames,
  type Running,
  startAfterSale,
  subscriptions,
} from './after-sale.ts'
export { remoteBooks } from './books/books.ts'
export type { Bus } from './bus/bus.ts'
export { directBus } from './bus/direct.ts'
export { HttpBus } from './bus/http.ts'
export { type LookUpDeliveries, withDeliveries } from './deliveries.ts'
export { listenForCarrier } from './delivery/webhook.ts'
export { type Desk, localDesk, remoteDesk } from './desk.ts'
export { findEmbeddedUrl, startEmbedded } from './kit/embedded.ts'
export { copyEmbedded, type WalPiece, WalReader, WalWriter } from './kit/embedded-backup.ts'
export { HttpClient, type HttpClientOptions } from './kit/http-client.ts'
export { httpParty } from './kit/http-party.ts'
export { markDatabaseLive, readDatabaseOrigin } from './kit/live-mark.ts'
export { balanceCalls, type Peer } from './kit/peers.ts'
export { orderIdOf, type Sale, type SalesSource } from './orders/bridge.ts'
export { readStoredSimulations } from './orders/simulated.ts'
export { stripeProvider } from './payments/stripe.ts'
export { openServicePort, type Started } from './service-port.ts'

/** Each broker's client is loaded only where it is used. */
export const loadAmqpBus = async () => (await import('./bus/amqp.ts')).AmqpBus
export const loadPulsarBus = async () => (await import('./bus/pulsar.ts')).PulsarBus
