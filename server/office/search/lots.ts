/**
 * Finds lots across sales, by number and by words.
 *
 * Words in an archived sale are read from disk, so one search reads only some of those sales, and says where to continue.
 * Source: docs/internals/spec.md SEARCH1.
 */
import { LRUCache } from 'lru-cache'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { readLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import {
  matchRanks,
  matchWords,
  rankMatch,
  type SearchText,
  searchTextOf,
} from '../../../protocol/auctions/search.ts'
import { isNumberOnly, type Wanted } from '../../../protocol/auctions/search-query.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotIdOf, lotNumberShape } from '../../../protocol/sales/lots.ts'
import { type Cluster, reads, type SaleView } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import type { Catalogues } from '../../engine/catalogue/catalogues.ts'

/** A search opens no further sale after this many lots, so that it leaves the guests' catalogues in the cache. */
const lotsSearchedMax = 20_000
const keptCharacters = 8_000_000
/** Counts against `keptCharacters` for each lot, besides its words. */
const entryCharacters = 200
/** Words are kept while somebody is searching, because each keystroke is a search. */
const keptMs = 10 * 60_000

interface LotQuery extends Wanted {
  readonly cluster: Cluster
  readonly identity: Identity
  /** In the order in which they are searched. */
  readonly sales: readonly SaleView[]
  /** The search opens no further sale once it has more matches by number or by whole words than this. */
  readonly limit: number
  /** The search reads the words of no further archived sale after this many archived lots. */
  readonly archivedLotsMax: number
}

export interface LotMatch {
  readonly id: AuctionId
  /** Absent for an archived lot that has not been read, because only a page of the matches is shown. */
  readonly title?: string
  readonly sale: SaleView
}

interface Matches {
  readonly numbered: LotMatch[]
  readonly worded: (LotMatch & { readonly words: SearchText })[]
}

interface ArchivedLot {
  readonly id: AuctionId
  readonly words: SearchText
}

const nameLot = ({ label, number }: Wanted): string => String(number ?? label ?? '')

export class LotSearch {
  readonly #catalogues: Catalogues
  readonly #archived = new LRUCache<string, readonly ArchivedLot[]>({
    maxSize: keptCharacters,
    sizeCalculation: (lots) => lots.reduce((sum, { words }) => sum + words.text.length + entryCharacters, 1),
    ttl: keptMs,
    ttlAutopurge: true,
  })

  constructor(catalogues: Catalogues) {
    this.#catalogues = catalogues
  }

  /** Lots with that number come first, and then whole words. `salesSearched` counts the first sales that were searched whole. Rejects with `ClusterError`. */
  async find(query: LotQuery): Promise<{ readonly matches: LotMatch[]; readonly salesSearched: number }> {
    const { archivedLotsMax, cluster, label, limit, sales } = query
    const numbered: LotMatch[] = []
    const whole: LotMatch[] = []
    const partial: LotMatch[] = []
    const rank = rankMatch(query.text)
    let lots = 0
    let archivedLots = 0
    let salesSearched = 0

    for (const [at, sale] of sales.entries()) {
      const isEnough = numbered.length + (label === undefined ? whole.length : 0) > limit
      if (isEnough || lots >= lotsSearchedMax) break
      lots += sale.lots

      const isArchived = await cluster.read(reads.isSaleArchived, { saleId: sale.id })
      // A sale that is still running may be older than many archived ones, so the search goes on.
      if (isArchived && archivedLots >= archivedLotsMax) continue
      if (isArchived && !isNumberOnly(query)) archivedLots += sale.lots
      if (salesSearched === at) salesSearched += 1

      const found = await (isArchived ? this.#findInArchive(query, sale) : this.#findInCatalogue(query, sale))
      numbered.push(...found.numbered)
      for (const match of found.worded) {
        const list = rank(match.words) === matchRanks.parts ? partial : whole
        list.push(match)
      }
    }
    return { matches: [...numbered, ...whole, ...partial], salesSearched }
  }

  async #findInCatalogue(query: LotQuery, sale: SaleView): Promise<Matches> {
    const withDrafts = sale.unpublishedLots !== undefined && may(query.identity, 'catalogue.read', sale)
    const index = await this.#catalogues.readTexts(withDrafts ? { ...sale, stage: 'draft' } : sale)
    const list = (lots: readonly string[]): Matches['worded'] =>
      index.pick(lots).map(({ text: { id, title }, words }) => ({ id, title, sale, words }))

    const lot = nameLot(query)
    const matches = isNumberOnly(query)
      ? []
      : readLotRanges(index.search({ q: query.text }), Number.MAX_SAFE_INTEGER)
    return { numbered: list([lot]), worded: list((matches ?? []).filter((one) => one !== lot)) }
  }

  async #findInArchive(query: LotQuery, sale: SaleView): Promise<Matches> {
    const { cluster, text } = query
    const lot = nameLot(query)
    const numbered = lotNumberShape.test(lot)
      ? await cluster.read(reads.auction, { auctionId: lotIdOf(sale.id, lot) })
      : undefined

    const hasWords = matchWords(text)
    const lots = isNumberOnly(query) ? [] : await this.#readWords(cluster, sale)
    const worded = lots.filter(({ id, words }) => hasWords(words) && id !== numbered?.id)
    return {
      numbered: numbered === undefined ? [] : [{ id: numbered.id, title: numbered.title, sale }],
      worded: worded.map((one) => ({ ...one, sale })),
    }
  }

  async #readWords(cluster: Cluster, sale: SaleView): Promise<readonly ArchivedLot[]> {
    const key = `${sale.id} ${sale.lots}`
    const kept = this.#archived.get(key)
    if (kept !== undefined) return kept

    const { currency } = sale.terms
    const lots: ArchivedLot[] = []
    const pages = iteratePages((after?: string) =>
      cluster.read(reads.archivedTexts, { saleId: sale.id, ...(after && { after }) }),
    )
    for await (const page of pages)
      for (const { id, item = 'null', tags, title } of page.lots)
        lots.push({
          id,
          words: searchTextOf({ currency, id, item: JSON.parse(item), tags: [...tags], title }),
        })
    this.#archived.set(key, lots)
    return lots
  }
}
