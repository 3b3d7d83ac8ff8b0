/** The wording of each text. The Spanish avoids á, í, ó and ú, which the cheaper encoding of texts lacks. */

import { type NextStep, summariseNextStep } from '../../../protocol/office/billing/next-step.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { describeNewClose } from '../../../protocol/office/new-close.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { formatMoney } from '../../../protocol/values/local-formats.ts'
import type { Lot } from '../mail/source.ts'
import type { TextNews, Win } from './news.ts'

const lotsListed = 5
const titleLength = 32
/** Longer directions are left to the page. */
const placeLength = 120

const english = {
  lot: (number: string, title: string) => `lot ${number} (${title})`,
  more: (count: number) => `${count} more`,
  invited: (sale: string | undefined) => (sale ? `You are invited to ${sale}.` : 'You are invited to bid.'),
  ownLink: (name: string) => `This link is only for ${name}:`,
  addressee: (name: string) => `For ${name}:`,
  seller: (name: string) => `(Seller: ${name})`,
  bill: 'Your bill is ready.',
  failedCharge: 'We could not charge your card.',
  stop: 'Reply STOP to end texts.',
  outbid: (lots: string) => `You are outbid on ${lots}. Bid again:`,
  priced: (lot: string, price: string) => `${lot} for ${price}`,
  units: (count: number, lot: string) => `${count} units of ${lot}`,
  won: (lots: string) => `You won ${lots}.`,
  collect: (place: string) => `Collect: ${place}`,
  seeCollection: 'My bids says where and when to collect.',
  collectionChanged: 'The arrangements for collection have changed.',
  repriced: (lots: string) => `Correction: you won ${lots}.`,
  undone: (lots: string) => `Correction: you are not the buyer of ${lots}.`,
  reopened: (lots: string) => `Correction: bidding is open again, and nobody has won ${lots}.`,
  leading: (lots: string) => `Correction: you lead again on ${lots}.`,
  not_leading: (lots: string) => `You no longer lead on ${lots}.`,
}

const spanish: typeof english = {
  lot: (number, title) => `el lote ${number} (${title})`,
  more: (count) => (count === 1 ? 'otro' : `otros ${count}`),
  invited: (sale) => (sale ? `Te invitamos a ${sale}.` : 'Te invitamos a pujar.'),
  ownLink: (name) => `Este enlace es solo para ${name}:`,
  addressee: (name) => `Para ${name}:`,
  seller: (name) => `(Vendedor: ${name})`,
  bill: 'Ya puedes pagar tu cuenta.',
  failedCharge: 'No hemos podido cobrar en tu tarjeta.',
  stop: 'Responde STOP para darte de baja.',
  outbid: (lots) => `Han superado tu puja por ${lots}. Vuelve a pujar:`,
  priced: (lot, price) => `${lot} por ${price}`,
  units: (count, lot) => `${count} unidades en ${lot}`,
  won: (lots) => `Has ganado ${lots}.`,
  collect: (place) => `Recogida: ${place}`,
  seeCollection: 'Mis pujas indica el lugar y la hora de recogida.',
  collectionChanged: 'Han cambiado las indicaciones para la recogida.',
  repriced: (lots) => `Rectificamos: has ganado ${lots}.`,
  undone: (lots) => `Rectificamos: no se te ha adjudicado ${lots}.`,
  reopened: (lots) => `Rectificamos: se puede volver a pujar, y nadie ha ganado ${lots}.`,
  leading: (lots) => `Rectificamos: vuelves a ir ganando ${lots}.`,
  not_leading: (lots) => `Ya no vas ganando ${lots}.`,
}

const wordsByLanguage = { en: english, es: spanish }
type Language = keyof typeof wordsByLanguage

export interface TextSetting {
  readonly language: Language
  readonly organisation: string | undefined
  readonly name: string
  /** Several guests have this number, so the text names its reader. A link that signs in always does. */
  readonly sharesNumber: boolean
  readonly notice: Pick<MailNotice, 'baseUrl' | 'invitationKey' | 'payUrl' | 'seller'>
  /** For a text that states a win. */
  readonly next: NextStep | undefined
  /** The first text says how to end them. */
  readonly isFirst: boolean
}

const toOneLine = (text: string): string => text.replace(/[\s\p{Cc}\p{Bidi_Control}]+/gu, ' ').trim()

function shorten(title: string): string {
  const characters = [...toOneLine(title)]
  if (characters.length <= titleLength) return characters.join('')
  return `${characters
    .slice(0, titleLength - 3)
    .join('')
    .trimEnd()}...`
}

function nameLot(item: { readonly lot: Lot } | Win, language: Language): string {
  const words = wordsByLanguage[language]
  const { currency, id, title } = item.lot
  const number = lotOfId(id)?.number
  const name = number === undefined ? `"${shorten(title)}"` : words.lot(number, shorten(title))
  if (!('price' in item)) return name

  const counted = item.quantity > 1 ? words.units(item.quantity, name) : name
  return words.priced(counted, formatMoney(item.price, currency, language))
}

function listLots(items: readonly ({ readonly lot: Lot } | Win)[], language: Language): string {
  const names = items.slice(0, lotsListed).map((item) => nameLot(item, language))
  if (items.length > lotsListed) names.push(wordsByLanguage[language].more(items.length - lotsListed))
  return new Intl.ListFormat(language).format(names)
}

/** The link signs nobody in. */
function linkToLots([first, ...others]: readonly { readonly lot: Lot }[], baseUrl: string): string {
  if (first === undefined || others.length > 0) return `${baseUrl}/#/bids`
  return `${baseUrl}/#/auction/${encodeURIComponent(first.lot.id)}`
}

function writeResult(
  { corrections, toCollect, wins }: Extract<TextNews, { readonly kind: 'result' }>,
  setting: TextSetting,
): string[] {
  const { language, next, notice } = setting
  const words = wordsByLanguage[language]
  const sentences = [...new Set(corrections.map(({ kind }) => kind))].map((kind) => {
    const items = corrections.filter((one) => one.kind === kind)
    return words[kind](listLots(items, language))
  })
  if (wins.length > 0) sentences.push(words.won(listLots(wins, language)))
  else if (toCollect !== undefined) sentences.push(words.collectionChanged)

  const place = toOneLine(toCollect?.place ?? '')
  if (place !== '')
    sentences.push(
      place.length > placeLength ? words.seeCollection : words.collect(place.replace(/[^.!?]$/u, '$&.')),
    )

  if (next === undefined) return [...sentences, linkToLots([...corrections, ...wins], notice.baseUrl)]
  return [...sentences, ...writeStep(next, setting)]
}

function writeStep(next: NextStep, { language, notice }: TextSetting): string[] {
  const billUrl = `${notice.baseUrl}/#/bids`
  const step = summariseNextStep(next, language, notice.payUrl ?? billUrl)
  return [step, ...(next.type === 'pay_by_card' ? [] : [billUrl])]
}

function writeSentences(news: TextNews, setting: TextSetting): string[] {
  const { language, notice } = setting
  const words = wordsByLanguage[language]
  if (news.kind === 'result') return writeResult(news, setting)
  if (news.kind === 'bill')
    return [news.next.hasFailedCharge ? words.failedCharge : words.bill, ...writeStep(news.next, setting)]
  if (news.kind === 'new_close')
    return [
      `${shorten(news.close.title)}.`,
      describeNewClose(news.close, language),
      notice.baseUrl + news.close.path,
    ]
  if (news.kind === 'outbid') {
    const items = news.lots.map((lot) => ({ lot }))
    const say = news.isBlocked ? words.not_leading : words.outbid
    return [say(listLots(items, language)), linkToLots(items, notice.baseUrl)]
  }

  const { sale } = news
  const invited = words.invited(sale && shorten(sale.title))
  const url = `${notice.baseUrl}/#/${sale ? `sale/${encodeURIComponent(sale.id)}` : ''}`
  if (notice.invitationKey === undefined) return [invited, url]
  return [invited, words.ownLink(shorten(setting.name)), `${url}?invitation=${notice.invitationKey}`]
}

export function writeText(news: TextNews, setting: TextSetting): string {
  const { isFirst, language, name, notice, organisation, sharesNumber } = setting
  const sender = organisation ? `${shorten(organisation)}:` : ''
  const needsName = sharesNumber && notice.invitationKey === undefined
  const addressee = needsName ? wordsByLanguage[language].addressee(shorten(name)) : ''
  const seller = notice.seller ? wordsByLanguage[language].seller(shorten(notice.seller.name)) : ''
  const text = [sender, addressee, seller, ...writeSentences(news, setting)].filter(Boolean).join(' ')
  return isFirst || news.kind === 'invitation' ? `${text}\n${wordsByLanguage[language].stop}` : text
}
