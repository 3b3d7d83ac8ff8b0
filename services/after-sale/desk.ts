/**
 * Answers the API's queries about orders by calling the services, in this process or in others.
 *
 * It has no database of its own, and never calls a payment provider, a warehouse or a carrier.
 */
import { type Clock, systemClock } from '../../lib/runtime/clock.ts'
import { withDeadline } from '../../lib/runtime/services.ts'
import type { SaleOrderBody, SaleOrdersBody, StaffMark } from '../../protocol/office/after-sale.ts'
import { isOfDemo } from '../../protocol/sales/demo.ts'
import { type ConsumerName, type Running, serviceNames } from './after-sale.ts'
import { collectHealth } from './health.ts'
import { CallError } from './kit/http-client.ts'
import type { Peer } from './kit/peers.ts'
import { markOrder, serviceOfStep } from './marks.ts'
import { addProviders, includesSimulation, type StepProviders, watchProviders } from './providers.ts'
import { queries } from './queries.ts'

type Query = keyof typeof queries
type ArgsOf<Name extends Query> = Parameters<(typeof queries)[Name]>[1]
/** Resolves with undefined if the deployment does not have the service. */
type Transport = (service: ConsumerName, query: Query, args: unknown) => Promise<unknown>

export type Desk = ReturnType<typeof deskOn>

function deskOn(transport: Transport, clock: Clock) {
  const ask = <Name extends Query>(service: ConsumerName, query: Name, args: ArgsOf<Name>) =>
    transport(service, query, args) as ReturnType<(typeof queries)[Name]>
  const readCurrent = watchProviders((step) => ask(serviceOfStep[step], 'provider', null), clock)
  const readForDemo = watchProviders((step) => ask(serviceOfStep[step], 'demoProvider', null), clock)
  const withProviders = async (order: SaleOrderBody, current: StepProviders) =>
    addProviders(order, isOfDemo(order) ? { ...current, ...(await readForDemo()) } : current)
  async function readOrder(id: string) {
    const [order, current] = await Promise.all([ask('orders', 'order', id), readCurrent()])
    return order && (await withProviders(order, current))
  }
  async function readOrders(wanted: ArgsOf<'orders'>) {
    const [orders, current] = await Promise.all([ask('orders', 'orders', wanted), readCurrent()])
    return await Promise.all(orders.map((order) => withProviders(order, current)))
  }

  return {
    order: readOrder,
    orders: readOrders,
    async orderPage(wanted: ArgsOf<'orderPage'>): Promise<SaleOrdersBody> {
      const [page, current] = await Promise.all([ask('orders', 'orderPage', wanted), readCurrent()])
      return {
        ...page,
        orders: await Promise.all(page.orders.map((order) => withProviders(order, current))),
      }
    },
    /** The real lots' orders that have a simulated step. Undefined while the operator has all orders simulated. */
    simulated: async () =>
      includesSimulation(await readCurrent()) ? undefined : await ask('orders', 'simulated', null),
    mark: (mark: StaffMark) =>
      markOrder(
        { readOrder, answerTask: (service, answer) => ask(service, 'answerTask', answer) },
        clock,
        mark,
      ),
    async deliveries(buyerIds: readonly string[]) {
      const deliveries = await ask('orders', 'deliveries', [...buyerIds])
      if (deliveries === undefined) throw new CallError('the orders service cannot look up addresses')
      return deliveries
    },
    offers: (wanted: ArgsOf<'offers'>) => ask('orders', 'offers', wanted),
    answerOffer: (answer: ArgsOf<'answerOffer'>) => ask('orders', 'answerOffer', answer),
    async saga(id: string) {
      const saga = await ask('reporting', 'saga', id)
      // Reporting responds even while orders is down or hangs.
      const work = readOrder(id)
      const order = await withDeadline({ work, deadlineMs: 2_000, what: 'the order', clock }).catch(
        () => undefined,
      )
      const isSimulated = order?.simulated || includesSimulation(order?.providers ?? (await readCurrent()))
      return saga && { ...saga, ...(isSimulated && { simulated: true as const }) }
    },
    async totals(range: ArgsOf<'totals'>) {
      const [totals, current] = await Promise.all([ask('reporting', 'totals', range), readCurrent()])
      return totals && { ...totals, ...(includesSimulation(current) && { simulated: true as const }) }
    },
    async parked(limit: number) {
      const found = await Promise.all(
        serviceNames.map(async (service) =>
          (await ask(service, 'parked', limit)).map((one) => ({ ...one, service })),
        ),
      )
      return found
        .flat()
        .sort((a, b) => a.since - b.since)
        .slice(0, limit)
    },
    /** The reasons of the parked orders by id, as far as the services respond. Never rejects. */
    async survey() {
      const reasons = new Map<string, string>()
      const results = await Promise.allSettled(
        serviceNames.map((service) =>
          withDeadline({ work: ask(service, 'parked', 1_000), deadlineMs: 3_000, what: service, clock }),
        ),
      )
      for (const result of results)
        for (const { id, reason } of result.status === 'fulfilled' ? (result.value ?? []) : [])
          if (reason !== undefined) reasons.set(id, reason)
      return { reasons, servicesDown: serviceNames.filter((_, at) => results[at]?.status === 'rejected') }
    },
    /** Resolves with undefined if the order is not parked anywhere. */
    async retry(id: string) {
      const retried = await Promise.all(serviceNames.map((service) => ask(service, 'retry', id)))
      const services = serviceNames.filter((_, at) => retried[at])
      return services.length === 0 ? undefined : { id, services }
    },
    health: () => collectHealth((service) => ask(service, 'health', null), clock),
    reportPage: (wanted: ArgsOf<'reportPage'>) => ask('orders', 'reportPage', wanted),
  }
}

export function localDesk(running: Running, clock: Clock): Desk {
  return deskOn(
    async (service, query, args) =>
      running[service] && (await queries[query]({ running, service, nowMs: clock.nowMs() }, args as never)),
    clock,
  )
}

/** `peers` has a client for each service, by name. */
export function remoteDesk(peers: ReadonlyMap<string, Peer>): Desk {
  return deskOn(async (service, query, args) => {
    const result = await peers
      .get(service)
      ?.call({ method: 'POST', path: `/${service}/${query}`, body: JSON.stringify(args) })
    if (result === undefined) return undefined
    if (result.status !== 200) {
      const message = `${service} answered ${result.status}: ${result.text.slice(0, 200)}`
      throw new CallError(message)
    }
    return (JSON.parse(result.text) as { readonly answer?: unknown }).answer
  }, systemClock)
}
