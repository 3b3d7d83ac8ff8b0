/**
 * The numbers and ids of a sale's lots.
 *
 * A lot is an auction whose id is the sale's id, a colon and the lot number, such as `spring:12A`. This puts
 * all lots of a sale in the same Raft group. `placeOfLot` sorts them like a printed catalogue: 2, 12, 12A,
 * 12B, 13.
 * Source: docs/reference/spec.md SALE2.
 */
import type { AuctionId, SaleId } from './ids.ts'

/** Entries in one request to `POST /sales/:id/lots/batch`. The body must also fit `bodyBytesMax`. */
export const lotsPerBatchMax = 500

/** 1 to 999,999, with an optional capital letter for a lot that was inserted later. */
export const lotNumberShape = /^[1-9]\d{0,5}[A-Z]?$/

export function isLotNumber(text: string): boolean {
  return lotNumberShape.test(text)
}

export function lotIdOf(saleId: SaleId, number: string): AuctionId {
  return `${saleId}:${number}` as AuctionId
}

/** Splits a lot's id into its sale and number. Returns `undefined` if the id is not a lot's. */
export function lotOfId(id: string): { readonly saleId: SaleId; readonly number: string } | undefined {
  const colon = id.indexOf(':')
  const number = id.slice(colon + 1)
  return colon > 0 && isLotNumber(number) ? { saleId: id.slice(0, colon) as SaleId, number } : undefined
}

/** Returns a key that sorts lexicographically in catalogue order. */
export function placeOfLot(number: string): string {
  const digits = number.replace(/[A-Z]$/, '')
  return `${digits.padStart(6, '0')}${number.slice(digits.length)}`
}

export function numberAtPlace(place: string): string {
  return place.replace(/^0+/, '')
}
