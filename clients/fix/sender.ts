/**
 * Sends the messages of a session, those of one turn together.
 *
 * Invariant: what the numbers of a message follow from is in the file before the message leaves. A client that does not read is
 * cut off, and loses nothing: it asks for what it missed. Source: docs/guides/fix.md, "Sequence numbers"; spec FIX4, FIX8.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import { encodeMessage, type Field, timestamp } from './message.ts'
import type { Numbers } from './numbers.ts'
import type { SessionStore } from './store.ts'
import { tag, type } from './tags.ts'

/** What `node:net` and `node:tls` give. */
export interface ByteSocket {
  write(bytes: Uint8Array): boolean
  end(): void
  destroy(): void
  readonly writableLength: number
}

/** The fields by which both sides know each other, as this side sends them. */
export type Addresses = readonly Field[]

/** Of a client that does not read. */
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
  /** Monotonic ms. */
  sentMs: number

  /** `onFault`: the numbers cannot be kept, so the connection was cut. */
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

  /** A message of the session's own. `fields` begin with its type. */
  own(numbers: Numbers, fields: readonly Field[]): void {
    const number = numbers.own()
    this.#store.noteOwn(number)
    if (isWorthResending(fields)) this.#store.noteSent({ number, time: this.#now(), fields })
    this.#put(number, fields)
  }

  /** The report of an event. */
  event(number: number, fields: readonly Field[]): void {
    this.#put(number, fields)
  }

  /** A report that was sent before, or would have been. */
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

  /** Sends what waits, and nothing more. */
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
