/**
 * Records the fixtures that tests/support/kept-sale-day.ts describes, with the build of a kept release from 0.4.0 on.
 *
 *   node scripts/release/keep-sale-day.ts 0.4.0
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Random } from '../../lib/runtime/random.ts'
import { bidders, clerk, Player, seller } from '../../tests/sim/billing/player.ts'
import { createLot, untilShipped } from '../../tests/support/backups.ts'
import { hasTexts, type KeptSaleDay, toSaleDaySettings } from '../../tests/support/kept-sale-day.ts'
import { exchange, type KeptRequest, setClockAfter } from '../../tests/support/kept-start.ts'
import {
  call,
  collect,
  type House,
  removeFolder,
  spawnMartillo,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../../tests/support/processes.ts'
import {
  isAtLeast,
  keptReleases,
  packFolder,
  unpackRelease,
  writePart,
} from '../../tests/support/releases.ts'
import { type Json, testCards } from '../../tests/support/stripe/account.ts'
import { openCardSale } from '../../tests/support/stripe/card-sale.ts'
import { FakeStripe } from '../../tests/support/stripe/fake-stripe.ts'
import { LocalTwilio } from '../../tests/support/twilio.ts'

const release = keptReleases().find(({ version }) => version === process.argv[2])
if (release === undefined) {
  process.stderr.write('Usage: node scripts/release/keep-sale-day.ts VERSION\n')
  process.exit(2)
}
const folder = temporaryFolder()
const main = unpackRelease(release, join(folder, 'build'))
const dataDir = join(folder, 'data')
const shipped = join(folder, 'shipped')
const stripe = await FakeStripe.start()
const twilio = hasTexts(release.version) ? await LocalTwilio.start() : undefined
const env = { ...toSaleDaySettings(stripe, twilio), MARTILLO_GROUP_COUNT: '2', MARTILLO_BACKUP_TO: shipped }
const hasOutage = isAtLeast(release.version, '0.10.0')
const outageStartMs = Date.now() - 3 * 3_600_000
const firstClock = hasOutage ? setClockAfter(outageStartMs, folder) : {}
let house: House = await startHouse({ dataDir, env: { ...env, ...firstClock }, main })
const reads = ['/sales', '/people', '/staff', '/consignors']

const ask = (path: string, body?: object, token = house.operatorToken(), method = body ? 'POST' : 'GET') =>
  call(house.url, method, path, { token, body })

async function must(...request: Parameters<typeof ask>): Promise<Json> {
  const { body, status } = await ask(...request)
  if (status >= 300) throw new Error(`${request[0]}: ${JSON.stringify(body)}`)
  return body
}

const issueToken = async (subject: string, role: string): Promise<string> =>
  (await must('/tokens', { subject, roles: [role] }))['token']

/** A sale whose close passes while no server runs, which moves it by a day. The server returns with the right clock. */
async function missClose(): Promise<string> {
  const closesAt = outageStartMs + 3_600_000
  const { id: saleId } = await must('/sales', { title: 'Interrupted sale', closesAt })
  const sale = `/sales/${saleId}`
  const { id: auctionId } = await must(`${sale}/lots`, { lot: '1', title: 'Plough', openingBid: 1_000 })
  const { id } = await must('/people', { name: 'Ida', saleId })
  await must('/bids', { auctionId, amount: 2_000 }, await issueToken(id, 'bidder'))

  await house.stop()
  house = await startHouse({ dataDir, env, main })
  await until('the sale has moved', async () => (await must(sale))['postponed'] !== undefined)

  reads.push(`/auctions/${auctionId}`)
  return sale
}

/** Guests, a draft that is edited and published, absentee and written bids, and a paper result. */
async function holdLiveSale(): Promise<string> {
  await must('/house', { organisationName: 'Friends of Riverside School', colour: '#1f6f5c' })
  await must('/staff', { name: 'Cleo Clerk', email: 'cleo@example.org', role: 'seller' })
  const { id: saleId } = await must('/sales', { title: 'Evening sale', mode: 'live', draft: true })
  const sale = `/sales/${saleId}`
  const opensAt = Date.now() + 86_400_000
  for (const lot of ['1', '2', '3'])
    await must(`${sale}/lots`, { lot, title: `Lot ${lot}`, openingBid: 5_000, opensAt })
  const edit = { title: 'Müller chest', private: { consignor: 'Estate of A. Ruiz' } }
  await must(`/auctions/${saleId}:1`, edit, undefined, 'PATCH')
  await must(`${sale}/publish`, {})
  for (const [at, amount] of [10_000, 9_900, 12_000].entries()) {
    const paddle = 101 + at
    const guest = { name: `Guest ${at}`, email: `guest${at}@example.org`, phone: `+44 20 7946 000${at}` }
    const { id } = await must('/people', { ...guest, saleId, paddle })
    const token = await issueToken(id, 'bidder')
    await must('/bids', { auctionId: `${saleId}:1`, amount }, token)
    await must(`/auctions/${saleId}:2/written-bid`, { paddle, amount })
    await must(`/buyers/${id}/watching/${saleId}:2`, undefined, token, 'PUT')
    reads.push(`/buyers/${id}`, `/buyers/${id}/watching`)
  }
  await must(`/auctions/${saleId}:1/open`, {})
  await must(`/auctions/${saleId}:3/open`, {})
  await must(`/auctions/${saleId}:3/paper-result`, { paddle: 102, amount: 7_000 })
  await must('/sales', { title: 'Still a draft', draft: true })
  reads.push(`${sale}/written-bids`, `/auctions/${saleId}:1/versions`)
  return sale
}

/** A saved card that is charged, and one that is never charged. */
async function takeCards(): Promise<string> {
  const sale = await openCardSale(ask, stripe)
  const invoice = await sale.sell({ card: testCards.works })
  await must(`/invoices/${invoice.id}/charge`, {})
  await sale.untilInvoice(invoice, ({ status }) => status === 'paid')
  await sale.sell({ card: testCards.works })
  return sale.path
}

/** Consent at the door and by a code, a guest who gave none, a number that has opted out, and the texts of one lot. */
async function sendTexts(sender: LocalTwilio): Promise<string> {
  const closesAt = Date.now() + 86_400_000
  const { id: saleId } = await must('/sales', { title: 'Gala by text', mode: 'silent', closesAt })
  const sale = `/sales/${saleId}`
  await must(`${sale}/lots`, { lot: '1', title: 'Quilt', openingBid: 1_000 })

  async function listGuest(name: string, phone: string): Promise<Record<'id' | 'phone' | 'token', string>> {
    const { id } = await must('/people', { name, phone, saleId })
    reads.push(`/buyers/${id}`)
    return { id, phone, token: await issueToken(id, 'bidder') }
  }
  const optedOut = await listGuest('Olga', '+12025550100')
  const atDoor = await listGuest('Dora', '+12025550101')
  const byCode = await listGuest('Cody', '+12025550102')
  await listGuest('Noah', '+12025550103')

  for (const { id } of [optedOut, atDoor]) await must(`${sale}/arrivals`, { bidderId: id, texts: true })
  const consent = { phone: byCode.phone, alerts: true }
  await must('/sign-in/text/start', consent, byCode.token)
  await must('/sign-in/text/check', { ...consent, code: await sender.nextCode(byCode.phone) }, byCode.token)

  sender.mishap = (to) => (to === optedOut.phone ? { status: 400, body: { code: 21610 } } : undefined)
  for (const [at, { token }] of [optedOut, atDoor, byCode].entries())
    await must('/bids', { auctionId: `${saleId}:1`, amount: 1_000 * (at + 1) }, token)
  await sender.next(atDoor.phone)
  await until('the refused text is recorded', async () => (await must('/texts'))['failures'].length > 0)
  await must(`/auctions/${saleId}:1/close`, {})
  await sender.next(byCode.phone)

  reads.push('/texts')
  return sale
}

/** An open closing group with a lowered maximum, and multiplied lots that are open and invoiced. */
async function holdTimedSale(): Promise<string> {
  const closesAt = Date.now() + 86_400_000
  const terms = { title: 'Farm sale', closesAt, extendsAlone: true, allowsLowerMaximum: true }
  const { id: saleId } = await must('/sales', terms)
  const sale = `/sales/${saleId}`
  const lots = [
    { lot: '1', title: 'Tractor', closingGroup: 'Tractor' },
    { lot: '2', title: 'Wheel weights', closingGroup: 'Tractor', multiplier: 4 },
    { lot: '3', title: 'Fence panels', multiplier: 20 },
  ]
  for (const lot of lots) await must(`${sale}/lots`, { ...lot, openingBid: 1_000 })

  async function bidOnAll(name: string, amount: number): Promise<string> {
    const token = await issueToken((await must('/people', { name, saleId }))['id'], 'bidder')
    for (const { lot, multiplier } of lots)
      await must('/bids', { auctionId: `${saleId}:${lot}`, amount, multiplier }, token)
    return token
  }
  await bidOnAll('Una', 2_000)
  const leader = await bidOnAll('Leo', 9_000)
  await must(`/auctions/${saleId}:1/lower-maximum`, { amount: 5_000 }, leader)
  await must(`/auctions/${saleId}:3/close`, {})
  await must(`${sale}/invoices`, {})

  reads.push(...lots.map(({ lot }) => `/auctions/${saleId}:${lot}`))
  return sale
}

async function listReads(sales: readonly string[]): Promise<KeptRequest[]> {
  for (const sale of sales) {
    const lists = ['lots', 'paddles', 'deposits', 'purchases', 'invoices', 'offers', 'statements']
    const others = ['totals', 'giving', 'donations', 'item-orders']
    reads.push(sale, ...[...lists, ...others].map((name) => `${sale}/${name}`))
    for (const { id } of (await must(`${sale}/invoices`))['invoices']) reads.push(`/invoices/${id}`)
  }
  return reads.map((path) => ({ method: 'GET', path, token: house.operatorToken() }))
}

try {
  const sales = hasOutage ? [await missClose()] : []
  const tokens = new Map<string, string>()
  for (const id of [seller, clerk]) tokens.set(id, await issueToken(id, 'seller'))
  for (const id of bidders) tokens.set(id, await issueToken(id, 'bidder'))
  // The player's seller enters consignors and records money, which only a trusted seller may do.
  if (isAtLeast(release.version, '0.13.0'))
    await must('/marketplace/sellers', { subject: seller, name: 'Sam', vouched: true })
  const player = new Player(async (person, path, body, method) => {
    const response = await ask(path, body, tokens.get(person), method)
    return { ...response, text: JSON.stringify(response.body) }
  }, new Random(1))
  await player.setUp()
  sales.push(...player.books.map(({ path }) => path), await holdLiveSale(), await takeCards())
  if (twilio) sales.push(await sendTexts(twilio))
  if (isAtLeast(release.version, '0.9.0')) sales.push(await holdTimedSale())
  const { picture } = await createLot(house.url, house.operatorToken())
  for (let act = 0; act < 250; act++) await player.playOne()
  // The restart writes a checkpoint, so the later acts are only in the log.
  await house.stop()
  house = await startHouse({ dataDir, env, main })
  for (let act = 0; act < 100; act++) await player.playOne()

  const exchanges: KeptSaleDay['exchanges'][number][] = []
  for (const request of await listReads(sales)) {
    const response = await exchange(house.url, request)
    if (response.status !== 200) throw new Error(`${request.path}: ${JSON.stringify(response)}`)
    exchanges.push([request, response])
  }
  const archive = join(folder, 'archive.tar.gz')
  const backUp = ['backup', archive, '--url', house.url, '--data', dataDir]
  succeeded(await collect(spawnMartillo(backUp, {}, main)).exit)
  await untilShipped(house.url)
  await house.stop('SIGKILL')
  const kept: KeptSaleDay = {
    killedAtMs: Date.now(),
    exchanges,
    picture: { path: picture.url, base64: picture.bytes.toString('base64') },
  }
  const { version } = release
  writePart(
    version,
    'sale-day-killed',
    packFolder(dataDir, (name) => !/^(lock|logs)/.test(name)),
  )
  writePart(version, 'sale-day-archive', readFileSync(archive))
  writePart(
    version,
    'sale-day-continuous',
    packFolder(shipped, () => true),
  )
  writePart(version, 'sale-day-answers', Buffer.from(JSON.stringify(kept)))
  process.stderr.write(`${version}: ${exchanges.length} responses after ${[...player.accepted].join(', ')}\n`)
} finally {
  await house.stop('SIGKILL')
  stripe.close()
  await twilio?.close()
  removeFolder(folder)
}
