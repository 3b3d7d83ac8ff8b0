/**
 * The entry point of the server module.
 *
 * When `startServer` resolves, the port is open and every part is running. When `close` resolves, all parts
 * have stopped and the port is free. A failed start leaves nothing running.
 * Source: ARCHITECTURE.md, "Processes".
 */

export type { OrderDesk } from './after-sale/routes.ts'
export { changeSecret, SecretFileError, secretFile } from './auth/secrets.ts'
export { readLook } from './billing/documents/look.ts'
export { readPurchases } from './billing/find-book.ts'
export { writeBillingMail } from './billing/letters/mail.ts'
export {
  areCardsOn,
  beginCharge,
  beginRefund,
  readPurchaseStanding,
  readPurpose,
  readSavedCards,
  recordAttempt,
  recordDispute,
  recordProviderPayment,
  recordProviderRefund,
} from './billing/provider-payments.ts'
export {
  answerAsBidder,
  offerSecondChance,
  readOffer,
  relistUnpaid,
  sellToBidder,
  voidAsSeller,
} from './billing/resale.ts'
export { isStorageLocation, type ServerConfig, serverSection } from './config.ts'
export type { OpenBackup } from './deployment/backup-routes.ts'
export { checkClock, checkDiskSpace } from './deployment/readiness.ts'
export { type OfficeSetup, SetupRefusal } from './deployment/setup-routes.ts'
export type { NotificationSink } from './jobs/publisher.ts'
export { fileNamed, matchesName } from './pictures/picture.ts'
export type { PicturePlaces } from './pictures/print-copies.ts'
export type { SearchLogs } from './reports/routes.ts'
export { type RunningServer, type ServerLoad, type ServerOptions, startServer } from './server.ts'
export { ListenError } from './transport/socket.ts'
export { EdgeUnavailableError } from './transport/uws.ts'
