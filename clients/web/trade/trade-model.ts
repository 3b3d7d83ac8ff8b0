/**
 * Computes cumulative depth, formats amounts, and parses the order form.
 *
 * Amounts never use floating point, and an order is sent exactly as shown or not at all.
 * Source: docs/guides/exchange.md.
 */

import type { Levels, Side, TimeInForce } from '../../../protocol/exchange/exchange.ts'
import type { BookBody } from '../../../protocol/exchange/exchange-answers.ts'
import { amountText } from '../../core/index.ts'
import { plainAmount, typedAmount } from '../base/money-text.ts'

export interface Level {
  readonly price: number
  readonly lots: number
  /** The cumulative quantity, including all better levels. */
  readonly total: number
}

/** The best `count` levels, the best first. */
export function withTotals(levels: Levels, count: number): readonly Level[] {
  let total = 0
  return levels.slice(0, count).map(([price, lots]) => {
    total += lots
    return { price, lots, total }
  })
}

const isCurrency = (asset: string): boolean => /^[A-Z]{3}$/.test(asset)

/**
 * Formats an amount without the asset's name: in major units for a currency, and in the smallest unit
 * otherwise.
 */
export function figure(amount: number, asset: string, locale?: string): string {
  const text = isCurrency(asset) ? amountText(amount, asset) : String(amount)
  const digits = text.split('.')[1]?.length ?? 0
  const format = new Intl.NumberFormat(locale, {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  })
  return format.format(text as Intl.StringNumericLiteral)
}

/** Formats a price as the order form reads it. */
export const formatPriceField = (price: number, quote: string, locale?: string): string =>
  isCurrency(quote) ? plainAmount(price, quote, locale) : String(price)

/** A book's id is `MARKET:NAME`. */
export function splitBookId(id: string): { readonly marketId: string; readonly name: string } {
  const [marketId = '', name = id] = id.split(/:(.*)/s)
  return { marketId, name }
}

/** Returns lots times price, or `undefined` if that is not a valid amount. */
export function costOf(price: number, lots: number): number | undefined {
  const cost = price * lots
  return Number.isSafeInteger(cost) ? cost : undefined
}

export interface Typed {
  readonly side: Side
  readonly price: string
  readonly lots: string
  readonly force: TimeInForce
  readonly stopPrice: string
  readonly isPostOnly: boolean
}

export type OrderFields = 'price' | 'lots' | 'stopPrice'

/** An order that has no order number yet. */
export interface NewOrder {
  readonly bookId: string
  readonly side: Side
  readonly quantity: number
  readonly price?: number
  readonly timeInForce?: TimeInForce
  readonly stopPrice?: number
  readonly postOnly?: true
}

export type OrderRead =
  | { readonly ok: true; readonly order: NewOrder }
  | {
      readonly ok: false
      readonly field: OrderFields
      /** `invalid`: not a price. `off_tick`: not a multiple of the tick size. */
      readonly fault: 'invalid' | 'off_tick'
    }

/** Parses the form as an order for this book. */
export function readOrder(
  typed: Typed,
  book: Pick<BookBody, 'id' | 'quote' | 'tick'>,
  locale?: string,
): OrderRead {
  const lots = /^\d{1,16}$/.test(typed.lots.trim()) ? Number(typed.lots) : 0
  if (!Number.isSafeInteger(lots) || lots === 0) return { ok: false, field: 'lots', fault: 'invalid' }
  const prices: { price?: number; stopPrice?: number } = {}
  for (const field of ['price', 'stopPrice'] as const) {
    const text = typed[field].trim()
    if (text === '') continue
    const price = priceOf(text, book.quote, locale)
    if (price === undefined) return { ok: false, field, fault: 'invalid' }
    if (price % book.tick !== 0) return { ok: false, field, fault: 'off_tick' }
    prices[field] = price
  }
  // An order without a price never rests in the book, so time in force and post-only are ignored.
  const rests = prices.price !== undefined
  return {
    ok: true,
    order: {
      bookId: book.id,
      side: typed.side,
      quantity: lots,
      ...prices,
      ...(rests && { timeInForce: typed.force }),
      ...(rests && typed.isPostOnly && { postOnly: true as const }),
    },
  }
}

function priceOf(text: string, quote: string, locale: string | undefined): number | undefined {
  if (isCurrency(quote)) {
    const read = typedAmount(text, quote, locale)
    return read.ok && read.amount > 0 ? read.amount : undefined
  }
  const price = /^\d{1,16}$/.test(text) ? Number(text) : 0
  return Number.isSafeInteger(price) && price > 0 ? price : undefined
}
