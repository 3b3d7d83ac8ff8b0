/** Chooses who takes payments, packs and delivers, and describes that choice for the start banner and `doctor`. */
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { ConfigOf } from '../../lib/runtime/config.ts'
import type { OrderProvider } from '../../protocol/office/after-sale.ts'
import type { afterSaleSection } from './after-sale-settings.ts'

type Config = ConfigOf<typeof afterSaleSection.settings>

const stepNames = { payments: 'payment', distribution: 'packing', delivery: 'delivery' } as const
export type Providers = Readonly<Record<keyof typeof stepNames, OrderProvider>>

/** Whether the orders of real lots are simulated. Only the operator's settings can ask for that. */
export function wantsSimulation({ providers, providersDatabaseUrl }: Config): boolean {
  return providers === undefined ? providersDatabaseUrl !== undefined : providers === 'simulated'
}

export function chooseProviders(config: Config): Providers {
  const choose = (url: string | undefined): OrderProvider => {
    if (url !== undefined) return 'http'
    return wantsSimulation(config) ? 'simulated' : 'staff'
  }
  return {
    payments: config.stripeKey === undefined ? choose(config.paymentsUrl) : 'stripe',
    distribution: choose(config.distributionUrl),
    delivery: choose(config.deliveryUrl),
  }
}

const isSimulated = (providers: Providers): boolean => Object.values(providers).includes('simulated')

const phrases: Readonly<Record<OrderProvider, string>> = {
  stripe: 'by Stripe',
  http: 'by your provider',
  staff: 'marked by staff',
  simulated: 'simulated, not real (MARTILLO_PROVIDERS=manual ends the simulation)',
}

/** For example: "payment by Stripe; packing and delivery marked by staff". */
export function describeProviders(providers: Providers): string {
  const services = Object.keys(stepNames) as (keyof Providers)[]
  const list = new Intl.ListFormat('en-GB')
  return Object.entries(phrases)
    .flatMap(([provider, phrase]) => {
      const steps = services.filter((name) => providers[name] === provider).map((name) => stepNames[name])
      return steps.length === 0 ? [] : `${list.format(steps)} ${phrase}`
    })
    .join('; ')
}

const pathIn = (dataDir: string): string => join(dataDir, 'after-sale', 'providers.json')

/** Only `doctor` reads this file, because it cannot ask a database that is not running. */
export async function saveProviders(dataDir: string, providers: Providers): Promise<void> {
  const path = pathIn(dataDir)
  // Backups expect PostgreSQL in this folder, so it is never created here.
  if (existsSync(dirname(path))) await writeFile(path, `${JSON.stringify(providers)}\n`)
}

/** The providers of the last start. Undefined if the file is missing or damaged. */
async function readSavedProviders(dataDir: string): Promise<Providers | undefined> {
  try {
    return { ...JSON.parse(await readFile(pathIn(dataDir), 'utf8')) } as Providers
  } catch {
    return undefined
  }
}

/** For `doctor`. Undefined if neither the settings nor the data folder have anything to do with orders. */
export async function examineProviders(
  config: Config,
  dataDir: string,
): Promise<{ readonly state: 'well' | 'warning'; readonly text: string } | undefined> {
  const hasOrders = existsSync(dirname(pathIn(dataDir)))
  if (!config.afterSale && !hasOrders && !wantsSimulation(config)) return undefined
  const saved = await readSavedProviders(dataDir)
  const providers = chooseProviders(config)
  // The server may have been started with other settings than `doctor`.
  const differs = saved !== undefined && describeProviders(saved) !== describeProviders(providers)
  const isOpen = !config.afterSale && (config.providers ?? config.providersDatabaseUrl) === undefined
  const shown = differs && isOpen ? saved : providers
  const when = shown === saved ? 'at the last start: ' : ''
  return { state: isSimulated(shown) ? 'warning' : 'well', text: `${when}${describeProviders(shown)}` }
}
