/**
 * The numbers and ids of a sale's lots.
 *
 * A lot is an auction whose id is the sale's id, a colon and the lot number, such as `spring:12A`. This puts
 * all lots of a sale in the same Raft group. `placeOfLot` sorts them like a printed catalogue: 2, 12, 12A,
 * 12B, 13, A9, A101, L-1.
 * Source: docs/internals/spec.md SALE2.
 */
import type { AuctionId, SaleId } from '../ids.ts'

/** Entries in one request to `POST /sales/:id/lots/batch`. The body must also fit `bodyBytesMax`. */
export const lotsPerBatchMax = 500

/** 1 to 999,999, with an optional section prefix (`A101`, `L-101`), and an optional letter for a lot that was inserted later. */
export const lotNumberShape = /^(?:[A-Z]{1,6}-?)?[1-9]\d{0,5}[A-Z]?$/

/** `L-12A` has the prefix `L-` and the serial 12. */
export function splitLotNumber(number: string): { readonly prefix: string; readonly serial: number } {
  const at = number.search(/\d|$/)
  return { prefix: number.slice(0, at), serial: Number.parseInt(number.slice(at), 10) }
}

/** The number after the last of these in catalogue order, with the same prefix. */
export function nextLotNumber(numbers: readonly string[]): string {
  const last = numbers.reduce((one, other) => (placeOfLot(one) > placeOfLot(other) ? one : other), '0')
  const { prefix, serial } = splitLotNumber(last)
  return `${prefix}${serial + 1}`
}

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
  return number.replace(/\d+|$/, (digits) => digits.padStart(6, '0'))
}

export function numberAtPlace(place: string): string {
  return place.replace(/^(\D*)0+/, '$1')
}
