/**
 * A scriptable FIX client for tests.
 *
 * It numbers its own messages, never responds by itself, and records everything it receives. Garbled input is
 * recorded in `faults`.
 */
import { connect, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { encodeMessage, type Field, FixMessage, FixReader, timestamp } from '../message.ts'
import { tag, type } from '../tags.ts'

const patienceMs = 60_000

export interface ClientNames {
  readonly port: number
  readonly client?: string
  readonly market: string
  readonly token: string
}

/** Splits `35=D|11=ORD-1` into fields. */
export function parseFields(text: string, separator = '|'): readonly (readonly [number, string])[] {
  const fields = text.split(separator).filter((field) => field !== '')
  return fields.map((field) => [Number.parseInt(field, 10), field.slice(field.indexOf('=') + 1)])
}

export class FixClient {
  readonly #names: ClientNames
  readonly socket: Socket
  readonly got: FixMessage[] = []
  readonly faults: string[] = []
  next = 1
  isClosed = false
  nowMs = (): number => Date.now()

  constructor(names: ClientNames, next = 1, socket = connect(names.port, '127.0.0.1')) {
    this.#names = names
    this.next = next
    this.socket = socket
    const reader = new FixReader()
    this.socket.on('data', (bytes: Buffer) => {
      for (const read of reader.push(bytes))
        if (read instanceof FixMessage) this.got.push(read)
        else this.faults.push(read)
    })
    this.socket.on('error', () => undefined)
    this.socket.on('close', () => {
      this.isClosed = true
    })
  }

  /** Sends a message under the next number. */
  send(kind: string, ...fields: readonly Field[]): void {
    this.sendAs(this.next, kind, ...fields)
    this.next += 1
  }

  sendAs(number: number, kind: string, ...fields: readonly Field[]): void {
    this.socket.write(this.bytesOf(number, kind, ...fields))
  }

  bytesOf(number: number, kind: string, ...fields: readonly Field[]): Buffer {
    return encodeMessage([
      [tag.msgType, kind],
      [tag.senderCompId, this.#names.client ?? 'CLIENT'],
      [tag.targetCompId, this.#names.market],
      [tag.msgSeqNum, number],
      [tag.sendingTime, timestamp(this.nowMs())],
      ...fields,
    ])
  }

  /** Logs on and resolves with the response, which is a Logon or a Logout. */
  async logOn(...fields: readonly Field[]): Promise<FixMessage> {
    const sent = this.got.length
    this.send(
      type.logon,
      [tag.encryptMethod, 0],
      [tag.heartBtInt, 30],
      [tag.password, this.#names.token],
      ...fields,
    )
    return await this.until(() => this.got[sent], 'an answer to the logon')
  }

  order(
    id: number | string,
    side: 'buy' | 'sell',
    quantity: number,
    price: string,
    ...more: readonly Field[]
  ): void {
    this.send(
      type.newOrder,
      [tag.clOrdId, id],
      [tag.symbol, 'gold'],
      [tag.side, side === 'buy' ? 1 : 2],
      [tag.orderQty, quantity],
      [tag.ordType, 2],
      [tag.price, price],
      [tag.timeInForce, 1],
      ...more,
    )
  }

  /** Sends a message written as `35=D|11=ORD-1|…` under the next number. */
  sendText(text: string): void {
    const [[, kind] = [0, ''], ...fields] = parseFields(text)
    this.send(kind, ...fields)
  }

  /** Sends a message written as for `sendText`, and resolves with the next message that arrives. */
  async ask(text: string): Promise<FixMessage> {
    const count = this.got.length
    this.sendText(text)
    return await this.until(() => this.got[count], `a response to ${text}`)
  }

  /** The messages of one type. */
  all(kind: string): readonly FixMessage[] {
    return this.got.filter((one) => one.type === kind)
  }

  /** Summarises each execution report as ClOrdID, ExecType, OrdStatus, LeavesQty and CumQty. */
  reports(): readonly string[] {
    const fields = [tag.clOrdId, tag.execType, tag.ordStatus, tag.leavesQty, tag.cumQty]
    return this.all(type.executionReport).map((one) => fields.map((name) => one.get(name)).join(' '))
  }

  async until<T>(read: () => T | undefined | false, what: string): Promise<T> {
    const untilMs = performance.now() + patienceMs
    for (;;) {
      const found = read()
      if (found !== undefined && found !== false) return found
      if (performance.now() > untilMs)
        throw new Error(
          `${what} did not come; got ${JSON.stringify(this.got.slice(-5).map(({ fields }) => fields))}`,
        )
      await delay(5)
    }
  }

  close(): void {
    this.socket.destroy()
  }
}
