/**
 * Searches a list of auctions for words, with the best matches first.
 *
 * A page cannot read a long list whole, so the list is read once for each rank. The cursor `rRANK~CURSOR` names the rank and
 * the place in the list, so paging skips no match. Source: docs/internals/spec.md PAGE8.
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
import type { AuctionView } from '../../../state-cluster/engine.ts'
import { wireView } from '../frames/frames.ts'

/** How many auctions one read fetches from the cluster. */
export const listedAtOnce = 100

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
  /** False if the read ended early, so that the page should end too. */
  readonly isWhole: boolean
}

/** Serves one request. Without words, it matches every auction and changes no order. */
export class AuctionSearch {
  readonly #q: string | undefined
  readonly #hasWords: (text: SearchText) => boolean
  readonly #rank: (text: SearchText) => number
  readonly #ranks = new Map<AuctionId, number>()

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

  /** Finds at most `limit` matches of the cursor's rank. `scan` must filter with `matches`. */
  async scanByRank(part: Part, scan: (part: Part) => Promise<Scan>): Promise<Scan> {
    const isNumber = readWantedLot(this.#q ?? '') !== undefined
    const cursor = part.after ?? `r${isNumber ? matchRanks.number : matchRanks.wholeWords}~`
    const [, digit, after] = /^r([0-2])~(.*)$/.exec(cursor) ?? []
    // Fallback for release 0.12.0, whose cursors have no rank.
    if (digit === undefined) return await scan(part)

    const rank = Number(digit)
    for (let limit = listedAtOnce; ; ) {
      const { next, ...read } = await scan({ limit, ...(after && { after }) })
      const found = read.found.filter(({ id }) => this.#ranks.get(id) === rank)
      const surplus = found[part.limit]
      // The cluster gives a cursor only for the end of a read, so read again up to the first match that does not fit.
      if (surplus !== undefined) limit = read.auctions.indexOf(surplus)
      else if (next !== undefined) return { ...read, found, next: `r${rank}~${next}` }
      else if (rank === matchRanks.parts) return { ...read, found }
      else return { ...read, found, next: `r${rank + 1}~`, isWhole: true }
    }
  }
}
