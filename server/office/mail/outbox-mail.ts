/** Turns an outbox entry into notices for e-mail and texts. A notice has no address: the notifier looks that up at delivery. */

import { sortBy, uniqBy } from 'es-toolkit'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import {
  buildMailMessage,
  buildTextMessage,
  type MailMessage,
  type MailNotice,
} from '../../../protocol/office/mail.ts'
import { isCallNotice, isMailKind, type MailKind, messageRules } from '../../../protocol/office/mail-kinds.ts'
import type { MessageFate } from '../../../protocol/office/message-fates.ts'
import { type Addressee, findObstacle, toFate } from '../../../protocol/office/message-obstacles.ts'
import { isDemoAddress } from '../../../protocol/sales/demo.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import {
  bookIdOfRecord,
  type OutboxEntry,
  type PaddleView,
  type PersonView,
  reads,
} from '../../../state-cluster/index.ts'
import { listEarlierBidders } from '../../engine/jobs/corrections.ts'
import type { OutboxFacts } from '../../engine/jobs/outbox-facts.ts'
import type { OutboxContext } from '../../engine/jobs/published-entries.ts'
import type { OutboxMail } from '../../engine/jobs/publisher.ts'
import { isAccountInUse } from '../directory/account-use.ts'
import { findFollowers } from './call-notices.ts'
import { isMatchEntry, prepareMatchMail } from './interest-notices.ts'
import type { MailLinks } from './mail-links.ts'
import { noteDecision } from './message-records.ts'
import { readNewClose } from './new-close.ts'
import { mayLeaveSale } from './practice-mail.ts'
import { findIndependentSeller, hasChosenSeller, isOperatorsMail } from './seller-notices.ts'
import { prepareWarningMail } from './warning-mail.ts'

const biddersPerRead = 256

/** Every change of a lot that can make an earlier message untrue has one of these entries, whichever command caused it. */
const standingMail: Partial<Record<OutboxEntry['kind'], MailKind>> = {
  CANCELED_AUCTION: 'LOT_WITHDRAWN',
  REOPENED_AUCTION: 'LOT_REOPENED',
  END_OF_AUCTION: 'STANDING_CHANGED',
  STANDING_CHANGED: 'STANDING_CHANGED',
}

/** The notice that has a failed text written again. `WIN_REPRICED` covers all results in a sale, and waits for no section. */
const resentTexts: Partial<Record<OutboxEntry['kind'], MailKind>> = {
  RESEND_INVITATION: 'INVITATION',
  RESEND_OUTBID: 'OUTBID',
  RESEND_RESULT: 'WIN_REPRICED',
  RESEND_BILL: 'INVOICE',
  RESEND_COLLECTION: 'COLLECTION_CHANGED',
  RESEND_NEW_CLOSE: 'SALE_RESCHEDULED',
}

export const findMailKind = (kind: OutboxEntry['kind']): MailKind | undefined =>
  standingMail[kind] ?? (isMailKind(kind) ? kind : undefined)

/** Nothing is published for a channel that is not set up, which can change while the server runs. */
interface Channels {
  readonly mailer: unknown
  readonly texts: { readonly isOn: boolean }
  readonly mailLinks: MailLinks
  readonly notifications?: { readonly demoInbox?: unknown } | undefined
}

const hasInbox = ({ notifications }: Channels): boolean => notifications?.demoInbox !== undefined

const hasChannel = (channels: Channels): boolean =>
  channels.mailer !== undefined || channels.texts.isOn || hasInbox(channels)

/** Without a mail server, only a demo's invented addresses get mail. */
const canMail = (channels: Channels, person: PersonView | undefined): boolean =>
  channels.mailer !== undefined || (hasInbox(channels) && isDemoAddress(person?.email))

export function createOutboxMail(channels: Channels): OutboxMail {
  return {
    covers: (kind) => kind in resentTexts || isMatchEntry(kind) || findMailKind(kind) !== undefined,
    prefetch(entries, facts) {
      if (!hasChannel(channels)) return
      for (const { kind, recipient } of entries)
        if (recipient !== undefined && (isMailKind(kind) || isMatchEntry(kind))) void facts.person(recipient)
    },
    prepare(context, entry, ...rest) {
      if (isMatchEntry(entry.kind)) return prepareMatchMail(context, channels, entry, ...rest)
      if (entry.kind === 'ACCOUNT_WARNING') return prepareWarningMail(context, channels, entry, rest[0])
      return (entry.kind in resentTexts ? prepareResend : prepareNotices)(context, channels, entry, ...rest)
    },
  }
}

async function* prepareResend(
  { cluster, groupId }: OutboxContext,
  { mailLinks, texts }: Channels,
  entry: OutboxEntry,
  timeline: number,
  facts: OutboxFacts,
): AsyncGenerator<MailMessage> {
  const { auctionId: about, atMs, position, seq: resends = 1 } = entry
  const kind = resentTexts[entry.kind]
  const person = entry.recipient && (await facts.person(entry.recipient))
  if (!texts.isOn || kind === undefined || person === undefined) return

  const recipient = person.mergedInto ?? person.id
  const newClose = kind === 'SALE_RESCHEDULED' && (await readNewClose(cluster, about))
  const seller = await findIndependentSeller(cluster, facts, about)
  const notice = {
    kind,
    recipient,
    atMs,
    resends,
    ...mailLinks.buildFor(recipient),
    ...(about && { about }),
    ...(newClose && { newClose }),
    ...(seller && { seller }),
  }
  yield buildTextMessage({ timeline, groupId, position }, completeText(mailLinks, notice, person))
}

async function* prepareNotices(
  context: OutboxContext,
  channels: Channels,
  entry: OutboxEntry,
  timeline: number,
  facts: OutboxFacts,
): AsyncGenerator<MailMessage> {
  const { mailLinks, texts } = channels
  const { auctionId: about, position } = entry
  const kind = findMailKind(entry.kind)
  if (kind === undefined) return
  const { isRecorded, text } = messageRules[kind]
  if (!hasChannel(channels) && !isRecorded) return

  const place = { timeline, groupId: context.groupId, position }
  const mayText = texts.isOn && !isPractice(about)
  const begin = await planNotices(context, mailLinks, entry, kind, facts)

  const texted = new Set<SubjectId>()
  const reached = new Set<SubjectId>()
  for await (const recipient of listRecipients(context, entry)) {
    const person = await facts.person(recipient)
    // The records of a merged person may each have bid.
    const personId = person?.mergedInto ?? recipient
    if (reached.has(personId)) continue
    reached.add(personId)

    const notice = begin(recipient)
    const fate = canMail(channels, person) ? await decideMail(context, notice, person) : 'no_mail'
    const isMailed = fate === 'queued' && person?.bouncedAtMs === undefined
    const circumstances = { hasNewClose: notice.newClose !== undefined, isMailed }
    const takesText = (reader: Addressee | undefined): boolean =>
      mayText && findObstacle(kind, 'text', reader, circumstances) === undefined
    // An invitation that goes by text has reached its reader, but the text of an invoice only leads to the bill.
    const shownFate = text === 'always' && takesText(person) ? 'queued' : fate

    const isAllowed = await isAllowedForSeller(context, notice, person)
    if (!isAllowed && shownFate === 'queued') noteDecision(entry, notice, 'seller_not_chosen')
    else if (isRecorded && shownFate !== undefined) noteDecision(entry, notice, shownFate)
    if (!isAllowed) continue

    const mayBeTexted = mayText && text !== 'never'
    for (const reader of mayBeTexted ? await listTextReaders(context, facts, notice, takesText) : []) {
      const readerId = reader.mergedInto ?? reader.id
      const ofText = { ...begin(readerId), ...(reader.onlyCorrects && { onlyCorrects: reader.onlyCorrects }) }
      if (!texted.has(readerId)) yield buildTextMessage(place, completeText(mailLinks, ofText, reader))
      texted.add(readerId)
    }
    if (fate === 'queued')
      yield buildMailMessage(place, await completeMail(context, mailLinks, notice, person, entry.price))
  }
}

/** Reads what all notices of an entry share. Returns a function that begins the notice for one reader. */
async function planNotices(
  { cluster }: OutboxContext,
  mailLinks: MailLinks,
  entry: OutboxEntry,
  kind: MailKind,
  facts: OutboxFacts,
): Promise<(recipient: SubjectId) => MailNotice> {
  const { atMs, auctionId: about, seq } = entry
  const newClose = kind === 'SALE_RESCHEDULED' ? await readNewClose(cluster, about) : undefined
  const seller = await findIndependentSeller(cluster, facts, about)
  const isByOperator = seller !== undefined && (await isOperatorsMail(cluster, entry, seller))
  return (recipient) => ({
    kind,
    recipient,
    atMs,
    ...mailLinks.buildFor(recipient),
    ...(about !== undefined && { about }),
    ...(seq !== undefined && { seq }),
    ...(newClose && { newClose }),
    ...(seller && { seller }),
    ...(isByOperator && { isByOperator }),
  })
}

async function isAllowedForSeller(
  { cluster }: OutboxContext,
  { about, isByOperator, kind, seller }: MailNotice,
  person: PersonView | undefined,
): Promise<boolean> {
  if (seller === undefined || about === undefined || isByOperator) return true
  return await hasChosenSeller(cluster, { about, kind, seller }, person)
}

/** Notices name only one account of joined paddles, but the phone that gets the texts may be the other's. */
async function listTextReaders(
  { cluster }: OutboxContext,
  facts: OutboxFacts,
  { about, kind, recipient }: MailNotice,
  takesText: (reader: Addressee) => boolean,
): Promise<(PersonView & Pick<MailNotice, 'onlyCorrects'>)[]> {
  const { corrects, followsOwnAct } = messageRules[kind]
  // Partners share their bids and whatever corrects them, but not an invitation or a bill.
  const isPersonal = !followsOwnAct && corrects === 'nothing'
  const saleId = about && !isPersonal && (lotOfId(about)?.saleId ?? (about as SaleId))
  const paddle = saleId ? await cluster.read(reads.paddle, { saleId, bidderId: recipient }) : undefined
  const people = await Promise.all([recipient, ...(paddle?.partnerIds ?? [])].map((id) => facts.person(id)))
  const readers = people.filter((person) => person !== undefined).filter(takesText)

  // A couple with one number hears news once. Corrections go to each, because either may have had the earlier text.
  const isNews = corrects === 'nothing' || corrects === 'date'
  const firsts = uniqBy(sortBy(readers, ['id']), ({ mobile }) => mobile?.number)
  const others = readers.filter((one) => !isNews && !firsts.includes(one))
  return [...firsts, ...others.map((one) => ({ ...one, onlyCorrects: true as const }))]
}

/** `undefined`: this person needs no such message. */
async function decideMail(
  context: OutboxContext,
  { about, kind }: MailNotice,
  person: PersonView | undefined,
): Promise<MessageFate | undefined> {
  const obstacle = findObstacle(kind, 'mail', person)
  if (obstacle !== undefined) return toFate(obstacle)
  if (!(await mayLeaveSale(context.cluster, about, person))) return 'practice'
  if (!messageRules[kind].needsContact) return 'queued'
  return person !== undefined && (await hasHeard(context, person)) ? 'queued' : undefined
}

async function completeMail(
  context: OutboxContext,
  mailLinks: MailLinks,
  notice: MailNotice,
  person: PersonView | undefined,
  price: number | undefined,
): Promise<MailNotice> {
  const { about, atMs, kind, recipient } = notice
  // The list of invitations ends when the address changes.
  const invited = kind === 'INVITATION' ? person : undefined
  const email = invited?.invitations && invited.email
  const offersCard = kind === 'INVITATION' && about !== undefined && mailLinks.takesCards(about)
  const payUrl =
    about === undefined ? undefined : await buildPayUrl(context, mailLinks, kind, about, recipient)
  return {
    ...notice,
    ...(payUrl !== undefined && { payUrl }),
    ...(email && { invitationKey: mailLinks.signInvitation({ buyerId: recipient, email, atMs }) }),
    ...(offersCard && { offersCard }),
    ...(kind === 'REMINDER' && { payUrls: await buildPayUrls(context, mailLinks, about ?? '', recipient) }),
    ...((kind === 'WON_AUCTION' || kind === 'WIN_REPRICED') && price !== undefined && { price }),
  }
}

/** Any notice about a result can turn into the text of a win, so each brings the way to pay. */
function completeText(
  mailLinks: MailLinks,
  notice: MailNotice,
  { closedWays, mobile }: PersonView,
): MailNotice {
  const { atMs, kind, recipient: buyerId } = notice
  if (kind !== 'INVITATION') {
    // A text cannot carry the invoice, but it leads to the bill. A copy of a failed text already names that.
    const about =
      (kind === 'INVOICE' && notice.about && !notice.resends && bookIdOfRecord(notice.about)) || notice.about
    const payUrl = about && kind !== 'OUTBID' && mailLinks.buildBillUrl(about, buyerId)
    return { ...notice, ...(about && { about }), ...(payUrl && { payUrl }) }
  }

  if (mobile === undefined || mobile.status === 'alerts_only' || closedWays?.includes('phone')) return notice
  return { ...notice, invitationKey: mailLinks.signInvitation({ buyerId, email: mobile.number, atMs }) }
}

async function isPartnerOn(
  { cluster }: OutboxContext,
  invoiceId: string,
  bidderId: SubjectId,
): Promise<boolean> {
  const bookId = bookIdOfRecord(invoiceId)
  const paddle = bookId && (await cluster.read(reads.paddle, { saleId: bookId as SaleId, bidderId }))
  if (!paddle || paddle.linkedTo === undefined) return false
  return (await cluster.read(reads.invoice, { bookId, invoiceId }))?.bidderId === paddle.linkedTo
}

/** An invoice's own link does not say who pays, so a partner gets their personal link to the bill. */
async function buildPayUrl(
  context: OutboxContext,
  mailLinks: MailLinks,
  kind: MailKind,
  about: string,
  recipient: SubjectId,
): Promise<string | undefined> {
  if (kind === 'INVOICE') {
    const isPartner = mailLinks.takesCards(about) && (await isPartnerOn(context, about, recipient))
    return isPartner
      ? mailLinks.buildBillUrl(bookIdOfRecord(about) as string, recipient)
      : mailLinks.buildPayUrl(about)
  }

  const isWin = kind === 'WON_AUCTION' || kind === 'WIN_REPRICED' || kind === 'SECTION_WON'
  return isWin ? mailLinks.buildBillUrl(about, recipient) : undefined
}

/** Only servers have the key for these links, so they are made here and not at delivery. */
async function buildPayUrls(
  { cluster }: OutboxContext,
  mailLinks: MailLinks,
  bookId: string,
  payerId: SubjectId,
) {
  const { invoices } = await cluster.read(reads.invoices, { bookId, payerId, after: 0, limit: 100 })
  const open = invoices.filter(({ balance }) => balance > 0)
  return Object.fromEntries(open.map(({ id }) => [id, mailLinks.buildPayUrl(id)]))
}

/** A guest who is only on a list has heard nothing that could need an update. A merged record's person is told under their own id. */
async function hasHeard({ cluster }: OutboxContext, person: PersonView): Promise<boolean> {
  if (person.mergedInto !== undefined) return false
  return person.invitations !== undefined || (await isAccountInUse(cluster, person))
}

/** An entry about a whole lot or sale names no recipient. `withFormerBidders` adds those who have no bid left on the lot. */
export async function* listRecipients(
  context: OutboxContext,
  entry: OutboxEntry,
  { withFormerBidders = false } = {},
): AsyncGenerator<SubjectId> {
  const { auctionId, kind, recipient } = entry
  const isSale = kind === 'CONDITIONS_CORRECTED'
  // Only an entry about an auction has a `seq`.
  const isMovedItem = kind === 'SALE_RESCHEDULED' && entry.seq !== undefined
  if (recipient !== undefined) yield recipient
  else if (auctionId === undefined) return
  else if (isMailKind(kind) && isCallNotice(kind)) yield* (await findFollowers(context.cluster, entry)).keys()
  else if (kind in standingMail || isMovedItem)
    yield* listConcerned(context, auctionId, kind, withFormerBidders)
  else if (kind === 'SALE_RESCHEDULED') yield* listGuests(context, auctionId as string as SaleId)
  else if (isSale || kind === 'LOT_CORRECTED')
    for await (const { bidderId } of listEarlierBidders(context.cluster, { id: auctionId, isSale }))
      yield bidderId
}

/** The notifier decides what each of them has to be told, if anything. */
async function* listConcerned(
  { cluster }: OutboxContext,
  id: AuctionId,
  kind: OutboxEntry['kind'],
  withFormerBidders: boolean,
): AsyncGenerator<SubjectId> {
  const pages = iteratePages((after: number = 0) =>
    cluster.read(reads.concernedBidders, { id, isSale: false, after, limit: biddersPerRead }),
  )
  for await (const page of pages) {
    // Only a correction leads to a message that an ordinary close can contradict.
    if (kind === 'END_OF_AUCTION' && !page.wasCorrected) return
    for (const person of page.people)
      if (person.hasStake || withFormerBidders || kind === 'STANDING_CHANGED') yield person.id
  }
}

async function* listGuests({ cluster }: OutboxContext, saleId: SaleId): AsyncGenerator<SubjectId> {
  for (let after: number | undefined = 0; after !== undefined;) {
    const page: readonly PaddleView[] =
      (await cluster.read(reads.paddles, { saleId, after, limit: biddersPerRead })) ?? []
    for (const { bidderId, status } of page) if (status === 'approved' || status === 'waiting') yield bidderId
    after = page.length < biddersPerRead ? undefined : page.at(-1)?.paddle
  }
}
