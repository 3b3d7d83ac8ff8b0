/** The Stripe-shaped provider against a stand-in that has forgotten every idempotency key. */
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { Door } from '../../../tests/chaos/door.ts'
import { HttpClient } from '../kit/http-client.ts'
import type { Order } from '../schema/events.ts'
import { stripeParty } from './stripe.ts'

interface Made {
  readonly id: string
  status: string
  readonly path: string
  readonly key: unknown
  readonly form: Readonly<Record<string, string>>
  readonly metadata: object
}

/** The buyer's name decides what happens. Lists have one item a page. */
async function standIn() {
  const made: Made[] = []
  const list = ({ pathname, searchParams }: URL) => {
    const [, buyer] = /:'(\w+)'$/.exec(searchParams.get('query') ?? '') ?? []
    const customer = {
      id: buyer,
      invoice_settings: { default_payment_method: buyer === 'cardless' ? null : 'pm_1' },
    }
    if (buyer !== undefined) return { data: buyer === 'stranger' ? [] : [customer], has_more: false }
    const all = made.filter(({ path }) => path === pathname)
    const from = all.findIndex(({ id }) => id === searchParams.get('starting_after')) + 1
    return { data: all.slice(from, from + 1), has_more: from + 1 < all.length }
  }
  const door = await Door.open(async (request, response) => {
    const url = new URL(request.url ?? '', door.url)
    const send = (status: number, body: unknown) => response.writeHead(status).end(JSON.stringify(body))
    if (request.method === 'GET') return send(200, list(url))
    const form = Object.fromEntries(new URLSearchParams(await text(request)))
    if (form['customer'] === 'broke')
      return send(402, { error: { type: 'card_error', code: 'card_declined' } })
    const status = form['customer'] === 'slow' ? 'processing' : 'succeeded'
    const metadata = { order_id: form['metadata[order_id]'] }
    made.push({
      id: `id_${made.length}`,
      status,
      path: url.pathname,
      key: request.headers['idempotency-key'],
      form,
      metadata,
    })
    return form['customer'] === 'unlucky' ? response.destroy() : send(200, made.at(-1))
  })
  const client = new HttpClient({ url: door.url, timeoutMs: 60_000 })
  onTestFinished(() => {
    client.close()
    door.close()
  })
  const ask = async (buyerId: string, state = 'taking') => {
    const facts = {
      order: { buyerId, currency: 'EUR', total: 1_250, soldAtMs: 1 } as Order,
      paymentId: 'id_0',
    }
    return (
      await stripeParty(client).ask([{ key: `${buyerId}/${state}`, orderId: buyerId, state, facts }])
    )[0]
  }
  return { ask, made }
}

test('AFTER20 an order is charged once and refunded once, also after a lost answer', async () => {
  const { ask, made } = await standIn()
  expect(await ask('ada')).toEqual({ answer: 'done', facts: { paymentId: 'id_0' } })
  await expect(ask('unlucky')).rejects.toThrow()
  expect(await ask('unlucky')).toEqual({ answer: 'done', facts: { paymentId: 'id_1' } })
  for (let times = 0; times < 2; times++)
    expect(await ask('ada', 'refunding')).toEqual({ answer: 'done', facts: { refundId: 'id_2' } })
  expect(made).toMatchObject([
    { key: 'ada/taking', form: { amount: '1250', currency: 'eur', payment_method: 'pm_1', confirm: 'true' } },
    { key: 'unlucky/taking' },
    { path: '/v1/refunds', form: { payment_intent: 'id_0' } },
  ])
})

test('AFTER20 only a final answer takes or refuses a payment', async () => {
  const { ask, made } = await standIn()
  expect(await ask('broke')).toEqual({ answer: 'refused', reason: 'card_declined' })
  expect(await ask('cardless')).toMatchObject({ answer: 'refused' })
  await expect(ask('stranger')).rejects.toThrow('exactly one customer')
  expect(await ask('slow')).toEqual({ answer: 'unknown' })
  for (const payment of made) payment.status = 'succeeded'
  expect(await ask('slow')).toEqual({ answer: 'done', facts: { paymentId: 'id_0' } })
})
