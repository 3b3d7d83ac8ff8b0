/** The built command opens the after-sale databases that a release wrote, and its orders go on from where they were. */
import { chmodSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { folderForTest, houseForTest } from '../support/backups.ts'
import {
  askHouse,
  type KeptLot,
  type KeptOrders,
  keptLots,
  RecordingProviders,
  toLotNumber,
} from '../support/kept-orders.ts'
import { setClockAfter } from '../support/kept-start.ts'
import { hasPart, keptReleases, readPart, unpackFiles } from '../support/releases.ts'
import type { Json } from '../support/stripe/account.ts'

const versions = keptReleases()
  .map(({ version }) => version)
  .filter((version) => hasPart(version, 'orders-stopped'))

/** The providers carry out nothing new until the test lets them. */
async function openOrders(version: string) {
  const kept: KeptOrders = JSON.parse(readPart(version, 'orders-answers').toString('utf8'))
  const folder = folderForTest()
  chmodSync(folder, 0o755)
  const dataDir = join(folder, 'data')
  for (const name of kept.directories) mkdirSync(join(dataDir, name), { recursive: true })
  unpackFiles(readPart(version, 'orders-stopped'), dataDir)

  const providers = new RecordingProviders()
  providers.done.push(...kept.done)
  providers.chooseStatus = () => 202
  const env = { ...(await providers.listen()), ...setClockAfter(kept.stoppedAtMs, folder) }
  onTestFinished(() => providers.close())
  const house = await houseForTest({ dataDir, env })
  return { kept, providers, ask: (path: string, body?: object) => askHouse(house, path, body) }
}

test.runIf(hasPostgres).each(versions)(
  'COMPAT1: the orders of %s go on, and none is charged or shipped twice',
  async (version) => {
    const { ask, kept, providers } = await openOrders(version)
    const readOrders = async (lot: KeptLot): Promise<Json[]> =>
      (await ask(`/after-sale/orders?auction=${kept.saleId}:${toLotNumber(lot)}`))['orders']
    const listCalls = (lot: KeptLot) => providers.done.filter((call) => call.lot === lot)

    const stored = kept.orders.map(({ auctionId, id, purchaseId, total }) => ({
      auctionId,
      id,
      purchaseId,
      total,
    }))
    await expect.poll(() => ask('/after-sale/orders')).toMatchObject({ orders: stored })
    await expect.poll(() => ask('/house', { features: 'all' })).toBeDefined()

    providers.chooseStatus = () => 200
    for (const lot of ['charging', 'packing'] as const) {
      const [order] = await readOrders(lot)
      await expect
        .poll(() => ask(`/after-sale/orders/${order?.['id']}/mark`, { status: 'packed' }))
        .toBeDefined()
    }
    const [refused] = await readOrders('refused')
    await ask(`/after-sale/orders/${refused?.['id']}/retry`, {})

    for (const lot of ['charging', 'packing', 'shipping', 'delivered', 'multiplied'] as const)
      await expect.poll(() => readOrders(lot)).toMatchObject([{ state: 'delivered', total: 13_000 }])
    await expect.poll(() => readOrders('refused')).toMatchObject([{ state: 'cancelled' }])

    // The release parked each of these after its delivery, and began a second order.
    for (const lot of ['merged', 'corrected'] as const) {
      const [, first] = await readOrders(lot)
      await ask(`/after-sale/orders/${first?.['id']}/retry`, {})
      await expect
        .poll(() => readOrders(lot))
        .toMatchObject([
          {
            state: 'delivered',
            due: 0,
            path: expect.arrayContaining([expect.objectContaining({ event: 'PaymentTaken' })]),
          },
          { state: 'cancelled' },
        ])
    }
    await expect.poll(() => ask('/after-sale/orders?waitsFor=anything')).toMatchObject({ orders: [] })

    for (const lot of keptLots)
      expect(listCalls(lot), lot).toMatchObject([
        { want: 'taking', total: 13_000 },
        { want: lot === 'refused' ? 'refunding' : 'delivering' },
      ])
    // A call that was in flight keeps its key, because the provider may have carried it out.
    expect(kept.askedKeys).toContain(listCalls('charging')[0]?.key)
    expect(kept.askedKeys).toContain(listCalls('shipping')[1]?.key)
  },
)
