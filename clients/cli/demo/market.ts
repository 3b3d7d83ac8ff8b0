/**
 * The demo's market: two simulated traders who keep an order book for silver active, and accounts for visitors.
 *
 * Order numbers start from the current time, so they keep increasing when the demo is restarted.
 */
import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { demoBookId } from '../../../protocol/sales/demo.ts'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/index.ts'
import { type Demo, isPerson, refusable } from './bidders.ts'

const marketId = 'demo'
const traders = ['demo-ines', 'demo-jonas'] as const
const tick = 5
const pauseMsMax = 1_500
const visitorPollMs = 500

/** In minor units. */
type Funds = Readonly<Record<'EUR' | 'SILVER', number>>
const traderFunds: Funds = { EUR: 100_000_000, SILVER: 100_000 }
const visitorFunds: Funds = { EUR: 1_000_000, SILVER: 100 }

/** A deposit counts once for each `depositId`. Resolves with false if the server refused a step. */
async function openAccount(
  operator: HouseHttp,
  subject: string,
  funds: Funds,
  depositId: string,
): Promise<boolean> {
  const api = apiOf(operator)
  const results = [await refusable(api.configureAccount({ body: { marketId, subject } }))]
  for (const [asset, amount] of Object.entries(funds)) {
    const deposit = { id: `${depositId}-${asset}`, marketId, subject, asset, amount }
    results.push(await refusable(api.moveFunds({ body: { ...deposit, direction: 'deposit' } })))
  }
  return !results.includes(undefined)
}

export async function openMarket(operator: HouseHttp, runId: string): Promise<void> {
  const api = apiOf(operator)
  await refusable(api.createMarket({ body: { id: marketId, feesTo: 'house' } }))
  await refusable(api.createBook({ body: { id: demoBookId, base: 'SILVER', quote: 'EUR', tick } }))
  for (const subject of traders) await openAccount(operator, subject, traderFunds, `${runId}-${subject}`)
  await refusable(api.changePhase({ id: demoBookId, body: { phase: 'continuous' } }))
}

/** Gives everybody who registers an account with play money, once. Call it only for a deployment that is a demo. */
export async function fundVisitors(operator: HouseHttp, signal: AbortSignal): Promise<void> {
  const funded = new Set<string>()
  while (!signal.aborted) {
    const pages = iteratePages((after?: string) =>
      refusable(apiOf(operator).listPeople({ query: after === undefined ? {} : { after } })),
    )
    for await (const page of pages)
      for (const { id } of page?.people ?? []) {
        if (!isPerson(id) || funded.has(id)) continue
        if (await openAccount(operator, id, visitorFunds, `welcome-${id}`)) funded.add(id)
      }
    await sleep(systemClock, visitorPollMs, signal)
  }
}

/** Trades until the demo is over. */
export async function trade({ as, random, signal }: Demo): Promise<void> {
  const room = await Promise.all(traders.map((name) => as(name, ['bidder'])))
  let number = Date.now()
  let middle = 2_500
  while (!signal.aborted) {
    middle = Math.max(500, middle + (random.below(5) - 2) * tick)
    const isBuyer = random.below(2) === 0
    // Most orders are priced to rest in the book, and some to trade immediately.
    const away = (random.below(8) - 2) * tick
    number += 1
    await refusable(
      apiOf(random.pick(room)).placeOrder({
        body: {
          bookId: demoBookId,
          number,
          side: isBuyer ? 'buy' : 'sell',
          price: isBuyer ? middle - away : middle + away,
          quantity: 1 + random.below(20),
        },
      }),
    )
    await sleep(systemClock, 200 + random.below(pauseMsMax), signal)
  }
}
