/**
 * The options, states, outcomes and events of `Session` (session.ts).
 *
 * Every state change has a reason from a fixed list, so that a page or a log can explain it.
 */

import type { AuctionView, Standing } from '../../protocol/auctions/auction-view.ts'
import type { AuctionId, RequestId } from '../../protocol/ids.ts'
import type { Amount } from '../../protocol/money.ts'
import type { ClientFrameOf, FrameId } from '../../protocol/socket/client-frames.ts'
import type { FrameErrorCode } from '../../protocol/socket/frame-errors.ts'
import type {
  PrivateEventFrame,
  PublicEventFrame,
  ServerFrameOf,
} from '../../protocol/socket/server-frames.ts'
import type { BidKind } from '../../protocol/values/fields.ts'
import type { BackoffOptions } from './connection/backoff.ts'
import type { Codec } from './connection/codec.ts'
import type { Demand } from './connection/demand.ts'
import type { TokenSource } from './connection/tokens.ts'
import type { ClientError } from './errors.ts'
import type { Clock, NewId, Random, Transport } from './ports.ts'

export interface SessionOptions {
  /**
   * The server's base URL, such as `http://127.0.0.1:8080` (or https, ws, wss). The session adds the path.
   */
  readonly url: string
  /**
   * Other servers of the same deployment, in addition to those that the server announces. After a lost connection, the
   * session tries the next one.
   */
  readonly otherUrls?: readonly string[]
  /**
   * Returns the token. Without one, the session can only watch. A synchronous function is called for every connection.
   * The token of an asynchronous function is kept until the server refuses it. The function is then called again, and the
   * session closes if it gives no other token. If it throws or rejects, it is retried with backoff.
   */
  readonly token?: TokenSource
  /**
   * Called when the server rejects the token. Resolve with true once `token` returns a new one, and the
   * session reconnects. If it resolves with false, the session closes. If it rejects, it is retried with backoff.
   */
  readonly renewToken?: () => Promise<boolean>
  /** Asks the server why it has refused a token, for the error with which the session closes. `connect` passes it. */
  readonly explainRefusal?: (url: string, token: string | undefined) => Promise<string | undefined>
  /** Gets each state, and returns the `error` of the lots' snapshots while attempts fail. `connect` passes it. */
  readonly explainRetry?: (state: SessionState) => ClientError | undefined
  /** Gets whatever a listener throws or rejects with. Default: `console.error`. */
  readonly onListenerError?: (error: unknown) => void
  /**
   * Called when a socket brings no `hello`. Resolves with a transport that needs no WebSocket if the server at `url` answers
   * in that way, and rejects otherwise. `connect` passes `httpFallback`.
   */
  readonly fallback?: (url: string) => Promise<Transport>
  readonly transport: Transport
  readonly clock: Clock
  readonly random: Random
  readonly newId: NewId
  /**
   * Gathers subscriptions into one frame, and allows `read`. They leave from a timer of 0 ms, so `clock` must be running.
   * Default: false, but `connect` switches it on.
   */
  readonly batches?: boolean
  /** Makes the session lazy. `connect` passes it for its option `lazy`, so that pages without it load less code. */
  readonly Demand?: typeof Demand
  /** Default: JSON. */
  readonly codec?: Codec
  readonly backoff?: BackoffOptions
  /**
   * Consecutive attempts without a `hello` before the session closes as `unreachable`. Default: unlimited.
   */
  readonly attemptsMax?: number
  /** Replaces `attemptsMax` until the first successful connection. Default: `attemptsMax`. */
  readonly firstAttemptsMax?: number
  /**
   * How long an attempt may wait for `hello`. Default: 10,000. If other servers are known, a bid is pending or a
   * watched lot is about to close, another attempt races one whose socket has not opened within about 2,000 ms.
   */
  readonly helloTimeoutMs?: number
  /** Always races slow attempts, for a session that is opened in order to bid. */
  readonly isUrgent?: boolean
  /**
   * How long a bid or order waits for a response, across reconnects, before it is rejected. Default: 600,000 for
   * a bid, because lots wait that long for a slow server, and 60,000 for an order.
   */
  readonly bidPatienceMs?: number
}

export type SessionReason =
  /** Nobody needs this lazy session, so it has no socket. */
  | 'idle'
  /** The first connection is being made, or the first since the session was idle. */
  | 'first'
  /** The server's `hello` frame arrived. */
  | 'hello'
  /** The network failed, or the server stopped without closing the socket. */
  | 'connection_lost'
  /** Nothing was received for longer than the heartbeat. */
  | 'heartbeat'
  /** The server could not reach the state nodes, and another server could. */
  | 'cut_off'
  /** The session was working over HTTP, and a WebSocket has opened. */
  | 'socket_restored'
  | 'drain'
  | 'going_away'
  | 'restart'
  | 'overloaded'
  | 'internal'
  | 'policy'
  | 'frame_too_large'
  | 'slow_reader'
  | 'rate'
  /** The token is invalid, expired or revoked. */
  | 'token'
  /** The application's `token` or `renewToken` has failed, and will be called again. */
  | 'token_unavailable'
  /** The session gave up after `attemptsMax` attempts. */
  | 'unreachable'
  /** The peer does not speak the Martillo protocol. */
  | 'not_a_house'
  /** `close()` was called. */
  | 'owner'

export interface SessionState {
  readonly name: 'connecting' | 'open' | 'reconnecting' | 'closed'
  readonly reason: SessionReason
  /** While reconnecting: the delay before the next attempt. */
  readonly retryInMs?: number
  /** With `token_unavailable`: what the application's function threw. */
  readonly error?: unknown
}

/** The versions that the bidder saw. If one is not current, the bid is refused with `state_changed`. */
export interface SeenVersions {
  readonly version?: number
  readonly conditionsVersion?: number
}

interface SeenTerms extends SeenVersions {
  /** Required on a lot that has a `multiplier`. It confirms that the winner pays the amount for each of that many units. */
  readonly multiplier?: number
}

export interface BidRequest extends SeenTerms {
  readonly auctionId: string
  readonly amount: Amount
  /** Default: `max`. */
  readonly kind?: BidKind
  /** The number of units wanted, in a multi-unit auction. */
  readonly quantity?: number
  /** If `false`, a bid below the bidder's own absentee or sealed bid is refused with `would_lower`. */
  readonly mayLower?: boolean
  /** Pass the id of an earlier request to retry it when its outcome is unknown. Default: a new id. */
  readonly requestId?: RequestId
}

interface AuctionRequest {
  readonly auctionId: AuctionId
  readonly requestId?: RequestId
}

export interface BuyNowRequest extends AuctionRequest, SeenTerms {}

export interface WithdrawRequest extends AuctionRequest {
  /** In a multi-unit auction, withdraws only the bid at this price. */
  readonly amount?: Amount
}

export interface CommitRequest extends BuyNowRequest {
  readonly commitment: string
}

export interface RevealRequest extends AuctionRequest {
  readonly amount: Amount
  readonly nonce: string
}

/** The server's decision on a bid. `type` says whether it was accepted. */
export type BidOutcome = ServerFrameOf<'bid_accepted'> | ServerFrameOf<'bid_rejected'>

/** A request to place, replace or cancel orders, or to open a trading session: the frame without its id. */
export type OrderRequest = {
  [Type in OrderFrameType]: Omit<ClientFrameOf<Type>, 'id'>
}[OrderFrameType]
type OrderFrameType =
  'place_order' | 'replace_order' | 'cancel_order' | 'cancel_orders' | 'batch_orders' | 'open_session'

/** The server's response to an `OrderRequest`. A rejection has the type `order_rejected`. */
export type OrderOutcome = ServerFrameOf<
  'order_placed' | 'orders_cancelled' | 'orders_batched' | 'session_opened' | 'order_rejected'
>

/** The events of a session, by name. */
export interface SessionEvents {
  state: SessionState
  hello: ServerFrameOf<'hello'>
  /**
   * Whether frames are arriving from a server that is not cut off. It turns false soon after the server goes silent,
   * long before the connection counts as lost, and after the device has slept, until the server's time is known again.
   */
  live: boolean
  /** The session has left a server for another, whose base URL this is. Behind a load balancer, the URL stays the same. */
  moved: string
  /**
   * This bidder's private events (outbid, won, lost), also for auctions that are not watched. Each is emitted
   * once, but events missed while disconnected may arrive after newer ones.
   */
  private: PrivateEventFrame
  /** Emitted when a watch resumes: the bidder's standing in that auction as of event `seq`. */
  standing: { readonly auctionId: AuctionId; readonly you: Standing; readonly seq: number }
  /** A bid or a withdrawal has been handed to the session. `auction` is the view of a watched auction. */
  bid: {
    readonly frame: ClientFrameOf<'place_bid' | 'buy_now' | 'withdraw_bid' | 'commit_bid' | 'reveal_bid'>
    readonly outcome: Promise<BidOutcome>
    readonly auction: AuctionView | undefined
  }
  /** Any watched auction has a new view. Without `event` it is a snapshot. */
  view: { readonly auction: AuctionView; readonly event?: PublicEventFrame }
  /** An error frame that belongs to no pending request. */
  error: { readonly code: FrameErrorCode; readonly message: string; readonly replyTo?: FrameId }
}
