/** Follows money through corrections, set-offs and write-offs over HTTP, with three groups and the fake Stripe. */
import { execFileSync } from 'node:child_process'
import { extractText } from 'unpdf'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { hasTool } from '../../../tests/support/processes.ts'
import type { Json } from '../../../tests/support/stripe/account.ts'
import { openCardSale } from '../../../tests/support/stripe/card-sale.ts'
import { FakeStripe } from '../../../tests/support/stripe/fake-stripe.ts'
import { CustomerHouse } from '../../testing/customer-house.ts'

const fake = await FakeStripe.start({ livemode: true })
const office = new CustomerHouse({
  stripeKey: fake.key,
  paymentsUrl: fake.url,
  stripeReconcileMs: 3_600_000,
  stripeWebhookSecret: fake.webhookSecret,
})
beforeAll(() => office.start(), 120_000)
afterEach(() => expect(office.house.logLines.filter((line) => line.includes('handler_failed'))).toEqual([]))
afterAll(async () => {
  await office.close()
  fake.close()
})

const reason = 'A slip'
const send = (path: string, body?: object) => office.send<Json>(path, body)
const at = (invoice: InvoiceBody | undefined): string => `/invoices/${invoice?.id}`
const readBalance = async (id: string) => (await office.readAccount(id)).balances[0]?.balance ?? 0
const refundsOf = (card: string) =>
  fake.all('refund').flatMap(({ amount, payment_intent }) => (payment_intent === card ? [amount] : []))

/** Resolves with Stripe's id of the payment. */
async function payByCard(path: string): Promise<string> {
  fake.submitPage((await send(`${path}/card-checkout`, {}))['url'])
  await send(`${path}/card-check`, {})
  return fake.all('payment_intent').at(-1)?.['id']
}

async function download(path: string): Promise<Buffer> {
  const { operatorToken, server } = office.house
  const response = await fetch(server.url + path, { headers: { authorization: `Bearer ${operatorToken}` } })
  return Buffer.from(await response.arrayBuffer())
}

async function readPdf(path: string): Promise<string> {
  const { text } = await extractText(new Uint8Array(await download(path)), { mergePages: true })
  return text.replace(/\s+/g, ' ')
}

test('CUSTOMER10: card money that a set-off took to another sale goes back to its card, once', async () => {
  const id = await office.addCustomer('Ann')
  const first = at((await office.holdSale([[id, 50_000]])).invoices[0])
  const card = await payByCard(first)
  await send(`${first}/credit-notes`, { amount: 20_000, reason })
  const second = at((await office.holdSale([[id, 15_000]])).invoices[0])
  await send(`/people/${id}/account/set-offs`, {})
  await send(`${second}/credit-notes`, { amount: 4_000, reason })
  const tooMuch = await office.ask(`${second}/refunds`, { amount: 4_001, method: 'card' })
  expect(tooMuch.body).toMatchObject({ code: 'over_balance' })
  for (const _ of [1, 2])
    await office.send(`${second}/refunds`, { amount: 4_000, method: 'card' }, { key: 'once' })
  expect(refundsOf(card)).toEqual([4_000])
  expect([(await send(first))['balance'], (await send(second))['balance']]).toEqual([-5_000, 0])
  expect(await readBalance(id)).toBe(-5_000)
  expect(await send('/unsent-refunds')).toEqual({ refunds: [] })
})

test.each(['on its invoice', 'on the account', 'at Stripe'])(
  'CUSTOMER10: a payment that is taken back %s leaves every sale that set-offs took it to',
  async (where) => {
    const id = await office.addCustomer(`Ann ${where}`)
    const account = `/people/${id}/account`
    const sell = async (price: number) => at((await office.holdSale([[id, price]])).invoices[0])
    const first = await sell(50_000)
    const cheque = { amount: 50_000, method: 'cheque' }
    const card = where === 'at Stripe' && (await payByCard(first))
    const paid = card || (await send(`${where === 'on the account' ? account : first}/payments`, cheque))
    await send(`${first}/credit-notes`, { amount: 20_000, reason })
    const second = await sell(15_000)
    await send(`${account}/set-offs`, {})
    await send(`${second}/credit-notes`, { amount: 15_000, reason })
    const third = await sell(18_000)
    await send(`${account}/set-offs`, {})
    expect((await send(third))['status']).toBe('paid')

    if (typeof paid === 'string') {
      fake.refund({ payment_intent: paid, amount: 50_000 })
      await fake.deliver(fake.all('event').at(-1) as Json, `${office.house.server.url}/stripe/webhook`)
      // CARD13: no sale asks for the money until staff decide.
      expect((await office.readAccount(id)).positions).toMatchObject([{ toAsk: 0, waiting: 50_000 }])
      const problem = (await send('/payment-problems'))['problems'].find(
        ({ bidderId }: Json) => bidderId === id,
      )
      expect(problem).toMatchObject({ kind: 'outside_refund', amount: 50_000, actions: ['dismiss'] })
      await send(`/payment-problems/${problem.id}/resolution`, { action: 'dismiss' })
    } else {
      const payment = paid['payment']
        ? `${first}/payments/${paid['payment'].id}`
        : `${account}/transfers/${paid['transferId']}`
      for (const _ of [1, 2])
        await office.send(`${payment}/undo`, { reason, bounced: true }, { key: `undo-${id}` })
    }
    const invoices = await Promise.all([first, second, third].map((path) => send(path)))
    expect(invoices.map(({ balance }) => balance)).toEqual([30_000, 0, 18_000])
    expect(await readBalance(id)).toBe(48_000)
  },
)

test('INVOICE18: a refund over two cards is refused with their amounts, and each card gets its own', async () => {
  const id = await office.addCustomer('Bob')
  const { invoices, path } = await office.holdSale([[id, 10_000]])
  const one = await payByCard(at(invoices[0]))
  await send(`/purchases/${invoices[0]?.lines[0]?.id}/correction`, { reason, price: 16_000, reinvoice: true })
  const invoice = at((await send(`${path}/invoices`))['invoices'].at(-1))
  const other = await payByCard(invoice)
  await send(`${invoice}/credit-notes`, { amount: 16_000, reason })
  const refund = (amount: number) => office.ask(`${invoice}/refunds`, { amount, method: 'card' })
  expect((await refund(16_000)).body['detail']).toMatch(/only \$60.00 and \$100.00/)
  expect([(await refund(10_000)).status, (await refund(6_001)).status, (await refund(6_000)).status]).toEqual(
    [201, 409, 201],
  )
  expect([refundsOf(one), refundsOf(other), await readBalance(id)]).toEqual([[10_000], [6_000], 0])
})

test('LETTER1: the receipt of a payment on an account has every sale that it paid', async () => {
  const id = await office.addCustomer('Cy')
  const first = await office.holdSale([[id, 30_000]])
  const second = await office.holdSale([[id, 12_000]])
  await send(`/people/${id}/account/payments`, { amount: 42_000, method: 'transfer' })
  for (const { invoices } of [first, second])
    expect(await readPdf(`${at(invoices[0])}/receipt`)).toMatch(/300\.00.*120\.00.*420\.00/)
  for (const [kind, body] of [
    ['payments', { amount: 1, method: 'cash' }],
    ['set-offs', {}],
  ] as const)
    expect((await office.ask(`/people/${id}/account/${kind}`, body)).status).toBe(409)
})

test('LETTER2: a customer whose credit covers the bill is neither reminded nor charged, and no card is no problem', async () => {
  const sale = await openCardSale((path, body, token) => office.ask(path, body, { token }), fake)
  const covered = await sale.sell({ card: '4242424242424242' })
  await sale.sell()
  const { id } = covered.buyer
  const [earlier] = (await office.holdSale([[id, 1_000]])).invoices
  await send(`${at(earlier)}/payments`, { amount: 9_000, method: 'cash', keepCredit: true })
  expect(await send(`${sale.path}/charges`, {})).toMatchObject({
    charged: 0,
    skipped: 2,
    inCredit: [{ bidderId: id }],
  })
  expect((await send(`${sale.path}/payment-problems`))['problems']).toEqual([])
  const { recipients } = await send(`${sale.path}/letters/reminder`)
  expect(recipients).toContainEqual(expect.objectContaining({ id, status: 'in_credit' }))
})

test('LETTER2: credit that an invited seller cannot set off does not count for her reminders', async () => {
  const { code } = await send('/staff', { name: 'Lena', role: 'seller' })
  const { token } = await send('/sign-in/redeem', { code })
  const sale = await openCardSale((path, body, as) => office.ask(path, body, { token: as ?? token }), fake)
  const { id } = (await sale.sell()).buyer
  const [earlier] = (await office.holdSale([[id, 1_000]])).invoices
  await send(`${at(earlier)}/payments`, { amount: 9_000, method: 'cash', keepCredit: true })

  const { recipients } = await office.send<Json>(`${sale.path}/letters/reminder`, undefined, { token })
  expect(recipients).toEqual([expect.objectContaining({ id, amount: 5_000, status: 'no_address' })])
})

test.skipIf(!hasTool('hledger', 'hledger', ['--version']))(
  'INVOICE20: write-offs, a lost lot and a taxed fee have their accounts, and hledger agrees with every balance',
  async () => {
    const dan = await office.addCustomer('Dan')
    const eve = await office.addCustomer('Eve')
    const cleo = await office.addCustomer('Cleo')
    const terms = { charges: { taxBasisPoints: 2_000, taxOn: 'premium', feePerLot: 500, taxesFee: true } }
    const { invoices, path } = await office.holdSale(
      [
        [dan, 10_000],
        [eve, 20_000, 'Cleo'],
      ],
      { terms },
    )
    const [debt, broken] = [dan, eve].map((id) => invoices.find(({ bidderId }) => bidderId === id))
    expect(debt).toMatchObject({ total: 10_600, lines: [{ tax: 100 }] })
    await send(`${at(debt)}/write-off`, { reason })
    expect(await send(`${at(debt)}/payments`, { amount: 600, method: 'cash' })).toMatchObject({
      balance: 0,
      writtenOff: 10_000,
      suggestedPayment: 10_000,
    })
    await send(`${at(broken)}/payments`, { amount: 20_600, method: 'cash' })
    await send(`${at(broken)}/credit-notes`, { reason, lineId: broken?.lines[0]?.id, lost: true })
    await send(`${at(broken)}/refunds`, {
      amount: 21_000,
      method: 'transfer',
      overpay: true,
      paidOn: '2026-01-05',
    })
    const statement = `${path}/statements/${cleo}`
    await send(`${statement}/payouts`, {
      amount: 25_000,
      method: 'transfer',
      overpay: true,
      paidOn: '2026-01-06',
    })
    expect(await send(`${statement}/write-off`, { reason })).toMatchObject({
      due: 18_000,
      writtenOff: 7_000,
      balance: 0,
    })
    expect(await Promise.all([dan, eve, cleo].map(readBalance))).toEqual([0, 400, 0])

    const input = await download(`${path}/accounts?format=journal`)
    const run = (...args: string[]) =>
      execFileSync('hledger', ['-f', '-', ...args], {
        input,
        env: { ...process.env, LC_ALL: 'C.UTF-8' },
      }).toString()
    run('check', '--strict', 'ordereddates')
    expect(input.toString()).toMatch(/^2026-01-05 .*^2026-01-06 /ms)
    const balances = run(
      'balance',
      '--flat',
      '--no-total',
      '--layout=bare',
      '-O',
      'csv',
      'receivable|consignors|bad-debts|tax',
    )
    expect(balances.replaceAll('"', '').trim().split(/\r?\n/).slice(1).sort()).toEqual([
      `assets:receivable:${eve},USD,4.00`,
      'expenses:bad-debts,USD,100.00',
      'expenses:bad-debts:consignors,USD,70.00',
      'liabilities:tax,USD,-1.00',
    ])
    await send(`${at(debt)}/write-off`, { reason, writtenOff: false })
    expect(await readBalance(dan)).toBe(10_000)
  },
)
