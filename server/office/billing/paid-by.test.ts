/** A payment belongs to whoever paid: through the API, with three Raft groups, mail and cards. */
import { join } from 'node:path'
import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { buyersIn } from '../../../cmd/wiring/buyer-source.ts'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../lib/runtime/config.ts'
import { createLogger } from '../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import { notifierConfig, startNotifier } from '../../../services/notifier/index.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { type ReceivedMail, startMailServer } from '../../../tests/support/mail-server.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { type Ask, openCardSale } from '../../../tests/support/stripe/card-sale.ts'
import { FakeStripe } from '../../../tests/support/stripe/fake-stripe.ts'
import { TestHouse } from '../../testing/test-server.ts'

const folder = temporaryFolder()
const smtp = await startMailServer()
const stripe = await FakeStripe.start({ livemode: true })
let house: TestHouse<Cluster>
let notifier: Awaited<ReturnType<typeof startNotifier>>
let guests = 0

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  const cluster = await openSingleNode({ dataDir: join(folder, 'node'), clock, groupCount: 3, onFatal })
  const mail = { smtpUrl: smtp.url, mailFrom: 'bids@auction.example' }
  const pictures = {
    pictures: join(folder, 'pictures'),
    picturesFolderBytesMax: 1,
    picturesS3Endpoint: undefined,
  }
  notifier = await startNotifier({
    ...loadConfig({ config: notifierConfig }, { env: {}, overrides: mail }),
    buyers: () => buyersIn(cluster, { config: pictures }),
    clock,
    dataFolder: join(folder, 'notifier'),
    logger: createLogger({ level: 'error', role: 'notifier' }),
    metrics: createMetrics({ withProcess: false }),
    random: Math.random,
  })
  const cards = { stripeKey: stripe.key, paymentsUrl: stripe.url, stripeWebhookSecret: stripe.webhookSecret }
  house = await TestHouse.openOn(cluster, {
    settings: { ...mail, ...cards },
    sink: notifier.sink,
    mailer: notifier.mailer,
  })
})
afterAll(async () => {
  await house.close()
  await notifier.stop()
  await house.cluster.close()
  await smtp.close()
  stripe.close()
  removeFolder(folder)
})

const ask: Ask = (path, body, token = house.operatorToken) => house.ask(path, { token, body })

async function remove(path: string): Promise<void> {
  expect((await house.ask(path, { token: house.operatorToken, method: 'DELETE' })).status).toBeLessThan(300)
}

async function readPdf(bytes: Uint8Array): Promise<string> {
  return (await extractText(new Uint8Array(bytes), { mergePages: true })).text.replace(/\s+/g, ' ')
}

const readAttached = ({ parsed }: ReceivedMail) => readPdf(parsed.attachments[0]?.content ?? Buffer.of())

async function openSale() {
  const sale = await openCardSale(ask, stripe)
  async function addGuest(name: string) {
    const email = `guest${++guests}@example.org`
    const { id } = await sale.must('/people', { name, email, saleId: sale.id, allowDuplicate: true })
    const token = await house.tokenFor(id, 'bidder')
    return {
      id: id as string,
      token,
      email,
      next: (subject: RegExp) => smtp.next(email, subject),
      openPage: async (invoice: string, body = {}): Promise<string> =>
        (await sale.must(`${invoice}/card-checkout`, body, token))['url'],
      async readReceipt(invoice: string) {
        const response = await fetch(`${house.server.url}${invoice}/receipt?scope=bill`, {
          headers: { authorization: `Bearer ${token}` },
        })
        expect(response.status).toBe(200)
        return readPdf(new Uint8Array(await response.arrayBuffer()))
      },
    }
  }
  return { ...sale, addGuest, hal: await addGuest('Hal Stone'), wen: await addGuest('Wen Ito') }
}

/** Wen shares Hal's paddle, and he is invoiced for a gift of $500. */
async function openSharedBill() {
  const sale = await openSale()
  const { hal, must, path, wen } = sale
  await must(`${path}/links`, { bidderId: wen.id, withId: hal.id })
  await must(`${path}/donations`, { paddle: 1, amount: 50_000 })
  const invoice = `/invoices/${(await sale.issue(hal)).id}`
  function pay(page: string) {
    stripe.submitPage(page)
    return must(`${invoice}/card-check`, {})
  }
  return { ...sale, invoice, pay, unlink: () => remove(`${path}/links/${wen.id}`) }
}

test('COUPLE9 partners pay their parts concurrently, and the receipt names each', async () => {
  const { hal, invoice, pay, wen } = await openSharedBill()
  const hers = await wen.openPage(invoice, { amount: 20_000 })
  const his = await hal.openPage(invoice, { amount: 30_000 })
  expect(await wen.openPage(invoice, { amount: 20_000 })).toBe(hers)

  await pay(hers)
  expect((await hal.next(/^Your receipt/)).text).toMatch(
    /payment of \$200.00 towards your bill from .?Wen Ito/,
  )
  expect(await readAttached(await wen.next(/^Your receipt/))).toMatch(
    /Received from Wen Ito.*Billed to Hal Stone/i,
  )

  expect(await pay(his)).toMatchObject({
    status: 'paid',
    payments: [{ paidByName: 'Wen Ito' }, { amount: 30_000 }],
  })
  expect(await wen.readReceipt(invoice)).toContain(
    'Received from Wen Ito 200.00 Received from Hal Stone 300.00',
  )
})

test.each([{}, { amount: 30_000 }, { amount: 90_000 }])(
  'COUPLE9 open pages never ask for more than is owed (%j)',
  async (part) => {
    const { hal, invoice, pay, wen } = await openSharedBill()
    const hers = await wen.openPage(invoice, part)
    const his = await hal.openPage(invoice, part)
    expect(() => stripe.submitPage(hers)).toThrow('no longer open')

    const [payment] = (await pay(his))['payments']
    expect([payment.amount, payment.paidBy]).toEqual([Math.min(part.amount ?? 50_000, 50_000), undefined])
  },
)

test('COUPLE9 a bill of one person is not paid in parts', async () => {
  const { buyer, id } = await (await openSale()).sell()
  expect((await ask(`/invoices/${id}/card-checkout`, { amount: 1_000 }, buyer.token)).body['code']).toBe(
    'card_refused',
  )
})

test('COUPLE8 a former partner keeps her receipt, and hears of a reissue, a refund and a lost dispute', async () => {
  const { hal, invoice, must, path, pay, unlink, wen, issue } = await openSharedBill()
  const page = await wen.openPage(invoice)
  await unlink()
  await pay(page)
  expect((await wen.next(/^Your receipt/)).text).toContain('your payment of $500.00')

  const reissued = `/invoices/${(await must(`${invoice}/reissue`, { name: 'Hal Stone', postalAddress: '9 New Road', reason: 'Moved' }))['id']}`
  expect(await readAttached(await wen.next(/^Your updated receipt/))).toMatch(/Received from Wen Ito/i)
  const own = await must(`/buyers/${wen.id}/invoices`, undefined, wen.token)
  expect(own).toMatchObject({ invoices: [], paidForOthers: [{ receiptFor: wen.id }, { receiptFor: wen.id }] })
  for (const detail of ['New Road', hal.email])
    expect(JSON.stringify(own) + (await wen.readReceipt(reissued))).not.toContain(detail)
  expect((await ask(`${reissued}/card-checkout`, {}, wen.token)).status).toBe(404)

  await must(`${reissued}/refunds`, { amount: 10_000, method: 'card' })
  const refund = await wen.next(/^Your updated receipt/)
  expect(refund.text).toContain('$100.00 has been refunded to your card.')
  expect(refund.text).toContain('Total received: $400.00')
  expect(refund.text).not.toContain('Balance due')

  const seen = stripe.all('event').length
  stripe.closeDispute(stripe.dispute(stripe.charges.at(-1)?.['id'])['id'], 'lost')
  for (const event of stripe.all('event').slice(seen))
    await stripe.deliver(event, `${house.server.url}/stripe/webhook`)
  expect((await wen.next(/^Your updated receipt/)).text).toContain('card dispute')

  await must(`${path}/donations`, { paddle: 1, amount: 1_000 })
  expect((await ask(`/invoices/${(await issue(hal)).id}`, undefined, wen.token)).status).toBe(404)
})

test("COUPLE8 a former partner's message does not call their share the receipt's total", async () => {
  const { invoice, must, pay, unlink, wen } = await openSharedBill()
  const page = await wen.openPage(invoice, { amount: 20_000 })
  await unlink()
  await pay(page)
  await must(`${invoice}/payments`, { amount: 30_000, method: 'cash' })
  await must(`${invoice}/refunds`, { amount: 5_000, method: 'card' })

  const refund = await wen.next(/^Your updated receipt/)
  expect(refund.text).toContain('Received from you: $150.00')
  expect(await readAttached(refund)).toMatch(/Total received\D+450.00/)
})

test('COUPLE8 a cheque stays hers through an unlink and a merge, and she hears that it bounced', async () => {
  const { addGuest, invoice, must, unlink, wen } = await openSharedBill()
  const kept = await addGuest('Wen Ito-Stone')
  const cheque = { amount: 20_000, method: 'cheque' }
  expect((await ask(`${invoice}/payments`, { ...cheque, paidBy: kept.id })).status).toBe(400)
  const { payment } = await must(`${invoice}/payments`, { ...cheque, paidBy: wen.id })
  await wen.next(/^Your receipt/)
  await unlink()
  await must(`/buyers/${kept.id}/merge`, { duplicateId: wen.id })
  expect(await kept.readReceipt(invoice)).toMatch(/Received from Wen Ito-Stone/i)
  expect((await must(`/buyers/${kept.id}/export`))['invoices']).toMatchObject([{ receiptFor: kept.id }])

  await must(`${invoice}/payments/${payment.id}/undo`, { reason: 'Returned', bounced: true })
  expect((await kept.next(/^Your updated receipt/)).text).toMatch(
    /Cheque \(\$200.00 on this invoice\).*Total received: \$0.00/s,
  )
})

test.each([
  { payers: ['wen'], isUnlinked: true, reader: 'hal', named: 'Wen Ito' },
  { payers: ['hal'], isUnlinked: false, reader: 'wen', named: 'Hal Stone' },
  { payers: ['wen', 'hal'], isUnlinked: false, reader: 'hal', named: 'Wen Ito or Hal Stone' },
] as const)(
  'COUPLE8 $reader reads that a refund is due to $named',
  async ({ isUnlinked, named, payers, reader }) => {
    const bill = await openSharedBill()
    const { invoice, must } = bill
    for (const payer of payers)
      await must(`${invoice}/payments`, {
        amount: 50_000 / payers.length,
        method: 'cash',
        paidBy: bill[payer].id,
      })
    if (isUnlinked) await bill.unlink()
    await must(`${invoice}/credit-notes`, { amount: 10_000, reason: 'Misheard' })

    const { text } = await bill.hal.next(/^Correction/)
    for (const document of [text, await bill[reader].readReceipt(invoice)]) {
      expect(document).toMatch(/Refund due:? \$?100.00/)
      expect(document).toContain(`The refund is due to whoever paid: ${named}.`)
      expect(document).not.toContain('due to you')
    }
  },
)

test('COUPLE8 a thank-you letter names each payer, once a partner has paid', async () => {
  const { hal, invoice, must, path, unlink, wen } = await openSharedBill()
  await must(`${invoice}/payments`, { amount: 30_000, method: 'cash' })
  expect((await must(`${path}/letters/buyers/preview`))['text']).not.toContain('Received from')

  await must(`${invoice}/payments`, { amount: 20_000, method: 'cash', paidBy: wen.id })
  await unlink()
  await must(`${path}/letters/buyers/send`, {})
  expect((await hal.next(/^Thank you/)).text).toMatch(
    /Received from Hal Stone: \$300.00\sReceived from Wen Ito: \$200.00\s+Several people paid/,
  )
})

test('COUPLE8 the pay link that a partner is mailed pays in her name', async () => {
  const { invoice, must, pay, wen } = await openSharedBill()
  await must(`${invoice}/payments`, { amount: 100, method: 'cash', paidBy: wen.id })
  await must(`${invoice}/payments`, { amount: 200, method: 'cash' })
  const [link = ''] = /http\S+\/pay\/\S+/.exec((await wen.next(/^Invoice/)).text) ?? []
  const { headers } = await fetch(link, { method: 'POST', redirect: 'manual' })
  expect((await pay(headers.get('location') ?? ''))['payments'].at(-1)).toMatchObject({
    amount: 49_700,
    paidBy: wen.id,
  })
})

test.each(['hal', 'wen'] as const)(
  'COUPLE8 the erasure of %s gives the payment to nobody else',
  async (erased) => {
    const bill = await openSharedBill()
    const { hal, invoice, must, path, wen } = bill
    await must(`${path}/payments`, { bidderId: wen.id, amount: 50_000, method: 'cash' })
    await remove(`/buyers/${bill[erased].id}`)
    if (erased === 'hal') expect(await wen.readReceipt(invoice)).toMatch(/Received from Wen Ito/i)
    else expect(await hal.readReceipt(invoice)).toMatch(/Received from Account /i)
  },
)

test('RESALE8 a guest whose paid lot goes to another account is told, and hears of the refund', async () => {
  const { bid, hal, issue, must, path, wen } = await openSale()
  await must(`/auctions/${await bid(hal)}/close`, {})
  await hal.next(/^You won/)
  await must(`/invoices/${(await issue(hal)).id}/payments`, { amount: 5_000, method: 'cash' })
  await hal.next(/^Your receipt/)

  const { code, id } = await must('/staff', { name: 'Meg Dale', role: 'volunteer' })
  await house.ask(`${path}/staff/${id}`, {
    token: house.operatorToken,
    method: 'PUT',
    body: { jobs: ['manager'] },
  })
  const manager = (await house.ask('/sign-in/redeem', { body: { code } })).body['token'] as string
  await must(`${path}/paddles/merge`, { from: 1, into: 2, reason: 'Registered twice' }, manager)
  await hal.next(/you are not the buyer/)

  const invoice = `/invoices/${(await issue(wen)).id}`
  expect(await wen.readReceipt(invoice)).toMatch(/Received from Hal Stone/i)
  expect((await ask(invoice, undefined, hal.token)).status).toBe(404)
  await must(`${invoice}/refunds`, { amount: 1_000, method: 'cash' })
  const { parsed, text } = await hal.next(/^Your updated receipt/)
  expect(text).toContain('Total received: $40.00')
  expect(parsed.attachments).toEqual([])
})
