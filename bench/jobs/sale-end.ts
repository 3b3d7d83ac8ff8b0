/** Staff close a sale and invoice it, and a buyer pays by card (docs/guides/checkout.md, docs/guides/cards.md). */
import { chmodSync } from 'node:fs'
import { FakeStripe } from '../../tests/support/stripe/fake-stripe.ts'
import { until } from '../../tests/support/until.ts'
import { checkCount, type Job, type JobContext } from './job.ts'
import { createSale, placeBids, registerBidders } from './sales.ts'

/** The sale has a bidder for every three lots. Their bids are the floor. */
async function bidOnEachLot({ random, size, startHouse }: JobContext) {
  const house = await startHouse()
  const { api } = house
  const tokens = await registerBidders(api, Math.ceil(size / 3))
  const { id, lotIds } = await createSale(api, size, tokens)
  const floorMs = await house.measureServer(() => placeBids(api, { count: size, lotIds, random, tokens }))
  return { house, api, id, floorMs }
}

const besideBids = {
  unit: 'lots',
  usualSize: 300,
  measure: "the server's CPU",
  floor: 'one bid on each lot',
  toFloorMax: 2,
}

export const saleClose: Job = {
  name: 'sale-close',
  ...besideBids,
  async run(context) {
    const { api, floorMs, house, id } = await bidOnEachLot(context)
    const ms = await house.measureServer(() => api.send(`/sales/${id}/close`, {}))

    checkCount('sold lots', (await api.send<{ sold: number }>(`/sales/${id}/totals`)).sold, context.size)
    return { ms, floorMs, serverCpuMs: ms }
  },
}

interface Invoices {
  readonly invoices: readonly {
    readonly id: string
    readonly total: number
    readonly lines: readonly object[]
  }[]
}

export const invoicing: Job = {
  name: 'invoicing',
  ...besideBids,
  async run(context) {
    const { api, floorMs, house, id } = await bidOnEachLot(context)
    await api.send(`/sales/${id}/close`, {})
    const ms = await house.measureServer(() => api.send(`/sales/${id}/invoices`, {}))

    const { invoices } = await api.send<Invoices>(`/sales/${id}/invoices?limit=10000`)
    checkCount('invoiced lots', invoices.flatMap(({ lines }) => lines).length, context.size)
    return { ms, floorMs, serverCpuMs: ms }
  },
}

/** Needs PostgreSQL's programs, for the orders. */
export const cardPayment: Job = {
  name: 'card-payment',
  unit: 'lots on one invoice',
  usualSize: 60,
  measure: "the server's CPU, until every lot's order is paid",
  floor: 'an equal invoice that is paid in cash',
  toFloorMax: 2,
  async run({ folder, random, size, startHouse }) {
    // Under root, PostgreSQL runs as another user.
    chmodSync(folder, 0o755)
    const stripe = await FakeStripe.start({ livemode: true })
    try {
      const house = await startHouse({
        MARTILLO_AFTER_SALE: 'true',
        MARTILLO_STRIPE_KEY: stripe.key,
        MARTILLO_PAYMENTS_URL: stripe.url,
        MARTILLO_PUBLIC_URL: 'http://127.0.0.1:1',
      })
      const { api } = house

      async function readOrderState(lotId: string | undefined): Promise<string | undefined> {
        const { status, text } = await api.ask(
          `/after-sale/orders?auction=${lotId}`,
          undefined,
          api.operatorToken,
        )
        return status === 200 ? JSON.parse(text).orders[0]?.state : undefined
      }

      async function measurePayment(
        buyer: string,
        pay: (invoice: Invoices['invoices'][number], token: string) => Promise<unknown>,
      ): Promise<number> {
        const token = await api.issueToken(buyer, 'bidder', buyer)
        const { id, lotIds } = await createSale(api, size, [token])
        await placeBids(api, { count: size, lotIds, random, tokens: [token] })
        await api.send(`/sales/${id}/close`, {})
        await until('the last order', async () => (await readOrderState(lotIds.at(-1))) !== undefined)
        const { invoices } = await api.send<Invoices>(`/sales/${id}/invoices`, {})

        const ms = await house.measureServer(async () => {
          for (const invoice of invoices) await pay(invoice, token)
          await until('the last order is paid', async () => (await readOrderState(lotIds.at(-1))) === 'paid')
        })
        const states = await Promise.all(lotIds.map(readOrderState))
        checkCount('paid orders', states.filter((state) => state === 'paid').length, size)
        return ms
      }

      const ms = await measurePayment('ada', async ({ id }, token) => {
        stripe.submitPage((await api.send<{ url: string }>(`/invoices/${id}/card-checkout`, {}, token)).url)
        await api.send(`/invoices/${id}/card-check`, {})
      })
      const floorMs = await measurePayment('ben', ({ id, total }) =>
        api.send(`/invoices/${id}/payments`, { amount: total, method: 'cash' }),
      )
      // Only an orderly stop also ends PostgreSQL.
      await house.server.stop()
      return { ms, floorMs, serverCpuMs: ms }
    } finally {
      stripe.close()
    }
  },
}
