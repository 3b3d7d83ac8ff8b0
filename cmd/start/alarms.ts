/** Wires the server's checks to the operators' mail. */
import {
  type Check,
  type ReadinessAlarmParts,
  ReadinessAlarms,
} from '../../deployment/alarms/readiness-alarms.ts'
import { checkStuckWork } from '../../deployment/alarms/stuck-work.ts'
import { openToldFile } from '../../deployment/alarms/told-file.ts'
import { deadlines } from '../../deployment/process/settings.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { Readiness } from '../../protocol/operating/readiness.ts'
import { type Cluster, ClusterError } from '../../state-cluster/index.ts'
import type { Options } from './settings.ts'

/** A fault is checked about this many times before it is reported. */
const checksPerAlarm = 10
const checkGapMsMin = 1_000

interface AlarmSources extends Pick<ReadinessAlarmParts, 'findMailer' | 'shared'> {
  readonly cluster: Cluster
  checkReadiness(): Promise<Readiness>
}

export async function startAlarms(
  start: StartService,
  { clock, config, logger }: Options,
  parts: AlarmSources,
): Promise<void> {
  const afterMs = config.member.memberDownMailMs
  if (afterMs === 0) return

  async function readChecks(): Promise<Check[]> {
    const { auctionTime, checks } = await parts.checkReadiness()
    return [...checks, ...(await checkStuckWork(parts.cluster, auctionTime))]
  }

  const told = await openToldFile(config.server.dataDir)
  const alarms = new ReadinessAlarms({ ...parts, readChecks, afterMs, told, clock, logger })
  const stopping = new AbortController()
  const idleMs = Math.max(checkGapMsMin, Math.round(afterMs / checksPerAlarm))
  async function turn(): Promise<boolean> {
    await alarms.check(stopping.signal)
    return false
  }
  function onFault(error: unknown): void {
    if (!(error instanceof ClusterError)) logger.warn('alarm_check_failed', { error })
  }

  await start({
    ...deadlines,
    name: 'alarms',
    start: async () => new Loop({ clock, random: Math.random, idleMs, turn, onFault }),
    stop(loop) {
      stopping.abort()
      return loop.stop()
    },
  })
}
