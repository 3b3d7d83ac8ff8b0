/**
 * A WebSocket client that costs little: a bench measures the server.
 *
 * Text messages only. Its mask is zero, which leaves the bytes as they are; the frames of a turn leave in one system call.
 * Invariant: each message arrives once and whole, however TCP cuts the bytes. Source: RFC 6455, sections 4.1 and 5.2.
 */
import { randomBytes } from 'node:crypto'
import { type IncomingMessage, request } from 'node:http'
import type { Socket } from 'node:net'

const opcodes = { text: 1, close: 8, ping: 9, pong: 10 } as const
const final = 0x80
const masked = 0x80
const length16 = 126
const length64 = 127

export interface RawSocketEvents {
  /** A text message: `bytes` from `from` to `to`, which are its own until this returns. Who only counts decodes nothing. */
  readonly text: (bytes: Buffer, from: number, to: number) => void
  /** The other side has closed: with the code of its close frame, 1006 without one. */
  readonly closed: (code: number) => void
}

export class RawSocket {
  /** Sockets with frames of this turn. */
  static readonly #due: RawSocket[] = []
  readonly #socket: Socket
  readonly #events: RawSocketEvents
  #rest: Buffer
  #unsent = ''
  #closeCode = 1006

  /** Rejects where the server does not agree to a WebSocket. Without a token it is a stranger's. */
  static async open(url: URL, token: string | undefined, events: RawSocketEvents): Promise<RawSocket> {
    return await new Promise((resolve, reject) => {
      const upgrade = request(url, {
        headers: {
          Connection: 'Upgrade',
          Upgrade: 'websocket',
          'Sec-WebSocket-Version': '13',
          'Sec-WebSocket-Key': randomBytes(16).toString('base64'),
          'Sec-WebSocket-Protocol': 'martillo.v1.json',
          ...(token !== undefined && { Authorization: `Bearer ${token}` }),
        },
      })
      upgrade.on('upgrade', (_: IncomingMessage, socket: Socket, head: Buffer) =>
        resolve(new RawSocket(socket, head, events)),
      )
      upgrade.on('response', ({ statusCode }) =>
        reject(new Error(`the upgrade was answered by ${statusCode}`)),
      )
      upgrade.on('error', reject)
      upgrade.end()
    })
  }

  private constructor(socket: Socket, head: Buffer, events: RawSocketEvents) {
    this.#socket = socket
    this.#events = events
    this.#rest = head
    socket.setNoDelay(true)
    socket.on('data', (chunk: Buffer) => this.#read(chunk))
    // The close says all that is to be known.
    socket.on('error', () => undefined)
    socket.on('close', () => events.closed(this.#closeCode))
    // Its opener has to know it first.
    if (head.length > 0) setImmediate(() => this.#read(Buffer.alloc(0)))
  }

  /** Bytes that wait because the server does not read. */
  get bufferedBytes(): number {
    return this.#socket.writableLength
  }

  /** `message`: ASCII, shorter than 64 KiB. */
  send(message: string): void {
    this.#write(opcodes.text, message)
  }

  close(): void {
    this.#socket.destroy()
  }

  /** `payload`: one byte a character. */
  #write(opcode: number, payload: string): void {
    if (this.#unsent === '' && RawSocket.#due.push(this) === 1) process.nextTick(RawSocket.#flushAll)
    const { length } = payload
    const head =
      length < length16
        ? String.fromCharCode(final | opcode, masked | length, 0, 0, 0, 0)
        : String.fromCharCode(final | opcode, masked | length16, length >> 8, length & 0xff, 0, 0, 0, 0)
    this.#unsent += head + payload
  }

  static #flushAll(): void {
    for (const one of RawSocket.#due.splice(0)) {
      one.#socket.write(one.#unsent, 'latin1')
      one.#unsent = ''
    }
  }

  #read(chunk: Buffer): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    let at = 0
    for (;;) {
      const [payloadAt, end] = boundsOf(bytes, at)
      if (end > bytes.length) break
      this.#take((bytes[at] as number) & 0x0f, bytes, payloadAt, end)
      at = end
    }
    this.#rest = bytes.subarray(at)
  }

  #take(opcode: number, bytes: Buffer, from: number, to: number): void {
    if (opcode === opcodes.text) this.#events.text(bytes, from, to)
    else if (opcode === opcodes.ping) this.#write(opcodes.pong, bytes.toString('latin1', from, to))
    else if (opcode === opcodes.close && to - from >= 2) this.#closeCode = bytes.readUInt16BE(from)
  }
}

/** Where the payload of the frame at `at` begins and ends; an end beyond the bytes where they are not all here. */
function boundsOf(bytes: Buffer, at: number): readonly [from: number, to: number] {
  const missing = [0, Number.POSITIVE_INFINITY] as const
  if (bytes.length < at + 2) return missing
  const length = (bytes[at + 1] as number) & 0x7f
  if (length < length16) return [at + 2, at + 2 + length]
  const head = length === length64 ? 10 : 4
  if (bytes.length < at + head) return missing
  const long = length === length64 ? Number(bytes.readBigUInt64BE(at + 2)) : bytes.readUInt16BE(at + 2)
  return [at + head, at + head + long]
}
