/**
 * Auctions in order of creation, those in memory among those that have left it.
 *
 * A page has 256 ordinals. Pages without an auction in memory cost nothing, however many there were. Leaves what became of
 * the others to the catalogue.
 *
 * Invariant: an ordinal up to the last one is in memory, archived, or removed.
 * Source: docs/reference/spec.md AUCTION5, ARCHIVE4.
 */
import type { Auction } from './auction.ts'

export const ordinalsPerPage = 256

interface Page {
  /** Index = ordinal − first ordinal of the page. */
  readonly auctions: (Auction | undefined)[]
  count: number
}

/** The page of an ordinal; the first one has ordinals 1 to 256. */
export const pageOf = (ordinal: number): number => Math.floor((ordinal - 1) / ordinalsPerPage)
/** The key of a page in the catalogue: keys sort as numbers do. */
export const keyOfPage = (page: number): string => String(page).padStart(12, '0')
const placeOf = (ordinal: number): number => (ordinal - 1) % ordinalsPerPage

export class ByOrdinal {
  private readonly pages = new Map<number, Page>()

  at(ordinal: number): Auction | undefined {
    return this.pages.get(pageOf(ordinal))?.auctions[placeOf(ordinal)]
  }

  add(auction: Auction): void {
    const number = pageOf(auction.ordinal)
    let page = this.pages.get(number)
    if (page === undefined) {
      page = { auctions: [], count: 0 }
      this.pages.set(number, page)
    }
    page.auctions[placeOf(auction.ordinal)] = auction
    page.count++
  }

  remove({ ordinal }: Auction): void {
    const number = pageOf(ordinal)
    const page = this.pages.get(number)
    if (page === undefined) return
    page.auctions[placeOf(ordinal)] = undefined
    page.count--
    if (page.count === 0) this.pages.delete(number)
  }

  /** In order of creation. */
  *all(): Generator<Auction> {
    for (const number of [...this.pages.keys()].sort((one, other) => one - other))
      for (const auction of this.pages.get(number)?.auctions ?? []) if (auction !== undefined) yield auction
  }

  /** How many of a page are in memory. */
  countIn(page: number): number {
    return this.pages.get(page)?.count ?? 0
  }
}
