/**
 * Writes the lots of a payment as one short text, for an event and for a provider's metadata.
 *
 * The text has lot numbers with commas between them. `=` is a standalone auction, and a final `*` means that lots were left out.
 */
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { lotOfId } from '../../../../../protocol/sales/lots.ts'

/** Keeps an event below 16 kB. */
export const packedLotsLength = 10_000

export const nameLot = (bookId: string, auctionId: AuctionId): string =>
  auctionId === bookId ? '=' : (lotOfId(auctionId)?.number ?? '*')

export function packLots(bookId: string, lots: Iterable<AuctionId>): string {
  const packed = [...new Set(lots)].map((lot) => nameLot(bookId, lot)).join(',')
  if (packed.length <= packedLotsLength) return packed
  return `${packed.slice(0, packed.lastIndexOf(',', packedLotsLength - 2))},*`
}

export const unpackLots = (packed: string): string[] => (packed === '' ? [] : packed.split(','))
