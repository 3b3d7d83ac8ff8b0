/**
 * Puts the services after the sale together, in one process.
 *
 * Each has its own database; between them there are only events.
 * Invariant: any of them can be away, and its work waits. One that stops hands nothing over half.
 * Source: docs/after-sale.md.
 */
import type { Clock } from '../runtime/clock.ts'
import type { Logger } from '../runtime/logger.ts'
import type { Metrics } from '../runtime/metrics.ts'
import type { StartService } from '../runtime/services.ts'
import type { Bus } from './bus/bus.ts'
import { directBus } from './bus/direct.ts'
import { delivery } from './delivery/machine.ts'
import { distribution } from './distribution/machine.ts'
import { Ledger } from './kit/ledger.ts'
import type { Machine } from './kit/machine.ts'
import type { Party, Reply, Request } from './kit/party.ts'
import { Service } from './kit/service.ts'
import { bridgeTables, type SalesSource, sellerColumn, startBridge } from './orders/bridge.ts'
import { orders } from './orders/machine.ts'
import { payments } from './payments/machine.ts'
import type { ServiceName } from './schema/events.ts'

export const machines: readonly Machine[] = [orders, payments, distribution, delivery]
export const serviceNames = machines.map(({ name }) => name)

/** Of the services, and the books of the parties of our own. */
export const databaseNames = [...serviceNames, 'ledger'] as const
export type DatabaseName = (typeof databaseNames)[number]

export interface AfterSaleOptions {
  readonly source: SalesSource
  readonly urlOf: (database: DatabaseName) => string
  readonly clock: Clock
  readonly random: () => number
  readonly logger: Logger
  readonly metrics: Metrics
  /** Default: from outbox to inbox, without a broker. */
  readonly bus?: Bus
  /** Who works for a service; default: a party of our own, which keeps books and moves nothing. */
  readonly parties?: { readonly [Service in Exclude<ServiceName, 'orders'>]?: Party }
  /** What the party of our own answers; default: all is done. */
  readonly decide?: (request: Request) => Reply
  /** Called for each event that a service has committed. */
  readonly onEvent?: ((service: string, orderId: string, type: string) => void) | undefined
  /** How long a party may take, in ms. */
  readonly askMs?: number
}

const deadlines = { startDeadlineMs: 60_000, stopDeadlineMs: 30_000 }

/** Starts all of it with `start`, which also stops it. Resolves with the services by name. */
export async function startAfterSale(
  start: StartService,
  options: AfterSaleOptions,
): Promise<Readonly<Record<ServiceName, Service>>> {
  const {
    askMs,
    bus = directBus(serviceNames),
    clock,
    decide = allDone,
    logger,
    metrics,
    parties = {},
    random,
    source,
    urlOf,
  } = options
  const ledger = await start({
    ...deadlines,
    name: 'ledger',
    start: async () => new Ledger({ url: urlOf('ledger'), clock, decide }),
    stop: (ledger) => ledger.close(),
  })
  const countOf = counters(metrics)
  const running: Partial<Record<ServiceName, Service>> = {}
  for (const machine of machines) {
    const { name } = machine
    const party = name === 'orders' ? undefined : (parties[name] ?? ledger)
    running[name] = await start({
      ...deadlines,
      name,
      start: () =>
        Service.start({
          machine,
          url: urlOf(name),
          bus,
          clock,
          random,
          logger,
          count: countOf(name),
          onEvent: options.onEvent,
          ...(party && { party }),
          ...(askMs !== undefined && { askMs }),
          ...(name === 'orders' && { migrations: [bridgeTables, sellerColumn] }),
        }),
      stop: (service) => service.stop(),
    })
  }
  const services = running as Record<ServiceName, Service>
  await start({
    ...deadlines,
    name: 'bridge',
    start: async () =>
      startBridge({
        source,
        orders: services.orders,
        clock,
        random,
        onFault: (error) => logger.warn('after_sale_waits', { part: 'sales', error }),
      }),
    stop: (bridge) => bridge.stop(),
  })
  return services
}

type Count = (committed: number, parked: number) => void

function counters(metrics: Metrics): (service: ServiceName) => Count {
  const labels = { service: serviceNames }
  const handled = metrics.counter({
    name: 'martillo_after_sale_events_total',
    help: 'Events and answers of others that were committed after a sale.',
    labels,
  })
  const parkedOrders = metrics.counter({
    name: 'martillo_after_sale_parked_total',
    help: 'Orders that were parked: a person has to look at them (martillo after-sale parked).',
    labels,
  })
  return (service) => (committed, parked) => {
    handled.add(committed, { service })
    parkedOrders.add(parked, { service })
  }
}

/** Their ids follow from the order's. */
export function allDone({ orderId, state }: Request): Reply {
  const facts = {
    taking: { paymentId: `pay-${orderId}` },
    refunding: { refundId: `ref-${orderId}` },
    preparing: { stockPlace: `${orderId.slice(0, 2)}-${orderId.slice(2, 4)}` },
    delivering: { trackingNumber: `trk-${orderId}` },
  }[state]
  return { answer: 'done', facts: facts ?? {} }
}
