/**
 * Tells the operators that an interruption has moved closes by whole days, while they can still choose another time.
 *
 * Source: docs/internals/spec.md LONG3.
 */
import { sumBy } from 'es-toolkit'
import { iteratePages } from '../../lib/runtime/read-pages.ts'
import { postponedNoticeMs } from '../../protocol/auctions/recovery.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { formatTime } from '../../protocol/values/local-formats.ts'
import { type Cluster, type OwnersView, reads } from '../../state-cluster/index.ts'
import type { Findings } from './alarm-mail.ts'

const salesPerRead = 100

const words = {
  en: {
    subject: 'Closing times have moved after an interruption',
    gap: (from: string, until: string) => `Bidding was interrupted from ${from} until ${until}.`,
    unreachable:
      'The server was running, but no bidder reached it. Check your proxy and your network. Until a bidder arrives, other lots also move when they fall due.',
    lots: (count: number) =>
      `Lots that now close on a later day: ${count}. Bidding is open. The office shows the new closing times, and lets you choose an earlier close. Bidders get a message after 15 minutes, or as soon as you choose.`,
    singles: (count: number) =>
      `Single items that now close on a later day: ${count}. Their bidders get a message now.`,
    pickup: ({ collection, title }: Pickup) =>
      `The pickup of “${title}” does not move. Check it under “Edit details”: ${collection}`,
    open: 'Open the office',
  },
  es: {
    subject: 'Los cierres se han aplazado tras una interrupción',
    gap: (from: string, until: string) =>
      `Las pujas estuvieron interrumpidas desde el ${from} hasta el ${until}.`,
    unreachable:
      'El servidor funcionaba, pero no le llegó ningún postor. Revisa el proxy y la red. Hasta que llegue un postor, los demás lotes también se aplazan cuando les toque cerrar.',
    lots: (count: number) =>
      `Lotes que ahora cierran otro día: ${count}. Se puede pujar. En la oficina puedes ver las nuevas horas y adelantar el cierre. Los postores reciben un aviso a los 15 minutos, o en cuanto elijas.`,
    singles: (count: number) =>
      `Artículos sueltos que ahora cierran otro día: ${count}. Sus postores reciben un aviso ahora.`,
    pickup: ({ collection, title }: Pickup) =>
      `La recogida de «${title}» no cambia de fecha. Revísala en «Editar los datos»: ${collection}`,
    open: 'Abrir la oficina',
  },
}

interface Pickup {
  readonly title: string
  readonly collection: string
}

export class PostponedCloses {
  readonly #cluster: Pick<Cluster, 'groups' | 'read'>
  readonly #readSiteUrl: () => Promise<string | undefined>
  /** Finding them reads every sale, so it is done once for each interruption. */
  #pickups: { readonly untilMs: number; readonly list: readonly Pickup[] } | undefined

  constructor(cluster: Pick<Cluster, 'groups' | 'read'>, readSiteUrl: () => Promise<string | undefined>) {
    this.#cluster = cluster
    this.#readSiteUrl = readSiteUrl
  }

  /** Returns `undefined` unless closes have moved lately. All groups' `views` share one alarm. Rejects with `ClusterError`. */
  async find(views: readonly OwnersView[]): Promise<Findings | undefined> {
    const recent = views.flatMap(({ atMs, longInterruption: one }) =>
      one !== undefined && Math.abs(atMs - one.gap.untilMs) < postponedNoticeMs ? [one] : [],
    )
    if (recent.length === 0) return undefined

    const fromMs = Math.min(...recent.map(({ gap }) => gap.fromMs))
    const untilMs = Math.max(...recent.map(({ gap }) => gap.untilMs))
    const lots = sumBy(recent, (one) => one.lots)
    const singles = sumBy(recent, (one) => one.singles)
    const wasUnreachable = recent.some((one) => one.wasUnreachable)
    const isStillMoving = recent.some((one) => one.wasUnreachable && one.gap.untilMs === untilMs)

    if (this.#pickups?.untilMs !== untilMs) this.#pickups = { untilMs, list: await this.#readPickups(fromMs) }
    const pickups = this.#pickups.list
    const { settings } = await this.#cluster.read(reads.house, { groupId: 0 as GroupId })
    const url = `${await this.#readSiteUrl()}/#/office`

    return {
      // While no bidder comes, each single item moves when it falls due. Only another sale is worth another mail.
      present: [isStillMoving ? `unreachable moves ${fromMs} ${lots}` : `interruption ${untilMs}`],
      writeAlarm(_, language) {
        const own = words[language]
        const format = (atMs: number): string => formatTime(atMs, settings.timeZone ?? 'UTC', language)
        const blocks = [
          own.gap(format(fromMs), format(untilMs)),
          ...(wasUnreachable ? [own.unreachable] : []),
          ...(lots > 0 ? [own.lots(lots)] : []),
          ...(singles > 0 ? [own.singles(singles)] : []),
          ...pickups.map(own.pickup),
          { button: own.open, url },
        ]
        return { subject: own.subject, blocks }
      },
    }
  }

  /** The pickups of the sales that have moved since `sinceMs`. A pickup is free text, so only staff can tell if it is too early. */
  async #readPickups(sinceMs: number): Promise<Pickup[]> {
    const pickups: Pickup[] = []
    for (const groupId of this.#cluster.groups) {
      const pages = iteratePages((after?: string) =>
        this.#cluster.read(reads.sales, {
          groupId,
          limit: salesPerRead,
          ...(after !== undefined && { after }),
        }),
      )
      for await (const { sales } of pages)
        for (const { postponed, terms } of sales)
          if (postponed !== undefined && postponed.gap.untilMs >= sinceMs && terms.collection !== undefined)
            pickups.push({ title: terms.title, collection: terms.collection })
    }
    return pickups
  }
}
