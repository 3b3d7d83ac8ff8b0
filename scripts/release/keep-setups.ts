/**
 * Records the fixtures that tests/support/kept-setups.ts describes, with the build of a kept release from 0.12.0 on.
 *
 *   node scripts/release/keep-setups.ts 0.12.0
 */
import { once } from 'node:events'
import { join } from 'node:path'
import { WebSocket } from 'ws'
import { askHouse } from '../../tests/support/kept-orders.ts'
import {
  colleagueGuestAddress,
  erasedName,
  type KeptSetups,
  stoppedAddress,
} from '../../tests/support/kept-setups.ts'
import { exchange, setClockAfter } from '../../tests/support/kept-start.ts'
import { startMailServer } from '../../tests/support/mail-server.ts'
import { call, removeFolder, startHouse, temporaryFolder, until } from '../../tests/support/processes.ts'
import { keptReleases, packFolder, unpackRelease, writePart } from '../../tests/support/releases.ts'
import type { Json } from '../../tests/support/stripe/account.ts'

const release = keptReleases().find(({ version }) => version === process.argv[2])
if (release === undefined) {
  process.stderr.write('Usage: node scripts/release/keep-setups.ts VERSION\n')
  process.exit(2)
}

const dayMs = 86_400_000
const folder = temporaryFolder()
const dataDir = join(folder, 'data')
const main = unpackRelease(release, join(folder, 'build'))
const mail = await startMailServer()
const reads: string[] = []

const startDaysAgo = (days: number): ReturnType<typeof startHouse> =>
  startHouse({
    dataDir,
    main,
    env: { ...mail.env, ...setClockAfter(Date.now() - days * dayMs - 60_000, folder) },
  })
let house = await startDaysAgo(2)

const ask = (path: string, body?: object, token?: string): Promise<Json> => askHouse(house, path, body, token)

async function change(method: 'PATCH' | 'DELETE', path: string, body?: object): Promise<void> {
  const response = await call(house.url, method, path, { token: house.operatorToken(), body })
  if (response.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(response.body)}`)
}

async function addLot(saleId: string, lot: string, more: object = {}): Promise<string> {
  const { id } = await ask(`/sales/${saleId}/lots`, {
    lot,
    title: `Clock ${lot}`,
    openingBid: 1_000,
    ...more,
  })
  return id
}

async function addBidder(saleId: string, details: object): Promise<Json> {
  const { id, token } = await ask('/buyers', details)
  await ask(`/sales/${saleId}/paddle`, {}, token)
  return { id, token }
}

async function sell(auctionId: string, token: string): Promise<void> {
  await ask('/bids', { auctionId, amount: 100_000, kind: 'exact' }, token)
  await ask(`/auctions/${auctionId}/close`, {})
}

async function addSilentSale(title: string): Promise<string> {
  const { id } = await ask('/sales', { title, mode: 'silent', closesAt: Date.now() + 30 * dayMs })
  return id
}

async function writeBidInAdvance(): Promise<KeptSetups['written']> {
  const terms = {
    title: 'Spring sale',
    mode: 'live',
    opensAt: Date.now() + 30 * dayMs,
    showsAdvanceBids: true,
  }
  const { id: saleId } = await ask('/sales', terms)
  const auctionId = await addLot(saleId, '1')

  const online = await addBidder(saleId, { name: 'Bob' })
  await ask('/bids', { auctionId, amount: 15_000, kind: 'max' }, online['token'])
  const { id: bidderId, paddle } = await ask('/people', { name: 'Ann', saleId })
  await ask(`/auctions/${auctionId}/written-bid`, { paddle, kind: 'written', amount: 40_000 })

  reads.push(`/auctions/${auctionId}`, `/sales/${saleId}/written-bids`)
  return { auctionId, bidderId }
}

async function stopAddress(): Promise<string> {
  mail.reply = (to) => (to === stoppedAddress ? 550 : 250)
  const saleId = await addSilentSale('Winter gala')
  const { id } = await ask('/people', { name: 'Ada', email: stoppedAddress, saleId })
  await ask(`/buyers/${id}/invitation`, { saleId })

  await until('the address is stopped', async () => {
    const { people } = await ask(`/people?saleId=${saleId}`)
    return people[0].addressRefused === true
  })
  return id
}

async function leaveStaff(): Promise<string> {
  await ask('/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  const { code, id: staffId } = await ask('/staff', { name: 'Sam Smith', role: 'seller' })
  const signedIn = await call(house.url, 'POST', '/sign-in/redeem', { body: { code } })
  const token = String(signedIn.body['token'])

  const { id: saleId } = await ask('/sales', { title: 'Lamps', mode: 'live' }, token)
  const auctionId = await addLot(saleId, '1')
  const { paddle } = await ask('/people', { name: 'Gina', email: colleagueGuestAddress, saleId }, token)
  await ask(`/auctions/${auctionId}/open`, {}, token)
  await ask(`/auctions/${auctionId}/floor-bid`, { paddle, amount: 5_000 }, token)
  await ask(`/auctions/${auctionId}/hammer`, {}, token)
  await change('DELETE', `/staff/${staffId}`)

  reads.push(`/sales/${saleId}/purchases`)
  return saleId
}

async function changeCommission(): Promise<string> {
  const percent = (rate: number): object => ({ bands: [{ from: 0, basisPoints: rate * 100 }] })
  const { id } = await ask('/consignors', { name: 'Mary Brown', commission: percent(10) })
  const saleId = await addSilentSale('Clocks')
  const first = await addLot(saleId, '1', { private: { consignor: 'Mary Brown' } })
  const second = await addLot(saleId, '2', { private: { consignor: 'Mary Brown' } })
  const { token } = await addBidder(saleId, { name: 'Cid' })

  await sell(first, token)
  await change('PATCH', `/consignors/${id}`, { commission: percent(20) })
  await sell(second, token)

  reads.push(`/sales/${saleId}/statements`)
  return saleId
}

async function eraseBuyer(): Promise<string> {
  const saleId = await addSilentSale('Rugs')
  const contact = { email: 'zeb@example.org', phone: '+14155550199', postalAddress: '77 Mill Street' }
  const { id, token } = await addBidder(saleId, { name: erasedName, ...contact })
  await sell(await addLot(saleId, '1'), token)

  const [invoice] = (await ask(`/sales/${saleId}/invoices`, {}))['invoices']
  await ask(`/invoices/${invoice.id}/payments`, { amount: invoice.balance, method: 'cash' })
  await change('DELETE', `/buyers/${id}`)
  return invoice.id
}

/** The server stops after a gala while its guests are connected, and starts on the next two days without them. */
async function loseGuestsAfterGala(): Promise<void> {
  await ask('/house', { recoveryMs: 3_000 })
  const saleId = await addSilentSale('Autumn gala')
  const auctionId = await addLot(saleId, '1')
  for (let guest = 1; guest <= 25; guest++) {
    const { token } = await addBidder(saleId, { name: `Guest ${guest}` })
    await ask('/bids', { auctionId, amount: 10_000 * guest, kind: 'exact' }, token)
    const socket = new WebSocket(`${house.url.replace('http', 'ws')}/ws`, [
      'martillo.v1.json',
      `bearer.${token}`,
    ])
    socket.on('error', () => {})
    await once(socket, 'message')
  }
  await ask(`/sales/${saleId}/close`, { reason: 'Time is up' })

  const countedAtMs = Date.now() + 3_000
  await until('heartbeats have reported the guests', () => Date.now() > countedAtMs)
  for (const days of [1, 0]) {
    await house.stop('SIGTERM')
    house = await startDaysAgo(days)
  }
}

/** No response shows a hold that covers no sale, so a new lot that moves past its close proves it. */
async function requireHold(): Promise<void> {
  const closesAt = Date.now() + 5_000
  const { id } = await ask('/sales', { title: 'A probe', mode: 'silent', closesAt })
  const auctionId = await addLot(id, '1')

  await until('the hold has moved the lot', async () => {
    const lot = await ask(`/auctions/${auctionId}`)
    return lot['closesAt'] > closesAt + dayMs / 2
  })
  await ask(`/auctions/${auctionId}/cancel`, { reason: 'It was a probe' })
}

try {
  const written = await writeBidInAdvance()
  const stoppedPersonId = await stopAddress()
  const colleagueSaleId = await leaveStaff()
  const consignedSaleId = await changeCommission()
  const erasedInvoiceId = await eraseBuyer()
  await loseGuestsAfterGala()
  // Later releases end a hold with the lots that it protected.
  if (release.version === '0.12.0') await requireHold()

  const exchanges: KeptSetups['exchanges'][number][] = []
  for (const path of reads) {
    const request = { method: 'GET', path, token: house.operatorToken() } as const
    const response = await exchange(house.url, request)
    if (response.status !== 200) throw new Error(`${path}: ${JSON.stringify(response)}`)
    exchanges.push([request, response])
  }
  await house.stop('SIGKILL')

  const kept: KeptSetups = {
    killedAtMs: Date.now(),
    exchanges,
    written,
    stoppedPersonId,
    colleagueSaleId,
    consignedSaleId,
    erasedInvoiceId,
  }
  const isKept = (name: string): boolean => !/^(lock|logs)/.test(name)
  writePart(release.version, 'setups-killed', packFolder(dataDir, isKept))
  writePart(release.version, 'setups-answers', Buffer.from(JSON.stringify(kept)))
  process.stderr.write(`${release.version}: ${exchanges.length} responses of a house with a past\n`)
} finally {
  await house.stop('SIGKILL')
  await mail.close()
  removeFolder(folder)
}
