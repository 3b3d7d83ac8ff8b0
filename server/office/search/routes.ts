/**
 * The office's one search. It has no rule of access of its own: people come from the directory, lots from the
 * catalogues and invoices from their reader. It also lists the single items. Source: docs/reference/spec.md SEARCH1, SEARCH3.
 */

import { omit, pick, uniq, uniqBy } from 'es-toolkit'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { readLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { pageLimitMax } from '../../../protocol/limits.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type {
  FoundLot,
  FoundPerson,
  FoundSale,
  OfficeSearchBody,
  SingleItemsBody,
} from '../../../protocol/office/office-search.ts'
import { findPracticeSale, isPractice } from '../../../protocol/sales/practice.ts'
import { type Cluster, reads, type SaleView } from '../../../state-cluster/index.ts'
import { isPeopleOn } from '../../engine/access/features.ts'
import { isStaff, listPermissions, may } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import type { Catalogues } from '../../engine/catalogue/catalogues.ts'
import type { Engine } from '../../engine/feature.ts'
import { wireView } from '../../engine/frames/frames.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Handlers } from '../../engine/http/route.ts'
import { findInvoice } from '../billing/invoice-reader.ts'
import { Directory, type Entry } from '../directory/directory.ts'
import { parseQuery, readQuery, searchPeople } from '../directory/search.ts'
import { InvoiceNumbers } from './invoice-numbers.ts'
import { parseWanted, type Wanted } from './query.ts'
import { SingleItems } from './single-items.ts'

/** Results of each kind. */
const shownMax = 8
/** Single items on a page of their list, from all groups together. */
const itemsPerPage = 24
/** Sales in which one person is listed, so that a regular does not hide everybody else. */
const salesPerPerson = 3
/** A search opens no further catalogue after this many lots, so that it leaves the guests' catalogues in the cache. */
const lotsSearchedMax = 20_000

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
}

export function searchHandlers({ catalogues, clusterFor }: Engine) {
  const numbers = new InvoiceNumbers(clusterFor('invoice numbers'))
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
      const none = { items: [], isCut: false }
      const [invoices, people, lots, items] = await Promise.all([
        seeks('invoice') ? findInvoices(search, numbers) : none,
        seeks('paddle') ? findPeople(search) : none,
        seeks('lot') ? findLots(search, catalogues) : none,
        seeks('lot') ? findSingleItems(search, singles) : none,
      ])
      return jsonAnswer(200, {
        invoices: invoices.items.slice(0, shownMax),
        people: people.items.slice(0, shownMax),
        lots: lots.items.slice(0, shownMax),
        ...(items.items.length > 0 && {
          singleItems: await readItems(cluster, items.items.slice(0, shownMax)),
        }),
        hasMore: [invoices, people, lots, items].some(
          (found) => found.isCut || found.items.length > shownMax,
        ),
      } satisfies OfficeSearchBody)
    },

    async listSingleItems(call) {
      const { cluster, query } = call
      const { ids, next } = await singles.find({
        cluster,
        identity: identityOf(call),
        hasEnded: query.ended !== undefined,
        limit: Math.ceil(itemsPerPage / cluster.groups.length),
        after: query.after,
      })
      const items = (await readItems(cluster, ids)).toSorted((one, other) => other.opensAt - one.opensAt)
      return jsonAnswer(200, { items, ...(next && { next }) } satisfies SingleItemsBody)
    },
  } satisfies Partial<Handlers>
}

/** A practice sale and the real sales are never searched together. */
async function readSales(cluster: Cluster, identity: Identity, chosenId?: string): Promise<SaleView[]> {
  const sales: SaleView[] = []
  for (const groupId of cluster.groups) {
    const pages = iteratePages((after?: string) =>
      cluster.read(reads.sales, { groupId, limit: pageLimitMax, ...(after && { after }) }),
    )
    for await (const page of pages) sales.push(...page.sales.filter((sale) => isStaff(identity, sale)))
  }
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
    for (let next = chain[0]?.replacedBy; next !== undefined; ) {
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
  if (!(await isPeopleOn(cluster))) return { items: [] }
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
  const pages = await Promise.all(
    cluster.groups.map((groupId) =>
      cluster.read(reads.paddlesOfBidder, { groupId, bidderId, limit: pageLimitMax }),
    ),
  )
  const paddles = new Map(pages.flat().map(({ paddle, sale }) => [sale.id, paddle]))
  const held: (readonly [SaleView, readonly Entry[]])[] = []
  for (const sale of sales) {
    const paddle = paddles.get(sale.id)
    const entries = paddle ? await new Directory(cluster, identity, sale).readHolders([paddle]) : []
    if (entries.length > 0 && held.push([sale, entries]) === salesPerPerson) break
  }
  return held
}

/** Digits alone are not looked for in descriptions, unless they could be a year. */
const isNumberOnly = ({ kind, number }: Wanted): boolean =>
  kind === 'lot' || (number !== undefined && number < 1_000)

async function readItems(cluster: Cluster, ids: readonly AuctionId[]): Promise<SingleItemsBody['items']> {
  const views = await Promise.all(ids.map((auctionId) => cluster.read(reads.auction, { auctionId })))
  return views.flatMap((view) => (view === undefined ? [] : wireView(omit(view, ['item', 'allocations']))))
}

/** Items that have not ended come first. */
async function findSingleItems(search: Search, singles: SingleItems): Promise<Found<AuctionId>> {
  const { cluster, identity, practiceSale, text } = search
  if (practiceSale !== undefined || isNumberOnly(search)) return { items: [] }

  const find = (hasEnded: boolean) => singles.find({ cluster, identity, hasEnded, q: text, limit: shownMax })
  const pages = await Promise.all([find(false), find(true)])
  return { items: uniq(pages.flatMap(({ ids }) => ids)), isCut: pages.some(({ next }) => next !== undefined) }
}

/** Lots with that number come first. */
async function findLots(search: Search, catalogues: Catalogues): Promise<Found<FoundLot>> {
  const { identity, label, number, text } = search
  const numbered: FoundLot[] = []
  const worded: FoundLot[] = []
  let searched = 0
  for (const sale of search.sales) {
    const isEnough = numbered.length + (label === undefined ? worded.length : 0) > shownMax
    if (isEnough || searched >= lotsSearchedMax) return { items: [...numbered, ...worded], isCut: true }
    searched += sale.lots
    const withDrafts = sale.unpublishedLots !== undefined && may(identity, 'catalogue.read', sale)
    const index = await catalogues.readTexts(withDrafts ? { ...sale, stage: 'draft' } : sale)
    const list = (lots: readonly string[]): FoundLot[] =>
      index.pick(lots.slice(0, shownMax + 1)).map(({ number: lot, text: { id, title } }) => ({
        id,
        lot,
        title,
        sale: describeSale(search, sale),
      }))
    const lot = String(number ?? label ?? '')
    numbered.push(...list([lot]))
    const matches = isNumberOnly(search)
      ? []
      : readLotRanges(index.search({ q: text }), Number.MAX_SAFE_INTEGER)
    worded.push(...list((matches ?? []).filter((one) => one !== lot)))
  }
  return { items: [...numbered, ...worded] }
}
