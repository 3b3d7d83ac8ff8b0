/**
 * Keeps a session connected: it dials, reconnects with backoff, renews tokens and moves to other servers.
 *
 * One socket is in use, and late frames from an abandoned socket are dropped. While the server is in doubt,
 * `spare-connection.ts` tries a second one. Where WebSockets are blocked, `polling.ts` stands in for the socket, and the spare
 * keeps trying a real one.
 *
 *   connecting ──hello──▶ open ──lost, drain, heartbeat──▶ reconnecting ──hello──▶ open
 *        └────── close(), token, unreachable ──▶ closed (permanently)
 *
 * Source: docs/reference/websocket.md; spec CLIENT1 to CLIENT20, CLIENT46 to CLIENT49.
 */
import type { ClientFrame } from '../../protocol/socket/client-frames.ts'
import { type CloseMeaning, meaningOfClose } from '../../protocol/socket/close-codes.ts'
import type { ServerFrame, ServerFrameOf } from '../../protocol/socket/server-frames.ts'
import { bearerSubprotocol } from '../../protocol/socket/subprotocols.ts'
import { Addresses } from './addresses.ts'
import { Backoff, defaultBackoff } from './backoff.ts'
import { jsonCodec } from './codec.ts'
import { checkMs, Heartbeat } from './heartbeat.ts'
import type { PendingRequests } from './pending-requests.ts'
import type { Transport } from './ports.ts'
import type { SessionEvents, SessionOptions, SessionReason, SessionState } from './session-types.ts'
import { type Line, SpareConnection } from './spare-connection.ts'
import { limitWait, Tokens } from './tokens.ts'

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

/** `http://host:8080/` as `ws://host:8080/ws`. */
export function socketUrl(url: string): string {
  return `${url.replace(/^http/i, 'ws').replace(/\/+$/, '')}/ws`
}

/** The session, as its connection sees it. */
export interface ConnectionOwner {
  readonly bids: PendingRequests
  hasLotNearClose(): boolean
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
  readonly #spare: SpareConnection
  readonly heartbeat: Heartbeat
  readonly addresses: Addresses
  state: SessionState = { name: 'connecting', reason: 'first' }
  /** The last server's `hello`. */
  hello: ServerFrameOf<'hello'> | undefined
  /** The address of the last server that sent `hello`. */
  url: string
  isLive = false
  /** Whether the server says that it cannot reach the state nodes. */
  isCutOff = false
  #line: Line | undefined
  /** Incremented whenever a socket is abandoned, so that work for it can stop. */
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
  /** Set while a reconnect waits for its random time within the server's `spreadMs`. A new bid or order ends the wait. */
  #isSpread = false
  /** The servers that answered over HTTP after a socket had failed to open, each with a transport that polls it. */
  readonly #fallbacks = new Map<string, Transport>()
  /** The transport for the next attempt, once a further socket has failed at such a server. */
  #polling: Transport | undefined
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

    this.#spare = new SpareConnection({
      clock,
      random,
      addresses: this.addresses,
      readUrl: () => this.url,
      bids: owner.bids,
      dial: (url, failures, onTimeout) => this.#dial(url, this.#readSpareToken(), failures, onTimeout),
      isFailing: () => this.#isSilent || this.isCutOff || this.isPolling,
      move: (line, hello) => this.#move(line, hello),
    })
    this.heartbeat = new Heartbeat({
      clock,
      later: this.later,
      nextFrameId: this.nextFrameId,
      send: this.send,
      isWaiting: () => owner.bids.size > 0,
      isUrgent: () => this.#isUrgent(),
      knowsOtherServers: () => this.addresses.all.length > 1,
      onSilent: (shouldLeave) => {
        this.#isSilent ||= shouldLeave
        this.#setLive(false)
      },
      onLost: () => this.#lose('heartbeat'),
      onCheck: () => this.#reviewSpare(),
    })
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

  /** Call when a bid or an order is waiting. It ends a wait that serves only to spread a crowd's reconnects. */
  hurry(): void {
    if (this.#isSpread) this.#reconnectNow()
  }

  networkChanged(isOnline: boolean): void {
    const { name, reason } = this.state
    if (name === 'closed') return
    if (!isOnline) this.#setLive(false)
    else if (this.isLive || this.isCutOff) this.heartbeat.probeNow()
    // Reconnecting early would add to the load of an overloaded server.
    else if (reason !== 'overloaded' && reason !== 'rate') this.#reconnectNow()
  }

  end(reason: SessionReason): void {
    this.#abandon(reason === 'owner' ? 'done' : reason)
    this.#enter({ name: 'closed', reason })
    this.#owner.onEnded(reason)
  }

  // Connecting.

  /** Starts an attempt, as soon as there is a token for it. */
  connect(): void {
    if (this.state.name === 'closed') return
    this.#isSpread = false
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
    this.#token = token
    if (refused !== undefined && (token ?? refused) === refused) this.end('token')
    // No handshake could carry such a token, and the failure would look like a lost connection.
    else if (/[^\w.~+-]/.test(token ?? '')) this.later(0, () => this.#onClose(meaningOfClose(4401)))
    else {
      const onTimeout = (): void => this.#lose('connection_lost')
      this.heartbeat.noteActivity()
      this.#line = this.#dial(this.#attemptUrl, token, this.#failures, onTimeout, this.#polling)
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

  /** Opens a socket, for the session itself or as its spare. Calls `onTimeout` if the attempt hangs. */
  #dial(
    url: string,
    token: string | undefined,
    failures: number,
    onTimeout: () => void,
    polling?: Transport,
  ): Line {
    const { helloTimeoutMs = helloTimeoutMsDefault, transport } = this.#options
    const codec = polling ? jsonCodec : (this.#options.codec ?? jsonCodec)
    const offered = [codec.subprotocol, ...(token === undefined ? [] : [bearerSubprotocol(token)])]
    const receive = (frame: ServerFrame | undefined): void => {
      line.isGreeted ||= frame?.type === 'hello'
      if (line === this.#line) this.#onMessage(frame)
      else this.#spare.onFrame(line, frame)
    }
    const socket = (polling ?? transport).open(socketUrl(url), offered, {
      onOpen: (selected) => {
        line.isOpened = true
        if (selected !== codec.subprotocol) receive(undefined)
      },
      onMessage: (data) => receive(codec.decode(data)),
      onClose: (code) => {
        const meaning = meaningOfClose(code)
        if (line === this.#line) this.#onClose(meaning)
        else this.#spare.onLost(line, meaning.retry !== 'soon')
      },
    })
    const isPolled = polling !== undefined
    const fallback = isPolled ? undefined : this.#fallbacks.get(url)
    const line: Line = { url, socket, codec, isPolled, fallback, isOpened: false, isGreeted: false }

    // The kernel of a frozen server still accepts connections, so only a timeout reveals it. A server that has opened
    // the socket is alive, and gets longer to send `hello`. It may have thousands of tokens to verify first.
    const checkOpened = (): void => {
      if (line.isOpened) return
      const hasChoice = line !== this.#line || this.addresses.all.length > 1 || fallback !== undefined
      if (hasChoice || this.#isUrgent()) onTimeout()
      else this.later(checkMs, checkOpened)
    }
    this.later(openTimeoutMs * (1 + Math.floor(failures / attemptsPerTimeout)), checkOpened)
    this.later(helloTimeoutMs, () => line.isGreeted || onTimeout())
    return line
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
    const reason = former.isPolled ? 'socket_restored' : this.isCutOff ? 'cut_off' : 'heartbeat'
    this.#line = undefined
    this.#abandon(reason)
    if (this.#owner.bids.hasBids) this.#spare.keepFormer(former)
    else former.socket.close(1000, reason)

    this.#line = line
    this.#attemptUrl = line.url
    this.heartbeat.noteActivity()
    this.#enter({ name: 'reconnecting', reason, retryInMs: 0 })
    // A listener may have closed the session.
    if (this.#line === line) this.#onHello(hello, true)
  }

  // Losing connections.

  #cancelTimers(): void {
    for (const cancel of this.#timers) cancel()
    this.#timers.clear()
  }

  /** Drops the socket and everything that belonged to it. */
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
    line?.socket.close(1000, reason)
  }

  #reconnectNow(): void {
    this.#abandon('connection_lost')
    this.#backoff.reset()
    this.#enterRetry({ reason: 'connection_lost', retryInMs: 0 })
    this.connect()
  }

  #onClose(meaning: CloseMeaning): void {
    const reason = meaning.reason as SessionReason
    const line = this.#line
    this.#line = undefined
    if (reason === 'token') this.#replaceToken()
    else if (meaning.retry === 'never') this.end(reason)
    else this.#lose(reason, { isLate: meaning.retry === 'later', line })
  }

  /** If new tokens are rejected too, the backoff makes renewals less and less frequent. */
  #replaceToken(): void {
    const { renewToken } = this.#options
    const wasFetched = this.#tokens.forget(this.#token)
    if (renewToken !== undefined) void this.#renew(renewToken)
    else if (wasFetched) {
      this.#refusedToken = this.#token
      this.#lose('token')
    } else this.end('token')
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
      else this.end('token')
    } catch (error) {
      // The next attempt is refused again, and leads to the next renewal.
      if (generation === this.#generation) this.#lose('token_unavailable', { error })
    }
  }

  /** Abandons the socket and schedules the next attempt, or closes the session if no attempts are left. */
  #lose(reason: SessionReason, { isLate = false, line = this.#line, ...cause }: Loss = {}): void {
    const { attemptsMax = Number.POSITIVE_INFINITY, clock, firstAttemptsMax = attemptsMax } = this.#options
    this.#abandon(reason)
    if (this.state.name !== 'open') this.#failures += 1
    if (this.#failures >= (this.hello ? attemptsMax : firstAttemptsMax)) {
      this.end(reason === 'token' ? reason : 'unreachable')
      return
    }

    if (line !== undefined) this.#chooseTransport(line)
    if (this.#polling === undefined) this.#attemptUrl = this.addresses.take()

    const isSoon = !isLate && this.state.name === 'open' && clock.monotonicMs() - this.#openedMs >= steadyMs
    // After a drain, clients have already left at random times. A pending bid must not wait either.
    const spreadMs = reason === 'drain' || this.#owner.bids.size > 0 ? undefined : this.heartbeat.spreadMs
    this.#isSpread = isSoon && spreadMs !== undefined
    const stepMsMax = this.#isUrgent() ? urgentStepMsMax : undefined
    const retryInMs = isSoon ? this.#backoff.soon(spreadMs) : this.#backoff.next(isLate, stepMsMax)
    this.later(retryInMs, () => this.connect())
    this.#enterRetry({ reason, retryInMs, ...cause })
  }

  /**
   * Sockets count as blocked when one fails to open at a server that had already answered over HTTP. A server that is down
   * or restarting therefore sends nobody to HTTP.
   */
  #chooseTransport({ fallback, isOpened, isPolled, url }: Line): void {
    if (isOpened) return
    this.#polling = fallback
    this.#fallbacks.delete(url)
    if (isPolled || fallback !== undefined) return

    this.#options.fallback?.(url).then(
      (transport) => this.state.name !== 'open' && this.#fallbacks.set(url, transport),
      () => undefined,
    )
  }

  /** The peer does not speak the protocol. That ends the session only at an address that the caller chose. */
  #rejectPeer(): void {
    if (this.addresses.isGiven(this.#attemptUrl)) this.end('not_a_house')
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
    if (frame === undefined) {
      // An invalid message before `hello` means that the peer is not Martillo. After it, the connection is
      // broken.
      if (this.state.name === 'open') this.#lose('connection_lost')
      else this.#rejectPeer()
    } else if (this.state.name === 'open') this.#onFrame(frame)
    else if (frame.type === 'hello') this.#onHello(frame)
  }

  #onFrame(frame: ServerFrame): void {
    if (frame.type === 'server_status') this.#takeStatus(frame)
    this.#setLive(!this.isCutOff)

    if (frame.type === 'time') this.heartbeat.onTime(frame)
    else if (frame.type === 'server_status') this.#reviewSpare()
    else if (frame.type === 'drain') this.#onDrain(frame.graceMs)
    else this.#owner.onFrame(frame)
  }

  #takeStatus({ cutOff, otherUrls }: ServerFrameOf<'hello' | 'server_status'>): void {
    this.isCutOff = cutOff === true
    if (otherUrls !== undefined) this.addresses.learn(otherUrls, this.url)
  }

  #onHello(hello: ServerFrameOf<'hello'>, hasMoved = this.#attemptUrl !== this.url): void {
    this.#cancelTimers()
    this.#backoff.reset()
    this.#failures = 0
    this.#fallbacks.clear()
    if (!this.isPolling) this.#polling = undefined

    this.hello = hello
    this.#openedMs = this.#options.clock.monotonicMs()
    this.heartbeat.estimateTime(hello.serverTime)
    this.url = this.#attemptUrl
    this.#takeStatus(hello)

    const generation = this.#generation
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
  readonly line?: Line | undefined
  readonly error?: unknown
}
