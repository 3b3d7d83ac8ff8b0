/**
 * Keeps a session connected: it reconnects with backoff, renews tokens and moves to other servers.
 *
 * `dialer.ts` opens the sockets. One is in use, and late frames from an abandoned one are dropped. While the server is in
 * doubt, `spare-connection.ts` tries a second one. Where WebSockets are blocked, `polling.ts` stands in for the socket, and
 * the spare keeps trying a real one.
 *
 *   connecting ──hello──▶ open ──lost, drain, heartbeat──▶ reconnecting ──hello──▶ open
 *        └────── close(), token, unreachable ──▶ closed (permanently)
 *
 * A lazy session that nobody needs rests in `connecting` or `reconnecting`, with the reason `idle`.
 *
 * Source: docs/reference/websocket.md; spec CLIENT1 to CLIENT20, CLIENT46 to CLIENT49.
 */
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import { type CloseMeaning, meaningOfClose } from '../../../protocol/socket/close-codes.ts'
import type { ServerFrame, ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { SessionEvents, SessionOptions, SessionReason, SessionState } from '../session-types.ts'
import { Addresses } from './addresses.ts'
import { Backoff, defaultBackoff, urgentStepMsMax } from './backoff.ts'
import { closeLine, Dialer, type Line } from './dialer.ts'
import { Heartbeat } from './heartbeat.ts'
import type { PendingRequests } from './pending-requests.ts'
import { SpareConnection } from './spare-connection.ts'
import { limitWait, Tokens } from './tokens.ts'

/** While a bid is pending, the next attempt follows a failed one after between once and twice this time. */
const bidRetryMs = 500
/**
 * A connection that stayed open this long counts as healthy, so the session reconnects without backoff when
 * it is lost.
 */
const steadyMs = 1_000

/** The session, as its connection sees it. */
export interface ConnectionOwner {
  readonly bids: PendingRequests
  hasLotNearClose(): boolean
  isResuming(): boolean
  emit<Name extends keyof SessionEvents>(name: Name, event: SessionEvents[Name]): void
  /** A server has sent `hello`. It needs the pending requests and the subscriptions. */
  onOpen(hello: ServerFrameOf<'hello'>): void
  onFrame(frame: ServerFrame): void
  onLive(isLive: boolean): void
  onAbandoned(): void
  onEnded(reason: SessionReason): void
}

export class Connection {
  readonly #options: SessionOptions
  readonly #owner: ConnectionOwner
  readonly #backoff: Backoff
  readonly #tokens: Tokens
  readonly #dialer: Dialer
  readonly #spare: SpareConnection
  readonly heartbeat: Heartbeat
  readonly addresses: Addresses
  state: SessionState = { name: 'connecting', reason: 'first' }
  /** The last server's `hello`. */
  hello: ServerFrameOf<'hello'> | undefined
  /** The address of the last server that sent `hello`. */
  url: string
  isLive = false
  /** The server's reason for refusing the token, once that has closed the session. */
  refusal: string | undefined
  /** Whether the server says that it cannot reach the state nodes. */
  isCutOff = false
  /** The connection in use. Its server has sent `hello`. */
  #line: Line | undefined
  /** Incremented whenever a socket is adopted or abandoned, so that earlier work can stop. */
  #generation = 0
  #openedMs = 0
  /** The address of the current or next attempt. */
  #attemptUrl: string
  /** The token of the current or last attempt. */
  #token: string | undefined
  /** A fetched token that the server has refused. If the application gives no other, its user has signed out. */
  #refusedToken: string | undefined
  /** Whether the server has left a probe unanswered, and the session is looking for another. */
  #isSilent = false
  #nextFrameId = 1
  /** Consecutive attempts that ended without a `hello`. */
  #failures = 0
  /** Set while the next attempt waits for its time. */
  #isWaiting = false
  /** When the backoff lets the next attempt begin (monotonic ms). */
  #dueMs = 0
  /** Whether the attempt comes before that, for a bid. It then counts neither for the backoff nor against `attemptsMax`. */
  #isEarly = false
  /** Whether the last connection went over HTTP, so that the next attempt need not find out again. */
  #areSocketsBlocked = false
  #isOnline = true
  /** Timers that are cancelled when the socket closes. */
  readonly #timers = new Set<() => void>()

  constructor(options: SessionOptions, owner: ConnectionOwner) {
    const { clock, random } = options
    this.#options = options
    this.#owner = owner
    this.addresses = new Addresses([options.url, ...(options.otherUrls ?? [])], random)
    this.#attemptUrl = this.addresses.take()
    this.url = this.#attemptUrl
    this.#backoff = new Backoff(options.backoff ?? defaultBackoff, random)
    this.#tokens = new Tokens(options.token, clock)

    this.#dialer = this.#createDialer()
    this.#spare = new SpareConnection({
      clock,
      random,
      addresses: this.addresses,
      readUrl: () => this.url,
      bids: owner.bids,
      dial: (url, failures, needsSocket) => this.#dial(url, this.#readSpareToken(), failures, needsSocket),
      cancelDialing: () => this.#dialer.cancel(),
      isFailing: () => this.#isSilent || this.isCutOff,
      isPolling: () => this.isPolling,
      move: (line, hello) => this.#move(line, hello),
    })
    this.heartbeat = new Heartbeat({
      clock,
      later: this.later,
      nextFrameId: this.nextFrameId,
      send: this.send,
      isWaiting: () => owner.bids.size > 0,
      isUrgent: () => this.#isUrgent(),
      isResuming: () => owner.isResuming(),
      knowsOtherServers: () => this.addresses.all.length > 1,
      onSilent: (shouldLeave) => {
        this.#isSilent ||= shouldLeave
        this.#setLive(false)
      },
      onLost: () => this.#lose('heartbeat'),
      onCheck: () => this.#reviewSpare(),
    })
  }

  /** While the session has a connection, attempts are those of the spare. */
  #createDialer(): Dialer {
    return new Dialer(this.#options, {
      shouldRace: () => {
        if (this.#line !== undefined) return true
        const hasAttemptLeft = this.#failures + 1 < this.#attemptsMax
        return hasAttemptLeft && (this.addresses.all.length > 1 || this.#isUrgent())
      },
      isCrowded: () => this.heartbeat.spreadMs !== undefined,
      onHello: (line, hello) => (this.#line ? this.#spare.onHello(line, hello) : this.#onHello(line, hello)),
      onFailed: (meaning) =>
        this.#line ? this.#spare.retry(meaning.retry !== 'soon') : this.#onClose(meaning),
      onWrongPeer: (url) => (this.#line ? this.#spare.retry() : this.#rejectPeer(url)),
      onFrame: (line, frame) =>
        line === this.#line ? this.#onMessage(frame) : this.#spare.onFrame(line, frame),
      onClose: (line, meaning) => {
        if (line === this.#line) this.#onClose(meaning)
        else this.#spare.onLost(line, meaning.retry !== 'soon')
      },
    })
  }

  get #attemptsMax(): number {
    const { attemptsMax = Number.POSITIVE_INFINITY, firstAttemptsMax = attemptsMax } = this.#options
    return this.hello ? attemptsMax : firstAttemptsMax
  }

  get isPolling(): boolean {
    return this.#line?.isPolled === true
  }

  get canBatch(): boolean {
    const isOpen = this.state.name === 'open' && this.#line !== undefined
    return isOpen && this.#options.batches === true && this.hello?.canBatch === true
  }

  readonly nextFrameId = (): number => this.#nextFrameId++

  /** Sends a frame. Returns false if no socket is open. Bids and watches are sent again after the next `hello`. */
  readonly send = (frame: ClientFrame): boolean => {
    if (this.state.name !== 'open' || this.#line === undefined) return false
    this.#line.socket.send(this.#line.codec.encode(frame))
    return true
  }

  /** Starts a timer that is cancelled when the socket closes. */
  readonly later = (delayMs: number, fire: () => void): void => {
    if (this.state.name === 'closed') return
    const cancel = this.#options.clock.setTimer(delayMs, () => {
      this.#timers.delete(cancel)
      fire()
    })
    this.#timers.add(cancel)
  }

  /** Call before a bid is placed. It ends any wait for a connection, unless an earlier bid is already setting the pace. */
  hurry(): void {
    if (this.isLive || this.#owner.bids.hasBids) return
    this.#spare.hurry()
    if (!this.#isWaiting) return

    this.#cancelTimers()
    this.#isEarly = true
    this.connect()
  }

  networkChanged(isOnline: boolean): void {
    const { name, reason } = this.state
    if (name === 'closed') return
    const isBack = isOnline && !this.#isOnline
    this.#isOnline = isOnline
    if (reason === 'idle') return

    if (!isOnline) this.#setLive(false)
    else if (this.isLive || this.isCutOff || (this.heartbeat.hasSlept && !isBack)) this.heartbeat.probeNow()
    // Reconnecting early would add to the load of an overloaded server.
    else if (reason !== 'overloaded' && reason !== 'rate') {
      // Attempts that began without a network would only be in the way.
      if (isBack) this.#dialer.cancel()
      this.#reconnectNow()
    }
  }

  end(reason: SessionReason): void {
    this.#dialer.cancel()
    this.#abandon(reason === 'owner' ? 'done' : reason)
    this.#enter({ name: 'closed', reason })
    this.#owner.onEnded(reason)
  }

  /** Ends every socket, attempt and timer until `wake`. */
  suspend(): void {
    this.#dialer.cancel()
    this.#abandon('done')
    this.#backoff.reset()
    this.#failures = 0
    this.#enterRetry({ reason: 'idle' })
  }

  wake(): void {
    if (this.state.reason !== 'idle') return
    this.#enterRetry({ reason: 'first' })
    this.connect()
  }

  // Connecting.

  /** Starts an attempt, as soon as there is a token for it. */
  connect(): void {
    if (this.state.name === 'closed') return
    this.#isWaiting = false
    const generation = this.#generation
    const proceed = (token: string | undefined): void => {
      if (generation === this.#generation) this.#connectWith(token)
    }
    const retry = (error: unknown): void => {
      if (generation === this.#generation) this.#lose('token_unavailable', { error })
    }

    let token: ReturnType<Tokens['read']>
    try {
      token = this.#tokens.read()
    } catch (error) {
      token = Promise.reject(error)
    }
    if (token instanceof Promise) token.then(proceed, retry)
    else proceed(token)
  }

  #connectWith(token: string | undefined): void {
    const refused = this.#refusedToken
    this.#refusedToken = undefined
    this.#token = token ?? refused
    if (refused !== undefined && (token ?? refused) === refused) this.#endForToken()
    // No handshake could carry such a token, and the failure would look like a lost connection.
    else if (/[^\w.~+-]/.test(token ?? '')) this.later(0, () => this.#onClose(meaningOfClose(4401)))
    else {
      this.heartbeat.noteActivity()
      this.#dial(this.#attemptUrl, token, this.#failures)
    }
  }

  /** The spare cannot wait for the application. Without a token at hand, it takes that of the open connection. */
  #readSpareToken(): string | undefined {
    try {
      const token = this.#tokens.read()
      if (!(token instanceof Promise)) return token
      token.catch(() => undefined)
    } catch {}
    return this.#token
  }

  #dial(url: string, token: string | undefined, failures: number, needsSocket = false): void {
    const http = this.#areSocketsBlocked ? 'now' : 'if_blocked'
    this.#dialer.dial({ url, token, failures, http: needsSocket ? 'never' : http })
  }

  /** Whether a lost second could cost the bidder a lot. */
  #isUrgent(): boolean {
    return this.#options.isUrgent || this.#owner.bids.hasBids || this.#owner.hasLotNearClose()
  }

  #reviewSpare(): void {
    if (this.state.name === 'open') this.#spare.review(this.heartbeat.spreadMs)
  }

  /** Continues on the spare connection, whose server has sent `hello`. */
  #move(line: Line, hello: ServerFrameOf<'hello'>): void {
    const former = this.#line as Line
    const isRestored = former.isPolled && !line.isPolled
    const reason = isRestored ? 'socket_restored' : this.isCutOff ? 'cut_off' : 'heartbeat'
    this.#line = undefined
    this.#abandon(reason)
    if (this.#owner.bids.hasBids) this.#spare.keepFormer(former)
    else closeLine(former, reason)

    this.#line = line
    this.#enter({ name: 'reconnecting', reason, retryInMs: 0 })
    // A listener may have closed the session.
    if (this.#line === line) this.#onHello(line, hello, true)
  }

  // Losing connections.

  #cancelTimers(): void {
    for (const cancel of this.#timers) cancel()
    this.#timers.clear()
    this.#isWaiting = false
    this.#isEarly = false
  }

  /** Drops the socket and everything that belonged to it. Attempts to open another go on. */
  #abandon(reason: string): void {
    const line = this.#line
    this.#line = undefined
    this.#generation += 1
    this.#cancelTimers()
    this.heartbeat.stop()
    this.#owner.onAbandoned()
    this.#setLive(false)
    this.#isSilent = false
    this.isCutOff = false
    this.#spare.close()
    if (line !== undefined) closeLine(line, reason)
  }

  #reconnectNow(): void {
    this.#abandon('connection_lost')
    this.#backoff.reset()
    this.#enterRetry({ reason: 'connection_lost', retryInMs: 0 })
    this.connect()
  }

  #onClose(meaning: CloseMeaning): void {
    const reason = meaning.reason as SessionReason
    this.#line = undefined
    if (reason === 'token') this.#replaceToken()
    else if (meaning.retry === 'never') this.end(reason)
    else this.#lose(reason, { isLate: meaning.retry === 'later' })
  }

  /** If new tokens are rejected too, the backoff makes renewals less and less frequent. */
  #replaceToken(): void {
    const { renewToken } = this.#options
    this.#dialer.cancel()
    const wasFetched = this.#tokens.forget(this.#token)
    if (renewToken !== undefined) void this.#renew(renewToken)
    else if (wasFetched) {
      this.#refusedToken = this.#token
      this.#lose('token')
    } else this.#endForToken()
  }

  /** A socket's close code does not say what is wrong with a token. */
  #endForToken(): void {
    const { explainRefusal } = this.#options
    if (explainRefusal === undefined) {
      this.end('token')
      return
    }

    this.#abandon('token')
    const generation = this.#generation
    void explainRefusal(this.#attemptUrl, this.#token)
      .catch(() => undefined)
      .then((refusal) => {
        if (generation !== this.#generation) return
        this.refusal = refusal
        this.end('token')
      })
  }

  async #renew(renewToken: () => Promise<boolean>): Promise<void> {
    this.#abandon('token')
    this.#enterRetry({ reason: 'token' })
    // The session may be closed or reconnected during the renewal.
    const generation = this.#generation
    try {
      const isRenewed = await limitWait(this.#options.clock, Promise.resolve(renewToken()))
      if (generation !== this.#generation) return
      if (isRenewed) this.#lose('token')
      else this.#endForToken()
    } catch (error) {
      // The next attempt is refused again, and leads to the next renewal.
      if (generation === this.#generation) this.#lose('token_unavailable', { error })
    }
  }

  /** Abandons the socket and schedules the next attempt, or closes the session if no attempts are left. */
  #lose(reason: SessionReason, { isLate = false, ...cause }: Loss = {}): void {
    const wasEarly = this.#isEarly
    this.#abandon(reason)
    if (this.state.name === 'open') {
      // The spare may have an attempt in flight, and has changed the order of the addresses.
      this.#dialer.disown()
      this.addresses.postpone(this.url)
    } else if (!wasEarly) this.#failures += 1
    if (this.#failures >= this.#attemptsMax) {
      this.end(reason === 'token' ? reason : 'unreachable')
      return
    }

    this.#attemptUrl = this.addresses.take()

    const { clock, random } = this.#options
    const nowMs = clock.monotonicMs()
    const backoffMs =
      wasEarly && !isLate ? Math.max(0, this.#dueMs - nowMs) : this.#chooseDelay(reason, isLate)
    this.#dueMs = nowMs + backoffMs

    // More attempts would only burden an overloaded server, or the application's source of tokens.
    const mayHurry = this.#owner.bids.hasBids && !isLate && !reason.startsWith('token')
    const delayMs = mayHurry ? Math.min(backoffMs, bidRetryMs * (1 + random())) : backoffMs
    this.#isEarly = delayMs < backoffMs
    this.#isWaiting = true

    const retryInMs = Math.round(delayMs)
    this.later(retryInMs, () => this.connect())
    this.#enterRetry({ reason, retryInMs, ...cause })
  }

  #chooseDelay(reason: SessionReason, isLate: boolean): number {
    // A refused bid keeps its lot open only for the recovery time.
    if (reason === 'overloaded' && this.#owner.bids.hasBids)
      return Math.min(this.#backoff.next(true), (urgentStepMsMax * (1 + this.#options.random())) / 2)

    const wasSteady =
      this.state.name === 'open' && this.#options.clock.monotonicMs() - this.#openedMs >= steadyMs
    if (isLate || !wasSteady)
      return this.#backoff.next(isLate, this.#isUrgent() ? urgentStepMsMax : undefined)

    // After a drain, clients have already left at random times. A pending bid must not wait either.
    return this.#backoff.soon(
      reason === 'drain' || this.#owner.bids.size > 0 ? undefined : this.heartbeat.spreadMs,
    )
  }

  /** The peer does not speak the protocol. That ends the session only at an address that the caller chose. */
  #rejectPeer(url: string): void {
    if (this.addresses.isGiven(url)) this.end('not_a_house')
    else this.#lose('connection_lost')
  }

  #enterRetry(state: Omit<SessionState, 'name'>): void {
    this.#enter({ name: this.hello ? 'reconnecting' : 'connecting', ...state })
  }

  /** A closed session stays closed, even if a listener closed it in the middle of another change. */
  #enter(state: SessionState): void {
    if (this.state.name === 'closed') return
    this.state = state
    this.#owner.emit('state', state)
  }

  #setLive(isLive: boolean): void {
    if (isLive === this.isLive) return
    this.isLive = isLive
    this.#owner.onLive(isLive)
  }

  // Frames received.

  #onMessage(frame: ServerFrame | undefined): void {
    this.heartbeat.noteActivity()
    this.#isSilent = false
    if (frame === undefined) this.#lose('connection_lost')
    else this.#onFrame(frame)
  }

  #onFrame(frame: ServerFrame): void {
    if (frame.type === 'server_status') this.#takeStatus(frame)
    else if (frame.type === 'time') this.heartbeat.onTime(frame)
    else if (frame.type === 'tick' && !this.isPolling) this.heartbeat.tickMs = frame.nextMs
    this.#setLive(!this.isCutOff && !this.heartbeat.hasSlept)

    if (frame.type === 'server_status') this.#reviewSpare()
    else if (frame.type === 'drain') this.#onDrain(frame.graceMs)
    else if (frame.type !== 'time') this.#owner.onFrame(frame)
  }

  #takeStatus({ cutOff, otherUrls }: ServerFrameOf<'hello' | 'server_status'>): void {
    this.isCutOff = cutOff === true
    if (otherUrls !== undefined) this.addresses.learn(otherUrls, this.url)
  }

  #onHello(line: Line, hello: ServerFrameOf<'hello'>, hasMoved = line.url !== this.url): void {
    // A socket that HTTP has overtaken may still open, and then becomes the spare.
    if (!line.isPolled) this.#dialer.cancel()
    this.#cancelTimers()
    this.#backoff.reset()
    this.#failures = 0
    const generation = ++this.#generation

    this.#line = line
    this.#token = line.token
    this.#attemptUrl = line.url
    this.#areSocketsBlocked = line.isPolled
    this.heartbeat.noteActivity()

    this.hello = hello
    this.#openedMs = this.#options.clock.monotonicMs()
    this.heartbeat.estimateTime(hello.serverTime)
    this.url = this.#attemptUrl
    this.#takeStatus(hello)

    if (hasMoved) this.#owner.emit('moved', this.url)
    this.#enter({ name: 'open', reason: 'hello' })
    // A listener may have closed or reconnected the session.
    if (generation !== this.#generation) return
    this.#setLive(!this.isCutOff)
    this.#owner.onOpen(hello)
    this.heartbeat.start(hello.heartbeatMs)
  }

  /**
   * The server is about to stop. Disconnects at a random time in the first half of the grace period, so that
   * clients do not all move together.
   */
  #onDrain(graceMs: number): void {
    // A server that is cut off sends this for older clients. This session leaves when it has found a better server.
    if (this.isCutOff) return
    this.later(Math.round((graceMs / 2) * this.#options.random()), () => this.#lose('drain'))
  }
}

interface Loss {
  /** The server is overloaded, so the next attempt gets the longest delay. */
  readonly isLate?: boolean
  readonly error?: unknown
}
