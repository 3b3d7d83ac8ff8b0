/**
 * Tells buyers of new auctions that match their interests: notes who has a match, queues the notices that are due, and
 * turns each into an e-mail and a push message. The rules are in state-cluster/machine/office/interests/.
 *
 * Source: docs/internals/spec.md MATCH1 to MATCH6.
 */
import { setImmediate } from 'node:timers/promises'
import { chunk, groupBy, uniq } from 'es-toolkit'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import type { SaleId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import { tagsPerAuctionMax } from '../../../protocol/limits.ts'
import { buildMailMessage, type MailMessage } from '../../../protocol/office/mail.ts'
import { mayReceiveMail } from '../../../protocol/office/mail-kinds.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, ClusterError, type OutboxEntry, reads } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../../engine/access/features.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { NewAuction } from '../../engine/jobs/new-auctions.ts'
import type { OutboxFacts } from '../../engine/jobs/outbox-facts.ts'
import type { OutboxContext } from '../../engine/jobs/published-entries.ts'
import type { PushCorrection } from '../../engine/jobs/publisher.ts'
import type { MailLinks } from './mail-links.ts'
import { readSeller } from './seller-notices.ts'

/** The delay before the next check, by what the last one found. */
const checkAfterMs = { none: 2_000, no_room: 500, due: 50 }
/** A push message holds 4 kB, and a phone shows a few lines. */
const pushedTitles = 3
const pushedTitleLength = 80

const pushHeadings = {
  en: 'New lots match your interests',
  es: 'Hay lotes nuevos que coinciden con tus intereses',
}

/** Rejects with `ClusterError`. */
export async function noteNewAuctions(
  { cluster, groupId }: OutboxContext,
  auctions: readonly NewAuction[],
): Promise<void> {
  if (!(await isFeatureOn(cluster, 'interest_notices'))) return
  const restored = await cluster.read(reads.restoredOutboxPosition, { groupId })
  const fresh = auctions.filter(({ position }) => position > restored)

  for (const lots of Object.values(groupBy(fresh, ({ id }) => `sale ${lotOfId(id)?.saleId ?? ''}`)))
    await noteMatches(cluster, lots)
}

/** The sale that gets a notice of its own. An independent seller's lots go into the daily notice, as single items do. */
async function findAnnouncedSale(cluster: Cluster, lots: readonly NewAuction[]): Promise<SaleId | undefined> {
  const [saleId] = lots.map(({ id }) => lotOfId(id)?.saleId)
  return saleId && (await readSeller(cluster, saleId)) === undefined ? saleId : undefined
}

/** `lots` belong to one sale, or are all single items. */
async function noteMatches(cluster: Cluster, lots: readonly NewAuction[]): Promise<void> {
  const saleId = await findAnnouncedSale(cluster, lots)
  const times = lots.map(({ atMs }) => atMs)
  const newLots = { ...(saleId && { saleId }), fromMs: Math.min(...times), untilMs: Math.max(...times) }

  for (const tags of chunk(uniq(lots.flatMap((lot) => lot.tags)), tagsPerAuctionMax)) {
    const pages = iteratePages((after?: SubjectId) =>
      cluster.read(reads.subscribersToTell, { ...newLots, tags, ...(after && { after }) }),
    )
    for await (const { buyerIds } of pages) {
      // Concurrent commands would share a log entry. A read in this process does not let bids in by itself.
      if (buyerIds.length === 0) await setImmediate()
      else await cluster.propose(firstGroup(cluster), { type: 'note_matches', buyerIds, ...newLots })
    }
  }
}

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

  for (let found: keyof typeof checkAfterMs = 'none'; ; ) {
    await sleep(clock, checkAfterMs[found], stop)
    if (stop.aborted) return

    found = 'none'
    try {
      if (await isFeatureOn(cluster, 'interest_notices'))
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

/** For a NEW_MATCHES entry. The notifier looks up the matches at delivery. Rejects with `ClusterError`. */
export async function* prepareMatchMail(
  context: OutboxContext,
  { mailer, mailLinks }: { readonly mailer: unknown; readonly mailLinks: MailLinks },
  entry: OutboxEntry,
  timeline: number,
  facts: OutboxFacts,
): AsyncGenerator<MailMessage> {
  const { auctionId: about, atMs, position } = entry
  const person = mailer === undefined ? undefined : entry.recipient && (await facts.person(entry.recipient))
  if (!person || !mayReceiveMail(person, 'NEW_MATCHES') || (await isRestored(context, entry))) return

  const recipient = person.mergedInto ?? person.id
  yield buildMailMessage(
    { timeline, groupId: context.groupId, position },
    {
      kind: 'NEW_MATCHES',
      recipient,
      atMs,
      ...mailLinks.buildFor(recipient, 'interests'),
      ...(about && { about }),
    },
  )
}

/** For a NEW_MATCHES entry. Rejects with `ClusterError`. */
export async function* listMatchPushes(
  links: MailLinks,
  context: OutboxContext,
  entry: OutboxEntry,
  facts: OutboxFacts,
): AsyncGenerator<PushCorrection> {
  const buyer = entry.recipient && (await facts.buyer(entry.recipient))
  if (!buyer) return
  const addresses = [buyer.endpoint ?? '', ...(buyer.endpoints ?? []).map(({ url }) => url)]
  if (!addresses.some(subscriptionOf) || (await isRestored(context, entry))) return

  const saleId = entry.auctionId as string | undefined as SaleId | undefined
  const query = {
    buyerId: buyer.id,
    purpose: 'push',
    ...(saleId && { saleId }),
    limit: pushedTitles + 1,
  } as const
  const matches = await context.cluster.read(reads.matches, query)
  if (matches.length === 0) return

  const titles = matches
    .slice(0, pushedTitles)
    .map(({ title }) => [...title].slice(0, pushedTitleLength).join(''))
  const language = (await facts.person(buyer.id))?.language ?? 'en'
  yield {
    buyer,
    kind: 'MATCHING_AUCTIONS',
    push: {
      site: links.baseUrl,
      heading: pushHeadings[language],
      text: [...titles, ...(matches.length > pushedTitles ? ['…'] : [])].join('\n'),
      path: saleId === undefined ? '/#/account' : `/#/sale/${encodeURIComponent(saleId)}`,
    },
  }
}
