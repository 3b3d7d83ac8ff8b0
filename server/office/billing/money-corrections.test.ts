import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { PurchaseRecord } from '../../../protocol/office/billing/purchases.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { NodeBench } from '../../../state-cluster/node/testing/nodes.ts'
import { theServer } from '../../engine/access/policy.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { readReceipt } from './documents/receipts.ts'
import { findInvoice } from './invoice-reader.ts'
import { writeBillingMail } from './letters/mail.ts'

const bench = new NodeBench()
const reason = 'A slip'
const cheque = { method: 'cheque', reference: '1001' }
let cluster: Cluster
let house: TestHouse<Cluster>

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir: bench.dataDirOf(1), groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster, { settings: { requestsBurst: 10_000 } })
})
afterAll(async () => {
  await house.close()
  await cluster.close()
  await bench.close()
})

const ask = (path: string, body?: object) => house.ask(path, { token: house.operatorToken, body })
const refusal = async (path: string, body: object) => (await ask(path, body)).body['code']

async function must<Body = InvoiceBody>(path: string, body?: object): Promise<Body> {
  const { status, text } = await ask(path, body)
  expect(status, text).toBeLessThan(300)
  return JSON.parse(text)
}

const readInvoiceMail = async (recipient: string, about: string | undefined) =>
  JSON.stringify(
    await writeBillingMail(
      { cluster, language: 'en' } as never,
      { kind: 'INVOICE', recipient, about, baseUrl: '' } as never,
    ),
  )

async function openSale(charges: object = {}) {
  const path = `/sales/${(await must('/sales', { title: 'Gala', charges })).id}`
  let lots = 0
  async function sell(bidderId: string, amount: number, more: object = {}): Promise<void> {
    const token = await house.tokenFor(bidderId, 'bidder')
    const lot = { lot: String(++lots), title: 'Vase', openingBid: amount, durationMs: 600_000, ...more }
    const { id: auctionId } = await must(`${path}/lots`, lot)
    await house.ask(`${path}/paddle`, { token, body: {} })
    await house.ask('/bids', { token, body: { auctionId, amount } })
    await must(`/auctions/${auctionId}/close`, {})
  }
  async function issue(bidderId: string) {
    const { invoices } = await must<{ invoices: InvoiceBody[] }>(`${path}/invoices`, { bidderId })
    const invoice = invoices.at(-1) as InvoiceBody
    return { ...invoice, path: `/invoices/${invoice.id}` }
  }
  const bill = (bidderId: string, amount: number) => sell(bidderId, amount).then(() => issue(bidderId))
  return { path, sell, issue, bill }
}

test('INVOICE11, INVOICE13: one cheque pays two invoices, and moves whole to the right buyer', async () => {
  const sale = await openSale()
  const first = await sale.bill('ann', 1_000)
  const second = await sale.bill('ann', 500)
  await sale.sell('bob', 1_200)
  const request = { bidderId: 'ann', amount: 1_500, balance: 1_500, collect: true, ...cheque }
  const { paymentId } = await must<{ paymentId: string }>(`${sale.path}/payments`, request)
  expect(await must(`${sale.path}/payments`, request)).toMatchObject({
    repeated: true,
    balance: 0,
    paymentId,
  })
  expect(await must(second.path)).toMatchObject({
    payments: [{ amount: 500, tenderAmount: 1_500 }],
    lines: [{ collectedAt: expect.any(Number) }],
  })

  const move = `${first.path}/payments/${paymentId}/move`
  expect(await refusal(move, { reason, bidderId: 'bob' })).toBe('over_balance')
  expect(await refusal(move, { reason, bidderId: 'nobody' })).toBe('terms_invalid')
  const twice = [1, 2].map(() => ask(move, { reason, bidderId: 'bob', keepCredit: true, uncollect: true }))
  expect((await Promise.all(twice)).map(({ status }) => status).sort()).toEqual([200, 409])
  const open = await must(second.path)
  expect(open).toMatchObject({
    status: 'open',
    paid: 0,
    refunded: 0,
    payments: [],
    undonePayments: [{ undone: { cause: 'moved', reason } }],
  })
  expect(open.lines[0]?.collectedAt).toBeUndefined()
  expect(await sale.bill('bob', 1_000)).toMatchObject({ balance: 700 })
  expect(await must(`${sale.path}/till`)).toMatchObject({ received: 1_500, refunded: 0 })
  expect(await must(`${sale.path}/totals`)).toMatchObject({ paid: 1_500, outstanding: 2_200 })
})

test('INVOICE12: a cheque bounces, with the credit that it gave, and clears later', async () => {
  const sale = await openSale()
  const { path } = await sale.bill('ann', 1_000)
  const request = { amount: 1_300, keepCredit: true, ...cheque }
  const { payments } = await must(`${path}/payments`, request)
  const later = await sale.bill('ann', 500)
  await must(`${path}/payments/${payments[0]?.id}/undo`, { reason, bounced: true })
  for (const one of [path, later.path])
    expect(await must(one)).toMatchObject({ status: 'open', paid: 0, refunded: 0 })
  const own = await house.ask(path, { token: await house.tokenFor('ann', 'bidder') })
  expect(own.text).toContain('bounced')
  expect(own.text).not.toContain('"by"')
  const notice = { kind: 'INVOICE', recipient: 'ann', about: path.split('/')[2], baseUrl: '' }
  const letter = await writeBillingMail({ cluster, language: 'en' } as never, notice as never)
  expect(JSON.stringify(letter)).toMatch(/Correction to invoice.*Cheque 1001 .* was returned unpaid/)
  for (const receivedOn of ['2999-01-01', '2020-02-30', '0001-01-01', 'today'])
    expect(await refusal(`${path}/payments`, { ...request, receivedOn })).toBe('field_invalid')
  expect(await must(`${path}/payments`, { ...request, receivedOn: '2020-03-06' })).toMatchObject({
    balance: 0,
  })
  expect(await must(later.path)).toMatchObject({ balance: 200 })
  expect(await must(`${sale.path}/till?day=2020-03-06`)).toMatchObject({ net: 1_300 })
  expect((await ask('/accounts-export?month=2020-03&format=csv')).text).toContain('2020-03-06')
})

test('INVOICE20: after a write-off and a reissue, the buyer is told of the debt and of a cheque that bounces', async () => {
  const { path } = await (await openSale()).bill('ann', 1_000)
  await must(`${path}/write-off`, { reason })
  const { payments } = await must(`${path}/payments`, { amount: 400, ...cheque })
  await must(`${path}/reissue`, { reason, name: 'Ann Ltd' })
  const about = (await must(path)).replacedBy?.id
  const readMail = () => readInvoiceMail('ann', about)
  expect(await readMail()).toContain('"Balance due","amount":"$6.00"')
  expect(await readMail()).not.toMatch(/Written off|Nothing is due/)
  await must(`${path}/payments/${payments[0]?.id}/undo`, { reason, bounced: true })
  expect(await readMail()).toMatch(/Cheque 1001 .* was returned unpaid.*"Balance due","amount":"\$10\.00"/)
})

test('INVOICE22: what no purchase needs of a deposit goes back, once every lot has ended', async () => {
  const path = `/sales/${(await must('/sales', { title: 'Cars', deposit: { least: 20_000, multiple: 10 } })).id}`
  const addLot = async (lot: string) =>
    (await must(`${path}/lots`, { lot, title: 'Car', openingBid: 11_000, durationMs: 600_000 })).id
  const first = await addLot('1')
  const last = await addLot('2')
  const tokens = { win: await house.tokenFor('win', 'bidder'), lose: await house.tokenFor('lose', 'bidder') }
  for (const [bidderId, token] of Object.entries(tokens)) {
    await house.ask(`${path}/paddle`, { token, body: {} })
    await must(`${path}/deposits`, { bidderId, kind: 'received', amount: 20_000, reference: bidderId })
  }
  async function expectBack(id: keyof typeof tokens, amount: number | undefined): Promise<void> {
    const { bills } = (await house.ask(`/buyers/${id}/bills`, { token: tokens[id] })).body
    const { buyers } = (await ask(`${path}/checkout?bidderId=${id}`)).body
    for (const rows of [bills, buyers] as { depositToRefund?: number }[][])
      expect(rows[0]?.depositToRefund).toBe(amount)
  }
  await house.ask('/bids', { token: tokens.win, body: { auctionId: first, amount: 11_000 } })
  await must(`/auctions/${first}/close`, {})
  await expectBack('win', undefined)
  await must(`/auctions/${last}/close`, {})
  await expectBack('win', 9_000)
  await expectBack('lose', 20_000)

  const { invoices } = await must<{ invoices: InvoiceBody[] }>(`${path}/invoices`, {})
  await expectBack('win', 9_000)
  expect(await readInvoiceMail('win', invoices[0]?.id)).toContain('$90.00 of the deposit was not needed')
  await must(`${path}/deposits`, { bidderId: 'win', kind: 'refunded', amount: 9_000, reference: 'back' })
  await expectBack('win', undefined)
})

test('INVOICE22: the mail of a paid invoice names a refund that another invoice holds', async () => {
  const sale = await openSale()
  const first = await sale.bill('rex', 1_000)
  const second = await sale.bill('rex', 2_000)
  for (const { path, total } of [first, second])
    await must(`${path}/payments`, { amount: total, method: 'cash' })
  await must(`${first.path}/credit-notes`, { amount: 550, reason })
  expect(await readInvoiceMail('rex', second.id)).toContain('$5.50 that you paid earlier')
  expect(await readInvoiceMail('rex', first.id)).not.toContain('paid earlier')
})

test("LETTER1: a partner pays the shared bill, and the bill's receipt shows what is still unpaid", async () => {
  const sale = await openSale()
  const first = await sale.bill('ann', 1_000)
  await sale.bill('bob', 500)
  await must(`${sale.path}/links`, { bidderId: 'bob', withId: 'ann' })
  const request = { bidderId: 'bob', amount: 1_500, method: 'cash' }
  const { invoices } = await must<{ invoices: InvoiceBody[] }>(`${sale.path}/payments`, request)
  await sale.bill('ann', 300)
  const reader = { cluster, identity: theServer } as const
  const found = await findInvoice(reader, invoices.find(({ paid }) => paid > 0)?.id ?? first.id)
  expect(found && (await readReceipt(reader, found, 'bill')).invoice).toMatchObject({
    balance: 300,
    status: 'open',
  })
})

test('INVOICE5: buyers share a cheque number, and one pays equal instalments', async () => {
  const sale = await openSale()
  const request = { amount: 300, ...cheque }
  for (const { path } of [await sale.bill('ann', 1_000), await sale.bill('bob', 1_000)]) {
    for (const more of [{}, { balance: 700 }, { again: true }])
      expect(await must(`${path}/payments`, { ...request, ...more })).not.toHaveProperty('repeated')
    expect(await must(`${path}/payments`, { ...request, balance: 700 })).toMatchObject({
      repeated: true,
      balance: 100,
    })
  }
})

test('INVOICE14, INVOICE15: a lot gives back what it cost, whatever was taken off it first', async () => {
  const sale = await openSale({
    premium: [{ from: 0, basisPoints: 2_500 }],
    taxBasisPoints: 2_000,
    taxOn: 'premium',
  })
  await sale.sell('ann', 10_000)
  const lineId = (await must<{ purchases: { id: string }[] }>(`${sale.path}/purchases`)).purchases[0]?.id
  const lines = `${sale.path}/invoice-lines`
  await must(lines, { bidderId: 'ann', kind: 'donation', amount: 50_000 })
  const discount = { bidderId: 'ann', kind: 'discount' }
  expect(await refusal(lines, { ...discount, amount: 5_000, taxable: true })).toBe('over_balance')
  expect(await refusal(lines, { ...discount, amount: 2_501, lineId, part: 'premium' })).toBe('over_balance')
  expect(await must(lines, { ...discount, amount: 500, lineId, part: 'premium' })).toMatchObject({
    tax: -100,
  })
  const invoice = await sale.issue('ann')
  const notes = `${invoice.path}/credit-notes`
  const credit = async (body: object) => (await must(notes, { reason, ...body })).creditNotes.at(-1)
  expect((await credit({ amount: 600, lineId, part: 'premium' }))?.lines).toMatchObject([
    { price: 0, premium: 500, tax: 100, taxBasisPoints: 2_000 },
  ])
  expect((await credit({ amount: 4_000, lineId, part: 'price' }))?.lines).toMatchObject([
    { price: 4_000, tax: 0, taxBasisPoints: 0 },
  ])
  expect(await refusal(notes, { reason, amount: 7_801, lineId })).toBe('over_balance')
  expect(await refusal(notes, { reason, amount: 1, lineId, credited: 600 })).toBe('balance_changed')
  expect(await credit({ lines: [lineId] })).toMatchObject({ total: 7_800 })
  await credit({ amount: 20_000 })
  expect(await must(`${sale.path}/totals`)).toMatchObject({
    tax: 0,
    discounts: 0,
    donations: 30_000,
    total: 30_000,
  })
  expect(await must(`${sale.path}/progress`)).toMatchObject({ raised: 30_000 })
})

test('INVOICE16: a paid invoice is reissued to a company, and the books stay as they were', async () => {
  const sale = await openSale({ taxBasisPoints: 1_000 })
  await sale.sell('ann', 1_000)
  await must(`${sale.path}/invoice-lines`, { bidderId: 'ann', kind: 'donation', amount: 500 })
  const { id, path } = await sale.issue('ann')
  await must(`${path}/credit-notes`, { reason, amount: 110 })
  await must(`${sale.path}/payments`, { bidderId: 'ann', amount: 1_490, collect: true, ...cheque })
  const readBooks = () => Promise.all(['totals', 'till'].map((name) => must(`${sale.path}/${name}`)))
  const before = await readBooks()
  const recipient = { name: 'Ann Ltd', taxId: 'GB123', postalAddress: '1 Mill Lane' }
  const next = await must(`${path}/reissue`, { reason, ...recipient })
  expect(next).toMatchObject({ recipient, total: 1_490, status: 'paid', replaces: { id } })
  expect(next.lines[0]?.collectedAt).toBeDefined()
  expect(await must(path)).toMatchObject({ status: 'credited', replacedBy: { number: next.number } })
  expect(await readBooks()).toEqual(before)
  expect(await refusal(`${path}/reissue`, { reason, name: 'Again' })).toBe('state_changed')
  expect(await sale.bill('ann', 100)).toMatchObject({ recipient })
})

test('CONSIGN5: a payout is pointed out as a repeat, counts again on request, and is undone once', async () => {
  const { id } = await must('/consignors', { name: 'Cleo', commission: { bands: [] } })
  const sale = await openSale()
  await sale.sell('ann', 1_000, { private: { consignor: 'Cleo' } })
  const path = `${sale.path}/statements/${id}/payouts`
  const request = { amount: 400, ...cheque }
  const { payout } = await must<{ payout: { id: string } }>(path, request)
  expect(await must(path, request)).toMatchObject({ repeated: true, balance: 600 })
  expect(await must(path, { ...request, again: true })).toMatchObject({ balance: 200 })
  expect(await must(`${path}/${payout.id}/undo`, { reason })).toMatchObject({ balance: 600, paidOut: 400 })
  expect(await refusal(`${path}/${payout.id}/undo`, { reason })).toBe('state_changed')
})

test.each([
  ['price', { price: 800, reinvoice: true }, -220],
  ['value', { value: 50, reinvoice: true }, 0],
  ['tax', { bidderId: 'ann', taxExempt: true, reinvoice: true }, -100],
])(
  'RESALE1, RESALE8: reinvoice keeps a lot paid and collected at another %s',
  async (what, change, balance) => {
    const sale = await openSale({ taxBasisPoints: 1_000, taxOn: 'both' })
    const { lines, path } = await sale.bill('ann', 1_000)
    await must(`${sale.path}/payments`, { bidderId: 'ann', amount: 1_100, collect: true, ...cheque })
    const route = what === 'tax' ? `${sale.path}/paddles` : `/purchases/${lines[0]?.purchaseId}/correction`
    await must(route, { ...change, reason })
    expect(await must(path)).toMatchObject({ balance })
    expect(await must(`${sale.path}/invoices`)).toMatchObject({
      invoices: [{}, { status: 'paid', lines: [{ collectedAt: expect.any(Number) }] }],
    })
  },
)

test('RESALE1, RESALE8: a correction issues nothing without reinvoice, or for an uninvoiced lot', async () => {
  const sale = await openSale({ taxBasisPoints: 1_000, taxOn: 'both' })
  const { lines } = await sale.bill('ann', 1_000)
  const { created } = await must<{ created: string[] }>(`/purchases/${lines[0]?.purchaseId}/correction`, {
    price: 900,
    reason,
  })
  await must(`/purchases/${created[0]}/correction`, { price: 800, reason, reinvoice: true })
  await must(`${sale.path}/paddles`, { bidderId: 'ann', taxExempt: true, reinvoice: true })
  expect(await must(`${sale.path}/invoices`)).toHaveProperty('invoices.length', 1)
})

test('PERMIT9: the history of a moved payment names the buyer of the invoice that it left', async () => {
  const sale = await openSale()
  const { number, path } = await sale.bill('ann', 1_000)
  await sale.sell('bob', 1_000)
  const { payments } = await must(`${path}/payments`, { amount: 1_000, ...cheque })
  await must(`${path}/payments/${payments[0]?.id}/move`, { reason, bidderId: 'bob' })
  await expect
    .poll(async () => (await ask(`${sale.path}/history`)).body['entries'], { timeout: 20_000 })
    .toContainEqual(expect.objectContaining({ act: 'move_payment', invoice: number, person: 'ann' }))
})

test('RESALE5 a withdrawn offer is mailed as such, unless a newer one replaced it', async () => {
  const { bill, path, sell } = await openSale()
  await bill('hal', 10_000)
  await sell('ivy', 1_000)
  const [{ auctionId, id: replaces }] = (await must<{ purchases: [PurchaseRecord] }>('/buyers/hal/purchases'))
    .purchases
  const offer = (price: number) => must(`/auctions/${auctionId}/offers`, { bidderId: 'ivy', price, replaces })
  const readMail = (about: string) =>
    writeBillingMail(
      { clock: systemClock, cluster, language: 'en' } as never,
      { kind: 'OFFER', recipient: 'ivy', about, baseUrl: '' } as never,
    )
  const first = await offer(9_000)
  const second = await offer(8_000)
  expect(await readMail(first.id)).toBeUndefined()
  expect((await readMail(second.id))?.subject).toMatch(/^An offer for you/)

  await must(`${path}/payments`, { bidderId: 'hal', amount: 10_000, method: 'cash' })
  expect((await readMail(second.id))?.subject).toMatch(/^Offer withdrawn/)
})
