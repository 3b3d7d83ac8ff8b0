/**
 * Authenticates a Logon and assembles its session.
 *
 * The token in Password decides who trades. The session file is named after the token's subject, so no client can continue
 * another trader's session. Source: docs/guides/fix.md, "Log on"; spec FIX1.
 */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { InvariantError } from '../../lib/runtime/assert.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { clientSessions, lastProgramSession } from '../../protocol/exchange/client-sessions.ts'
import type { AccountBody } from '../../protocol/exchange/exchange-answers.ts'
import { isId } from '../../protocol/ids.ts'
import { ClientError, ProblemError, type Transport } from '../core/index.ts'
import { Account, NumbersLost, resetAdvice } from './account.ts'
import { MarketBookCache, openHouse } from './house.ts'
import { type FixMessage, fixVersion, readTimestamp } from './message.ts'
import type { Addresses, ByteSocket } from './sender.ts'
import { Sender } from './sender.ts'
import { FixSession, tooLowText } from './session.ts'
import { SessionStore } from './store.ts'
import { tag } from './tags.ts'
import { Trader } from './trader.ts'
import { isTimely, validate } from './validation.ts'

export interface LogonContext {
  readonly clock: Clock
  readonly transport: Transport
  readonly urls: readonly [string, ...string[]]
  /** The directory of the session files. */
  readonly folder: string
  /** Takes the session over from its previous connection, if any. Throws LogonRefused if that connection must stay. */
  readonly claim: (name: string) => void
  /** Reports an internal error that ended a session. */
  readonly fault: (error: unknown) => void
}

export interface OpenSession {
  readonly name: string
  readonly session: FixSession
  /** Whether so many orders are queued that the socket should not be read. */
  readonly isFull: () => boolean
}

/**
 * When the client gets a Logout with the reason. That Logout is outside the session's sequence, but QuickFIX counts it, and would
 * skip the next message that it has not received yet. That is harmless before the first message (`if_first`), because message 1 is
 * our Logon, and when the session can only continue with a reset (`always`).
 */
type Explain = 'if_first' | 'always' | 'never'

export class LogonRefused extends Error {
  readonly code = 'logon_refused'
  readonly retryable = false
  readonly explain: Explain

  constructor(message: string, explain: Explain = 'if_first') {
    super(message)
    this.explain = explain
  }
}

/** The longest heartbeat interval. A Logon that asks for more gets a Logout. */
const heartbeatSecondsMax = 3_600
/** Orders of one client that wait for the server. At the limit, the gateway stops reading from that client. */
const waitingMax = 1_000

/** Reads the session's parameters from a Logon. Throws LogonRefused. */
function readLogon(logon: FixMessage, nowMs: number) {
  const refuse = (text: string): never => {
    throw new LogonRefused(text)
  }
  const client = logon.get(tag.senderCompId) ?? ''
  const marketId = logon.get(tag.targetCompId) ?? ''
  const sub = logon.get(tag.senderSubId)
  const seconds = logon.number(tag.heartBtInt) ?? -1
  const token = logon.get(tag.password) ?? ''
  const violation = validate(logon)
  if (logon.version !== fixVersion) throw new LogonRefused(`BeginString must be ${fixVersion}`, 'never')
  if (violation !== undefined) refuse(`${violation.text}: ${violation.tag}`)
  if (!isTimely(readTimestamp(logon.get(tag.sendingTime) ?? '') ?? 0, nowMs))
    throw new LogonRefused("SendingTime is more than two minutes from the gateway's clock", 'never')
  if (logon.isSet(tag.resetSeqNumFlag) && logon.number(tag.msgSeqNum) !== 1)
    throw new LogonRefused('MsgSeqNum must be 1 when ResetSeqNumFlag is Y', 'always')
  if (logon.number(tag.msgSeqNum) === 0) refuse('MsgSeqNum must be 1 or more')
  if (client === '' || client.length > 128) refuse('SenderCompID must have 1 to 128 characters')
  if (!isId(marketId)) refuse('TargetCompID must be the id of a market')
  if (sub !== undefined && !(/^\d{1,2}$/.test(sub) && Number(sub) <= lastProgramSession))
    refuse(`SenderSubID must be 0 to ${lastProgramSession}, or absent`)
  if (seconds < 0 || seconds > heartbeatSecondsMax) refuse(`HeartBtInt must be 0 to ${heartbeatSecondsMax}`)
  if ((logon.get(tag.encryptMethod) ?? '0') !== '0') refuse('EncryptMethod must be 0')
  if (token === '') refuse('Password (554) must be a Martillo token')
  return { client, marketId, sub, seconds, token, isReset: logon.isSet(tag.resetSeqNumFlag) }
}

function buildAddresses(marketId: string, client: string, sub: string | undefined): Addresses {
  return [
    [tag.senderCompId, marketId],
    [tag.targetCompId, client],
    ...(sub === undefined ? [] : ([[tag.targetSubId, sub]] as const)),
  ]
}

interface SessionPlace {
  readonly number: number
  readonly name: string
  /** The session's file. */
  readonly path: string
}

/** A client that names no session gets that of FIX, unless its orders and sequence numbers are already in session 0. */
function locateSession(
  folder: string,
  owner: AccountBody,
  client: string,
  sub: string | undefined,
): SessionPlace {
  function locate(number: number): SessionPlace {
    const name = [owner.marketId, owner.subject, number, client].join('\n')
    return { number, name, path: join(folder, `${createHash('sha256').update(name).digest('hex')}.log`) }
  }
  if (sub !== undefined) return locate(Number(sub))

  const own = locate(clientSessions.fix)
  return [own, locate(0)].find(({ path }) => existsSync(path)) ?? own
}

/** Rejects with LogonRefused. `onEnd` is called when the session ends. */
export async function openSession(
  logon: FixMessage,
  socket: ByteSocket,
  context: LogonContext,
  onEnd: (reason: string) => void,
): Promise<OpenSession> {
  const { claim, clock, fault, folder, transport, urls } = context
  const { client, isReset, marketId, seconds, sub, token } = readLogon(logon, clock.nowMs())
  const house = openHouse(urls, token, clock, transport)
  let store: SessionStore | undefined
  try {
    const owner = await house.http.account(marketId, { limit: 1 })
    const books = new MarketBookCache(house.http, clock, marketId)
    await books.load()
    const { name, number, path } = locateSession(folder, owner, client, sub)
    claim(name)
    const file = new SessionStore(path)
    store = file
    // A client that names no session may have traded in session 0, and lost that file.
    const hasTraded = usedTo(owner, number) > 0 || (sub === undefined && usedTo(owner, 0) > 0)
    const tooLow = checkNumber(logon, file, hasTraded)
    const addresses = buildAddresses(marketId, client, sub)
    const sender = new Sender(socket, file, addresses, clock, fault)
    const quoteOf = (bookId: string): string => {
      const book = books.get(bookId)
      if (book === undefined) throw new NumbersLost('The market has a new book. Log on again')
      return book.quote
    }
    const end = (reason: string): void => session.end(reason)
    const account = await Account.open(
      {
        house,
        store: file,
        clock,
        onEnd: end,
        seq: owner.seq,
        reports: { marketId, session: number, log: file.log, quoteOf },
        onReport: (at, fields) => sender.event(at, fields),
      },
      isReset,
    )
    const trader = new Trader({
      account,
      books,
      clock,
      house,
      marketId,
      session: number,
      store: file,
      usedTo: usedTo(owner, number),
      hasRoom: () => sender.hasRoom,
      nowMs: () => clock.nowMs(),
      send: (...fields) => session.send(...fields),
      onDone: () => session.noteDone(),
      onFault(error) {
        const isOfHouse = error instanceof ClientError || error instanceof ProblemError
        if (!isOfHouse) fault(error)
        end(
          isOfHouse
            ? `The exchange is not responding: ${error.message}`
            : 'The gateway failed to process a message',
        )
      },
    })
    const session: FixSession = new FixSession({
      account,
      client,
      clock,
      marketId,
      sender,
      store: file,
      heartbeatMs: seconds * 1_000,
      onMessage: (message, at) => trader.take(message, at),
      unfinished: () => trader.orders.oldest,
      onReset: () => trader.orders.forgetNumbers(),
      onEnd(reason) {
        trader.end()
        house.session.close()
        file.close()
        onEnd(reason)
      },
    })
    if (tooLow !== undefined) {
      // The session sends this Logout, so it has a sequence number of its own.
      session.end(tooLow)
      throw new LogonRefused(tooLow, 'never')
    }
    session.start(logon)
    account.follow()
    // The token has expired or was revoked.
    house.session.on('state', ({ name: state, reason }) => {
      if (state === 'closed') end(`The exchange closed the connection: ${reason}`)
    })
    return { name, session, isFull: () => trader.orders.length > waitingMax }
  } catch (error) {
    store?.close()
    house.session.close()
    throw refusalOf(error)
  }
}

/** Throws LogonRefused, or returns the text for a number that is too low and that the session itself must answer. */
function checkNumber(logon: FixMessage, store: SessionStore, hasTraded: boolean): string | undefined {
  const received = logon.number(tag.msgSeqNum) ?? 0
  // Without its file, a session that has traded cannot tell which reports the client has, or which resent orders are repeats.
  if (store.last === undefined && received !== 1 && hasTraded)
    throw new LogonRefused(`This gateway has no sequence numbers for the session. ${resetAdvice}`, 'always')
  if (received >= store.incoming || logon.isSet(tag.resetSeqNumFlag) || logon.isSet(tag.possDupFlag))
    return undefined
  const text = tooLowText(store.incoming, received)
  if (received === 1) throw new LogonRefused(text)
  return text
}

const usedTo = ({ numbers }: AccountBody, session: number): number => numbers[session] ?? 0

function refusalOf(error: unknown): unknown {
  if (error instanceof LogonRefused || error instanceof InvariantError) return error
  if (error instanceof NumbersLost)
    return new LogonRefused(error.message, error.isFinal ? 'always' : 'if_first')
  if (error instanceof ProblemError || error instanceof ClientError) return new LogonRefused(error.message)
  return error
}
