/**
 * Tells the operators that a sale is waiting because nobody reaches a server, while they can still fix the way or pause the sale.
 *
 * Source: docs/internals/spec.md FAIR21.
 */
import { longInterruptionMs } from '../../protocol/auctions/recovery.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { formatTime } from '../../protocol/values/local-formats.ts'
import { type Cluster, type OwnersView, reads, type SaleView } from '../../state-cluster/index.ts'
import type { Findings } from './alarm-mail.ts'

const words = {
  en: {
    subject: (title: string) => `Bidders cannot reach “${title}”`,
    loss: (title: string, since: string) =>
      `The bidders of “${title}” lost their connections on ${since}, and no bidder has reached the server since. Check your proxy, your network and the site’s address.`,
    wait: (until: string) =>
      `The lots stay open, and close as usual once a bidder arrives. If nobody has come by ${until}, timed lots move to a later day. Dutch and practice lots close then.`,
    open: 'Open the sale',
  },
  es: {
    subject: (title: string) => `Los postores no pueden acceder a «${title}»`,
    loss: (title: string, since: string) =>
      `Los postores de «${title}» perdieron la conexión el ${since}, y desde entonces ningún postor ha llegado al servidor. Revisa el proxy, la red y la dirección del sitio.`,
    wait: (until: string) =>
      `Los lotes siguen abiertos, y cierran como siempre en cuanto llegue un postor. Si nadie llega antes del ${until}, los lotes con hora de cierre pasan a otro día. Los de subasta holandesa y los de práctica cierran entonces.`,
    open: 'Abrir el remate',
  },
}

/** Has one problem for each sale that waits. `views` are those of all groups. Rejects with `ClusterError`. */
export async function findUnreachableSales(
  cluster: Pick<Cluster, 'read'>,
  views: readonly OwnersView[],
  readSiteUrl: () => Promise<string | undefined>,
): Promise<Findings | undefined> {
  const waits = new Map<string, { readonly sale: SaleView; readonly sinceMs: number }>()
  for (const { saleId, sinceMs } of views.flatMap(({ unreachableSales = [] }) => unreachableSales)) {
    const sale = await cluster.read(reads.sale, { saleId })
    if (sale !== undefined) waits.set(`unreachable ${saleId} ${sinceMs}`, { sale, sinceMs })
  }
  if (waits.size === 0) return undefined

  const { settings } = await cluster.read(reads.house, { groupId: 0 as GroupId })
  const siteUrl = await readSiteUrl()
  return {
    present: [...waits.keys()],
    writeAlarm(name, language) {
      const wait = waits.get(name)
      if (wait === undefined) return undefined

      const { id, terms } = wait.sale
      const own = words[language]
      const format = (atMs: number): string =>
        formatTime(atMs, terms.timeZone ?? settings.timeZone ?? 'UTC', language)
      return {
        subject: own.subject(terms.title),
        blocks: [
          own.loss(terms.title, format(wait.sinceMs)),
          own.wait(format(wait.sinceMs + longInterruptionMs)),
          { button: own.open, url: `${siteUrl}/#/manage/${encodeURIComponent(id)}` },
        ],
      }
    },
  }
}
