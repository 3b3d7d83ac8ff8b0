/** Wires the server's checks to the operators' mail. */
import { AlarmMail, type AlarmParts } from '../../deployment/alarms/alarm-mail.ts'
import { PostponedCloses } from '../../deployment/alarms/postponed-closes.ts'
import {
  type Check,
  type ReadinessAlarmParts,
  ReadinessAlarms,
} from '../../deployment/alarms/readiness-alarms.ts'
import { checkStuckWork } from '../../deployment/alarms/stuck-work.ts'
import { openToldFile } from '../../deployment/alarms/told-file.ts'
import { findUnreachableSales } from '../../deployment/alarms/unreachable-sales.ts'
import { deadlines } from '../../deployment/process/settings.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { Readiness } from '../../protocol/operating/readiness.ts'
import { type Cluster, ClusterError, reads } from '../../state-cluster/index.ts'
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
  const mailParts: Omit<AlarmParts, 'afterMs'> = {
    cluster,
    clock,
    told: shared?.told ?? told,
    findMailer: () => (shared?.isSender() === false ? undefined : findMailer()),
    onFailure: (check, reason) => logger.warn('alarm_mail_failed', { check, reason }),
  }
  const postponedMail = new AlarmMail({ ...mailParts, afterMs: postponedCheckMs / 2 })
  const unreachableMail = new AlarmMail({ ...mailParts, afterMs: 0 })

  let siteUrl: string | undefined
  async function readSiteUrl(): Promise<string | undefined> {
    siteUrl ??= (await parts.checkReadiness()).checks.find(({ name }) => name === 'address')?.detail
    return siteUrl
  }

  const postponedCloses = new PostponedCloses(cluster, readSiteUrl)
  await startChecking('closing alarms', postponedCheckMs, async (stopping) => {
    if (findMailer() === undefined) return
    const views = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.owners, { groupId })))

    const unreachable = await findUnreachableSales(cluster, views, readSiteUrl)
    if (unreachable !== undefined) await unreachableMail.report(unreachable, stopping)
    const postponed = await postponedCloses.find(views)
    if (postponed !== undefined) await postponedMail.report(postponed, stopping)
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
