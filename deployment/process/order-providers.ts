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

/** Undefined if the settings leave it open. A data folder that has simulated orders then goes on simulating. */
export function wantsSimulation({ providers, providersDatabaseUrl }: Config): boolean | undefined {
  if (providers !== undefined) return providers === 'simulated'
  return providersDatabaseUrl === undefined ? undefined : true
}

export function chooseProviders(config: Config, simulates = wantsSimulation(config)): Providers {
  const choose = (url: string | undefined): OrderProvider => {
    if (url !== undefined) return 'http'
    return simulates === true ? 'simulated' : 'staff'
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
  const wanted = wantsSimulation(config)
  if (!config.afterSale && !hasOrders && wanted !== true) return undefined
  const saved = await readSavedProviders(dataDir)
  // A folder without the file was restored, or written by a release that always simulated.
  const providers = chooseProviders(config, wanted ?? (saved === undefined ? hasOrders : isSimulated(saved)))
  // The server may have been started with other settings than `doctor`.
  const differs = saved !== undefined && describeProviders(saved) !== describeProviders(providers)
  const shown = differs && wanted === undefined && !config.afterSale ? saved : providers
  const when = shown === saved ? 'at the last start: ' : ''
  return { state: isSimulated(shown) ? 'warning' : 'well', text: `${when}${describeProviders(shown)}` }
}
