import { groupBy, uniqBy } from 'es-toolkit'
import { expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { createLogger } from '../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { MoneyEvent } from '../../../protocol/office/billing/marketplace.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { ann, bob, house, openOneHouse } from '../../testing/one-house.ts'
import { readSiteWebhooks } from './site-events.ts'
import { SiteWebhookJob } from './site-webhooks.ts'

openOneHouse()

const post = (path: string, body: object = {}, token = house.operatorToken) =>
  house.ask(path, { token, body })
const get = async (path: string, token = house.operatorToken) => (await house.ask(path, { token })).body
const setFee = (basisPoints: number, token?: string) =>
  post('/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints }] } }, token)
const listStatements = async (id: string, token?: string) =>
  (await get(`/marketplace/sellers/${id}/statements`, token))['statements']
const findInvoice = async (id: string) =>
  ((await get(`/auctions/${id}/invoices`))['invoices'] as InvoiceBody[])[0] as InvoiceBody

async function sell(seller: string, buyer: string, more: object = {}): Promise<string> {
  const made = await post(
    '/auctions',
    { title: 'A lamp', openingBid: 10_000, durationMs: 3_600_000, ...more },
    seller,
  )
  const auctionId = String(made.body['id'])
  await post('/bids', { auctionId, amount: 10_000 }, buyer)
  expect((await post(`/auctions/${auctionId}/close`, {}, seller)).status).toBe(200)
  return auctionId
}

async function readEvents(token?: string): Promise<MoneyEvent[]> {
  const events: MoneyEvent[] = []
  for (let page: Record<string, unknown> = { next: '0' }; !page['isEnd'];) {
    page = await get(`/marketplace/events?after=${page['next']}`, token)
    events.push(...(page['events'] as MoneyEvent[]))
  }
  return events
}

test('SELLER1 a seller is owed the price less the fee of the time, whatever consignor they name', async () => {
  const sue = await house.plainTokenFor('sue', 'seller')
  await sell(sue, ann)
  await post('/consignors', { name: 'A friend', commission: { bands: [{ from: 0, basisPoints: 0 }] } }, sue)
  await setFee(1_000)
  const id = await sell(sue, ann, { private: { consignor: 'A friend' } })
  await sell(sue, ann, { format: 'reverse' })
  await sell(house.operatorToken, ann)
  await setFee(2_000)
  await post(
    `/purchases/${(await findInvoice(id)).lines[0]?.id}/correction`,
    { price: 8_000, reason: 'Chipped' },
    sue,
  )
  await sell(sue, ann)
  await post('/marketplace/fee', { fee: null })
  await sell(sue, ann)
  await post('/marketplace/sellers', { subject: 'sue', name: 'Sue’s Lamps' })
  expect((await get('/marketplace/sellers'))['sellers']).toContainEqual({ id: 'sue', name: 'Sue’s Lamps' })
  expect(await listStatements('sue', sue)).toMatchObject([
    { commission: 800, balance: 7_200 },
    { commission: 2_000, balance: 8_000 },
  ])
})

test('SELLER2 a seller can neither change the fee nor move the money, nor read another statement', async () => {
  const tom = await house.plainTokenFor('tom', 'seller')
  const una = await house.plainTokenFor('una', 'seller')
  await setFee(1_000)
  const id = await sell(tom, ann)
  const money = { amount: 9_000, method: 'transfer' }
  const sale = (await post('/sales', { title: 'Lamps' }, tom)).body['id']
  await post(`/sales/${sale}/paddle`, {}, ann)
  const deposit = { bidderId: 'ann', kind: 'received', amount: 100, reference: 'r1' }
  expect((await post(`/sales/${sale}/deposits`, deposit, tom)).body).toMatchObject({ code: 'not_the_seller' })
  const refused = [
    await setFee(0, tom),
    await post(`/sales/${id}/statements/tom/payouts`, money, tom),
    await post(`/invoices/${(await findInvoice(id)).id}/payments`, money, tom),
    await house.ask('/consignors/tom', { method: 'PATCH', token: tom, body: { repriceSaleId: id } }),
    await house.ask('/marketplace/sellers/tom/statements', { token: una }),
    await house.ask(`/sales/${id}/statements/tom`, { token: una }),
  ]
  expect(refused.map(({ status }) => status)).toEqual([403, 403, 403, 403, 404, 404])
  expect(await get('/marketplace/sellers', una)).toEqual({ sellers: [], isIndependent: true })
  expect((await post(`/sales/${id}/statements/tom/payouts`, money)).body).toMatchObject({ balance: 0 })
})

test('SELLER3 the stream follows the money, and shows a seller only their own customers', async () => {
  const val = await house.plainTokenFor('val', 'seller')
  const wes = await house.plainTokenFor('wes', 'seller')
  await setFee(1_000)
  const id = await sell(val, ann)
  await sell(wes, bob)
  const [purchase, invoice] = await readEvents(val)
  await post(`/invoices/${invoice?.invoiceId}/payments`, { amount: 10_000, method: 'transfer' })
  await post(`/sales/${id}/statements/val/payouts`, { amount: 9_000, method: 'transfer' })
  await post(`/purchases/${purchase?.purchaseId}/void`, { reason: 'Returned' })
  await post(`/invoices/${invoice?.invoiceId}/refunds`, {
    amount: 10_000,
    method: 'transfer',
    reason: 'Returned',
  })
  expect((await readEvents(val)).map(({ amount, kind }) => `${kind} ${amount}`)).toEqual([
    'purchase_recorded 10000',
    'invoice_issued 10000',
    'payment_recorded 10000',
    'payout_recorded 9000',
    'purchase_voided 10000',
    'invoice_credited 10000',
    'refund_recorded 10000',
  ])
  expect((await readEvents(wes)).map(({ payerId }) => payerId)).toEqual(['bob', 'bob'])
  expect(await listStatements('val')).toMatchObject([{ balance: -9_000 }])
  expect(await get('/marketplace/events?after=1-1.1-1')).toMatchObject({ code: 'cursor_unknown' })
})

test('SELLER4 two servers deliver each event in the order of its sale, although the receiver fails', async () => {
  const { cluster } = house
  await sell(house.operatorToken, ann)
  const wanted = await readEvents()
  const bySale = (events: readonly MoneyEvent[]) => groupBy(events, ({ bookId }) => bookId)
  const webhook = {
    id: 'site',
    url: 'https://site.invalid/',
    version: 1,
    positions: [],
    notBeforeMs: 0,
    failures: 0,
  }
  await cluster.propose(firstGroup(cluster), { type: 'save_site_webhook', webhook })
  const [received, faults]: [MoneyEvent[], unknown[]] = [[], []]
  let attempts = 0
  const sitePoster = {
    timeoutMs: 60_000,
    findFault: () => undefined,
    deriveSecret: () => '',
    close: () => undefined,
    post: async (_: unknown, _id: string, body: string) =>
      ++attempts === 2 ? 'status 500' : void received.push(JSON.parse(body).data),
  }
  const context = {
    cluster,
    sitePoster,
    clock: systemClock,
    logger: createLogger({ level: 'error', role: 'server', destination: process.stderr }),
    config: { invoiceRecipientDays: 1 },
    fault: (error: unknown) => void faults.push(error),
  }
  const jobs = [1, 2].map(
    () => new SiteWebhookJob({ ...context, registry: createMetrics({ withProcess: false }) }),
  )
  try {
    for (const job of jobs) job.start()
    // The server that retries may repeat events of other sales, which were in flight during the failure.
    await expect
      .poll(() => bySale(uniqBy(received, ({ id }) => id)), { timeout: 30_000 })
      .toEqual(bySale(wanted))
    await expect.poll(() => readSiteWebhooks(cluster), { timeout: 30_000 }).toMatchObject([{ failures: 0 }])
  } finally {
    for (const job of jobs) job.stop()
  }
  expect(faults).toEqual([])
  expect(
    (await house.ask('/marketplace/webhooks/site', { method: 'DELETE', token: house.operatorToken })).body,
  ).toEqual({ webhooks: [] })
})

test('SELLER5 a price that is given back is no longer owed to the seller', async () => {
  await setFee(1_000)
  const id = await sell(await house.plainTokenFor('zoe', 'seller'), ann)
  const invoice = await findInvoice(id)
  const path = `/invoices/${invoice.id}`
  const reason = 'Chipped'
  await post(`${path}/payments`, { amount: 10_000, method: 'transfer' })
  expect((await post(`${path}/credit-notes`, { amount: 2_000, reason })).body['detail']).toContain(
    'correct the price',
  )
  await post(`${path}/refunds`, { amount: 2_000, method: 'transfer', reason })
  expect(await listStatements('zoe')).toMatchObject([{ lots: [{ isPaid: false }] }])
  await post(`/purchases/${invoice.lines[0]?.id}/correction`, { price: 8_000, reason })
  const last = ((await get(`/auctions/${id}/invoices`))['invoices'] as InvoiceBody[]).find(
    ({ total }) => total === 8_000,
  )
  expect(await listStatements('zoe')).toMatchObject([{ balance: 7_200, lots: [{ isPaid: true }] }])
  await post(`/invoices/${last?.id}/credit-notes`, { lines: [last?.lines[0]?.id], reason })
  expect(await get(`/sales/${id}/statements/zoe`)).toMatchObject({ balance: 0 })
})

test('SELLER6 after any payment, only an operator can void or reprice a purchase', async () => {
  await setFee(1_000)
  const token = await house.plainTokenFor('yan', 'seller')
  await post('/marketplace/sellers', { subject: 'yan', name: 'Yan', vouched: true })
  const sale = `/sales/${(await post('/sales', { title: 'Rugs', charges: { taxBasisPoints: 500 } }, token)).body['id']}`
  const lots: string[] = []
  for (const [at, buyer] of [ann, bob].entries()) {
    const terms = { lot: String(at + 1), title: 'A rug', openingBid: 10_000, durationMs: 3_600_000 }
    const lot = `/auctions/${(await post(`${sale}/lots`, terms, token)).body['id']}`
    await post(`${sale}/paddle`, {}, buyer)
    await post(`${lot}/paper-result`, { paddle: at + 1, amount: 10_000 }, token)
    lots.push(lot)
  }
  const gift = await post(`${sale}/donations`, { paddle: 1, amount: 500 }, token)
  expect(gift.body).toHaveProperty('id')
  await post(`${sale}/invoices`)
  const [paid, unpaid] = (await get(`${sale}/invoices`))['invoices'] as InvoiceBody[]
  const invoice = `/invoices/${paid?.id}`
  const replaces = paid?.lines[0]?.id
  const reason = 'A mistake'
  const money = { amount: 100, method: 'transfer' }
  expect((await post(`${invoice}/payments`, money, token)).body['detail']).toContain('ask an operator')
  for (const path of [sale, invoice]) {
    const { permissions } = await get(path, token)
    expect(permissions).toContain('collection.record')
    expect(permissions).not.toContain('payments.record')
  }
  await post(`${invoice}/payments`, money)
  const refusal = { status: 403, detail: expect.stringContaining('already paid') }
  for (const [path, body] of Object.entries({
    [`/purchases/${replaces}/void`]: { reason },
    [`/purchases/${replaces}/correction`]: { price: 1, reason },
    [`${lots[0]}/reopen`]: { reason },
    [`${lots[0]}/relist`]: { replaces },
    [`${lots[0]}/offers`]: { replaces, paddle: 2, price: 1 },
    [`${lots[0]}/paper-result`]: { paddle: 2, amount: 20_000 },
    [`${invoice}/reissue`]: { name: 'Another', reason },
    [`${sale}/reopen`]: { forMs: 600_000, reason },
    [`${sale}/paddles/merge`]: { from: 1, into: 2, reason },
    [`${sale}/results/import`]: { results: [{ lot: '1', hammerPrice: 1, buyer: { name: 'Cy' } }] },
  }))
    expect.soft((await post(path, body, token)).body, path).toMatchObject(refusal)
  expect((await post(`${sale}/paddles`, { bidderId: 'ann', taxExempt: true }, token)).status).toBe(403)
  const cancelled = await house.ask(`${sale}/donations/${gift.body['id']}`, { method: 'DELETE', token })
  expect(cancelled.body).toMatchObject(refusal)
  const edit = (body: object) => house.ask(sale, { method: 'PATCH', token, body: { ...body, reason } })
  expect((await edit({ charges: { taxBasisPoints: 0 } })).body).toMatchObject(refusal)
  expect((await edit({ title: 'Carpets', charges: (await get(sale))['charges'] })).status).toBe(200)
  expect((await post(`/purchases/${unpaid?.lines[0]?.id}/void`, { reason }, token)).status).toBe(200)
  expect((await post(`/purchases/${replaces}/void`, { reason })).status).toBe(200)
})
