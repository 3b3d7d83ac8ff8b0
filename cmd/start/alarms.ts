/** Wires the server's checks to the operators' mail. */
import { AlarmMail } from '../../deployment/alarms/alarm-mail.ts'
import { findPostponedCloses } from '../../deployment/alarms/postponed-closes.ts'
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
/** Moved closes are reported at their second check, by when every group has moved its own. */
const postponedCheckMs = 3_000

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
  const idleMs = Math.max(checkGapMsMin, Math.round(afterMs / checksPerAlarm))
  await startChecking('alarms', idleMs, (stopping) => alarms.check(stopping))

  const { cluster, findMailer, shared } = parts
  const postponedMail = new AlarmMail({
    cluster,
    clock,
    afterMs: postponedCheckMs / 2,
    told: shared?.told ?? told,
    findMailer: () => (shared?.isSender() === false ? undefined : findMailer()),
    onFailure: (check, reason) => logger.warn('alarm_mail_failed', { check, reason }),
  })
  let siteUrl: string | undefined
  async function readSiteUrl(): Promise<string | undefined> {
    siteUrl ??= (await parts.checkReadiness()).checks.find(({ name }) => name === 'address')?.detail
    return siteUrl
  }
  await startChecking('closing alarms', postponedCheckMs, async (stopping) => {
    const findings = findMailer() && (await findPostponedCloses(cluster, readSiteUrl))
    if (findings !== undefined) await postponedMail.report(findings, stopping)
  })

  async function startChecking(
    name: string,
    everyMs: number,
    check: (stopping: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const stopping = new AbortController()
    async function turn(): Promise<boolean> {
      await check(stopping.signal)
      return false
    }
    function onFault(error: unknown): void {
      if (!(error instanceof ClusterError)) logger.warn('alarm_check_failed', { error })
    }

    await start({
      ...deadlines,
      name,
      start: async () => new Loop({ clock, random: Math.random, idleMs: everyMs, turn, onFault }),
      stop(loop) {
        stopping.abort()
        return loop.stop()
      },
    })
  }
}
