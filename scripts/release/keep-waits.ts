/**
 * Records the fixtures that tests/support/kept-waits.ts describes, with the build of a kept release from 0.11.0 on.
 *
 *   node scripts/release/keep-waits.ts 0.11.0
 */
import { once } from 'node:events'
import { join } from 'node:path'
import { WebSocket } from 'ws'
import { exchange } from '../../tests/support/kept-start.ts'
import {
  type HoldCause,
  holdCauses,
  type KeptHold,
  type KeptWaits,
  noticedTitle,
  subscriberAddress,
  toWaitsSettings,
} from '../../tests/support/kept-waits.ts'
import { startMailServer } from '../../tests/support/mail-server.ts'
import { call, removeFolder, startHouse, temporaryFolder, until } from '../../tests/support/processes.ts'
import { keptReleases, packFolder, unpackRelease, writePart } from '../../tests/support/releases.ts'
import type { Json } from '../../tests/support/stripe/account.ts'
import { type Ask, openCardSale } from '../../tests/support/stripe/card-sale.ts'
import { FakeStripe } from '../../tests/support/stripe/fake-stripe.ts'

const release = keptReleases().find(({ version }) => version === process.argv[2])
if (release === undefined) {
  process.stderr.write('Usage: node scripts/release/keep-waits.ts VERSION\n')
  process.exit(2)
}

const folder = temporaryFolder()
const dataDir = join(folder, 'data')
const stripe = await FakeStripe.start({ livemode: true })
const mail = await startMailServer()
const env = { ...toWaitsSettings(stripe, mail), MARTILLO_STRIPE_RECONCILE_MS: '500' }
const house = await startHouse({ dataDir, env, main: unpackRelease(release, join(folder, 'build')) })
const reads: string[] = []

const ask: Ask = (path, body, token = house.operatorToken()) =>
  call(house.url, body ? 'POST' : 'GET', path, { token, body })
const sale = await openCardSale(ask, stripe)
const { must } = sale

/** Sells a lot to a new buyer, and gives the books a reason to keep it back. */
async function holdLot(cause: HoldCause, isReleased: boolean): Promise<KeptHold> {
  const invoice = await sale.sell()
  const purchase = `/purchases/${invoice.lines[0]?.id}`
  if (cause !== 'unpaid') {
    stripe.submitPage(await sale.checkOut(invoice))
    await must(`/invoices/${invoice.id}/card-check`, {})
  }

  if (cause === 'staff') await must(`${purchase}/hold`, { reason: 'It may be stolen' })
  if (cause === 'shipping') {
    const freight = { kind: 'shipping', description: 'Freight', amount: 4_000 }
    await must(`${sale.path}/invoice-lines`, { ...freight, bidderId: invoice.bidderId })
  }
  if (cause === 'disputed') {
    stripe.dispute(sale.chargesOf(invoice)[0]?.['id'])
    await sale.untilInvoice(invoice, ({ disputes = [] }) => disputes.length > 0)
  }

  if (isReleased && cause === 'staff') await must(`${purchase}/hold`, { held: false })
  else if (isReleased) await must(`${purchase}/release`, { reason: 'A trusted dealer' })
  reads.push(`/invoices/${invoice.id}`)
  return { cause, isReleased, invoiceId: invoice.id }
}

async function deferNotice(): Promise<void> {
  mail.reply = () => 451
  await must('/buyers', {
    name: 'Ada',
    email: subscriberAddress,
    interests: ['clocks'],
    interestNotices: true,
  })

  const { id } = await must('/sales', { title: 'Clocks', draft: true, closesAt: Date.now() + 5 * 86_400_000 })
  await must(`/sales/${id}/lots`, { lot: '1', title: noticedTitle, tags: ['clocks'], openingBid: 1_000 })
  await must(`/sales/${id}/publish`, {})
  await until('the notice is deferred', () => mail.attempts.includes(subscriberAddress))
}

/** A seller makes a user who never bid the buyer of a lot. Only 0.11.0 allows that without an operator's word. */
async function sellOnPaper(): Promise<string> {
  await must('/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  const { token } = await must('/tokens', { subject: 'shop:mal', name: 'Mal', roles: ['seller'] })
  await must('/tokens', { subject: 'shop:sue', name: 'Sue', roles: ['bidder'] })

  const { id } = await must('/sales', { title: 'Lamps' }, token)
  const lot = { lot: '1', title: 'Lamp', openingBid: 1_000, durationMs: 3_600_000 }
  const { id: auctionId } = await must(`/sales/${id}/lots`, lot, token)
  const staffToken = release?.version === '0.11.0' ? token : undefined
  const { paddle } = await must(
    `/sales/${id}/paddles`,
    { bidderId: 'shop:sue', status: 'approved' },
    staffToken,
  )
  await must(`/auctions/${auctionId}/paper-result`, { paddle, amount: 450_000 }, staffToken)

  reads.push(`/sales/${id}/purchases`, `/sales/${id}/statements`, '/marketplace/sellers')
  return id
}

/** Thirty connected guests vanish together before the close, and nobody comes back. */
async function loseRoom(): Promise<KeptWaits['unseen']> {
  await must('/house', { recoveryMs: 3_000 })
  const closesAt = Date.now() + 20_000
  const { id } = await must('/sales', { title: 'Autumn gala', mode: 'silent', closesAt })
  const { id: auctionId } = await must(`/sales/${id}/lots`, { lot: '1', title: 'Quilt', openingBid: 1_000 })

  const sockets: WebSocket[] = []
  let token = ''
  for (let guest = 1; guest <= 30; guest++) {
    token = (await must('/buyers', { name: `Guest ${guest}`, sale: { id } }))['token']
    await must('/bids', { auctionId, amount: 10_000 * guest, kind: 'exact' }, token)
    sockets.push(
      new WebSocket(`${house.url.replace('http', 'ws')}/ws`, ['martillo.v1.json', `bearer.${token}`]),
    )
    await once(sockets.at(-1) as WebSocket, 'message')
  }

  await until('the close is near', () => Date.now() > closesAt - 8_000)
  for (const socket of sockets) socket.terminate()
  await until('the lot has outlived its close', () => Date.now() > closesAt + 8_000)
  const lot: Json = await must(`/auctions/${auctionId}`)
  if (lot['status'] !== 'open') throw new Error('the sale does not wait for its room')
  return { auctionId, token }
}

try {
  const holds: KeptHold[] = []
  for (const cause of holdCauses) holds.push(await holdLot(cause, false), await holdLot(cause, true))
  await deferNotice()
  const marketplaceSaleId = await sellOnPaper()
  const unseen = await loseRoom()

  const exchanges: KeptWaits['exchanges'][number][] = []
  for (const path of reads) {
    const request = { method: 'GET', path, token: house.operatorToken() } as const
    const response = await exchange(house.url, request)
    if (response.status !== 200) throw new Error(`${path}: ${JSON.stringify(response)}`)
    exchanges.push([request, response])
  }
  await house.stop('SIGKILL')

  const kept: KeptWaits = { killedAtMs: Date.now(), exchanges, holds, unseen, marketplaceSaleId }
  const isKept = (name: string): boolean => !/^(lock|logs)/.test(name)
  writePart(release.version, 'waits-killed', packFolder(dataDir, isKept))
  writePart(release.version, 'waits-answers', Buffer.from(JSON.stringify(kept)))
  process.stderr.write(`${release.version}: ${holds.length} held and released lots\n`)
} finally {
  await house.stop('SIGKILL')
  stripe.close()
  await mail.close()
  removeFolder(folder)
}
