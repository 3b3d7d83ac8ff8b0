/**
 * The exports of the auction machine, for the replica, the link and the simulator.
 *
 *   state = emptyState(), or the result of restoring(rows)     apply(state, entry) → replies, events
 *   takeDirty(state) → rows to store                           stateHash(state) → 16 hexadecimal digits
 *
 * Callers provide the log, the disk and the clock. Nothing exported here reads a clock, uses randomness or
 * does I/O.
 *
 * Source: docs/internals/design.md "Two pure cores and one shell"; docs/internals/style.md "Purity".
 */

export { isApplicable, laneOf, mayRepeat, refusalOf, refusalOfNewer } from './admission.ts'
export { apply, entryVersion } from './apply.ts'
export type { Row, RowChange } from './changes.ts'
export {
  type Bounded,
  decodeCommand,
  decodeEntry,
  type EntryTuple,
  encodeCommand,
  encodeEntry,
  entryAges,
  entryBounded,
  type MachineEntry,
} from './commands.ts'
export type {
  BookEvent,
  Command,
  OutboxKind,
  PrivateEvent,
  PublicEvent,
  Rejected,
  RejectionCode,
  Reply,
  StreamEvent,
} from './domain.ts'
export type {
  Arrival,
  AuctionTerms,
  BidKind,
  CreateAuction,
  Expected,
  LotTerms,
  PlaceBid,
  PrivateFields,
  SoftClose,
} from './domains/auctions/commands.ts'
export { bySchedule } from './domains/auctions/commands.ts'
export { patchTerms, type TermsPatch } from './domains/auctions/edits/patch.ts'
export type {
  AuctionStatus,
  BidderStatus,
  BidPlaced,
  ReserveStatus,
  Standing,
} from './domains/auctions/events.ts'
export { standing as standingCodec } from './domains/auctions/events.ts'
export { formats } from './domains/auctions/formats/registry.ts'
export { auctionPage } from './domains/auctions/page.ts'
export type { BidAccepted } from './domains/auctions/replies.ts'
export { removalOf } from './domains/auctions/retention/removal.ts'
export type { EditCheck, LotClose, LotNumbers } from './domains/auctions/sales/batch-reads.ts'
export { saleFault } from './domains/auctions/sales/create-sale.ts'
export type { SalePatch } from './domains/auctions/sales/drafts/commands.ts'
export { patchSale } from './domains/auctions/sales/drafts/edit-sale.ts'
export type { StaffTerms } from './domains/auctions/sales/drafts/reads.ts'
export type { WrittenBidView } from './domains/auctions/sales/live/reads.ts'
export { lotFault } from './domains/auctions/sales/lots.ts'
export { isLedBy, placeOfSale } from './domains/auctions/sales/sales.ts'
export { placeFault } from './domains/auctions/sales/schedule.ts'
export { noSection, termsOfSection, unknownSectionFault } from './domains/auctions/sales/sections/terms.ts'
export type { PaddleView, PurchasePage, SaleView } from './domains/auctions/sales/view.ts'
export { termsFault } from './domains/auctions/terms.ts'
export {
  type AuctionPage,
  type AuctionQuery,
  type AuctionView,
  auctionPageCodec,
  auctionQueryCodec,
  auctionViewCodec,
  type OwnSince,
} from './domains/auctions/view.ts'
export { auctionView, biddersPage, epochOf, standingOf } from './domains/auctions/views.ts'
export { packedLotsLength, packLots } from './domains/billing/cards/lots.ts'
export type { SavedCardView } from './domains/billing/cards/rows.ts'
export type {
  AttemptView,
  PaymentProblemView,
  ProviderPaymentView,
  PurchaseStanding,
  ReturnView,
} from './domains/billing/cards/view.ts'
export { compact } from './domains/billing/cards/views.ts'
export type { ConsignorAccountView, NamingLot } from './domains/billing/consignors/reads.ts'
export { type Consignor, namesKept } from './domains/billing/consignors/register.ts'
export type { AccountEntryView } from './domains/billing/customers/history.ts'
export type { PositionView } from './domains/billing/customers/position.ts'
export type { Debt } from './domains/billing/debts.ts'
export { reopenedReason } from './domains/billing/follow-auctions.ts'
export type { GivingView, LotWithoutBids, PledgeView } from './domains/billing/giving/reads.ts'
export { bookIdOfAuction, bookIdOfRecord } from './domains/billing/ids.ts'
export { payersPerIssue } from './domains/billing/invoices/commands.ts'
export { formatNumber } from './domains/billing/invoices/series.ts'
export {
  addShares,
  findTaxBase,
  type Share,
  sumNet,
  sumShares,
  toShare,
} from './domains/billing/invoices/shares.ts'
export type { InvoiceView, PayerAccountView, PayerView, TakingView } from './domains/billing/invoices/view.ts'
export type { OfferView } from './domains/billing/resale/reads.ts'
export { countShownTax } from './domains/billing/tax/codecs.ts'
export type { BillingBookView, PurchaseView } from './domains/billing/view.ts'
export type { PersonView } from './domains/buyers/people.ts'
export { type BuyerView, buyerView, buyerViewCodec, interestedBuyers } from './domains/buyers/view.ts'
export type { LeftLot } from './domains/copies/reads.ts'
export type { PlaceOrder } from './domains/exchange/commands.ts'
export type {
  AccountView,
  BookView,
  MarketView,
  OrderPlace,
  OwnOrder,
  RestingOrder,
} from './domains/exchange/reads.ts'
export { type ActFacts, reasonLengthMax, type Sender, sender as senderCodec } from './domains/house/acts.ts'
export type { ConfigureHouse, HouseSettings, ShiftClock } from './domains/house/commands.ts'
export { settingsFault, settingsVersion } from './domains/house/configure-house.ts'
export { archiveAfterMsDefault } from './domains/house/house.ts'
export { type HouseView, houseView, houseViewCodec, type RevokedTokens } from './domains/house/view.ts'
export type { IncidentView } from './domains/incidents/reads.ts'
export { splitSecrets } from './domains/ledger/events.ts'
export { proofsPerReadMax } from './domains/ledger/reads.ts'
export { type Replayed, replayAuction } from './domains/ledger/replay.ts'
export type { Leaf, LedgerHead, LedgerReader, ProvenLeaf } from './domains/ledger/view.ts'
export { type Deadline, deadlinesOf } from './domains/owners/deadlines.ts'
export { type OwnersView, type OwnerView, ownersView, ownersViewCodec } from './domains/owners/view.ts'
export { type MachineStats, stats } from './domains/stats.ts'
export type { TracedEvent } from './events.ts'
export {
  type Applied,
  decodeEvent,
  decodeHistory,
  encodeEvent,
  encodeHistory,
  fedPartOf,
  keyOfEvent,
  type PlacedEvent,
  type StreamId,
} from './events.ts'
export type { ExportCursor } from './exports/scan.ts'
export { FeatureUnknownError, featureNameOf, featureNumberOf, knownFeatures } from './features.ts'
export { type Lane, laneCodec } from './group.ts'
export { type Limits, limits, stampMsMax } from './limits.ts'
export { type OutboxEntry, outboxEntry as outboxEntryCodec, outboxPage } from './outbox.ts'
export { type Read, ReadRefusedError, type ReadScope, type ReadSource, requireEvents } from './read.ts'
export { readOfCode, reads } from './reads.ts'
export { requestRowKinds } from './request-log.ts'
export { restoring } from './restore.ts'
export { buildStandIn } from './stand-in.ts'
export type { FailurePlace } from './state.ts'
export {
  dirtyCount,
  emptyState,
  rows,
  type State,
  stateHash,
  takeDirty,
  takeFinished,
} from './state.ts'
export { findUnloadable } from './stored-records.ts'
export {
  commandCodes,
  isBillingEvent,
  isPrivate,
  isPublic,
  rejectionCodes,
  replyCodec,
  rulesOfStream,
  streamCodes,
  streamKindOf,
  streamRulesOf,
} from './tables.ts'
export { violationsOf } from './violations.ts'
