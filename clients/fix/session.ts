/**
 * The FIX session layer for one connection: sequence numbers, gaps, heartbeats and session-level rejects.
 *
 *   message ──header checks──► sequence check ──► validation ──► session message, or trader.ts
 *                                  └── too high: held until the gap is filled
 *
 * Each client message is processed once, in sequence. A message counts as received only when it has an outcome, so after a lost
 * connection the client is asked for the others again. Source: FIX 4.4 specification, volume 2, "Session protocol"; docs/guides/fix.md;
 * spec FIX5 to FIX7.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import { type Account, NumbersLost } from './account.ts'
import { type Field, type FixMessage, fixVersion, readTimestamp } from './message.ts'
import type { Sender } from './sender.ts'
import type { SessionStore } from './store.ts'
import { tag, type } from './tags.ts'
import { isTimely, type Violation, validate, violations } from './validation.ts'

export interface SessionParts {
  readonly clock: Clock
  readonly store: SessionStore
  readonly sender: Sender
  readonly account: Account
  /** The SenderCompID and TargetCompID that every client message must have. */
  readonly client: string
  readonly marketId: string
  /** The heartbeat interval. 0 turns heartbeats off. */
  readonly heartbeatMs: number
  /** Handles an application message. Returns `false` if its type is not supported. */
  readonly onMessage: (message: FixMessage, number: number) => boolean
  /** The lowest sequence number of a message that has no outcome yet. */
  readonly unfinished: () => number | undefined
  /** The sequence numbers restart at 1, so those of unfinished messages no longer apply. */
  readonly onReset: () => void
  readonly onEnd: (reason: string) => void
}

/** A ResendRequest is repeated if the client makes no progress on the gap for this long. */
const askAgainMs = 10_000
/** Messages held behind a gap. Further ones are dropped and requested again later. */
const heldMax = 1_000
/** Heartbeat intervals of silence before a TestRequest, and before the disconnect. */
const silence = { testRequest: 1.2, disconnect: 2.4 }
const unsupportedMessageType = 3
/** Pairs of OnBehalfOf and DeliverTo tags (CompID, SubID, LocationID). A reject swaps them. */
const routingTags = [
  [115, 128],
  [116, 129],
  [144, 145],
] as const

export const tooLowText = (expected: number, received: number): string =>
  `MsgSeqNum too low, expecting ${expected} but received ${received}`

export class FixSession {
  readonly #parts: SessionParts
  #expected: number
  /** Messages that arrived ahead of a gap. `undefined` marks a message that was already handled. */
  readonly #held = new Map<number, FixMessage | undefined>()
  /** The latest gap: its first number, the highest number seen behind it, and when it last made progress. */
  #gap = { from: 0, to: -1, progressMs: 0 }
  #heardMs: number
  #isTestRequestOpen = false
  #isOver = false
  /** The client may be missing reports, and has not yet had the chance to ask for them. */
  #mayMissReports: boolean
  #resends: Promise<void> = Promise.resolve()
  #resendCount = 0
  #isLoggingOut = false
  #cancelTimer = (): void => undefined

  constructor(parts: SessionParts) {
    this.#parts = parts
    this.#expected = parts.store.incoming
    this.#heardMs = parts.clock.monotonicMs()
    this.#mayMissReports = parts.account.hasUnconfirmedReports
  }

  /** The next sequence number expected from the client. */
  get expected(): number {
    return this.#expected
  }

  /** Answers the Logon that opened this connection. */
  start(logon: FixMessage): void {
    this.#answerLogon(logon)
    const number = logon.number(tag.msgSeqNum) ?? 0
    if (number >= this.#expected) this.#sequence(undefined, number)
    if (this.#parts.heartbeatMs > 0) this.#tick()
  }

  /** Sends a message that is not the report of an account event. */
  send(...fields: readonly Field[]): void {
    const { account, sender } = this.#parts
    if (!this.#isOver) sender.own(account.numbers, fields)
  }

  take(message: FixMessage): void {
    if (this.#isOver || this.#isLoggingOut) return
    const { account, clock, store } = this.#parts
    this.#heardMs = clock.monotonicMs()
    this.#isTestRequestOpen = false
    // A client with a gap sends its ResendRequest before anything else.
    this.#mayMissReports = false
    if (message.type !== type.resendRequest && this.#resendCount === 0)
      store.noteConfirmed(account.numbers.next)
    const number = message.number(tag.msgSeqNum)
    if (number === undefined) this.end('MsgSeqNum (34) is missing or is not a number')
    else if (this.#checkHeader(message, number)) this.#route(message, number)
  }

  /** Records which messages have an outcome, so that they are not requested again. */
  noteDone(): void {
    const { store, unfinished } = this.#parts
    if (!this.#isOver) store.noteIncoming(unfinished() ?? this.#expected)
  }

  /**
   * Sends a Logout with the reason and closes the connection.
   *
   * QuickFIX adds one to its expected number for every Logout, whatever number the Logout has. If it has a gap at that moment, it
   * skips the first missing message for good. A client that may have a gap is therefore disconnected without a Logout.
   */
  end(reason: string): void {
    if (!this.#mayMissReports && this.#resendCount === 0)
      this.send([tag.msgType, type.logout], [tag.text, reason])
    this.close(reason)
  }

  /** Closes the connection without a Logout. */
  close(reason: string): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#cancelTimer()
    this.#parts.sender.end()
    this.#parts.onEnd(reason)
  }

  /** Ends the session and returns `false` if the version, a CompID or a time is wrong. Missing fields are left to `validate`. */
  #checkHeader(message: FixMessage, number: number): boolean {
    const { client, clock, marketId } = this.#parts
    const sentMs = readTimestamp(message.get(tag.sendingTime) ?? '')
    const firstSentMs = readTimestamp(message.get(tag.origSendingTime) ?? '')
    const differs = (name: number, wanted: string): boolean => (message.get(name) || wanted) !== wanted
    let reason: string
    if (message.version !== fixVersion) reason = 'Incorrect BeginString'
    else if (differs(tag.senderCompId, client) || differs(tag.targetCompId, marketId)) {
      this.#reject(message, violations.compId)
      reason = `SenderCompID must be ${client} and TargetCompID must be ${marketId}`
    } else if (sentMs !== undefined && !isTimely(sentMs, clock.nowMs())) {
      this.#reject(message, violations.sendingTime)
      reason = "SendingTime is more than two minutes from the gateway's clock"
    } else if (message.isSet(tag.possDupFlag) && isLater(firstSentMs, sentMs)) {
      this.#reject(message, violations.sendingTime)
      reason = 'OrigSendingTime is later than SendingTime'
    } else return true
    this.#count(number)
    this.end(reason)
    return false
  }

  /** Some session messages take effect whatever their sequence number is. All others wait for their turn. */
  #route(message: FixMessage, number: number): void {
    const isReset = message.type === type.sequenceReset && !message.isSet(tag.gapFillFlag)
    const isRestart = message.type === type.logon && message.isSet(tag.resetSeqNumFlag)
    const isImmediate =
      isReset || isRestart || message.type === type.logout || message.type === type.resendRequest
    const violation = isImmediate ? validate(message) : undefined
    if (violation !== undefined) {
      this.#reject(message, violation)
      if (number >= this.#expected && !isReset) this.#sequence(undefined, number)
    } else if (isReset) {
      this.#skipTo(message)
      this.#drain()
    } else if (isRestart) this.#restart(message, number)
    else if (message.type === type.logout) this.#answerLogout(number)
    else if (message.type === type.resendRequest) {
      // If both sides have a gap and each waited for the other to fill it, neither ever would.
      this.#resend(message)
      if (number >= this.#expected) this.#sequence(undefined, number)
    } else if (number < this.#expected) this.#takeOld(message, number)
    else this.#sequence(message, number)
  }

  #takeOld(message: FixMessage, number: number): void {
    const isGapFill = message.type === type.sequenceReset
    if (!message.isSet(tag.possDupFlag)) this.end(tooLowText(this.#expected, number))
    else if (number >= this.#gap.from && number <= this.#gap.to) {
      // The answer to a ResendRequest overlaps the held messages, and its last gap fill may reach beyond them.
      if (isGapFill) this.#expected = Math.max(this.#expected, message.number(tag.newSeqNo) ?? 0)
      this.#drain()
    } else if (!isGapFill && message.get(tag.origSendingTime) === undefined)
      this.#reject(message, { ...violations.missingTag, tag: tag.origSendingTime })
  }

  /** Processes a message whose number is the expected one, or holds it and requests the gap before it. */
  #sequence(message: FixMessage | undefined, number: number): void {
    if (number === this.#expected || this.#held.size < heldMax) this.#held.set(number, message)
    const nowMs = this.#parts.clock.monotonicMs()
    if (number === this.#expected) {
      this.#gap.progressMs = nowMs
      this.#drain()
    } else if (this.#expected <= this.#gap.to && nowMs - this.#gap.progressMs < askAgainMs)
      this.#gap.to = Math.max(this.#gap.to, number)
    else {
      this.#gap = { from: this.#expected, to: number, progressMs: nowMs }
      this.send([tag.msgType, type.resendRequest], [tag.beginSeqNo, this.#expected], [tag.endSeqNo, 0])
    }
  }

  #drain(): void {
    while (this.#held.has(this.#expected) && !this.#isOver) {
      const number = this.#expected++
      const message = this.#held.get(number)
      this.#held.delete(number)
      if (message !== undefined) this.#act(message, number)
    }
    for (const number of this.#held.keys()) if (number < this.#expected) this.#held.delete(number)
    this.noteDone()
  }

  #act(message: FixMessage, number: number): void {
    const violation = validate(message)
    if (violation !== undefined) {
      this.#reject(message, violation)
      return
    }
    switch (message.type) {
      case type.logon:
      case type.heartbeat:
      case type.reject:
      // Answering a reject with another reject could go on forever.
      case type.businessReject:
        return
      case type.testRequest:
        this.send([tag.msgType, type.heartbeat], [tag.testReqId, message.get(tag.testReqId) ?? ''])
        return
      case type.sequenceReset:
        this.#skipTo(message)
        return
      default:
        if (this.#parts.onMessage(message, number)) return
        this.send(
          [tag.msgType, type.businessReject],
          ...reverseRoute(message),
          [tag.refSeqNum, number],
          [tag.text, 'Unsupported Message Type'],
          [tag.refMsgType, message.type],
          [tag.businessRejectReason, unsupportedMessageType],
        )
    }
  }

  #reject(message: FixMessage, violation: Violation): void {
    this.send(
      [tag.msgType, type.reject],
      ...reverseRoute(message),
      [tag.refSeqNum, message.number(tag.msgSeqNum) ?? 0],
      [tag.text, violation.text],
      ...(violation.tag === undefined ? [] : [[tag.refTagId, violation.tag] as const]),
      ...(message.type === '' ? [] : [[tag.refMsgType, message.type] as const]),
      [tag.sessionRejectReason, violation.reason],
    )
  }

  /** Counts the last message of a connection, if it is in sequence. */
  #count(number: number): void {
    if (number === this.#expected) this.#expected += 1
    this.noteDone()
  }

  #answerLogon(logon: FixMessage): void {
    this.send(
      [tag.msgType, type.logon],
      [tag.encryptMethod, 0],
      [tag.heartBtInt, this.#parts.heartbeatMs / 1_000],
      ...(logon.isSet(tag.resetSeqNumFlag) ? [[tag.resetSeqNumFlag, 'Y'] as const] : []),
    )
  }

  /** Confirms a Logout, after any resend that is in progress. */
  #answerLogout(number: number): void {
    this.#count(number)
    this.#isLoggingOut = true
    void this.#resends.then(() => {
      this.send([tag.msgType, type.logout])
      this.close('The client logged out')
    })
  }

  /** A Logon with ResetSeqNumFlag=Y on an open connection restarts both sequences at 1. */
  #restart(logon: FixMessage, number: number): void {
    if (number !== 1) {
      this.end('MsgSeqNum must be 1 when ResetSeqNumFlag is Y')
      return
    }
    this.#parts.account.restartNumbers()
    this.#parts.onReset()
    this.#held.clear()
    this.#gap = { from: 0, to: -1, progressMs: 0 }
    this.#expected = 1
    this.#count(number)
    this.#answerLogon(logon)
  }

  #skipTo(message: FixMessage): void {
    const to = message.number(tag.newSeqNo) ?? 0
    if (to >= this.#expected) this.#expected = to
    else this.#reject(message, outOfRange(tag.newSeqNo, `NewSeqNo must be ${this.#expected} or more`))
  }

  /** Resends run one at a time, so that reports stay in order. */
  #resend(message: FixMessage): void {
    const { account, sender } = this.#parts
    const { numbers } = account
    const from = message.number(tag.beginSeqNo) ?? 0
    const to = message.number(tag.endSeqNo) ?? 0
    const last = numbers.next - 1
    if (from < 1 || from > last || (to !== 0 && to < from)) {
      const text = `BeginSeqNo must be 1 to ${last}, and EndSeqNo must be 0 or at least BeginSeqNo`
      this.#reject(message, outOfRange(tag.beginSeqNo, text))
      return
    }
    const isWanted = (): boolean => !this.#isOver && account.numbers === numbers
    this.#resendCount += 1
    this.#resends = this.#resends.then(async () => {
      try {
        if (isWanted()) await account.resend(sender, from, to === 0 ? last : Math.min(to, last), isWanted)
      } catch (error) {
        // If only a reset can help, the Logout cannot make the client skip anything.
        if (error instanceof NumbersLost && error.isFinal)
          this.send([tag.msgType, type.logout], [tag.text, error.message])
        this.close(`The resend failed: ${error instanceof Error ? error.message : error}`)
      }
      this.#resendCount -= 1
    })
  }

  #tick(): void {
    const { clock, heartbeatMs, sender } = this.#parts
    const nowMs = clock.monotonicMs()
    const testMs = this.#heardMs + silence.testRequest * heartbeatMs
    if (nowMs >= this.#heardMs + silence.disconnect * heartbeatMs && this.#isTestRequestOpen) {
      this.close('The client did not answer a TestRequest')
      return
    }
    if (!this.#isTestRequestOpen) {
      if (nowMs >= testMs) {
        this.#isTestRequestOpen = true
        this.send([tag.msgType, type.testRequest], [tag.testReqId, 'TEST'])
      } else if (nowMs >= sender.sentMs + heartbeatMs) this.send([tag.msgType, type.heartbeat])
    }
    const dueMs = this.#isTestRequestOpen
      ? nowMs + heartbeatMs / 5
      : Math.min(testMs, sender.sentMs + heartbeatMs)
    this.#cancelTimer = clock.setTimer(Math.max(1, dueMs - nowMs), () => this.#tick())
  }
}

const outOfRange = (name: number, text: string): Violation => ({ ...violations.wrongValue, tag: name, text })

/** Compares whole seconds, because engines may write the two times with different precision. */
const isLater = (oneMs: number | undefined, otherMs: number | undefined): boolean =>
  oneMs !== undefined && otherMs !== undefined && Math.floor(oneMs / 1_000) > Math.floor(otherMs / 1_000)

/** The routing fields that take a reject back to the third party on whose behalf the message was sent. */
function reverseRoute(message: FixMessage): readonly Field[] {
  const copy = (from: number, to: number): readonly Field[] => {
    const value = message.get(from)
    return value ? [[to, value]] : []
  }
  return routingTags.flatMap(([onBehalfOf, deliverTo]) => [
    ...copy(onBehalfOf, deliverTo),
    ...copy(deliverTo, onBehalfOf),
  ])
}
