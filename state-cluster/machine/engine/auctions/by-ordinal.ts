/**
 * An index of the auctions in memory by ordinal (order of creation).
 *
 * Archiving leaves gaps, so the index is split into pages of 256 ordinals, and an empty page uses no memory.
 * The catalogue (archive-events.ts) lists the archived auctions by the same pages.
 *
 * Source: docs/internals/spec.md AUCTION5, ARCHIVE4.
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
/** A page's key in the catalogue, padded so that keys sort numerically. */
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

  /** Counts the auctions of a page that are in memory. */
  countIn(page: number): number {
    return this.pages.get(page)?.count ?? 0
  }
}
