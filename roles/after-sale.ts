/**
 * Orders, payments, distribution and delivery as a part of `martillo start --after-sale`.
 *
 * Reads what is sold from the stream `sales`, and keeps it in PostgreSQL: databases that the settings name, or a server of our
 * own in the data folder. Invariant: without the option nothing of it is loaded; with it, auctions wait for nothing here.
 * Source: docs/after-sale.md.
 */

import { join } from 'node:path'
import type { Desk } from '../after-sale/index.ts'
import { type ConfigOf, configSection, flag, isHttpUrl, text } from '../runtime/config.ts'
import type { StartService } from '../runtime/services.ts'
import type { Cluster } from '../state-cluster/index.ts'
import type { FollowedOrders } from './followed-orders.ts'
import type { RoleParts } from './role.ts'
import { salesSource } from './sales-source.ts'
import { deadlines } from './settings.ts'

const isPostgres = (value: string): boolean => /^postgres(ql)?:\/\//.test(value) && URL.canParse(value)
const databaseOf = (whose: string) => ({
  is: text().refine(isPostgres, 'must be an address as postgres://user:password@host/database').optional(),
  secret: true,
  doc: `PostgreSQL database of ${whose}; not set: one of the server in the data folder`,
})

const partyOf = (whose: string) => ({
  is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
  doc: `Address of ${whose} (docs/after-sale.md); not set: the house notes it in its own books, and moves nothing`,
})

export const afterSaleSection = configSection('after-sale', {
  afterSale: {
    is: flag().default(false),
    doc: 'Make an order of everything that is sold, and see it paid, prepared and delivered',
  },
  ordersDatabaseUrl: databaseOf('the orders'),
  paymentsDatabaseUrl: databaseOf('the payments'),
  distributionDatabaseUrl: databaseOf('the distribution'),
  deliveryDatabaseUrl: databaseOf('the delivery'),
  ledgerDatabaseUrl: databaseOf('the books in which the house notes payments, stock and parcels'),
  paymentsUrl: partyOf('who takes payments and refunds them'),
  distributionUrl: partyOf('who packs lots'),
  deliveryUrl: partyOf('who delivers them'),
  partiesToken: {
    is: text().optional(),
    secret: true,
    doc: 'Token that these three get (Authorization: Bearer)',
  },
})

/** The first start makes a database cluster, which takes a while on a slow disk. */
const serverDeadlines = { ...deadlines, startDeadlineMs: 5 * 60_000 }

interface Options extends Pick<RoleParts, 'clock' | 'metrics'> {
  readonly config: ConfigOf<typeof afterSaleSection.settings>
  readonly dataDir: string
  readonly cluster: Cluster
  readonly followed: FollowedOrders
  readonly logger: Parameters<typeof salesSource>[1]
}

/** Starts all of it, after the house has opened. Resolves with who answers questions about orders. */
export async function startOrders(start: StartService, options: Options): Promise<Desk> {
  const { clock, cluster, config, dataDir, followed, logger, metrics } = options
  const { databaseNames, Desk, httpParty, orderIdOf, startAfterSale, startEmbedded } = await import(
    '../after-sale/index.ts'
  )
  const urls = {
    orders: config.ordersDatabaseUrl,
    payments: config.paymentsDatabaseUrl,
    distribution: config.distributionDatabaseUrl,
    delivery: config.deliveryDatabaseUrl,
    ledger: config.ledgerDatabaseUrl,
  }
  const missing = databaseNames.filter((name) => urls[name] === undefined)
  if (missing.length > 0) {
    const server = await start({
      ...serverDeadlines,
      name: 'postgres',
      start: () =>
        startEmbedded(join(dataDir, 'after-sale'), clock, (error) =>
          logger.error('postgres_down', { error }),
        ),
      stop: (server) => server.stop(),
    })
    for (const name of missing) urls[name] = await server.urlOf(name)
  }
  const source = salesSource(cluster, logger)
  const services = await startAfterSale(start, {
    source: {
      async read(cursor) {
        const page = await source.read(cursor)
        for (const sale of page.sales) followed.ordered(sale, () => orderIdOf(sale))
        return page
      },
    },
    onEvent: (service, orderId, type) => followed.stepped(service, orderId, type),
    urlOf: (name) => urls[name] as string,
    parties: {
      ...(config.paymentsUrl && { payments: httpParty(config.paymentsUrl, config.partiesToken) }),
      ...(config.distributionUrl && { distribution: httpParty(config.distributionUrl, config.partiesToken) }),
      ...(config.deliveryUrl && { delivery: httpParty(config.deliveryUrl, config.partiesToken) }),
    },
    clock,
    random: Math.random,
    logger,
    metrics,
  })
  return new Desk(services)
}
