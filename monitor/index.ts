/**
 * The monitor's entry point: starts a monitor, or a server's heartbeats.
 *
 * Servers can connect once `startMonitor` resolves, and nothing runs any more once `stop` resolves.
 *
 * Source: docs/internals/design.md, "Owners, the monitor, and fencing".
 */
import type { Logger } from '../lib/runtime/logger.ts'
import type { Address, Listen } from '../lib/wire/stream.ts'
import { scaleTimeout, type Timing } from '../lib/wire/timing.ts'
import type { Cluster } from '../state-cluster/index.ts'
import { Detector, detectorLimits, tickMs } from './detector.ts'
import { openListener } from './listener.ts'
import { Monitor, type MonitorContext, type MonitorStatus } from './monitor.ts'

export { type Heartbeats, type HeartbeatsOptions, startHeartbeats } from './heartbeats.ts'
export type { MonitorStatus, Reassignment } from './monitor.ts'
export { monitorLines, monitorPage } from './page.ts'

/** The state machine refuses a longer lease. */
const longestLeaseMs = 60_000

export interface MonitorOptions {
  readonly cluster: Pick<Cluster, 'groups' | 'propose' | 'read' | 'status'>
  readonly timing: Timing
  readonly logger: Logger
  readonly listen: Listen
  /** Where servers connect. */
  readonly address: Address
  /** Identifies this run of the process. */
  readonly monitorId: string
  /** The monitor's permanent name. Servers check it against the monitor's certificate. */
  readonly name: string
  /** A standby takes over when the active monitor has not renewed its lease for this long. */
  readonly leaseMs: number
  /**
   * A connected server that is silent for this long counts as dead. Rounded up to whole ticks. Default 350.
   */
  readonly silenceMs?: number
  readonly reassigned?: MonitorContext['reassigned']
  readonly failedOver?: MonitorContext['failedOver']
  readonly fault: (error: unknown, where: string) => void
}

export interface RunningMonitor {
  /** Where servers connect, with the port that was actually bound. */
  readonly address: Address
  status(): MonitorStatus
  stop(): Promise<void>
}

/** Rejects with `TransportError` when the address cannot be listened on. */
export async function startMonitor(options: MonitorOptions): Promise<RunningMonitor> {
  const { cluster, timing, logger, listen, monitorId, reassigned, failedOver, fault } = options
  const silenceMs = scaleTimeout(timing, options.silenceMs ?? detectorLimits.silentTicksMax * tickMs)
  const leaseMs = Math.min(scaleTimeout(timing, options.leaseMs), longestLeaseMs)
  const { clock, timeoutScale = 1 } = timing

  const detector = new Detector({ ...detectorLimits, silentTicksMax: Math.ceil(silenceMs / tickMs) })
  const monitor = new Monitor({
    cluster,
    clock,
    logger,
    detector,
    monitorId,
    leaseMs,
    timeoutScale,
    fault,
    reassigned,
    failedOver,
  })

  // The port opens first, so that a monitor that cannot listen never takes the lease.
  const listener = await openListener({
    detector,
    timing,
    logger,
    listen,
    address: options.address,
    instance: monitorId,
    name: options.name,
    changed: () => monitor.look(),
  })
  monitor.start()

  return {
    address: listener.address,
    status: () => monitor.status(),
    async stop() {
      await monitor.stop()
      await listener.close()
    },
  }
}
