/**
 * Replays what one guest sends, as another guest on other lots, a fixed time later.
 *
 * The pages' code needs more CPU than the server does, so one process cannot run it for a full room. A few of the
 * guests run it, and each is copied by several replayers, which parse almost nothing. Copy `n` bids on the `n`th part of
 * the catalogue, so every lot has the same history as its original, and the same requests fit it.
 */
import { cardsMax, readLotRanges, writeLotRanges } from '../../protocol/auctions/lot-ranges.ts'
import { RawSocket } from '../load/raw-socket.ts'
import { countWrite, type RequestInit, SocketReadCounter, sendCounted, tally } from './traffic.ts'

export interface Account {
  readonly id: string
  readonly token: string
}

export interface ReplayOptions {
  readonly url: string
  readonly saleId: string
  readonly original: Account
  readonly own: Account
  /** Added to every lot number, except those of the first screen, which all guests see. */
  readonly shift: number
  readonly delayMs: number
}

const hello = Buffer.from('{"type":"hello"')
const bidResponse = Buffer.from('{"type":"bid_')
const publicBid = Buffer.from('{"type":"bid_placed"')
const rejection = Buffer.from('{"type":"bid_rejected"')
const outbid = Buffer.from('{"type":"outbid"')
const readResponses = ['read_result', 'error'].map((type) => Buffer.from(`{"type":"${type}"`))
/** The most frequent frame, which names no guest and no lot. */
const probe = '{"type":"sync_time"'
const invoiceId = /(\/invoices\/|"invoice\/)[^/?"]+/
/** The usual size of a WebSocket frame's header. */
const frameHeadBytes = 4
/** Enough for a response's type, id and status. */
const responseHeadBytes = 64

/** Compares from the end, where types differ, and allocates nothing, because it runs for every frame. */
function beginsWith(bytes: Buffer, from: number, start: Buffer): boolean {
  for (let at = start.length - 1; at >= 0; at--) if (bytes[from + at] !== start[at]) return false
  return true
}

let pendingCount = 0

/** Whether every replayer has the responses to its requests and bids. */
export const areReplayersIdle = (): boolean => pendingCount === 0

export class Replayer {
  readonly #options: ReplayOptions
  readonly #lotId: RegExp
  #socket: Promise<RawSocket | undefined> | undefined
  #helloMs = 0
  /** When each unanswered bid was due. */
  readonly #bidsDueMs: number[] = []
  readonly #reads = new SocketReadCounter((step) => {
    pendingCount += step
  })
  readonly #outbidSeqs = new Map<string, number>()
  #invoiceId: Promise<string | undefined> | undefined

  constructor(options: ReplayOptions) {
    this.#options = options
    this.#lotId = new RegExp(`(${options.saleId}(?::|%3A))(\\d+)`, 'g')
  }

  open(): void {
    this.#later(async () => {
      const { own, url } = this.#options
      const events = {
        text: this.#received,
        read: countWrite,
        closed: (): void => {
          pendingCount -= this.#bidsDueMs.splice(0).length
          this.#reads.noteClosed()
        },
      }
      void this.#socket?.then((earlier) => earlier?.close())
      this.#socket = RawSocket.open(new URL('/ws', url), own.token, events).catch(() => undefined)
      await this.#socket
    })
  }

  send(frame: string): void {
    this.#later(async (dueMs) => {
      const socket = await this.#socket
      const text = await this.#rewrite(frame)
      if (socket === undefined || text === undefined) return
      if (text.includes('"place_bid"')) {
        this.#bidsDueMs.push(dueMs)
        pendingCount += 1
      }
      this.#reads.noteSent(text)
      tally.framesIn += 1
      socket.send(text)
    })
  }

  request(url: string, init: RequestInit): void {
    this.#later(async () => {
      const own = await this.#rewrite(url)
      if (own === undefined) return
      const headers = { ...init.headers, authorization: `Bearer ${this.#options.own.token}` }
      // `sendCounted` counts failures.
      const response = sendCounted(own, { ...init, headers }).catch(() => undefined)
      if (/\/buyers\/[^/]+\/invoices/.test(own))
        this.#invoiceId = response.then((one) => one && JSON.parse(one.text()).invoices?.[0]?.id)
      await response
    })
  }

  #later(work: (dueMs: number) => Promise<void>): void {
    const dueMs = performance.now() + this.#options.delayMs
    setTimeout(async () => {
      pendingCount += 1
      tally.lateMs.push(performance.now() - dueMs)
      await work(dueMs)
      pendingCount -= 1
    }, this.#options.delayMs)
  }

  /** Returns `undefined` if the text names an invoice, and this guest has none. */
  async #rewrite(text: string): Promise<string | undefined> {
    if (text.startsWith(probe)) return text

    const { original, own, shift } = this.#options
    const move = (lot: string): string => (Number(lot) > cardsMax ? String(Number(lot) + shift) : lot)
    const moved = text
      .replaceAll(original.id, own.id)
      .replace(this.#lotId, (_, sale: string, lot: string) => sale + move(lot))
      .replace(
        /([?&]lots=)([^&"]+)/g,
        (_, name: string, ranges: string) =>
          name + writeLotRanges((readLotRanges(decodeURIComponent(ranges), cardsMax) ?? []).map(move)),
      )
    if (!invoiceId.test(moved)) return moved
    const id = await this.#invoiceId
    return id && moved.replace(invoiceId, (_, start: string) => start + id)
  }

  /** A watch that resumes gets its events again, so only the first arrival counts. */
  #timeOutbid(frame: string): void {
    const { auctionId, seq, serverTime } = JSON.parse(frame)
    if (seq <= (this.#outbidSeqs.get(auctionId) ?? 0)) return
    this.#outbidSeqs.set(auctionId, seq)
    tally.outbidsMs.push(Date.now() - serverTime)
  }

  readonly #received = (bytes: Buffer, from: number, to: number): void => {
    tally.bytes += frameHeadBytes + to - from
    tally.framesOut += 1
    if (beginsWith(bytes, from, hello)) this.#helloMs = performance.now()
    if (beginsWith(bytes, from, outbid)) this.#timeOutbid(bytes.toString('latin1', from, to))
    if (this.#reads.isWaiting && readResponses.some((start) => beginsWith(bytes, from, start)))
      this.#reads.noteReceived(bytes.toString('latin1', from, from + responseHeadBytes))
    if (this.#bidsDueMs.length === 0) return
    if (!beginsWith(bytes, from, bidResponse) || beginsWith(bytes, from, publicBid)) return

    const dueMs = this.#bidsDueMs.shift() as number
    tally.bidsMs.push(performance.now() - dueMs)
    if (dueMs < this.#helloMs) tally.bidsBeforeHello += 1
    if (beginsWith(bytes, from, rejection)) tally.rejectedBids += 1
    pendingCount -= 1
  }
}
