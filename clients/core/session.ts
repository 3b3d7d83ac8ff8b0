/**
 * A WebSocket session with the server that survives lost connections. It reconnects with backoff, resumes
 * watches without gaps or duplicates, and resends each bid until it gets a response.
 *
 * This file manages the connection. Watches are in `subscriptions.ts`, and pending bids and orders are in
 * `pending-requests.ts`. One socket is in use, and late frames from an abandoned socket are dropped. While the server is
 * in doubt, `spare-connection.ts` tries a second one.
 *
 *   connecting ──hello──▶ open ──lost, drain, heartbeat──▶ reconnecting ──hello──▶ open
 *        └────── close(), token, unreachable ──▶ closed (permanently)
 *
 * Source: docs/reference/websocket.md; spec CLIENT1 to CLIENT20, CLIENT46 to CLIENT49.
 */
import type { ClientFrame } from '../../protocol/client-frames.ts'
import { type CloseMeaning, meaningOfClose } from '../../protocol/close-codes.ts'
import type { AuctionId, RequestId, SubjectId } from '../../protocol/ids.ts'
import type {
  PrivateEventFrame,
  PublicEventFrame,
  ServerFrame,
  ServerFrameOf,
} from '../../protocol/server-frames.ts'
import { bearerSubprotocol } from '../../protocol/subprotocols.ts'
import type { TopicKind, TopicValues } from '../../protocol/topics.ts'
import { Addresses } from './addresses.ts'
import { Backoff, defaultBackoff } from './backoff.ts'
import { type BookDepth, type BookWatchEvent, BookWatches } from './book-watches.ts'
import { type Codec, jsonCodec } from './codec.ts'
import { ClientError } from './errors.ts'
import { type BidFrame, type OrderFrame, PendingRequests } from './pending-requests.ts'
import type {
  BidOutcome,
  BidRequest,
  BuyNowRequest,
  CommitRequest,
  OrderOutcome,
  OrderRequest,
  RevealRequest,
  SessionEvents,
  SessionOptions,
  SessionReason,
  SessionState,
  WithdrawRequest,
} from './session-types.ts'
import { type Line, SpareConnection } from './spare-connection.ts'
import { type FollowListener, Streams } from './streams.ts'
import { Subscriptions } from './subscriptions.ts'
import { TimeSync } from './time-sync.ts'
import { type TopicListener, Topics } from './topics.ts'
import type { CurrentListener, WatchListener } from './watch.ts'

const helloTimeoutMsDefault = 10_000
/**
 * The time allowed for a socket to open, if there are other servers to try or no time to lose. It grows after every
 * `attemptsPerTimeout` failures, so that a slow network or a crowded server still connects.
 */
const openTimeoutMs = 2_000
const attemptsPerTimeout = 3
/** The longest step of the backoff while a bid is pending or a lot is about to close. */
const urgentStepMsMax = 4_000
/**
 * A connection that stayed open this long counts as healthy, so the session reconnects without backoff when
 * it is lost.
 */
const steadyMs = 1_000
const bidPatienceMsDefault = 60_000
const syncBurst = 4
const syncEveryMsMin = 1_000
const syncEveryMsMax = 15_000
/** How often the session checks its server. The next three limits count these intervals. */
const checkMs = 500
/** Near a close, a server that has sent nothing for this long is probed. */
const quietChecksMax = 3
/** A server that has not answered a probe for this long is silent. */
const unansweredChecksMax = 4
/** The same, while a bid is pending and another server is known. */
const unansweredChecksWithBidMax = 2
/** After a network change, the connection counts as lost if a probe gets no response within this time. */
const promptMs = 2_000

const privateTypes: Readonly<Record<PrivateEventFrame['type'], true>> = {
  outbid: true,
  won: true,
  lost: true,
  leading: true,
  reveal_due: true,
  terms_corrected: true,
  ranked: true,
  offer_made: true,
}
const isPrivate = (frame: ServerFrame): frame is PrivateEventFrame => Object.hasOwn(privateTypes, frame.type)

type FeedFrame = Extract<
  ServerFrame,
  {
    type: `${'stream' | 'book'}_${string}` | 'pushed' | 'listening' | 'unlistened' | 'unsubscribed' | 'hello'
  }
>

/** `http://host:8080/` as `ws://host:8080/ws`. */
export function socketUrl(url: string): string {
  return `${url.replace(/^http/i, 'ws').replace(/\/+$/, '')}/ws`
}

export class Session {
  readonly #options: SessionOptions
  readonly #codec: Codec
  readonly #backoff: Backoff
  readonly #time = new TimeSync()
  readonly #bids: PendingRequests
  readonly #subscriptions: Subscriptions
  readonly #streams: Streams
  readonly #topics: Topics
  readonly #books: BookWatches
  readonly #listeners = new Map<keyof SessionEvents, Set<(event: never) => void>>()
  #state: SessionState = { name: 'connecting', reason: 'first' }
  #line: Line | undefined
  readonly #spare: SpareConnection
  /** Incremented whenever a socket is abandoned, so that work for it can stop. */
  #generation = 0
  #wasOpen = false
  #openedMs = 0
  #isLive = false
  #subject: SubjectId | undefined
  readonly #addresses: Addresses
  /** The address of the current or next attempt. */
  #attemptUrl: string
  /** The address of the last server that sent `hello`. */
  #url: string
  /** Whether the server has left a probe unanswered, and the session is looking for another. */
  #isSilent = false
  /** Whether the server says that it cannot reach the state nodes. */
  #isCutOff = false
  #nextFrameId = 1
  #receivedMs = 0
  #receivedCount = 0
  #probe: { readonly id: number; readonly sentMs: number } | undefined
  #samplesLeft = 0
  /** Consecutive attempts that ended without a `hello`. */
  #failures = 0
  /** The period over which the server has asked its clients to spread their reconnects. */
  #spreadMs: number | undefined
  /** Set while a reconnect waits for its random time within `#spreadMs`. A new bid or order ends the wait. */
  #isSpread = false
  /** Timers that are cancelled when the socket closes. */
  readonly #timers = new Set<() => void>()

  constructor(options: SessionOptions) {
    this.#options = options
    this.#addresses = new Addresses([options.url, ...(options.otherUrls ?? [])], options.random)
    this.#attemptUrl = this.#addresses.take()
    this.#url = this.#attemptUrl
    this.#codec = options.codec ?? jsonCodec
    this.#backoff = new Backoff(options.backoff ?? defaultBackoff, options.random)
    this.#bids = new PendingRequests({
      clock: options.clock,
      random: options.random,
      patienceMs: options.bidPatienceMs ?? bidPatienceMsDefault,
      send: (frame) => this.#send(frame),
    })
    this.#spare = new SpareConnection({
      clock: options.clock,
      random: options.random,
      codec: this.#codec,
      addresses: this.#addresses,
      readUrl: () => this.#url,
      bids: this.#bids,
      dial: (url, failures, onTimeout) => this.#dial(url, options.token?.(), failures, onTimeout),
      isFailing: () => this.#isSilent || this.#isCutOff,
      move: (line, hello) => this.#move(line, hello),
    })
    const ports = {
      random: options.random,
      nextFrameId: () => this.#frameId(),
      isOpen: () => this.#state.name === 'open',
      send: (frame: ClientFrame) => this.#send(frame),
      later: (delayMs: number, fire: () => void) => this.#later(delayMs, fire),
    }
    this.#subscriptions = new Subscriptions(ports)
    this.#streams = new Streams(ports)
    this.#books = new BookWatches(ports)
    this.#topics = new Topics(ports)
    this.#connect()
  }

  get state(): SessionState {
    return this.#state
  }

  /** The base URL of the server that the session is connected to, or was connected to last. */
  get url(): string {
    return this.#url
  }

  /** The base URLs of the other servers that the session could move to. */
  get otherUrls(): readonly string[] {
    return this.#addresses.all.filter((url) => url !== this.#url)
  }

  /** Whether the server has said that it cannot reach the state nodes. The session is then looking for another. */
  get isCutOff(): boolean {
    return this.#isCutOff
  }

  /** Whether frames are arriving from a server that is not cut off. While this is false, watched views may be out of date. */
  get isLive(): boolean {
    return this.#isLive
  }

  /** The id of the token's owner, as reported by the server. Undefined until the first `hello`. */
  get subject(): SubjectId | undefined {
    return this.#subject
  }

  /** The number of bids and orders that are waiting for a response. */
  get pendingBids(): number {
    return this.#bids.size
  }

  /** Adds an event listener. Returns a function that removes it. */
  on<Name extends keyof SessionEvents>(
    name: Name,
    listener: (event: SessionEvents[Name]) => void,
  ): () => void {
    const listeners = this.#listeners.get(name) ?? new Set()
    this.#listeners.set(name, listeners)
    listeners.add(listener as (event: never) => void)
    return () => {
      listeners.delete(listener as (event: never) => void)
    }
  }

  #emit<Name extends keyof SessionEvents>(name: Name, event: SessionEvents[Name]): void {
    for (const listener of [...(this.#listeners.get(name) ?? [])])
      (listener as (event: SessionEvents[Name]) => void)(event)
  }

  /** The estimated server time in epoch ms. Before the first `hello`, this is the local time. */
  serverNowMs(): number {
    const { clock } = this.#options
    return this.#time.serverMs(clock.monotonicMs(), clock.nowMs())
  }

  /** Resolves once the session is open; rejects with `ClientError` when it has closed permanently. */
  opened(): Promise<void> {
    return new Promise((resolve, reject) => {
      const settle = (state: SessionState): boolean => {
        if (state.name === 'open') resolve()
        else if (state.name === 'closed') reject(this.#closedError(state.reason))
        return state.name === 'open' || state.name === 'closed'
      }
      if (settle(this.#state)) return
      const end = this.on('state', (state) => {
        if (settle(state)) end()
      })
    })
  }

  /**
   * Watches an auction until the returned function is called. `onCurrent` is called with false when the view
   * may be out of date (the server is silent or events are missing), and with true when it has caught up.
   * With `fresh`, the first view comes from the server even if the auction is already watched, so its `you` is current.
   */
  watch(
    auctionId: string,
    listener: WatchListener,
    onCurrent?: CurrentListener,
    { fresh = false } = {},
  ): () => void {
    return this.#subscriptions.watch(auctionId as AuctionId, listener, onCurrent, fresh)
  }

  /**
   * Follows a stream (such as `account`, `sales` or `auction/ID`) until the returned function is called. It
   * starts after the cursor `since`, which may come from another session. Without `since`, only new events
   * are delivered. `brief` leaves out most of a sale's lot events when many come together.
   */
  follow(stream: string, listener: FollowListener, since?: string, { brief = false } = {}): () => void {
    return this.#streams.follow(stream, listener, since, brief)
  }

  /** Gets a topic's value now, after each change and on each new socket, until the returned function is called. */
  listen<Kind extends TopicKind>(
    kind: Kind,
    id: string,
    listener: TopicListener<TopicValues[Kind]>,
  ): () => void {
    return this.#topics.listen(`${kind}/${id}`, listener)
  }

  /** Watches the best levels of a book until the returned function is called. */
  watchBook(bookId: string, depth: BookDepth, listener: (event: BookWatchEvent) => void): () => void {
    return this.#books.watch(bookId, depth, listener)
  }

  /**
   * Places a bid. It is resent after reconnects until the server responds, and counts at most once. Rejects
   * with `ClientError`.
   */
  placeBid({ requestId, ...given }: BidRequest): Promise<BidOutcome> {
    const bid = { ...given, auctionId: given.auctionId as AuctionId }
    return this.#place(requestId, (base) => ({ type: 'place_bid', ...base, ...bid }))
  }

  /** Buys at the buy-now price. Retried like `placeBid`. */
  buyNow({ requestId, auctionId, version, conditionsVersion }: BuyNowRequest): Promise<BidOutcome> {
    const seen = { ...(version && { version }), ...(conditionsVersion && { conditionsVersion }) }
    return this.#place(requestId, (base) => ({ type: 'buy_now', ...base, auctionId, ...seen }))
  }

  /**
   * Withdraws a sealed or absentee bid or, after a correction, the unused part of a maximum bid. Retried like
   * `placeBid`.
   */
  withdrawBid({ requestId, ...bid }: WithdrawRequest): Promise<BidOutcome> {
    return this.#place(requestId, (base) => ({ type: 'withdraw_bid', ...base, ...bid }))
  }

  /**
   * Sends a sealed bid's commitment. Retried like `placeBid`. `SealedBids` computes the commitment and stores
   * the amount.
   */
  commitBid({ requestId, ...bid }: CommitRequest): Promise<BidOutcome> {
    return this.#place(requestId, (base) => ({ type: 'commit_bid', ...base, ...bid }))
  }

  /**
   * Reveals a committed bid. Retried like `placeBid`. Call it only once the auction is `revealing`, or the
   * server learns the amount early.
   */
  revealBid({ requestId, ...bid }: RevealRequest): Promise<BidOutcome> {
    return this.#place(requestId, (base) => ({ type: 'reveal_bid', ...base, ...bid }))
  }

  /**
   * Sends an order, a replacement, a cancellation or a batch. It is resent after reconnects until the server
   * responds, and its `number` ensures that it takes effect only once. Rejects with `ClientError`.
   */
  trade(request: OrderRequest): Promise<OrderOutcome> {
    if (this.#state.name === 'closed') return Promise.reject(this.#closedError(this.#state.reason))
    const id = this.#frameId()
    if (this.#isSpread) this.#reconnectNow()
    return this.#bids.place(id, { ...request, id } as OrderFrame)
  }

  #place(
    given: RequestId | undefined,
    frameOf: (base: { readonly id: number; readonly requestId: RequestId }) => BidFrame,
  ): Promise<BidOutcome> {
    const id = this.#frameId()
    const requestId = given ?? (this.#options.newId() as RequestId)
    if (this.#state.name === 'closed') return Promise.reject(this.#closedError(this.#state.reason))
    if (this.#isSpread) this.#reconnectNow()
    const frame = frameOf({ id, requestId })
    const outcome = this.#bids.place(id, frame)
    this.#emit('bid', { frame, outcome, auction: this.#subscriptions.viewOf(frame.auctionId) })
    return outcome
  }

  /** Ends the session permanently; unanswered bids are rejected. */
  close(): void {
    if (this.#state.name !== 'closed') this.#end('owner')
  }

  /** Milliseconds since the last frame arrived or the last connection attempt started. */
  get silentMs(): number {
    return this.#options.clock.monotonicMs() - this.#receivedMs
  }

  /**
   * Call this when the platform reports that the network went down, came back or may have changed (for
   * example, a page became visible again). Going offline marks all views as out of date until the next frame.
   * Going online probes a live connection, and replaces a silent one immediately.
   */
  networkChanged(isOnline: boolean): void {
    const { name, reason } = this.#state
    if (name === 'closed') return
    if (!isOnline) this.#setLive(false)
    else if (this.#isLive || this.#isCutOff) this.#probeNow()
    // Reconnecting early would add to the load of an overloaded server.
    else if (reason !== 'overloaded' && reason !== 'rate') this.#reconnectNow()
  }

  #probeNow(): void {
    const sentMs = this.#options.clock.monotonicMs()
    this.#syncTime()
    this.#later(promptMs, () => {
      if (this.#receivedMs < sentMs) this.#lose('heartbeat')
    })
  }

  #reconnectNow(): void {
    this.#abandon(1000, 'connection_lost')
    this.#backoff.reset()
    const name = this.#wasOpen ? 'reconnecting' : 'connecting'
    this.#enter({ name, reason: 'connection_lost', retryInMs: 0 })
    this.#connect()
  }

  #setLive(isLive: boolean): void {
    if (isLive === this.#isLive) return
    this.#isLive = isLive
    this.#subscriptions.setLive(isLive)
    this.#emit('live', isLive)
  }

  #frameId(): number {
    const id = this.#nextFrameId
    this.#nextFrameId += 1
    return id
  }

  #enter(state: SessionState): void {
    this.#state = state
    this.#emit('state', state)
  }

  /**
   * Sends a frame. Returns false if no socket is open. Bids and watches are sent again after the next
   * `hello`.
   */
  #send(frame: ClientFrame): boolean {
    if (this.#state.name !== 'open' || this.#line === undefined) return false
    this.#line.socket.send(this.#codec.encode(frame))
    return true
  }

  // Connecting and losing connections.

  #connect(): void {
    this.#isSpread = false
    const token = this.#options.token?.()
    // No handshake could carry such a token, and the failure would look like a lost connection.
    if (/[^\w.~+-]/.test(token ?? '')) {
      this.#later(0, () => this.#onClose(meaningOfClose(4401)))
      return
    }

    this.#receivedMs = this.#options.clock.monotonicMs()
    this.#line = this.#dial(this.#attemptUrl, token, this.#failures, () => this.#lose('connection_lost'))
  }

  /** Opens a socket, for the session itself or as its spare. Calls `onTimeout` if the attempt hangs. */
  #dial(url: string, token: string | undefined, failures: number, onTimeout: () => void): Line {
    const { helloTimeoutMs = helloTimeoutMsDefault, transport } = this.#options
    const { subprotocol } = this.#codec
    const offered = [subprotocol, ...(token === undefined ? [] : [bearerSubprotocol(token)])]
    const receive = (frame: ServerFrame | undefined): void => {
      line.isGreeted ||= frame?.type === 'hello'
      if (line === this.#line) this.#onMessage(frame)
      else this.#spare.onFrame(line, frame)
    }
    const socket = transport.open(socketUrl(url), offered, {
      onOpen: (selected) => {
        line.isOpened = true
        if (selected !== subprotocol) receive(undefined)
      },
      onMessage: (data) => receive(this.#codec.decode(data)),
      onClose: (code) => {
        const meaning = meaningOfClose(code)
        if (line === this.#line) this.#onClose(meaning)
        else this.#spare.onLost(line, meaning.retry !== 'soon')
      },
    })
    const line: Line = { url, socket, isOpened: false, isGreeted: false }

    // The kernel of a frozen server still accepts connections, so only a timeout reveals it. A server that has opened
    // the socket is alive, and gets longer to send `hello`. It may have thousands of tokens to verify first.
    const checkOpened = (): void => {
      if (line.isOpened) return
      if (line !== this.#line || this.#addresses.all.length > 1 || this.#isUrgent()) onTimeout()
      else this.#later(checkMs, checkOpened)
    }
    this.#later(openTimeoutMs * (1 + Math.floor(failures / attemptsPerTimeout)), checkOpened)
    this.#later(helloTimeoutMs, () => line.isGreeted || onTimeout())
    return line
  }

  /** Whether a lost second could cost the bidder a lot. */
  #isUrgent(): boolean {
    if (this.#options.isUrgent || this.#bids.hasBids) return true
    return this.#subscriptions.hasLotNearClose(this.serverNowMs())
  }

  /** Starts a timer that is cancelled when the socket closes. */
  #later(delayMs: number, fire: () => void): void {
    const cancel = this.#options.clock.setTimer(delayMs, () => {
      this.#timers.delete(cancel)
      fire()
    })
    this.#timers.add(cancel)
  }

  #cancelTimers(): void {
    for (const cancel of this.#timers) cancel()
    this.#timers.clear()
  }

  /** Drops the socket and everything that belonged to it. */
  #abandon(code: number, reason: string): void {
    this.#generation += 1
    this.#cancelTimers()
    this.#subscriptions.reset()
    this.#streams.reset()
    this.#setLive(false)
    this.#probe = undefined
    this.#isSilent = false
    this.#isCutOff = false
    this.#spare.close()
    const line = this.#line
    this.#line = undefined
    line?.socket.close(code, reason)
  }

  /** Continues on the spare connection, whose server has sent `hello`. */
  #move(line: Line, hello: ServerFrameOf<'hello'>): void {
    const reason = this.#isCutOff ? 'cut_off' : 'heartbeat'
    const former = this.#line as Line
    this.#line = undefined
    this.#abandon(1000, reason)
    if (this.#bids.hasBids) this.#spare.keepFormer(former)
    else former.socket.close(1000, reason)

    this.#line = line
    this.#attemptUrl = line.url
    this.#receivedMs = this.#options.clock.monotonicMs()
    this.#enter({ name: 'reconnecting', reason, retryInMs: 0 })
    // A listener may have closed the session.
    if (this.#line === line) this.#onHello(hello, true)
  }

  #onClose(meaning: CloseMeaning): void {
    const reason = meaning.reason as SessionReason
    const { renewToken } = this.#options
    this.#line = undefined
    if (reason === 'token' && renewToken !== undefined) void this.#renew(renewToken)
    else if (meaning.retry === 'never') this.#end(reason)
    else this.#lose(reason, meaning.retry === 'later')
  }

  /**
   * Reconnects with a renewed token. If new tokens are rejected too, the backoff makes renewals less and less
   * frequent.
   */
  async #renew(renewToken: () => Promise<boolean>): Promise<void> {
    this.#abandon(1000, 'token')
    this.#enter({ name: this.#wasOpen ? 'reconnecting' : 'connecting', reason: 'token' })
    const generation = this.#generation
    const isRenewed = await renewToken().catch(() => false)
    // The session was closed or reconnected during the renewal.
    if (generation !== this.#generation) return
    if (isRenewed) this.#lose('token')
    else this.#end('token')
  }

  /** Abandons the socket and schedules the next attempt, or closes the session if no attempts are left. */
  #lose(reason: SessionReason, isLate = false): void {
    this.#abandon(1000, reason)
    const { attemptsMax = Number.POSITIVE_INFINITY, firstAttemptsMax = attemptsMax } = this.#options
    if (this.#state.name !== 'open') this.#failures += 1
    if (this.#failures >= (this.#wasOpen ? attemptsMax : firstAttemptsMax)) {
      this.#end(reason === 'token' ? reason : 'unreachable')
      return
    }
    this.#attemptUrl = this.#addresses.take()
    const wasSteady =
      this.#state.name === 'open' && this.#options.clock.monotonicMs() - this.#openedMs >= steadyMs
    const isSoon = wasSteady && !isLate
    // After a drain, clients have already left at random times. A pending bid must not wait either.
    const spreadMs = reason === 'drain' || this.#bids.size > 0 ? undefined : this.#spreadMs
    this.#isSpread = isSoon && spreadMs !== undefined
    const stepMsMax = this.#isUrgent() ? urgentStepMsMax : undefined
    const retryInMs = isSoon ? this.#backoff.soon(spreadMs) : this.#backoff.next(isLate, stepMsMax)
    this.#later(retryInMs, () => this.#connect())
    this.#enter({ name: this.#wasOpen ? 'reconnecting' : 'connecting', reason, retryInMs })
  }

  /** The peer does not speak the protocol. That ends the session only at an address that the caller chose. */
  #rejectPeer(): void {
    if (this.#addresses.isGiven(this.#attemptUrl)) this.#end('not_a_house')
    else this.#lose('connection_lost')
  }

  #end(reason: SessionReason): void {
    this.#abandon(1000, reason === 'owner' ? 'done' : reason)
    this.#subscriptions.clear()
    this.#streams.clear()
    this.#books.clear()
    this.#enter({ name: 'closed', reason })
    this.#bids.close(this.#closedError(reason).message, reason === 'token' ? 'closed' : 'unreachable')
  }

  // Frames received.

  #onMessage(frame: ServerFrame | undefined): void {
    this.#receivedMs = this.#options.clock.monotonicMs()
    this.#receivedCount += 1
    this.#isSilent = false
    if (frame === undefined) {
      // An invalid message before `hello` means that the peer is not Martillo. After it, the connection is
      // broken.
      if (this.#state.name === 'open') this.#lose('connection_lost')
      else this.#rejectPeer()
    } else if (this.#state.name === 'open') {
      if (frame.type === 'server_status') this.#takeStatus(frame)
      this.#setLive(!this.#isCutOff)
      this.#onFrame(frame)
    } else if (frame.type === 'hello') this.#onHello(frame)
  }

  #takeStatus({ cutOff, otherUrls }: ServerFrameOf<'hello' | 'server_status'>): void {
    this.#isCutOff = cutOff === true
    if (otherUrls !== undefined) this.#addresses.learn(otherUrls, this.#url)
  }

  #onHello(hello: ServerFrameOf<'hello'>, hasMoved = this.#attemptUrl !== this.#url): void {
    this.#cancelTimers()
    this.#backoff.reset()
    this.#failures = 0
    this.#wasOpen = true
    this.#openedMs = this.#options.clock.monotonicMs()
    // When a crowd reconnects, its round trips would slow the server down and measure little but the queue.
    const keepsTime = this.#spreadMs !== undefined && this.#time.agreesWith(hello.serverTime, this.#openedMs)
    this.#time.restart()
    if (!keepsTime) this.#time.hint(hello.serverTime, this.#openedMs)
    this.#subject = hello.you?.id
    this.#url = this.#attemptUrl
    this.#takeStatus(hello)
    if (hasMoved) this.#emit('moved', this.#url)
    this.#enter({ name: 'open', reason: 'hello' })
    this.#setLive(!this.#isCutOff)
    this.#emit('hello', hello)
    // Bids go first, because they are more urgent than watches.
    this.#bids.resend()
    this.#subscriptions.resume(hello.canResume)
    this.#streams.resume()
    this.#books.resume()
    this.#topics.resume()
    this.#samplesLeft = syncBurst
    if (!keepsTime) this.#syncTime()
    this.#keepAlive(hello.heartbeatMs)
  }

  #onFrame(frame: ServerFrame): void {
    if (isPrivate(frame)) {
      if (this.#subscriptions.isNewOwn(frame)) this.#emit('private', frame)
      return
    }
    switch (frame.type) {
      case 'subscribed':
        this.#subscriptions.onSubscribed(frame)
        this.#emit('view', { auction: frame.auction })
        return
      case 'all_resumed':
        this.#subscriptions.onAllResumed()
        return
      case 'resumed':
        this.#onResumed(frame)
        return
      case 'bid_accepted':
      case 'bid_rejected':
      case 'order_placed':
      case 'order_rejected':
      case 'orders_cancelled':
      case 'orders_batched':
      case 'session_opened':
        this.#bids.answered(frame)
        return
      case 'time':
        this.#onTime(frame)
        return
      case 'error':
        this.#onError(frame)
        return
      case 'resync':
        this.#subscriptions.onResync(frame)
        return
      case 'server_status':
        this.#spare.review(this.#spreadMs)
        return
      case 'drain':
        this.#onDrain(frame.graceMs)
        return
      case 'bid_placed':
      case 'auction_opened':
      case 'auction_extended':
      case 'auction_paused':
      case 'auction_resumed':
      case 'bids_opened':
      case 'reveal_started':
      case 'bid_retracted':
      case 'asking_bid_set':
      case 'lot_reopened':
      case 'auction_edited':
      case 'auction_sold':
      case 'auction_passed':
      case 'auction_cancelled':
        this.#onEvent(frame)
        return
      default:
        this.#onFeedFrame(frame)
    }
  }

  /** Handles the frames of topics, streams and books. */
  #onFeedFrame(frame: FeedFrame): void {
    switch (frame.type) {
      case 'pushed':
        this.#topics.onPushed(frame.topic, frame.value)
        return
      case 'stream_subscribed':
        this.#streams.onSubscribed(frame)
        return
      case 'stream_event':
        this.#streams.onEvent(frame)
        return
      case 'book_subscribed':
        this.#books.onSubscribed(frame)
        return
      case 'book_snapshot':
      case 'book_changed':
        this.#books.onFrame(frame)
        return
      case 'hello':
      case 'listening':
      case 'unlistened':
      case 'unsubscribed':
      case 'stream_unsubscribed':
      case 'book_unsubscribed':
        return
      default:
        // Frame types added by a newer server are ignored.
        frame satisfies never
    }
  }

  #onEvent(event: PublicEventFrame): void {
    const before = this.#subscriptions.viewOf(event.auctionId)
    this.#subscriptions.onEvent(event)
    const auction = this.#subscriptions.viewOf(event.auctionId)
    if (auction !== undefined && auction !== before) this.#emit('view', { auction, event })
  }

  #onResumed(frame: ServerFrameOf<'resumed'>): void {
    this.#subscriptions.onResumed(frame)
    const { auctionId, you, youSeq } = frame
    if (you !== undefined && youSeq !== undefined) this.#emit('standing', { auctionId, you, seq: youSeq })
  }

  #onError(error: ServerFrameOf<'error'>): void {
    if (this.#bids.failed(error) || this.#topics.onError(error)) return
    if (this.#subscriptions.onError(error) || this.#streams.onError(error) || this.#books.onError(error))
      return
    this.#emit('error', error)
  }

  /**
   * The server is about to stop. Disconnects at a random time in the first half of the grace period, so that
   * clients do not all move together.
   */
  #onDrain(graceMs: number): void {
    // A server that is cut off sends this for older clients. This session leaves when it has found a better server.
    if (this.#isCutOff) return
    this.#later(Math.round((graceMs / 2) * this.#options.random()), () => this.#lose('drain'))
  }

  // Time and liveness.

  #syncTime(): void {
    const id = this.#frameId()
    const { clock } = this.#options
    this.#probe = { id, sentMs: clock.monotonicMs() }
    this.#send({ type: 'sync_time', id, t0: clock.nowMs() })
  }

  #onTime(frame: ServerFrameOf<'time'>): void {
    this.#spreadMs = frame.spreadMs
    if (this.#probe?.id !== frame.replyTo) return
    this.#time.add(this.#probe.sentMs, this.#options.clock.monotonicMs(), frame.t1, frame.t2)
    this.#probe = undefined
    this.#samplesLeft -= 1
    if (this.#samplesLeft > 0) this.#syncTime()
  }

  /**
   * Calls `look` every `everyMs` with the number of consecutive intervals in which no frame arrived. Elapsed
   * time alone is not reliable: on a busy machine or in a background tab, timers fire late and before queued
   * frames are read, which would make a healthy server look silent.
   */
  #countSilence(everyMs: number, look: (turns: number) => void): void {
    const generation = this.#generation
    let turns = 0
    let count = this.#receivedCount
    const next = (): void => {
      turns = this.#receivedCount === count ? turns + 1 : 0
      count = this.#receivedCount
      look(turns)
      if (generation === this.#generation) this.#later(everyMs, next)
    }
    this.#later(everyMs, next)
  }

  /**
   * Probes the server about three times per heartbeat period. If nothing arrives within half a probe
   * interval, the session is marked as not live. If nothing arrives for a whole heartbeat period, it
   * reconnects.
   */
  #keepAlive(heartbeatMs: number): void {
    const everyMs = Math.min(syncEveryMsMax, Math.max(syncEveryMsMin, Math.floor(heartbeatMs / 3)))
    const silenceMsMax = Math.max(heartbeatMs, 3 * everyMs)
    this.#countSilence(everyMs, (turns) => {
      if (turns > 1 && this.silentMs >= silenceMsMax) {
        this.#lose('heartbeat')
        return
      }
      const sentMs = this.#options.clock.monotonicMs()
      this.#syncTime()
      this.#later(everyMs / 2, () => {
        if (this.#receivedMs >= sentMs) return
        // Another server can take over now. With one address, the fault is more likely in the client's own network.
        this.#isSilent ||= this.#addresses.all.length > 1
        this.#setLive(false)
      })
    })
    this.#watchServer()
  }

  /**
   * Probes the server while a request is pending or a lot is about to close, and has the spare connection look for
   * another server long before the heartbeat would time out.
   */
  #watchServer(): void {
    /** Intervals since the first probe after which nothing has arrived, or -1 without such a probe. */
    let unanswered = -1
    this.#countSilence(checkMs, (turns) => {
      const isWaiting = this.#bids.size > 0
      if (turns === 0) unanswered = -1
      if (unanswered >= 0) unanswered += 1
      else if (isWaiting || (turns >= quietChecksMax && this.#isUrgent())) {
        unanswered = 0
        this.#syncTime()
      }

      const canHurry = isWaiting && this.#addresses.all.length > 1
      if (unanswered >= (canHurry ? unansweredChecksWithBidMax : unansweredChecksMax)) {
        this.#isSilent = true
        this.#setLive(false)
      }
      if (this.#state.name === 'open') this.#spare.review(this.#spreadMs)
    })
  }

  #closedError(reason: SessionReason): ClientError {
    const url = this.#addresses.all.toSorted().join(', ')
    if (reason === 'unreachable') return new ClientError('unreachable', `no response from ${url}`)
    if (reason === 'not_a_house')
      return new ClientError('unexpected_answer', `the server at ${url} does not speak the Martillo protocol`)
    if (reason === 'token')
      return new ClientError('closed', 'the token is not valid: it may have expired or been revoked')
    return new ClientError('closed', `the session is closed (${reason})`)
  }
}
