/**
 * Sends a session's messages, batching those of one event-loop iteration.
 *
 * The data that determines a sequence number is written to the session file before the message is sent. A
 * client that does not read is disconnected, and can request the missed messages later.
 * Source: docs/guides/fix.md, "Sequence numbers"; spec FIX4, FIX8.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import { encodeMessage, type Field, timestamp } from './message.ts'
import type { Numbers } from './numbers.ts'
import type { SessionStore } from './store.ts'
import { tag, type } from './tags.ts'

/** The part of a `node:net` or `node:tls` socket that the sender uses. */
export interface ByteSocket {
  write(bytes: Uint8Array): boolean
  end(): void
  destroy(): void
  readonly writableLength: number
}

/** The header fields that identify both sides (CompIDs and SubID), as the gateway sends them. */
export type Addresses = readonly Field[]

/** Unread bytes after which a client's connection is cut. Nothing is lost: the client can ask for a resend. */
const unreadBytesMax = 4 * 1024 * 1024

const resentTypes: readonly unknown[] = [
  type.reject,
  type.executionReport,
  type.orderCancelReject,
  type.massCancelReport,
  type.businessReject,
  type.marketDataReject,
]

/** The outcome of a request must reach the client. Market data and order status go stale, so they are not resent. */
const isWorthResending = (fields: readonly Field[]): boolean =>
  resentTypes.includes(fields[0]?.[1]) &&
  !fields.some(([name, value]) => name === tag.execType && value === 'I')

export class Sender {
  readonly #socket: ByteSocket
  readonly #clock: Clock
  readonly #addresses: Addresses
  readonly #store: SessionStore
  readonly #onFault: (error: unknown) => void
  #waiting: Buffer[] = []
  #isOver = false
  /** When the last message was sent, in monotonic ms. */
  sentMs: number

  /** `onFault` is called if the session file cannot be written, after the connection was closed. */
  constructor(
    socket: ByteSocket,
    store: SessionStore,
    addresses: Addresses,
    clock: Clock,
    onFault: (error: unknown) => void,
  ) {
    this.#socket = socket
    this.#onFault = onFault
    this.#store = store
    this.#addresses = addresses
    this.#clock = clock
    this.sentMs = clock.monotonicMs()
  }

  get hasRoom(): boolean {
    return this.#socket.writableLength < unreadBytesMax / 8
  }

  /** Sends a message that reports no account event. `fields` must start with MsgType. */
  own(numbers: Numbers, fields: readonly Field[]): void {
    const number = numbers.own()
    this.#store.noteOwn(number)
    if (isWorthResending(fields)) this.#store.noteSent({ number, time: this.#now(), fields })
    this.#put(number, fields)
  }

  /** Sends the report of an account event. */
  event(number: number, fields: readonly Field[]): void {
    this.#put(number, fields)
  }

  /** Resends a message with PossDupFlag set. */
  again(number: number, fields: readonly Field[], time?: string): void {
    const original = time ?? fields.find(([name]) => name === tag.transactTime)?.[1] ?? this.#now()
    this.#put(number, fields, [
      [tag.possDupFlag, 'Y'],
      [tag.origSendingTime, original],
    ])
  }

  /** Resends the gateway's own messages from `from` up to, but not including, `to`. Those that were not kept are gap-filled. */
  ownAgain(from: number, to: number): void {
    if (from >= to) return
    let next = from
    for (const { fields, number, time } of this.#store.sent) {
      if (number < from || number >= to) continue
      if (number > next) this.#gapFill(next, number)
      this.again(number, fields, time)
      next = number + 1
    }
    if (next < to) this.#gapFill(next, to)
  }

  #gapFill(number: number, to: number): void {
    const fields: readonly Field[] = [
      [tag.msgType, type.sequenceReset],
      [tag.gapFillFlag, 'Y'],
      [tag.newSeqNo, to],
    ]
    this.#put(number, fields, [
      [tag.possDupFlag, 'Y'],
      [tag.origSendingTime, this.#now()],
    ])
  }

  /** Flushes the pending messages and closes the socket. */
  end(): void {
    this.#flush()
    this.#isOver = true
    this.#socket.end()
  }

  #now(): string {
    return timestamp(this.#clock.nowMs())
  }

  #put(number: number, [kind, ...fields]: readonly Field[], flags: readonly Field[] = []): void {
    const header: readonly Field[] = [
      kind as Field,
      ...this.#addresses,
      [tag.msgSeqNum, number],
      [tag.sendingTime, this.#now()],
      ...flags,
    ]
    this.sentMs = this.#clock.monotonicMs()
    if (this.#waiting.push(encodeMessage([...header, ...fields])) === 1) setImmediate(() => this.#flush())
  }

  #flush(): void {
    if (this.#waiting.length === 0 || this.#isOver) return
    const bytes = Buffer.concat(this.#waiting)
    this.#waiting = []
    try {
      this.#store.flush()
    } catch (error) {
      this.#isOver = true
      this.#socket.destroy()
      this.#onFault(error)
      return
    }
    this.#socket.write(bytes)
    if (this.#socket.writableLength > unreadBytesMax) this.#socket.destroy()
  }
}
