import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { type InvoicesBody, invoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { paymentProblemsBody } from '../../../protocol/office/billing/payment-problems.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { TestHouse } from '../../testing/test-server.ts'
import {
  beginCharge,
  beginRefund,
  type ChargeAttempt,
  type Purpose,
  readPurpose,
  readSavedCards,
  readUndecided,
  recordAttempt,
  recordProviderPayment,
  recordProviderRefund,
  saveCard,
} from './provider-payments.ts'

const dataDir = mkdtempSync(join(tmpdir(), 'martillo-problems-'))
const card = { customerId: 'cus_1', cardId: 'pm_1', brand: 'visa', last4: '4242' }
let cluster: Cluster
let house: TestHouse<Cluster>
let operator: string
let made = 0

beforeAll(async () => {
  const onFatal = (error: Error) => expect.fail(error.message)
  cluster = await openSingleNode({ dataDir, groupCount: 3, clock: systemClock, onFatal })
  house = await TestHouse.openOn(cluster, { settings: { requestsPerSecond: 10_000, requestsBurst: 10_000 } })
  operator = await house.tokenFor('root', 'operator')
})

afterAll(async () => {
  await house.close()
  await cluster.close()
  rmSync(dataDir, { recursive: true, force: true })
})

async function must<Body = Record<string, unknown>>(
  token: string,
  path: string,
  body?: object,
): Promise<Body> {
  const answer = await house.ask(path, { token, body })
  expect(answer.status, answer.text).toBeLessThan(300)
  return answer.body as Body
}

/** Ann saves a card for a sale that requires one, and wins its only lot for 1,000. */
async function sellToAnn() {
  const seller = await house.tokenFor(`seller-${made++}`, 'seller')
  const { id: bookId } = await must<{ id: string }>(seller, '/sales', { title: 'Gala', requiresCard: true })
  const { id: payerId } = await must<{ id: SubjectId }>(operator, '/buyers', { name: 'Ann Lee' })
  const path = `/sales/${bookId}`
  const auctionId = `${bookId}:1`
  const ann = await house.tokenFor(payerId, 'bidder')
  await must(seller, `${path}/lots`, { lot: '1', title: 'Basket', openingBid: 1_000, durationMs: 600_000 })
  expect(await must(ann, `${path}/paddle`, {})).toMatchObject({ status: 'waiting' })
  expect(await saveCard(cluster, bookId, payerId, card)).toBe(true)
  await must(ann, '/bids', { auctionId, amount: 1_000 })
  await must(seller, `/auctions/${auctionId}/close`, {})
  const { purchases } = await must<{ purchases: { id: string }[] }>(seller, `${path}/purchases`)
  const issue = async () =>
    (await must<InvoicesBody>(seller, `${path}/invoices`, {})).invoices[0]?.id as string
  return { ann, bookId, issue, path, payerId, purchaseId: purchases[0]?.id, seller }
}

const listProblems = async (token: string, path = '') =>
  paymentProblemsBody.parse(await must(token, `${path}/payment-problems`)).problems

function reportPaid({ amount, currency, metadata }: ChargeAttempt, reference: string) {
  const purpose = readPurpose(metadata) as Purpose
  return recordProviderPayment(cluster, { ...purpose, provider: 'stripe', reference, amount, currency })
}

test("two servers share one attempt, and only the sale's staff see why it was declined", async () => {
  const { ann, bookId, issue, path, seller } = await sellToAnn()
  const invoiceId = await issue()
  const both = await Promise.all([1, 2].map(() => beginCharge(cluster, { invoiceId, provider: 'stripe' })))
  const attempt = both[0]?.attempt as ChargeAttempt
  expect(both.map(({ outcome }) => outcome).sort()).toEqual(['begun', 'resumed'])
  expect((await readUndecided(cluster, bookId)).attempts).toEqual([both[1]?.attempt])
  expect(both[1]?.attempt?.key).toBe(attempt.key)
  await recordAttempt(cluster, { attemptId: attempt.id, status: 'declined', reason: 'Stolen card' })

  const problem = { kind: 'declined', name: 'Ann Lee', invoiceId, amount: 1_000, reason: 'Stolen card' }
  expect(await listProblems(seller)).toMatchObject([problem])
  const { card: seen } = invoiceBody.parse(await must(ann, `/invoices/${invoiceId}`))
  expect(seen).toEqual({ status: 'declined', payBy: expect.any(Number) })
  const other = await house.tokenFor('other', 'seller')
  const resolve = async (token: string, action: string) =>
    (await house.ask(`/payment-problems/${attempt.id}/resolution`, { token, body: { action } })).status
  expect(await listProblems(other)).toEqual([])
  expect([await resolve(other, 'dismiss'), await resolve(seller, 'apply')]).toEqual([404, 422])
  expect([await resolve(seller, 'dismiss'), await resolve(seller, 'dismiss')]).toEqual([200, 409])
  expect(await listProblems(seller, path)).toEqual([])
})

test('the totals say how much of what was paid is simulated', async () => {
  const { bookId, path, payerId, purchaseId, seller } = await sellToAnn()
  expect(await must(seller, `${path}/totals`)).not.toHaveProperty('simulated')
  const payment = { provider: 'simulated', reference: 'sim_1', amount: 1_000, currency: 'USD' } as const
  await recordProviderPayment(cluster, { bookId, payerId, purchaseId, ...payment })
  expect(await must(seller, `${path}/totals`)).toMatchObject({ paid: 1_000, simulated: 1_000 })
})

test('a prepayment and a failed refund are right in the checkout, the totals, the till and the accounts', async () => {
  const { bookId, issue, path, payerId, purchaseId, seller } = await sellToAnn()
  const { attempt } = await beginCharge(cluster, { purchaseId, provider: 'stripe' })
  await reportPaid(attempt as ChargeAttempt, 'pi_1')
  const stray = { provider: 'stripe', reference: 'pi_2', amount: 70, currency: 'JPY' } as const
  await recordProviderPayment(cluster, { bookId, payerId, ...stray })
  expect(await must(seller, `${path}/checkout?q=1`)).toMatchObject({
    buyers: [{ prepaid: 1_000, balance: 0 }],
  })
  expect(await must(seller, `${path}/totals`)).toMatchObject({ paid: 1_000, outstanding: 0 })

  const invoiceId = await issue()
  const onPayment = { bookId, payment: 'pi_1', amount: 300 }
  const { refund } = await beginRefund(cluster, { ...onPayment, request: 'r' })
  await recordProviderRefund(cluster, {
    ...onPayment,
    refundId: refund?.id,
    reference: 're_1',
    status: 'failed',
  })
  const invoice = invoiceBody.parse(await must(seller, `/invoices/${invoiceId}`))
  expect(invoice).toMatchObject({ status: 'paid', paid: 1_000, refunded: 0 })
  expect(await must(seller, `${path}/totals`)).toMatchObject({ paid: 1_000, outstanding: 0 })
  expect(await must(seller, `${path}/till`)).toMatchObject({ net: 1_000 })

  const { text } = await house.ask(`${path}/accounts?format=journal`, { token: seller })
  const balances: Record<string, number> = {}
  for (const [, account = '', units = ''] of text.matchAll(/^\s+(\w+:\S+)\s+(.*)$/gm)) {
    const key = `${account.replace(/:[^:]*\d[^:]*$/, '')} ${/[A-Z]{3}/.exec(units)?.[0]}`
    balances[key] = (balances[key] ?? 0) + Number(/-?[\d.]+/.exec(units)?.[0])
  }
  expect(balances).toMatchObject({
    [`assets:money:stripe ${invoice.currency}`]: 10,
    [`liabilities:prepayments ${invoice.currency}`]: 0,
    'liabilities:prepayments JPY': -70,
  })
})

test('a payment for a sale that is unknown is shown to operators, who can settle it', async () => {
  const money = { provider: 'stripe', reference: 'pi_9', amount: 500, currency: 'EUR' } as const
  await recordProviderPayment(cluster, { bookId: 'lost', payerId: 'zoe' as SubjectId, ...money })
  const problem = (await listProblems(operator)).find(({ bookId }) => bookId === 'lost')
  expect(problem).toMatchObject({ kind: 'unmatched', amount: 500, reference: 'pi_9' })
  const month = new Date(problem?.at as number).toISOString().slice(0, 7)
  expect((await house.ask(`/accounts-export?month=${month}`, { token: operator })).text).toContain('pi_9')
  await must(operator, `/payment-problems/${problem?.id}/resolution`, { action: 'refund' })
  expect((await readUndecided(cluster, 'lost')).refunds).toMatchObject([
    { paymentReference: 'pi_9', amount: 500 },
  ])
})

test("a saved card is in its owner's export, and goes when they are erased", async () => {
  const { ann, bookId, payerId } = await sellToAnn()
  expect(await must(ann, `/buyers/${payerId}/export`)).toMatchObject({
    cards: [{ saleId: bookId, brand: 'visa', last4: '4242' }],
  })
  expect((await house.ask(`/buyers/${payerId}`, { token: operator, method: 'DELETE' })).status).toBeLessThan(
    300,
  )
  expect((await readSavedCards(cluster, bookId, [payerId])).size).toBe(0)
})
