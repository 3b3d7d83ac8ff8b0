/**
 * Reads the terms of new orders and replacements from FIX messages.
 *
 * A term is either passed on to the exchange or the request is rejected; none is dropped. Source: docs/guides/fix.md, "Orders"; spec FIX2.
 */
import type { Side, TimeInForce } from '../../protocol/exchange/exchange.ts'
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import { findUnsupported, postOnlyInstruction } from './instructions.ts'
import { type FixMessage, readTimestamp, readWholeNumber } from './message.ts'
import { readPrice } from './prices.ts'
import type { FixedTerms } from './request-log.ts'
import { ordRejReason, tag } from './tags.ts'

/** Why a request is not sent to the exchange. `reason` is an OrdRejReason (103). */
export interface Rejection {
  readonly reason: number
  readonly text: string
}

const invalid = (text: string): Rejection => ({ reason: ordRejReason.other, text })
const unsupported = (text: string): Rejection => ({ reason: ordRejReason.unsupported, text })
const invalidPrice = (field: string, { quote }: BookBody): Rejection =>
  invalid(`${field} must be a positive amount with no more decimals than ${quote} has`)
const invalidQuantity: Rejection = {
  reason: ordRejReason.incorrectQuantity,
  text: 'OrderQty (38) must be a positive whole number of lots',
}

const forces: Readonly<Record<string, TimeInForce>> = { 0: 'day', 1: 'gtc', 3: 'ioc', 4: 'fok', 6: 'gtd' }
const sides: Readonly<Record<string, Side>> = { 1: 'buy', 2: 'sell' }

export const readSide = (message: FixMessage): Side | undefined => sides[message.get(tag.side) ?? '']

/** Quantities are decimals in FIX, so `5.0` is 5 lots. */
const readQuantity = (message: FixMessage): number | undefined =>
  readWholeNumber((message.get(tag.orderQty) ?? '').replace(/\.0*$/, ''))

/** Some engines send 0 in a price field that does not apply. */
const hasPrice = (message: FixMessage, name: number): boolean => Number(message.get(name) ?? 0) !== 0

const isPostOnly = (message: FixMessage): boolean =>
  message.get(tag.execInst)?.split(' ').includes(postOnlyInstruction) ?? false

export function readOrder(
  message: FixMessage,
  book: BookBody,
): { readonly terms: FixedTerms; readonly quantity: number; readonly price?: number } | Rejection {
  const instruction = findUnsupported(message, book)
  if (instruction !== undefined) return unsupported(instruction)
  const side = readSide(message)
  if (side === undefined) return unsupported('Side (54) must be 1 (buy) or 2 (sell)')
  const quantity = readQuantity(message)
  if (!quantity) return invalidQuantity
  const ordType = message.get(tag.ordType) ?? ''
  if (!['1', '2', '3', '4'].includes(ordType))
    return unsupported('OrdType (40) must be 1 (market), 2 (limit), 3 (stop) or 4 (stop limit)')

  const hasLimit = ordType === '2' || ordType === '4'
  const hasStop = ordType === '3' || ordType === '4'
  const price = readPrice(message.get(tag.price) ?? '', book.quote)
  const stopPrice = readPrice(message.get(tag.stopPx) ?? '', book.quote)
  if (hasLimit && price === undefined) return invalidPrice('Price (44)', book)
  if (hasStop && stopPrice === undefined) return invalidPrice('StopPx (99)', book)
  if (!hasLimit && hasPrice(message, tag.price))
    return unsupported('Price (44) requires OrdType 2 (limit) or 4 (stop limit)')
  if (!hasStop && hasPrice(message, tag.stopPx))
    return unsupported('StopPx (99) requires OrdType 3 (stop) or 4 (stop limit)')

  // The standard's default is a day order.
  const force = forces[message.get(tag.timeInForce) ?? '0']
  const expiresAt = readTimestamp(message.get(tag.expireTime) ?? '')
  if (force === undefined)
    return unsupported('TimeInForce (59) must be 0 (day), 1 (GTC), 3 (IOC), 4 (FOK) or 6 (GTD)')
  if (force === 'gtd' && expiresAt === undefined)
    return invalid('TimeInForce 6 (GTD) requires ExpireTime (126) in UTC')
  if (force !== 'gtd' && expiresAt !== undefined)
    return unsupported('ExpireTime (126) requires TimeInForce 6 (GTD)')
  // The exchange would keep the waiting stop overnight.
  if (ordType === '3' && message.get(tag.timeInForce) === '0')
    return unsupported(
      'A stop order cannot be a day order. Use a stop limit order, or TimeInForce 3 (IOC once triggered)',
    )

  const terms: FixedTerms = {
    side,
    ordType,
    // An order without a limit never rests in the book.
    timeInForce: !hasLimit && force === 'day' ? 'ioc' : force,
    ...(stopPrice !== undefined && { stopPrice }),
    ...(expiresAt !== undefined && { expiresAt }),
    ...(isPostOnly(message) && { postOnly: true }),
  }
  return { terms, quantity, ...(price !== undefined && { price }) }
}

/**
 * A replacement changes only the price and the quantity. Other terms may be repeated or left out.
 * `terms` has only the side, or nothing, if the order was not placed through this session.
 */
export function readReplacement(
  message: FixMessage,
  book: BookBody,
  terms: Partial<FixedTerms>,
): { readonly quantity: number; readonly price: number } | Rejection {
  const instruction = findUnsupported(message, book)
  if (instruction !== undefined) return unsupported(instruction)
  const changed = findChangedTerm(message, book, terms)
  if (changed !== undefined)
    return unsupported(`A replacement cannot change ${changed}. Cancel the order and send a new one`)
  const quantity = readQuantity(message)
  const price = readPrice(message.get(tag.price) ?? '', book.quote)
  if (!quantity) return invalidQuantity
  return price === undefined ? invalidPrice('Price (44)', book) : { quantity, price }
}

function findChangedTerm(
  message: FixMessage,
  book: BookBody,
  terms: Partial<FixedTerms>,
): string | undefined {
  const ordType = message.get(tag.ordType)
  const force = message.get(tag.timeInForce)
  const expires = message.get(tag.expireTime)
  if (terms.side !== undefined && message.get(tag.side) !== undefined && readSide(message) !== terms.side)
    return 'Side (54)'
  if (ordType !== undefined && ordType !== '2' && ordType !== '4') return 'OrdType (40)'
  if (force !== undefined && forces[force] === undefined) return 'TimeInForce (59)'
  if (terms.ordType === undefined) return force === '3' || force === '4' ? 'TimeInForce (59)' : undefined
  if (ordType !== undefined && ordType !== terms.ordType) return 'OrdType (40)'
  if (force !== undefined && forces[force] !== terms.timeInForce) return 'TimeInForce (59)'
  if (expires !== undefined && readTimestamp(expires) !== terms.expiresAt) return 'ExpireTime (126)'
  if (
    hasPrice(message, tag.stopPx) &&
    readPrice(message.get(tag.stopPx) ?? '', book.quote) !== (terms.stopPrice ?? 0)
  )
    return 'StopPx (99)'
  return isPostOnly(message) && terms.postOnly !== true ? 'ExecInst (18)' : undefined
}
