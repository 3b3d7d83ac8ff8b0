/**
 * Replays what one bidder's client does on its sockets, as another bidder on the same lots, a fixed time later.
 *
 * The client needs more CPU than the server does, and a process with thousands of them stalls for a second at a time. So
 * few bidders run it, and each has several copies, which parse almost nothing. bench/room/replay.ts does the same for pages.
 */
import { RawSocket } from './raw-socket.ts'

/** The client starts a further attempt when its socket has not opened after this long. */
const headStartMs = 2_000
const typeStart = '{"type":"'.length
const quote = '"'.charCodeAt(0)

/** What all bidders of one process count together. */
export interface Counts {
  attempts: number
  refused: number
}

/** One socket of a copy. Its methods take effect after the copy's delay. */
export interface CopiedLine {
  send(frame: string): void
  close(): void
}

export class SeatCopy {
  /** When all of its lots were up to date again. */
  currentMs: number | undefined
  subscribedCount = 0
  answeredBidCount = 0
  readonly #token: string
  readonly #delayMs: number
  readonly #counts: Counts
  #line: CopiedLine | undefined

  constructor(token: string, delayMs: number, counts: Counts) {
    this.#token = token
    this.#delayMs = delayMs
    this.#counts = counts
  }

  /** A copy places its own bids, because the original's amount would be too low. */
  bid(auctionId: string, amount: number): void {
    const requestId = `copy-${amount}`
    this.#line?.send(JSON.stringify({ type: 'place_bid', id: amount, auctionId, amount, requestId }))
  }

  open(url: URL): CopiedLine {
    const { promise: greeted, resolve: greet } = Promise.withResolvers<void>()
    const opened = new Promise<RawSocket | undefined>((resolve) => {
      this.#later(() => resolve(this.#connect(url, greet)))
    })

    // The original sends nothing before `hello`, but its own `hello` may have come sooner.
    this.#line = {
      send: (frame) => this.#later(() => greeted.then(async () => (await opened)?.send(frame))),
      close: () => this.#later(async () => (await opened)?.close()),
    }
    return this.#line
  }

  async #connect(url: URL, greet: () => void): Promise<RawSocket | undefined> {
    const text = (bytes: Buffer, from: number): void => {
      const type = bytes.toString('latin1', from + typeStart, bytes.indexOf(quote, from + typeStart))
      if (type === 'hello') greet()
      else this.#note(type)
    }

    const beganMs = performance.now()
    this.#counts.attempts += 1
    const socket = await RawSocket.open(url, this.#token, { text, closed: () => {} }).catch(() => undefined)

    // A copy makes no further attempt of its own, but counts the one that the client would have made.
    if (socket === undefined || performance.now() - beganMs > headStartMs) this.#counts.attempts += 1
    return socket
  }

  #note(type: string): void {
    if (type === 'all_resumed') this.currentMs = performance.now()
    else if (type === 'subscribed') this.subscribedCount += 1
    else if (type === 'bid_accepted' || type === 'bid_rejected') this.answeredBidCount += 1
    else if (type === 'error') this.#counts.refused += 1
  }

  #later(work: () => unknown): void {
    setTimeout(work, this.#delayMs)
  }
}
