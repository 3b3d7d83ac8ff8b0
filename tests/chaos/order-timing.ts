/**
 * Measures two latencies of a server with `--after-sale`: its first order, and its API while a provider hangs.
 *
 * The baseline for the API is a second, healthy server that gets the same requests at the same time, so that other
 * load on the machine affects both equally. Source: docs/internals/spec.md AFTER14, AFTER17.
 */
import { chmodSync } from 'node:fs'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import { Random } from '../../lib/runtime/random.ts'
import { houseHttp } from '../support/bidder.ts'
import { openChromium } from '../support/browser.ts'
import { type House, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { Door } from './door.ts'
import { type Drill, type DrillOptions, openLimits } from './drill.ts'

const terms = { title: 'A clock', openingBid: 100, buyNow: 500, durationMs: 3_600_000 }

export interface Shop {
  readonly url: string
  readonly seller: HouseHttp
  readonly buyer: HouseHttp
  readonly buyerToken: string
}

async function withShop<Result>(
  env: NodeJS.ProcessEnv,
  use: (shop: Shop) => Promise<Result>,
): Promise<Result> {
  const dataDir = temporaryFolder()
  // PostgreSQL may run as another user.
  chmodSync(dataDir, 0o755)
  let house: House | undefined
  try {
    house = await startHouse({
      dataDir,
      args: ['--after-sale'],
      env: { MARTILLO_PROVIDERS: 'simulated', ...env },
    })
    const { url } = house
    const seller = houseHttp(url, house.operatorToken())
    const { token } = await seller.registerBuyer({ name: 'Ada', interests: [] })
    return await use({ url, seller, buyer: houseHttp(url, token), buyerToken: token })
  } finally {
    await house?.stop()
    removeFolder(dataDir)
  }
}

export async function sellLot({ buyer, seller }: Shop): Promise<void> {
  const { id } = await seller.createAuction(terms)
  await apiOf(buyer).buyNow({ id })
}

async function timeFirstOrder({ buyer, buyerToken: token, seller, url }: Shop): Promise<number> {
  const browser = await openChromium()
  try {
    const { id } = await seller.createAuction(terms)
    const page = await browser.newPage()
    const identity = JSON.stringify({ token, name: 'Ada' })
    await page.addInitScript(`localStorage.setItem('martillo.identity', ${JSON.stringify(identity)})`)
    await page.goto(`${url}/#/auction/${id}`)
    await page.getByRole('button', { name: /Buy now/ }).waitFor()
    const soldMs = performance.now()
    await apiOf(buyer).buyNow({ id })
    await page.getByText('Paid, packed and delivered.').waitFor()
    return Math.round(performance.now() - soldMs)
  } finally {
    await browser.close()
  }
}

export const firstOrder: Drill = {
  name: 'first-order',
  description: 'a new server shows a sold lot as delivered, in Chromium, within 5 s',
  async run({ seed }) {
    const deliveredMs = await withShop({}, timeFirstOrder)
    const missed = deliveredMs > 5_000 ? [`delivered after ${deliveredMs} ms, not within 5000`] : []
    return {
      drill: 'first-order',
      passed: missed.length === 0,
      seed,
      counts: { deliveredMs },
      missed,
      findings: [],
    }
  },
}

/** Sends both servers the same reads, and 1,000 sales per minute. Resolves with the p99 latency of each, in microseconds. */
async function compare(shops: readonly Shop[], forMs: number, { seed, signal }: DrillOptions) {
  const random = new Random(seed)
  const sides = shops.map((shop) => ({ shop, ms: [] as number[] }))
  const beganMs = performance.now()
  for (let sold = 0; performance.now() < beganMs + forMs && !signal.aborted;) {
    const isSale = sold * 60 <= performance.now() - beganMs
    if (isSale) sold++
    for (const { ms, shop } of random.chance(0.5) ? sides : sides.toReversed()) {
      const timed = async <Answer>(call: () => Promise<Answer>): Promise<Answer> => {
        const fromMs = performance.now()
        const answer = await call()
        ms.push(performance.now() - fromMs)
        return answer
      }
      await timed(() => shop.buyer.saleOrders({ limit: 1 }))
      if (!isSale) continue
      const { id } = await timed(() => shop.seller.createAuction(terms))
      await timed(() => apiOf(shop.buyer).buyNow({ id }))
    }
  }
  const p99s = sides.map(({ ms }) =>
    Math.round(1_000 * (ms.sort((a, b) => a - b)[Math.floor(ms.length * 0.99)] ?? 0)),
  )
  return {
    requests: sides[0]?.ms.length ?? 0,
    healthyP99Micros: p99s[0] ?? 0,
    hangingP99Micros: p99s[1] ?? 0,
  }
}

export async function withProvider<Result>(
  use: (shop: Shop, provider: Door) => Promise<Result>,
): Promise<Result> {
  const provider = await Door.open(
    (request, response) => void request.resume().on('end', () => response.end('{}')),
  )
  try {
    return await withShop({ ...openLimits, MARTILLO_PAYMENTS_URL: provider.url }, (shop) =>
      use(shop, provider),
    )
  } finally {
    provider.close()
  }
}

export const providerHang: Drill = {
  name: 'provider-hang',
  description:
    'the payment provider hangs for a minute: p99 of the API stays within 1.1 times that of a healthy server',
  run: (options) =>
    withProvider((healthy) =>
      withProvider(async (shop, provider) => {
        const undelivered = async (): Promise<number> =>
          (await shop.buyer.saleOrders({ limit: 1_000 })).orders.filter(({ state }) => state !== 'delivered')
            .length
        await compare([healthy, shop], 3_000, options)
        provider.mode = 'silent'
        const counts = {
          ...(await compare([healthy, shop], 60_000, options)),
          ordersHeldUp: await undelivered(),
        }
        provider.mode = 'well'
        await until(
          'the orders that were held up are delivered',
          async () => (await undelivered()) === 0,
          300_000,
        )
        const missed = [
          ...(counts.hangingP99Micros > 1.1 * counts.healthyP99Micros ? ['p99 grew by more than 10 %'] : []),
          ...(counts.ordersHeldUp < 100 ? ['the provider held up too few orders'] : []),
        ]
        return {
          drill: 'provider-hang',
          passed: missed.length === 0,
          seed: options.seed,
          counts,
          missed,
          findings: [],
        }
      }),
    ),
}
