/** The lease and the metrics of a monitor, whether it runs as a role or in a member. */
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { MonitorStatus, startMonitor } from '../../monitor/index.ts'

export const monitorLeaseMsDefault = 1_200

export function countReassignments(metrics: Metrics): Parameters<typeof startMonitor>[0]['reassigned'] {
  const reassignments = metrics.counter({
    name: 'martillo_monitor_reassignments_total',
    help: 'Servers whose auctions were reassigned.',
    labels: { reason: ['closed', 'silent', 'no_pulse', 'left_behind'] },
  })
  const moved = metrics.counter({
    name: 'martillo_monitor_moved_auctions_total',
    help: 'Auctions that were reassigned.',
  })
  const seconds = metrics.histogram({
    name: 'martillo_monitor_hand_over_seconds',
    help: 'Time from declaring a server dead until all its auctions were reassigned.',
  })
  return ({ reason, auctions, tookMs }) => {
    reassignments.add(1, { reason })
    moved.add(auctions)
    seconds.observe(tookMs / 1000)
  }
}

export function measureMonitor(metrics: Metrics, status: () => MonitorStatus): void {
  metrics.gauge({
    name: 'martillo_monitor_acting_ratio',
    help: '1 while this monitor holds the lease of every group.',
    read: () => +status().isActing,
  })
  metrics.gauge({
    name: 'martillo_monitor_up_items',
    help: 'Servers that send heartbeats to this monitor.',
    read: () => status().watched.filter(({ state }) => state === 'up').length,
  })
}
