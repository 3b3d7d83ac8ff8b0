/**
 * Records the fixtures that tests/support/kept-trade.ts describes, with the build of a kept release from 0.13.0 on.
 *
 *   node scripts/release/keep-trade.ts 0.13.0
 */
import { join } from 'node:path'
import { moneyEventKinds } from '../../protocol/office/billing/marketplace.ts'
import { askHouse } from '../../tests/support/kept-orders.ts'
import { exchange } from '../../tests/support/kept-start.ts'
import {
  erasedConsignorName,
  type KeptListings,
  type KeptTrade,
  listPosted,
  startSiteReceiver,
} from '../../tests/support/kept-trade.ts'
import { call, removeFolder, startHouse, temporaryFolder, until } from '../../tests/support/processes.ts'
import { keptReleases, packFolder, unpackRelease, writePart } from '../../tests/support/releases.ts'
import type { Json } from '../../tests/support/stripe/account.ts'

const release = keptReleases().find(({ version }) => version === process.argv[2])
if (release === undefined) {
  process.stderr.write('Usage: node scripts/release/keep-trade.ts VERSION\n')
  process.exit(2)
}

const monthMs = 30 * 86_400_000
const tenPercent = { bands: [{ from: 0, basisPoints: 1_000 }] }
const folder = temporaryFolder()
const dataDir = join(folder, 'data')
const main = unpackRelease(release, join(folder, 'build'))
const reads: string[] = []

let isReceiverUp = false
const receiver = await startSiteReceiver((_, response) => {
  response.writeHead(isReceiverUp ? 204 : 503).end()
})
let house = await startHouse({ dataDir, main })

const ask = (path: string, body?: object, token?: string): Promise<Json> => askHouse(house, path, body, token)

async function addSilentSale(title: string, token?: string): Promise<string> {
  const { id } = await ask('/sales', { title, mode: 'silent', closesAt: Date.now() + monthMs }, token)
  return id
}

async function addLot(saleId: string, lot: string, more: object = {}, token?: string): Promise<string> {
  const terms = { lot, title: `Clock ${lot}`, openingBid: 1_000, ...more }
  const { id } = await ask(`/sales/${saleId}/lots`, terms, token)
  return id
}

async function addBidder(saleId: string, name: string): Promise<string> {
  const { token } = await ask('/buyers', { name })
  await ask(`/sales/${saleId}/paddle`, {}, token)
  return token
}

const bid = (auctionId: string, amount: number, token: string): Promise<Json> =>
  ask('/bids', { auctionId, amount, kind: 'exact' }, token)

/** Issues the only invoice of a sale, records its payment, and returns its id. */
async function collectCash(saleId: string): Promise<string> {
  const [invoice] = (await ask(`/sales/${saleId}/invoices`, {}))['invoices']
  await ask(`/invoices/${invoice.id}/payments`, { amount: invoice.balance, method: 'cash' })

  reads.push(`/invoices/${invoice.id}`)
  return invoice.id
}

async function list(sellerId: string, name: string): Promise<KeptListings> {
  const { token } = await ask('/tokens', { subject: sellerId, name, roles: ['seller'] })
  const item = { title: `${name}'s lamp`, openingBid: 1_000, durationMs: monthMs }
  const { id: itemId } = await ask('/auctions', item, token)
  const saleId = await addSilentSale(`${name}'s clocks`, token)
  const lotId = await addLot(saleId, '1', {}, token)

  const bidder = await addBidder(saleId, `A customer of ${name}`)
  for (const auctionId of [itemId, lotId]) await bid(auctionId, 10_000, bidder)

  reads.push(`/auctions/${itemId}`, `/auctions/${lotId}`, `/sales/${saleId}`)
  return { sellerId, token, itemId, saleId, lotId }
}

async function writeBids(): Promise<KeptTrade['book']> {
  const terms = { title: 'Spring sale', mode: 'live', opensAt: Date.now() + monthMs, showsAdvanceBids: true }
  const { id: saleId } = await ask('/sales', terms)
  const steps = { openingBid: 10_000, increments: [{ from: 0, step: 2_000 }], bidsOnLadder: true }
  const contestedLotId = await addLot(saleId, '1', steps)
  const reservedLotId = await addLot(saleId, '2', { ...steps, reserve: 25_000 })

  const register = async (name: string): Promise<number> => (await ask('/people', { name, saleId }))['paddle']
  const write = (auctionId: string, entry: object): Promise<Json> =>
    ask(`/auctions/${auctionId}/written-bid`, { kind: 'written', ...entry })
  const paddle = await register('Ann')
  await write(contestedLotId, { paddle, amount: 25_500 })
  await write(contestedLotId, { paddle: await register('Bob'), amount: 20_000 })
  await write(contestedLotId, { paddle: await register('Cid'), kind: 'telephone' })
  await write(reservedLotId, { paddle, amount: 25_000 })

  reads.push(`/sales/${saleId}/written-bids`, `/auctions/${contestedLotId}`, `/auctions/${reservedLotId}`)
  return { saleId, contestedLotId, reservedLotId, paddle }
}

async function eraseConsignor(): Promise<KeptTrade['erasedConsignor']> {
  const details = { name: erasedConsignorName, email: 'ottoline@example.org', code: 'OV' }
  const { id } = await ask('/consignors', { ...details, commission: tenPercent })
  const saleId = await addSilentSale('An estate')
  const soldLotId = await addLot(saleId, '1', { private: { consignor: details.code } })
  const openLotId = await addLot(saleId, '2', { private: { consignor: details.code } })

  await bid(soldLotId, 50_000, await addBidder(saleId, 'Dee'))
  await bid(soldLotId, 100_000, await addBidder(saleId, 'Eve'))
  await ask(`/auctions/${soldLotId}/close`, {})
  await collectCash(saleId)

  // A balance would delay the erasure.
  await ask(`/sales/${saleId}/statements/${id}/payouts`, { amount: 90_000, method: 'cash' })
  const erasure = await call(house.url, 'DELETE', `/buyers/${id}`, { token: house.operatorToken() })
  if (erasure.status >= 300) throw new Error(`the erasure failed: ${JSON.stringify(erasure.body)}`)

  reads.push('/consignors', `/sales/${saleId}/statements`, `/sales/${saleId}/purchases`)
  reads.push(`/auctions/${soldLotId}/terms`, `/auctions/${openLotId}/terms`)
  return { id, saleId, soldLotId, openLotId }
}

async function payPledge(): Promise<KeptTrade['pledge']> {
  const saleId = await addSilentSale('Winter gala')
  await addLot(saleId, '1')
  const appeal = await ask(`/sales/${saleId}/appeals`, {
    title: 'A new roof',
    levels: [{ amount: 5_000 }],
    open: true,
  })

  const giver = await addBidder(saleId, 'Gil')
  const { id } = await ask(`/sales/${saleId}/donations`, { amount: 5_000, appealId: appeal['id'] }, giver)
  const invoiceId = await collectCash(saleId)

  reads.push(`/sales/${saleId}/giving`, `/sales/${saleId}/donations`)
  return { id, saleId, invoiceId }
}

async function recordReads(): Promise<KeptTrade['exchanges']> {
  const exchanges: KeptTrade['exchanges'][number][] = []
  for (const path of reads) {
    const request = { method: 'GET', path, token: house.operatorToken() } as const
    const response = await exchange(house.url, request)
    if (response.status !== 200) throw new Error(`${path}: ${JSON.stringify(response)}`)
    exchanges.push([request, response])
  }
  return exchanges
}

/** Starts the release again with its receiver up, and returns the events that it posts. */
async function drainBacklog(): Promise<Json[]> {
  receiver.received.length = 0
  isReceiverUp = true
  house = await startHouse({ dataDir, main })

  // The estate's sold lot is the only one on which somebody was outbid.
  const count = (await ask('/marketplace/events'))['events'].length + ['outbid', 'sold'].length
  await until('the backlog is delivered', () => listPosted(receiver.received).length === count)
  return listPosted(receiver.received)
}

try {
  const kinds = ['outbid', 'sold', ...moneyEventKinds]
  const { id, secret } = await ask('/marketplace/webhooks', { url: receiver.endpoint('site'), kinds })

  const withoutFee = await list('shop:nora', 'Nora')
  await ask('/marketplace/fee', { fee: tenPercent })
  const withFee = await list('shop:fay', 'Fay')
  const book = await writeBids()
  const erasedConsignor = await eraseConsignor()
  const pledge = await payPledge()
  await until(
    'a post has failed',
    async () => (await ask('/marketplace/webhooks'))['webhooks'][0].failures > 0,
  )

  reads.push('/marketplace/fee', '/marketplace/sellers', '/marketplace/events')
  const exchanges = await recordReads()
  await house.stop('SIGKILL')
  const killedAtMs = Date.now()
  const killed = packFolder(dataDir, (name) => !/^(lock|logs)/.test(name))

  const webhook = { id, secret, backlog: await drainBacklog() }
  const kept: KeptTrade = {
    killedAtMs,
    exchanges,
    withoutFee,
    withFee,
    book,
    erasedConsignor,
    pledge,
    webhook,
  }
  writePart(release.version, 'trade-killed', killed)
  writePart(release.version, 'trade-answers', Buffer.from(JSON.stringify(kept)))
  process.stderr.write(
    `${release.version}: ${exchanges.length} responses, and ${webhook.backlog.length} waiting events\n`,
  )
} finally {
  await house.stop('SIGKILL')
  await receiver.stop()
  removeFolder(folder)
}
