/**
 * Builds execution reports from the events of a trader's account.
 *
 * Each event of the session produces one message. An event has only what changed, so this class keeps the
 * order state that reports repeat (side, quantity, filled quantity). The output is deterministic: the same
 * events applied to the same orders always give the same messages.
 * Source: docs/guides/fix.md, "Reports"; FIX 4.4 specification, volume 4, "Execution Report"; spec TRADER2,
 * FIX3.
 */
import { type RejectionCode, rejections } from '../../protocol/rejection-codes.ts'
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import { type Field, timestamp } from './message.ts'
import type { EndedOrder, OrderFacts } from './order-facts.ts'
import { averageText, priceText } from './prices.ts'
import type { RequestLog } from './request-log.ts'
import { ordRejReason, tag, type } from './tags.ts'

export type OrderEvent = Extract<StreamEventBody, { readonly number: number; readonly bookId: string }>

export interface ReportContext {
  readonly marketId: string
  readonly session: number
  readonly log: RequestLog
  /** Returns a book's quote asset. */
  readonly quoteOf: (bookId: string) => string
}

export const symbolOf = (bookId: string): string => bookId.slice(bookId.indexOf(':') + 1)
const sideCodes = { buy: '1', sell: '2' } as const
/** The side of a rejected order that was not placed through this session. Its event does not have one. */
const undisclosed = '7'

const restatedByDecline = 5
const triggered = 99

const refusedBecause: Readonly<Partial<Record<RejectionCode, number>>> = {
  book_not_found: ordRejReason.unknownSymbol,
  book_not_open: ordRejReason.exchangeClosed,
  funds_insufficient: ordRejReason.exceedsLimit,
  limit_exceeded: ordRejReason.exceedsLimit,
  quantity_invalid: ordRejReason.incorrectQuantity,
}

export const titleOf = (code: string): string =>
  (rejections as Readonly<Record<string, { readonly title: string } | undefined>>)[code]?.title ?? code

const findStatus = (order: OrderFacts | EndedOrder): string =>
  'status' in order ? order.status : order.filled === 0 ? '0' : '1'

export class Reports {
  readonly #context: ReportContext
  readonly #orders = new Map<number, OrderFacts>()
  readonly #onEnded: ((order: EndedOrder) => void) | undefined
  #highest = 0

  constructor(context: ReportContext, orders: readonly OrderFacts[], onEnded?: (order: EndedOrder) => void) {
    this.#onEnded = onEnded
    this.#context = context
    for (const order of orders) this.#keep(order)
  }

  get orders(): readonly OrderFacts[] {
    return [...this.#orders.values()]
  }

  get(number: number): OrderFacts | undefined {
    return this.#orders.get(number)
  }

  /** An order that is open, or whose end the gateway has seen. */
  find(number: number): OrderFacts | EndedOrder | undefined {
    return this.#orders.get(number) ?? this.#context.log.get(number)?.ended
  }

  /** The highest order number in the events so far. It may come from an order that was placed over HTTP. */
  get highest(): number {
    return this.#highest
  }

  /** Whether an event concerns one of this session's orders, and so gets a sequence number. */
  isOwn(event: StreamEventBody): event is OrderEvent {
    const { marketId, session } = this.#context
    return (
      'number' in event &&
      'session' in event &&
      event.session === session &&
      event.bookId.startsWith(`${marketId}:`)
    )
  }

  /** Applies the next event and returns its report. */
  take(event: OrderEvent): readonly Field[] {
    this.#highest = Math.max(this.#highest, event.type === 'order_changed' ? event.replacement : event.number)
    if (event.type === 'order_refused') return this.#refused(event)
    if (event.type === 'order_accepted') {
      const { bookId, number, orderId, price, quantity, side } = event
      const order = { number, orderId, bookId, side, name: number, price, quantity, filled: 0, paid: 0 }
      this.#keep(order)
      return this.#report(order, event, { exec: '0', status: '0' })
    }
    const order = this.#orders.get(event.number)
    // The order ended before the session's first checkpoint.
    if (order === undefined)
      return this.#rejected(
        event,
        ordRejReason.other,
        `Received ${event.type} for an order that ended before this session started`,
      )
    switch (event.type) {
      case 'order_filled':
        return this.#filled(order, event)
      case 'order_ended':
        return this.#ended(order, event)
      case 'order_changed':
        return this.#changed(order, event)
    }
  }

  /** Builds the report that answers an order status request. */
  status(order: OrderFacts | EndedOrder, atMs: number, seq: string): readonly Field[] {
    return this.#report(
      order,
      { serverTime: atMs, seq },
      { exec: 'I', status: findStatus(order), isOver: 'status' in order },
    )
  }

  #keep(order: OrderFacts): void {
    this.#orders.set(order.number, order)
  }

  #filled(before: OrderFacts, event: Extract<OrderEvent, { type: 'order_filled' }>): readonly Field[] {
    const { fee, isMaker, left, price, quantity } = event
    const filled = before.filled + quantity
    const order = { ...before, filled, paid: before.paid + price * quantity }
    if (left === 0) this.#end({ ...order, status: '2' })
    else this.#keep(order)
    const quote = this.#context.quoteOf(event.bookId)
    return this.#report(order, event, { exec: 'F', status: left === 0 ? '2' : '1' }, [
      [tag.lastQty, quantity],
      [tag.lastPx, priceText(price, quote)],
      [tag.commission, priceText(fee, quote)],
      [tag.commType, '3'],
      [tag.lastLiquidityInd, isMaker ? 1 : 2],
    ])
  }

  #ended(order: OrderFacts, event: Extract<OrderEvent, { type: 'order_ended' }>): readonly Field[] {
    const isOverByTime = event.reason === 'expired' || event.reason === 'day_over'
    const code = isOverByTime ? 'C' : '4'
    this.#end({ ...order, status: code })
    const { log } = this.#context
    const [id] = event.reason === 'cancelled' ? log.cancelsOf(order.number) : []
    const more: Field = id === undefined ? [tag.text, event.reason] : [tag.origClOrdId, log.idOf(order.name)]
    return this.#report(order, event, { exec: code, status: code, isOver: true, id }, [more])
  }

  #changed(before: OrderFacts, event: Extract<OrderEvent, { type: 'order_changed' }>): readonly Field[] {
    const { left, orderId, price, replacement } = event
    const quantity = before.filled + left
    const name = replacement === 0 ? before.name : replacement
    const order = { ...before, orderId, price, quantity, name }
    this.#keep(order)
    const status = findStatus(order)
    if (replacement !== 0)
      return this.#report(order, event, { exec: '5', status }, [
        [tag.origClOrdId, this.#context.log.idOf(before.name)],
      ])
    const reason = quantity < before.quantity ? restatedByDecline : triggered
    return this.#report(order, event, { exec: 'D', status }, [[tag.execRestatementReason, reason]])
  }

  #refused(event: Extract<OrderEvent, { type: 'order_refused' }>): readonly Field[] {
    const { log } = this.#context
    const { code, number } = event
    const replaced = log.get(number)?.replaces
    const reason =
      code === 'order_not_found'
        ? ordRejReason.unknownOrder
        : (refusedBecause[code as RejectionCode] ?? ordRejReason.other)
    if (replaced === undefined) return this.#rejected(event, reason, titleOf(code))
    const order = this.find(replaced)
    const origId = log.idOf(order?.name ?? replaced)
    return cancelReject({ kind: 'replace', id: log.idOf(number), origId, order, reason, text: titleOf(code) })
  }

  #rejected({ bookId, number, seq, serverTime }: OrderEvent, reason: number, text: string): readonly Field[] {
    const { log } = this.#context
    const known = log.get(number)?.terms?.side
    const side = known === undefined ? undisclosed : sideCodes[known]
    return orderReject({ id: log.idOf(number), bookId, side, reason, text }, String(seq), serverTime)
  }

  #end(order: EndedOrder): void {
    this.#orders.delete(order.number)
    this.#onEnded?.(order)
  }

  #report(
    order: OrderFacts,
    { seq, serverTime }: { readonly seq: number | string; readonly serverTime: number },
    {
      exec,
      id = this.#context.log.idOf(order.name),
      isOver = false,
      status,
    }: {
      readonly exec: string
      readonly status: string
      readonly isOver?: boolean
      readonly id?: string | undefined
    },
    more: readonly Field[] = [],
  ): readonly Field[] {
    const { bookId, filled, orderId, paid, price, quantity, side } = order
    const quote = this.#context.quoteOf(bookId)
    return [
      [tag.msgType, type.executionReport],
      [tag.orderId, orderId],
      [tag.clOrdId, id],
      [tag.execId, seq],
      [tag.execType, exec],
      [tag.ordStatus, status],
      [tag.symbol, symbolOf(bookId)],
      [tag.side, sideCodes[side]],
      [tag.orderQty, quantity],
      [tag.price, priceText(price, quote)],
      [tag.leavesQty, isOver ? 0 : quantity - filled],
      [tag.cumQty, filled],
      [tag.avgPx, averageText(paid, filled, quote)],
      [tag.transactTime, timestamp(serverTime)],
      ...more,
    ]
  }
}

export interface UnknownOrder {
  /** The ClOrdID. */
  readonly id: string
  readonly bookId: string
  readonly side: string
  readonly reason: number
  readonly text: string
}

/**
 * Builds the report for an order that the exchange or the gateway rejected. With `isStatus`, it answers a
 * status request for an unknown order.
 */
export function orderReject(
  order: UnknownOrder,
  execId: string,
  atMs: number,
  isStatus = false,
): readonly Field[] {
  return [
    [tag.msgType, type.executionReport],
    [tag.orderId, 'NONE'],
    [tag.clOrdId, order.id],
    [tag.execId, execId],
    [tag.execType, isStatus ? 'I' : '8'],
    [tag.ordStatus, '8'],
    [tag.symbol, symbolOf(order.bookId)],
    [tag.side, order.side],
    [tag.leavesQty, 0],
    [tag.cumQty, 0],
    [tag.avgPx, 0],
    [tag.transactTime, timestamp(atMs)],
    [tag.ordRejReason, order.reason],
    [tag.text, order.text],
  ]
}

interface RefusedChange {
  readonly kind: 'replace' | 'cancel'
  /** ClOrdID and OrigClOrdID. */
  readonly id: string
  readonly origId: string
  /** `undefined` if the order is unknown or was rejected. */
  readonly order: OrderFacts | EndedOrder | undefined
  /** An OrdRejReason, which is translated to a CxlRejReason. */
  readonly reason: number
  readonly text: string
}

const tooLateToCancel = 0
const cxlRejReasons: Readonly<Record<number, number>> = {
  [ordRejReason.unknownOrder]: 1,
  [ordRejReason.duplicate]: 6,
}

/** The OrderCancelReject for a cancel request or replacement. */
export function cancelReject({ id, kind, order, origId, reason, text }: RefusedChange): readonly Field[] {
  const isTooLate = reason === ordRejReason.unknownOrder && order !== undefined && 'status' in order
  return [
    [tag.msgType, type.orderCancelReject],
    [tag.orderId, order?.orderId ?? 'NONE'],
    [tag.clOrdId, id],
    [tag.origClOrdId, origId],
    [tag.ordStatus, order === undefined ? '8' : findStatus(order)],
    [tag.cxlRejResponseTo, kind === 'cancel' ? '1' : '2'],
    [tag.cxlRejReason, isTooLate ? tooLateToCancel : (cxlRejReasons[reason] ?? ordRejReason.other)],
    [tag.text, isTooLate ? `Too late to ${kind}` : text],
  ]
}
