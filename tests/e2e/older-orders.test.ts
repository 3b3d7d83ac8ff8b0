/**
 * The built command opens the after-sale databases that a release wrote, and its orders go on from where they were.
 * Until the new features are on, the last release can take them back.
 */
import { chmodSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { folderForTest, houseForTest } from '../support/backups.ts'
import {
  askHouse,
  type KeptLot,
  type KeptOrders,
  listKeptLots,
  RecordingProviders,
  toLotNumber,
} from '../support/kept-orders.ts'
import { setClockAfter } from '../support/kept-start.ts'
import { builtMain, type House } from '../support/processes.ts'
import {
  hasPart,
  holdUpgrade,
  isAtLeast,
  keptReleases,
  lastRelease,
  readPart,
  unpackFiles,
  unpackRelease,
} from '../support/releases.ts'
import type { Json } from '../support/stripe/account.ts'

const versions = keptReleases()
  .map(({ version }) => version)
  .filter((version) => hasPart(version, 'orders-stopped'))

type Orders = Awaited<ReturnType<typeof openOrders>>

/** Starts this build on a release's orders. The providers carry out nothing new until the test lets them. */
async function openOrders(version: string, settings: NodeJS.ProcessEnv = {}) {
  const kept: KeptOrders = JSON.parse(readPart(version, 'orders-answers').toString('utf8'))
  const folder = folderForTest()
  chmodSync(folder, 0o755)
  const dataDir = join(folder, 'data')
  for (const name of kept.directories) mkdirSync(join(dataDir, name), { recursive: true })
  unpackFiles(readPart(version, 'orders-stopped'), dataDir)

  const providers = new RecordingProviders()
  providers.done.push(...kept.done)
  providers.chooseStatus = () => 202
  const env = { ...(await providers.listen()), ...setClockAfter(kept.stoppedAtMs, folder), ...settings }
  onTestFinished(() => providers.close())

  let house: House = await houseForTest({ dataDir, env, main: builtMain() })
  const ask = (path: string, body?: object, token?: string) => askHouse(house, path, body, token)
  const readOrders = async (lot: KeptLot): Promise<Json[]> =>
    (await ask(`/after-sale/orders?auction=${kept.saleId}:${toLotNumber(lot)}`))['orders']
  const stored = kept.orders.map(({ auctionId, hold, id, purchaseId, state, total }) => ({
    auctionId,
    id,
    purchaseId,
    total,
    ...(isAtLeast(version, '0.10.0') && { state }),
    ...(hold && { hold }),
  }))
  await expect.poll(() => ask('/after-sale/orders')).toMatchObject({ orders: stored })

  return {
    version,
    kept,
    providers,
    ask,
    readOrders,
    async pack(order: Json | undefined): Promise<void> {
      const mark = () => ask(`/after-sale/orders/${order?.['id']}/mark`, { status: 'packed' })
      await expect.poll(mark).toBeDefined()
    },
    async goBack(): Promise<void> {
      await house.stop()
      house = await houseForTest({ dataDir, env, main: unpackRelease(lastRelease(), join(folder, 'last')) })
      await expect.poll(() => ask('/after-sale/orders')).toBeDefined()
    },
  }
}

/** Release 0.9.0 parked each of these after its delivery, and began a second order. */
async function finishSecondOrders({ ask, readOrders }: Orders): Promise<void> {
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
}

async function finishHeldAndReleased({ ask, kept, pack, readOrders }: Orders): Promise<void> {
  const [held] = await readOrders('held')
  expect(held).toMatchObject({ hold: 'unpaid', due: 1_300 })
  const bidderId = held?.['buyerId']
  await ask(`/sales/${kept.saleId}/invoices`, { bidderId })
  await ask(`/sales/${kept.saleId}/payments`, { bidderId, amount: 1_300, method: 'cash' })
  await pack(held)
  await pack((await readOrders('released'))[0])

  const ends = [
    ['held', { state: 'delivered', total: 14_300, due: 0 }],
    ['released', { state: 'delivered', released: true, due: 13_000 }],
    ['collected', { state: 'delivered', collected: true }],
    ['cancelled', { state: 'cancelled' }],
    ['merged', { state: 'delivered', total: 13_000 }],
    ['corrected', { state: 'delivered', total: 11_700 }],
  ] as const
  for (const [lot, end] of ends) await expect.poll(() => readOrders(lot)).toMatchObject([end])
}

async function finishStoppedAndFreight({ ask, kept, pack, readOrders }: Orders): Promise<void> {
  const [stopped] = await readOrders('stopped')
  const [freight] = await readOrders('freight')
  expect([stopped, freight]).toMatchObject([{ hold: 'staff' }, { hold: 'shipping' }])

  await ask(`/purchases/${stopped?.['purchaseId']}/hold`, { held: false })
  const bidderId = freight?.['buyerId']
  const { invoices } = await ask(`/sales/${kept.saleId}/invoices`, { bidderId })
  const { balance } = invoices.findLast((invoice: Json) => invoice['bidderId'] === bidderId)
  await ask(`/sales/${kept.saleId}/payments`, { bidderId, amount: balance, method: 'cash' })

  for (const order of [stopped, freight]) await pack(order)
  for (const lot of ['stopped', 'freight'] as const)
    await expect.poll(() => readOrders(lot)).toMatchObject([{ state: 'delivered' }])
}

const charge = { want: 'taking', total: 13_000 }
const refund = { want: 'refunding' }
const shipment = { want: 'delivering' }
const unusualCalls: Partial<Record<KeptLot, readonly object[]>> = {
  refused: [charge, refund],
  cancelled: [charge, refund],
  released: [shipment],
  collected: [charge],
}

/** Takes every order to its end, and checks that the providers did each thing once. */
async function finishOrders(orders: Orders): Promise<void> {
  const { ask, kept, pack, providers, readOrders, version } = orders
  providers.chooseStatus = () => 200
  for (const lot of ['charging', 'packing'] as const) await pack((await readOrders(lot))[0])
  const [refused] = await readOrders('refused')
  await ask(`/after-sale/orders/${refused?.['id']}/retry`, {})

  for (const lot of ['charging', 'packing', 'shipping', 'delivered', 'multiplied'] as const)
    await expect.poll(() => readOrders(lot)).toMatchObject([{ state: 'delivered', total: 13_000 }])
  await expect.poll(() => readOrders('refused')).toMatchObject([{ state: 'cancelled' }])
  await (isAtLeast(version, '0.10.0') ? finishHeldAndReleased(orders) : finishSecondOrders(orders))
  if (isAtLeast(version, '0.11.0')) await finishStoppedAndFreight(orders)
  await expect.poll(() => ask('/after-sale/orders?waitsFor=anything')).toMatchObject({ orders: [] })

  const listCalls = (lot: KeptLot) => providers.done.filter((call) => call.lot === lot)
  for (const lot of listKeptLots(version))
    expect(listCalls(lot), lot).toMatchObject(unusualCalls[lot] ?? [charge, shipment])
  // A call that was in flight keeps its key, because the provider may have carried it out.
  expect(kept.askedKeys).toContain(listCalls('charging')[0]?.key)
  expect(kept.askedKeys).toContain(listCalls('shipping')[1]?.key)
}

/** Resolves with the order of a new auction. */
async function sellAnother({ ask }: Orders): Promise<Json> {
  const { token } = await ask('/buyers', { name: 'A new buyer', postalAddress: '2 Mill Lane, Exampleton' })
  const terms = { title: 'A new lamp', openingBid: 5_000, buyNow: 13_000, durationMs: 3_600_000 }
  const { id } = await ask('/auctions', terms)
  await ask(`/auctions/${id}/buy-now`, {}, token)

  const readOrder = async (): Promise<Json> => (await ask(`/after-sale/orders?auction=${id}`))['orders'][0]
  await expect.poll(readOrder).toMatchObject({ state: 'paid' })
  return await readOrder()
}

test.runIf(hasPostgres).each(versions)(
  'COMPAT1: the orders of %s go on, and none is charged or shipped twice',
  async (version) => {
    const orders = await openOrders(version)
    await finishOrders(orders)
  },
)

test.runIf(hasPostgres)(
  'COMPAT4: the last release finishes the orders that this build has worked on',
  async () => {
    const orders = await openOrders(lastRelease().version, holdUpgrade())
    const { ask, pack, providers, readOrders } = orders

    // This build charges and packs, and asks the carrier, which leaves the parcels in flight.
    providers.chooseStatus = ({ want }) => (want === 'taking' ? 200 : 202)
    const added = await sellAnother(orders)
    const packed = [added, ...(await readOrders('charging')), ...(await readOrders('packing'))]
    for (const order of packed) await pack(order)
    for (const { id } of packed) await expect.poll(() => providers.askedKeys).toContain(`${id}/delivering`)

    await orders.goBack()
    await finishOrders(orders)

    const path = `/after-sale/orders/${added['id']}`
    await expect.poll(() => ask(`${path}/saga`)).toMatchObject({ status: 'completed' })
    const calls = providers.done.filter(({ key }) => key.startsWith(added['id']))
    expect(calls).toMatchObject([charge, shipment])
  },
)
