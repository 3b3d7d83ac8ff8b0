/** Finds the auctions that match one buyer's interests, in all groups. Source: docs/internals/spec.md MATCH5, MATCH8. */
import { parseInterest } from '../../../../protocol/auctions/interest-words.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import { lotOfId, placeOfLot } from '../../../../protocol/sales/lots.ts'
import type { DomainState } from '../../core/domain.ts'
import type { ReadSource } from '../../core/read.ts'
import type { Auction } from '../../engine/auctions/auction.ts'
import type { Shelf, ShelfSearch } from '../../engine/auctions/by-word.ts'
import { hasKnownClose } from '../../engine/auctions/next-closes.ts'
import { listPublicShelves, searchLatest } from '../../engine/auctions/word-reads.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import {
  type Found,
  findSellerName,
  listMatchedInterests,
  type Match,
  type ParsedInterest,
  viewMatch,
} from './match-view.ts'

/** The auctions that a daily notice covers. */
export interface ItemsPeriod {
  /** By group: the number of auctions that are too old. */
  readonly seen?: readonly number[] | undefined
  /** Without `seen`: the time before which auctions are too old. */
  readonly sinceMs?: number | undefined
  /** Open auctions from after this time are left for the next notice. */
  readonly untilMs?: number
  /** Older auctions that count too. */
  readonly edited?: readonly AuctionId[]
}

const placeOf = ({ auction }: Found): string => placeOfLot(lotOfId(auction.id)?.number ?? '')

const closesBy = (lot: Auction, byMs: number | undefined): boolean =>
  byMs === undefined || (hasKnownClose(lot) && lot.closesAtMs <= byMs)

/** Spares a search that would examine every matching lot, and find none. */
const hasCloseBy = ({ auctions }: DomainState, saleId: SaleId, byMs: number | undefined): boolean =>
  byMs === undefined || (auctions.nextCloses.findMs(saleId) ?? Number.POSITIVE_INFINITY) <= byMs

export class MatchSearch {
  private readonly states: readonly DomainState[]
  private readonly first: DomainState
  private readonly interests: readonly ParsedInterest[]
  private readonly limit: number

  constructor(sources: readonly ReadSource[], { interests }: Buyer, limit: number) {
    this.states = sources.map(({ state }) => state)
    this.first = this.states[0] as DomainState
    this.interests = interests.map((interest) => ({ interest, words: parseInterest(interest) }))
    this.limit = limit
  }

  /** The latest first. */
  listLatest(): Match[] {
    const found = this.states.flatMap((state) =>
      searchLatest(state, listPublicShelves(state), this.planSearch(state)).map((auction) => ({
        state,
        auction,
      })),
    )
    return this.viewLatest(found)
  }

  /** The first lots that were published, in the order of the catalogue. `closesByMs` leaves only lots with a known close up to then. */
  listInSale(saleId: SaleId, closesByMs?: number): Match[] {
    const found = this.states.flatMap((state) => {
      if (!hasCloseBy(state, saleId, closesByMs)) return []
      const shelf = state.sales.get(saleId)?.isHidden ? undefined : state.auctions.byWord.findShelf(saleId)
      const search = this.planSearch(state)
      const accepts = (ordinal: number): boolean =>
        search.accepts?.(ordinal) !== false && closesBy(state.auctions.at(ordinal) as Auction, closesByMs)
      const ordinals = shelf?.search({ ...search, accepts, order: 'oldest' }) ?? []
      return ordinals.map((ordinal) => ({ state, auction: state.auctions.at(ordinal) as Auction }))
    })
    return found
      .map((one) => ({ one, place: placeOf(one) }))
      .sort((x, y) => (x.place < y.place ? -1 : 1))
      .map(({ one }) => viewMatch(this.first, one, this.interests))
  }

  /** Single items and the lots of independent sellers, the latest first. */
  listItems({ edited = [], seen, sinceMs = 0, untilMs = Number.POSITIVE_INFINITY }: ItemsPeriod): Match[] {
    const found = this.states.flatMap((state, group) => {
      const at = (ordinal: number): Auction => state.auctions.at(ordinal) as Auction
      const isLater = ({ opensAtMs, status }: Auction): boolean =>
        status !== 'scheduled' && opensAtMs > untilMs
      const search = this.planSearch(state)
      const shelves = listPublicShelves(state).filter((shelf) => this.isDaily(state, shelf))

      const created = searchLatest(state, shelves, {
        ...search,
        // No auction opens before it is created, so the remaining ones are too old as well.
        isBeyond: (ordinal) => (seen ? ordinal <= (seen[group] ?? 0) : at(ordinal).opensAtMs < sinceMs),
        accepts: (ordinal) => search.accepts?.(ordinal) !== false && !isLater(at(ordinal)),
      })
      const reworded = edited
        .flatMap((id) => state.auctions.inMemory(id) ?? [])
        .filter((auction) => !auction.hasEnded && listMatchedInterests(auction, this.interests).length > 0)
      return [...new Set([...created, ...reworded])].map((auction) => ({ state, auction }))
    })
    return this.viewLatest(found)
  }

  private isDaily({ sales }: DomainState, { saleId }: Shelf): boolean {
    const sale = saleId && sales.get(saleId)
    return sale === undefined || findSellerName(this.first, sale) !== undefined
  }

  /** Until the feature is on, a match also needs an interest among its tags. */
  private planSearch({ auctions }: DomainState): Omit<ShelfSearch, 'order'> {
    const { first, interests, limit } = this
    const search = { interests: interests.map(({ words }) => words), limit }
    if (first.group.has('delivered_notices')) return search

    const hasTag = (ordinal: number): boolean =>
      interests.some(({ interest }) => auctions.at(ordinal)?.terms.tags.includes(interest))
    return { ...search, accepts: hasTag }
  }

  private viewLatest(found: readonly Found[]): Match[] {
    return found
      .toSorted((one, other) => other.auction.opensAtMs - one.auction.opensAtMs)
      .slice(0, this.limit)
      .map((one) => viewMatch(this.first, one, this.interests))
  }
}
