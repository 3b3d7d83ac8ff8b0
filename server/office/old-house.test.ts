/** What reads cost in a house with a past. The tests count the streams that are read from disk after a restart, not time. */
import { range } from 'es-toolkit'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { AuctionsBody, StreamBody } from '../../protocol/http/http-answers.ts'
import type { CustomerHistoryBody } from '../../protocol/office/billing/customers.ts'
import type { InvoiceBody, InvoicesBody } from '../../protocol/office/billing/invoices.ts'
import type { PurchaseRecordsBody } from '../../protocol/office/billing/purchases.ts'
import type { PurchaseOffersBody } from '../../protocol/office/billing/resale.ts'
import type { BillsBody } from '../../protocol/office/door.ts'
import type { OfficeSearchBody } from '../../protocol/office/office-search.ts'
import type { SalesBody } from '../../protocol/sales/sale-answers.ts'
import { reads } from '../../state-cluster/index.ts'
import { Past } from '../../state-cluster/machine/past.ts'
import { CustomerHouse } from '../testing/customer-house.ts'

const office = new CustomerHouse()
const diskReads = vi.spyOn(Past.prototype, 'eventsOf')
const weeks = 24
/** Rita's, oldest first. The first is unpaid, and the second was paid last. */
const invoices: InvoiceBody[] = []
let offeredLot: string

/** Counts the streams of a kind whose events were loaded. */
const countReads = (kind: string): number =>
  diskReads.mock.calls.filter(([read], at) => read === kind && diskReads.mock.results[at]?.value.length > 0)
    .length
const signIn = () =>
  office.send<{ token: string }>('/tokens', { subject: 'rita', roles: ['bidder'], name: 'Rita' })
const listTitles = (rows: readonly { readonly title: string }[]): string[] => rows.map(({ title }) => title)
const pay = ({ id, total }: InvoiceBody) =>
  office.send(`/invoices/${id}/payments`, { amount: total, method: 'cash' })

async function readFirst<Body>(path: string, reader?: 'rita'): Promise<Body> {
  await office.restart()
  const caller = reader && (await signIn())
  diskReads.mockClear()
  return await office.send<Body>(path, undefined, caller)
}

async function readAllPages<Body extends { readonly next?: string }>(path: string): Promise<Body[]> {
  const pages = [await office.send<Body>(path)]
  for (let after = pages[0]?.next; after !== undefined; after = pages.at(-1)?.next)
    pages.push(await office.send<Body>(`${path}&after=${after}`))
  return pages
}

/** Holds a sale in which nothing sells, and waits until its lots are archived. */
async function archiveSale(title: string, count: number, tags: readonly string[] = []): Promise<string> {
  const { id } = await office.send('/sales', { title, mode: 'silent', closesAt: Date.now() + 3_600_000 })
  const lots = range(count).map((at) => ({ lot: String(at + 1), title, tags, openingBid: 100 }))
  await office.send(`/sales/${id}/lots/batch`, { lots })
  await office.send(`/sales/${id}/close`, { reason: 'Over' })
  await vi.waitUntil(
    async () => {
      await office.send('/house', { archiveAfterMs: 1 })
      return await office.house.cluster.read(reads.isSaleArchived, { saleId: id as never })
    },
    { interval: 1, timeout: 60_000 },
  )
  return id
}

beforeAll(async () => {
  await office.start()
  await signIn()
  for (const week of range(weeks)) {
    const sale = await office.holdSale([
      ['rita', 1_000 + week],
      ['rita', 500],
    ])
    invoices.push(...sale.invoices)
    if (week > 1) await pay(sale.invoices[0] as InvoiceBody)
  }
  await pay(invoices[1] as InvoiceBody)

  const saleId = await archiveSale('A portrait of Rita', 1)
  offeredLot = `${saleId}:1`
  await office.send(`/sales/${saleId}/paddles`, { bidderId: 'rita', status: 'approved' })
  await office.send(`/auctions/${offeredLot}/offers`, { bidderId: 'rita', price: 100 })
  await archiveSale('A stool', 400)
}, 120_000)

afterAll(async () => {
  diskReads.mockRestore()
  await office.close()
})

it('PAST1: recent invoices are those that changed last and those that are unpaid', async () => {
  const body = await readFirst<InvoicesBody>('/buyers/rita/invoices?recent=2', 'rita')
  expect(listTitles(body.invoices).sort()).toEqual(['Week 1', 'Week 2', 'Week 24'])
  expect(body.hasEarlier).toBe(true)
  // Also the book with the offer, and the one that proves that there are earlier invoices.
  expect(countReads('billing')).toBe(5)
  expect(await office.send('/buyers/rita/invoices?recent=99')).toEqual(
    await office.send('/buyers/rita/invoices'),
  )
})

it('PAST1: a seller does not learn that a buyer has earlier invoices of others', async () => {
  const seller = await office.send<{ token: string }>('/tokens', { subject: 'sam', roles: ['seller'] })
  expect(await office.send('/buyers/rita/invoices?recent=1', undefined, seller)).toEqual({ invoices: [] })
})

it('PAST1: a recent history is the end of the whole one, with the same balances', async () => {
  const { entries, hasEarlier } = await readFirst<CustomerHistoryBody>(
    '/people/rita/account/history?recent=3',
  )
  expect(countReads('billing')).toBe(6)
  const whole = await office.send<CustomerHistoryBody>('/people/rita/account/history')
  expect(hasEarlier).toBe(true)
  expect(entries).toEqual(whole.entries.slice(-5))
  expect(entries.at(-1)).toMatchObject({ title: 'Week 2', kind: 'payment', balance: 1_500 })
})

it('PAST1: bills have the oldest debt and a few settled sales, without opening every book', async () => {
  const { bills } = await readFirst<BillsBody>('/buyers/rita/bills?settled=2', 'rita')
  expect(bills.map(({ balance }) => balance)).toEqual([1_500, 0, 0])
  // Also the book with the offer.
  expect(countReads('billing')).toBe(4)
  expect(listTitles(bills)).toEqual(['Week 1', 'Week 2', 'Week 24'])
  expect((await office.send<BillsBody>('/buyers/rita/bills', undefined, await signIn())).bills).toHaveLength(
    21,
  )
})

it('PAST1: purchases can leave out the books that have not changed', async () => {
  const path = `/buyers/rita/purchases?changedSince=${invoices.at(-1)?.issuedAt}`
  const { purchases } = await readFirst<PurchaseRecordsBody>(path)
  expect(purchases.map(({ price }) => price).sort()).toEqual([1_001, 1_023, 500, 500])
  expect(countReads('billing')).toBe(3)
  const pages = await readAllPages<PurchaseRecordsBody>(`${path}&limit=1`)
  expect(pages.flatMap((page) => page.purchases)).toEqual(purchases)
})

it('PAST2: offers open only the books that have one', async () => {
  const { offers } = await readFirst<PurchaseOffersBody>('/buyers/rita/offers', 'rita')
  expect(offers).toMatchObject([{ auctionId: offeredLot, status: 'open' }])
  expect(countReads('billing')).toBe(1)
})

it('PAST3: an account can be read from its last events in each group', async () => {
  const read = async (query: string) =>
    (await office.send<StreamBody>(`/streams/account/rita?limit=1000&${query}`)).events.map(
      ({ event }) => event,
    )
  const all = await read('')
  const perGroup = all.length / 3
  expect(await read('last=2')).toEqual(all.filter((_, at) => at % perGroup >= perGroup - 2))
  expect(await read('last=1000')).toEqual(all)
  const fromMs = invoices[20]?.issuedAt ?? 0
  expect(await read(`from=${fromMs}`)).toEqual(all.filter(({ serverTime }) => serverTime >= fromMs))
  expect((await office.ask('/streams/sales?last=2')).status).toBe(400)
})

it('SEARCH1: a search that finds a customer leaves old catalogues for its continuation', async () => {
  const first = await readFirst<OfficeSearchBody>('/search?q=Rita')
  expect(first).toMatchObject({ lots: [], hasMore: true })
  expect(first.people[0]?.id).toBe('rita')
  expect([countReads('archive'), countReads('billing')]).toEqual([400, 0])

  const rest = await office.send<OfficeSearchBody>(`/search?q=Rita&after=${first.next}`)
  expect(rest).toMatchObject({ people: [], lots: [{ id: offeredLot }], hasMore: false })
})

it('SEARCH1: a lot number is looked up without reading catalogues', async () => {
  const { lots } = await readFirst<OfficeSearchBody>('/search?q=lot+399')
  expect(lots).toMatchObject([{ lot: '399', title: 'A stool' }])
  expect(countReads('archive')).toBe(1)
})

it('SEARCH2: every invoice is found by its number', async () => {
  for (const { id, number } of invoices)
    expect((await office.send<OfficeSearchBody>(`/search?q=${number}`)).invoices).toMatchObject([{ id }])
  expect((await office.send<OfficeSearchBody>('/search?q=INV-G1-9')).invoices).toEqual([])
})

it('PAST3: lists can begin with the newest auctions and sales', async () => {
  const list = async (query: string) =>
    (await readAllPages<AuctionsBody>(`/auctions?limit=70&${query}`)).flatMap(({ auctions }) =>
      auctions.map(({ id }) => id),
    )
  const { cluster } = office.house
  const reversed = (await list(''))
    .reverse()
    .sort((one, other) => cluster.groupOf(one) - cluster.groupOf(other))
  expect(await list('order=newest')).toEqual(reversed)
  expect(await list('order=newest&status=sold')).toHaveLength(2 * weeks)

  const { sales } = await office.send<SalesBody>('/sales?current=true&newest=3')
  expect(listTitles(sales)).toEqual(['A stool', 'A portrait of Rita', 'Week 24'])
})

it('ARCHIVE4: an unused tag reads the catalogue once, and is found as soon as it is used', async () => {
  await readFirst('/auctions?tag=zebra')
  expect(countReads('catalogue')).toBeGreaterThan(0)
  diskReads.mockClear()
  await office.send('/auctions?tag=giraffe')
  await office.send('/single-items?ended=true')
  expect(countReads('catalogue')).toBe(0)

  await archiveSale('A rug', 1, ['zebra'])
  expect(listTitles((await office.send<AuctionsBody>('/auctions?tag=zebra')).auctions)).toEqual(['A rug'])
})

it("PAST1: somebody else's payment does not bring an old sale back to a guest's bills", async () => {
  const old = await office.holdSale([
    ['rita', 100],
    ['tom', 200],
  ])
  const [hers, his] = old.invoices.toSorted((one, other) => one.total - other.total)
  await pay(hers as InvoiceBody)
  const latest = await office.holdSale([['rita', 100]])
  await pay(latest.invoices[0] as InvoiceBody)
  await pay(his as InvoiceBody)

  const { bills } = await office.send<BillsBody>('/buyers/rita/bills?settled=1', undefined, await signIn())
  expect(bills.filter(({ balance }) => balance === 0).map(({ id }) => id)).toEqual([latest.id])
})
