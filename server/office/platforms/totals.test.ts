import { afterAll, beforeAll, expect, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'

let house: TestHouse
beforeAll(async () => {
  house = await TestHouse.open({ settings: { requestsBurst: 10_000 } })
})
afterAll(() => house.close())

const send = async (path: string, body?: object) =>
  JSON.parse((await house.ask(path, { token: house.operatorToken, body })).text)

test.each([
  ['an open lot', false, 100_00],
  ['a passed lot', true, 100_00],
  ['a lot that makes less than a cent for each unit', false, 5],
])('TIMES6: %s takes an imported total that its units do not divide', async (_, hasEnded, hammerPrice) => {
  const charges = { premium: [{ from: 0, basisPoints: 2_000 }] }
  const sale = `/sales/${(await send('/sales', { title: 'Farm sale', charges })).id}`
  const { id } = await send(`${sale}/lots`, {
    lot: '1',
    title: 'Chairs',
    openingBid: 5_00,
    multiplier: 12,
    durationMs: 600_000,
  })
  if (hasEnded) await send(`/auctions/${id}/close`, {})

  const readPurchases = async () => (await send(`${sale}/purchases`)).purchases
  async function importTotal(options = {}) {
    const row = { lot: '1', hammerPrice, buyer: { name: 'Ann Lee', email: 'ann@example.org' } }
    const preview = await send(`${sale}/results/import`, { results: [row], dryRun: true })
    const results = [{ ...row, overrides: preview.results[0].conflict?.version }]
    return (await send(`${sale}/results/import`, { results, ...options })).results[0]
  }

  expect(await importTotal({ holdsMail: true })).toMatchObject({ outcome: 'sold', isMailHeld: true })
  const purchases = await readPurchases()
  expect(purchases).toMatchObject([{ quantity: 12, price: hammerPrice, premium: hammerPrice / 5 }])

  // Telling the buyer changes no purchase.
  expect(await importTotal()).toMatchObject({ outcome: 'unchanged' })
  expect(await importTotal({ holdsMail: true })).not.toHaveProperty('isMailHeld')
  expect(await readPurchases()).toEqual(purchases)

  await send(`/purchases/${purchases[0].id}/correction`, { quantity: 11, reason: 'One was missing' })
  expect(await importTotal()).toMatchObject({ outcome: 'sold' })
  expect(await readPurchases()).toMatchObject([{ quantity: 11, price: hammerPrice }])
})
