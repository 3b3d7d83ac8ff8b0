/**
 * Settings of the after-sale services, and of the servers that query them.
 *
 * Invariant: reading them loads no after-sale code. Source: docs/guides/after-sale.md.
 */

import { choice, configSection, flag, integer, isHttpUrl, list, text } from '../../lib/runtime/config.ts'
import type { DatabaseName } from '../../services/after-sale/index.ts'

const dayMs = 24 * 3_600_000
const isUrl = (scheme: RegExp) => (value: string) => scheme.test(value) && URL.canParse(value)

const databaseOf = (whose: string) => ({
  is: text()
    .refine(isUrl(/^postgres(ql)?:\/\//), 'must be an address as postgres://user:password@host/database')
    .optional(),
  secret: true,
  doc: `PostgreSQL database of ${whose}; not set: \`martillo start\` uses a server in its data folder`,
})

const partyOf = (whose: string) => ({
  is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
  doc: `Address of the ${whose} (docs/guides/integrate.md); not set: a built-in provider that moves nothing`,
})

export const afterSaleSection = configSection(
  'after-sale',
  {
    afterSale: {
      is: flag().default(false),
      doc: 'Make an order of everything that is sold, and see it paid, prepared and delivered',
    },
    ordersDatabaseUrl: databaseOf('orders'),
    paymentsDatabaseUrl: databaseOf('payments'),
    distributionDatabaseUrl: databaseOf('distribution'),
    deliveryDatabaseUrl: databaseOf('delivery'),
    reportingDatabaseUrl: databaseOf('reporting'),
    providersDatabaseUrl: databaseOf('the built-in providers of payments, stock and parcels'),
    paymentsUrl: partyOf('payment provider'),
    distributionUrl: partyOf('warehouse'),
    deliveryUrl: partyOf('carrier'),
    partiesToken: {
      is: text().optional(),
      secret: true,
      doc: 'Token that these three get (Authorization: Bearer)',
    },
    stripeKey: {
      is: text().optional(),
      secret: true,
      doc: "Secret key; if set, paymentsUrl is called as Stripe's API",
    },
    carrierWebhookPort: {
      is: integer(1, 65_535).optional(),
      doc: "Port for the carrier's reports; not set: none",
    },
    carrierWebhookHost: { is: text().default('127.0.0.1'), doc: 'Address for that port to listen on' },
    carrierWebhookSecret: {
      is: text()
        .regex(/^whsec_[A-Za-z0-9+/]{32,}={0,2}$/, 'must be whsec_ and at least 24 bytes in base64')
        .optional(),
      secret: true,
      doc: 'Secret with which the carrier signs its reports',
    },
    amqpUrl: {
      is: text()
        .refine(isUrl(/^amqps?:\/\//), 'must be an address as amqp://user:password@host')
        .optional(),
      secret: true,
      doc: 'RabbitMQ server that carries events; not set: services send them to each other directly',
    },
    outboxRelay: {
      is: choice(['polling', 'cdc']).default('polling'),
      doc: 'How the relay finds new events; cdc reads the write-ahead log',
    },
    cdcLagMbMax: {
      is: integer(1, 100_000).default(256),
      doc: 'Lag at which the cdc relay drops its slot and polls',
    },
    secondChanceMs: {
      is: integer(1_000, 30 * dayMs).optional(),
      doc: 'How long the underbidder has to accept a lot whose payment was refused; not set: no offer',
    },
    relistMs: {
      is: integer(60_000, 30 * dayMs).optional(),
      doc: 'Duration of the new auction for a lot that stays unpaid; not set: it is not listed again',
    },
  },
  [
    {
      reason: 'stripeKey needs paymentsUrl, such as https://api.stripe.com',
      holds: ({ paymentsUrl, stripeKey }) => stripeKey === undefined || paymentsUrl !== undefined,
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
      is: list(isServiceEntry, 'must be a service and its address, as orders=http://host:7200').default([]),
      doc: 'Addresses of the after-sale processes: orders=URL,payments=URL,distribution=URL,delivery=URL,reporting=URL',
    },
    afterSaleToken: {
      is: text()
        .regex(/^[!-~]{32,}$/, 'must be at least 32 characters, without spaces')
        .optional(),
      secret: true,
      doc: 'Token that servers and after-sale processes share',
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
