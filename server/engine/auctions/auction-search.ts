/**
 * Searches a list of auctions for words, with the best matches first.
 *
 * A page cannot read a long list whole. So each rank has its own place in the list and reads a limited stretch from there,
 * and worse matches fill the room that better ones leave. The cursor holds all the places, as in `PLACE~PLACE~PLACE`, so
 * paging repeats no match and skips none, while the list does not change. Source: docs/internals/spec.md PAGE8.
 */
import {
  matchRanks,
  matchWords,
  rankMatch,
  type SearchText,
  searchTextOf,
} from '../../../protocol/auctions/search.ts'
import { readWantedLot } from '../../../protocol/auctions/search-query.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { pageBytesMax } from '../../../protocol/limits.ts'
import type { AuctionView } from '../../../state-cluster/engine.ts'
import { wireView } from '../frames/frames.ts'

/** How many auctions one read fetches from the cluster. */
export const listedAtOnce = 100

/**
 * Reads for one page of auctions, or for each rank of a search. A search that finds little ends its page early, with a
 * `next`, so its cost is limited.
 */
export const listPartsMax = 10

/** A rank's place is a cursor of the cluster, or one of these. */
const startPlace = ''
const endPlace = 'end'

/** The paging parameters of every list. */
export interface Part {
  readonly after?: string
  readonly limit: number
}

/** One read of a list. */
export interface Scan {
  readonly auctions: readonly AuctionView[]
  /** The auctions that passed the filters. */
  readonly found: readonly AuctionView[]
  readonly next?: string
}

type Scanner = (part: Part) => Promise<Scan>

interface RankPage {
  readonly found: readonly AuctionView[]
  /** Where the rank continues. */
  readonly place: string
  /** The next match did not fit. */
  readonly isFull: boolean
}

export const measureDescriptions = (auctions: readonly AuctionView[]): number =>
  auctions.reduce((sum, { item }) => sum + (item?.length ?? 0), 0)

/** Serves one request. Without words, it matches every auction and changes no order. */
export class AuctionSearch {
  readonly #q: string | undefined
  readonly #hasWords: (text: SearchText) => boolean
  readonly #rank: (text: SearchText) => number
  readonly #ranks = new Map<AuctionId, number>()
  /** Ranks that are at the same place share their reads. */
  readonly #scans = new Map<string, Scan>()

  constructor(q: string | undefined) {
    this.#q = q
    this.#hasWords = matchWords(q ?? '')
    this.#rank = rankMatch(q ?? '')
  }

  /** Remembers the rank of a match, because an entry of the page may lack the description. */
  matches(view: AuctionView): boolean {
    if (this.#q === undefined) return true
    const text = searchTextOf(wireView(view))
    if (!this.#hasWords(text)) return false
    this.#ranks.set(view.id, this.#rank(text))
    return true
  }

  putBestFirst<Entry extends { readonly id: AuctionId }>(entries: readonly Entry[]): Entry[] {
    const rankOf = ({ id }: Entry): number => this.#ranks.get(id) ?? 0
    return entries.toSorted((one, other) => rankOf(one) - rankOf(other))
  }

  /** Finds a whole page of at most `limit` matches. `scan` must filter with `matches`. */
  async findBest({ after, limit }: Part, scan: Scanner): Promise<Omit<Scan, 'auctions'>> {
    const places = this.#readPlaces(after)
    const found: AuctionView[] = []
    for (const [rank, place] of places.entries()) {
      const page = await this.#findInRank(rank, place, limit - found.length, scan)
      found.push(...page.found)
      places[rank] = page.place
      if (page.isFull) break
    }
    return places.every((place) => place === endPlace) ? { found } : { found, next: places.join('~') }
  }

  /** A cursor of release 0.12.0 has one place, which then holds for every rank. */
  #readPlaces(cursor = startPlace): string[] {
    const given = cursor.split('~')
    const isNumber = readWantedLot(this.#q ?? '') !== undefined
    return Object.values(matchRanks).map((rank) =>
      rank === matchRanks.number && !isNumber ? endPlace : (given[rank] ?? cursor),
    )
  }

  /**
   * Reads at least as far as a page without ranks would, whatever the size of its reads. That is why a read that ends early
   * does not end the stretch, and why one more read follows the one that uses up the bytes.
   */
  async #findInRank(rank: number, from: string, room: number, scan: Scanner): Promise<RankPage> {
    const found: AuctionView[] = []
    let place = from
    let bytes = 0
    for (let parts = 0; parts < listPartsMax && place !== endPlace; parts++) {
      const part = await this.#readPart(rank, place, room - found.length, scan)
      found.push(...part.found)
      place = part.place
      if (part.isFull) return { found, place, isFull: true }
      if (bytes >= pageBytesMax) break
      bytes += part.bytes
    }
    return { found, place, isFull: false }
  }

  /** The cluster gives a cursor only for the end of a read, so this reads again up to the first match that does not fit. */
  async #readPart(
    rank: number,
    place: string,
    room: number,
    scan: Scanner,
  ): Promise<RankPage & { readonly bytes: number }> {
    let limit = listedAtOnce
    while (limit > 0) {
      const key = `${place} ${limit}`
      const read =
        this.#scans.get(key) ?? (await scan({ limit, ...(place !== startPlace && { after: place }) }))
      this.#scans.set(key, read)

      const found = read.found.filter(({ id }) => this.#ranks.get(id) === rank)
      const surplus = found[room]
      if (surplus === undefined) {
        const bytes = measureDescriptions(read.auctions)
        return { found, place: read.next ?? endPlace, isFull: limit < listedAtOnce, bytes }
      }
      limit = read.auctions.indexOf(surplus)
    }
    return { found: [], place, isFull: true, bytes: 0 }
  }
}
