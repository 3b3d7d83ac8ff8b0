/**
 * Tells the operators that lots are waiting for lost bidders, while they can still fix the way or pause the sale. It also
 * tells them of lots that have closed without most of their bidders, while they can still undo that.
 *
 * Source: docs/internals/spec.md FAIR24, FAIR25.
 */
import { partition, uniq } from 'es-toolkit'
import type { MailLanguage } from '../../lib/mail/layout.ts'
import { longInterruptionMs } from '../../protocol/auctions/recovery.ts'
import type { AuctionId, GroupId, SaleId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/sales/lots.ts'
import { formatTime } from '../../protocol/values/local-formats.ts'
import { type Cluster, type OwnersView, reads } from '../../state-cluster/index.ts'
import type { AlarmText, Findings } from './alarm-mail.ts'

/** The most sales and single items that one mail names. */
const namedMax = 20

const words = {
  en: {
    quote: (title: string) => `“${title}”`,
    subject: (first: string, hasMore: boolean) =>
      `Bidders cannot reach ${first}${hasMore ? ' and other auctions' : ''}`,
    loss: (since: string) =>
      `Bidders lost their connections on ${since}, and none has reached the server since. Check your proxy, your network and the site’s address.`,
    held: (titles: string, hasMore: boolean) => `Held open: ${titles}${hasMore ? ', and others' : ''}.`,
    wait: (until: string) =>
      `Lots close as usual once a bidder arrives. From ${until}, timed lots that are due move to a later day. Dutch lots, practice lots and single items that were planned for less than a day close instead.`,
    missingSubject: (first: string, hasMore: boolean) =>
      `Most bidders cannot reach ${first}${hasMore ? ' and other auctions' : ''}`,
    missing: (since: string) =>
      `Bidders lost their connections on ${since}, and most of them are still missing. Check your proxy, your network and the site’s address.`,
    pause: (until: string) =>
      `Lots can close without them from ${until}. If bidders cannot open the site, pause the bidding now.`,
    closedSubject: (title: string) => `Bidding on ${title} has closed while bidders were missing`,
    closed: (title: string, since: string) =>
      `Bidders lost their connections on ${since}. Most of them had not returned when bidding on ${title} began to close.`,
    undo: 'Check that bidders can open the site. If they cannot, pause the sales that are still running, and reopen the lots that have closed.',
    open: 'Open the office',
  },
  es: {
    quote: (title: string) => `«${title}»`,
    subject: (first: string, hasMore: boolean) =>
      `Los postores no pueden acceder a ${first}${hasMore ? ' ni a otras subastas' : ''}`,
    loss: (since: string) =>
      `Los postores perdieron la conexión el ${since}, y desde entonces ninguno ha llegado al servidor. Revisa el proxy, la red y la dirección del sitio.`,
    held: (titles: string, hasMore: boolean) => `En espera: ${titles}${hasMore ? ', entre otros' : ''}.`,
    wait: (until: string) =>
      `Los lotes cierran como siempre en cuanto llegue un postor. A partir del ${until}, los lotes cuya hora de cierre llegue pasan a otro día. Los de subasta holandesa, los de práctica y los artículos sueltos previstos para menos de un día cierran.`,
    missingSubject: (first: string, hasMore: boolean) =>
      `La mayoría de los postores no puede acceder a ${first}${hasMore ? ' ni a otras subastas' : ''}`,
    missing: (since: string) =>
      `Los postores perdieron la conexión el ${since}, y la mayoría aún no ha vuelto. Revisa el proxy, la red y la dirección del sitio.`,
    pause: (until: string) =>
      `Los lotes pueden cerrar sin ellos a partir del ${until}. Si los postores no pueden abrir el sitio, pausa las pujas ahora.`,
    closedSubject: (title: string) => `Las pujas de ${title} han cerrado mientras faltaban postores`,
    closed: (title: string, since: string) =>
      `Los postores perdieron la conexión el ${since}. La mayoría no había vuelto cuando las pujas de ${title} empezaron a cerrar.`,
    undo: 'Comprueba que los postores pueden abrir el sitio. Si no pueden, pausa los remates en curso y reabre los lotes que hayan cerrado.',
    open: 'Abrir la oficina',
  },
}

/** A sale or a single item. */
interface Subject {
  readonly title: string
  readonly timeZone?: string | undefined
  /** Its page, after the site's address. */
  readonly path: string
}

interface Site {
  readonly url: string | undefined
  readonly timeZone: string
}

type Reader = Pick<Cluster, 'read'>
type Write = (language: MailLanguage) => AlarmText

/** A sale or a single item that waits. With `limitMs`, a bidder has come, and it waits for most of the others. */
type Waiting = NonNullable<OwnersView['unreachableSales' | 'unreachableItems']>[number]

/**
 * Has one problem for all that waits for a first bidder, one for all that waits for the others, and one for each loss that ended in
 * a close. `views` are those of all groups. Rejects with `ClusterError`.
 */
export async function findUnreachableSales(
  cluster: Reader,
  views: readonly OwnersView[],
  readSiteUrl: () => Promise<string | undefined>,
): Promise<Findings | undefined> {
  const sales = views.flatMap(({ unreachableSales = [] }) => unreachableSales)
  const items = views.flatMap(({ unreachableItems = [] }) => unreachableItems)
  const closes = views.flatMap(({ unseenCloses = [] }) => unseenCloses)
  if (sales.length + items.length + closes.length === 0) return undefined

  const { settings } = await cluster.read(reads.house, { groupId: 0 as GroupId })
  const site = { url: await readSiteUrl(), timeZone: settings.timeZone ?? 'UTC' }
  const alarms = new Map<string, Write>()

  for (const waiting of partition<Waiting>([...sales, ...items], ({ limitMs }) => limitMs === undefined)) {
    const [first, ...others] = await readWaiting(cluster, waiting)
    if (first === undefined) continue
    const sinceMs = Math.min(...waiting.map((one) => one.sinceMs))
    const limitsMs = waiting.flatMap(({ limitMs }) => limitMs ?? [])
    const limitMs = limitsMs.length === 0 ? undefined : Math.min(...limitsMs)
    alarms.set(`${limitMs === undefined ? 'unreachable' : 'missing'} ${sinceMs}`, (language) =>
      writeHeld(language, site, [first, ...others], { sinceMs, limitMs }),
    )
  }

  for (const { auctionId, lostAtMs } of closes) {
    const subject = await readSaleOrItem(cluster, auctionId)
    if (subject !== undefined)
      alarms.set(`unseen close ${auctionId}`, (language) => writeClosed(language, site, subject, lostAtMs))
  }

  return { present: [...alarms.keys()], writeAlarm: (name, language) => alarms.get(name)?.(language) }
}

async function readWaiting(cluster: Reader, waiting: readonly Waiting[]): Promise<Subject[]> {
  const found = await Promise.all(
    waiting
      .slice(0, namedMax)
      .map((one) =>
        'saleId' in one ? readSale(cluster, one.saleId) : readSaleOrItem(cluster, one.auctionId),
      ),
  )
  return found.filter((subject) => subject !== undefined)
}

async function readSale(cluster: Reader, saleId: SaleId): Promise<Subject | undefined> {
  const sale = await cluster.read(reads.sale, { saleId })
  const path = `/#/manage/${encodeURIComponent(saleId)}`
  return sale && { title: sale.terms.title, timeZone: sale.terms.timeZone, path }
}

async function readSaleOrItem(cluster: Reader, auctionId: AuctionId): Promise<Subject | undefined> {
  const saleId = lotOfId(auctionId)?.saleId
  const sale = saleId === undefined ? undefined : await readSale(cluster, saleId)
  if (sale !== undefined) return sale

  const item = await cluster.read(reads.auction, { auctionId })
  return item && { title: item.title, path: '/#/office' }
}

function writeHeld(
  language: MailLanguage,
  site: Site,
  held: readonly [Subject, ...Subject[]],
  { limitMs, sinceMs }: { readonly sinceMs: number; readonly limitMs: number | undefined },
): AlarmText {
  const own = words[language]
  const [first] = held
  const format = (atMs: number): string => formatTime(atMs, first.timeZone ?? site.timeZone, language)
  const titles = uniq(held.map(({ title }) => own.quote(title)))
  const wording =
    limitMs === undefined
      ? { subject: own.subject, cause: own.loss, outlook: own.wait(format(sinceMs + longInterruptionMs)) }
      : { subject: own.missingSubject, cause: own.missing, outlook: own.pause(format(limitMs)) }
  return {
    subject: wording.subject(own.quote(first.title), held.length > 1),
    blocks: [
      wording.cause(format(sinceMs)),
      own.held(titles.join(', '), held.length >= namedMax),
      wording.outlook,
      { button: own.open, url: `${site.url}${held.length > 1 ? '/#/office' : first.path}` },
    ],
  }
}

function writeClosed(language: MailLanguage, site: Site, subject: Subject, lostAtMs: number): AlarmText {
  const own = words[language]
  const title = own.quote(subject.title)
  return {
    subject: own.closedSubject(title),
    blocks: [
      own.closed(title, formatTime(lostAtMs, subject.timeZone ?? site.timeZone, language)),
      own.undo,
      { button: own.open, url: `${site.url}${subject.path}` },
    ],
  }
}
