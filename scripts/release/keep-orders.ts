/**
 * Records the fixtures that tests/support/kept-orders.ts describes, with the build of a release from 0.9.0 on.
 *
 *   node scripts/release/keep-orders.ts 0.9.0
 */
import { chmodSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import {
  askHouse,
  type KeptLot,
  type KeptOrders,
  listKeptLots,
  RecordingProviders,
  toLotNumber,
} from '../../tests/support/kept-orders.ts'
import { removeFolder, startHouse, temporaryFolder, until } from '../../tests/support/processes.ts'
import {
  isAtLeast,
  keptReleases,
  packFolder,
  unpackRelease,
  writePart,
} from '../../tests/support/releases.ts'
import type { Json } from '../../tests/support/stripe/account.ts'

const release = keptReleases().find(({ version }) => version === process.argv[2])
if (release === undefined) {
  process.stderr.write('Usage: node scripts/release/keep-orders.ts VERSION\n')
  process.exit(2)
}

/** Whether an order survives a merge or a correction. */
const keepsOrders = isAtLeast(release.version, '0.10.0')

const unusualStatuses: Readonly<Record<string, number>> = {
  'charging taking': 202,
  'shipping delivering': 202,
  'refused delivering': 422,
  'refused refunding': 422,
}
const providers = new RecordingProviders()
providers.chooseStatus = ({ lot, want }) => unusualStatuses[`${lot} ${want}`] ?? 200

const folder = temporaryFolder()
// Under root, PostgreSQL runs as another user.
chmodSync(folder, 0o755)
const dataDir = join(folder, 'data')
const main = unpackRelease(release, join(folder, 'build'))
const house = await startHouse({ dataDir, main, env: await providers.listen() })

const ask = (path: string, body?: object, token?: string): Promise<Json> => askHouse(house, path, body, token)
const postalAddress = '1 Mill Lane, Exampleton'
const register = (name: string): Promise<Json> => ask('/buyers', { name, postalAddress })
const countParked = async (): Promise<number> => (await ask('/after-sale/parked'))['parked'].length

const isAccepted = (path: string, body?: object): Promise<boolean> =>
  ask(path, body).then(
    () => true,
    () => false,
  )

/** A mark is refused until its service has received the order. */
const mark = (order: Json, status: string): Promise<void> =>
  until(`the order is marked ${status}`, () =>
    isAccepted(`/after-sale/orders/${order['id']}/mark`, { status }),
  )

const readOrder = async (auctionId: string): Promise<Json> =>
  (await ask(`/after-sale/orders?auction=${auctionId}`))['orders'][0]

async function untilOrder(auctionId: string, value: string, field = 'state'): Promise<Json> {
  await until(`${auctionId} is ${value}`, async () => (await readOrder(auctionId))?.[field] === value)
  return await readOrder(auctionId)
}

const correctPrice = (order: Json, price: number): Promise<Json> =>
  ask(`/purchases/${order['purchaseId']}/correction`, { reason: 'Keyed wrongly', price, reinvoice: true })

/** A buyer who neither bid nor asked for a paddle is not charged. */
async function releaseUnpaid(saleId: string, auctionId: string): Promise<void> {
  const paddle = 900
  await ask('/people', { name: 'Buyer of released', postalAddress, saleId, paddle })
  await ask(`/auctions/${auctionId}/paper-result`, { paddle, amount: 10_000 })

  const order = await untilOrder(auctionId, 'no_consent', 'unpaidReason')
  await ask(`/purchases/${order['purchaseId']}/release`, { reason: 'A trusted dealer' })
  await untilOrder(auctionId, 'released')
}

async function hold(order: Json): Promise<void> {
  await correctPrice(order, 11_000)
  await untilOrder(order['auctionId'], 'unpaid', 'hold')
}

async function holdByStaff(order: Json): Promise<void> {
  await ask(`/purchases/${order['purchaseId']}/hold`, { reason: 'It may be stolen' })
  await untilOrder(order['auctionId'], 'staff', 'hold')
}

async function addFreight(saleId: string, order: Json): Promise<void> {
  const freight = { kind: 'shipping', description: 'Freight', amount: 4_000 }
  await ask(`/sales/${saleId}/invoice-lines`, { ...freight, bidderId: order['buyerId'] })
  await untilOrder(order['auctionId'], 'shipping', 'hold')
}

async function collect(saleId: string, order: Json): Promise<void> {
  const { invoices } = await ask(`/sales/${saleId}/invoices`, { bidderId: order['buyerId'] })
  const invoice = invoices.find(({ bidderId }: Json) => bidderId === order['buyerId'])
  await ask(`/invoices/${invoice['id']}/collection`, {})
  await untilOrder(order['auctionId'], 'delivered')
}

async function cancel(order: Json): Promise<void> {
  await ask(`/purchases/${order['purchaseId']}/void`, { reason: 'Not as described' })
  await untilOrder(order['auctionId'], 'cancelled')
}

/** Sells a lot for 100.00, and takes its order as far as the lot's name says. */
async function playLot(saleId: string, lot: KeptLot): Promise<void> {
  const units = lot === 'multiplied' ? { multiplier: 20 } : {}
  const amount = 10_000 / (units.multiplier ?? 1)
  const terms = {
    lot: toLotNumber(lot),
    title: `Lamp, ${lot}`,
    openingBid: amount,
    durationMs: 3_600_000,
    ...units,
  }
  const { id: auctionId } = await ask(`/sales/${saleId}/lots`, terms)
  if (lot === 'released') return await releaseUnpaid(saleId, auctionId)

  const buyer = await register(`Buyer of ${lot}`)
  await ask(`/sales/${saleId}/paddle`, {}, buyer['token'])
  await ask('/bids', { auctionId, amount, ...units }, buyer['token'])
  await ask(`/auctions/${auctionId}/close`, {})

  const order = await untilOrder(auctionId, lot === 'charging' ? 'created' : 'paid')
  const untilAsked = (want: string): Promise<unknown> =>
    until(`a provider is ${want}`, () => providers.askedKeys.has(`${order['id']}/${want}`))
  await untilAsked('taking')
  if (lot === 'charging' || lot === 'packing') return
  if (lot === 'held') return await hold(order)
  if (lot === 'stopped') return await holdByStaff(order)
  if (lot === 'freight') return await addFreight(saleId, order)
  if (lot === 'collected') return await collect(saleId, order)
  if (lot === 'cancelled') return await cancel(order)

  await mark(order, 'packed')
  await untilAsked('delivering')
  if (lot === 'shipping') return
  if (lot === 'refused') {
    // Later releases park a refused delivery until this mark, which earlier ones take for a repeat.
    await mark(order, 'failed')
    return await mark(order, 'returned')
  }

  await untilOrder(auctionId, 'delivered')
  if (lot === 'merged')
    await ask(`/buyers/${(await register('Second record'))['id']}/merge`, { duplicateId: buyer['id'] })
  if (lot === 'corrected') await correctPrice(order, 9_000)

  // An order shows its new purchase before its service has stored it.
  const isAmended = async (): Promise<boolean> =>
    (await readOrder(auctionId))['path'].some(({ event }: Json) => event === 'SaleReplaced')
  if (keepsOrders && (lot === 'merged' || lot === 'corrected')) await until('the order is amended', isAmended)
}

try {
  await until('the services run', () => isAccepted('/after-sale/orders'))
  const charges = { premium: [{ from: 0, basisPoints: 2_500 }], taxBasisPoints: 2_000, taxOn: 'premium' }
  const { id: saleId } = await ask('/sales', { title: 'Lamps', charges })
  await Promise.all(listKeptLots(release.version).map((lot) => playLot(saleId, lot)))
  const parkedCount = keepsOrders ? 1 : 3
  await until('the orders are parked', async () => (await countParked()) >= parkedCount)

  const { orders } = await ask('/after-sale/orders')
  await house.stop()

  const isKept = (name: string): boolean => !/^(lock|logs)|(server\.log|postmaster\.opts)$/.test(name)
  const names = readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).filter(isKept)
  const kept: KeptOrders = {
    stoppedAtMs: Date.now(),
    saleId,
    directories: names.filter((name) => statSync(join(dataDir, name)).isDirectory()),
    orders,
    done: providers.done,
    askedKeys: [...providers.askedKeys],
  }
  writePart(release.version, 'orders-stopped', packFolder(dataDir, isKept))
  writePart(release.version, 'orders-answers', Buffer.from(JSON.stringify(kept)))
  process.stderr.write(`${release.version}: ${orders.length} orders\n`)
} finally {
  await house.stop()
  providers.close()
  removeFolder(folder)
}
