/**
 * One sale's public lots in memory, shared by all readers.
 *
 * Events only mark a lot as outdated, and the next reader has it read again, so no rule of the state machine is repeated here.
 */

import { createHash } from 'node:crypto'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { SharedRead } from '../../../lib/runtime/shared-read.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { writeLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import { computeLotTotal } from '../../../protocol/auctions/multiplier.ts'
import { matchWords, putBestFirst, type SearchText, searchTextOf } from '../../../protocol/auctions/search.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { addCapped } from '../../../protocol/money.ts'
import type { CardPrices, CardTexts, CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import { findNextToCall } from '../../../protocol/sales/call-order.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { findTraits } from '../../../protocol/sales/sale-kinds.ts'
import { type Cluster, reads, type SaleView } from '../../../state-cluster/engine.ts'
import { shortenItem } from '../board/cards.ts'
import { wireView } from '../frames/frames.ts'
import { summariseLiveLots } from './live-summary.ts'
import { findSectionId, summariseSections } from './section-summaries.ts'

const lotsPerRead = 100

type Prices = CardPrices['lots'][number]

interface Entry {
  readonly number: string
  readonly text: CardTexts['lots'][number]
  readonly words: SearchText
  /** A lot without an estimate in figures counts by its opening bid. */
  readonly lowEstimate: number
  readonly hash: string
  prices: Prices
  /** The text and the prices together, kept for the first lots. */
  card?: AuctionView | undefined
  /** What the lot sold for, with all its units and second ones. */
  hammer: number
}

const hashText = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16)
const isEnded = ({ status }: Prices): boolean =>
  status === 'sold' || status === 'passed' || status === 'cancelled'
const isInGroup = ({ closingGroup, live, status }: Prices, name: string): boolean =>
  closingGroup === name && status !== 'cancelled' && !live
const priceOf = ({ prices }: Entry): number => prices.price ?? prices.openingBid

const parts = {
  coming: (lot: Prices) => !isEnded(lot),
  unbid: (lot: Prices) => !isEnded(lot) && lot.bidCount === 0,
  over: isEnded,
}

const orders = {
  closing: ({ prices: a }: Entry, { prices: b }: Entry) =>
    Number(isEnded(a)) - Number(isEnded(b)) || a.closesAt - b.closesAt,
  lowest: (a: Entry, b: Entry) => priceOf(a) - priceOf(b),
  highest: (a: Entry, b: Entry) => priceOf(b) - priceOf(a),
}

/** Updates `known` in place if the lot has not been edited. */
function buildEntry(view: AuctionView, hammerTotal: number | undefined, known: Entry | undefined): Entry {
  const hammer = hammerTotal ?? (view.status === 'sold' ? computeLotTotal(view, view.hammerPrice ?? 0) : 0)
  const { allocations: _, increments: __, item, tags, title, ...prices } = view
  if (
    known !== undefined &&
    known.prices.version === view.version &&
    known.prices.relistedSeq === view.relistedSeq
  )
    return Object.assign(known, { prices, hammer, card: undefined })
  const { estimate } = detailsOf(item)
  return {
    number: lotOfId(view.id)?.number ?? '',
    text: { id: view.id, title, tags, item: shortenItem(item) },
    words: searchTextOf(view),
    lowEstimate: typeof estimate === 'object' ? estimate.low : computeLotTotal(view, view.openingBid),
    hash: hashText(JSON.stringify([view.id, title, tags, item, view.section])),
    prices,
    hammer,
  }
}

export class SaleIndex {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #outdated = new Set<AuctionId>()
  readonly #update = new SharedRead(() => this.#readChanges())
  #sale: SaleView
  #needsAll = true
  /** In catalogue order. */
  #entries = new Map<string, Entry>()
  #texts: { readonly version: string; readonly ranges: string } | undefined
  #summary: CatalogueSummary | undefined

  constructor(cluster: Pick<Cluster, 'read'>, sale: SaleView) {
    this.#cluster = cluster
    this.#sale = sale
  }

  markOutdated(id: AuctionId): void {
    this.#outdated.add(id)
  }

  /** Resolves once the index shows every event that was marked before the call. Rejects with `ClusterError`. */
  update(sale: SaleView): Promise<void> {
    const before = this.#sale
    this.#needsAll ||=
      sale.lots !== before.lots ||
      sale.version !== before.version ||
      sale.unpublishedLots !== before.unpublishedLots
    this.#sale = sale
    return this.#update.ask()
  }

  get version(): string {
    return this.#describeTexts().version
  }

  get summary(): CatalogueSummary {
    this.#summary ??= this.#summarise()
    return this.#summary
  }

  /** Leaves out numbers that the sale does not have. */
  pick(numbers: readonly string[]): readonly Entry[] {
    return numbers.flatMap((number) => this.#entries.get(`${this.#sale.id}:${number}`) ?? [])
  }

  /** The first lots of the catalogue, each with its text and its prices. */
  listFirstCards(count: number): AuctionView[] {
    const cards: AuctionView[] = []
    for (const entry of this.#entries.values()) {
      if (cards.length === count) break
      entry.card ??= { ...entry.prices, ...entry.text }
      cards.push(entry.card)
    }
    return cards
  }

  /** Returns the matching lots as ranges. */
  search({ closingGroup, max, q, section, show, sort, tag }: HttpQueryOf<'lotIndex'>): string {
    if ((closingGroup ?? max ?? q ?? section ?? show ?? sort ?? tag) === undefined)
      return this.#describeTexts().ranges
    const hasWords = matchWords(q ?? '')
    const found = [...this.#entries.values()]
      .filter(
        (one) =>
          (show === undefined || parts[show](one.prices)) && (max === undefined || one.lowEstimate <= max),
      )
      .filter(({ text }) => tag === undefined || text.tags.some((one) => one.toLowerCase().startsWith(tag)))
      .filter(({ prices }) => section === undefined || findSectionId(this.#sale, prices) === section)
      .filter(({ prices }) => closingGroup === undefined || isInGroup(prices, closingGroup))
      .filter(({ words }) => hasWords(words))
    if (sort !== undefined) found.sort(orders[sort])
    return writeLotRanges(putBestFirst(found, q ?? '', ({ words }) => words).map(({ number }) => number))
  }

  /** The version comes from the content, so all servers agree on it, also after a restore. */
  #describeTexts(): { readonly version: string; readonly ranges: string } {
    this.#texts ??= {
      version: hashText(Array.from(this.#entries.values(), ({ hash }) => hash).join()),
      ranges: writeLotRanges(Array.from(this.#entries.values(), ({ number }) => number)),
    }
    return this.#texts
  }

  #summarise(): CatalogueSummary {
    const counts = { scheduled: 0, open: 0, paused: 0, sold: 0, passed: 0, cancelled: 0 }
    let hammer = 0
    let closing: Entry | undefined
    let opening: Entry | undefined
    let nextCloseMs: number | undefined
    for (const entry of this.#entries.values()) {
      const { closesAt, opensAt, status } = entry.prices
      counts[status] += 1
      hammer = addCapped(hammer, entry.hammer)
      if (status === 'scheduled' && opensAt < (opening?.prices.opensAt ?? Infinity)) opening = entry
      if ((status === 'open' || status === 'paused') && closesAt < (closing?.prices.closesAt ?? Infinity))
        closing = entry
      if (!entry.prices.live && (status === 'open' || status === 'scheduled'))
        nextCloseMs = Math.min(closesAt, nextCloseMs ?? Infinity)
    }
    if (opening?.prices.live) {
      const next = findNextToCall(Array.from(this.#entries.values(), ({ prices }) => prices))
      opening = next && this.#entries.get(next.id)
    }

    const { cancelled, open, passed, scheduled, sold } = counts
    const [first] = this.#entries.values()
    const { mode, sections } = this.#sale.terms
    const entries = sections && [...this.#entries.values()]
    const called = entries?.find(
      ({ prices }) => prices.live && prices.status !== 'scheduled' && !isEnded(prices),
    )
    const front = called ?? (findTraits({ mode }).closing !== 'together' && (closing ?? opening))
    const live = summariseLiveLots([...this.#entries.values()])
    return {
      ...(entries && {
        sections: summariseSections(
          this.#sale,
          entries.map(({ prices }) => prices),
        ),
      }),
      version: this.version,
      count: this.#entries.size,
      scheduled,
      open,
      sold,
      hammer,
      over: sold + passed + cancelled,
      ...(cancelled > 0 && { withdrawn: cancelled }),
      ...(first && { first: first.number }),
      ...(front && { front: front.number }),
      ...(nextCloseMs !== undefined && { closesAt: nextCloseMs }),
      ...(live && { live }),
    }
  }

  async #readChanges(): Promise<void> {
    const ids = [...this.#outdated]
    const needsAll =
      this.#needsAll || ids.length > 10 * lotsPerRead || ids.some((id) => !this.#entries.has(id))
    if (!needsAll && ids.length === 0) return
    this.#outdated.clear()
    this.#needsAll = false
    try {
      await (needsAll ? this.#readAll() : Promise.all(ids.map((id) => this.#readOne(id))))
    } catch (error) {
      this.#needsAll = true
      throw error
    }
    this.#summary = undefined
  }

  async #readOne(auctionId: AuctionId): Promise<void> {
    const view = await this.#cluster.read(reads.auction, { auctionId })
    const known = this.#entries.get(auctionId)
    if (view === undefined) this.#entries.delete(auctionId)
    else this.#entries.set(auctionId, buildEntry(wireView(view), view.hammerTotal, known))
    if (this.#entries.get(auctionId) !== known) this.#texts = undefined
  }

  async #readAll(): Promise<void> {
    const { id: saleId, stage } = this.#sale
    const entries = new Map<string, Entry>()
    const draft = stage === 'draft' && ({ draft: true } as const)
    const pages = iteratePages((after?: string) =>
      this.#cluster.read(draft ? reads.previews : reads.lots, {
        saleId,
        limit: lotsPerRead,
        ...(after && { after }),
      }),
    )
    for await (const page of pages) {
      for (const view of page?.lots ?? [])
        entries.set(
          view.id,
          buildEntry({ ...wireView(view), ...draft }, view.hammerTotal, this.#entries.get(view.id)),
        )
      // Lets bids through, which an in-process read would not do by itself.
      await new Promise(setImmediate)
    }
    this.#entries = entries
    this.#texts = undefined
  }
}
