/**
 * A minimal WebSocket client, cheap enough that benchmarks measure the server and not the client.
 *
 * It handles only text messages. Its mask is zero, so payloads are sent unchanged, and the frames of one
 * event-loop iteration are written in one system call. Source: RFC 6455, sections 4.1 and 5.2.
 */
import { randomBytes } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import { connect as connectTls, createSecureContext } from 'node:tls'
import { once } from 'es-toolkit'

const opcodes = { text: 1, close: 8, ping: 9, pong: 10 } as const
const handshakeKey = randomBytes(16).toString('base64')
const final = 0x80
const masked = 0x80
const length16 = 126
const length64 = 127
/** All sockets read into this buffer, which costs much less than a stream with a buffer for each read. */
const readBuffer = Buffer.alloc(64 * 1024)
/** Node would otherwise build one for each socket. */
const shareTlsContext = once(() => createSecureContext())
const noBytes = Buffer.alloc(0)

export interface RawSocketEvents {
  /**
   * Receives a text message as a range of `bytes`, valid only during the call. Callers that only count need
   * not decode it.
   */
  readonly text: (bytes: Buffer, from: number, to: number) => void
  /** Called for each read from the connection, before its messages. */
  readonly read?: () => void
  /** Called with the peer's close code, or 1006 if there was no close frame. */
  readonly closed: (code: number) => void
}

export class RawSocket {
  /** Sockets with frames to write in this event-loop iteration. */
  static readonly #due: RawSocket[] = []
  readonly #socket: Socket
  readonly #events: RawSocketEvents
  #rest: Buffer
  #unsent = ''
  #closeCode = 1006

  /** Rejects if the server refuses the upgrade. Without a token, the client is anonymous. */
  static async open(url: URL, token: string | undefined, events: RawSocketEvents): Promise<RawSocket> {
    return await new Promise((resolve, reject) => {
      let opened: RawSocket | undefined
      const callback = (length: number): boolean => {
        const chunk = readBuffer.subarray(0, length)
        if (opened === undefined) read(chunk)
        else opened.#read(chunk)
        return true
      }
      // Node's HTTP client would spend more on the handshake than the server does.
      const options = {
        port: Number(url.port),
        host: url.hostname,
        onread: { buffer: readBuffer, callback },
      }
      const socket = ['https:', 'wss:'].includes(url.protocol)
        ? connectTls({ secureContext: shareTlsContext(), ...options })
        : connect(options)
      const closed = (): void => reject(new Error('the connection closed before the upgrade'))
      let received = Buffer.alloc(0)
      const read = (chunk: Buffer): void => {
        received = Buffer.concat([received, chunk])
        const end = received.indexOf('\r\n\r\n')
        if (end < 0) return
        socket.off('close', closed)
        const [, status] = received.toString('latin1', 0, end).split(' ', 2)
        if (status === '101') {
          opened = new RawSocket(socket, received.subarray(end + 4), events)
          resolve(opened)
        } else socket.destroy(new Error(`the upgrade was answered by ${status}`))
      }
      socket.on('error', reject).on('close', closed)
      const lines = [
        `GET ${url.pathname}${url.search} HTTP/1.1`,
        `Host: ${url.host}`,
        'Connection: Upgrade',
        'Upgrade: websocket',
        'Sec-WebSocket-Version: 13',
        `Sec-WebSocket-Key: ${handshakeKey}`,
        'Sec-WebSocket-Protocol: martillo.v1.json',
        ...(token === undefined ? [] : [`Authorization: Bearer ${token}`]),
      ]
      socket.write(`${lines.join('\r\n')}\r\n\r\n`)
    })
  }

  private constructor(socket: Socket, head: Buffer, events: RawSocketEvents) {
    this.#socket = socket
    this.#events = events
    this.#rest = head
    socket.setNoDelay(true)
    // The close event that follows reports the failure.
    socket.on('error', () => undefined)
    socket.on('close', () => events.closed(this.#closeCode))
    // Deferred, so that the caller has the socket before its first message.
    if (head.length > 0) setImmediate(() => this.#read(noBytes))
  }

  /** Bytes that are buffered because the server is not reading. */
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

  /** `payload` has one byte per character. */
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
    this.#events.read?.()
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    let at = 0
    for (;;) {
      const [payloadAt, end] = boundsOf(bytes, at)
      if (end > bytes.length) break
      this.#take((bytes[at] as number) & 0x0f, bytes, payloadAt, end)
      at = end
    }
    this.#rest = at === bytes.length ? noBytes : Buffer.from(bytes.subarray(at))
  }

  #take(opcode: number, bytes: Buffer, from: number, to: number): void {
    if (opcode === opcodes.text) this.#events.text(bytes, from, to)
    else if (opcode === opcodes.ping) this.#write(opcodes.pong, bytes.toString('latin1', from, to))
    else if (opcode === opcodes.close && to - from >= 2) this.#closeCode = bytes.readUInt16BE(from)
  }
}

/**
 * Returns the payload range of the frame at `at`. If the frame is incomplete, the end is beyond the buffer.
 */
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
