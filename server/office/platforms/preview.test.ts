/** The preview of a platform's results refuses each row that the import would refuse. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ResultsImportedBody } from '../../../protocol/office/platform-results.ts'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
beforeAll(async () => {
  house = await TestHouse.open({ settings: { requestsBurst: 10_000 } })
})
afterAll(() => house.close())

async function send(path: string, body?: object) {
  const { status, text } = await house.ask(path, { token: house.operatorToken, body })
  expect(status, `${path}: ${text}`).toBeLessThan(300)
  return JSON.parse(text)
}

test('LIVE9: a preview refuses lots that have left or are paid for, and buyers who may not have the lot', async () => {
  const { id: saleId } = await send('/sales', { title: 'Farm sale' })
  const sale = `/sales/${saleId}`
  const cy = { name: 'Cy Cooper', email: 'cy@example.org' }
  const dee = { name: 'Dee Dale', email: 'dee@example.org' }
  await send('/consignors', { ...cy, commission: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  const { id: deeId } = await send('/people', { ...dee, saleId, paddle: 1 })
  await send(`${sale}/paddles`, { bidderId: deeId, status: 'approved', limit: 150_00 })

  const ann = { name: 'Ann Lee', email: 'ann@example.org' }
  const results = [ann, ann, ann, ann, cy, dee].map((buyer, at) => ({
    lot: `${at + 1}`,
    hammerPrice: 200_00,
    buyer,
  }))
  for (const { lot } of results) {
    const terms = {
      lot,
      title: 'Chairs',
      openingBid: 5_00,
      durationMs: 600_000,
      private: { consignor: cy.name },
    }
    await send(`${sale}/lots`, terms)
  }
  await send(`${sale}/close`, {})
  await send(`${sale}/unsold/return`, { lots: ['2'] })
  await send(`${sale}/unsold/move`, {
    lots: ['3'],
    to: (await send('/sales', { title: 'Next', draft: true })).id,
  })
  await send(`/auctions/${saleId}:4/paper-result`, { paddle: 1, amount: 10_00 })
  const [invoice] = (await send(`${sale}/invoices`, {})).invoices
  await send(`/invoices/${invoice.id}/payments`, { amount: 10_00, method: 'cash' })

  const refused = (words: string) => ({ outcome: 'refused', detail: expect.stringContaining(words) })
  for (const dryRun of [true, false])
    expect((await send(`${sale}/results/import`, { results, dryRun })).results).toMatchObject([
      { outcome: 'sold' },
      refused('gone back to its owner'),
      refused('moved to another sale'),
      refused('has paid'),
      { outcome: 'refused' },
      refused('limit'),
    ])
})

/** A sale in which a paddle may spend $150. */
async function openLimitedSale(lots: number): Promise<string> {
  const { id } = await send('/sales', { title: 'An estate', limit: 150_00 })
  for (let lot = 1; lot <= lots; lot++)
    await send(`/sales/${id}/lots`, { lot: `${lot}`, title: 'Clock', openingBid: 1_00, durationMs: 600_000 })
  return id
}

const listOutcomes = ({ results }: ResultsImportedBody): string[] => results.map(({ outcome }) => outcome)

test.each([
  ['has a paddle', 'open'],
  ['has a paddle', 'closed'],
  ['is new', 'open'],
  ['is new', 'closed'],
])('LIVE9: a preview adds up the rows of a buyer who %s, on %s lots, also in batches', async (who, state) => {
  const saleId = await openLimitedSale(4)
  const buyer = { name: 'Ada Byron', email: `ada.${saleId}@example.org`.toLowerCase() }
  if (who === 'has a paddle') await send('/people', { ...buyer, saleId, paddle: 1, allowDuplicate: true })
  if (state === 'closed') await send(`/sales/${saleId}/close`, {})
  const results = [100_00, 100_00, 50_00, 1_00].map((hammerPrice, at) => ({
    lot: `${at + 1}`,
    hammerPrice,
    buyer,
  }))
  const run = (body: object): Promise<ResultsImportedBody> => send(`/sales/${saleId}/results/import`, body)
  const expected = ['sold', 'refused', 'sold', 'refused']

  expect(listOutcomes(await run({ results, dryRun: true }))).toEqual(expected)
  const first = await run({ results: results.slice(0, 1), dryRun: true })
  const rest = await run({ results: results.slice(1), dryRun: true, tally: first.tally })
  expect([first, rest].flatMap(listOutcomes)).toEqual(expected)

  // Sent one by one, each row meets the sale as the earlier ones have left it.
  const imported: string[] = []
  for (const row of results) imported.push(...listOutcomes(await run({ results: [row] })))
  expect(imported).toEqual(expected)
})

test("LIVE9: a new buyer's refused row is sold once the paddle from their first row has a higher limit", async () => {
  const saleId = await openLimitedSale(2)
  const buyer = { name: 'Ivy Lane', email: 'ivy@example.org' }
  const results = ['1', '2'].map((lot) => ({ lot, hammerPrice: 100_00, buyer }))
  const run = (): Promise<ResultsImportedBody> => send(`/sales/${saleId}/results/import`, { results })

  const [sold, refused] = (await run()).results
  expect(sold).toMatchObject({ outcome: 'sold', paddle: 1 })
  expect(refused?.detail).toContain("raise their paddle's limit")

  const { paddles } = await house.call(house.operatorToken, 'listPaddles', { id: saleId })
  await send(`/sales/${saleId}/paddles`, {
    bidderId: paddles[0]?.bidderId,
    status: 'approved',
    limit: 200_00,
  })
  expect(listOutcomes(await run())).toEqual(['unchanged', 'sold'])
})

test('LIVE9: a new buyer whose only row is over the limit gets a paddle from the import, but not from its preview', async () => {
  const id = await openLimitedSale(1)
  const results = [{ lot: '1', hammerPrice: 200_00, buyer: { name: 'Una Fox', email: 'una@example.org' } }]
  for (const dryRun of [true, false]) {
    expect(listOutcomes(await send(`/sales/${id}/results/import`, { results, dryRun }))).toEqual(['refused'])
    const { paddles } = await house.call(house.operatorToken, 'listPaddles', { id })
    expect(paddles).toHaveLength(dryRun ? 0 : 1)
  }
})

test('LIVE9: a row that takes a lot from a buyer frees their limit for a later row', async () => {
  const saleId = await openLimitedSale(2)
  const bea = { name: 'Bea Bright', email: 'bea@example.org' }
  await send('/people', { ...bea, saleId, paddle: 1 })
  await send(`/auctions/${saleId}:1/paper-result`, { paddle: 1, amount: 100_00 })
  const run = (body: object): Promise<ResultsImportedBody> => send(`/sales/${saleId}/results/import`, body)
  const taken = { lot: '1', hammerPrice: 120_00, buyer: { name: 'Hal Hart', email: 'hal@example.org' } }
  const later = { lot: '2', hammerPrice: 100_00, buyer: bea }

  const undecided = await run({ results: [taken, later], dryRun: true })
  expect(listOutcomes(undecided)).toEqual(['conflict', 'refused'])

  const results = [{ ...taken, overrides: undecided.results[0]?.conflict?.version }, later]
  for (const dryRun of [true, false])
    expect(listOutcomes(await run({ results, dryRun }))).toEqual(['sold', 'sold'])
})
