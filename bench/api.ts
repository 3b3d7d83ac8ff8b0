/**
 * Benchmark: 1,000 API calls in sequence and 100 in parallel, with a working payment provider and with one that hangs.
 * Needs a build.
 *
 * Each call lists a buyer's orders. It passes only if every call succeeds, and the hanging provider held up its orders.
 */
import { type Shop, sellLot, withProvider } from '../tests/chaos/order-timing.ts'
import { until } from '../tests/support/processes.ts'
import { type Spread, spreadOf } from './report.ts'

const inSequence = 1_000
const inParallel = 100
/** More than the 50 concurrent calls that a provider gets. */
const ordersPerPhase = 60

interface Calls {
  readonly sequence: Spread
  readonly parallel: Spread
  readonly failed: number
}

export interface ApiFigures {
  readonly passed: boolean
  readonly inSequence: number
  readonly inParallel: number
  readonly working: Calls
  readonly hanging: Calls
  readonly ordersHeldUp: number
}

export function api(): Promise<ApiFigures> {
  return withProvider(async (shop, provider) => {
    await sellLots(shop)
    await until(
      'the orders are delivered',
      async () => (await countOrders(shop)).delivered === ordersPerPhase,
    )
    // The first pass only warms up the code and opens the connections.
    await timeCalls(shop)
    const working = await timeCalls(shop)

    provider.mode = 'silent'
    await sellLots(shop)
    await until('the orders exist', async () => (await countOrders(shop)).all === 2 * ordersPerPhase)
    const hanging = await timeCalls(shop)

    const { all, delivered } = await countOrders(shop)
    const ordersHeldUp = all - delivered
    const passed = working.failed + hanging.failed === 0 && ordersHeldUp === ordersPerPhase
    return { passed, inSequence, inParallel, working, hanging, ordersHeldUp }
  })
}

async function sellLots(shop: Shop): Promise<void> {
  for (let sold = 0; sold < ordersPerPhase; sold++) await sellLot(shop)
}

async function countOrders({ buyer }: Shop): Promise<{ all: number; delivered: number }> {
  const { orders } = await buyer.saleOrders({ limit: 2 * ordersPerPhase })
  return { all: orders.length, delivered: orders.filter(({ state }) => state === 'delivered').length }
}

async function timeCalls({ buyer }: Shop): Promise<Calls> {
  let failed = 0
  const timeCall = async (): Promise<number> => {
    const beganMs = performance.now()
    await buyer.saleOrders({ limit: 1 }).catch(() => failed++)
    return performance.now() - beganMs
  }

  const sequenceMs: number[] = []
  while (sequenceMs.length < inSequence) sequenceMs.push(await timeCall())
  const parallelMs = await Promise.all(Array.from({ length: inParallel }, timeCall))
  return { sequence: spreadOf(sequenceMs), parallel: spreadOf(parallelMs), failed }
}
