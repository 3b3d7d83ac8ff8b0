/**
 * Sends a session's orders to the exchange, in order.
 *
 *   waiting ──up to 100 consecutive requests for one book──► the client's session ──outcomes──► the next requests
 *
 * The client's session keeps them in order through refusals and reconnections.
 * Reports come from the account stream; this file answers only requests that leave no event there. A ClOrdID is written to the
 * session file before its order is sent. Source: docs/guides/fix.md, "Orders"; spec ORDER1, CLIENT27, FIX2, FIX5.
 */

import type { BatchedRequest } from '../../protocol/exchange/exchange.ts'
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import { ordersPerBatchMax } from '../../protocol/limits.ts'
import { ClientError } from '../core/index.ts'
import type { Account } from './account.ts'
import type { House, MarketBookCache } from './house.ts'
import { type Field, type FixMessage, readWholeNumber } from './message.ts'
import { cancelReject, orderReject, titleOf } from './reports.ts'
import { type Rejection, readOrder, readReplacement, readSide } from './requests.ts'
import type { SessionStore } from './store.ts'
import { ordRejReason, tag, type } from './tags.ts'

export interface OrderQueueParts {
  readonly house: House
  readonly books: MarketBookCache
  readonly store: SessionStore
  readonly account: Account
  readonly marketId: string
  readonly session: number
  /** The highest order number that the session has used so far. */
  readonly usedTo: number
  readonly nowMs: () => number
  readonly send: (...fields: readonly Field[]) => void
  /** Called when queued messages have their outcome. */
  readonly onDone: () => void
  /** Called if the server did not respond, or on an internal error. */
  readonly onFault: (error: unknown) => void
}

interface Waiting {
  readonly message: FixMessage
  /** The message's MsgSeqNum, or `undefined` if the sequence was reset since. */
  number: number | undefined
}

interface Prepared {
  readonly message: FixMessage
  readonly request: BatchedRequest
  /** A cancel request whose ClOrdID was not recorded for its order before. */
  readonly isNewCancel?: boolean
}

/** Length of a ClOrdID. A request with a longer one is rejected. */
const clOrdIdLengthMax = 128
const dayMs = 86_400_000
const unknownOrder: Rejection = {
  reason: ordRejReason.unknownOrder,
  text: 'OrigClOrdID (41) does not match any order',
}
const idOf = (message: FixMessage): string => message.get(tag.clOrdId) ?? 'NONE'
const isResent = (message: FixMessage): boolean =>
  message.isSet(tag.possDupFlag) || message.isSet(tag.possResend)
/** Refusals that leave no event in the account. */
const unrecorded = new Set([
  'book_not_found',
  'account_not_found',
  'stale_epoch',
  'not_a_bidder',
  'duplicate_request_differs',
])
const rejectReasons: Readonly<Record<string, number>> = {
  order_not_found: ordRejReason.unknownOrder,
  duplicate_request_differs: ordRejReason.duplicate,
}

export class OrderQueue {
  readonly #parts: OrderQueueParts
  readonly #waiting: Waiting[] = []
  #isBusy = false
  #isOver = false
  #usedTo: number
  /** The highest order number read on this connection. Resent orders also arrive in ascending order. */
  #readTo = 0

  constructor(parts: OrderQueueParts) {
    this.#parts = parts
    this.#usedTo = parts.usedTo
  }

  get length(): number {
    return this.#waiting.length
  }

  /** The number of the oldest message that is not finished. */
  get oldest(): number | undefined {
    return this.#waiting.find(({ number }) => number !== undefined)?.number
  }

  /** After a sequence reset the waiting requests are still sent, but the client can no longer be asked for them. */
  forgetNumbers(): void {
    for (const one of this.#waiting) one.number = undefined
  }

  add(message: FixMessage, number: number): void {
    this.#waiting.push({ message, number })
    if (this.#isBusy) return
    this.#isBusy = true
    // Wait one event-loop iteration, so that orders that arrive together share a batch.
    setImmediate(() => void this.#work())
  }

  end(): void {
    this.#isOver = true
  }

  async #work(): Promise<void> {
    try {
      while (this.#waiting.length > 0 && !this.#isOver) {
        const count = await this.#next()
        this.#waiting.splice(0, count)
        if (!this.#isOver) this.#parts.onDone()
      }
    } catch (error) {
      if (!this.#isOver) this.#parts.onFault(error)
    }
    this.#isBusy = false
  }

  /** Processes the oldest messages and resolves with their count. Rejects if the server does not respond. */
  async #next(): Promise<number> {
    const { message } = this.#waiting[0] as Waiting
    if (message.type === type.massCancelRequest) {
      await this.#cancelAll(message)
      return 1
    }
    const symbol = message.get(tag.symbol)
    const book = await this.#parts.books.find(symbol)
    if (this.#isOver) return 1
    if (book === undefined) {
      this.#refuse(message, {
        reason: ordRejReason.unknownSymbol,
        text: 'Symbol (55) is not traded in this market',
      })
      return 1
    }
    const others = this.#waiting.findIndex(
      (one) => one.message.type === type.massCancelRequest || one.message.get(tag.symbol) !== symbol,
    )
    const together = this.#waiting.slice(0, Math.min(ordersPerBatchMax, others === -1 ? this.length : others))
    const prepared = together.flatMap((one) => this.#prepare(one.message, book) ?? [])
    if (prepared.length > 0) await this.#send(book.id, prepared)
    return together.length
  }

  /** Returns `undefined` if there is nothing to send, because the request was rejected or is a repeat. */
  #prepare(message: FixMessage, book: BookBody): Prepared | undefined {
    const prepared =
      idOf(message).length > clOrdIdLengthMax
        ? {
            reason: ordRejReason.other,
            text: `ClOrdID (11) must have at most ${clOrdIdLengthMax} characters`,
          }
        : message.type === type.cancelRequest
          ? this.#prepareCancel(message)
          : this.#prepareNumbered(message, book)
    if (prepared === undefined || 'request' in prepared) return prepared
    this.#refuse(message, prepared)
    return undefined
  }

  #prepareCancel(message: FixMessage): Prepared | Rejection | undefined {
    const { account, store } = this.#parts
    const number = store.log.orderOf(message.get(tag.origClOrdId) ?? '')
    if (number === undefined) return unknownOrder
    const earlier = store.log.cancelsOf(number)
    const isNewCancel = !earlier.includes(idOf(message))
    if (isResent(message) && !isNewCancel && account.reports.get(number) === undefined) return undefined
    if (isNewCancel) store.noteCancels(number, [...earlier, idOf(message)])
    return { message, request: { type: 'cancel_order', number }, isNewCancel }
  }

  /** Prepares a new order or a replacement. Each needs an order number that is higher than all before it. */
  #prepareNumbered(message: FixMessage, book: BookBody): Prepared | Rejection | undefined {
    const { account, nowMs, store } = this.#parts
    const id = idOf(message)
    const day = Math.floor(nowMs() / dayMs)
    this.#usedTo = Math.max(this.#usedTo, account.reports.highest)
    const known = !isResent(message) && this.#isReusable(id, day) ? undefined : store.log.numberOf(id)
    const number = known ?? Math.max(this.#usedTo, store.log.highest) + 1
    if (isResent(message) && number <= this.#readTo) return undefined
    const isUsed = number <= this.#usedTo
    if (isUsed && !isResent(message)) {
      const rule =
        readWholeNumber(id) === number
          ? `A numeric ClOrdID (11) must be higher than ${this.#usedTo}`
          : 'ClOrdID (11) was already used'
      return { reason: ordRejReason.duplicate, text: rule }
    }
    if (!Number.isSafeInteger(number))
      return {
        reason: ordRejReason.other,
        text: 'This session has run out of order numbers. Log on with another SenderSubID',
      }

    let request: BatchedRequest
    if (message.type === type.newOrder) {
      const read = readOrder(message, book)
      if ('reason' in read) return read
      const { terms, ...amounts } = read
      const { ordType: _, ...rules } = terms
      request = { type: 'place_order', number, ...rules, ...amounts }
      if (!isUsed) store.noteRequest({ number, id, day, terms })
    } else {
      const order = store.log.orderOf(message.get(tag.origClOrdId) ?? '')
      if (order === undefined) return unknownOrder
      const side = account.reports.get(order)?.side
      const read = readReplacement(message, book, store.log.get(order)?.terms ?? { ...(side && { side }) })
      if ('reason' in read) return read
      request = { type: 'replace_order', number, order, ...read }
      if (!isUsed) store.noteRequest({ number, id, day, replaces: order })
    }
    this.#readTo = number
    this.#usedTo = Math.max(this.#usedTo, number)
    return { message, request }
  }

  /** FIX requires a ClOrdID to be unique only within a trading day, and for as long as its order is open. */
  #isReusable(id: string, today: number): boolean {
    const { account, store } = this.#parts
    const earlier = store.log.get(store.log.numberOf(id) ?? 0)
    if (earlier === undefined || readWholeNumber(id) === earlier.number) return false
    return (
      (earlier.day ?? today) < today && account.reports.get(earlier.replaces ?? earlier.number) === undefined
    )
  }

  async #send(bookId: string, prepared: readonly Prepared[]): Promise<void> {
    const { account, house, session, store } = this.#parts
    store.log.trim(() => new Set(account.reports.orders.flatMap(({ name, number }) => [name, number])))
    // A ClOrdID that is not the order number exists nowhere else. If it were lost, a resent order would be placed twice.
    const isMapped = ({ message, request }: Prepared): boolean =>
      request.type !== 'cancel_order' && idOf(message) !== String(request.number)
    if (prepared.some(isMapped)) store.sync()
    else store.flush()

    // All are handed over together, so that the session can put them into as few frames as the server takes.
    const sent = prepared.map(({ request }) => house.session.trade({ ...request, bookId, session }))
    for (const [at, result] of (await Promise.allSettled(sent)).entries()) {
      const one = prepared[at] as Prepared
      if (result.status === 'rejected') this.#failed(one, result.reason)
      else if (result.value.type === 'order_rejected') this.#refused(one, result.value.code)
      else if (one.request.type === 'replace_order') this.#noteAccepted(one.request.number)
    }
  }

  /** Throws the error again, unless the server has responded. */
  #failed({ message }: Prepared, error: unknown): void {
    if (!(error instanceof ClientError) || error.frameCode === undefined) throw error
    // A malformed request is rejected, because the client would otherwise resend it forever. An old one is reported from the stream.
    if (error.code === 'frame_refused')
      this.#refuse(message, { reason: ordRejReason.other, text: error.message })
  }

  /** Records the order's current ClOrdID, which the account cannot supply after a sequence reset. */
  #noteAccepted(number: number): void {
    const { store } = this.#parts
    const request = store.log.get(number)
    if (request !== undefined) store.noteRequest({ ...request, isAccepted: true })
  }

  #refused({ isNewCancel, message, request }: Prepared, code: string): void {
    const { store } = this.#parts
    if (request.type !== 'cancel_order' && !unrecorded.has(code)) return
    if (isNewCancel)
      store.noteCancels(
        request.number,
        store.log.cancelsOf(request.number).filter((id) => id !== idOf(message)),
      )
    const reason = rejectReasons[code] ?? ordRejReason.other
    this.#refuse(message, { reason, text: titleOf(code) })
  }

  /** Rejects a request that leaves no event in the account. */
  #refuse(message: FixMessage, { reason, text }: Rejection): void {
    const { account, marketId, nowMs, send, store } = this.#parts
    const id = idOf(message)
    const isAboutThis = ([name, value]: Field): boolean => name === tag.clOrdId && value === id
    // The client has the first reject, or gets it with its next ResendRequest.
    if (isResent(message) && store.sent.some(({ fields }) => fields.some(isAboutThis))) return
    if (message.type !== type.newOrder) {
      const origId = message.get(tag.origClOrdId) ?? 'NONE'
      const kind = message.type === type.cancelRequest ? 'cancel' : 'replace'
      const order = account.reports.get(store.log.orderOf(origId) ?? 0)
      send(...cancelReject({ kind, id, origId, order, reason, text }))
      return
    }
    const side = message.get(tag.side) ?? '7'
    const bookId = `${marketId}:${message.get(tag.symbol) ?? 'NONE'}`
    send(...orderReject({ id, bookId, side, reason, text }, `R${nowMs()}-${account.numbers.next}`, nowMs()))
  }

  async #cancelAll(message: FixMessage): Promise<void> {
    const { account, books, house, marketId, send, session } = this.#parts
    const kind = message.get(tag.massCancelRequestType) ?? ''
    const symbol = message.get(tag.symbol)
    const book = kind === '1' ? await books.find(symbol) : undefined
    const side = readSide(message)
    const answer = (response: string, ...more: readonly Field[]): void =>
      send(
        [tag.msgType, type.massCancelReport],
        [tag.clOrdId, message.get(tag.clOrdId) ?? 'NONE'],
        [tag.orderId, 'NONE'],
        [tag.massCancelRequestType, kind],
        [tag.massCancelResponse, response],
        ...more,
      )
    const reject = (reason: number, text: string): void =>
      answer('0', [tag.massCancelRejectReason, reason], [tag.text, text])
    // Ignoring a filter would cancel more orders than the client asked for.
    if (kind !== '1' && kind !== '7')
      return reject(0, 'MassCancelRequestType (530) must be 1 (one symbol) or 7 (all orders)')
    if (kind === '1' && book === undefined) return reject(1, 'Symbol (55) is not traded in this market')
    if (side === undefined && message.get(tag.side) !== undefined)
      return reject(99, 'Side (54) must be 1 (buy) or 2 (sell)')
    if (message.get(tag.tradingSessionId) !== undefined)
      return reject(6, 'TradingSessionID (336) is not supported')
    const outcome = await house.session.trade({
      type: 'cancel_orders',
      marketId,
      session,
      upTo: Math.max(1, this.#usedTo, account.reports.highest),
      ...(book !== undefined && { bookId: book.id }),
      ...(side !== undefined && { side }),
    })
    if (outcome.type === 'orders_cancelled') answer(kind, [tag.totalAffectedOrders, outcome.count])
    else
      reject(99, outcome.type === 'order_rejected' ? titleOf(outcome.code) : 'The orders were not cancelled')
  }
}
