/** The wording of each e-mail notice, in English and Spanish. */

import {
  isolate,
  layOutMail,
  type MailBlock,
  type MailContent,
  type MailDraft,
  nameMail,
} from '../../../lib/mail/layout.ts'
import { pricesOf, priceWords } from '../../../protocol/auctions/lot-prices.ts'
import type { UnitPrice } from '../../../protocol/money.ts'
import { fillWording, hasGreeting, splitParagraphs } from '../../../protocol/office/billing/letter-terms.ts'
import { writeCollection, writeNextStep } from '../../../protocol/office/billing/next-step.ts'
import type { MailNotice, NewClose } from '../../../protocol/office/mail.ts'
import { describeNewClose } from '../../../protocol/office/new-close.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { listCloses } from '../../../protocol/sales/sale-modes.ts'
import { createAmountFormat, formatMoney, formatTime } from '../../../protocol/values/local-formats.ts'
import type { CallNews } from './calls.ts'
import type { ClosingNews } from './closing.ts'
import { type MatchNews, writeMatches } from './matches.ts'
import type { News } from './news.ts'
import type { Lot, Organisation, Reader, Sale } from './source.ts'

type Language = NonNullable<Reader['language']>
type Letter = Pick<MailDraft, 'subject' | 'heading' | 'blocks'>
type Notice = Pick<
  MailNotice,
  'atMs' | 'baseUrl' | 'invitationKey' | 'offersCard' | 'payUrl' | 'unsubscribeUrl'
>
type SaleNews = Extract<News, { readonly sale: unknown }>

const lotsListed = 20

const english = {
  lot: (number: string, title: string) => `Lot ${number}: ${title}`,
  lotNumber: (number: string) => `lot ${number}`,
  price: (amount: string) => `Current bid: ${amount}`,
  reserveNotMet: 'The reserve has not been met.',
  closes: (time: string) => `Closes: ${time}`,
  more: (count: number) => `And ${count} more.`,
  starts: (time: string) => `The sale starts: ${time}`,
  biddingOpens: (time: string) => `Bidding opens: ${time}`,
  sectionStarts: (section: string, time: string) => `“${section}” starts: ${time}`,
  biddingCloses: (time: string) => `Bidding closes: ${time}`,
  firstCloses: (time: string) => `The first lots close: ${time}`,
  place: (place: string) => `Place: ${place}`,
  paddle: (number: number) => `Your paddle number is ${number}.`,
  invited: (sale: string | undefined) => (sale ? `You are invited to ${sale}` : 'You are invited to bid'),
  howToSignIn:
    'You already have an account. Sign in with this e-mail address, and we will send you a code to type. There is no password.',
  linkSignsIn:
    'Your account is ready, and the button below signs you in. It is for you alone, so please do not forward this message.',
  skipCheckout: 'You can save a card now, and skip the checkout. Nothing is charged until you owe something.',
  cardRequired: 'This sale requires a saved card. Nothing is charged until you owe something.',
  saveCard: 'Save a card',
  openSale: 'Open the sale',
  seeTimes: 'See the new times',
  openSite: 'See the auctions',
  approved: (sale: string) => `Your paddle for ${sale} is approved`,
  mayBid: 'You can now bid in this sale.',
  outbidOne: (lot: string) => `You have been outbid on ${lot}`,
  outbidMany: (count: number) => `You have been outbid on ${count} lots`,
  outbid: 'Another bidder is now in the lead.',
  bidAgain: 'Bid again',
  closingOne: (lot: string) => `Closing soon: ${lot}`,
  closingMany: (count: number) => `Closing soon: ${count} lots that you are watching`,
  closingOwn: (count: number) => `Closing soon: the first of your ${count} lots`,
  movedOwn: (count: number) => `New closing time: ${count} of your lots`,
  closesLater: 'Closes later in the sale.',
  closing: 'There is little time left to bid.',
  movedOne: (lot: string) => `New closing time: ${lot}`,
  movedMany: (count: number) => `New closing time: ${count} lots that you are watching`,
  moved: 'The closing time has changed since our reminder.',
  startedOne: (lot: string) => `The sale has started: ${lot}`,
  startedMany: (count: number) => `The sale has started: ${count} of your lots are in it`,
  started: 'The auctioneer has started, and sells one lot after another.',
  comingUp: (lot: string) => `Coming up: ${lot}`,
  readComingUp: 'The auctioneer will call this lot next, or within a few lots.',
  called: (lot: string) => `Being sold now: ${lot}`,
  readCalled: 'The auctioneer has called this lot.',
  openLot: 'Open the lot',
  won: (lot: string) => `You won ${lot}`,
  congratulations: 'Congratulations, your bid won.',
  winningBid: (amount: string) => `Winning bid: ${amount}`,
  unitsWon: (count: number) => `Units won: ${count}`,
  unitsTotal: (amount: string) => `Total for these units: ${amount}`,
  charges: "The sale's charges and any tax are added to this amount.",
  undone: (lot: string) => `Correction: you are not the buyer of ${lot}`,
  readUndone:
    'The result of this lot has changed. Please disregard any earlier message that said you had won it.',
  reopened: (lot: string) => `Bidding is open again: ${lot}`,
  readReopened:
    'The organisers have reopened this lot, so nobody has won it yet. Please disregard any earlier message that said you had.',
  stillLeading: 'You are in the lead, but others can bid again.',
  notLeading: 'You are not in the lead.',
  mayBidAgain: 'You can bid again.',
  repriced: (lot: string) => `Correction: your winning bid for ${lot}`,
  readRepriced: 'The lot is still yours, and its price has been corrected.',
  removed: (lot: string) => `Your bids on ${lot} were removed`,
  readRemoved:
    'The organisers removed bids of yours from this lot. Please contact them if you did not expect this.',
  stillOpen: 'Bidding on this lot has not ended. Its page shows where you stand.',
  cut: (lot: string) => `Your spending limit lowered your bid: ${lot}`,
  readCut: (amount: string) =>
    `Your spending limit for this sale no longer covers your bid, together with the lots that you have won or lead. Your bid on this lot now counts up to ${amount}. The organisers can raise your limit.`,
  restored: (lot: string) => `Your bid counts in full again: ${lot}`,
  readRestored: (amount: string) =>
    `Your spending limit for this sale covers your bid on this lot again, so it counts up to ${amount}. Please disregard any earlier message that said your limit had lowered it.`,
  leading: (lot: string) => `You are in the lead again: ${lot}`,
  readLeading:
    'The organisers have corrected the bids on this lot, and your bid leads again. If nobody beats it, you may win the lot. Please disregard any earlier message that said you had been outbid.',
  lost: (lot: string) => `You did not win ${lot}`,
  readLost: 'Bidding on this lot has ended, and it was not sold to you. You owe nothing for it.',
  withdrawn: (lot: string) => `Withdrawn from sale: ${lot}`,
  readWithdrawn:
    'The organisers have withdrawn this lot. Your bid no longer counts, and you owe nothing for it.',
  replaced: (lot: string) => `Your earlier bid does not count for ${lot}`,
  readReplaced:
    'The organisers withdrew the lot that you bid on, and this lot has taken its number. You owe nothing for either.',
  rescheduled: (sale: string) => `New times for ${sale}`,
  readRescheduled:
    'The organisers have changed the times of this sale. Any bids that you have placed still count.',
  collection: (sale: string) => `Collecting your lots from ${sale}`,
  readCollection:
    'The organisers have changed the arrangements for collection. Please disregard any earlier ones.',
  askCollection: 'Ask them where and when to collect.',
  shared: (sale: string) => `You share a paddle in ${sale}`,
  readShared: (names: string) =>
    `You share your paddle and your bill with ${names}. Each of you sees the other’s bids, and can add to the bill.`,
  unshared: (sale: string) => `You no longer share a paddle in ${sale}`,
  readUnshared:
    'You now have a paddle of your own, and are billed separately from now on. Unpaid lots and pledges go to the person in whose name they were made. An invoice that already has a payment or a collected lot is not split: its lots, its payments and any balance stay with the person to whom it is addressed.',
  swapped: (sale: string) => `Your paddle number in ${sale} has changed`,
  readSwapped:
    'Your paddle was mixed up with another guest’s, and the organisers have corrected that. Bids and pledges that they entered by number may have moved, so please check your bill. What you did on your own phone is still yours.',
  openBids: 'Open My bids',
  notAsked: 'If you did not expect this, contact the organisers now.',
  corrected: (lot: string) => `A lot that you bid on was corrected: ${lot}`,
  readCorrection: 'This lot was corrected after you placed your bid. Its page shows what changed.',
  reason: (reason: string) => `Reason: ${reason}`,
  mayWithdraw: 'Until the lot closes, you may withdraw the part of your bid that has not been used yet.',
  isVoid: 'Because of this change, your bid no longer counts.',
  pleaseBidAgain: 'Please bid again if you are still interested.',
  conditionsChanged: (sale: string) => `The conditions of ${sale} have changed`,
  readConditions:
    'The conditions of sale changed after you placed a bid. On the page of each lot, you may withdraw any part of your bid that has not been used yet.',
}

const spanish: typeof english = {
  lot: (number, title) => `Lote ${number}: ${title}`,
  lotNumber: (number) => `el lote ${number}`,
  price: (amount) => `Puja actual: ${amount}`,
  reserveNotMet: 'No se ha alcanzado el precio de reserva.',
  closes: (time) => `Cierre: ${time}`,
  more: (count) => `Y ${count} más.`,
  starts: (time) => `La venta empieza: ${time}`,
  biddingOpens: (time) => `Apertura de las pujas: ${time}`,
  sectionStarts: (section, time) => `«${section}» empieza: ${time}`,
  biddingCloses: (time) => `Cierre de las pujas: ${time}`,
  firstCloses: (time) => `Cierre de los primeros lotes: ${time}`,
  place: (place) => `Lugar: ${place}`,
  paddle: (number) => `Tu número de paleta es el ${number}.`,
  invited: (sale) => (sale ? `Te invitamos a ${sale}` : 'Te invitamos a pujar'),
  howToSignIn:
    'Ya tienes una cuenta. Inicia sesión con esta dirección de correo y te enviaremos un código. No necesitas contraseña.',
  linkSignsIn:
    'Tu cuenta está lista, y con el botón de abajo iniciarás sesión. Es solo para ti, así que no reenvíes este mensaje.',
  skipCheckout:
    'Puedes guardar una tarjeta ahora y evitar pasar por caja. No se cobra nada hasta que debas algo.',
  cardRequired: 'Esta venta exige guardar una tarjeta. No se cobra nada hasta que debas algo.',
  saveCard: 'Guardar una tarjeta',
  openSale: 'Abrir la venta',
  seeTimes: 'Ver el nuevo horario',
  openSite: 'Ver las subastas',
  approved: (sale) => `Tu paleta para ${sale} está aprobada`,
  mayBid: 'Ya puedes pujar en esta venta.',
  outbidOne: (lot) => `Han superado tu puja por ${lot}`,
  outbidMany: (count) => `Han superado tu puja en ${count} lotes`,
  outbid: 'Otra persona va ganando.',
  bidAgain: 'Volver a pujar',
  closingOne: (lot) => `Cierra pronto: ${lot}`,
  closingMany: (count) => `Cierran pronto ${count} lotes que sigues`,
  closingOwn: (count) => `Cierra pronto el primero de tus ${count} lotes`,
  movedOwn: (count) => `Nueva hora de cierre de ${count} de tus lotes`,
  closesLater: 'Cierra más adelante en la venta.',
  closing: 'Queda poco tiempo para pujar.',
  movedOne: (lot) => `Nueva hora de cierre: ${lot}`,
  movedMany: (count) => `Nueva hora de cierre de ${count} lotes que sigues`,
  moved: 'La hora de cierre ha cambiado desde nuestro aviso.',
  startedOne: (lot) => `La venta ha empezado: ${lot}`,
  startedMany: (count) => `La venta ha empezado: incluye ${count} de tus lotes`,
  started: 'La subasta ha comenzado, y los lotes salen uno tras otro.',
  comingUp: (lot) => `A punto de salir: ${lot}`,
  readComingUp: 'Este lote saldrá a subasta a continuación, o dentro de unos pocos lotes.',
  called: (lot) => `Se está subastando: ${lot}`,
  readCalled: 'Este lote ya ha salido a subasta.',
  openLot: 'Abrir el lote',
  won: (lot) => `Has ganado ${lot}`,
  congratulations: 'Enhorabuena, tu puja ha ganado.',
  winningBid: (amount) => `Puja ganadora: ${amount}`,
  unitsWon: (count) => `Unidades ganadas: ${count}`,
  unitsTotal: (amount) => `Total por estas unidades: ${amount}`,
  charges: 'A este importe se añaden los cargos de la venta y los impuestos, si los hay.',
  undone: (lot) => `Corrección: no se te ha adjudicado ${lot}`,
  readUndone:
    'El resultado de este lote ha cambiado. Ignora cualquier mensaje anterior que dijera que lo habías ganado.',
  reopened: (lot) => `Se puede volver a pujar: ${lot}`,
  readReopened:
    'La organización ha reabierto este lote, así que aún no lo ha ganado nadie. Ignora cualquier mensaje anterior que dijera que lo habías ganado.',
  stillLeading: 'Vas ganando, pero otras personas pueden volver a pujar.',
  notLeading: 'No vas ganando.',
  mayBidAgain: 'Puedes volver a pujar.',
  repriced: (lot) => `Corrección: tu puja ganadora por ${lot}`,
  readRepriced: 'El lote sigue siendo tuyo y se ha corregido su precio.',
  removed: (lot) => `Se han anulado tus pujas por ${lot}`,
  readRemoved:
    'La organización ha anulado pujas tuyas en este lote. Ponte en contacto con ella si no lo esperabas.',
  stillOpen: 'Las pujas por este lote no han terminado. Su página muestra tu situación.',
  cut: (lot) => `Tu límite de gasto ha reducido tu puja: ${lot}`,
  readCut: (amount) =>
    `Tu límite de gasto en esta subasta ya no cubre tu puja junto con los lotes que has ganado o en los que vas ganando. Tu puja por este lote cuenta ahora hasta ${amount}. La organización puede aumentar tu límite.`,
  restored: (lot) => `Tu puja vuelve a contar entera: ${lot}`,
  readRestored: (amount) =>
    `Tu límite de gasto en esta subasta vuelve a cubrir tu puja por este lote, que cuenta hasta ${amount}. Ignora cualquier mensaje anterior que dijera que tu límite la había reducido.`,
  leading: (lot) => `Vuelves a ir ganando: ${lot}`,
  readLeading:
    'La organización ha corregido las pujas de este lote y la tuya vuelve a ser la mejor. Si nadie la supera, puedes ganar el lote. Ignora cualquier mensaje anterior que dijera que la habían superado.',
  lost: (lot) => `No has ganado ${lot}`,
  readLost: 'Las pujas por este lote han terminado y no se te ha adjudicado. No debes nada por él.',
  withdrawn: (lot) => `Se ha retirado de la venta: ${lot}`,
  readWithdrawn: 'La organización ha retirado este lote. Tu puja ya no cuenta y no debes nada por él.',
  replaced: (lot) => `Tu puja anterior no cuenta para ${lot}`,
  readReplaced:
    'La organización retiró el lote por el que pujaste, y este ha tomado su número. No debes nada por ninguno de los dos.',
  rescheduled: (sale) => `Nuevo horario de ${sale}`,
  readRescheduled:
    'La organización ha cambiado el horario de esta venta. Las pujas que hayas hecho siguen contando.',
  collection: (sale) => `Recogida de tus lotes de ${sale}`,
  readCollection: 'La organización ha cambiado las indicaciones para la recogida. Ignora las anteriores.',
  askCollection: 'Pregúntale dónde y cuándo recoger.',
  shared: (sale) => `Compartes paleta en ${sale}`,
  readShared: (names) =>
    `Compartes tu paleta y tu cuenta con ${names}. Cada persona ve las pujas de las demás y puede añadir cargos a la cuenta.`,
  unshared: (sale) => `Ya no compartes paleta en ${sale}`,
  readUnshared:
    'Ahora tienes tu propia paleta, y en adelante se te factura por separado. Los lotes y donativos sin pagar pasan a la persona a cuyo nombre se hicieron. Una factura que ya tiene un pago o un lote recogido no se divide: sus lotes, sus pagos y su saldo se quedan con la persona a quien va dirigida.',
  swapped: (sale) => `Ha cambiado tu número de paleta en ${sale}`,
  readSwapped:
    'Tu paleta se confundió con la de otra persona, y la organización lo ha corregido. Las pujas y los donativos que anotó por número pueden haber cambiado de cuenta, así que revisa la tuya. Lo que hiciste desde tu teléfono sigue siendo tuyo.',
  openBids: 'Abrir Mis pujas',
  notAsked: 'Si no lo esperabas, ponte en contacto con la organización cuanto antes.',
  corrected: (lot) => `Se ha corregido un lote por el que pujaste: ${lot}`,
  readCorrection: 'Este lote se corrigió después de tu puja. Su página muestra qué ha cambiado.',
  reason: (reason) => `Motivo: ${reason}`,
  mayWithdraw: 'Hasta el cierre del lote puedes retirar la parte de tu puja que aún no se haya utilizado.',
  isVoid: 'Por este cambio, tu puja ya no cuenta.',
  pleaseBidAgain: 'Vuelve a pujar si te sigue interesando.',
  conditionsChanged: (sale) => `Han cambiado las condiciones de ${sale}`,
  readConditions:
    'Las condiciones de venta cambiaron después de tu puja. En la página de cada lote puedes retirar la parte de tu puja que aún no se haya utilizado.',
}

const formatBid = (price: UnitPrice, lot: Lot, language: Language): string =>
  pricesOf(lot, createAmountFormat(lot.currency, language, 'currency'), priceWords[language]).full(price)

function describeBidding(lot: Lot, timeZone: string, language: Language): string[] {
  const words = language === 'es' ? spanish : english
  return [
    ...(lot.price === undefined ? [] : [words.price(formatBid(lot.price, lot, language))]),
    ...(lot.status === 'open' && !lot.live
      ? [words.closes(formatTime(lot.closesAt, timeZone, language))]
      : []),
    ...(lot.price !== undefined && lot.reserve === 'not_met' ? [words.reserveNotMet] : []),
  ]
}

/** An opening that was before `atMs` is left out, except the start of a live sale. */
function describeSchedule(sale: Sale, timeZone: string, language: Language, atMs: number): string[] {
  const words = language === 'es' ? spanish : english
  const line = (say: (time: string) => string, ms: number | undefined): string[] =>
    ms === undefined ? [] : [say(formatTime(ms, timeZone, language))]
  const { mode, opensAtMs = 0, sections = [] } = sale
  const [firstMs, laterMs] = listCloses(sale)
  const starts = sections.flatMap((section) =>
    (section.opensAtMs ?? 0) > atMs
      ? line((time) => words.sectionStarts(isolate(section.title), time), section.opensAtMs)
      : [],
  )
  if (hasAuctioneer({ mode })) return [...line(words.starts, sale.opensAtMs), ...starts]
  return [
    ...(opensAtMs > atMs ? line(words.biddingOpens, opensAtMs) : []),
    ...starts,
    ...line(laterMs === undefined ? words.biddingCloses : words.firstCloses, firstMs),
  ]
}

export function writeMail(
  news: News,
  { language = 'en', name }: Reader,
  { organisationName: organisation, timeZone = 'UTC' }: Organisation,
  notice: Notice,
  timeZonesBySale: ReadonlyMap<string | undefined, string>,
): MailContent {
  const { baseUrl, unsubscribeUrl } = notice
  const findTimeZone = ({ id }: Lot): string => timeZonesBySale.get(lotOfId(id)?.saleId) ?? timeZone

  function writeLetter(): Letter {
    if (news.kind === 'NEW_MATCHES') return writeMatches(news, language, baseUrl, timeZone)
    if ('sale' in news) return writeAboutSale(news, language, notice, timeZone)
    return writeAboutLots(news, language, notice, findTimeZone)
  }

  return layOutMail({
    ...addOwnWords({ ...writeLetter(), name }, news),
    language,
    organisation,
    baseUrl,
    unsubscribeUrl,
  })
}

/** The organiser's words go first. The layout escapes them like all other text. */
function addOwnWords(letter: Letter & Pick<MailDraft, 'name'>, news: News): typeof letter {
  if (news.kind !== 'INVITATION' || news.wording === undefined) return letter
  const { subject, text } = news.wording
  const fields = { name: isolate(letter.name ?? ''), sale: isolate(news.sale?.title ?? '') }
  return {
    name: hasGreeting(text) ? undefined : letter.name,
    subject: fillWording(subject, fields),
    blocks: [...splitParagraphs(fillWording(text, fields)), ...letter.blocks],
  }
}

function writeAboutSale(
  news: SaleNews,
  language: Language,
  { atMs, baseUrl, invitationKey, offersCard }: Notice,
  timeZone: string,
): Letter {
  const words = language === 'es' ? spanish : english
  const { kind, sale } = news
  const query = invitationKey === undefined ? '' : `?invitation=${invitationKey}`
  const howToSignIn = query === '' ? words.howToSignIn : words.linkSignsIn
  const site = { button: words.openSite, url: `${baseUrl}/${query && `#/${query}`}` }
  if (sale === undefined) return { subject: words.invited(undefined), blocks: [howToSignIn, site] }
  const button = { button: words.openSale, url: `${baseUrl}/#/sale/${encodeURIComponent(sale.id)}${query}` }
  if (kind === 'CONDITIONS_CORRECTED')
    return { subject: words.conditionsChanged(isolate(sale.title)), blocks: [words.readConditions, button] }
  if (news.kind === 'COLLECTION_CHANGED') {
    const place = news.place === undefined ? [words.askCollection] : writeCollection(news.place, language)
    return {
      subject: words.collection(isolate(sale.title)),
      blocks: [words.readCollection, ...place, button],
    }
  }
  const paddle = sale.paddle === undefined ? [] : [words.paddle(sale.paddle)]
  if (kind === 'PADDLE_SWAPPED')
    return {
      subject: words.swapped(isolate(sale.title)),
      blocks: [
        ...paddle,
        words.readSwapped,
        words.notAsked,
        { button: words.openBids, url: `${baseUrl}/#/bids` },
      ],
    }
  if (news.kind === 'PADDLE_SHARED') {
    const names = new Intl.ListFormat(language).format(news.partners.map(isolate))
    const [subject, lead] = names
      ? [words.shared, words.readShared(names)]
      : [words.unshared, words.readUnshared]
    return { subject: subject(isolate(sale.title)), blocks: [lead, ...paddle, words.notAsked, button] }
  }
  const schedule = describeSchedule(sale, sale.timeZone ?? timeZone, language, atMs)
  if (kind === 'SALE_RESCHEDULED')
    return {
      subject: words.rescheduled(isolate(sale.title)),
      blocks: [words.readRescheduled, ...schedule, button],
    }
  const isInvitation = kind === 'INVITATION'
  const card = {
    title: words.saveCard,
    url: `${baseUrl}/#/card/${encodeURIComponent(sale.id)}${query}`,
    details: [sale.requiresCard ? words.cardRequired : words.skipCheckout],
  }
  return {
    subject: (isInvitation ? words.invited : words.approved)(isolate(sale.title)),
    blocks: [
      ...paddle,
      ...schedule,
      ...(sale.place === undefined ? [] : [words.place(isolate(sale.place))]),
      isInvitation ? howToSignIn : words.mayBid,
      button,
      ...(offersCard && isInvitation && news.lacksCard ? [card] : []),
    ],
  }
}

function writeNewClose(close: NewClose, language: Language, { baseUrl }: Notice): Letter {
  const words = language === 'es' ? spanish : english
  return {
    subject: words.rescheduled(isolate(close.title)),
    blocks: [describeNewClose(close, language), { button: words.seeTimes, url: baseUrl + close.path }],
  }
}

/** The wording of a message that lists lots. Only a reminder of the sale's start lists several live ones. */
function chooseListWords(
  kind: 'OUTBID' | (ClosingNews | CallNews)['kind'],
  words: typeof english,
  isGathered = false,
) {
  const closing = { many: isGathered ? words.closingOwn : words.closingMany, button: words.openLot }
  const moved = { many: isGathered ? words.movedOwn : words.movedMany, button: words.openLot }
  const live = { many: words.startedMany, button: words.openLot }
  return {
    OUTBID: { one: words.outbidOne, many: words.outbidMany, lead: words.outbid, button: words.bidAgain },
    CLOSING_SOON: { ...closing, one: words.closingOne, lead: words.closing },
    CLOSE_MOVED: { ...moved, one: words.movedOne, lead: words.moved },
    SALE_STARTED: { ...live, one: words.startedOne, lead: words.started },
    LOT_COMING_UP: { ...live, one: words.comingUp, lead: words.readComingUp },
    LOT_CALLED: { ...live, one: words.called, lead: words.readCalled },
  }[kind]
}

function writeAboutLots(
  news: Exclude<News, SaleNews | MatchNews>,
  language: Language,
  notice: Notice,
  findTimeZone: (lot: Lot) => string,
): Letter {
  const words = language === 'es' ? spanish : english
  if (news.kind === 'NEW_CLOSE') return writeNewClose(news.close, language, notice)

  const isBlocked = 'isBlocked' in news && news.isBlocked === true
  const addInvitation = (fact: string, invitation: string): string =>
    isBlocked ? fact : `${fact} ${invitation}`
  const listLot = (lot: Lot, details = describeBidding(lot, findTimeZone(lot), language)) => {
    const number = lotOfId(lot.id)?.number
    const title = number === undefined ? isolate(lot.title) : words.lot(number, isolate(lot.title))
    return { title, url: `${notice.baseUrl}/#/auction/${encodeURIComponent(lot.id)}`, details }
  }
  const about = (
    lot: Lot,
    say: (name: string) => string,
    blocks: MailBlock[],
    button = words.openLot,
  ): Letter => {
    const number = lotOfId(lot.id)?.number
    return {
      ...nameMail(say, lot.title, number && words.lotNumber(number)),
      blocks: [...blocks, { button, url: listLot(lot, []).url }],
    }
  }

  if (news.kind === 'MAXIMUM_CUT') {
    const { lot, maxBid } = news
    return about(lot, words.cut, [words.readCut(formatBid(maxBid, lot, language)), listLot(lot, [])])
  }
  if (news.kind === 'MAXIMUM_RESTORED') {
    const { lot, maxBid } = news
    return about(lot, words.restored, [
      words.readRestored(formatBid(maxBid, lot, language)),
      listLot(lot, []),
    ])
  }
  if (news.kind === 'LOT_CORRECTED') {
    const { auction: lot, you } = news.own
    const reason = lot.corrections?.at(-1)?.reason
    // This message also stands for earlier corrections, so any of them may have moved the close.
    const isRetimed = lot.corrections?.some(({ fields }) => fields?.includes('durationMs'))
    return about(lot, words.corrected, [
      words.readCorrection,
      listLot(lot, [
        ...(isRetimed ? describeBidding(lot, findTimeZone(lot), language) : []),
        ...(reason === undefined ? [] : [words.reason(isolate(reason))]),
      ]),
      ...(you.corrected?.mayWithdraw ? [words.mayWithdraw] : []),
      ...(you.corrected?.isVoid ? [addInvitation(words.isVoid, words.pleaseBidAgain)] : []),
    ])
  }
  if (news.kind === 'REOPENED') {
    const standing = news.isLeading ? words.stillLeading : addInvitation(words.notLeading, words.mayBidAgain)
    return about(news.lot, words.reopened, [words.readReopened, listLot(news.lot), standing])
  }
  if ('takesBids' in news) {
    const [subject, lead] =
      news.kind === 'WIN_UNDONE' ? [words.undone, words.readUndone] : [words.removed, words.readRemoved]
    return about(news.lot, subject, [lead, listLot(news.lot, news.takesBids ? [words.stillOpen] : [])])
  }
  if ('price' in news) {
    const [subject, lead] =
      news.kind === 'WON_AUCTION' ? [words.won, words.congratulations] : [words.repriced, words.readRepriced]
    const { hasCharges, lot, next, price, quantity } = news
    const amount = formatMoney(price, lot.currency, language)
    const entry = listLot(
      lot,
      quantity === undefined
        ? [words.winningBid(amount)]
        : [words.unitsWon(quantity), words.unitsTotal(amount)],
    )
    const blocks = [lead, entry, ...(hasCharges ? [words.charges] : [])]
    const letter = about(lot, subject, blocks)
    return next ? { ...letter, blocks: [...blocks, ...writeNextStep(next, language, notice)] } : letter
  }
  if ('lot' in news) {
    const { kind, lot } = news
    if (kind === 'LEADING') return about(lot, words.leading, [words.readLeading, listLot(lot)])
    if (kind === 'LOST') return about(lot, words.lost, [words.readLost, listLot(lot, [])])
    if (kind === 'REPLACED') return about(lot, words.replaced, [words.readReplaced, listLot(lot)])
    return about(lot, words.withdrawn, [words.readWithdrawn, listLot(lot, [])])
  }
  const { later = [], isGathered }: Omit<ClosingNews, 'kind'> = news
  const lots = [...news.lots, ...later]
  const entries = lots
    .slice(0, lotsListed)
    .map((lot) => (later.includes(lot) ? listLot(lot, [words.closesLater]) : listLot(lot)))
  const { one, many, lead, button } = chooseListWords(news.kind, words, isGathered)
  const [first] = lots
  if (first !== undefined && lots.length === 1)
    return about(first, one, [lead, ...entries], isBlocked ? words.openLot : button)
  const rest = lots.length > lotsListed ? [words.more(lots.length - lotsListed)] : []
  const toList = isGathered ? [{ button: words.openBids, url: `${notice.baseUrl}/#/bids` }] : []
  return { subject: many(lots.length), blocks: [lead, ...toList, ...entries, ...rest] }
}
