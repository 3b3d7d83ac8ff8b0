/**
 * The demo's market: two simulated traders who keep an order book for silver active.
 *
 * Order numbers start from the current time, so they keep increasing when the demo is restarted.
 */
import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/index.ts'
import { type Demo, refusable } from './bidders.ts'

const marketId = 'demo'
export const bookId = 'demo:silver'
const traders = ['demo-ines', 'demo-jonas'] as const
const tick = 5
const pauseMsMax = 1_500

export async function openMarket(operator: HouseHttp, runId: string): Promise<void> {
  const api = apiOf(operator)
  await refusable(api.createMarket({ body: { id: marketId, feesTo: 'house' } }))
  await refusable(api.createBook({ body: { id: bookId, base: 'SILVER', quote: 'EUR', tick } }))
  for (const subject of traders) {
    await refusable(api.configureAccount({ body: { marketId, subject } }))
    for (const [asset, amount] of [
      ['EUR', 100_000_000],
      ['SILVER', 100_000],
    ] as const) {
      const id = `${runId}-${subject}-${asset}`
      await refusable(api.moveFunds({ body: { id, marketId, subject, asset, amount, direction: 'deposit' } }))
    }
  }
  await refusable(api.changePhase({ id: bookId, body: { phase: 'continuous' } }))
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
          bookId,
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
