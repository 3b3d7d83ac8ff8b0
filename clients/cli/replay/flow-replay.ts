/**
 * Sends a recorded order flow to an order book on the server.
 *
 * Buy and sell orders use separate accounts, so that no account trades with itself. Consecutive messages on
 * the same side are sent as one batch. Each batch waits for the response to the previous one, so the server
 * applies the messages in their recorded order. Source: docs/guides/exchange.md, "Replay";
 * docs/internals/spec.md BOOK8, ORDER7.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { BookEvent, SingleRequest } from '../../../protocol/exchange/exchange.ts'
import type { BatchAnswers } from '../../../protocol/exchange/exchange-answers.ts'
import { ordersPerBatchMax } from '../../../protocol/limits.ts'
import type { HouseHttp, Session } from '../../core/index.ts'
import { CliFailure, exitCodes } from '../failure.ts'
import { FlowReport, type Named } from './flow-report.ts'
import type { Flow, FlowMessage } from './order-flow.ts'

type Side = 'buy' | 'sell'

interface Trader {
  readonly session: Session
  /** The highest order number that this trader has already used. */
  readonly usedTo: number
}

export interface ReplayOptions {
  readonly bookId: string
  readonly http: HouseHttp
  /** The accounts that buy and sell. */
  readonly traders: Readonly<Record<Side, Trader>>
  /** The maximum number of messages per second. */
  readonly speed: number
  readonly signal: AbortSignal
  readonly onSent: (count: number) => void
}

interface Known extends Named {
  readonly number: number
}

/** A batch of consecutive requests on one side, with the flow messages that they came from. */
interface Run {
  readonly side: Side
  readonly parts: { readonly seq: number; readonly message: FlowMessage; readonly named: Named | undefined }[]
  readonly requests: SingleRequest[]
}

/** The report is brought up to date after this many messages, which limits the events held in memory. */
const messagesPerReport = 20_000
/** No order has this number. */
const nowhere = Number.MAX_SAFE_INTEGER

export class FlowReplay {
  readonly #options: ReplayOptions
  readonly report = new FlowReport()
  /** The latest order for each order id in the flow. */
  readonly #known = new Map<number, Known>()
  readonly #numbers: Record<Side, number>
  /** The `seq` of the last book event received. */
  #seenSeq = 0
  #sent = 0
  #run: Run | undefined

  constructor(options: ReplayOptions) {
    this.#options = options
    const { buy, sell } = options.traders
    this.#numbers = { buy: buy.usedTo, sell: sell.usedTo }
  }

  /** Resolves with the number of messages sent, which is all of them unless the replay was stopped. */
  async play(flow: Flow): Promise<number> {
    const { bookId, http, signal, speed, traders } = this.#options
    const { session } = traders.buy
    this.#seenSeq = (await http.book(bookId, 0)).seq
    await new Promise<void>((resolve, reject) => {
      session.follow(`book/${bookId}`, (event) => {
        if (event.type === 'following') resolve()
        else if (event.type === 'refused')
          reject(new CliFailure(exitCodes.refused, `refused: ${event.message}`))
        else if (event.type === 'event') this.#see(event.event as BookEvent)
      })
      session.opened().catch(reject)
    })
    const beganMs = performance.now()
    let settled = 0
    for (let seq = 0; seq < flow.length && !signal.aborted; seq++) {
      await this.#take(seq, flow.at(seq))
      const aheadMs = (seq * 1_000) / speed - (performance.now() - beganMs)
      if (aheadMs > 1) await this.#flush()
      if (aheadMs > 1) await delay(aheadMs)
      if (seq - settled < messagesPerReport) continue
      settled = seq
      await this.#settle()
    }
    await this.#settle()
    return this.#sent
  }

  async #take(seq: number, message: FlowMessage): Promise<void> {
    const known = message.type === 'new' ? undefined : this.#known.get(message.id)
    const side = (known ?? message).isBuy ? 'buy' : 'sell'
    if (message.type === 'modify') {
      await this.#modify(seq, message, known, side)
      return
    }
    if (this.#run?.side !== side || this.#run.requests.length >= ordersPerBatchMax) await this.#flush()
    this.#run ??= { side, parts: [], requests: [] }
    const { parts, requests } = this.#run
    if (message.type === 'cancel') {
      parts.push({ seq, message, named: known })
      requests.push({ type: 'cancel_order', number: known?.number ?? nowhere })
    } else {
      const request = this.#place(message, side)
      parts.push({ seq, message, named: this.#known.get(message.id) })
      requests.push(request)
    }
  }

  /**
   * Modifies an order by cancelling it and placing it again, so it loses its time priority. A finished order
   * is not placed again.
   */
  async #modify(seq: number, message: FlowMessage, known: Known | undefined, side: Side): Promise<void> {
    await this.#flush()
    const [out] = await this.#send(side, [{ type: 'cancel_order', number: known?.number ?? nowhere }])
    this.#count(1)
    if (out === undefined || !('count' in out) || known === undefined) {
      this.report.take({ seq, message })
      return
    }
    const request = this.#place({ ...message, isBuy: known.isBuy, isIoc: false }, side)
    const [answer] = await this.#send(side, [request])
    this.report.take({ seq, message, placed: placedBy(answer, this.#known.get(message.id) as Known) })
  }

  #place({ id, isBuy, isIoc, price, quantity }: FlowMessage, side: Side): SingleRequest {
    const number = ++this.#numbers[side]
    this.#known.set(id, { id, isBuy, price, number })
    return { type: 'place_order', number, side, quantity, price, timeInForce: isIoc ? 'ioc' : 'gtc' }
  }

  async #flush(): Promise<void> {
    const run = this.#run
    this.#run = undefined
    if (run === undefined) return
    const answers = await this.#send(run.side, run.requests)
    for (const [at, { message, named, seq }] of run.parts.entries()) {
      const answer = answers[at]
      if (message.type === 'new') this.report.take({ seq, message, placed: placedBy(answer, named as Named) })
      else if (answer !== undefined && 'count' in answer && named !== undefined)
        this.report.take({ seq, message, cancelled: named })
      else this.report.take({ seq, message })
    }
    this.#count(run.parts.length)
  }

  async #send(side: Side, requests: SingleRequest[]): Promise<BatchAnswers> {
    const { bookId, traders } = this.#options
    const { session } = traders[side]
    const outcome = await session.trade({ type: 'batch_orders', bookId, session: 0, requests })
    if (outcome.type === 'orders_batched') return outcome.answers
    const code = outcome.type === 'order_rejected' ? outcome.code : outcome.type
    throw new CliFailure(exitCodes.refused, `refused: ${code}`, { code })
  }

  #count(messages: number): void {
    this.#sent += messages
    this.#options.onSent(this.#sent)
  }

  #see(event: BookEvent): void {
    this.#seenSeq = event.seq
    this.report.see(event)
  }

  /** Waits for the events of everything sent so far, and adds them to the report. */
  async #settle(): Promise<void> {
    await this.#flush()
    const { bookId, http, signal } = this.#options
    const { seq } = await http.book(bookId, 0)
    while (this.#seenSeq < seq && !signal.aborted) await delay(5)
    this.report.settle()
  }
}

/** Throws `CliFailure` if the server refused the order. */
function placedBy(answer: BatchAnswers[number] | undefined, named: Named) {
  if (answer !== undefined && 'orderId' in answer)
    return { ...named, orderId: answer.orderId, left: answer.left }
  const code = answer !== undefined && 'code' in answer ? answer.code : 'none'
  throw new CliFailure(exitCodes.refused, `the server refused order ${named.id} of the flow: ${code}`, {
    code,
  })
}
