/**
 * Numbers and ids of the lots of a sale.
 *
 * A lot is an auction whose id is that of its sale, a colon and its number, as `spring:12A`: so all lots of a sale are in
 * one group of the house.
 *
 * Invariant: the order of `placeOfLot` is that of a printed catalogue: 2, 12, 12A, 12B, 13.
 * Source: docs/reference/spec.md SALE2.
 */
import type { AuctionId, SaleId } from './ids.ts'

/** Entries in one request to `POST /sales/:id/lots/batch`. The body must also fit `bodyBytesMax`. */
export const lotsPerBatchMax = 500

/** 1 to 999,999, and a capital letter where one was put in later. */
export const lotNumberShape = /^[1-9]\d{0,5}[A-Z]?$/

export function isLotNumber(text: string): boolean {
  return lotNumberShape.test(text)
}

export function lotIdOf(saleId: SaleId, number: string): AuctionId {
  return `${saleId}:${number}` as AuctionId
}

/** The sale and the number in the id of a lot; `undefined`: it is no lot. */
export function lotOfId(id: string): { readonly saleId: SaleId; readonly number: string } | undefined {
  const colon = id.indexOf(':')
  const number = id.slice(colon + 1)
  return colon > 0 && isLotNumber(number) ? { saleId: id.slice(0, colon) as SaleId, number } : undefined
}

/** Sorts as text in the order of the catalogue. */
export function placeOfLot(number: string): string {
  const digits = number.replace(/[A-Z]$/, '')
  return `${digits.padStart(6, '0')}${number.slice(digits.length)}`
}

export function numberAtPlace(place: string): string {
  return place.replace(/^0+/, '')
}
