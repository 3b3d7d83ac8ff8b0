/**
 * A house with `--after-sale`: from the hammer to the delivery, across kills, and without it.
 */
import { chmodSync, readFileSync } from 'node:fs'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import {
  call,
  type House,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'

const folders: string[] = []
afterAll(() => folders.forEach(removeFolder))

/** The database server may run as another user. */
function newFolder(): string {
  const folder = temporaryFolder()
  chmodSync(folder, 0o755)
  folders.push(folder)
  return folder
}

interface Order {
  readonly id: string
  readonly state: string
  readonly auctionId: string
  readonly buyerId: string
  readonly sellerId: string
  readonly total: number
  readonly path: readonly { readonly event: string }[]
}

async function sell(house: House, bidder: string): Promise<string> {
  const token = house.operatorToken()
  const terms = { title: 'A clock', openingBid: 100, buyNow: 500, durationMs: 600_000 }
  const { body } = await call(house.url, 'POST', '/auctions', { token, body: terms })
  const auctionId = (body as { readonly id: string }).id
  expect(
    await call(house.url, 'POST', `/auctions/${auctionId}/buy-now`, { token: bidder, body: {} }),
  ).toMatchObject({
    status: 201,
  })
  return auctionId
}

const ordersOf = async (house: House, token: string, query = ''): Promise<readonly Order[]> => {
  const { body } = await call(house.url, 'GET', `/after-sale/orders?limit=1000${query}`, { token })
  return (body as { readonly orders?: readonly Order[] }).orders ?? []
}

async function register(house: House): Promise<string> {
  const { body } = await call(house.url, 'POST', '/buyers', { body: { name: 'Ada', interests: [] } })
  return (body as { readonly token: string }).token
}

describe.skipIf(!hasPostgres)('after the sale', () => {
  test('AFTER11 what a bidder bought is delivered, and shown to it, also after kills of the house', async () => {
    const dataDir = newFolder()
    const args = ['--after-sale']
    const env = { MARTILLO_PROVIDERS: 'simulated' }
    let house = await startHouse({ dataDir, args, env })
    onTestFinished(async () => void (await house.stop()))
    const bidder = await register(house)
    const sold = [await sell(house, bidder)]
    await until(
      'the first lot is delivered',
      async () => (await ordersOf(house, bidder))[0]?.state === 'delivered',
    )
    for (let kills = 0; kills < 3; kills++) {
      for (let lots = 0; lots < 5; lots++) sold.push(await sell(house, bidder))
      await house.stop('SIGKILL')
      house = await startHouse({ dataDir, args, env })
    }
    await until('all lots are delivered', async () => {
      const orders = await ordersOf(house, bidder)
      return orders.length === sold.length && orders.every(({ state }) => state === 'delivered')
    })
    const orders = await ordersOf(house, bidder)
    expect(orders.map(({ auctionId }) => auctionId).sort()).toEqual([...sold].sort())
    expect(orders[0]).toMatchObject({
      total: 500,
      path: [{ event: 'SaleMade' }, {}, {}, { event: 'OrderDelivered' }],
    })

    const path = `/after-sale/orders/${orders[0]?.id}`
    expect(await call(house.url, 'GET', path, { token: house.operatorToken() })).toMatchObject({
      status: 200,
    })
    const stranger = await register(house)
    expect(await call(house.url, 'GET', path, { token: stranger })).toMatchObject({ status: 404 })
    const { buyerId, sellerId } = orders[0] as Order
    for (const query of ['', `&seller=${sellerId}`, `&buyer=${buyerId}`, `&auction=${sold[0]}`])
      expect(await ordersOf(house, stranger, query)).toEqual([])
    expect(await ordersOf(house, bidder, `&auction=${sold[0]}`)).toMatchObject([{ auctionId: sold[0] }])
    expect(await ordersOf(house, house.operatorToken(), `&seller=${sellerId}`)).toHaveLength(sold.length)
    expect(await ordersOf(house, house.operatorToken(), `&seller=${buyerId}`)).toEqual([])
    expect(await call(house.url, 'GET', '/after-sale/parked', { token: bidder })).toMatchObject({
      status: 403,
    })
    expect(await call(house.url, 'POST', `${path}/retry`, { token: house.operatorToken() })).toMatchObject({
      status: 404,
    })

    const verb = async (...args: readonly string[]): Promise<string> =>
      succeeded(await martillo(['after-sale', ...args, '--url', house.url, '--data', dataDir])).stdout
    expect(await verb('orders')).toContain(`${orders[0]?.id}  delivered (simulated)  5.00 USD`)
    expect(await verb('orders', orders[0]?.id ?? '')).toMatch(/tracking +trk-.*\n.*sales {2}SaleMade\n/s)
    expect(await verb('parked')).toBe('no parked orders\n')

    const read = async (route: string) =>
      (await call(house.url, 'GET', route, { token: house.operatorToken() })).body
    expect(await read('/exports/after-sale?names=true')).toMatchObject({
      rows: sold.map(() => expect.arrayContaining(['delivered', 500, 'Ada'])),
    })
    await expect
      .poll(async () => JSON.stringify(await read('/house/readiness')))
      .toContain('services_running')

    const { code, stderr } = await house.stop()
    expect(code).toBe(0)
    // A normal start and stop log nothing.
    expect(stderr).not.toContain('"level"')
  })
})

test('AFTER12 a house without --after-sale has no orders, and loads nothing for them', async () => {
  const house = await startHouse({ dataDir: newFolder(), env: { NODE_DEBUG: 'esm' } })
  const token = house.operatorToken()
  expect(await call(house.url, 'GET', '/after-sale/orders', { token })).toMatchObject({ status: 404 })
  const { stderr } = await house.stop()
  expect(stderr).toMatch(/file:\S+\/dist\/all-in-one-[\w-]+\.js/)
  for (const url of new Set(stderr.match(/file:\S+\/dist\/[\w-]+\.js/g)))
    expect(readFileSync(new URL(url), 'utf8').includes('create table outbox'), url).toBe(false)
})
