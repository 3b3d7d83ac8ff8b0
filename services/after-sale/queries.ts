/**
 * The queries that the API can send to a service, and their handlers.
 *
 * Arguments are validated here, whether they come from this process or over HTTP.
 */
import { z } from 'zod'
import type { SaleOrderBody } from '../../protocol/office/after-sale.ts'
import type { ConsumerName, Running } from './after-sale.ts'
import { measureService } from './health.ts'
import { RequestError } from './kit/http-server.ts'
import type { Service } from './kit/service.ts'
import { type OrderRow, readOrders, readStuck } from './kit/tables.ts'
import { answerTask, taskAnswer } from './marks.ts'
import { readOrderRecords, wantedRecords } from './orders/report.ts'
import { answerOffer, offersOf } from './orders/unpaid.ts'
import { explainWaits } from './orders/waits.ts'
import type { OrderAccounting } from './payments/books.ts'
import { readProviders } from './providers.ts'
import { sagaOf } from './sagas/observer.ts'

const id = z.string().regex(/^[^\0]{1,256}$/)
const limit = z.int().min(1).max(10_000)
const wantedOrders = z.object({
  limit,
  buyer: id.exactOptional(),
  seller: id.exactOptional(),
  auction: id.exactOptional(),
})
const withProvider = ['payments', 'distribution', 'delivery'] as const
const choreographed = ['orders', 'payments', 'distribution', 'delivery'] as const

export interface Asked {
  readonly running: Running
  readonly service: string
  readonly nowMs: number
}

function query<Name extends ConsumerName, Args, Answer>(
  names: readonly Name[],
  shape: z.ZodType<Args>,
  run: (service: NonNullable<Running[Name]>, args: Args, nowMs: number, running: Running) => Promise<Answer>,
) {
  return async ({ nowMs, running, service }: Asked, args: Args): Promise<Answer> => {
    const found = names.includes(service as Name) ? running[service as Name] : undefined
    if (found === undefined) throw new RequestError(404, 'wrong service: check MARTILLO_AFTER_SALE_SERVICES')
    const parsed = shape.safeParse(args)
    if (!parsed.success) throw new RequestError(400, z.prettifyError(parsed.error))
    return await run(found, parsed.data, nowMs, running)
  }
}

export const queries = {
  order: query(
    ['orders'],
    id,
    async ({ reader }, orderId, _, { books }) =>
      (await showOrders(await readOrders(reader, [orderId]), books))[0],
  ),
  orders: query(['orders'], wantedOrders, async (orders, wanted, _, { books }) =>
    showOrders(await latestOrders(orders, wanted), books),
  ),
  offers: query(['orders'], z.object({ bidder: id, limit }), (orders, wanted, nowMs, { resale }) =>
    offersOf(orders, wanted, nowMs, resale),
  ),
  answerOffer: query(
    ['orders'],
    z.object({ id, bidder: id, accept: z.boolean() }),
    (orders, answer, nowMs, { resale }) => answerOffer(orders, answer, nowMs, resale),
  ),
  parked: query(choreographed, limit, async ({ reader }, count) =>
    (await readStuck(reader, count)).map(({ changedMs, orderId, parked, state }) => ({
      id: orderId,
      state,
      ...(parked !== null && { reason: parked }),
      since: changedMs,
    })),
  ),
  retry: query(choreographed, id, async (service, orderId) => {
    const [row] = await readOrders(service.reader, [orderId])
    if (row === undefined || row.parked === null) return false
    await service.retry(orderId)
    return true
  }),
  provider: query(withProvider, z.null(), async ({ provider }) => provider),
  answerTask: query(withProvider, taskAnswer, answerTask),
  deliveries: (asked: Asked, buyerIds: string[]) =>
    query(
      ['orders'],
      z.array(id).max(1_000),
      async (_, ids) => await asked.running.lookUpDeliveries?.(ids),
    )(asked, buyerIds),
  saga: query(['reporting'], id, ({ reader }, orderId) => sagaOf(reader, orderId)),
  totals: query(
    ['reporting'],
    z.object({ from: z.int().exactOptional(), to: z.int().exactOptional() }),
    async (reporting, range, nowMs) => {
      const { to = nowMs, from = Math.max(0, to - 24 * 3_600_000) } = range
      return { from, to, totals: await reporting.totals(from, to) }
    },
  ),
  health: query([...choreographed, 'reporting'], z.null(), measureService),
  reportPage: query(['orders'], wantedRecords, ({ reader }, wanted) => readOrderRecords(reader, wanted)),
}

async function latestOrders(
  { reader }: Service,
  { auction, buyer, limit, seller }: z.infer<typeof wantedOrders>,
): Promise<readonly Shown[]> {
  const wanted = Object.entries({ buyer_id: buyer, seller_id: seller, auction_id: auction }).filter(
    ([, value]) => value !== undefined,
  )
  const filter = wanted.map(([column], at) => `${column} = $${at + 2}`).join(' and ')
  return await reader.rows<Shown>(
    `select order_id as "orderId", state, facts, path from purchases join orders using (order_id)
     where ${filter || 'true'} order by number desc limit $1`,
    [limit, ...wanted.map(([, value]) => value)],
  )
}

async function showOrders(
  rows: readonly Shown[],
  books: OrderAccounting | undefined,
): Promise<readonly SaleOrderBody[]> {
  const reasons = await explainWaits(rows, books)
  return rows.flatMap((row) => {
    const body = bodyOf(row)
    const unpaidReason = reasons.get(row.orderId)
    return body === undefined ? [] : { ...body, ...(unpaidReason && { unpaidReason }) }
  })
}

type Shown = Pick<OrderRow, 'orderId' | 'state' | 'facts' | 'path'>

/** Undefined also for an order that was parked before it had any facts. */
function bodyOf(row: Shown | undefined): SaleOrderBody | undefined {
  if (row?.facts.order === undefined) return undefined
  const { reason, trackingNumber } = row.facts
  const { earlierOrderIds: _earlier, hammer, soldAtMs: _sold, ...rest } = row.facts.order
  return {
    id: row.orderId,
    state: row.state,
    ...rest,
    hammerPrice: hammer,
    ...(trackingNumber && { trackingNumber }),
    providers: readProviders(row.orderId, row.facts),
    ...(row.facts.paymentMode === 'test' && { testPayment: true, simulated: true }),
    ...(reason !== undefined && { reason }),
    path: row.path.map(([from, , event, at]) => ({ event, from, at })),
  }
}
