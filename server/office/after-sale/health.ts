/**
 * Publishes the health of the after-sale services as metrics, for deployments whose alarms come from Prometheus.
 *
 * Servers do this because a dead service has no metrics of its own.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { Loop } from '../../../lib/runtime/loop.ts'
import type { Metrics } from '../../../lib/runtime/metrics.ts'
import { type OrderServiceHealth, orderServiceNames } from '../../../protocol/operating/readiness.ts'
import type { Job } from '../../engine/feature.ts'

export interface OrderHealthSource {
  health(): Promise<readonly OrderServiceHealth[]>
}

interface OrderWatchContext {
  readonly orderDesk?: () => OrderHealthSource | undefined
  readonly drill?: { readonly isOn: boolean } | undefined
  readonly clock: Clock
  readonly logger: Logger
  readonly registry: Metrics
}

const checkGapMs = 15_000

/** Returns the function that sets the gauges of one service. */
export function measureOrderServices(metrics: Metrics): (health: OrderServiceHealth) => void {
  const labels = { service: orderServiceNames }
  const down = metrics.gauge({
    name: 'martillo_after_sale_down_ratio',
    help: '1 while an after-sale service does not respond to this server, or cannot use its database.',
    labels,
  })
  const parkedOrders = metrics.gauge({
    name: 'martillo_after_sale_parked_orders',
    help: 'Orders that are parked now, and wait for an operator.',
    labels,
  })

  return ({ parked, problem, service }) => {
    down.set(Number(problem !== undefined), { service })
    if (parked !== undefined) parkedOrders.set(parked, { service })
  }
}

export function watchOrderServices({ clock, drill, logger, orderDesk, registry }: OrderWatchContext): Job[] {
  if (orderDesk === undefined) return []
  const record = measureOrderServices(registry)

  async function turn(): Promise<boolean> {
    // The services do not run in drill mode.
    const desk = drill?.isOn ? undefined : orderDesk?.()
    for (const health of (await desk?.health()) ?? []) record(health)
    return false
  }
  const onFault = (error: unknown): void => logger.warn('after_sale_waits', { part: 'health', error })

  let loop: Loop | undefined
  const job: Job = {
    start() {
      loop = new Loop({ clock, random: Math.random, idleMs: checkGapMs, turn, onFault })
    },
    stop: () => loop?.stop(),
  }
  return [job]
}
