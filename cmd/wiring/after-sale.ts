/**
 * Builds the after-sale services from settings, for `martillo start` and for single roles.
 *
 * Invariant: no after-sale code is loaded unless a setting asks for it, and auctions never wait for it.
 * Source: docs/guides/after-sale.md.
 */

import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type afterSaleSection,
  serviceEntry,
  type servicesSection,
  settingOfDatabase,
} from '../../deployment/process/after-sale-settings.ts'
import {
  chooseProviders,
  type Providers,
  saveProviders,
  wantsSimulation,
} from '../../deployment/process/order-providers.ts'
import type { RoleParts } from '../../deployment/process/role.ts'
import { deadlines } from '../../deployment/process/settings.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { ConfigOf } from '../../lib/runtime/config.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { SimulatedOrder } from '../../protocol/office/after-sale.ts'
import type {
  AfterSaleOptions,
  Bus,
  ConsumerName,
  DatabaseName,
  Desk,
  HttpClient,
  HttpClientOptions,
  LookUpDeliveries,
  Peer,
  Running,
} from '../../services/after-sale/index.ts'
import type { Cluster } from '../../state-cluster/index.ts'
import { followCluster } from './cluster-activity.ts'
import type { FollowedOrders } from './followed-orders.ts'

export const loadAfterSale = () => import('../../services/after-sale/index.ts')
const loadAccounting = () => import('../../services/after-sale/accounting/index.ts')

interface Options extends Pick<RoleParts, 'clock' | 'metrics'> {
  readonly config: ConfigOf<typeof afterSaleSection.settings>
  readonly logger: Logger
  /** Needed where orders runs. */
  readonly cluster: Cluster | undefined
  readonly followed?: FollowedOrders
  /** The whole deployment is a demo. */
  readonly isDemo?: boolean
  /** For a process that has no `cluster`: asks the orders service. */
  readonly lookUpDeliveries?: LookUpDeliveries | undefined
  /** The orders service, through which the other services' processes reach the books. */
  readonly ordersPeer?: Peer | undefined
}

/** Starts a part that has a `close` method. */
export function open<Part extends { close(): unknown } | undefined>(
  start: StartService,
  name: string,
  make: () => Part | Promise<Part>,
): Promise<Part> {
  return start({
    ...deadlines,
    name,
    start: async () => await make(),
    stop: async (part) => await part?.close(),
  })
}

/** Runs all services in this process. Databases that the settings do not name go on a server in the data folder. */
export async function startOrders(
  start: StartService,
  options: Options & { readonly dataDir: string; readonly isShared?: boolean },
): Promise<{ readonly desk: Desk; readonly providers: Providers }> {
  const { clock, config, dataDir, isShared = false, logger } = options
  const { consumerNames, databaseNames, directBus, localDesk, startEmbedded } = await loadAfterSale()
  const urls = new Map(databaseNames.map((name) => [name, config[settingOfDatabase(name)]]))
  const missing = databaseNames.filter((name) => urls.get(name) === undefined)
  const folder = join(dataDir, 'after-sale')
  const simulates = wantsSimulation(config)
  // Reporting is optional, so embedded PostgreSQL is not started for it alone.
  const isNeeded = (name: DatabaseName): boolean =>
    name === 'ledger'
      ? simulates || (!isShared && existsSync(join(folder, 'postgres')))
      : name !== 'reporting'
  if (missing.some(isNeeded)) {
    const server = await start({
      ...deadlines,
      // The first start creates a database cluster, which takes a while on a slow disk.
      startDeadlineMs: 5 * 60_000,
      name: 'postgres',
      start: () => startEmbedded(folder, clock, (error) => logger.error('postgres_down', { error })),
      stop: (server) => server.stop(),
    })
    for (const name of missing) if (name !== 'ledger' || simulates) urls.set(name, await server.urlOf(name))
  }
  const providers = chooseProviders(config)
  await saveProviders(dataDir, providers)
  const names = consumerNames.filter((name) => urls.get(name) !== undefined)
  const bus = (await openBroker(start, options, names)) ?? directBus(names)
  const urlOf = (name: DatabaseName): string => urls.get(name) as string
  const running = await startConfigured(start, options, { names, bus, urlOf, providers, isShared })
  return { desk: localDesk(running, clock), providers }
}

/** For `martillo start` without the services. Their databases then stand still, so one successful read is enough. */
export function connectStoredSimulations(dataDir: string): () => Promise<readonly SimulatedOrder[]> {
  const folder = join(dataDir, 'after-sale')
  let stored: Promise<readonly SimulatedOrder[]> | undefined
  async function read(): Promise<readonly SimulatedOrder[]> {
    try {
      return await (await loadAfterSale()).readStoredSimulations(folder, systemClock)
    } catch (error) {
      stored = undefined
      throw error
    }
  }
  return async () => {
    if (!existsSync(join(folder, 'postgres', 'PG_VERSION'))) return []
    stored ??= read()
    return await stored
  }
}

/** Resolves with undefined if no broker is configured. Only `consumers` get a queue. */
export async function openBroker(
  start: StartService,
  { clock, config, logger }: Options,
  consumers: readonly string[],
): Promise<Bus | undefined> {
  const { amqpUrl: url, pulsarCaFile, pulsarToken: token, pulsarUrl } = config
  if (pulsarUrl !== undefined)
    return await open(start, 'pulsar', async () => {
      const PulsarBus = await (await loadAfterSale()).loadPulsarBus()
      const ca = pulsarCaFile === undefined ? undefined : await readFile(pulsarCaFile, 'utf8')
      return new PulsarBus({ url: pulsarUrl, token, ca, consumers, clock, random: Math.random, logger })
    })
  if (url === undefined) return undefined
  const { loadAmqpBus, subscriptions: all } = await loadAfterSale()
  const AmqpBus = await loadAmqpBus()
  const subscriptions = Object.fromEntries(Object.entries(all).filter(([name]) => consumers.includes(name)))
  return await open(
    start,
    'amqp',
    () => new AmqpBus({ url, subscriptions, clock, random: Math.random, logger }),
  )
}

export async function startConfigured(
  start: StartService,
  options: Options,
  layout: Required<Pick<AfterSaleOptions, 'names' | 'bus' | 'urlOf' | 'providers' | 'isShared'>>,
): Promise<Running> {
  const { clock, cluster, config, followed, logger, metrics } = options
  const { listenForCarrier, orderIdOf, remoteBooks, startAfterSale } = await loadAfterSale()
  const linked = cluster && (await loadAccounting()).connectAccounting(cluster, { ...config, clock, logger })
  const { lookUpDeliveries = options.lookUpDeliveries, source } = linked ?? {}
  // Services that share their databases get work from other processes, of which this one would not hear.
  const maySleep = cluster !== undefined && !layout.isShared
  const feeds = maySleep ? await open(start, 'feeds', () => followCluster(cluster, clock)) : undefined
  const running = await startAfterSale(start, {
    ...layout,
    source: source && {
      ...source,
      async read(cursor) {
        const page = await source.read(cursor)
        for (const sale of page.sales) followed?.ordered(sale, () => orderIdOf(sale))
        return page
      },
    },
    activity: feeds?.activity,
    onEvent: followed?.stepped.bind(followed),
    books: linked?.books ?? (options.ordersPeer && remoteBooks(options.ordersPeer)),
    stripe: layout.names.includes('payments') ? await openStripe(start, options) : undefined,
    unpaid: linked?.unpaid,
    simulatesDemo: config.providers !== 'manual',
    isDemo: options.isDemo,
    parties: await openParties(start, { ...options, lookUpDeliveries }, layout.names),
    cdcLagBytesMax: config.outboxRelay === 'cdc' ? config.cdcLagMbMax * 2 ** 20 : undefined,
    clock,
    random: Math.random,
    logger,
    metrics,
  })
  if (linked !== undefined) running.lookUpDeliveries = linked.lookUpDeliveries
  const { books, delivery } = running
  const { carrierWebhookHost: host, carrierWebhookPort: port, carrierWebhookSecret: secret } = config
  if (delivery !== undefined && port !== undefined && secret !== undefined)
    await open(start, 'carrier webhook', () =>
      listenForCarrier(delivery, secret, { host, port, clock, logger }, books),
    )
  return running
}

async function openParties(start: StartService, options: Options, names: readonly ConsumerName[]) {
  const { config, logger, lookUpDeliveries: lookUp } = options
  const { httpParty, withDeliveries } = await loadAfterSale()
  const parties: Record<string, ReturnType<typeof httpParty>> = {}
  for (const name of ['payments', 'distribution', 'delivery'] as const) {
    const url = config[`${name}Url`]
    if (url === undefined || !names.includes(name)) continue
    if (name === 'payments' && config.stripeKey !== undefined) continue
    parties[name] = httpParty(await openClient(start, logger, { url, token: config.partiesToken }))
  }
  for (const name of ['distribution', 'delivery'])
    if (parties[name] && lookUp) parties[name] = withDeliveries(parties[name], lookUp)
  return parties
}

async function openStripe(start: StartService, { config }: Options): Promise<AfterSaleOptions['stripe']> {
  const { paymentsUrl: url, stripeKey: key } = config
  if (key === undefined) return undefined
  const { StripeAdapter } = await import('../../lib/stripe/adapter.ts')
  return (await loadAfterSale()).stripeProvider(
    await open(start, 'Stripe', () => new StripeAdapter({ key, url })),
  )
}

async function openClient(
  start: StartService,
  logger: Logger,
  options: HttpClientOptions,
): Promise<HttpClient> {
  const { HttpClient } = await loadAfterSale()
  const { host } = new URL(options.url)
  const onBreaker = (state: string): void => logger.warn('after_sale_breaker', { host, state })
  return await open(start, `client of ${host}`, () => new HttpClient({ ...options, onBreaker }))
}

type Services = ConfigOf<typeof servicesSection.settings>

/** A client for each after-sale service, by name. A name that is listed several times has several processes. */
export async function openPeers(
  start: StartService,
  config: Services,
  logger: Logger,
): Promise<ReadonlyMap<string, Peer>> {
  const { balanceCalls } = await loadAfterSale()
  const clients = new Map<string, readonly HttpClient[]>()
  const common = { token: config.afterSaleToken, timeoutMs: 10_000, answerBytesMax: 8 * 2 ** 20 }
  for (const [name, url] of config.afterSaleServices.map(serviceEntry))
    clients.set(name, [...(clients.get(name) ?? []), await openClient(start, logger, { url, ...common })])
  return new Map([...clients].map(([name, processes]) => [name, balanceCalls(processes, systemClock)]))
}

/** For `martillo server`. Resolves with undefined if the deployment has no after-sale processes. */
export async function openRemoteDesk(
  start: StartService,
  config: Services,
  logger: Logger,
): Promise<Desk | undefined> {
  if (config.afterSaleServices.length === 0) return undefined
  return (await loadAfterSale()).remoteDesk(await openPeers(start, config, logger))
}
