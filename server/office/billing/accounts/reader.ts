/**
 * Reads what the accounts need, and writes their files, in small steps.
 *
 * Every step waits for its turn among the exports (export-pace.ts), so bids go first. Source: docs/internals/spec.md REPORT6.
 */

import { setImmediate } from 'node:timers/promises'
import { iteratePages } from '../../../../lib/runtime/read-pages.ts'
import type { AuctionId, GroupId, SaleId } from '../../../../protocol/ids.ts'
import { postingsMax } from '../../../../protocol/office/billing/accounts.ts'
import { exportTables, type TableRecord } from '../../../../protocol/operating/export-tables.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { CalendarPeriod } from '../../../../protocol/values/calendar.ts'
import {
  type BookEvent,
  type Cluster,
  ClusterError,
  type ExportCursor,
  type PaddleView,
  type PledgeView,
  type PurchaseView,
  reads,
  type StaffTerms,
} from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import type { ExportPace } from '../../../engine/limits/export-pace.ts'
import { linkConsignors } from '../statements.ts'
import { Bookkeeper, type Entry, enterDeposit, type TaxListener } from './entries.ts'
import type { Pieces } from './formats.ts'

/** The accounts do not fit in one response. The message says why. */
export class TooLargeError extends Error {}

export class AccountsReader {
  readonly #cluster: Cluster
  readonly #pace: ExportPace
  #postings = 0

  constructor(cluster: Cluster, pace: ExportPace) {
    this.#cluster = cluster
    this.#pace = pace
  }

  /** `work` gets the number of items that it may handle. */
  async step<Result>(work: (limit: number) => Result | Promise<Result>): Promise<Result> {
    await setImmediate()
    return await this.#pace.inTurn(async (limit) => await work(Math.min(limit, 500)))
  }

  /** Folds all events of a book. `keep` selects the entries to return. */
  async readBook(
    bookId: string,
    keep: (entry: Entry) => boolean = () => true,
    onTaxed?: TaxListener,
  ): Promise<{ keeper: Bookkeeper; entries: Entry[] }> {
    const keeper = new Bookkeeper(bookId, onTaxed)
    const entries: Entry[] = []
    let after = 0
    for (let hasMore = true; hasMore;)
      hasMore = await this.step(async (limit) => {
        const page = await this.#cluster.read(reads.bookEvents, { bookId, after, limit })
        for (const { event, position } of page) {
          after = position
          const entry = keeper.enter(event)
          if (entry !== undefined && keep(entry)) entries.push(this.#count(entry))
        }
        return page.length === limit
      })
    return { keeper, entries }
  }

  /** The entries of one sale or standalone auction, in order of time. */
  async readAccounts(
    bookId: string,
    mayHaveDeposits: boolean,
  ): Promise<{ keeper: Bookkeeper; entries: Entry[] }> {
    const { entries, keeper } = await this.readBook(bookId)
    const groupId = this.#cluster.groupOf(bookId as AuctionId)
    const deposits = mayHaveDeposits
      ? await this.#readDeposits(groupId, (entry) => entry.bookId === bookId)
      : []
    return { keeper, entries: sortByTime(deposits.concat(entries)) }
  }

  /** The entries of all books in a period, in order of time. */
  async readPeriod({ fromMs, toMs }: CalendarPeriod): Promise<Entry[]> {
    const isInPeriod = ({ atMs }: { readonly atMs: number }): boolean => atMs >= fromMs && atMs < toMs
    const found: Entry[][] = []
    const register = { groupId: firstGroup(this.#cluster), limit: 0 }
    const hasConsignors = (await this.#cluster.read(reads.consignorPage, register)).revision > 0
    for (const groupId of this.#cluster.groups) {
      found.push(await this.#readDeposits(groupId, isInPeriod))
      // A derived purchase, or a payment with a date of receipt, is dated before its event, so the feed is read to its end.
      const isWanted = (event: BookEvent): boolean =>
        isInPeriod(event) ||
        ('received' in event && isInPeriod(event.received ?? event)) ||
        (event.type === 'purchase_recorded' && isInPeriod({ atMs: event.soldAtMs }))
      for (const bookId of await this.#findBooks(groupId, fromMs, isWanted)) {
        if (hasConsignors) await this.step(() => linkConsignors(this.#cluster, bookId))
        found.push((await this.readBook(bookId, isInPeriod)).entries)
      }
    }
    return sortByTime(found.flat())
  }

  /** Passes the taxable amounts of all books in a period to `onTaxed`. */
  async readTaxes(
    { fromMs, toMs }: Pick<CalendarPeriod, 'fromMs' | 'toMs'>,
    onTaxed: TaxListener,
  ): Promise<void> {
    const isInPeriod = (atMs: number): boolean => atMs >= fromMs && atMs < toMs
    const isWanted = (event: BookEvent): boolean =>
      isInPeriod(event.type === 'purchase_recorded' ? event.soldAtMs : event.atMs)
    for (const groupId of this.#cluster.groups) {
      for (const bookId of await this.#findBooks(groupId, fromMs, isWanted)) {
        await this.step(() => linkConsignors(this.#cluster, bookId))
        await this.readBook(
          bookId,
          () => false,
          (taxed, about) => {
            if (taxed.length > 0 && isInPeriod(about.atMs)) onTaxed(taxed, about)
          },
        )
      }
    }
  }

  /** Empty for a removed sale. */
  async readLots(saleId: SaleId): Promise<StaffTerms[]> {
    const lots: StaffTerms[] = []
    const pages = iteratePages((after?: string) =>
      this.step(() =>
        this.#cluster.read(reads.catalogue, { saleId, limit: 100, ...(after !== undefined && { after }) }),
      ),
    )
    for await (const page of pages) lots.push(...(page?.lots ?? []))
    return lots
  }

  /** The purchases and pledges of a book, by id. */
  async readLines(bookId: string): Promise<Map<string, PurchaseView | PledgeView>> {
    const lines = new Map<string, PurchaseView | PledgeView>()
    const purchasePages = iteratePages((after: number = 0) =>
      this.step((limit) => this.#cluster.read(reads.bookPurchases, { bookId, after, limit })),
    )
    for await (const page of purchasePages) for (const one of page.purchases) lines.set(one.id, one)

    const pledgePages = iteratePages((after: number = 0) =>
      this.step(() => this.#cluster.read(reads.pledges, { bookId, after })),
    )
    for await (const page of pledgePages) for (const one of page.pledges) lines.set(one.id, one)
    return lines
  }

  async readPaddles(saleId: SaleId): Promise<PaddleView[]> {
    const paddles: PaddleView[] = []
    for (;;) {
      const after = paddles.at(-1)?.paddle ?? 0
      const page = await this.step((limit) => this.#cluster.read(reads.paddles, { saleId, after, limit }))
      if (page === undefined || page.length === 0) return paddles
      paddles.push(...page)
    }
  }

  async collect(pieces: Pieces): Promise<Uint8Array> {
    const rest = pieces[Symbol.iterator]()
    const chunks: Uint8Array[] = []
    for (let hasMore = true; hasMore;)
      hasMore = await this.step((limit) => {
        const taken: Uint8Array[] = []
        let next = rest.next()
        for (let left = limit; !next.done; next = rest.next()) {
          if (next.value.length > 0) taken.push(Buffer.from(next.value))
          if (--left === 0) break
        }
        chunks.push(Buffer.concat(taken))
        return !next.done
      })
    return Buffer.concat(chunks)
  }

  async #findBooks(
    groupId: GroupId,
    fromMs: number,
    isWanted: (event: BookEvent) => boolean,
  ): Promise<Set<string>> {
    const bookIds = new Set<string>()
    const readPage = (start: { readonly fromMs: number } | { readonly after: number }) =>
      this.step((limit) => this.#cluster.read(reads.billingFeed, { groupId, ...start, limit }))
    for (let page = await readPage({ fromMs }); ; page = await readPage({ after: page.next })) {
      if (!page.isReady)
        throw new ClusterError('unavailable', 'earlier sales are still being entered in the books')
      for (const { event } of page.events)
        if (isWanted(event) && !isPractice(event.bookId)) bookIds.add(event.bookId)
      if (page.isEnd) return bookIds
    }
  }

  /** Deposits are older than the books, so they come from the `sales` stream. All are read, to number those of each sale. */
  async #readDeposits(groupId: GroupId, keep: (entry: Entry) => boolean): Promise<Entry[]> {
    const columns = Object.keys(exportTables.deposits)
    const counts = new Map<string, number>()
    const entries: Entry[] = []
    const wanted = { groupId, table: 'deposits', fromMs: 0, toMs: Number.MAX_SAFE_INTEGER } as const
    const pages = iteratePages((after?: ExportCursor) =>
      this.step((limit) =>
        this.#cluster.read(reads.exportPage, { ...wanted, ...(after && { after }), limit }),
      ),
    )
    for await (const page of pages) {
      if (page === undefined) throw new ClusterError('unavailable', 'the history changed during the export')
      for (const row of JSON.parse(page.rows) as unknown[][]) {
        const deposit = Object.fromEntries(
          columns.map((name, at) => [name, row[at] ?? undefined]),
        ) as TableRecord<'deposits'>
        // The forfeit of a sealed bid belongs to no sale, and no money was received for it.
        if (deposit.sale === undefined) continue
        const place = (counts.get(deposit.sale) ?? 0) + 1
        counts.set(deposit.sale, place)
        const entry = enterDeposit(deposit.sale, place, deposit)
        if (keep(entry)) entries.push(this.#count(entry))
      }
    }
    return entries
  }

  #count(entry: Entry): Entry {
    this.#postings += entry.postings.length
    if (this.#postings > postingsMax)
      throw new TooLargeError(`an export has at most ${postingsMax} postings: export each sale by itself`)
    return entry
  }
}

const sortByTime = (entries: Entry[]): Entry[] => entries.sort((a, b) => a.atMs - b.atMs)
