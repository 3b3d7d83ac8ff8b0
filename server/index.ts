/**
 * The entry point of the server module.
 *
 * When `startServer` resolves, the port is open and every part is running. When `close` resolves, all parts
 * have stopped and the port is free. A failed start leaves nothing running.
 * Source: ARCHITECTURE.md, "Processes".
 */

export { changeSecret, keepSecret, readSecrets, SecretFileError, secretFile } from './engine/auth/secrets.ts'
export { isStorageLocation, type ServerConfig, serverSection } from './engine/config.ts'
export type { OpenBackup } from './engine/deployment/backup-routes.ts'
export { nameOutdatedProcesses } from './engine/deployment/house-settings.ts'
export { type MemberAdmin, MemberRefusal } from './engine/deployment/member-routes.ts'
export type { MailProgress } from './engine/jobs/notification-routes.ts'
export type { NotificationSink } from './engine/jobs/notification-sink.ts'
export type { ServerLoad, UpgradeWait } from './engine/server-options.ts'
export { chooseCarrier, explainNodeCarrier } from './engine/transport/open-edge.ts'
export { ListenError } from './engine/transport/socket.ts'
export { EdgeUnavailableError } from './engine/transport/uws-library.ts'
export {
  findChangedAddress,
  findPackedVersion,
  readAddressVersions,
  recordPacking,
} from './office/after-sale/packed-address.ts'
export type { OrderDesk } from './office/after-sale/routes.ts'
export { readLook } from './office/billing/documents/look.ts'
export { listLotsOfDisputer, readClearedLot } from './office/billing/far-disputes.ts'
export { readPurchases } from './office/billing/find-book.ts'
export { writeBillingMail } from './office/billing/letters/mail.ts'
export { readNextStep } from './office/billing/own-bill.ts'
export {
  beginCharge,
  beginRefund,
  readPurpose,
  readSavedCards,
  recordAttempt,
  recordDispute,
  recordProviderPayment,
  recordProviderRefund,
} from './office/billing/provider-payments.ts'
export {
  answerAsBidder,
  offerSecondChance,
  readOffer,
  relistUnpaid,
  sellToBidder,
  voidAsSeller,
} from './office/billing/resale.ts'
export { readPartnerNames } from './office/directory/contacts.ts'
export { recordDelivery } from './office/mail/message-records.ts'
export { readMailProgress } from './office/mail/progress.ts'
export { openScaledCopies, openStore, type PictureStores } from './office/pictures/open-store.ts'
export { fileNamed, matchesName, type PictureFile, type PictureStore } from './office/pictures/picture.ts'
export type { PicturePlaces } from './office/pictures/print-copies.ts'
export type { SearchLogs } from './office/reports/routes.ts'
export { checkClock, checkDiskSpace } from './office/setup/readiness.ts'
export { type OfficeSetup, SetupRefusal } from './office/setup/setup-routes.ts'
export { createTextLedger } from './office/texts/texts.ts'
export { type RunningServer, type ServerOptions, startServer } from './server.ts'
