/** Statements and reports of a sale with tax on commission, a margin scheme and a levy, held three days ago. */
import { readFileSync } from 'node:fs'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { noCharges } from '../../protocol/sales/charges.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { periodAt } from '../reports/index.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

const flat = (basisPoints: number) => [{ from: 0, basisPoints }]
const classes = [
  {
    name: 'Art',
    hammerTaxBasisPoints: 500,
    premiumTaxBasisPoints: 2_000,
    commissionTaxBasisPoints: 2_000,
    levy: { name: 'Royalty', bands: flat(400) },
  },
  {
    name: 'Margin',
    hammerTaxBasisPoints: 0,
    premiumTaxBasisPoints: 0,
    commissionTaxBasisPoints: 0,
    marginScheme: { goods: 'second_hand', taxBasisPoints: 2_000, addsTax: true },
  },
]
const { label: day, period } = periodAt('day', Date.now() - 3 * 86_400_000)
const folder = temporaryFolder()
let house: TestHouse
let saleId: string

beforeAll(async () => {
  let backMs = Date.now() - period.fromMs
  house = await TestHouse.open({ clock: { ...systemClock, nowMs: () => Date.now() - backMs } })
  const ann = await house.tokenFor('ann', 'bidder')
  const post = async (path: string, body: object = {}, token = house.operatorToken) =>
    String((await house.ask(path, { token, body })).body['id'])
  saleId = await post('/sales', { title: 'Weekly', charges: { ...noCharges, premium: flat(2_000), classes } })
  await post('/consignors', { name: 'Cleo', commission: { bands: flat(1_000) } })
  await post(`/sales/${saleId}/paddle`, {}, ann)
  for (const [at, { name }] of classes.entries()) {
    const terms = { title: name, chargeClass: name, openingBid: 100_00, durationMs: 600_000 }
    const auctionId = await post(`/sales/${saleId}/lots`, {
      ...terms,
      lot: `${at + 1}`,
      private: { consignor: 'Cleo' },
    })
    await post('/bids', { auctionId, amount: 100_00 }, ann)
    await post(`/auctions/${auctionId}/close`)
  }
  backMs = 0
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

async function run(...argv: string[]): Promise<string> {
  const env = { MARTILLO_URL: house.server.url, MARTILLO_TOKEN: await house.tokenFor('olga', 'operator') }
  const { code, stderr, stdout } = await startVerb(argv, env).ended
  expect(code, stderr).toBe(0)
  return stdout
}

async function readReport(name: string, ...argv: string[]): Promise<unknown> {
  const lines = await run('reports', 'run', name, '--day', day, '--folder', folder.path, '--json', ...argv)
  const { file } = JSON.parse(lines.trim().split('\n').at(-1) ?? '')
  return parse(readFileSync(file), { columns: true })
}

test('TAX5 a printed statement adds up, and does not show the tax in a margin', async () => {
  expect(await run('consignor', 'statement', saleId)).toMatch(
    /TAX.*200\.00\D+22\.00\D+0\.00\D+2\.00\D+0\.00\D+176\.00/s,
  )
  expect(await run('consignor', 'statement', saleId, 'Cleo')).toMatch(
    /margin scheme.*commission\D+22\.00.*tax\D+2\.00.*due\D+176\.00/s,
  )
})

test('TAX5 the report of sellers agrees with the statement', async () => {
  const row = { commission: '12.00', net: '88.00' }
  expect(await readReport('sellers', '--commission', '0')).toMatchObject([row, row])
})

test('TAX2 the report of buyers has the levy and the taxes of each class', async () => {
  expect(await readReport('buyers')).toMatchObject([
    { premium: '20.00', tax: '9.00', fee: '4.00', total: '133.00' },
    { premium: '24.00', tax: '0.00', fee: '0.00', total: '124.00' },
  ])
})
