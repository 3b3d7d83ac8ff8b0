/**
 * Sends a session's orders to the exchange, in order.
 *
 *   arrived ──room──► the client's session ──outcome──► finished
 *
 * A message waits here only while the client's session has two full batches. That session merges the messages, and keeps them
 * in order through refusals and reconnections.
 * Reports come from the account stream; this file answers only requests that leave no event there. A ClOrdID is written to the
 * session file before its order is sent. Source: docs/guides/fix.md, "Orders"; spec ORDER1, CLIENT27, FIX2, FIX5.
 */

import type { SingleRequest } from '../../protocol/exchange/exchange.ts'
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import { ordersPerBatchMax } from '../../protocol/limits.ts'
import { ClientError, type OrderOutcome } from '../core/index.ts'
import type { Account } from './account.ts'
import type { House, MarketBookCache } from './house.ts'
import { cancelAll } from './mass-cancel.ts'
import { type Field, type FixMessage, readWholeNumber } from './message.ts'
import { cancelReject, orderReject, titleOf } from './reports.ts'
import { type Rejection, readOrder, readReplacement } from './requests.ts'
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
  readonly request: SingleRequest
  /** A cancel request whose ClOrdID was not recorded for its order before. */
  readonly isNewCancel?: boolean
}

interface Step {
  /** Whether the session's file must reach the disk first. */
  readonly needsSync: boolean
  /** Resolves when the message has its outcome. Rejects if the server does not respond. */
  readonly send: () => Promise<void>
}

/** Length of a ClOrdID. A request with a longer one is rejected. */
const clOrdIdLengthMax = 128
/** One batch in flight, and the next. More would gain nothing, and could time out behind the trader's own rate limit. */
const handedOverMax = 2 * ordersPerBatchMax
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
  /** The messages that have no outcome yet, oldest first. */
  readonly #unfinished = new Set<Waiting>()
  /** Those of them that the client's session has not been given yet. */
  readonly #arrived: Waiting[] = []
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
    return this.#unfinished.size
  }

  /** The number of the oldest message that is not finished. */
  get oldest(): number | undefined {
    for (const { number } of this.#unfinished) if (number !== undefined) return number
    return undefined
  }

  /** After a sequence reset the waiting requests are still sent, but the client can no longer be asked for them. */
  forgetNumbers(): void {
    for (const one of this.#unfinished) one.number = undefined
  }

  add(message: FixMessage, number: number): void {
    const waiting = { message, number }
    this.#unfinished.add(waiting)
    this.#arrived.push(waiting)
    this.#wake()
  }

  end(): void {
    this.#isOver = true
  }

  /** How many of the arrived messages the client's session can be given now. */
  #countDue(): number {
    const handedOver = this.#unfinished.size - this.#arrived.length
    return this.#isOver ? 0 : Math.min(this.#arrived.length, handedOverMax - handedOver)
  }

  #wake(): void {
    if (this.#isBusy || this.#countDue() === 0) return
    this.#isBusy = true
    // Wait one event-loop iteration, so that orders that arrive together share one write to the disk.
    setImmediate(() => void this.#work())
  }

  async #work(): Promise<void> {
    try {
      while (this.#countDue() > 0) {
        const group = this.#arrived.splice(0, this.#countDue())
        const books: (BookBody | undefined)[] = []
        for (const { message } of group) books.push(await this.#findBook(message))
        if (!this.#isOver) this.#handOver(group, books)
      }
    } catch (error) {
      this.#fail(error)
    }
    this.#isBusy = false
  }

  #fail(error: unknown): void {
    if (!this.#isOver) this.#parts.onFault(error)
  }

  async #findBook(message: FixMessage): Promise<BookBody | undefined> {
    const symbol = message.get(tag.symbol)
    return symbol === undefined ? undefined : await this.#parts.books.find(symbol)
  }

  /** Gives the session the messages' requests, in order, once their ClOrdIDs are in the file. */
  #handOver(group: readonly Waiting[], books: readonly (BookBody | undefined)[]): void {
    const { account, store } = this.#parts
    const steps = group.map(({ message }, at) => this.#plan(message, books[at]))

    store.log.trim(() => new Set(account.reports.orders.flatMap(({ name, number }) => [name, number])))
    if (steps.some((step) => step?.needsSync)) store.sync()
    else store.flush()

    for (const [at, waiting] of group.entries())
      Promise.resolve(steps[at]?.send())
        .then(() => {
          this.#unfinished.delete(waiting)
          if (!this.#isOver) this.#parts.onDone()
          this.#wake()
        })
        .catch((error: unknown) => this.#fail(error))
  }

  /** Returns `undefined` if there is nothing to send. */
  #plan(message: FixMessage, book: BookBody | undefined): Step | undefined {
    if (message.type === type.massCancelRequest) {
      const upTo = Math.max(1, this.#usedTo, this.#parts.account.reports.highest)
      return { needsSync: false, send: () => cancelAll(this.#parts, message, book, upTo) }
    }
    if (book === undefined) {
      this.#refuse(message, {
        reason: ordRejReason.unknownSymbol,
        text: 'Symbol (55) is not traded in this market',
      })
      return undefined
    }

    const prepared = this.#prepare(message, book)
    if (prepared === undefined) return undefined
    // A ClOrdID that is not the order number exists nowhere else. If it were lost, a resent order would be placed twice.
    const { number, type: kind } = prepared.request
    const needsSync = kind !== 'cancel_order' && idOf(message) !== String(number)
    return { needsSync, send: () => this.#send(book.id, prepared) }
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
    // If it had to be resent, the exchange would report the earlier cancellation as this one's, and it would get no answer.
    if ('status' in (account.reports.find(number) ?? {})) return unknownOrder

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

    let request: SingleRequest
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

  async #send(bookId: string, prepared: Prepared): Promise<void> {
    const { house, session } = this.#parts
    const { request } = prepared
    let outcome: OrderOutcome
    try {
      outcome = await house.session.trade({ ...request, bookId, session })
    } catch (error) {
      return await this.#failed(prepared, error)
    }

    if (outcome.type === 'order_rejected') await this.#refused(prepared, outcome.code)
    else if (request.type === 'replace_order') this.#noteAccepted(request.number)
  }

  /** Throws the error again, unless the server has responded. */
  async #failed(prepared: Prepared, error: unknown): Promise<void> {
    if (!(error instanceof ClientError) || error.frameCode === undefined) throw error
    // A malformed request is rejected, because the client would otherwise resend it forever. An old one is reported from the stream.
    if (error.code === 'frame_refused')
      this.#refuse(prepared.message, { reason: ordRejReason.other, text: error.message })
    else if (prepared.request.type === 'cancel_order') await this.#settleDoubt(prepared)
  }

  /** The exchange has no record of whether a resent cancellation worked, but the account's stream shows it. */
  async #settleDoubt(prepared: Prepared): Promise<void> {
    const { account } = this.#parts
    await account.catchUp()
    const order = account.reports.find(prepared.request.number)
    const isCancelled = order !== undefined && 'status' in order && order.status === '4'
    if (!isCancelled) await this.#refused(prepared, 'order_not_found')
  }

  /** Records the order's current ClOrdID, which the account cannot supply after a sequence reset. */
  #noteAccepted(number: number): void {
    const { store } = this.#parts
    const request = store.log.get(number)
    if (request !== undefined) store.noteRequest({ ...request, isAccepted: true })
  }

  async #refused({ isNewCancel, message, request }: Prepared, code: string): Promise<void> {
    const { account, store } = this.#parts
    if (request.type !== 'cancel_order' && !unrecorded.has(code)) return
    if (isNewCancel)
      store.noteCancels(
        request.number,
        store.log.cancelsOf(request.number).filter((id) => id !== idOf(message)),
      )

    // The response can overtake the report of the fill that it has crossed, and the reject must show that status.
    if (code === 'order_not_found' && store.log.get(request.number)?.ended === undefined)
      await account.catchUp()
    if (this.#isOver) return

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
      const order = account.reports.find(store.log.orderOf(origId) ?? 0)
      send(...cancelReject({ kind, id, origId, order, reason, text }))
      return
    }
    const side = message.get(tag.side) ?? '7'
    const bookId = `${marketId}:${message.get(tag.symbol) ?? 'NONE'}`
    send(...orderReject({ id, bookId, side, reason, text }, `R${nowMs()}-${account.numbers.next}`, nowMs()))
  }
}
