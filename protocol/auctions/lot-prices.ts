/**
 * Writes a lot's prices for people, in pages, mail, PDFs and commands.
 *
 * The formatters of money take a `Total` and refuse a `UnitPrice`. So a bid can be shown only through this file, which needs
 * its lot and says "each" where the lot has a multiplier. Source: docs/internals/spec.md TIMES7.
 */
import type { Amount, Total, UnitPrice } from '../money.ts'
import { computeLotTotal, type MultipliedLot } from './multiplier.ts'

export interface PricedLot extends MultipliedLot {
  readonly currency: string
}

export interface PriceWords<Text extends string = string> {
  each(price: Text): Text
  forAll(total: Text, units: number): Text
}

export interface LotPrices<Text extends string = string> {
  /** As `$5.00`, or `$5.00 each ($100.00 for 20)`. */
  readonly full: (price: UnitPrice) => Text
  /** As `$5.00`, or `$5.00 each`. Use it only next to the lot's count or total. */
  readonly brief: (price: UnitPrice) => Text
  /** As `$100.00 for 20`. Returns `undefined` for a lot without a multiplier. */
  readonly total: (price: UnitPrice) => Text | undefined
}

/** The labels for mail, PDFs and commands. Web pages use their own translation files. */
export const priceWords: Readonly<Record<'en' | 'es', PriceWords>> = {
  en: { each: (price) => `${price} each`, forAll: (total, units) => `${total} for ${units}` },
  es: { each: (price) => `${price} por unidad`, forAll: (total, units) => `${total} por ${units}` },
}

export function pricesOf<Text extends string>(
  lot: PricedLot,
  format: (amount: Total, currency: string) => Text,
  words: PriceWords<Text>,
): LotPrices<Text> {
  const { currency, multiplier = 1 } = lot
  const bare = (price: Amount): Text => format(price, currency)
  if (multiplier === 1) return { full: bare, brief: bare, total: () => undefined }

  const brief = (price: UnitPrice): Text => words.each(bare(price))
  const total = (price: UnitPrice): Text => words.forAll(bare(computeLotTotal(lot, price)), multiplier)
  return { full: (price) => `${brief(price)} (${total(price)})` as Text, brief, total }
}

/** The lot as it was bid on. A view follows a corrected purchase, and may then have another multiplier than its bids, or none. */
export const asBidOn = (lot: PricedLot & { readonly atClose?: MultipliedLot | undefined }): PricedLot => ({
  currency: lot.currency,
  multiplier: (lot.atClose ?? lot).multiplier,
})
