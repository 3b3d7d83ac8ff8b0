/**
 * The units of a lot with a multiplier, once it has ended. Its terms are fixed by then, so a correction of their number is in
 * its purchases, and whatever sells the lot again takes the number from there.
 *
 * Source: docs/internals/spec.md TIMES5, TIMES6.
 */
import { pickMultiplier } from '../../../../../protocol/auctions/multiplier.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import type { AuctionTerms } from '../../../engine/auctions/commands.ts'
import type { Book, Purchase } from '../book.ts'

/** The units that the lot's one buyer gets. It is 1 for a lot without a multiplier. */
export function countLotUnits(book: Book | undefined, { hasEnded, id, terms }: Auction): number {
  if (terms.multiplier === undefined) return 1
  const last = hasEnded ? book?.purchasesOfLot(id).findLast(({ via }) => via !== 'second_one') : undefined
  return last?.quantity ?? terms.multiplier
}

export function withCorrectedUnits(book: Book | undefined, lot: Auction, terms: AuctionTerms): AuctionTerms {
  const { multiplier: _, ...rest } = terms
  return { ...rest, ...pickMultiplier({ multiplier: countLotUnits(book, lot) }) }
}

/** A sale has no multi-unit auctions, so this needs only the book, which outlives the lot. */
export const wasMultiplied = (book: Book, { auctionId }: Purchase): boolean =>
  book.header.kind === 'sale' && book.purchasesOfLot(auctionId).some(({ quantity }) => quantity > 1)
