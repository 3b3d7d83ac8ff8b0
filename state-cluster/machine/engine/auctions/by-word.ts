/**
 * Indexes the auctions that have not ended by the words of their titles and tags. Practice lots are left out.
 *
 * Invariant: only reads use this index. Words depend on Unicode tables, which differ between versions of Node, so a command
 * that used them could compute another result on each replica.
 * Source: docs/internals/spec.md MATCH8.
 */
import { collectLotWords, type InterestWords } from '../../../../protocol/auctions/interest-words.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { OrderedSet } from '../../core/ordered-set.ts'
import type { Auction } from './auction.ts'

/** Auctions that one search examines on a shelf, so that it delays no bid. */
const examinedMax = 20_000

export interface ShelfSearch {
  readonly interests: readonly InterestWords[]
  readonly order: 'oldest' | 'latest'
  readonly limit: number
  /** The search ends at the first ordinal for which this is true. */
  readonly isBeyond?: (ordinal: number) => boolean
  /** A further condition for a match. */
  readonly accepts?: (ordinal: number) => boolean
}

const sumSizes = (sets: readonly OrderedSet<number>[]): number =>
  sets.reduce((sum, { size }) => sum + size, 0)

/** The lots of one sale, or all single items. */
export class Shelf {
  /** Absent for single items. */
  readonly saleId: SaleId | undefined
  /** How many auctions have each tag. */
  readonly tagCounts = new Map<string, number>()
  private readonly ordinalsByWord = new Map<string, OrderedSet<number>>()

  constructor(saleId: SaleId | undefined) {
    this.saleId = saleId
  }

  /** Every auction has a word. */
  get isEmpty(): boolean {
    return this.ordinalsByWord.size === 0
  }

  add({ ordinal, terms }: Auction): void {
    for (const tag of terms.tags) this.tagCounts.set(tag, (this.tagCounts.get(tag) ?? 0) + 1)

    for (const word of collectLotWords(terms)) {
      this.ordinalsByWord.getOrInsertComputed(word, () => new OrderedSet<number>()).add(ordinal)
    }
  }

  remove({ ordinal, terms }: Auction): void {
    for (const tag of terms.tags) {
      const left = (this.tagCounts.get(tag) ?? 1) - 1
      if (left === 0) this.tagCounts.delete(tag)
      else this.tagCounts.set(tag, left)
    }

    for (const word of collectLotWords(terms)) {
      const ordinals = this.ordinalsByWord.get(word)
      ordinals?.delete(ordinal)
      if (ordinals?.size === 0) this.ordinalsByWord.delete(word)
    }
  }

  /** The ordinals of the first auctions that match any of the interests. */
  search(search: ShelfSearch): number[] {
    const { interests, limit, order } = search
    const found = new Set(interests.flatMap((interest) => this.searchOne(interest, search)))
    return [...found].sort((one, other) => (order === 'oldest' ? one - other : other - one)).slice(0, limit)
  }

  /** Walks the auctions that have the interest's rarest word, and looks up its other words. */
  private searchOne(interest: InterestWords, search: ShelfSearch): number[] {
    const { accepts, interests, isBeyond, limit, order } = search
    const [rarest = [], ...others] = interest
      .map((forms) => forms.flatMap((form) => this.ordinalsByWord.get(form) ?? []))
      .sort((one, other) => sumSizes(one) - sumSizes(other))
    const hasOthers = (ordinal: number): boolean =>
      others.every((sets) => sets.some((set) => set.has(ordinal)))

    return rarest.flatMap((set) => {
      const found: number[] = []
      let ordinal: number | undefined
      for (let left = examinedMax / interests.length; left > 0 && found.length < limit; left--) {
        ordinal = order === 'oldest' ? set.firstAfter(ordinal) : set.lastBefore(ordinal)
        if (ordinal === undefined || isBeyond?.(ordinal)) break
        if (hasOthers(ordinal) && accepts?.(ordinal) !== false) found.push(ordinal)
      }
      return found
    })
  }
}

export class ByWord {
  private readonly shelves = new Map<SaleId | undefined, Shelf>()

  /** Returns `undefined` if the sale has no lot left to bid on. */
  findShelf(saleId: SaleId | undefined): Shelf | undefined {
    return this.shelves.get(saleId)
  }

  /** In no particular order. */
  listShelves(): Shelf[] {
    return [...this.shelves.values()]
  }

  add(auction: Auction): void {
    if (isPractice(auction.id)) return
    const saleId = lotOfId(auction.id)?.saleId
    this.shelves.getOrInsertComputed(saleId, () => new Shelf(saleId)).add(auction)
  }

  /** The auction must have the title and the tags with which it was added. */
  remove(auction: Auction): void {
    if (isPractice(auction.id)) return
    const saleId = lotOfId(auction.id)?.saleId
    const shelf = this.shelves.get(saleId)
    shelf?.remove(auction)
    if (shelf?.isEmpty) this.shelves.delete(saleId)
  }
}
