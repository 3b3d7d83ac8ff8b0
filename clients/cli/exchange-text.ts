/**
 * Parses and formats the exchange's prices and events for the command line.
 *
 * Amounts of a currency (any asset named with three capital letters) are in major units, such as 12.50.
 * Amounts of other assets are integers in their smallest unit. Source: docs/guides/exchange.md.
 */
import type { BookEvent } from '../../protocol/exchange/exchange.ts'
import type { BatchAnswers, OrderOutcome } from '../../protocol/exchange/exchange-answers.ts'
import type { Amount } from '../../protocol/money.ts'
import { rejections } from '../../protocol/rejection-codes.ts'
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import type { Execution, OrderEndReason } from '../core/exchange/executions.ts'
import { amountText } from '../core/index.ts'
import { usageFailure } from './failure.ts'
import { plain } from './text.ts'
import { readAmount } from './values.ts'

const isCurrency = (asset: string): boolean => /^[A-Z]{3}$/.test(asset)

export function readQuantityOf(text: string, asset: string): Amount {
  if (isCurrency(asset)) return readAmount(text, asset)
  const value = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN
  if (!Number.isSafeInteger(value))
    throw usageFailure(`not an amount of ${asset}: ${text} (a whole number of its smallest units)`)
  return value
}

export const quantityText = (amount: Amount, asset: string): string =>
  isCurrency(asset) ? amountText(amount, asset) : String(amount)

const countLots = (lots: number): string => (lots === 1 ? '1 lot' : `${lots} lots`)

/** What an order traded, and what became of the rest. `left` is from the order's response. */
function describeExecution(execution: Execution | undefined, left: number, quote: string): string {
  if (execution === undefined)
    return `${countLots(left)} resting; for its trades, run martillo stream account`
  const { averagePrice, cancelled, fee, filled, limit, resting, side, total } = execution
  if (filled === 0 && left > 0) return `${countLots(left)} resting`

  const format = (amount: Amount): string => `${quantityText(amount, quote)} ${plain(quote)}`
  const verb = side === undefined ? 'traded' : { buy: 'bought', sell: 'sold' }[side]
  const causes: Record<OrderEndReason, string> = {
    not_filled: `no immediate match at ${format(limit)} or better`,
    self_trade: 'you would have traded with yourself',
    cancelled: 'on request',
    expired: 'the order expired',
    day_over: 'the trading day ended',
    disconnected: 'the session ended',
    suspended: 'the account is suspended',
  }

  const parts = [
    filled === 0
      ? `${verb} nothing`
      : `${verb} ${countLots(filled)} at an average of ${format(averagePrice)}, total ${format(total)}, fee ${format(fee)}`,
    ...cancelled.map(({ lots, reason }) => `${countLots(lots)} cancelled (${causes[reason]})`),
  ]
  if (resting > 0) parts.push(`${countLots(resting)} resting`)
  return parts.join('; ')
}

/** The parts of an order's response that describe it. */
interface Placed {
  readonly left: number
  readonly repeated?: true
  readonly outcome?: OrderOutcome
}

/** Whether the response says only that the order's number is used. */
export function isUnconfirmed(answer: BatchAnswers[number]): boolean {
  return 'repeated' in answer && answer.orderId === 0 && (answer.outcome?.status ?? 'unknown') === 'unknown'
}

/** Like `describeExecution`, but a retry says what became of the first request. */
export function describePlaced(
  { left, outcome, repeated }: Placed,
  execution: Execution | undefined,
  quote: string,
  prefix = '',
): string {
  const executed = prefix + describeExecution(execution, left, quote)
  if (repeated !== true) return executed

  const { cancelledLots = 0, code = '', reason, status = 'unknown' } = outcome ?? {}
  const title = Object.hasOwn(rejections, code)
    ? rejections[code as keyof typeof rejections].title
    : plain(code)
  const seeTrades = 'for its trades, run martillo stream account'
  const withoutExecution: Record<OrderOutcome['status'], string> = {
    refused: `refused, ${title}`,
    resting: executed,
    filled: `${prefix}filled; ${seeTrades}`,
    cancelled: `${prefix}${countLots(cancelledLots)} cancelled (${reason}); ${seeTrades}`,
    accepted: `${prefix}accepted, and no longer resting; ${seeTrades}`,
    unknown: `outcome unknown; ${countLots(left)} resting; ${seeTrades}`,
  }
  // An execution ends at the next replacement, so it can be out of date about what rests.
  const isCurrent = execution !== undefined && execution.resting === left
  return `order number already used; ${isCurrent ? executed : withoutExecution[status]}`
}

export type ExchangeEvent = Extract<
  StreamEventBody,
  { readonly type: BookEvent['type'] | `order_${string}` | 'funds_moved' }
>

export const isExchangeEvent = (event: StreamEventBody): event is ExchangeEvent =>
  'bookId' in event || event.type === 'funds_moved'

/** Describes an event in one line. `quote` is the asset in which the book's prices are expressed. */
export function exchangeEventText(event: ExchangeEvent, quote: string): string {
  if (event.type === 'funds_moved') {
    const { amount, asset, direction, marketId } = event
    return `${marketId}: ${direction} of ${quantityText(amount, asset)} ${plain(asset)}`
  }
  const of = 'number' in event ? `${event.bookId} order ${event.number}` : event.bookId
  const price = (amount: number): string => quantityText(amount, quote)
  switch (event.type) {
    case 'order_added':
      return `${of}: ${event.orderId} ${event.side} ${event.quantity} at ${price(event.price)}`
    case 'trade_made':
      return `${of}: traded ${event.quantity} at ${price(event.price)} with ${event.orderId}`
    case 'order_removed':
      return `${of}: ${event.orderId} was removed`
    case 'order_reduced':
      return `${of}: ${event.orderId} has ${event.left} left`
    case 'phase_changed':
      return `${of}: ${event.phase}`
    case 'order_accepted':
      return `${of}: accepted, ${event.side} ${event.quantity} at ${price(event.price)}`
    case 'order_filled':
      return `${of}: ${event.quantity} at ${price(event.price)}, fee ${price(event.fee)}, ${event.left} left`
    case 'order_ended':
      return `${of}: ended with ${event.left} left (${event.reason})`
    case 'order_changed':
      return `${of}: now ${event.left} at ${price(event.price)}`
    case 'order_refused':
      return `${of}: refused (${plain(event.code)})`
  }
}
