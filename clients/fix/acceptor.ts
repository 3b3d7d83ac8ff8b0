/**
 * Accepts FIX connections and gives each its session.
 *
 *   connected ──first message is a Logon──► authenticating ──► session ──► ended
 *       └── no message for 10 s, or another message ──► closed
 *
 * A session has one connection. A Logon that continues or resets the sequence replaces the previous connection, which may have
 * died unnoticed. Source: docs/guides/fix.md; spec FIX1, FIX8.
 */
import { createServer, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { type LogonContext, LogonRefused, type OpenSession, openSession } from './logon.ts'
import { encodeMessage, type FixMessage, FixReader, type Read, timestamp } from './message.ts'
import { checkSessionFiles } from './store.ts'
import { tag, type } from './tags.ts'

export interface AcceptorOptions extends Omit<LogonContext, 'claim' | 'fault'> {
  readonly host: string
  readonly port: number
  readonly connectionsMax: number
  /** The certificate and key in PEM format. Without them, the gateway uses plain TCP. */
  readonly tls?: { readonly cert: string; readonly key: string }
  readonly clock: Clock
  readonly logger: Logger
}

/** How long a connection may take to log on before it is closed. */
const logonMsMax = 10_000
/** How long a client may take to read its Logout before the connection is cut. */
const closeMsMax = 5_000
const lookAgainMs = 20
/** TCP keepalive detects a dead client that has turned FIX heartbeats off. */
const keepAliveMs = 30_000
/** Garbled messages after which the session ends, because the client evidently does not speak FIX. */
const garbledMax = 100

export class Acceptor {
  readonly #options: AcceptorOptions
  readonly #server: Server
  readonly #sessions = new Map<string, OpenSession>()
  /** Names of sessions that are being opened. */
  readonly #opening = new Set<string>()
  readonly #sockets = new Set<Socket>()

  private constructor(options: AcceptorOptions) {
    this.#options = options
    const take = (socket: Socket): void => this.#accept(socket)
    this.#server =
      options.tls === undefined
        ? createServer(take)
        : createTlsServer({ ...options.tls, handshakeTimeout: logonMsMax }, take)
    this.#server.maxConnections = options.connectionsMax
  }

  /** Rejects if the address is unavailable, or if a session file has a newer format. */
  static async listen(options: AcceptorOptions): Promise<Acceptor> {
    checkSessionFiles(options.folder)
    const acceptor = new Acceptor(options)
    const { host, port } = options
    await new Promise<void>((resolve, reject) => {
      acceptor.#server.once('error', reject)
      acceptor.#server.listen({ host, port }, resolve)
    })
    return acceptor
  }

  get port(): number {
    const address = this.#server.address()
    return typeof address === 'object' && address !== null ? address.port : 0
  }

  get sessionCount(): number {
    return this.#sessions.size
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => {
      this.#server.close(() => resolve())
    })
    for (const { session } of [...this.#sessions.values()])
      session.end('The gateway is stopping. Log on again')
    for (const socket of this.#sockets) if (!socket.writableEnded) socket.destroy()
    this.#options.clock.setTimer(closeMsMax, () => this.#destroyAll())
    await closed
  }

  #destroyAll(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  #accept(socket: Socket): void {
    const { clock } = this.#options
    const reader = new FixReader()
    /** Nothing more is read while the Logon is being authenticated. */
    let open: OpenSession | undefined
    let isDeciding = false
    let garbled = 0
    const cancelTimer = clock.setTimer(logonMsMax, () => {
      if (open === undefined && !isDeciding) socket.destroy()
    })
    this.#sockets.add(socket)
    socket.setNoDelay(true)
    socket.setKeepAlive(true, keepAliveMs)
    socket.on('error', () => socket.destroy())
    socket.on('close', () => {
      cancelTimer()
      this.#sockets.delete(socket)
      open?.session.close('the connection is lost')
    })
    const early: Read[] = []
    const take = (read: Read): void => {
      if (read === 'too_large') this.#cutOff(socket, open, 'The message is too large')
      else if (read === 'garbled') {
        garbled += 1
        if (open === undefined || garbled > garbledMax)
          this.#cutOff(socket, open, 'Too many garbled messages')
      } else if (open !== undefined) open.session.take(read)
      else if (isDeciding) early.push(read)
      else {
        isDeciding = true
        socket.pause()
        void this.#logOn(read, socket).then((session) => {
          if (session === undefined) return
          open = session
          if (socket.destroyed) session.session.close('the connection is lost')
          for (const one of early.splice(0)) take(one)
          socket.resume()
        })
      }
    }
    socket.on('data', (bytes: Buffer) => {
      try {
        for (const read of reader.push(bytes)) take(read)
      } catch (error) {
        // For example, the session file could not be written. Other sessions go on.
        this.#options.logger.error('fix_session_failed', { error })
        socket.destroy()
      }
      if (open?.isFull() === true) this.#holdBack(socket, open)
    })
  }

  /** Pauses the socket until the session's order queue has capacity again. */
  #holdBack(socket: Socket, open: OpenSession): void {
    socket.pause()
    this.#options.clock.setTimer(lookAgainMs, () => {
      if (open.isFull()) this.#holdBack(socket, open)
      else socket.resume()
    })
  }

  /** Opens the session for a Logon. Resolves with `undefined` if the connection was refused. */
  async #logOn(logon: FixMessage, socket: Socket): Promise<OpenSession | undefined> {
    const { logger } = this.#options
    if (logon.type !== type.logon) {
      socket.destroy()
      return undefined
    }
    let claimed = ''
    const claim = (name: string): void => {
      if (this.#opening.has(name))
        throw new LogonRefused('Another logon to this session is in progress', 'never')
      const previous = this.#sessions.get(name)?.session
      const isContinued = (logon.number(tag.msgSeqNum) ?? 0) >= (previous?.expected ?? 0)
      if (!isContinued && !logon.isSet(tag.resetSeqNumFlag))
        throw new LogonRefused('The session is already logged on', 'never')
      this.#opening.add(name)
      claimed = name
      previous?.end('A new logon has replaced this connection')
    }
    const client = logon.get(tag.senderCompId)
    let opened: OpenSession | undefined
    const fault = (error: unknown): void => logger.error('fix_session_failed', { client, error })
    const onEnd = (reason: string): void => {
      logger.info('fix_session_over', { client, reason })
      if (opened !== undefined && this.#sessions.get(opened.name) === opened)
        this.#sessions.delete(opened.name)
      this.#options.clock.setTimer(closeMsMax, () => socket.destroy())
    }
    try {
      opened = await openSession(logon, socket, { ...this.#options, claim, fault }, onEnd)
      this.#sessions.set(opened.name, opened)
      logger.info('fix_session_open', { client })
      return opened
    } catch (error) {
      if (error instanceof LogonRefused) logger.warn('fix_logon_refused', { client, reason: error.message })
      else logger.error('fix_logon_failed', { client, error })
      this.#refuse(
        logon,
        socket,
        error instanceof LogonRefused ? error : new LogonRefused('The gateway failed to process the logon'),
      )
      return undefined
    } finally {
      this.#opening.delete(claimed)
    }
  }

  #cutOff(socket: Socket, open: OpenSession | undefined, reason: string): void {
    if (open === undefined) socket.destroy()
    else open.session.end(reason)
  }

  /** Closes the connection, with a Logout only if that cannot make the client skip a report. */
  #refuse(logon: FixMessage, socket: Socket, { explain, message }: LogonRefused): void {
    const { clock } = this.#options
    const fields = [
      [tag.msgType, type.logout],
      [tag.senderCompId, logon.get(tag.targetCompId) || 'NONE'],
      [tag.targetCompId, logon.get(tag.senderCompId) || 'NONE'],
      [tag.msgSeqNum, 1],
      [tag.sendingTime, timestamp(clock.nowMs())],
      [tag.text, message],
    ] as const
    if (explain === 'always' || (explain === 'if_first' && logon.number(tag.msgSeqNum) === 1))
      socket.write(encodeMessage(fields))
    socket.end()
    // Reading is what notices that the client has closed its side.
    socket.removeAllListeners('data').resume()
    clock.setTimer(closeMsMax, () => socket.destroy())
  }
}
