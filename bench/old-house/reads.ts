/** The requests that the benchmark measures: what the pages ask for, and one for each read in the table of operations. */
import type { AuctionsBody } from '../../protocol/http/http-answers.ts'
import type { SingleItemsBody } from '../../protocol/office/office-search.ts'
import { type OperationId, operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import type { SalesBody } from '../../protocol/sales/sale-answers.ts'
import type { OldHouseOrder } from './folders.ts'
import { nameCustomerId, nameSellerId } from './trade.ts'

/** The records that requests name. Apart from `todayId`, they are from the last finished week. */
export interface Scene {
  /** The sale, or an item, that is open now. */
  readonly todayId: string
  readonly bookId: string
  readonly auctionId: string
  readonly invoiceId: string
  readonly purchaseId: string
  readonly consignorId: string
  readonly atMs: number
}

export type Reader = 'regular' | 'operator'
export type Get = <Body>(path: string) => Promise<Body>

export interface Visit {
  readonly name: string
  readonly reader: Reader
  /** Absent: both kinds of houses. */
  readonly kind?: OldHouseOrder['kind']
  /** A search of the past has a target of its own. */
  readonly isSearch?: true
  read(get: Get, scene: Scene): Promise<unknown>
}

export const regularId = nameCustomerId(0)
const own = `/buyers/${regularId}`
const person = `/people/${regularId}`

const getAll = (get: Get, ...paths: readonly string[]): Promise<unknown> => Promise.all(paths.map(get))

/** As the list of lots does: until the first match, or eight empty pages. */
async function searchPast(get: Get, filter: string): Promise<void> {
  let after = ''
  for (let pages = 0; pages < 8; pages++) {
    const { auctions, next } = await get<AuctionsBody>(
      `/auctions?${filter}&order=newest&item=picture&limit=24&after=${after}`,
    )
    if (auctions.length > 0 || next === undefined) return
    after = next
  }
}

async function readMyBids(get: Get): Promise<void> {
  await getAll(get, '/bids?limit=1000', `${own}/bills?settled=2`, `${own}/offers`, `${own}/invoices?recent=5`)
  let after = ''
  for (let left = 20; left > 0;) {
    const { auctions, next } = await get<AuctionsBody>(`/bids?status=ended&limit=${left}&after=${after}`)
    if (next === undefined) return
    left -= auctions.length
    after = next
  }
}

async function readOfficeHome(get: Get): Promise<void> {
  const { sales } = await get<SalesBody>('/sales?staffed=true&limit=1000')
  await get(`/progress?sales=${sales.slice(-50).map(({ id }) => id)}`)

  let items = 0
  let pagesLeft = 10
  for (const ended of ['', 'true'])
    for (let after: string | undefined = ''; after !== undefined && items < 50 && pagesLeft-- > 0;) {
      const page: SingleItemsBody = await get(`/single-items?ended=${ended}&after=${after}`)
      items += page.items.length
      after = page.next
    }
}

/** The pages whose reads reach beyond one sale. */
export const pages: readonly Visit[] = [
  {
    name: 'The home page',
    reader: 'regular',
    read: (get, { todayId }) =>
      getAll(
        get,
        '/sales?current=true&newest=12',
        `/sales/${todayId}/index?show=coming`,
        '/markets',
        '/auctions?status=open&order=closing&item=picture&limit=24',
      ),
  },
  {
    name: "Today's catalogue, for a regular",
    reader: 'regular',
    kind: 'sales',
    read: (get, { todayId }) =>
      getAll(
        get,
        `/sales/${todayId}/first-screen`,
        '/bids?limit=1000',
        `/bids?status=won&saleId=${todayId}&limit=1000`,
      ),
  },
  { name: 'My bids, for a regular', reader: 'regular', read: readMyBids },
  { name: "The office's first page", reader: 'operator', read: readOfficeHome },
  {
    name: "A regular's page in the office",
    reader: 'operator',
    read: (get) =>
      getAll(
        get,
        `${person}/overview`,
        `${person}/account`,
        `${person}/account/history?recent=12`,
        `${person}/messages`,
      ),
  },
  {
    name: "A seller's statements",
    reader: 'operator',
    kind: 'items',
    read: (get) => get(`/marketplace/sellers/${nameSellerId(0)}/statements?recent=50`),
  },
  { name: 'Finding a customer', reader: 'operator', read: (get) => get('/search?q=Regular') },
  { name: 'Finding an invoice', reader: 'operator', read: (get) => get('/search?q=INV-000100') },
  {
    name: "The office's search, without a match",
    reader: 'operator',
    isSearch: true,
    read: (get) => get('/search?q=zebra'),
  },
  {
    name: 'A search of sold lots, without a match',
    reader: 'regular',
    isSearch: true,
    read: (get) => searchPast(get, 'status=sold&q=zebra'),
  },
  {
    name: 'A list by an unused tag',
    reader: 'regular',
    isSearch: true,
    read: (get) => searchPast(get, 'tag=zebra'),
  },
]

function fillPath({ parts, path }: Operation, scene: Scene): string {
  // By the word before the parameter.
  const values: Readonly<Record<string, string>> = {
    sales: scene.bookId,
    auctions: scene.auctionId,
    share: scene.auctionId,
    audit: scene.auctionId,
    invoices: scene.invoiceId,
    purchases: scene.purchaseId,
    statements: scene.consignorId,
    sellers: nameSellerId(0),
    streams: 'account',
    ledger: '0',
  }
  const fill = (word: string, at: number, words: readonly string[]): string =>
    word.startsWith(':') ? (values[words[at - 1] ?? ''] ?? parts?.[word.slice(1)]?.[0] ?? regularId) : word
  return path.split('/').map(fill).join('/')
}

/** For the operations that need a query, or would show nothing without one. */
function listQueries({ atMs, bookId }: Scene): Partial<Record<OperationId, string>> {
  const day = new Date(atMs).toISOString().slice(0, 10)
  return {
    exportMonthAccounts: `month=${day.slice(0, 7)}`,
    exportTaxReport: `from=${day}&to=${day}`,
    listSaleProgress: `sales=${bookId}`,
    previewAct: 'act=block',
    proveConsistency: 'from=1&to=100',
    readAudit: 'size=100',
    searchOffice: 'q=chair',
    showReceipt: 'seq=1',
    showTaxReport: `from=${day}&to=${day}`,
  }
}

const readByRegular: readonly string[] = [
  'listBills',
  'listOwnBids',
  'readStream',
  'showOutcome',
  'showPaddle',
  'showReach',
  'showWatchList',
] satisfies OperationId[]

/** A new operation is measured without a change here. */
export const operationReads: readonly Visit[] = Object.entries<Operation>({ ...operations })
  .filter(([, { method, status }]) => method === 'GET' && status !== 101)
  .map(([name, operation]) => ({
    name,
    reader: readByRegular.includes(name) ? 'regular' : 'operator',
    read: (get, scene) =>
      get(`${fillPath(operation, scene)}?${listQueries(scene)[name as OperationId] ?? ''}`),
  }))
