/**
 * The office's one search. It has no rule of access of its own: people come from the directory, lots from the
 * catalogues and invoices from their reader. It also lists the single items. Source: docs/internals/spec.md SEARCH1, SEARCH3.
 */

import { omit, pick, sortBy, uniq, uniqBy } from 'es-toolkit'
import { isNumberOnly, parseWanted, type Wanted } from '../../../protocol/auctions/search-query.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type {
  FoundLot,
  FoundPerson,
  FoundSale,
  OfficeSearchBody,
  SingleItemsBody,
} from '../../../protocol/office/office-search.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { findPracticeSale, isPractice } from '../../../protocol/sales/practice.ts'
import { type Cluster, ClusterError, keys, reads, type SaleView } from '../../../state-cluster/index.ts'
import { isStaff, listPermissions, may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { dependOnKeys } from '../../engine/dependencies.ts'
import type { Engine } from '../../engine/feature.ts'
import { wireView } from '../../engine/frames/frames.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Handlers } from '../../engine/http/route.ts'
import { findInvoice } from '../billing/invoice-reader.ts'
import { readAllSales } from '../directory/all-sales.ts'
import { Directory, type Entry } from '../directory/directory.ts'
import { readPaddleSales } from '../directory/person-books.ts'
import { resolvePerson } from '../directory/resolved-person.ts'
import { parseQuery, readQuery, searchPeople } from '../directory/search.ts'
import { readCursor, type SearchCursor, writeCursor } from './cursor.ts'
import { InvoiceNumbers } from './invoice-numbers.ts'
import { type LotMatch, LotSearch } from './lots.ts'
import { type ItemQuery, SingleItems } from './single-items.ts'

/** Results of each kind. */
const shownMax = 8
/** Single items on a page of their list, from all groups together. */
const itemsPerPage = 24
/** Sales in which one person is listed, so that a regular does not hide everybody else. */
const salesPerPerson = 3
/** How far one search goes into the past. Whoever has found a person or an invoice should not wait for old catalogues. */
const depths = {
  shallow: { archivedLotsMax: 400, itemsMax: 100 },
  deep: { archivedLotsMax: 5_000, itemsMax: 2_000 },
}

interface Search extends Wanted {
  readonly cluster: Cluster
  readonly identity: Identity
  /** The caller's sales: the chosen one, and then the newest. */
  readonly sales: readonly SaleView[]
  readonly chosen: SaleView | undefined
  readonly practiceSale: string | undefined
}

interface Found<Item> {
  readonly items: readonly Item[]
  /** Something was left unsearched. */
  readonly isCut?: boolean
  /** Where to continue. */
  readonly next?: string | undefined
}

type LotPage = Omit<OfficeSearchBody, 'invoices' | 'people'>

const noLots: LotPage = { lots: [], hasMore: false }

export function searchHandlers({ catalogues, clusterFor }: Engine) {
  const numbers = new InvoiceNumbers(clusterFor('invoice numbers'))
  const lotSearch = new LotSearch(catalogues)
  const singles = new SingleItems()
  return {
    async searchOffice(call) {
      const { cluster, query } = call
      const identity = identityOf(call)
      const practiceSale = findPracticeSale(query.saleId)
      const sales = await readSales(cluster, identity, query.saleId)
      const chosen = sales.find(({ id }) => id === query.saleId)
      const search = { ...parseWanted(query.q), cluster, identity, sales, chosen, practiceSale }
      const seeks = (kind: Wanted['kind']): boolean => search.text !== '' && (search.kind ?? kind) === kind
      const none: Found<never> = { items: [] }

      // The indexes of lots and of invoice numbers are shared.
      dependOnKeys(search, [keys.listings, keys.books])
      const isFirst = query.after === undefined
      const [invoices, people] = await Promise.all([
        isFirst && seeks('invoice') ? findInvoices(search, numbers) : none,
        isFirst && seeks('paddle') ? findPeople(search) : none,
      ])

      const cursor = readCursor(query.after)
      const hasFound = invoices.items.length + people.items.length > 0
      const isShallow = cursor.isShallow || hasFound
      // A busy archive must not cost the caller what was found without it.
      const postponeLots = (error: unknown): LotPage => {
        if (!(hasFound && error instanceof ClusterError && error.retryable)) throw error
        return { lots: [], hasMore: true, next: writeCursor(cursor) }
      }
      const page = seeks('lot')
        ? await findLots(search, { ...cursor, isShallow }, lotSearch, singles).catch(postponeLots)
        : noLots

      return jsonAnswer(200, {
        invoices: invoices.items.slice(0, shownMax),
        people: people.items.slice(0, shownMax),
        ...page,
        hasMore:
          page.hasMore || [invoices, people].some((found) => found.isCut || found.items.length > shownMax),
      } satisfies OfficeSearchBody)
    },

    async listSingleItems(call) {
      const { cluster, query } = call
      const { matches, next } = await singles.find({
        cluster,
        identity: identityOf(call),
        hasEnded: query.ended !== undefined,
        limit: Math.ceil(itemsPerPage / cluster.groups.length),
        after: query.after,
        itemsMax: depths.deep.itemsMax,
      })
      const ids = matches.map(({ id }) => id)
      const items = (await readItems(cluster, ids)).toSorted((one, other) => other.opensAt - one.opensAt)
      return jsonAnswer(200, { items, ...(next && { next }) } satisfies SingleItemsBody)
    },
  } satisfies Partial<Handlers>
}

/** A practice sale and the real sales are never searched together. */
async function readSales(cluster: Cluster, identity: Identity, chosenId?: string): Promise<SaleView[]> {
  const sales = (await readAllSales(cluster)).filter((sale) => isStaff(identity, sale))
  const rank = ({ id }: SaleView): number => Number(id !== chosenId)
  return sales
    .filter(({ id }) => (isPractice(chosenId) ? id === chosenId : !isPractice(id)))
    .sort((one, other) => rank(one) - rank(other) || (other.madeMs ?? 0) - (one.madeMs ?? 0))
}

const describeSale = ({ identity }: Search, sale: SaleView): FoundSale => ({
  id: sale.id,
  title: sale.terms.title,
  permissions: listPermissions(identity, sale),
})

async function findInvoices(search: Search, numbers: InvoiceNumbers): Promise<Found<InvoiceBody>> {
  // A member of staff who is the invoice's buyer may read it, but has no business with it in the office.
  async function read(id: string): Promise<InvoiceBody[]> {
    const found = await findInvoice(search, id)
    return found !== undefined && may(search.identity, 'money.read', found.book) ? [found.invoice] : []
  }
  async function readWithSuccessor(id: string): Promise<InvoiceBody[]> {
    const chain = await read(id)
    for (let next = chain[0]?.replacedBy; next !== undefined;) {
      const [successor] = await read(next.id)
      if (successor !== undefined) chain[1] = successor
      next = successor?.replacedBy
    }
    return chain
  }
  const readAll = async (ids: readonly string[]) => (await Promise.all(ids.map(readWithSuccessor))).flat()
  const { numbered, quoted } = await numbers.find(search.text, search.number, search.practiceSale)
  const exact = await readAll(quoted)
  // Payers also leave out the middle of INV-G2-000017.
  return { items: uniqBy(exact.length > 0 ? exact : await readAll(numbered), ({ id }) => id) }
}

async function findPeople(search: Search): Promise<Found<FoundPerson>> {
  const { chosen, cluster, identity, kind, number, practiceSale, text } = search
  const sales = search.sales.filter((sale) => may(identity, 'paddles.read', sale))
  const items: FoundPerson[] = []
  let isCut = false
  async function find(sale: SaleView | undefined, words: string): Promise<readonly Entry[]> {
    const page = await searchPeople(new Directory(cluster, identity, sale), words, undefined, shownMax + 1)
    isCut ||= page.next !== undefined && !words.startsWith('#')
    return page.entries
  }
  function add(sale: SaleView | undefined, entries: readonly Entry[]): void {
    for (const { paddle, person } of entries)
      items.push({
        ...pick(person, ['id', 'name', 'email']),
        ...(sale && paddle && { paddle: paddle.paddle, sale: describeSale(search, sale) }),
      })
  }
  if (number !== undefined)
    for (const sale of sales) {
      if (items.length > shownMax) break
      const { paddle } = await readQuery(cluster, sale.id, `#${number}`)
      if (paddle !== undefined) add(sale, await find(sale, `#${paddle}`))
    }
  const isPaddleOnly = kind === 'paddle' || parseQuery(text).isPaddleOnly
  if (!isPaddleOnly) {
    if (chosen !== undefined && sales.includes(chosen)) add(chosen, await find(chosen, text))
    const isListed = practiceSale === undefined && may(identity, 'people.read')
    for (const entry of isListed ? await find(undefined, text) : []) {
      const held = await readPaddles(search, sales, entry.person.id)
      for (const [sale, entries] of held) add(sale, entries)
      if (held.length === 0) add(undefined, [entry])
    }
  }
  return { items: uniqBy(items, ({ id, sale }) => `${id} ${sale?.id}`), isCut }
}

/** The person as a guest of the first few of these sales in which the caller may see them. */
async function readPaddles(
  { cluster, identity }: Search,
  sales: readonly SaleView[],
  bidderId: SubjectId,
): Promise<(readonly [SaleView, readonly Entry[]])[]> {
  const joined = await readPaddleSales(cluster, await resolvePerson(cluster, bidderId))
  const saleIds = new Set(joined.map(({ saleId }) => saleId))
  const held: (readonly [SaleView, readonly Entry[]])[] = []
  for (const sale of sales.filter(({ id }) => saleIds.has(id))) {
    const paddle = await cluster.read(reads.paddle, { saleId: sale.id, bidderId })
    const entries = paddle ? await new Directory(cluster, identity, sale).readHolders([paddle]) : []
    if (entries.length > 0 && held.push([sale, entries]) === salesPerPerson) break
  }
  return held
}

/** One page of lots and single items. */
async function findLots(
  search: Search,
  cursor: SearchCursor,
  lotSearch: LotSearch,
  singles: SingleItems,
): Promise<LotPage> {
  const { isShallow, itemsAfter, salesDone, shown } = cursor
  const { archivedLotsMax, itemsMax } = isShallow ? depths.shallow : depths.deep
  const sales = search.sales.slice(salesDone)
  const seeksItems = salesDone === 0 || itemsAfter !== undefined
  const [{ matches, salesSearched }, found] = await Promise.all([
    lotSearch.find({ ...search, sales, limit: shownMax, archivedLotsMax }),
    seeksItems ? findSingleItems(search, singles, { after: itemsAfter, itemsMax }) : undefined,
  ])
  const itemIds = found?.items ?? []

  const end = shown + shownMax
  let next: SearchCursor | undefined
  if (Math.max(matches.length, itemIds.length) > end) next = { ...cursor, shown: end }
  else if (salesSearched < sales.length || found?.next !== undefined)
    next = { salesDone: salesDone + salesSearched, itemsAfter: found?.next, shown: 0, isShallow: false }

  const lots = await Promise.all(matches.slice(shown, end).map((one) => describeLot(search, one)))
  const singleItems = await readItems(search.cluster, itemIds.slice(shown, end))
  return {
    lots: lots.flatMap((lot) => lot ?? []),
    ...(singleItems.length > 0 && { singleItems }),
    hasMore: next !== undefined || found?.isCut === true,
    ...(next && { next: writeCursor(next) }),
  }
}

async function readItems(cluster: Cluster, ids: readonly AuctionId[]): Promise<SingleItemsBody['items']> {
  const views = await Promise.all(ids.map((auctionId) => cluster.read(reads.auction, { auctionId })))
  return views.flatMap((view) => (view === undefined ? [] : wireView(omit(view, ['item', 'allocations']))))
}

/** Whole words come first, and within each rank the items that have not ended. `past` limits the search of the others. */
async function findSingleItems(
  search: Search,
  singles: SingleItems,
  past: Pick<ItemQuery, 'after' | 'itemsMax'>,
): Promise<Found<AuctionId>> {
  const { cluster, identity, practiceSale, text } = search
  if (practiceSale !== undefined || isNumberOnly(search)) return { items: [] }

  const query = { cluster, identity, q: text, limit: shownMax }
  const { itemsMax } = depths.deep
  const [current, ended] = await Promise.all([
    past.after === undefined
      ? singles.find({ ...query, hasEnded: false, limit: itemsMax, itemsMax })
      : undefined,
    singles.find({ ...query, ...past, hasEnded: true }),
  ])
  const matches = sortBy([...(current?.matches ?? []), ...ended.matches], ['rank'])
  return {
    items: uniq(matches.map(({ id }) => id)),
    isCut: (current?.next ?? ended.next) !== undefined,
    next: ended.next,
  }
}

/** Absent if the history of an archived lot has been removed since its words were read. */
async function describeLot(
  search: Search,
  { id, sale, title: known }: LotMatch,
): Promise<FoundLot | undefined> {
  const title = known ?? (await search.cluster.read(reads.auction, { auctionId: id }))?.title
  if (title === undefined) return undefined
  return { id, lot: lotOfId(id)?.number ?? '', title, sale: describeSale(search, sale) }
}
