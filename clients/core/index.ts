/**
 * The entry point of the client core: WebSocket sessions, HTTP calls and amounts.
 *
 * The core depends on no server code, so it runs wherever the interfaces in `ports.ts` can be implemented.
 * These exports are the public API of `martillo/client` and `martillo-client` (scripts/build/build-client.mjs).
 */

export type { AuctionView, LotOutcome, Standing } from '../../protocol/auctions/auction-view.ts'
export type { AuctionId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
export { decodeUserId, encodeUserId } from '../../protocol/user-ids.ts'
export { type Moment, parseMoment } from '../../protocol/values/moments.ts'
export {
  type AmountNotation,
  type AmountRead,
  amountFault,
  amountText,
  formatAmount,
  parseAmount,
} from './amounts.ts'
export { type Codec, jsonCodec } from './connection/codec.ts'
export type { TokenSource } from './connection/tokens.ts'
export { type WebSocketClass, webSocketTransport } from './connection/websocket-transport.ts'
export { ClientError, type ClientErrorCode, ProblemError } from './errors.ts'
export type { BookDepth, BookWatchEvent } from './exchange/book-watches.ts'
export { placeOrder } from './exchange/place-order.ts'
export { Failover } from './http/failover.ts'
export {
  type AuctionAction,
  type BidPlacedBody,
  type ExpectedState,
  HouseHttp,
} from './http/http.ts'
export type { HouseHttpOptions } from './http/http-requester.ts'
export type { LiveLoad, LiveQuery, LiveSnapshot } from './live/live-query.ts'
export { type LiveQueryOptions, LiveStore, type LiveStoreOptions } from './live/live-store.ts'
export { askingBidAt, isEnded, viewAt } from './lots/auction-state.ts'
export { type Board, openBoard } from './lots/board.ts'
export { findStanding, type LotSnapshot, type LotStanding, type LotWatch } from './lots/lot-watch.ts'
export { SealedBids } from './lots/sealed-bids.ts'
export type { WatchEvent, WatchListener } from './lots/watch.ts'
export {
  type Connected,
  type ConnectHttpOptions,
  type ConnectOptions,
  connect,
  connectHttp,
  newId,
  platformClock,
  randomBytes,
} from './platform.ts'
export { httpFallback } from './polling/polling.ts'
export type {
  Clock,
  Fetch,
  Keep,
  NewId,
  Random,
  RandomBytes,
  Socket,
  SocketHandlers,
  Transport,
} from './ports.ts'
export { Session } from './session.ts'
export type {
  BidOutcome,
  BidRequest,
  BuyNowRequest,
  OrderOutcome,
  OrderRequest,
  SessionEvents,
  SessionOptions,
  SessionReason,
  SessionState,
} from './session-types.ts'
export type { FollowEvent, FollowListener } from './streams/streams.ts'
