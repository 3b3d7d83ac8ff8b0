/**
 * Starts the after-sale services, either all in one process or a subset.
 *
 * Each service has its own database, and they pass work on through events. They also call orders, for invoices and
 * addresses, and wait while it is down. If another service is down, its work waits for it. A service that stops
 * never leaves a handover half done.
 * Source: docs/guides/after-sale.md.
 */
import type { Activity } from '../../lib/runtime/activity.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { OrderProvider } from '../../protocol/office/after-sale.ts'
import type { OrderAccounting } from './books/books.ts'
import { askedOrders, Gate } from './books/gate.ts'
import { waitingLotsIndex } from './books/waker.ts'
import type { Bus, Subscriptions } from './bus/bus.ts'
import { directBus } from './bus/direct.ts'
import type { LookUpDeliveries } from './deliveries.ts'
import { delivery } from './delivery/machine.ts'
import { distribution } from './distribution/machine.ts'
import { BuiltInParty } from './kit/built-in-party.ts'
import { liveMarksTable } from './kit/live-mark.ts'
import type { Machine } from './kit/machine.ts'
import type { Party, Reply, Request } from './kit/party.ts'
import { Service, type ServiceOptions } from './kit/service.ts'
import { batchedOutbox, serviceTables, stagedTable } from './kit/tables.ts'
import { watchAddresses } from './orders/address-watch.ts'
import { bridgeTables, type SalesSource, sellerColumn, startBridge } from './orders/bridge.ts'
import { checkerTables, checkSome, noteUnchecked } from './orders/checker.ts'
import { commandsTable, handleCommand } from './orders/commands.ts'
import { withEarlierCorrections } from './orders/earlier-corrections.ts'
import { everyOrderListed, laterPurchasesColumn } from './orders/listings.ts'
import { orders } from './orders/machine.ts'
import type { Resale } from './orders/resale.ts'
import { bookOfferColumn, recordUnpaid, type UnpaidPolicy, unpaidTable } from './orders/unpaid.ts'
import { lateDueColumn, waitsTable } from './orders/waits.ts'
import { Collector } from './payments/collector.ts'
import { payments } from './payments/machine.ts'
import { type PaymentProvider, wrapParty } from './payments/provider.ts'
import { noteUnreported, reportTables } from './payments/reports.ts'
import { Reporting } from './reporting/reporting.ts'
import { eventTypes, fullType, type ServiceName } from './schema/events.ts'

const machines: readonly Machine[] = [orders, payments, distribution, delivery]
export const serviceNames = machines.map(({ name }) => name)

export const consumerNames = [...serviceNames, 'reporting'] as const
export type ConsumerName = (typeof consumerNames)[number]

export const subscriptions: Subscriptions = {
  ...Object.fromEntries(
    machines.map(({ hears, name }) => [name, eventTypes.filter((type) => type in hears).map(fullType)]),
  ),
  reporting: eventTypes.map(fullType),
}

/** One database per service, plus the ledger of the built-in providers. */
export const databaseNames = [...consumerNames, 'ledger'] as const
export type DatabaseName = (typeof databaseNames)[number]

export interface AfterSaleOptions {
  /** The services that run in this process. Default: all. */
  readonly names?: readonly ConsumerName[]
  /** Lets other processes run the same services, and share their work. */
  readonly isShared?: boolean
  /** Notes every change to `source` and `books`, so that the services can sleep. Without it they poll, as `isShared` requires. */
  readonly activity?: Activity | undefined
  /** The stream of sales. Required in the process that runs the orders service. */
  readonly source?: SalesSource | undefined
  /** Without the books, every order is charged and sent, and nothing is reported. */
  readonly books?: OrderAccounting | undefined
  /** Takes the place of the party for payments. It needs `books`. */
  readonly stripe?: PaymentProvider | undefined
  /** What happens to a lot whose payment is refused. Default: nothing. */
  readonly unpaid?: UnpaidPolicy | undefined
  /** If set, relays use change data capture, and may lag by this many bytes. */
  readonly cdcLagBytesMax?: number | undefined
  readonly urlOf: (database: DatabaseName) => string
  readonly clock: Clock
  readonly random: () => number
  readonly logger: Logger
  readonly metrics: Metrics
  /** Default: the direct bus, which delivers from outbox to inbox without a broker. */
  readonly bus?: Bus
  /** The external provider of each service. Without one, its orders wait for staff. */
  readonly parties?: { readonly [Service in Exclude<ServiceName, 'orders'>]?: Party }
  /** The kind of each provider. `simulated` starts the built-in one for a service that is not in `parties`. */
  readonly providers?: { readonly [Service in Exclude<ServiceName, 'orders'>]?: OrderProvider }
  /** Simulates the steps without a provider for the orders of the demo's sales, and for no others. It needs `books`. */
  readonly simulatesDemo?: boolean
  /** The whole deployment is a demo, so the sales of earlier releases' demos are simulated too. */
  readonly isDemo?: boolean | undefined
  /** Decides the built-in provider's replies. Default: every request succeeds. */
  readonly decide?: (request: Request) => Reply
  /** Called for each event that a service has committed. */
  readonly onEvent?: ((service: string, orderId: string, type: string) => void) | undefined
  /** The timeout for a call to a provider, in ms. */
  readonly askMs?: number
}

export const allSimulated = {
  payments: 'simulated',
  distribution: 'simulated',
  delivery: 'simulated',
} as const

/** A start outlasts a statement's timeout, so that a database that hangs delays the service and does not end the process. */
const deadlines = { startDeadlineMs: 120_000, stopDeadlineMs: 30_000 }

export type Running = { [Name in ServiceName]?: Service } & {
  reporting?: Reporting
  /** Present where orders runs, which is the service that can read the buyers' records. */
  lookUpDeliveries?: LookUpDeliveries
  books?: OrderAccounting
  resale?: Resale
}

const ordersMigrations = [
  serviceTables,
  bridgeTables,
  sellerColumn,
  batchedOutbox,
  stagedTable,
  unpaidTable,
  everyOrderListed,
  bookOfferColumn,
  commandsTable,
  laterPurchasesColumn,
  checkerTables,
  waitsTable,
  lateDueColumn,
]
const paymentsMigrations = [
  serviceTables,
  batchedOutbox,
  stagedTable,
  reportTables,
  waitingLotsIndex,
  liveMarksTable,
]
const goodsMigrations = [
  serviceTables,
  batchedOutbox,
  stagedTable,
  waitingLotsIndex,
  askedOrders,
  liveMarksTable,
]

/** Starts a part that has a `stop` method. */
function run<Part extends { stop(): Promise<void> }>(
  start: StartService,
  name: string,
  make: () => Part | Promise<Part>,
): Promise<Part> {
  return start({ ...deadlines, name, start: async () => await make(), stop: (part) => part.stop() })
}

/** Starts the services with `start`, which also stops them. Resolves with them by name. */
export async function startAfterSale(start: StartService, options: AfterSaleOptions): Promise<Running> {
  const { activity, askMs, cdcLagBytesMax, clock, logger, metrics, random, source, urlOf } = options
  const { names = consumerNames, bus = directBus(names), unpaid = { offerMs: 0 } } = options
  const countOf = orderCounters(metrics)
  const running: Running = {}
  let { books } = options
  if (names.includes('reporting'))
    running.reporting = await run(start, 'reporting', () => Reporting.start(urlOf('reporting'), bus))
  for (const machine of machines.filter(({ name }) => names.includes(name))) {
    const { name } = machine
    const own = await chooseOwnOptions(start, name, { ...options, books })
    running[name] = await run(start, name, () =>
      Service.start({
        machine,
        url: urlOf(name),
        bus,
        clock,
        random,
        logger,
        activity,
        cdcLagBytesMax,
        isShared: options.isShared,
        onEvent: options.onEvent,
        count: countOf(name),
        ...own,
        ...(askMs !== undefined && { askMs }),
      }),
    )
    // Orders starts first.
    if (name === 'orders' && books !== undefined)
      books = withEarlierCorrections(books, (running.orders as Service).reader)
  }
  const { orders } = running
  if (books !== undefined) running.books = books
  if (orders !== undefined && unpaid.resale !== undefined) running.resale = unpaid.resale
  const faultOf = (part: string) => (error: unknown) => logger.warn('after_sale_waits', { part, error })
  if (orders !== undefined && source !== undefined)
    await run(start, 'bridge', () =>
      startBridge({ source, orders, unpaid, clock, random, activity, onFault: faultOf('sales') }),
    )
  if (orders !== undefined && books !== undefined) {
    const parts = { orders, books, clock }
    const loop = { clock, random, idleMs: 250, turn: () => checkSome(parts), onFault: faultOf('books') }
    await run(start, 'checker', () => new Loop({ ...loop, activity }))
    const watch = { ...loop, idleMs: 2_000, turn: watchAddresses(orders, books) }
    await run(start, 'addresses', () => new Loop({ ...watch, activity }))
  }
  // Without the books, payments would charge the order of a command like any other.
  if (orders !== undefined && options.books !== undefined)
    await run(start, 'commands', () => {
      const leave = bus.consumeCommands?.((body) => handleCommand(orders, clock, body))
      return { stop: async () => leave?.() }
    })
  const turn = backlogGauges(metrics, running)
  await run(
    start,
    'backlog',
    () => new Loop({ clock, random, activity, idleMs: 2_000, turn, onFault: faultOf('metrics') }),
  )
  const refreshDeadLetters = deadLetterGauge(metrics, async () => (await bus.countDeadLetters?.()) ?? 0)
  if (bus.countDeadLetters !== undefined) {
    const loop = { clock, random, idleMs: 10_000, turn: refreshDeadLetters, onFault: faultOf('dead letters') }
    await run(start, 'dead letters', () => new Loop(loop))
  }
  return running
}

/** Its replies never vary, so it needs no database. */
const demoParty: Party = { ask: async (requests) => requests.map(allDone) }

/** A service's tables and its provider, and the way in which it follows the books. */
async function chooseOwnOptions(
  start: StartService,
  name: ServiceName,
  options: AfterSaleOptions,
): Promise<Partial<ServiceOptions>> {
  const { books, clock, parties, providers, stripe } = options
  if (name === 'orders')
    return {
      migrations: ordersMigrations,
      async onPublish(session, events, changedIds) {
        await recordUnpaid(session, events)
        if (books !== undefined) await noteUnchecked(session, changedIds)
      },
    }

  const provider = providers?.[name]
  const party =
    parties?.[name] ?? (provider === 'simulated' ? await startBuiltInParty(start, options) : undefined)
  const migrations = name === 'payments' ? paymentsMigrations : goodsMigrations
  if (books === undefined) return { migrations, party, provider }

  const { isDemo } = options
  const ofDemo = options.simulatesDemo ? demoParty : undefined
  if (name !== 'payments')
    return {
      migrations,
      party: new Gate(books, { usual: party, ofDemo, isDemo }, clock),
      provider: party ? provider : 'staff',
      demoProvider: !party && ofDemo ? 'simulated' : undefined,
      isDemo,
    }

  const bank = stripe ?? (party && wrapParty(provider === 'simulated' ? 'simulated' : 'http', party))
  return {
    migrations,
    onPublish: noteUnreported,
    party: new Collector(
      books,
      { usual: bank, ofDemo: ofDemo && wrapParty('simulated', ofDemo), isDemo },
      clock,
    ),
    provider: bank?.name ?? 'staff',
    demoProvider: !bank && ofDemo ? 'simulated' : undefined,
    isDemo,
  }
}

/** Returns the function that refreshes the gauge. */
export function deadLetterGauge(metrics: Metrics, count: () => Promise<number>): () => Promise<boolean> {
  const gauge = metrics.gauge({
    name: 'martillo_after_sale_dead_letters',
    help: 'Messages in martillo.dead (RabbitMQ) or martillo-dead (Pulsar). Their orders wait until an operator acts.',
  })
  return async () => {
    gauge.set(await count())
    return false
  }
}

function startBuiltInParty(
  start: StartService,
  { clock, decide = allDone, urlOf }: AfterSaleOptions,
): Promise<Party> {
  return start({
    ...deadlines,
    name: 'ledger',
    start: async () => new BuiltInParty({ url: urlOf('ledger'), clock, decide }),
    stop: (party) => party.close(),
  })
}

/** Registers the backlog gauges and returns the function that refreshes them. */
export function backlogGauges(metrics: Metrics, running: Running): () => Promise<boolean> {
  const labels = { service: serviceNames }
  const age = metrics.gauge({
    name: 'martillo_after_sale_queue_age_seconds',
    help: 'Age of the oldest unpublished event or overdue task.',
    labels,
  })
  const streaming = metrics.gauge({
    name: 'martillo_after_sale_cdc_streaming_ratio',
    help: '1 while the relay reads the write-ahead log, 0 while it polls.',
    labels,
  })
  const lag = metrics.gauge({
    name: 'martillo_after_sale_slot_lag_bytes',
    help: 'Write-ahead log that change data capture has not read yet.',
    labels,
  })
  return async () => {
    for (const service of serviceNames) {
      if (running[service]?.isWriter !== true) continue
      const { ageMs, isStreaming, lagBytes } = await running[service].backlog()
      age.set(ageMs / 1_000, { service })
      streaming.set(Number(isStreaming), { service })
      lag.set(lagBytes, { service })
    }
    return false
  }
}

type Count = (committed: number, parked: number) => void

export function orderCounters(metrics: Metrics): (service: ServiceName) => Count {
  const labels = { service: serviceNames }
  const handled = metrics.counter({
    name: 'martillo_after_sale_events_total',
    help: 'Events and provider responses that an after-sale service has committed.',
    labels,
  })
  const parkedOrders = metrics.counter({
    name: 'martillo_after_sale_parked_total',
    help: 'Orders that were parked and need an operator (see martillo after-sale parked).',
    labels,
  })
  return (service) => (committed, parked) => {
    handled.add(committed, { service })
    parkedOrders.add(parked, { service })
  }
}

/** Returns a successful reply, with ids derived from the order id. */
export function allDone({ orderId, state }: Request): Reply {
  const facts = {
    taking: { paymentId: `pay-${orderId}` },
    refunding: { refundId: `ref-${orderId}` },
    preparing: { stockPlace: `${orderId.slice(0, 2)}-${orderId.slice(2, 4)}` },
    delivering: { trackingNumber: `trk-${orderId}` },
  }[state]
  return { answer: 'done', facts: facts ?? {} }
}
