/**
 * Generates bids from any number of WebSocket bidders. Every bid is counted once, as committed, refused or
 * unanswered.
 *
 * Source: docs/reference/websocket.md.
 */
import { spreadOf } from '../report.ts'
import { readSharedClock, type TimedBid } from './delivery.ts'
import { type FrameSocket, openSocket } from './frame-socket.ts'
import type { BidOrder, BidReport, ConnectOrder } from './orders.ts'
import { tokenOf } from './token.ts'
import { until } from './until.ts'
import type { Watcher } from './watcher.ts'

/** How long to wait at the end for bids that are still in flight. */
const graceMs = 5_000
/** A socket that an overloaded server closes reconnects after a delay, and sends no bids meanwhile. */
const overloadedCode = 1013
const reconnectMs = 1_000
const firstAmount = 1_000_000
/** More than the greatest increment. */
const amountStep = 20_000
/** Refusals that still count as committed, because they only mean that two bidders raced. */
const rulings = new Set(['bid_too_low', 'already_leading'])

interface Answer {
  readonly type: string
  readonly replyTo?: number
  readonly code?: string
  readonly auctionId?: string
  readonly seq?: number
}

interface Bidder {
  /** Absent while it is closed. */
  socket: FrameSocket | undefined
  /** When each bid in flight was due, by bid number. */
  readonly waiting: Map<number, number>
}

type OnAnswer = (bidder: Bidder, waitMs: number, answer: Answer) => void

export class Bidders {
  readonly #all: Bidder[] = []
  /** The latest amount bid on each auction. */
  readonly #amounts = new Map<string, number>()
  #bidCount = 0
  #closedCount = 0
  /** Bids whose socket closed before their answer. */
  #lostCount = 0
  #onAnswer: OnAnswer = () => undefined

  async connect({ urls, operatorToken, dialect, bidders: count }: ConnectOrder): Promise<void> {
    while (this.#all.length < count) {
      const at = this.#all.length
      const url = urls[at % urls.length] as string
      const token = operatorToken === undefined ? undefined : await tokenOf(url, operatorToken, `load-${at}`)
      const bidder: Bidder = { socket: undefined, waiting: new Map() }
      const open = async (): Promise<void> => {
        bidder.socket = await openSocket(
          { url, token, dialect },
          {
            text: (bytes, from, to) => this.#answered(bidder, answerOf(bytes, from, to)),
            closed: (code) => {
              bidder.socket = undefined
              this.#closedCount += 1
              this.#lostCount += bidder.waiting.size
              bidder.waiting.clear()
              if (code === overloadedCode) openLater()
            },
          },
        )
      }
      const openLater = (): void => void setTimeout(() => open().catch(openLater), reconnectMs)
      await open()
      this.#all.push(bidder)
    }
  }

  async bid(order: BidOrder, watcher: Watcher | undefined): Promise<BidReport> {
    const tally = new Tally(watcher, order.listsBids === true)
    const closedBefore = this.#closedCount
    const cpuBefore = process.cpuUsage()
    const beganMs = performance.now()
    const { sent, lateMsMax } = await this.#send(order, tally, beganMs + order.ms)
    const seconds = (performance.now() - beganMs) / 1_000
    const { user, system } = process.cpuUsage(cpuBefore)
    return {
      seconds,
      sent,
      unanswered: await this.#rest(),
      ...tally.report(),
      closed: this.#closedCount - closedBefore,
      cpuMs: Math.round((user + system) / 1_000),
      lateMsMax: Math.round(lateMsMax),
    }
  }

  async #send({ auctionIds, count = Number.POSITIVE_INFINITY, pace }: BidOrder, tally: Tally, endMs: number) {
    let sent = 0
    let lateMsMax = 0
    const next = (bidder: Bidder, dueMs: number): void => {
      if (bidder.socket === undefined || sent === count) return
      this.#bid(bidder, auctionIds[sent % auctionIds.length] as string, dueMs)
      sent += 1
    }
    const first = this.#all.slice(0, 'inFlight' in pace ? pace.inFlight : 0)
    const isTogether = 'inFlight' in pace && pace.isTogether === true
    let answered = 0
    const follow = (bidder: Bidder, nowMs: number): void => {
      answered = (answered + 1) % first.length
      if (!isTogether) next(bidder, nowMs)
      else if (answered === 0) for (const one of first) next(one, nowMs)
    }
    this.#onAnswer = (bidder, waitMs, answer) => {
      const nowMs = performance.now()
      if (nowMs > endMs) return
      tally.add(answer, waitMs, nowMs)
      if (first.length > 0) follow(bidder, nowMs)
    }
    if ('inFlight' in pace) {
      if (pace.inFlight > this.#all.length) throw new Error('fewer bidders than bids in flight')
      for (const bidder of first) next(bidder, performance.now())
      await until(() => sent === count || performance.now() >= endMs)
    } else {
      const beganMs = performance.now()
      let turn = 0
      await until(() => {
        const nowMs = performance.now()
        const due = Math.ceil(((Math.min(nowMs, endMs) - beganMs) * pace.perSecond) / 1_000)
        for (; turn < due; turn++) {
          const dueMs = beganMs + (1_000 * turn) / pace.perSecond
          lateMsMax = Math.max(lateMsMax, nowMs - dueMs)
          next(this.#all[turn % this.#all.length] as Bidder, dueMs)
        }
        return nowMs >= endMs
      })
    }
    return { sent, lateMsMax }
  }

  /** Waits for the bids in flight, and returns how many got no response. */
  async #rest(): Promise<number> {
    const underWay = (): number => this.#all.reduce((sum, { waiting }) => sum + waiting.size, 0)
    const endMs = performance.now() + graceMs
    await until(() => underWay() === 0 || performance.now() >= endMs)
    const unanswered = underWay() + this.#lostCount
    this.#lostCount = 0
    for (const { waiting } of this.#all) waiting.clear()
    return unanswered
  }

  #bid({ socket, waiting }: Bidder, auctionId: string, dueMs: number): void {
    const amount = (this.#amounts.get(auctionId) ?? firstAmount) + amountStep
    this.#amounts.set(auctionId, amount)
    const id = ++this.#bidCount
    waiting.set(id, dueMs)
    socket?.send(
      `{"type":"place_bid","id":${id},"auctionId":"${auctionId}","amount":${amount},"requestId":"load-${id}"}`,
    )
  }

  #answered(bidder: Bidder, answer: Answer): void {
    const { replyTo } = answer
    const dueMs = replyTo === undefined ? undefined : bidder.waiting.get(replyTo)
    if (replyTo === undefined || dueMs === undefined) return
    bidder.waiting.delete(replyTo)
    this.#onAnswer(bidder, performance.now() - dueMs, answer)
  }
}

const errorHead = Buffer.from('{"type":"error","replyTo":')
const overloadedTail = Buffer.from(',"code":"overloaded"')

/**
 * Has a fast path for refusals, because an overloaded server sends more of them than this process could parse
 * as JSON.
 */
function answerOf(bytes: Buffer, from: number, to: number): Answer {
  if (holds(bytes, from, errorHead)) {
    let at = from + errorHead.length
    let replyTo = 0
    for (; at < to && bytes[at] !== overloadedTail[0]; at++)
      replyTo = 10 * replyTo + (bytes[at] as number) - 0x30
    if (holds(bytes, at, overloadedTail)) return { type: 'error', replyTo, code: 'overloaded' }
  }
  return JSON.parse(bytes.toString('utf8', from, to))
}

function holds(bytes: Buffer, from: number, part: Buffer): boolean {
  for (let at = 0; at < part.length; at++) if (bytes[from + at] !== part[at]) return false
  return true
}

/** Counts the responses during one round of bidding. */
class Tally {
  readonly #watcher: Watcher | undefined
  readonly #waits: number[] = []
  readonly #refusalWaits: number[] = []
  readonly #refused: Record<string, number> = {}
  readonly #sentBids: TimedBid[] | undefined
  #accepted = 0
  #silenceMsMax = 0
  #latestMs = performance.now()

  constructor(watcher: Watcher | undefined, listsBids: boolean) {
    this.#sentBids = listsBids ? [] : undefined
    this.#watcher = watcher
    watcher?.begin()
  }

  add({ type, code = type, auctionId, seq }: Answer, waitMs: number, nowMs: number): void {
    this.#silenceMsMax = Math.max(this.#silenceMsMax, nowMs - this.#latestMs)
    this.#latestMs = nowMs
    const isAccepted = type === 'bid_accepted'
    if (isAccepted) {
      this.#accepted += 1
      this.#sentBids?.push([seq as number, readSharedClock() - waitMs])
      this.#watcher?.answered(`${auctionId} ${seq}`, nowMs)
    }
    if (isAccepted || rulings.has(code)) this.#waits.push(waitMs)
    else {
      this.#refused[code] = (this.#refused[code] ?? 0) + 1
      this.#refusalWaits.push(waitMs)
    }
  }

  report(): Omit<BidReport, 'seconds' | 'sent' | 'unanswered' | 'closed' | 'cpuMs' | 'lateMsMax'> {
    return {
      committed: this.#waits.length,
      accepted: this.#accepted,
      sentBids: this.#sentBids ?? [],
      waits: spreadOf(this.#waits),
      silenceMsMax: Math.round(this.#silenceMsMax),
      seen: spreadOf(this.#watcher?.lags ?? []),
      refused: this.#refused,
      refusalWaits: spreadOf(this.#refusalWaits),
    }
  }
}
