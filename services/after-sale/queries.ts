/**
 * The queries that the API can send to a service, and their handlers.
 *
 * Arguments are validated here, whether they come from this process or over HTTP.
 */
import { z } from 'zod'
import { orderCursorShape } from '../../protocol/office/after-sale.ts'
import { orderWaits } from '../../protocol/office/order-marks.ts'
import type { ConsumerName, Running } from './after-sale.ts'
import { measureService } from './health.ts'
import { RequestError } from './kit/http-server.ts'
import { readOrders, readStuck } from './kit/tables.ts'
import { answerTask, taskAnswer } from './marks.ts'
import { readOrderRecords, wantedRecords } from './orders/report.ts'
import { listSimulatedOrders } from './orders/simulated.ts'
import { answerOffer, offersOf } from './orders/unpaid.ts'
import { showOrderPage, showOrders } from './orders/views.ts'
import { dismissLateChange, listLateChanges } from './orders/waits.ts'
import { sagaOf } from './sagas/observer.ts'

const id = z.string().regex(/^[^\0]{1,256}$/)
const limit = z.int().min(1).max(10_000)
const wantedOrders = z.object({
  limit,
  buyer: id.exactOptional(),
  seller: id.exactOptional(),
  auction: id.exactOptional(),
  waitsFor: z.enum(['anything', ...orderWaits]).exactOptional(),
  parkedIds: z.array(id).max(10_000).readonly().exactOptional(),
  buyers: z.array(id).readonly().exactOptional(),
  staff: z.object({ id, sales: z.array(z.object({ id, sellerId: id })).readonly() }).exactOptional(),
  after: z.string().regex(orderCursorShape).exactOptional(),
  isForOffice: z.boolean().exactOptional(),
  withCounts: z.boolean().exactOptional(),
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
      (await showOrders(reader, { id: orderId, limit: 1 }, books))[0],
  ),
  orders: query(['orders'], wantedOrders, ({ reader }, wanted, _, { books }) =>
    showOrders(reader, wanted, books),
  ),
  orderPage: query(['orders'], wantedOrders, ({ reader }, wanted, _, { books }) =>
    showOrderPage(reader, wanted, books),
  ),
  offers: query(['orders'], z.object({ bidder: id, limit }), (orders, wanted, nowMs, { resale }) =>
    offersOf(orders, wanted, nowMs, resale),
  ),
  answerOffer: query(
    ['orders'],
    z.object({ id, bidder: id, accept: z.boolean() }),
    (orders, answer, nowMs, { resale }) => answerOffer(orders, answer, nowMs, resale),
  ),
  parked: query(choreographed, limit, async (service, count, _, { orders }) => {
    const stuck = (await readStuck(service.reader, count)).map(({ changedMs, orderId, parked, state }) => ({
      id: orderId,
      state,
      ...(parked !== null && { reason: parked }),
      since: changedMs,
    }))
    return service === orders ? [...stuck, ...(await listLateChanges(service.reader, count))] : stuck
  }),
  retry: query(choreographed, id, async (service, orderId, _, { orders }) => {
    const isDismissed = service === orders && (await dismissLateChange(service.reader, orderId))
    const [row] = await readOrders(service.reader, [orderId])
    if (row === undefined || row.parked === null) return isDismissed
    await service.retry(orderId)
    return true
  }),
  provider: query(withProvider, z.null(), async ({ provider }) => provider),
  demoProvider: query(withProvider, z.null(), async ({ demoProvider }) => demoProvider),
  simulated: query(['orders'], z.null(), ({ reader }) => listSimulatedOrders(reader)),
  answerTask: query(withProvider, taskAnswer, (service, answer, _, { books }) =>
    answerTask(service, answer, books),
  ),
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
  health: query([...choreographed, 'reporting'], z.null(), (service, _args, _nowMs, { orders }) =>
    measureService(service, service === orders),
  ),
  reportPage: query(['orders'], wantedRecords, ({ reader }, wanted) => readOrderRecords(reader, wanted)),
}
