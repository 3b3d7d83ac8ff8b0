/**
 * The entry point of the state cluster for the server's engine. Its `reads` has none of the office's.
 *
 * It names the file that declares each export, so that scripts/lint/imports.test.ts can see that none is in machine/office/.
 *
 * Source: ARCHITECTURE.md, "The folders".
 */

export * from './cluster.ts'
export { compact } from './machine/core/compact.ts'
export type {
  Command,
  PrivateEvent,
  PublicEvent,
  Rejected,
  Reply,
  StreamEvent,
} from './machine/core/domain.ts'
export { keyOfEvent, type PlacedEvent } from './machine/core/events.ts'
export {
  featureNameOf,
  featureNumberOf,
  floorFeatures,
  knownFeatures,
  type NewFeatureName,
} from './machine/core/features.ts'
export { bookIdOfAuction, bookIdOfRecord } from './machine/core/home-ids.ts'
export { findLotOfKey, type Key, keys, listPriceKeys } from './machine/core/keys.ts'
export { limits } from './machine/core/limits.ts'
export { type Read, ReadRefusedError } from './machine/core/read.ts'
export { isBillingEvent, isPrivate, isPublic, streamKindOf } from './machine/core/streams.ts'
export {
  type Arrival,
  type AuctionTerms,
  bySchedule,
  type Expected,
  type PlaceBid,
  type PrivateFields,
} from './machine/engine/auctions/commands.ts'
export type { BookGuard } from './machine/engine/auctions/edits/book-guard.ts'
export { changedFields, patchTerms, type TermsPatch } from './machine/engine/auctions/edits/patch.ts'
export type { BidPlaced, Standing } from './machine/engine/auctions/events.ts'
export type { BidAccepted } from './machine/engine/auctions/replies.ts'
export { countShownTax } from './machine/engine/auctions/sales/charge-classes.ts'
export { saleFault } from './machine/engine/auctions/sales/create-sale.ts'
export type { SalePatch } from './machine/engine/auctions/sales/drafts/commands.ts'
export { patchSale } from './machine/engine/auctions/sales/drafts/edit-sale.ts'
export type { StaffTerms } from './machine/engine/auctions/sales/drafts/reads.ts'
export { isUnnamedId } from './machine/engine/auctions/sales/live/names.ts'
export { lotFault } from './machine/engine/auctions/sales/lots.ts'
export { isLedBy, placeOfSale } from './machine/engine/auctions/sales/sales.ts'
export { placeFault } from './machine/engine/auctions/sales/schedule.ts'
export {
  noSection,
  termsOfSection,
  unknownSectionFault,
} from './machine/engine/auctions/sales/sections/terms.ts'
export type { SaleView } from './machine/engine/auctions/sales/view.ts'
export { termsFault } from './machine/engine/auctions/terms.ts'
export type { AuctionView, OwnSince } from './machine/engine/auctions/view.ts'
export type { PersonView } from './machine/engine/buyers/people.ts'
export type { BuyerView } from './machine/engine/buyers/view.ts'
export type {
  AccountView,
  BookView,
  MarketView,
  OrderPlace,
  OwnOrder,
  RestingOrder,
} from './machine/engine/exchange/reads.ts'
export { reasonLengthMax, type Sender } from './machine/engine/house/acts.ts'
export type { ConfigureHouse, ShiftClock } from './machine/engine/house/commands.ts'
export { settingsFault, settingsVersion } from './machine/engine/house/configure-house.ts'
export { archiveAfterMsDefault } from './machine/engine/house/house.ts'
export type { HouseView, RevokedTokens } from './machine/engine/house/view.ts'
export { proofsPerReadMax } from './machine/engine/ledger/reads.ts'
export { replayAuction } from './machine/engine/ledger/replay.ts'
export {
  type Conducted,
  hashBidder,
  type Loss,
  lostBiddersMin,
  movingBiddersMax,
  type SentAway,
  sampleHashes,
} from './machine/engine/owners/commands.ts'
export type { ClosingRoom } from './machine/engine/owners/lost-room.ts'
export type { RefusedBid } from './machine/engine/owners/viable-bids.ts'
export { reads } from './machine/engine-reads.ts'
export type { OutboxEntry } from './machine/outbox.ts'
export { isApplicable, laneOf } from './machine/proposal-rules.ts'
