/**
 * Answers the API's queries about orders by calling the services, in this process or in others.
 *
 * It has no database of its own, and never calls a payment provider, a warehouse or a carrier.
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import { type ConsumerName, type Running, serviceNames } from './after-sale.ts'
import { CallError, type HttpClient } from './kit/http-client.ts'
import { queries } from './queries.ts'

type Query = keyof typeof queries
type ArgsOf<Name extends Query> = Parameters<(typeof queries)[Name]>[1]
/** Resolves with undefined if the deployment does not have the service. */
type Transport = (service: ConsumerName, query: Query, args: unknown) => Promise<unknown>

export type Desk = ReturnType<typeof deskOn>

function deskOn(transport: Transport) {
  const ask = <Name extends Query>(service: ConsumerName, query: Name, args: ArgsOf<Name>) =>
    transport(service, query, args) as ReturnType<(typeof queries)[Name]>
  return {
    order: (id: string) => ask('orders', 'order', id),
    orders: (wanted: ArgsOf<'orders'>) => ask('orders', 'orders', wanted),
    offers: (wanted: ArgsOf<'offers'>) => ask('orders', 'offers', wanted),
    answerOffer: (answer: ArgsOf<'answerOffer'>) => ask('orders', 'answerOffer', answer),
    saga: (id: string) => ask('reporting', 'saga', id),
    totals: (range: ArgsOf<'totals'>) => ask('reporting', 'totals', range),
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
    /** Resolves with undefined if the order is not parked anywhere. */
    async retry(id: string) {
      const retried = await Promise.all(serviceNames.map((service) => ask(service, 'retry', id)))
      const services = serviceNames.filter((_, at) => retried[at])
      return services.length === 0 ? undefined : { id, services }
    },
  }
}

export function localDesk(running: Running, clock: Clock): Desk {
  return deskOn(
    async (service, query, args) =>
      running[service] && (await queries[query]({ running, service, nowMs: clock.nowMs() }, args as never)),
  )
}

/** `peers` has a client for each service, by name. */
export function remoteDesk(peers: ReadonlyMap<string, HttpClient>): Desk {
  return deskOn(async (service, query, args) => {
    const result = await peers
      .get(service)
      ?.call({ method: 'POST', path: `/${service}/${query}`, body: JSON.stringify(args) })
    if (result === undefined) return undefined
    if (result.status !== 200)
      throw new CallError(`${service} answered ${result.status}: ${result.text.slice(0, 200)}`)
    return (JSON.parse(result.text) as { readonly answer?: unknown }).answer
  })
}
