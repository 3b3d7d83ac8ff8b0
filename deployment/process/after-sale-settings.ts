/**
 * Settings of the after-sale services, and of the servers that query them.
 *
 * Invariant: reading them loads no after-sale code. Source: docs/guides/after-sale.md.
 */

import { choice, configSection, flag, integer, isHttpUrl, list, text } from '../../lib/runtime/config.ts'
import { stripeAccountSettings } from '../../lib/stripe/settings.ts'
import type { DatabaseName } from '../../services/after-sale/index.ts'

const dayMs = 24 * 3_600_000
const isUrl = (scheme: RegExp) => (value: string) => scheme.test(value) && URL.canParse(value)

const databaseOf = (whose: string) => ({
  is: text()
    .refine(isUrl(/^postgres(ql)?:\/\//), 'must be a URL such as postgres://user:password@host/database')
    .optional(),
  secret: true,
  doc: `PostgreSQL database of ${whose}. Default: \`martillo start\` runs PostgreSQL in its data folder`,
})

const partyOf = (whose: string) => ({
  is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
  takesLogin: true as const,
  doc: `URL of the ${whose} (docs/guides/integrate.md). Default: see MARTILLO_PROVIDERS`,
})

export const afterSaleSection = configSection(
  'after-sale',
  {
    afterSale: {
      is: flag().default(false),
      notInherited: "It would make this machine's start depend on databases that it may not reach",
      doc: 'Create an order for everything sold, and track its payment, packing and delivery',
    },
    ordersDatabaseUrl: databaseOf('orders'),
    paymentsDatabaseUrl: databaseOf('payments'),
    distributionDatabaseUrl: databaseOf('distribution'),
    deliveryDatabaseUrl: databaseOf('delivery'),
    reportingDatabaseUrl: databaseOf('reporting'),
    providers: {
      is: choice(['manual', 'simulated']).optional(),
      doc: 'What happens to a step of an order that has no provider: staff mark it, or it is simulated. Default: manual, but simulated in the demo’s own sales, and in all with MARTILLO_PROVIDERS_DATABASE_URL',
    },
    providersDatabaseUrl: databaseOf('the simulated providers; setting it turns them on'),
    ...stripeAccountSettings,
    distributionUrl: partyOf('warehouse'),
    deliveryUrl: partyOf('carrier'),
    partiesToken: {
      is: text().optional(),
      secret: true,
      doc: 'Bearer token sent to the payment, stock and parcel providers',
    },
    carrierWebhookPort: {
      is: integer(1, 65_535).optional(),
      scope: 'machine',
      doc: "Port for the shipping carrier's webhooks. Default: off",
    },
    carrierWebhookHost: {
      is: text().default('127.0.0.1'),
      scope: 'machine',
      doc: "Address to listen on for the shipping carrier's webhooks",
    },
    carrierWebhookSecret: {
      is: text()
        .regex(/^whsec_[A-Za-z0-9+/]{32,}={0,2}$/, 'must be whsec_ and at least 24 bytes in base64')
        .optional(),
      secret: true,
      doc: 'Secret that the shipping carrier signs its webhooks with',
    },
    amqpUrl: {
      is: text()
        .refine(isUrl(/^amqps?:\/\//), 'must be a URL such as amqp://user:password@host')
        .optional(),
      secret: true,
      doc: 'URL of the RabbitMQ server for events. Default: services send events directly to each other',
    },
    pulsarUrl: {
      is: text()
        .refine(
          isUrl(/^(ws|http)s?:\/\/[^/@?#]+(\/[\w=:.-]+\/[\w=:.-]+)?\/?$/),
          "must be the broker's web address, such as ws://host:8080 or wss://host:8443/tenant/namespace",
        )
        .optional(),
      // A refused value may contain a token.
      secret: true,
      doc: 'WebSocket URL of the Apache Pulsar broker for events',
    },
    pulsarToken: {
      is: text()
        .trim()
        .refine((token) => /^[!-~]+$/.test(token), 'must be the token alone, without spaces')
        .optional(),
      secret: true,
      doc: 'Token for Pulsar',
    },
    pulsarCaFile: {
      is: text().optional(),
      scope: 'machine',
      doc: "PEM file of Pulsar's private certificate authority",
    },
    outboxRelay: {
      is: choice(['polling', 'cdc']).default('polling'),
      doc: 'How the relay finds new events; cdc reads the write-ahead log',
    },
    cdcLagMbMax: {
      is: integer(1, 100_000).default(256),
      doc: 'Replication lag in megabytes at which the cdc relay drops its slot and falls back to polling',
    },
    secondChanceMs: {
      is: integer(1_000, 30 * dayMs).optional(),
      doc: 'How long the underbidder has to accept a lot whose payment was declined. Default: no second-chance offers',
    },
    relistMs: {
      is: integer(60_000, 30 * dayMs).optional(),
      doc: 'Duration of the new auction when an unpaid lot is relisted. Default: lots are not relisted',
    },
  },
  [
    {
      reason: 'set either amqpUrl or pulsarUrl, not both',
      holds: ({ amqpUrl, pulsarUrl }) => amqpUrl === undefined || pulsarUrl === undefined,
    },
    {
      reason: 'pulsarCaFile needs a pulsarUrl that starts with wss://',
      holds: ({ pulsarCaFile, pulsarUrl = '' }) =>
        pulsarCaFile === undefined || /^(wss|https):/.test(pulsarUrl),
    },
    {
      reason: 'carrierWebhookPort needs carrierWebhookSecret',
      holds: (config) => config.carrierWebhookPort === undefined || config.carrierWebhookSecret !== undefined,
    },
  ],
)

/** The setting that has the address of a database. That of the built-in providers is called `ledger` in data folders. */
export const settingOfDatabase = (name: DatabaseName) =>
  `${name === 'ledger' ? 'providers' : name}DatabaseUrl` as const

const required = ['orders', 'payments', 'distribution', 'delivery']

/** Splits `name=url`. */
export function serviceEntry(entry: string): readonly [name: string, url: string] {
  const [name = '', ...url] = entry.split('=')
  return [name, url.join('=')]
}

function isServiceEntry(entry: string): boolean {
  const [name, url] = serviceEntry(entry)
  return [...required, 'reporting'].includes(name) && isHttpUrl(url)
}

export const servicesSection = configSection(
  'after-sale services',
  {
    afterSaleServices: {
      is: list(isServiceEntry, 'must be a service name and its URL, such as orders=http://host:7200').default(
        [],
      ),
      doc: 'Addresses of the after-sale processes: orders=URL,payments=URL,distribution=URL,delivery=URL,reporting=URL. Repeat a name for each of its processes',
    },
    afterSaleToken: {
      is: text()
        .regex(/^[!-~]{32,}$/, 'must be at least 32 characters, without spaces')
        .optional(),
      secret: true,
      doc: 'Token shared by servers and after-sale processes',
    },
  },
  [
    {
      reason: `afterSaleServices needs afterSaleToken, and must name ${required.join(', ')}`,
      holds: ({ afterSaleServices: entries, afterSaleToken }) =>
        entries.length === 0 ||
        (afterSaleToken !== undefined &&
          required.every((name) => entries.some((entry) => entry.startsWith(`${name}=`)))),
    },
  ],
)
