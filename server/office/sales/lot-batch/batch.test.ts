import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { LotBatchBody } from '../../../../protocol/sales/lot-batch.ts'
import { type Cluster, openSingleNode } from '../../../../state-cluster/index.ts'
import { TestHouse } from '../../../testing/test-server.ts'

const dataDir = mkdtempSync(join(tmpdir(), 'martillo-batch-'))
const hour = 3_600_000
let cluster: Cluster
let house: TestHouse<Cluster>
let seller: string

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster)
  seller = await house.tokenFor('sam', 'seller')
})
afterAll(async () => {
  await house.close()
  await cluster.close()
  rmSync(dataDir, { recursive: true, force: true })
})

const entries = (numbers: string) =>
  numbers.split(' ').map((lot) => ({ lot, title: `Lot ${lot}`, openingBid: 100 }))
const post = (path: string, body: object = {}, token = seller) => house.ask(path, { token, body })

/** A sale that is not in the first group. */
async function newSale(terms: object = { closesAt: Date.now() + hour, closesEveryMs: 60_000 }) {
  let id: string
  do id = String((await post('/sales', { title: 'Gala', auctioneers: ['abe'], ...terms })).body['id'])
  while (cluster.groupOf(id as AuctionId) === cluster.groups[0])
  const read = async (path: string) =>
    (await house.ask(`/sales/${id}/${path}`, { token: seller })).body['lots']
  const lots = () => read('lots') as Promise<AuctionView[]>
  const batch = async (sent: object[], more: object = {}, token = seller) => {
    const answer = await post(`/sales/${id}/lots/batch`, { lots: sent, ...more }, token)
    expect(answer.status, JSON.stringify(answer.body)).toBe(200)
    return answer.body as unknown as LotBatchBody
  }
  return {
    id,
    lots,
    batch,
    catalogue: () => read('catalogue') as Promise<object[]>,
    outcomes: async (sent: object[], more: object = {}) =>
      (await batch(sent, more)).lots.map(({ code, outcome }) => code ?? outcome),
    /** Seconds after the first lot's close, in catalogue order. */
    closes: async () =>
      (await lots()).map(({ closesAt }, _, [first]) => (closesAt - (first?.closesAt ?? 0)) / 1_000),
    async bid(lot: string, amount: number) {
      const token = await house.tokenFor('ann', 'bidder')
      await post(`/sales/${id}/paddle`, {}, token)
      expect((await post('/bids', { auctionId: `${id}:${lot}`, amount }, token)).status).toBe(201)
    },
  }
}

describe.each([false, true])('in a sale with draft: %s', (draft) => {
  test('BATCH1: a batch adds, changes and leaves lots; its dry run and its repetition agree', async () => {
    const sale = await newSale({ draft, closesAt: Date.now() + hour, closesEveryMs: 60_000 })
    await sale.batch(entries('10 1 3').map((lot) => ({ ...lot, private: { donor: 'Pat' } })))
    const second = [
      ...entries('1 2'),
      { lot: '3', openingBid: 150 },
      { lot: '10', private: { donor: 'Kim' } },
    ]
    const lots = [
      { lot: '1', outcome: 'unchanged' },
      { lot: '2', outcome: 'added' },
      { lot: '3', outcome: 'changed', fields: ['openingBid'] },
      { lot: '10', outcome: 'changed', fields: ['private'] },
    ]
    expect(await sale.batch(second, { dryRun: true })).toEqual({ applied: false, lots })
    expect(await sale.lots()).toHaveLength(3)
    expect(await sale.batch(second)).toEqual({ applied: true, lots })
    expect(await sale.closes()).toEqual([0, 60, 120, 180])
    const catalogue = await sale.catalogue()
    expect(catalogue).toMatchObject([
      { private: { donor: 'Pat' } },
      {},
      { openingBid: 150 },
      { private: { donor: 'Kim' } },
    ])
    expect(new Set(await sale.outcomes(second))).toEqual(new Set(['unchanged']))
    expect(await sale.batch(catalogue)).toEqual({
      applied: true,
      lots: lots.map(({ lot }) => ({ lot, outcome: 'unchanged' })),
    })
    if (draft) expect((await post(`/sales/${sale.id}/publish`)).status).toBe(200)
    expect(await sale.closes()).toEqual([0, 60, 120, 180])
  })

  test('BATCH4: without a schedule, default times follow the catalogue, and later lots make room', async () => {
    const sale = await newSale({ draft, closesEveryMs: 60_000 })
    expect(await sale.outcomes(entries('1'), { dryRun: true })).toEqual([draft ? 'added' : 'terms_invalid'])
    await sale.batch(entries('2 10 3'), { defaults: { durationMs: hour } })
    await sale.batch(entries('12 11'), { defaults: { durationMs: 24 * hour } })
    await sale.batch(entries('2A 1 3'), { defaults: { durationMs: hour } })
    expect(await sale.closes()).toEqual([0, 60, 120, 180, 240, 300, 360])
  })
})

test('BATCH4: lots that have not opened make room too, and a sale without an interval moves none', async () => {
  const defaults = { durationMs: hour, opensAt: Date.now() + hour, everyMs: 30_000 }
  for (const [terms, closes] of [
    [{ closesEveryMs: 30_000 }, [0, 30, 60]],
    [{}, [0, 15, 30]],
  ] as const) {
    const sale = await newSale(terms)
    await sale.batch(entries('1 2'), { defaults })
    await sale.batch(entries('1A'), { defaults })
    expect(await sale.closes()).toEqual(closes)
    expect(
      await sale.outcomes(entries('1 2'), { defaults: { ...defaults, opensAt: Date.now() + 2 * hour } }),
    ).toEqual(['unchanged', 'unchanged'])
  }
})

test('BATCH2: every refusal is named, and nothing changes unless refused lots are skipped', async () => {
  const sale = await newSale()
  await sale.batch(entries('1 2 3'))
  await sale.bid('1', 500)
  const sent = [
    { lot: '1', openingBid: 5 },
    { lot: '2', title: 'Stale', version: 7 },
    { lot: '3', title: 'Fine' },
    { lot: '4', title: 'No price' },
    { lot: '5', title: 'Euros', openingBid: 1, currency: 'EUR' },
    ...entries('6 6'),
  ]
  const expected = [
    'terms_locked',
    'state_changed',
    'changed',
    'field_invalid',
    'terms_invalid',
    'added',
    'field_invalid',
  ]
  const { applied, lots } = await sale.batch(sent)
  expect([applied, lots.map(({ code, outcome }) => code ?? outcome)]).toEqual([false, expected])
  expect(lots[0]).toMatchObject({ fields: ['openingBid'], detail: expect.stringContaining('after a bid') })
  expect((await sale.lots()).map(({ version }) => version)).toEqual([1, 1, 1])
  expect(await sale.outcomes(sent, { skipRefused: true })).toEqual(expected)
  expect((await sale.lots()).map(({ title }) => title)).toEqual(['Lot 1', 'Lot 2', 'Fine', 'Lot 6'])
  expect(await sale.outcomes([{ lot: '1', title: 'Typo' }])).toEqual(['reason_required'])
  expect(await sale.outcomes([{ lot: '1', title: 'Typo' }], { reason: 'Spelling' })).toEqual(['changed'])
  expect(await sale.outcomes([{ lot: '3', title: 'Fine', version: 1 }])).toEqual(['unchanged'])
  expect(await sale.batch([{ lot: '3', titel: 'x' }])).toMatchObject({ ignoredFields: ['lots.0.titel'] })
})

test('BATCH2: a withdrawn lot comes back only with other terms', async () => {
  const sale = await newSale()
  await sale.batch(entries('1 2 3'))
  await post(`/auctions/${sale.id}:2/cancel`)
  expect(await sale.outcomes(entries('2'))).toEqual(['unchanged'])
  expect(await sale.outcomes([{ lot: '2', openingBid: 150 }])).toEqual(['auction_closed'])
  expect(await sale.outcomes([{ lot: '2', title: 'Lot 2', openingBid: 150 }])).toEqual(['added'])
  expect((await sale.lots())[1]).toMatchObject({ status: 'open', openingBid: 150 })
  expect(await sale.closes()).toEqual([0, 60, 120])
})

test('BATCH3: outcomes reveal neither a hidden bid nor, to an auctioneer, the reserve', async () => {
  const sale = await newSale()
  await sale.batch(entries('1 2').map((lot) => ({ ...lot, format: 'sealed', reserve: 300 })))
  await sale.bid('1', 500)
  const raise = ['1', '2'].map((lot) => ({ lot, openingBid: 200 }))
  expect(await sale.outcomes(raise, { dryRun: true })).toEqual(['changed', 'changed'])
  const abe = await house.tokenFor('abe', 'seller')
  const guesses = [
    { lot: '1', reserve: 300 },
    { lot: '2', reserve: 301 },
  ]
  expect((await sale.batch(guesses, { dryRun: true }, abe)).lots.map(({ code }) => code)).toEqual(
    Array(2).fill('not_the_seller'),
  )
  const eve = await house.tokenFor('eve', 'seller')
  expect((await post(`/sales/${sale.id}/lots/batch`, { lots: [] }, eve)).status).toBe(403)
  const draft = await newSale({ draft: true })
  expect((await post(`/sales/${draft.id}/lots/batch`, { lots: [] }, eve)).status).toBe(404)
})

test.each([false, true])(
  "SALE3: staff add lots, which belong to the sale's seller (draft: %s)",
  async (draft) => {
    const sale = await newSale({ closesAt: Date.now() + hour, closesEveryMs: 60_000, draft })
    const abe = await house.tokenFor('abe', 'seller')
    const olga = await house.tokenFor('olga', 'operator')
    const add = async (lot: string, token: string, reserve = 300) =>
      (await post(`/sales/${sale.id}/lots`, { ...entries(lot)[0], reserve }, token)).status
    expect([await add('1', seller), await add('2', abe), await add('3', olga)]).toEqual([201, 201, 201])
    expect(await add('9', await house.tokenFor('eve', 'seller'))).toBe(draft ? 404 : 403)
    // Sending an existing lot again must not confirm a guess at its reserve.
    expect([await add('1', abe), await add('1', abe, 301)]).toEqual([409, 409])
    expect((await sale.batch(entries('2A'), {}, abe)).lots).toMatchObject([{ outcome: 'added' }])
    expect((await sale.batch(entries('4'), {}, olga)).lots).toMatchObject([{ outcome: 'added' }])
    if (draft) await post(`/sales/${sale.id}/publish`, {}, abe)
    expect((await sale.lots()).map(({ sellerId }) => sellerId)).toEqual(Array(5).fill('sam'))
    expect(await sale.closes()).toEqual([0, 60, 120, 180, 240])
    const acts = await house.ask('/streams/house?type=act_done&limit=1000', { token: olga })
    const events = (acts.body['events'] as { event: object }[]).map(({ event }) => event)
    const act = draft ? 'add_draft_lot' : 'create_auction'
    expect(events).toContainEqual(expect.objectContaining({ act, actor: 'abe', role: 'seller' }))
    expect(events).toContainEqual(expect.objectContaining({ act, actor: 'olga', role: 'operator' }))
  },
)

test("BATCH4: a draft's default times give way to a schedule, and a lot's own times do not", async () => {
  const sale = await newSale({ draft: true, closesEveryMs: 60_000 })
  await sale.batch([...entries('1 3'), { ...entries('4')[0], durationMs: 99 * hour }], {
    defaults: { durationMs: hour },
  })
  await sale.batch(entries('2'), { defaults: { durationMs: hour } })
  const closesAt = Date.now() + 48 * hour
  await house.ask(`/sales/${sale.id}`, { token: seller, method: 'PATCH', body: { closesAt } })
  await post(`/sales/${sale.id}/publish`)
  const closes = (await sale.lots()).map((lot) => lot.closesAt - closesAt)
  expect(closes.slice(0, 3)).toEqual([0, 60_000, 120_000])
  expect(closes[3]).toBeGreaterThan(50 * hour)
})
