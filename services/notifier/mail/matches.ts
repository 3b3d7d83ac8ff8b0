/**
 * The message about auctions that match a buyer's interests, and its corrections.
 *
 * Source: docs/internals/spec.md MATCH5, MATCH9.
 */

import { memoize } from 'es-toolkit'
import {
  isolate,
  type MailBlock,
  type MailDraft,
  type MailLanguage,
  nameMail,
} from '../../../lib/mail/layout.ts'
import { pricesOf, priceWords } from '../../../protocol/auctions/lot-prices.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import type { MatchNotice, SaleChange } from '../../../protocol/office/match-notices.ts'
import {
  explainSaleChange,
  headSaleChange,
  listSaleLines,
} from '../../../protocol/office/sale-change-words.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { createAmountFormat, formatTime } from '../../../protocol/values/local-formats.ts'
import type { MailHistory, MailSource, Match, Sale } from './source.ts'

const matchesListed = 20
/** A message waits for the rest of its sale's lots, but not for a publication that is stuck. */
const publicationWait = { stepMs: 3_000, longestMs: 120_000 }

/** `matches` has one more than are listed, if there are more. */
export interface MatchNews extends MatchNotice<Match> {
  readonly kind: 'NEW_MATCHES'
  /** Absent for single items, and for a sale that has been removed. */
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

  const query = { buyerId: recipient, ...(saleId && { saleId }), limit: matchesListed + 1 }
  const notice = await source.readMatchNotice({ ...query, channel: 'mail' })
  if (notice.matches.length === 0 && notice.change === undefined) return undefined

  const news = { kind: 'NEW_MATCHES', ...notice, inSale } as const
  const isRecorded = notice.told !== undefined || saleId === undefined
  return isRecorded ? { news, remember: () => ({ matches: { ...notice.told, channel: 'mail' } }) } : { news }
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
  bid: (amount: string) => `Current bid: ${amount}`,
  openingBid: (amount: string) => `Opening bid: ${amount}`,
  priceNow: (amount: string) => `Price now: ${amount}`,
  earlier: (sale: string) => `We told you about the sale “${sale}”, because it matched your interests.`,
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
  bid: (amount) => `Puja actual: ${amount}`,
  openingBid: (amount) => `Puja inicial: ${amount}`,
  priceNow: (amount) => `Precio actual: ${amount}`,
  earlier: (sale) => `Te avisamos de la venta «${sale}» porque coincidía con tus intereses.`,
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

type Letter = Pick<MailDraft, 'subject' | 'heading' | 'blocks'>

interface Writer {
  readonly language: MailLanguage
  readonly words: typeof english
  readonly baseUrl: string
  readonly timeZone: string
}

/** `organisationZone` applies unless the sale has a time zone. */
export function writeMatches(
  news: MatchNews,
  language: MailLanguage,
  baseUrl: string,
  organisationZone: string,
): Letter {
  const { change, inSale, matches } = news
  const words = language === 'es' ? spanish : english
  const writer = { language, words, baseUrl, timeZone: inSale?.timeZone ?? organisationZone }
  if (change !== undefined) return writeCorrection(news, change, writer)

  const interests = [...new Set(matches.flatMap((match) => match.interests ?? match.tags))]
    .map(isolate)
    .join(', ')
  return {
    ...writeSubject(news, words),
    blocks: [
      [words.lead(interests), ...(inSale ? [words.inSale(isolate(inSale.title))] : [])].join(' '),
      ...writeSaleFacts(news, writer),
      ...writeEntries(news, writer),
      ...(matches.length > matchesListed ? [words.more] : []),
      writeButton(inSale, writer),
      words.stop,
    ],
  }
}

function writeCorrection(news: MatchNews, change: SaleChange, writer: Writer): Letter {
  const { inSale, sellerName, told } = news
  const { language, words } = writer
  const named =
    inSale &&
    sellerName === undefined &&
    nameMail((sale) => headSaleChange(change, sale, language), inSale.title)

  return {
    ...(named || { subject: headSaleChange(change, undefined, language) }),
    blocks: [
      ...(inSale ? [words.earlier(isolate(inSale.title))] : []),
      explainSaleChange(change, language),
      ...writeSaleFacts(news, writer),
      ...writeEntries(news, writer),
      writeButton(told?.facts?.end === undefined ? inSale : undefined, writer),
      words.stop,
    ],
  }
}

function writeSaleFacts(
  { hasEarlierLot, inSale, nowMs = 0, place, told }: MatchNews,
  { language, timeZone }: Writer,
): MailBlock[] {
  if (inSale === undefined || told?.facts === undefined) return []
  const lines = listSaleLines(
    told.facts,
    { ...inSale, hasEarlierLot, timeZone, place: place && isolate(place) },
    language,
    nowMs,
  )
  return lines.length === 0 ? [] : [lines.join('\n')]
}

function writeButton(sale: Sale | undefined, { baseUrl, words }: Writer): MailBlock {
  return sale === undefined
    ? { button: words.openSite, url: `${baseUrl}/` }
    : { button: words.openSale, url: `${baseUrl}/#/sale/${encodeURIComponent(sale.id)}` }
}

/** A picture on an independent seller's own server would tell them who opens the message. */
function findPictureUrl({ picture, sellerName }: Match, baseUrl: string): string | undefined {
  if (picture?.startsWith('/')) return baseUrl + picture
  return sellerName === undefined ? picture : undefined
}

function writeEntries(
  { matches, told }: MatchNews,
  { baseUrl, language, timeZone, words }: Writer,
): MailBlock[] {
  const findFormat = memoize((currency: string) => createAmountFormat(currency, language, 'currency'))

  function listPrice({ price }: Match): string[] {
    if (price === undefined) return []
    const prices = pricesOf(price, (amount, currency) => findFormat(currency)(amount), priceWords[language])
    const unbid = price.isFalling ? words.priceNow : words.openingBid
    return [(price.hasBids ? words.bid : unbid)(prices.full(price.amount))]
  }

  // A notice states only a sale's own times, because only those are corrected.
  function listTimes({ closesAtMs, isScheduled, opensAtMs }: Match): string[] {
    // A lot without a closing time opens when the auctioneer calls it.
    if (closesAtMs === undefined || told !== undefined) return []
    const opening = isScheduled ? [words.opens(formatTime(opensAtMs, timeZone, language))] : []
    return [...opening, words.closes(formatTime(closesAtMs, timeZone, language))]
  }

  return matches.slice(0, matchesListed).map((match) => {
    const { id, sellerName, title } = match
    const number = lotOfId(id)?.number
    const seller = sellerName === undefined ? [] : [words.seller(isolate(sellerName))]
    return {
      title: number === undefined ? isolate(title) : words.lot(number, isolate(title)),
      url: `${baseUrl}/#/auction/${encodeURIComponent(id)}`,
      details: [...seller, ...listPrice(match), ...listTimes(match)],
      picture: findPictureUrl(match, baseUrl),
    }
  })
}
