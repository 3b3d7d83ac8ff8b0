/**
 * Records the scenes that tests/support/kept-scenes.ts describes, with the builds of releases 0.3.0 to 0.6.0.
 *
 * The releases run with a clock that is over a year behind, so a test that depends on the real date fails immediately.
 */
import { chmodSync, mkdirSync, mkdtempDisposableSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FixClient } from '../../clients/fix/testing/client.ts'
import type { SceneRecord } from '../../tests/support/kept-scenes.ts'
import { setClockAfter } from '../../tests/support/kept-start.ts'
import {
  call,
  collect,
  freePort,
  type House,
  listening,
  martillo,
  spawnMartillo,
  startHouse,
  succeeded,
  until,
} from '../../tests/support/processes.ts'
import { keptReleases, packFolder, unpackRelease, writePart } from '../../tests/support/releases.ts'
import type { Json } from '../../tests/support/stripe/account.ts'

const behindMs = 400 * 86_400_000
const readNowMs = (): number => Date.now() - behindMs

interface Recording {
  readonly house: House
  readonly folder: string
  readonly main: string
  readonly env: NodeJS.ProcessEnv
  /** Sends a request such as `POST /sales`, which must succeed. */
  ask(request: string, body?: object, token?: string): Promise<Json>
}

async function record(
  version: string,
  name: string,
  play: (recording: Recording) => Promise<Json>,
  options: { args?: string[]; env?: NodeJS.ProcessEnv } = {},
): Promise<void> {
  const release = keptReleases().find((one) => one.version === version)
  if (release === undefined) throw new Error(`${version} is not kept`)

  using build = mkdtempDisposableSync(join(tmpdir(), 'martillo-build-'))
  using scene = mkdtempDisposableSync(join(tmpdir(), 'martillo-scene-'))
  const folder = scene.path
  chmodSync(folder, 0o755)
  mkdirSync(join(folder, 'data'))
  const main = unpackRelease(release, build.path)
  const env = { ...setClockAfter(readNowMs() - 60_000, build.path), ...options.env }
  const house = await startHouse({ ...options, dataDir: join(folder, 'data'), env, main })

  async function ask(request: string, body?: object, token = house.operatorToken()): Promise<Json> {
    const [method = '', path = ''] = request.split(' ')
    const answer = await call(house.url, method, path, { token, body, key: crypto.randomUUID() })
    if (answer.status >= 300) throw new Error(`${request}: ${JSON.stringify(answer.body)}`)
    return answer.body
  }
  const facts = await play({ ask, env, folder, house, main }).finally(() => house.stop())

  const isKept = (path: string): boolean => !/^data\/(lock|logs)|(server\.log|postmaster\.opts)$/.test(path)
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(isKept)
  const directories = paths.filter((path) => statSync(join(folder, path)).isDirectory())
  const kept: SceneRecord = { stoppedAtMs: readNowMs(), directories, facts }
  writeFileSync(join(folder, 'scene.json'), JSON.stringify(kept))
  writePart(version, `scene-${name}`, packFolder(folder, isKept))
  console.error(`${version}: ${name}`)
}

const clock = { title: 'A clock', openingBid: 1_000, durationMs: 600_000 }

await record('0.3.0', 'purchases', async ({ ask }) => {
  const ann = await ask('POST /buyers', { name: 'Ann' })
  async function sell(path: string, terms: object): Promise<string> {
    const { id } = await ask(`POST ${path}`, { ...clock, ...terms })
    await ask('POST /bids', { auctionId: id, amount: 1_000 }, ann.token)
    await ask(`POST /auctions/${id}/close`, {})
    return id
  }

  const charges = { premium: [{ from: 0, basisPoints: 2_500 }], taxBasisPoints: 2_000, feePerLot: 7 }
  const sales = []
  for (const title of ['Kept', 'Removed']) {
    const { id } = await ask('POST /sales', { title, charges })
    await ask(`POST /sales/${id}/paddle`, {}, ann.token)
    await sell(`/sales/${id}/lots`, { lot: '1', lotFee: 50 })
    await ask(`POST /auctions/${await sell(`/sales/${id}/lots`, { lot: '2' })}/reopen`, {})
    await ask(`POST /auctions/${id}:2/close`, {})
    sales.push({ ...(await ask(`GET /sales/${id}/purchases`)), id })
  }
  const [kept, removed] = sales
  await ask(`DELETE /sales/${removed.id}`)
  return { ann, kept, removed, tender: await sell('/auctions', { format: 'reverse' }) }
})

await record(
  '0.3.0',
  'simulated-order',
  async ({ ask }) => {
    const { token } = await ask('POST /buyers', { name: 'Ada', interests: [] })
    const { id } = await ask('POST /auctions', { ...clock, openingBid: 100, buyNow: 500 })
    await ask(`POST /auctions/${id}/buy-now`, {}, token)
    const readOrder = async (): Promise<Json> => (await ask(`GET /after-sale/orders?auction=${id}`)).orders[0]
    await until('the delivery', async () => (await readOrder())?.state === 'delivered')
    return { orderId: (await readOrder()).id, token }
  },
  { args: ['--after-sale'] },
)

async function bidForReceipt({ ask, house }: Recording, terms: object): Promise<Json> {
  const { id } = await ask('POST /auctions', { ...clock, ...terms })
  const { token } = await ask('POST /tokens', { subject: 'ann', roles: ['bidder'] })
  await ask('POST /bids', { auctionId: id, amount: 2_000 }, token)
  const headers = { authorization: `Bearer ${token}` }
  const receipt = await (await fetch(`${house.url}/auctions/${id}/receipt?seq=2`, { headers })).text()
  await ask(`POST /auctions/${id}/close`, {})
  return { auctionId: id, receipt, keys: (await ask('GET /ledger')).policy }
}

await record('0.3.0', 'receipt', (recording) =>
  bidForReceipt(recording, { item: { description: 'Oil, signed' } }),
)

await record('0.3.0', 'fix-session', async ({ ask, env, folder, house, main }) => {
  await ask('POST /markets', { id: 'old', feesTo: 'house' })
  await ask('POST /books', { id: 'old:gold', base: 'GOLD', quote: 'USD' })
  const tokens: Record<string, string> = {}
  for (const subject of ['seller', 'buyer']) {
    await ask('POST /accounts', { marketId: 'old', subject })
    for (const asset of ['GOLD', 'USD']) {
      const transfer = { id: `${subject}-${asset}`, marketId: 'old', subject, asset, amount: 1_000_000 }
      await ask('POST /transfers', { ...transfer, direction: 'deposit' })
    }
    tokens[subject] = (await ask('POST /tokens', { subject, roles: ['bidder'] })).token
  }
  await ask('POST /books/old:gold/phase', { phase: 'continuous' })

  const port = await freePort()
  const args = [
    'fix',
    '--json',
    '--house',
    house.url,
    '--port',
    String(port),
    '--data',
    join(folder, 'gateway'),
  ]
  const gateway = spawnMartillo(args, env, main)
  const { exit } = collect(gateway)
  await listening(gateway, exit.then(JSON.stringify))

  const client = new FixClient({ port, market: 'old', token: tokens['seller'] ?? '' })
  client.nowMs = readNowMs
  await client.logOn()
  client.order(1, 'sell', 100, '10.50')
  client.order(2, 'sell', 5, '12')
  client.sendText('35=F|11=3|41=2|55=gold|54=2')
  await client.until(() => client.reports().length === 3, 'the reports')
  gateway.kill('SIGKILL')
  await exit
  client.close()

  await ask(
    'POST /orders',
    { bookId: 'old:gold', number: 1, side: 'buy', price: 1_050, quantity: 1 },
    tokens['buyer'],
  )
  return {
    token: tokens['seller'],
    next: client.next,
    received: client.got.length,
    reports: client.reports(),
  }
})

await record('0.4.0', 'rounded-books', async ({ ask, env, folder, house }) => {
  async function joinSale(sale: string): Promise<Json> {
    const guest = await ask('POST /buyers', { name: 'Guest' })
    await ask(`POST /sales/${sale}/paddle`, {}, guest.token)
    return guest
  }

  const charges = { taxBasisPoints: 471.2, taxOn: 'both' }
  const { id: taxed } = await ask('POST /sales', { title: 'A gala', charges })
  const item = await ask(`POST /sales/${taxed}/items`, {
    title: 'A ticket',
    price: 1_000,
    stock: 100,
    taxable: true,
  })
  for (let lot = 1; lot <= 12; lot++) {
    const guest = await joinSale(taxed)
    const { id: auctionId } = await ask(`POST /sales/${taxed}/lots`, { ...clock, lot: String(lot) })
    await ask('POST /bids', { auctionId, amount: 1_000 }, guest.token)
    await ask(`POST /auctions/${auctionId}/close`, {})
    await ask(`POST /sales/${taxed}/item-orders`, { itemId: item.id }, guest.token)
    for (const { id, total } of (await ask(`POST /sales/${taxed}/invoices`, { bidderId: guest.id })).invoices)
      await ask(`POST /invoices/${encodeURIComponent(id)}/payments`, { amount: total, method: 'cash' })
  }

  const { id: mistyped } = await ask('POST /sales', { title: 'A sale' })
  const { id: bidderId } = await joinSale(mistyped)
  const lines = `/sales/${mistyped}/invoice-lines`
  const add = (kind: string, amount: number): Promise<Json> =>
    ask(`POST ${lines}`, { bidderId, kind, amount })
  await add('shipping', 2_000)
  await add('discount', 500)
  const mistake = await add('shipping', Number.MAX_SAFE_INTEGER)
  await ask(`DELETE ${lines}/${encodeURIComponent(mistake.id)}`)
  for (let line = 1; line <= 32; line++) await add('other', 100 * line)
  await ask(`POST /sales/${mistyped}/invoices`, {})

  const sales = [taxed, mistyped]
  const books = await Promise.all(
    sales.flatMap((id) => ['invoices', 'purchases'].map((list) => ask(`GET /sales/${id}/${list}`))),
  )
  const target = { ...env, MARTILLO_URL: house.url, MARTILLO_DATA_DIR: house.dataDir }
  succeeded(await martillo(['backup', join(folder, 'backup.tar.gz')], target))
  return { books, sales }
})

await record('0.5.0', 'people', async ({ ask }) => {
  const { id: real } = await ask('POST /sales', {
    title: 'Gala',
    mode: 'silent',
    closesAt: readNowMs() + 3_600_000,
  })
  await ask(`POST /sales/${real}/lots`, { lot: '1', title: 'Hamper', openingBid: 1_000 })
  const people = [
    { name: 'Al Pair', paddle: 1, notes: 'Vegan' },
    { name: 'Bo Pair', paddle: 1 },
    { name: 'Gus Absent', paddle: 2, table: '7', email: 'gus@example.org' },
  ]
  const [al, bo, gus] = (await ask('POST /people/import', { saleId: real, people })).results
  await ask(`POST /sales/${real}/arrivals`, { bidderId: gus.id, name: 'Sam Instead', email: '' })

  const copy = { title: 'Practice', practice: true, lots: 'all', guests: true }
  const { id: practice } = await ask(`POST /sales/${real}/copy`, copy)
  await ask(`POST /sales/${practice}/publish`, {})
  await ask(`POST /sales/${practice}/arrivals`, { bidderId: bo.id, table: '3' })
  await ask('POST /people', { saleId: practice, name: 'Walk In' })
  await ask(`POST /auctions/${real}:1/floor-bid`, { paddle: 1, amount: 1_000 })

  const stored = await Promise.all(
    [real, practice].flatMap((id) => ['door', 'paddles'].map((page) => ask(`GET /sales/${id}/${page}`))),
  )
  return { al, bo, gus, practice, real, stored }
})

await record('0.6.0', 'single-server', (recording) => bidForReceipt(recording, {}), {
  env: { MARTILLO_GROUP_COUNT: '2' },
})
