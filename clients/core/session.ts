/**
 * A session with the house that outlives its sockets. It connects, reconnects with backoff, keeps watches without
 * gap or repeat, and brings every bid to one answer. Everything that depends on whether a socket is open is decided
 * here; watches are `subscriptions.ts`, unanswered bids and orders are `pending-requests.ts`.
 * Invariant: at most one socket is in use; what an abandoned one still delivers is dropped.
 *
 *   connecting ──hello──▶ open ──lost, drain, heartbeat──▶ reconnecting ──hello──▶ open
 *        └────── close(), token, unreachable ──▶ closed (permanently)
 *
 * Source: docs/reference/protocol.md, "WebSocket", spec CLIENT1 to CLIENT20.
 */
import type { ClientFrame } from '../../protocol/client-frames.ts'
import { type CloseMeaning, meaningOfClose } from '../../protocol/close-codes.ts'
import type { AuctionId, RequestId, SubjectId } from '../../protocol/ids.ts'
import type { PrivateEventFrame, ServerFrame, ServerFrameOf } from '../../protocol/server-frames.ts'
import { bearerSubprotocol } from '../../protocol/subprotocols.ts'
import { Backoff, defaultBackoff } from './backoff.ts'
import { type BookDepth, type BookWatchEvent, BookWatches } from './book-watches.ts'
import { type Codec, jsonCodec } from './codec.ts'
import { ClientError } from './errors.ts'
import { type BidFrame, type OrderFrame, PendingRequests } from './pending-requests.ts'
import type { Socket } from './ports.ts'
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
import { type FollowListener, Streams } from './streams.ts'
import { Subscriptions } from './subscriptions.ts'
import { TimeSync } from './time-sync.ts'
import type { CurrentListener, WatchListener } from './watch.ts'

const helloTimeoutMsDefault = 10_000
/** Where other servers are known. */
const openTimeoutMs = 2_000
/** A connection that was open for this long was sound: its loss does not count against the next one. */
const steadyMs = 1_000
const bidPatienceMsDefault = 60_000
const syncBurst = 4
const syncEveryMsMin = 1_000
const syncEveryMsMax = 15_000
/** With a bid unanswered and other servers known: after this silence the server is probed, after twice it is left. */
const quietMs = 500
/** After a change of the network a connection that brings nothing for this long is lost. */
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
  readonly #books: BookWatches
  readonly #listeners = new Map<keyof SessionEvents, Set<(event: never) => void>>()
  #state: SessionState = { name: 'connecting', reason: 'first' }
  #socket: Socket | undefined
  /** Counts sockets, so that callbacks of a former one are dropped. */
  #generation = 0
  #wasOpen = false
  #openedMs = 0
  #isLive = false
  #subject: SubjectId | undefined
  readonly #urls: readonly string[]
  /** Which of them the next connection is made to, in turn. */
  #urlAt = 0
  #nextFrameId = 1
  #receivedMs = 0
  #receivedCount = 0
  #probe: { readonly id: number; readonly sentMs: number } | undefined
  #samplesLeft = 0
  /** Attempts in a row that brought no `hello`. */
  #failures = 0
  /** As the server last asked: over how long its clients are to come back when they lose it. */
  #spreadMs: number | undefined
  /** The next attempt waits for its moment in that time; a bid does not. */
  #isSpread = false
  /** Timers that end with the socket. */
  readonly #timers = new Set<() => void>()

  constructor(options: SessionOptions) {
    this.#options = options
    this.#urls = [options.url, ...(options.otherUrls ?? [])]
    this.#codec = options.codec ?? jsonCodec
    this.#backoff = new Backoff(options.backoff ?? defaultBackoff, options.random)
    this.#bids = new PendingRequests({
      clock: options.clock,
      random: options.random,
      patienceMs: options.bidPatienceMs ?? bidPatienceMsDefault,
      send: (frame) => this.#send(frame),
    })
    this.#subscriptions = new Subscriptions({
      random: options.random,
      nextFrameId: () => this.#frameId(),
      isOpen: () => this.#state.name === 'open',
      send: (frame) => this.#send(frame),
      later: (delayMs, fire) => this.#later(delayMs, fire),
    })
    this.#streams = new Streams({
      random: options.random,
      nextFrameId: () => this.#frameId(),
      send: (frame) => this.#send(frame),
      later: (delayMs, fire) => this.#later(delayMs, fire),
    })
    this.#books = new BookWatches({
      nextFrameId: () => this.#frameId(),
      send: (frame) => this.#send(frame),
      later: (delayMs, fire) => this.#later(delayMs, fire),
    })
    this.#connect()
  }

  get state(): SessionState {
    return this.#state
  }

  /** Whether the house is heard. What is watched may have changed unseen while it is not. */
  get isLive(): boolean {
    return this.#isLive
  }

  /** Who the token belongs to, as the house names it; known with the first `hello`. */
  get subject(): SubjectId | undefined {
    return this.#subject
  }

  /** Bids and orders that wait for an answer. */
  get pendingBids(): number {
    return this.#bids.size
  }

  /** Calls the listener from now on; returns how to stop that. */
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

  /** The server's clock in epoch ms, as well as it is known; this machine's before the first `hello`. */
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
   * Watches an auction until the returned function is called. `onCurrent` is called with `false` when the view may be
   * out of date (the house is not heard, events are missing), and with `true` when it has caught up.
   */
  watch(auctionId: AuctionId, listener: WatchListener, onCurrent?: CurrentListener): () => void {
    return this.#subscriptions.watch(auctionId, listener, onCurrent)
  }

  /**
   * Follows a stream (`account`, `sales`, `auction/ID` …) until the returned function is called: after the event of
   * `since`, a cursor that this or another session got, or from now on.
   */
  follow(stream: string, listener: FollowListener, since?: string): () => void {
    return this.#streams.follow(stream, listener, since)
  }

  /** Watches the best levels of a book until the returned function is called. */
  watchBook(bookId: string, depth: BookDepth, listener: (event: BookWatchEvent) => void): () => void {
    return this.#books.watch(bookId, depth, listener)
  }

  /** Places a bid and brings it to one answer, over as many sockets as that takes. Rejects with `ClientError`. */
  placeBid({ requestId, ...bid }: BidRequest): Promise<BidOutcome> {
    return this.#place(requestId, (base) => ({ type: 'place_bid', ...base, ...bid }))
  }

  /** Buys at the buy-now price, with the same guarantee. */
  buyNow({ requestId, auctionId, version, conditionsVersion }: BuyNowRequest): Promise<BidOutcome> {
    const seen = { ...(version && { version }), ...(conditionsVersion && { conditionsVersion }) }
    return this.#place(requestId, (base) => ({ type: 'buy_now', ...base, auctionId, ...seen }))
  }

  /** Takes back a sealed or absentee bid or, after a correction, the unexecuted part of a maximum, with the same guarantee. */
  withdrawBid({ requestId, ...bid }: WithdrawRequest): Promise<BidOutcome> {
    return this.#place(requestId, (base) => ({ type: 'withdraw_bid', ...base, ...bid }))
  }

  /** Commits to a sealed bid, with the same guarantee. `SealedBids` makes the commitment and keeps what it hides. */
  commitBid({ requestId, ...bid }: CommitRequest): Promise<BidOutcome> {
    return this.#place(requestId, (base) => ({ type: 'commit_bid', ...base, ...bid }))
  }

  /** Reveals a commitment, with the same guarantee. Never before the auction is `revealing`: the house would learn it. */
  revealBid({ requestId, ...bid }: RevealRequest): Promise<BidOutcome> {
    return this.#place(requestId, (base) => ({ type: 'reveal_bid', ...base, ...bid }))
  }

  /**
   * Sends an order, a replacement, a cancellation or a batch, and brings it to one answer over as many sockets as that takes: its
   * number makes it count once. Rejects with `ClientError`.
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
    return this.#bids.place(id, frameOf({ id, requestId }))
  }

  /** Ends the session permanently; unanswered bids are rejected. */
  close(): void {
    if (this.#state.name !== 'closed') this.#end('owner')
  }

  /** For how long the house was not heard: milliseconds since the last frame, or since the last attempt began. */
  get silentMs(): number {
    return this.#options.clock.monotonicMs() - this.#receivedMs
  }

  /**
   * The platform says that the network went, came back, or may have changed (a page is seen again). Offline, nothing
   * counts as current until the house is heard; online, a session that hears nothing connects anew at once.
   */
  networkChanged(isOnline: boolean): void {
    const { name, reason } = this.#state
    if (name === 'closed') return
    if (!isOnline) this.#setLive(false)
    else if (this.#isLive) this.#probeNow()
    // A house that is overloaded is not helped by haste.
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

  /** Sends on the open socket; `false` where there is none. Bids and watches are sent again after `hello`. */
  #send(frame: ClientFrame): boolean {
    if (this.#state.name !== 'open' || this.#socket === undefined) return false
    this.#socket.send(this.#codec.encode(frame))
    return true
  }

  // Connecting and losing connections.

  #connect(): void {
    const { transport, clock } = this.#options
    const url = this.#urls[this.#urlAt % this.#urls.length] as string
    this.#isSpread = false
    this.#generation += 1
    const generation = this.#generation
    const isCurrent = (): boolean => generation === this.#generation
    const token = this.#options.token?.()
    const offered = [this.#codec.subprotocol, ...(token === undefined ? [] : [bearerSubprotocol(token)])]
    const { helloTimeoutMs = helloTimeoutMsDefault } = this.#options
    this.#later(helloTimeoutMs, () => this.#lose('connection_lost'))
    // A server that has opened the socket lives. It may have thousands of tokens to verify first.
    let isOpened = false
    if (this.#urls.length > 1) this.#later(openTimeoutMs, () => isOpened || this.#lose('connection_lost'))
    this.#receivedMs = clock.monotonicMs()
    this.#socket = transport.open(socketUrl(url), offered, {
      onOpen: (subprotocol) => {
        isOpened = true
        if (isCurrent() && subprotocol !== this.#codec.subprotocol) this.#end('not_a_house')
      },
      onMessage: (data) => {
        if (isCurrent()) this.#onMessage(data)
      },
      onClose: (code) => {
        if (isCurrent()) this.#onClose(meaningOfClose(code))
      },
    })
  }

  /** A timer that ends with the socket. */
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
    const socket = this.#socket
    this.#socket = undefined
    socket?.close(code, reason)
  }

  #onClose(meaning: CloseMeaning): void {
    const reason = meaning.reason as SessionReason
    const { renewToken } = this.#options
    this.#socket = undefined
    if (reason === 'token' && renewToken !== undefined) void this.#renew(renewToken)
    else if (meaning.retry === 'never') this.#end(reason)
    else this.#lose(reason, meaning.retry === 'later')
  }

  /** The token was refused: goes on once there is another. A caller whose tokens are all refused is asked ever more rarely. */
  async #renew(renewToken: () => Promise<boolean>): Promise<void> {
    this.#abandon(1000, 'token')
    this.#enter({ name: this.#wasOpen ? 'reconnecting' : 'connecting', reason: 'token' })
    const generation = this.#generation
    const isRenewed = await renewToken().catch(() => false)
    // Meanwhile it was closed, or the platform had it connect.
    if (generation !== this.#generation) return
    if (isRenewed) this.#lose('token')
    else this.#end('token')
  }

  /** Gives the socket up; the next attempt comes after a pause. */
  #lose(reason: SessionReason, isLate = false): void {
    this.#abandon(1000, reason)
    const { attemptsMax = Number.POSITIVE_INFINITY, firstAttemptsMax = attemptsMax } = this.#options
    if (this.#state.name !== 'open') this.#failures += 1
    if (this.#failures >= (this.#wasOpen ? attemptsMax : firstAttemptsMax)) {
      this.#end('unreachable')
      return
    }
    this.#urlAt += 1
    const wasSteady =
      this.#state.name === 'open' && this.#options.clock.monotonicMs() - this.#openedMs >= steadyMs
    const isSoon = wasSteady && !isLate
    // A drain has spread its clients already.
    const spreadMs = reason === 'drain' || this.#bids.size > 0 ? undefined : this.#spreadMs
    this.#isSpread = isSoon && spreadMs !== undefined
    const retryInMs = isSoon ? this.#backoff.soon(spreadMs) : this.#backoff.next(isLate)
    this.#later(retryInMs, () => this.#connect())
    this.#enter({ name: this.#wasOpen ? 'reconnecting' : 'connecting', reason, retryInMs })
  }

  #end(reason: SessionReason): void {
    this.#abandon(1000, reason === 'owner' ? 'done' : reason)
    this.#subscriptions.clear()
    this.#streams.clear()
    this.#books.clear()
    this.#enter({ name: 'closed', reason })
    this.#bids.close(this.#closedError(reason).message)
  }

  // Frames received.

  #onMessage(data: string | Uint8Array): void {
    this.#receivedMs = this.#options.clock.monotonicMs()
    this.#receivedCount += 1
    const frame = this.#codec.decode(data)
    if (frame === undefined) {
      // Before the hello, the peer is no house; after it, this connection is broken.
      if (this.#state.name === 'open') this.#lose('connection_lost')
      else this.#end('not_a_house')
    } else if (this.#state.name === 'open') {
      this.#setLive(true)
      this.#onFrame(frame)
    } else if (frame.type === 'hello') this.#onHello(frame)
  }

  #onHello(hello: ServerFrameOf<'hello'>): void {
    this.#cancelTimers()
    this.#backoff.reset()
    this.#failures = 0
    this.#wasOpen = true
    this.#openedMs = this.#options.clock.monotonicMs()
    this.#time.restart()
    this.#time.hint(hello.serverTime, this.#options.clock.monotonicMs())
    this.#subject = hello.you?.id
    this.#enter({ name: 'open', reason: 'hello' })
    this.#setLive(true)
    this.#emit('hello', hello)
    // Bids first: watches may wait, money may not.
    this.#bids.resend()
    this.#subscriptions.resume()
    this.#streams.resume()
    this.#books.resume()
    this.#samplesLeft = syncBurst
    this.#syncTime()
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
        this.#subscriptions.onEvent(frame)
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
      case 'unsubscribed':
      case 'stream_unsubscribed':
      case 'book_unsubscribed':
        return
      default:
        // A frame that a later version added is ignored.
        frame satisfies never
    }
  }

  #onResumed(frame: ServerFrameOf<'resumed'>): void {
    this.#subscriptions.onResumed(frame)
    const { auctionId, you, youSeq } = frame
    if (you !== undefined && youSeq !== undefined) this.#emit('standing', { auctionId, you, seq: youSeq })
  }

  #onError(error: ServerFrameOf<'error'>): void {
    if (this.#bids.failed(error)) return
    if (this.#subscriptions.onError(error) || this.#streams.onError(error) || this.#books.onError(error))
      return
    this.#emit('error', error)
  }

  /** The server stops soon: leaves at a random moment within half the grace, so that not all clients move at once. */
  #onDrain(graceMs: number): void {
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
   * Calls `look` every `everyMs` with the number of turns in a row in which nothing came. Time alone would blame the house
   * for a busy machine, or a page in the background: its timers come late, and before what has waited is read.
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
   * Sends something three times a heartbeat. Where nothing has come for half the time to the next, the house is not
   * heard; where nothing was received for a whole heartbeat, the connection is left.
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
        if (this.#receivedMs < sentMs) this.#setLive(false)
      })
    })
    if (this.#urls.length > 1) this.#watchBids()
  }

  /** Leaves a server that hangs with a bid unanswered, long before its heartbeat would show that. */
  #watchBids(): void {
    let isWaiting = false
    /** Turns in a row that began with an unanswered bid and brought nothing. */
    let waited = 0
    this.#countSilence(quietMs, (turns) => {
      waited = isWaiting ? Math.min(turns, waited + 1) : 0
      isWaiting = this.#bids.size > 0
      if (isWaiting && waited > 1) this.#lose('heartbeat')
      else if (isWaiting) this.#syncTime()
    })
  }

  #closedError(reason: SessionReason): ClientError {
    const url = this.#urls.join(', ')
    if (reason === 'unreachable') return new ClientError('unreachable', `no response from ${url}`)
    if (reason === 'not_a_house')
      return new ClientError('unexpected_answer', `the server at ${url} does not speak the Martillo protocol`)
    if (reason === 'token')
      return new ClientError('closed', 'the token is not valid: it may have expired or been revoked')
    return new ClientError('closed', `the session is closed (${reason})`)
  }
}
