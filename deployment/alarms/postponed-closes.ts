/**
 * Tells the operators that an interruption has moved closes by whole days, while they can still choose another time.
 *
 * Source: docs/internals/spec.md LONG3.
 */
import { sumBy } from 'es-toolkit'
import { postponedNoticeMs } from '../../protocol/auctions/recovery.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { formatTime } from '../../protocol/values/local-formats.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'
import type { Findings } from './alarm-mail.ts'

const words = {
  en: {
    subject: 'Closing times have moved after an interruption',
    gap: (from: string, until: string) => `Bidding was interrupted from ${from} until ${until}.`,
    lots: (count: number) =>
      `Lots that now close on a later day, at the same time: ${count}. Bidding is open. You can choose an earlier close in the office. Bidders get a message after 15 minutes, or as soon as you choose.`,
    singles: (count: number) =>
      `Single items that now close on a later day: ${count}. Their bidders get a message now.`,
    open: 'Open the office',
  },
  es: {
    subject: 'Los cierres se han aplazado tras una interrupción',
    gap: (from: string, until: string) =>
      `Las pujas estuvieron interrumpidas desde el ${from} hasta el ${until}.`,
    lots: (count: number) =>
      `Lotes que ahora cierran otro día, a la misma hora: ${count}. Se puede pujar. Puedes adelantar el cierre en la oficina. Los postores reciben un aviso a los 15 minutos, o en cuanto elijas.`,
    singles: (count: number) =>
      `Artículos sueltos que ahora cierran otro día: ${count}. Sus postores reciben un aviso ahora.`,
    open: 'Abrir la oficina',
  },
}

/** Returns `undefined` unless closes have moved lately. All groups share one alarm. Rejects with `ClusterError`. */
export async function findPostponedCloses(
  cluster: Pick<Cluster, 'groups' | 'read'>,
  readSiteUrl: () => Promise<string | undefined>,
): Promise<Findings | undefined> {
  const views = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.owners, { groupId })))
  const recent = views.flatMap(({ atMs, longInterruption: one }) =>
    one !== undefined && Math.abs(atMs - one.gap.untilMs) < postponedNoticeMs ? [one] : [],
  )
  if (recent.length === 0) return undefined

  const fromMs = Math.min(...recent.map(({ gap }) => gap.fromMs))
  const untilMs = Math.max(...recent.map(({ gap }) => gap.untilMs))
  const lots = sumBy(recent, (one) => one.lots)
  const singles = sumBy(recent, (one) => one.singles)
  const { settings } = await cluster.read(reads.house, { groupId: 0 as GroupId })
  const url = `${await readSiteUrl()}/#/office`

  return {
    present: [`interruption ${untilMs}`],
    writeAlarm(_, language) {
      const own = words[language]
      const format = (atMs: number): string => formatTime(atMs, settings.timeZone ?? 'UTC', language)
      const counts = [...(lots > 0 ? [own.lots(lots)] : []), ...(singles > 0 ? [own.singles(singles)] : [])]
      return {
        subject: own.subject,
        blocks: [own.gap(format(fromMs), format(untilMs)), ...counts, { button: own.open, url }],
      }
    },
  }
}
