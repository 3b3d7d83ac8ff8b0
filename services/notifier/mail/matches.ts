/** The message about new auctions that match a buyer's interests. Source: docs/internals/spec.md MATCH5. */

import { isolate, type MailDraft, type MailLanguage, nameMail } from '../../../lib/mail/layout.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { formatTime } from '../../../protocol/values/local-formats.ts'
import type { MailHistory, MailSource, Match, Sale } from './source.ts'

const matchesListed = 20
/** A message waits for the rest of its sale's lots, but not for a publication that is stuck. */
const publicationWait = { stepMs: 3_000, longestMs: 120_000 }

export interface MatchNews {
  readonly kind: 'NEW_MATCHES'
  /** One more than are listed, if there are more. */
  readonly matches: readonly Match[]
  /** Absent for single items. */
  readonly inSale: Sale | undefined
}

type MatchFinding =
  | { readonly news: MatchNews; readonly remember?: () => MailHistory }
  | { readonly waitMs: number; readonly reason: string }
  | undefined

export async function findMatchNews(
  source: MailSource,
  { about, atMs, recipient }: MailNotice,
  nowMs: number,
): Promise<MatchFinding> {
  const saleId = about as SaleId | undefined
  const inSale = saleId && (await source.readSale(saleId, recipient))
  if (inSale?.isBeingPublished && nowMs - atMs < publicationWait.longestMs)
    return { waitMs: publicationWait.stepMs, reason: 'The sale is still being published.' }

  const matches = await source.listMatches(recipient, saleId, matchesListed + 1)
  if (matches.length === 0) return undefined

  const news = { kind: 'NEW_MATCHES', matches, inSale } as const
  return saleId === undefined ? { news, remember: () => ({ hasMailedItems: true }) } : { news }
}

const english = {
  one: (title: string) => `New for you: ${title}`,
  oneUnnamed: 'A new lot matches your interests',
  many: (count: string) => `${count} new lots match your interests`,
  manyInSale: (count: string) => (sale: string) => `${count} lots match your interests in ${sale}`,
  over: (count: number) => `More than ${count}`,
  lead: (tags: string) => `You asked to hear about: ${tags}.`,
  inSale: (sale: string) => `New in the sale “${sale}”:`,
  lot: (number: string, title: string) => `Lot ${number}: ${title}`,
  opens: (time: string) => `Bidding opens: ${time}`,
  closes: (time: string) => `Closes: ${time}`,
  seller: (name: string) => `Independent seller: ${name}`,
  more: 'There are more on the site.',
  openSale: 'Open the sale',
  openSite: 'See the auctions',
  stop: 'The link below stops only messages about your interests.',
}

const spanish: typeof english = {
  one: (title) => `Novedad para ti: ${title}`,
  oneUnnamed: 'Un lote nuevo coincide con tus intereses',
  many: (count) => `${count} lotes nuevos coinciden con tus intereses`,
  manyInSale: (count) => (sale) => `${count} lotes coinciden con tus intereses en ${sale}`,
  over: (count) => `Más de ${count}`,
  lead: (tags) => `Pediste avisos sobre: ${tags}.`,
  inSale: (sale) => `Novedades de la venta «${sale}»:`,
  lot: (number, title) => `Lote ${number}: ${title}`,
  opens: (time) => `Apertura de las pujas: ${time}`,
  closes: (time) => `Cierre: ${time}`,
  seller: (name) => `Vendedor independiente: ${name}`,
  more: 'Hay más en el sitio.',
  openSale: 'Abrir la venta',
  openSite: 'Ver las subastas',
  stop: 'El enlace de abajo solo detiene los mensajes sobre tus intereses.',
}

function writeSubject({ inSale, matches }: MatchNews, words: typeof english) {
  const [first] = matches
  // An independent seller's words stay out of the subject.
  if (first !== undefined && matches.length === 1)
    return first.sellerName === undefined ? nameMail(words.one, first.title) : { subject: words.oneUnnamed }

  const count = matches.length > matchesListed ? words.over(matchesListed) : String(matches.length)
  return inSale === undefined || first?.sellerName !== undefined
    ? { subject: words.many(count) }
    : nameMail(words.manyInSale(count), inSale.title)
}

/** `timeZone` is the organisation's. */
export function writeMatches(
  news: MatchNews,
  language: MailLanguage,
  baseUrl: string,
  timeZone: string,
): Pick<MailDraft, 'subject' | 'heading' | 'blocks'> {
  const { inSale, matches } = news
  const words = language === 'es' ? spanish : english
  const formatMoment = (atMs: number): string => formatTime(atMs, inSale?.timeZone ?? timeZone, language)

  const entries = matches.slice(0, matchesListed).map((match) => {
    const { closesAtMs, id, isScheduled, opensAtMs, sellerName, title } = match
    const number = lotOfId(id)?.number
    const opening = isScheduled ? [words.opens(formatMoment(opensAtMs))] : []
    // A lot without a closing time opens when the auctioneer calls it.
    const times = closesAtMs === undefined ? [] : [...opening, words.closes(formatMoment(closesAtMs))]
    return {
      title: number === undefined ? isolate(title) : words.lot(number, isolate(title)),
      url: `${baseUrl}/#/auction/${encodeURIComponent(id)}`,
      details: sellerName === undefined ? times : [words.seller(isolate(sellerName)), ...times],
    }
  })
  const tags = [...new Set(matches.flatMap((match) => match.tags))].map(isolate).join(', ')
  const button =
    inSale === undefined
      ? { button: words.openSite, url: `${baseUrl}/` }
      : { button: words.openSale, url: `${baseUrl}/#/sale/${encodeURIComponent(inSale.id)}` }

  return {
    ...writeSubject(news, words),
    blocks: [
      [words.lead(tags), ...(inSale ? [words.inSale(isolate(inSale.title))] : [])].join(' '),
      ...entries,
      ...(matches.length > matchesListed ? [words.more] : []),
      button,
      words.stop,
    ],
  }
}
