/**
 * Benchmark: orders are created while the payments service is down, and must all be delivered once it starts.
 *
 * The default of 100,000 orders is the fewest among which one lost order is 0.001%.
 */
import { createMetrics } from '../lib/runtime/metrics.ts'
import { consumerNames, directBus } from '../services/after-sale/index.ts'
import { parts, salesOf, untilDelivered, untilZero, withRig } from './order-rig.ts'
import type { BenchOptions } from './report.ts'

const { clock } = parts

export interface ServiceOutageFigures {
  readonly passed: boolean
  readonly orders: number
  readonly createdSeconds: number
  readonly catchUpSeconds: number
  readonly faults: readonly string[]
}

export function serviceOutage({ auctions: orders = 100_000 }: BenchOptions): Promise<ServiceOutageFigures> {
  return withRig(async (rig) => {
    const bus = directBus(consumerNames)
    const soldMs = clock.nowMs()
    const source = salesOf(orders, 1, () => soldMs)
    const running = await rig.start({
      source,
      bus,
      names: consumerNames.filter((name) => name !== 'payments'),
    })
    await untilZero('sales have no order', async () => orders - source.committed)
    const createdMs = clock.nowMs()

    await rig.start({ bus, names: ['payments'], metrics: createMetrics({ withProcess: false }) })
    await untilDelivered(running, source)
    const deliveredMs = clock.nowMs()

    const faults = await rig.audit(orders)
    return {
      passed: faults.length === 0,
      orders,
      createdSeconds: (createdMs - soldMs) / 1_000,
      catchUpSeconds: (deliveredMs - createdMs) / 1_000,
      faults,
    }
  })
}
