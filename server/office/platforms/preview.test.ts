/** The preview of a platform's results refuses each row that the import would refuse. */
import { afterAll, beforeAll, expect, test } from 'vitest'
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
