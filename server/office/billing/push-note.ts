/**
 * Writes the part of a push message that only the office knows, and the messages that may have to replace earlier ones. The
 * notifier decides which of them a browser gets.
 *
 * Source: docs/internals/spec.md PUSH3, PUSH4.
 */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { findStanding, type LotWord, takesBids } from '../../../protocol/auctions/last-word.ts'
import type {
  NotificationData,
  NotificationKind,
  PushNote,
} from '../../../protocol/auctions/notifications.ts'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import { summariseNextStep } from '../../../protocol/office/billing/next-step.ts'
import type { NewClose } from '../../../protocol/office/mail.ts'
import { isCallNotice, isLinkMail, type MailKind, messageRules } from '../../../protocol/office/mail-kinds.ts'
import { findObstacle } from '../../../protocol/office/message-obstacles.ts'
import { describeNewClose } from '../../../protocol/office/new-close.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { formatMoney } from '../../../protocol/values/local-formats.ts'
import { type BuyerView, type Cluster, type OutboxEntry, reads } from '../../../state-cluster/index.ts'
import type { OutboxFacts } from '../../engine/jobs/outbox-facts.ts'
import type { OutboxContext } from '../../engine/jobs/published-entries.ts'
import type { PushCorrection } from '../../engine/jobs/publisher.ts'
import { readPeople } from '../directory/contacts.ts'
import { findFollowers, writeCallPush } from '../mail/call-notices.ts'
import type { MailLinks } from '../mail/mail-links.ts'
import { readNewClose } from '../mail/new-close.ts'
import { findMailKind, listRecipients } from '../mail/outbox-mail.ts'
import { readNextStep } from './own-bill.ts'

interface Wording {
  readonly kind: NotificationKind
  /** Default: the browser's own heading for the kind. */
  readonly heading?: { readonly en: string; readonly es: string }
}

const wordings: Readonly<Record<LotWord['told'], Wording>> = {
  won: { kind: 'WON_AUCTION' },
  outbid: { kind: 'OUTBID' },
  reopened: { kind: 'REOPENED_AUCTION' },
  withdrawn: { kind: 'CANCELED_AUCTION' },
  leading: { kind: 'NEW_BID', heading: { en: 'You are in the lead', es: 'Vas ganando' } },
  none: { kind: 'OUTBID', heading: { en: 'You are not in the lead', es: 'No vas ganando' } },
  lost: {
    kind: 'END_OF_AUCTION',
    heading: { en: 'You are not the buyer of this lot', es: 'No se te ha adjudicado este lote' },
  },
}

/** The words that an ordinary notification says. The others are only ever corrections. */
const notifiedWords = ['won', 'outbid', 'reopened', 'withdrawn', 'lost'] as const

async function readLotWord(cluster: Cluster, auction: AuctionView, bidderId: SubjectId): Promise<LotWord> {
  return findStanding({
    auction,
    you: await cluster.read(reads.standing, { auctionId: auction.id, bidderId }),
  })
}

async function writeNote(
  cluster: Cluster,
  links: MailLinks,
  auction: AuctionView,
  recipient: SubjectId,
  says: LotWord,
): Promise<PushNote> {
  const site = links.baseUrl
  const { heading } = wordings[says.told]
  if (heading === undefined && says.told !== 'won') return { site, says }

  const [person] = await readPeople(cluster, [recipient])
  const language = person?.language ?? 'en'
  if (heading !== undefined) return { site, says, heading: heading[language] }

  const payUrl = links.buildBillUrl(auction.id, recipient)
  const next = await readNextStep(cluster, { about: auction.id, recipient, ...(payUrl && { payUrl }) })
  const amount = says.price === undefined ? '' : formatMoney(says.price, auction.currency, language)
  return {
    site,
    says,
    text: [amount, summariseNextStep(next, language)].filter(Boolean).join(' · '),
    ...(payUrl && next?.type === 'pay_by_card' && { path: payUrl.slice(site.length) }),
  }
}

/** Rejects with `ClusterError`. */
export async function writePushNote(
  cluster: Cluster,
  links: MailLinks,
  data: NotificationData,
): Promise<PushNote> {
  const { auction, kind, recipient } = data
  const told = notifiedWords.find((word) => wordings[word].kind === kind)
  if (auction === undefined || told === undefined) return { site: links.baseUrl }
  if (told !== 'won') return await writeNote(cluster, links, auction, recipient, { told })

  // In a lot that sold before `one_answer`, only the notification has the price of one of several buyers.
  const { price = data.price } = await readLotWord(cluster, auction, recipient)
  return await writeNote(cluster, links, auction, recipient, { told, ...(price !== undefined && { price }) })
}

const isNotified = (cause: MailKind): boolean => messageRules[cause].pushesStanding === 'with_notification'
const isAboutSale = (cause: MailKind): boolean => isLinkMail(cause) || cause === 'SECTION_WON'

/** The people whom an entry may concern. An entry names only one account of joined paddles, but each has its browsers. */
async function* listReaders(
  context: OutboxContext,
  entry: OutboxEntry,
  cause: MailKind,
): AsyncGenerator<SubjectId> {
  const about: string = entry.auctionId ?? ''
  const saleId = isAboutSale(cause) ? (about as SaleId) : lotOfId(about)?.saleId

  // A reopening is pushed to everybody who ever bid, so its correction must reach them all.
  for await (const bidderId of listRecipients(context, entry, { withFormerBidders: true })) {
    if (!isNotified(cause)) yield bidderId
    const paddle = saleId && (await context.cluster.read(reads.paddle, { saleId, bidderId }))
    yield* paddle?.partnerIds ?? []
  }
}

/** The readers who have a push subscription, each once. */
async function* listSubscribers(
  readers: AsyncIterable<SubjectId> | Iterable<SubjectId>,
  facts: OutboxFacts,
): AsyncGenerator<{ readonly buyer: BuyerView; readonly readerId: SubjectId }> {
  const seen = new Set<SubjectId>()
  for await (const readerId of readers) {
    const buyer = await facts.buyer(readerId)
    if (buyer === undefined || seen.has(buyer.id)) continue
    seen.add(buyer.id)

    const { endpoint = '', endpoints = [] } = buyer
    if ([endpoint, ...endpoints.map(({ url }) => url)].some(subscriptionOf)) yield { buyer, readerId }
  }
}

function listPushedLots({ endpoints = [] }: BuyerView, saleId: string): Set<AuctionId> {
  const ids = endpoints.flatMap(({ pushed = [] }) => pushed.map(({ auctionId }) => auctionId))
  return new Set(ids.filter((id) => lotOfId(id)?.saleId === saleId))
}

const changesWin = (cause: MailKind): boolean => messageRules[cause].pushesStanding === 'always'

/** Returns `undefined` for a win that staff have yet to announce. */
async function chooseWord(
  cluster: Cluster,
  cause: MailKind,
  auction: AuctionView,
  buyerId: SubjectId,
): Promise<LotWord | undefined> {
  const now = await readLotWord(cluster, auction, buyerId)

  // A buyer who never bid is not told of the next close, and so needs a message that stays true.
  if (cause === 'WIN_UNDONE' && takesBids(auction)) return { told: now.told === 'none' ? 'lost' : 'reopened' }
  if (now.told !== 'won' || changesWin(cause) || cause === 'WON_AUCTION') return now

  const bookId = lotOfId(auction.id)?.saleId ?? auction.id
  const announced = await cluster.read(reads.announcedWins, { bookId, buyerId })
  return announced.includes(auction.id) ? now : undefined
}

/** These messages name no lot, so they replace none that a browser shows. */
async function* listNewCloses(
  links: MailLinks,
  context: OutboxContext,
  entry: OutboxEntry,
  facts: OutboxFacts,
  close: NewClose,
): AsyncGenerator<PushCorrection> {
  for await (const { buyer } of listSubscribers(listRecipients(context, entry), facts)) {
    const text = describeNewClose(close, (await facts.person(buyer.id))?.language ?? 'en')
    yield {
      buyer,
      kind: 'REOPENED_AUCTION',
      push: { site: links.baseUrl, heading: close.title, text, path: close.path },
    }
  }
}

async function* listCallPushes(
  links: MailLinks,
  { cluster }: OutboxContext,
  entry: OutboxEntry,
  facts: OutboxFacts,
): AsyncGenerator<PushCorrection> {
  const firstLots = await findFollowers(cluster, entry)
  for await (const { buyer, readerId } of listSubscribers(firstLots.keys(), facts)) {
    const auction = await facts.auction(firstLots.get(readerId) as AuctionId)
    if (auction === undefined) continue

    const note = writeCallPush(entry, auction, (await facts.person(buyer.id))?.language ?? 'en')
    yield { buyer, auction, kind: 'REOPENED_AUCTION', push: { site: links.baseUrl, ...note } }
  }
}

/** Says where each subscriber stands after an entry that can make an earlier message untrue. Rejects with `ClusterError`. */
export async function* listPushCorrections(
  links: MailLinks,
  context: OutboxContext,
  entry: OutboxEntry,
  facts: OutboxFacts,
): AsyncGenerator<PushCorrection> {
  const { cluster } = context
  const about = entry.auctionId
  const cause = findMailKind(entry.kind)
  if (cause === undefined || about === undefined || isPractice(about)) return

  const close = cause === 'SALE_RESCHEDULED' ? await readNewClose(cluster, about) : undefined
  if (findObstacle(cause, 'push', undefined, { hasNewClose: close !== undefined }) !== undefined) return
  if (close !== undefined) return yield* listNewCloses(links, context, entry, facts, close)
  if (isCallNotice(cause)) return yield* listCallPushes(links, context, entry, facts)

  for await (const { buyer, readerId } of listSubscribers(listReaders(context, entry, cause), facts)) {
    const onlyCorrects = !changesWin(cause) || readerId !== entry.recipient
    for (const auctionId of isAboutSale(cause) ? listPushedLots(buyer, about) : [about]) {
      const auction = await facts.auction(auctionId)
      const says = auction && (await chooseWord(cluster, cause, auction, buyer.id))
      if (auction === undefined || says === undefined) continue

      const note = await writeNote(cluster, links, auction, buyer.id, says)
      yield {
        buyer,
        auction,
        kind: wordings[says.told].kind,
        push: { ...note, ...(onlyCorrects && { onlyCorrects }) },
      }
    }
  }
}
