/** The figures of a sale's overview and of the list of sales, over HTTP, with three groups. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { AuctionsBody } from '../../../../protocol/http/http-answers.ts'
import type { SaleTotalsBody } from '../../../../protocol/office/billing/accounts.ts'
import type { SaleFiguresBody, SaleProgressBody } from '../../../../protocol/office/billing/figures.ts'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { InvoicesBody } from '../../../../protocol/office/billing/invoices.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { CustomerHouse } from '../../../testing/customer-house.ts'
import { SaleHistory } from './sale-history.ts'

const office = new CustomerHouse()
beforeAll(() => office.start(), 120_000)
afterAll(() => office.close())

/** Ann, Bob and Cy have the paddles 1 to 3. Each lot opens at 10.00. */
async function openSale(lots: readonly object[]) {
  const closesAt = Date.now() + 3_600_000
  const { id } = await office.send('/sales', { title: 'Gala', closesAt })
  const path = `/sales/${id}`
  for (const bidderId of ['ann', 'bob', 'cy'])
    await office.send(`${path}/paddles`, { bidderId, status: 'approved' })
  for (const [at, terms] of lots.entries())
    await office.send(`${path}/lots`, { lot: String(at + 1), title: 'A lot', openingBid: 1_000, ...terms })

  return {
    id,
    path,
    closesAt,
    async bid(bidder: string, lot: number, amount: number, kind = 'exact') {
      const token = await office.house.tokenFor(bidder, 'bidder')
      await office.send('/bids', { auctionId: `${id}:${lot}`, amount, kind }, { token })
    },
    close: (lot: number) => office.send(`/auctions/${id}:${lot}/close`, {}),
    readFigures: (token?: string) =>
      office.send<SaleFiguresBody>(`${path}/figures?with=bidderIds`, undefined, { token }),
    readProgress: () => office.send<ProgressBody>(`${path}/progress`),
  }
}

const listTotals = ({ trend = [] }: SaleFiguresBody): number[] => trend.map(({ raised }) => raised)

test('FIGURES1: the trend ends at the total of the projector, and the debt is that of the totals', async () => {
  const sale = await openSale([{}, {}, {}])
  async function expectAgreement(raised: number, toAsk: number): Promise<void> {
    const figures = await sale.readFigures()
    const totals = await office.send<SaleTotalsBody>(`${sale.path}/totals`)
    expect(listTotals(figures).at(-1) ?? 0).toBe(raised)
    expect((await sale.readProgress()).raised).toBe(raised)
    expect(figures.unsettled).toEqual({ toAsk, toRefund: 0, waiting: 0 })
    expect(totals.unsettled).toEqual(figures.unsettled)
  }
  await expectAgreement(0, 0)

  await sale.bid('ann', 1, 1_000)
  await expectAgreement(1_000, 0)
  await sale.bid('bob', 1, 3_000)
  await sale.bid('ann', 2, 2_000)
  const { raised: bids } = await sale.readProgress()
  await office.send(`${sale.path}/donations`, { amount: 50_000, paddle: 3 })
  await expectAgreement(bids + 50_000, 50_000)
  expect(listTotals(await sale.readFigures())[0]).toBe(1_000)

  await sale.close(1)
  await office.send(`/auctions/${sale.id}:2/cancel`, {})
  const { hammer } = await office.send<SaleTotalsBody>(`${sale.path}/totals`)
  await expectAgreement(hammer + 50_000, hammer + 50_000)

  const { invoices } = await office.send<InvoicesBody>(`${sale.path}/invoices`, {})
  const pledged = invoices.find(({ paddle }) => paddle === 3)
  await office.send(`/invoices/${pledged?.id}/write-off`, { reason: 'Never paid' })
  await expectAgreement(hammer, hammer)
  expect(await sale.readProgress()).toMatchObject({
    lotCounts: { scheduled: 0, open: 1, sold: 1 },
    closing: { firstAt: sale.closesAt, lastAt: sale.closesAt },
  })

  const before = await sale.readFigures()
  expect(before.bidderIds?.toSorted()).toEqual(['ann', 'bob'])
  await office.restart()
  expect(await sale.readFigures()).toEqual(before)
}, 120_000)

test('FIGURES1: no figure depends on a maximum, a hidden reserve, or a sealed or absentee bid', async () => {
  async function play(secret: number) {
    const later = { opensAt: Date.now() + 600_000 }
    const sale = await openSale([
      {},
      { reserve: secret, reserveVisibility: 'hidden' },
      { format: 'sealed' },
      later,
    ])
    await sale.bid('ann', 1, secret * 2, 'max')
    await sale.bid('ann', 2, 1_000, 'max')
    if (secret > 1_000) {
      await sale.bid('bob', 3, secret, 'max')
      await sale.bid('cy', 4, secret, 'max')
    }
    const { trend: _, ...figures } = await sale.readFigures()
    return { sale, shown: { ...figures, total: listTotals(await sale.readFigures()).at(-1) } }
  }
  const low = await play(1_000)
  const high = await play(70_000)
  expect(high.shown).toEqual(low.shown)
  expect(high.shown).toMatchObject({ total: 2_000, bidders: 1, bidderIds: ['ann'] })

  await high.sale.close(3)
  const opened = await high.sale.readFigures()
  expect(listTotals(opened).slice(-2)).toEqual([2_000, 72_000])
  expect(opened.bidderIds).toEqual(['ann', 'bob'])
})

test('FIGURES2: a later read takes only the new events of changed lots, and a sample of a long history', async () => {
  const sale = await openSale([{}, {}])
  for (let turn = 1; turn <= 40; turn++) await sale.bid(turn % 2 ? 'ann' : 'bob', 1, turn * 100_000)
  await sale.bid('cy', 2, 1_000)

  const { cluster } = office.house
  const read = vi.fn(cluster.read.bind(cluster))
  const history = new SaleHistory({ read } as Pick<typeof cluster, 'read'>, sale.id, Date.now)
  async function countPrices(): Promise<number[]> {
    read.mockClear()
    await history.read()
    const places = read.mock.calls.flatMap(([wanted], at) =>
      wanted.code === reads.lotHistories.code ? at : [],
    )
    const pages = await Promise.all(places.map((at) => read.mock.results[at]?.value))
    return pages.flatMap(({ histories }) => histories).map(({ prices }) => prices.length)
  }

  const [sampled, short] = await countPrices()
  expect(sampled).toBeGreaterThanOrEqual(31)
  expect(sampled).toBeLessThanOrEqual(32)
  expect(short).toBe(1)
  expect(await countPrices()).toEqual([])
  await sale.bid('ann', 2, 5_000)
  expect(await countPrices()).toEqual([1])
})

test('FIGURES3: each job sees its own figures, and only of its own sales', async () => {
  const sale = await openSale([{}])
  const other = await openSale([{}])
  await sale.bid('ann', 1, 1_000)
  async function hire(job: string): Promise<string> {
    await office.send(`${sale.path}/staff/${job}`, { jobs: [job] }, { method: 'PUT' })
    return office.house.tokenFor(job, 'seller')
  }
  const listFields = async (job: string) => Object.keys(await sale.readFigures(await hire(job)))
  expect(await listFields('door')).toEqual(['trend'])
  expect(await listFields('clerk')).toEqual(['trend', 'bidders', 'bidderIds'])
  expect(await listFields('cashier')).toEqual(['trend', 'bidders', 'bidderIds', 'unsettled'])

  const path = `/progress?sales=${other.id},${sale.id},missing`
  expect(await office.send<SaleProgressBody>(path, undefined, { token: await hire('door') })).toEqual({
    sales: [{ id: sale.id, raised: 1_000, lotCounts: { scheduled: 0, open: 1, sold: 0 } }],
  })
  expect((await office.send<SaleProgressBody>(path)).sales).toHaveLength(2)
  expect((await office.ask(`/progress?sales=${Array(51).fill('a')}`)).status).toBe(400)
})

test('FIGURES3: both partners have bid, although their link keeps only one bid', async () => {
  const sale = await openSale([{}])
  await sale.bid('ann', 1, 1_000)
  await sale.bid('bob', 1, 3_000)
  await office.send(`${sale.path}/links`, { bidderId: 'bob', withId: 'ann' })
  expect((await sale.readFigures()).bidderIds?.toSorted()).toEqual(['ann', 'bob'])
})

test('FIGURES3: a merge makes two bidders one immediately, although it changes no lot', async () => {
  const sale = await openSale([{}, {}])
  await sale.bid('ann', 1, 1_000)
  await sale.bid('bob', 2, 1_000)
  await sale.bid('cy', 2, 5_000)
  await sale.close(2)
  expect(await sale.readFigures()).toMatchObject({ bidders: 3 })

  await office.send(`${sale.path}/paddles/merge`, { from: 2, into: 1, reason: 'Twice' })
  expect(await sale.readFigures()).toMatchObject({ bidders: 2 })
})

test('RESALE7: the list of sold auctions leaves out a lot whose purchase was cancelled', async () => {
  const sale = await openSale([{ tags: ['undone'] }])
  await sale.bid('ann', 1, 1_000)
  await sale.close(1)
  const listSold = async () => (await office.send<AuctionsBody>('/auctions?status=sold&tag=undone')).auctions
  expect(await listSold()).toHaveLength(1)

  const { purchases } = await office.send<{ purchases: [{ id: string }] }>(`${sale.path}/purchases`)
  await office.send(`/purchases/${purchases[0].id}/void`, { reason: 'A slip' })
  expect(await listSold()).toEqual([])
})
