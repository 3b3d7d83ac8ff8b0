/**
 * The units of a lot with a multiplier, once it has ended. Its terms are fixed by then, so a correction of their number is in
 * its purchases, and whatever sells the lot again takes the number from there.
 *
 * Source: docs/internals/spec.md TIMES5, TIMES6.
 */
import { pickMultiplier } from '../../../../../protocol/auctions/multiplier.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import type { AuctionTerms } from '../../../engine/auctions/commands.ts'
import { type Book, type Purchase, reopenedReason } from '../book.ts'

/** The units that the lot's one buyer gets. It is 1 for a lot without a multiplier. */
export function countLotUnits(book: Book | undefined, { endedAtMs, hasEnded, id, terms }: Auction): number {
  if (terms.multiplier === undefined) return 1
  const last = hasEnded ? book?.purchasesOfLot(id).findLast(({ via }) => via !== 'second_one') : undefined
  if (last === undefined) return terms.multiplier

  // The terms may have changed since a purchase from before a reopening.
  const { quantity, voided } = last
  const isOutdated = voided !== undefined && (voided.atMs < endedAtMs || voided.reason === reopenedReason)
  return isOutdated ? terms.multiplier : quantity
}

export function withCorrectedUnits(book: Book | undefined, lot: Auction, terms: AuctionTerms): AuctionTerms {
  const { multiplier: _, ...rest } = terms
  return { ...rest, ...pickMultiplier({ multiplier: countLotUnits(book, lot) }) }
}

/** A sale has no multi-unit auctions, so this needs only the book, which outlives the lot. */
export const wasMultiplied = (book: Book, { auctionId }: Purchase): boolean =>
  book.header.kind === 'sale' && book.purchasesOfLot(auctionId).some(({ quantity }) => quantity > 1)
