/**
 * Queues the notices of matching auctions that are due, and turns each into an e-mail or a push message.
 * interest-matching.ts notes who gets one. The rules are in state-cluster/machine/office/interests/.
 *
 * Source: docs/internals/spec.md MATCH1 to MATCH6, MATCH9.
 */
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { PushNote } from '../../../protocol/auctions/notifications.ts'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import type { SaleId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import { buildMailMessage, type MailMessage } from '../../../protocol/office/mail.ts'
import type { MatchNotice } from '../../../protocol/office/match-notices.ts'
import { findObstacle } from '../../../protocol/office/message-obstacles.ts'
import {
  explainSaleChange,
  headSaleChange,
  listSaleLines,
} from '../../../protocol/office/sale-change-words.ts'
import { type Cluster, ClusterError, type OutboxEntry, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { OutboxFacts } from '../../engine/jobs/outbox-facts.ts'
import type { OutboxContext } from '../../engine/jobs/published-entries.ts'
import type { PushCorrection } from '../../engine/jobs/publisher.ts'
import type { MailLinks } from './mail-links.ts'
import { readHouseZone } from './new-close.ts'

/** The delay before the next check, by what the last one found. */
const checkAfterMs = { none: 2_000, no_room: 500, due: 50 }
/** A push message holds 4 kB, and a phone shows a few lines. */
const pushedTitles = 3
const pushedTitleLength = 80

const pushHeadings = {
  en: 'New lots match your interests',
  es: 'Hay lotes nuevos que coinciden con tus intereses',
}

/** A NEW_MATCHES entry is from before the feature `delivered_notices`, and is for both channels. */
export const isMatchEntry = (kind: OutboxEntry['kind']): boolean =>
  kind === 'NEW_MATCHES' || kind === 'MATCH_MAIL' || kind === 'MATCH_CORRECTION' || kind === 'MATCH_PUSH'

interface QueueContext {
  readonly cluster: Cluster
  readonly clock: Clock
  /** The deployment's time. */
  readonly nowMs: () => number
  readonly serverId: ServerId
  readonly fault: (error: unknown, where: string) => void
}

/** Runs until `stop` aborts. Never rejects. Every server runs it, and each notice is still queued once. */
export async function queueDueMatches(context: QueueContext, stop: AbortSignal): Promise<void> {
  const { clock, cluster, fault, nowMs, serverId } = context

  for (let found: keyof typeof checkAfterMs = 'none'; ;) {
    await sleep(clock, checkAfterMs[found], stop)
    if (stop.aborted) return

    found = 'none'
    try {
      found = await cluster.read(reads.dueMatches, { nowMs: Math.floor(nowMs()) })
      if (found === 'due') await cluster.propose(firstGroup(cluster), { type: 'queue_matches', serverId })
    } catch (error) {
      if (!(error instanceof ClusterError)) fault(error, 'publisher')
    }
  }
}

async function isRestored({ cluster, groupId }: OutboxContext, { position }: OutboxEntry): Promise<boolean> {
  return position <= (await cluster.read(reads.restoredOutboxPosition, { groupId }))
}

/** The notifier looks up the matches at delivery. Rejects with `ClusterError`. */
export async function* prepareMatchMail(
  context: OutboxContext,
  { mailer, mailLinks }: { readonly mailer: unknown; readonly mailLinks: MailLinks },
  entry: OutboxEntry,
  timeline: number,
  facts: OutboxFacts,
): AsyncGenerator<MailMessage> {
  const { auctionId: about, atMs, position } = entry
  if (mailer === undefined || entry.kind === 'MATCH_PUSH') return
  const person = entry.recipient && (await facts.person(entry.recipient))
  const kind = entry.kind === 'MATCH_CORRECTION' ? 'MATCHES_CORRECTED' : 'NEW_MATCHES'
  if (!person || findObstacle(kind, 'mail', person) !== undefined || (await isRestored(context, entry)))
    return

  const recipient = person.mergedInto ?? person.id
  yield buildMailMessage(
    { timeline, groupId: context.groupId, position },
    {
      kind,
      recipient,
      atMs,
      ...mailLinks.buildFor(recipient, 'interests'),
      ...(about && { about }),
    },
  )
}

/** Rejects with `ClusterError`. */
export async function* listMatchPushes(
  links: MailLinks,
  context: OutboxContext,
  entry: OutboxEntry,
  facts: OutboxFacts,
): AsyncGenerator<PushCorrection> {
  const isForPush = entry.kind === 'MATCH_PUSH' || entry.kind === 'NEW_MATCHES'
  const buyer = isForPush && entry.recipient && (await facts.buyer(entry.recipient))
  if (!buyer) return
  const addresses = [buyer.endpoint ?? '', ...(buyer.endpoints ?? []).map(({ url }) => url)]
  if (!addresses.some(subscriptionOf) || (await isRestored(context, entry))) return

  const saleId = entry.auctionId as string | undefined as SaleId | undefined
  const notice = await readPushNotice(context.cluster, buyer.id, saleId)
  if (notice.matches.length === 0 && notice.change === undefined) return
  const kind = notice.change === undefined ? 'NEW_MATCHES' : 'MATCHES_CORRECTED'
  if (findObstacle(kind, 'push', undefined) !== undefined) return

  const language = (await facts.person(buyer.id))?.language ?? 'en'
  const { told } = notice
  yield {
    buyer,
    kind: 'MATCHING_AUCTIONS',
    push: {
      site: links.baseUrl,
      ...(await writePush(context.cluster, notice, language)),
      path: saleId === undefined ? '/#/account' : `/#/sale/${encodeURIComponent(saleId)}`,
      ...(told && { tells: { ...told, toldBy: entry.position } }),
    },
  }
}

type PushNotice = MatchNotice<{ readonly title: string }>

function readPushNotice(cluster: Cluster, buyerId: SubjectId, saleId?: SaleId): Promise<PushNotice> {
  const query = { buyerId, ...(saleId && { saleId }), limit: pushedTitles + 1 }
  return cluster.read(reads.matchNotice, { ...query, channel: 'push' })
}

const shorten = (text: string): string => [...text].slice(0, pushedTitleLength).join('')

async function writePush(
  cluster: Cluster,
  { change, hasEarlierLot, matches, nowMs = 0, place, sellerName, told }: PushNotice,
  language: keyof typeof pushHeadings,
): Promise<Pick<PushNote, 'heading' | 'text'>> {
  const { facts, saleId } = told ?? {}
  const terms = saleId && (await cluster.read(reads.sale, { saleId }))?.terms
  const timeZone = terms && (terms.timeZone ?? (await readHouseZone(cluster)))
  const shown = terms && timeZone && { ...terms, hasEarlierLot, timeZone, place: place && shorten(place) }
  const lines = facts && shown ? listSaleLines(facts, shown, language, nowMs) : []

  if (change !== undefined) {
    const title = terms && sellerName === undefined ? shorten(terms.title) : undefined
    const text = lines.length > 0 ? lines.join('\n') : explainSaleChange(change, language)
    return { heading: headSaleChange(change, title, language), text }
  }
  const titles = matches.slice(0, pushedTitles).map(({ title }) => shorten(title))
  const more = matches.length > pushedTitles ? ['…'] : []
  return { heading: pushHeadings[language], text: [...titles, ...more, ...lines].join('\n') }
}
