/**
 * Finds the auctions outside any sale that a caller manages, for their list and for the office's search.
 *
 * The state nodes name the auctions, and this index keeps the seller and the words of each until it changes.
 * Source: docs/internals/spec.md SEARCH3.
 */
import { setImmediate } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import {
  matchRanks,
  matchWords,
  rankMatch,
  type SearchText,
  searchTextOf,
} from '../../../protocol/auctions/search.ts'
import type { AuctionId, GroupId, SubjectId } from '../../../protocol/ids.ts'
import { type Cluster, reads, type SingleItem } from '../../../state-cluster/index.ts'
import { isStaff, may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { wireView } from '../../engine/frames/frames.ts'

const itemsPerRead = 250
const keptCharacters = 16_000_000
/** Counts against `keptCharacters` for each item, besides its words. */
const entryCharacters = 400
/** An item is read again after this long, because a restore can give the same `seq` to another version. */
const keptMs = 10 * 60_000

interface Entry {
  readonly seq: number
  readonly hasEnded: boolean
  readonly sellerId: SubjectId
  readonly words: SearchText
}

export interface ItemQuery {
  readonly cluster: Cluster
  readonly identity: Identity
  readonly hasEnded: boolean
  readonly q?: string
  /** Items of each group. Those that match only by parts of words do not count, so that they hide no better match. */
  readonly limit: number
  /** The most items of each group that are examined. */
  readonly itemsMax: number
  /** The `next` of the previous page. */
  readonly after?: string | undefined
}

interface ItemMatch {
  readonly id: AuctionId
  /** One of `matchRanks`. */
  readonly rank: number
}

export interface ItemPage {
  readonly matches: readonly ItemMatch[]
  /** For each group, the ordinal before which to continue, or 0 at its end. Absent if all groups are at their end. */
  readonly next?: string
}

interface GroupPage {
  readonly matches: readonly ItemMatch[]
  readonly before: number
}

export class SingleItems {
  readonly #entries = new LRUCache<AuctionId, Entry>({
    maxSize: keptCharacters,
    sizeCalculation: ({ words }) => words.text.length + entryCharacters,
    ttl: keptMs,
  })

  /** Rejects with `ClusterError`. */
  async find(query: ItemQuery): Promise<ItemPage> {
    const cursors = query.after?.split('.').map(Number)
    const pages = await Promise.all(
      query.cluster.groups.map((groupId, at) =>
        this.#findInGroup(query, groupId, cursors && (cursors[at] ?? 0)),
      ),
    )
    const matches = pages.flatMap((page) => page.matches)
    const befores = pages.map(({ before }) => before)
    return befores.some((before) => before > 0) ? { matches, next: befores.join('.') } : { matches }
  }

  async #findInGroup(query: ItemQuery, groupId: GroupId, start: number | undefined): Promise<GroupPage> {
    const { cluster, hasEnded, identity, limit, q = '' } = query
    const own = may(identity, 'sale.read') ? {} : { sellerId: subjectOf(identity) }
    const hasWords = matchWords(q)
    const rankOf = rankMatch(q)
    const matches: ItemMatch[] = []
    let wholeCount = 0

    let before = start
    for (let left = query.itemsMax; left > 0 && before !== 0; left -= itemsPerRead) {
      const wanted = {
        groupId,
        hasEnded,
        limit: Math.min(left, itemsPerRead),
        ...own,
        ...(before && { before }),
      }
      const page = await cluster.read(reads.singleItems, wanted)
      for (const item of page.items) {
        const entry = await this.#readEntry(cluster, item)
        if (entry === undefined || !isStaff(identity, entry) || !hasWords(entry.words)) continue
        if (wholeCount === limit) return { matches, before: item.ordinal + 1 }
        const rank = rankOf(entry.words)
        matches.push({ id: item.id, rank })
        if (rank !== matchRanks.parts) wholeCount += 1
      }
      before = page.next ?? 0
      // Lets bids through, which an in-process read would not do by itself.
      await setImmediate()
    }
    return { matches, before: before ?? 0 }
  }

  async #readEntry(cluster: Cluster, { id, seq }: SingleItem): Promise<Entry | undefined> {
    const kept = this.#entries.get(id)
    if (seq === undefined ? kept?.hasEnded : seq === kept?.seq) return kept

    const view = await cluster.read(reads.auction, { auctionId: id })
    if (view === undefined) return undefined
    const entry = {
      seq: view.seq,
      hasEnded: ['sold', 'passed', 'cancelled'].includes(view.status),
      sellerId: view.sellerId,
      words: searchTextOf(wireView(view)),
    }
    this.#entries.set(id, entry)
    return entry
  }
}
