/**
 * Queues a reminder for people who watch a lot that closes soon, or have bid on it in a timed sale, and another if its
 * closing time then moves. Each server looks after the lots that it owns.
 *
 * A reminder may be queued again after a restart; the notifier drops it, because the buyer's mail history has the lot.
 */

import { chunk, uniq, uniqBy } from 'es-toolkit'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import type { AuctionId, GroupId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import {
  closingNoticeMs,
  closingToleranceMs,
  hasCloseMoved,
  type ToldClose,
  wasRemindedOfSale,
} from '../../../protocol/office/mail.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { findPracticeSale } from '../../../protocol/sales/practice.ts'
import { type Cluster, ClusterError, reads } from '../../../state-cluster/index.ts'

const checkEveryMs = 5_000
const lotsPerRead = 200
const watchesPerRead = 10_000
const peoplePerRead = 1_000
const proposalsAtOnce = 100

interface ReminderContext {
  readonly cluster: Cluster
  readonly clock: Clock
  /** The deployment's time, by which lots close. */
  readonly nowMs: () => number
  readonly serverId: ServerId
  readonly fault: (error: unknown, where: string) => void
}

interface Watch {
  readonly auctionId: AuctionId
  readonly buyerId: SubjectId
  /** The time that the watcher was told, if they have been reminded. */
  readonly closesAt?: number
}

interface ClosingLot {
  readonly id: AuctionId
  readonly closesAt: number
}

/** A lot that is no longer about to close has no time. */
type CheckedLot = Pick<ClosingLot, 'id'> & Partial<ClosingLot>

/** What one check leaves for the next. */
interface Round {
  /** The watches whose message is queued but not sent yet. */
  readonly queued: ReadonlySet<string>
  /** The lots that were close enough to their end to be in a reminder. */
  readonly lotIds: ReadonlySet<AuctionId>
}

const emptyRound: Round = { queued: new Set(), lotIds: new Set() }

/** Runs until `stop` aborts. Never rejects. */
export async function remindWatchers(context: ReminderContext, stop: AbortSignal): Promise<void> {
  let round = emptyRound
  for (;;) {
    await sleep(context.clock, checkEveryMs, stop)
    if (stop.aborted) return
    try {
      round = await queueReminders(context, round)
    } catch (error) {
      if (!(error instanceof ClusterError)) context.fault(error, 'publisher')
    }
  }
}

async function queueReminders(context: ReminderContext, before: Round): Promise<Round> {
  const { cluster, serverId } = context
  const lots = await listClosingLots(context)
  const lotIds = new Set(lots.map(({ id }) => id))
  // These have ended, or were postponed.
  const departed = [...before.lotIds].filter((id) => !lotIds.has(id)).map((id) => ({ id }))
  const steady = [...(await omitWaitingLots(context, lots)), ...departed]
  const watches = [
    ...(await listUnreminded(context, lots)),
    ...(await listMisinformed(context, steady)),
    ...(await listBiddersToTell(context, steady)),
  ]

  const nameWatch = ({ auctionId, buyerId, closesAt }: Watch): string => `${buyerId} ${auctionId} ${closesAt}`
  const fresh = watches.filter((watch) => !before.queued.has(nameWatch(watch)))
  // One entry is enough: the message lists all of the buyer's closing lots. A practice sale has its own message.
  const messages = uniqBy(
    fresh,
    ({ auctionId, buyerId }) => `${buyerId} ${findPracticeSale(auctionId) ?? ''}`,
  )
  const first = cluster.groups[0] as GroupId
  for (const some of chunk(messages, proposalsAtOnce))
    await Promise.all(
      some.map(({ auctionId: about, buyerId }) =>
        cluster.propose(first, { type: 'queue_mail', kind: 'CLOSING_SOON', serverId, buyerId, about }),
      ),
    )
  return { queued: new Set(watches.map(nameWatch)), lotIds }
}

async function listUnreminded(
  { cluster, nowMs }: ReminderContext,
  lots: readonly ClosingLot[],
): Promise<Watch[]> {
  const dueIds = lots.filter(({ closesAt }) => closesAt <= nowMs() + closingNoticeMs).map(({ id }) => id)
  const watches: Watch[] = []
  for (const auctionIds of chunk(dueIds, lotsPerRead))
    watches.push(...(await cluster.read(reads.watchersToRemind, { auctionIds, limit: watchesPerRead })))
  return watches
}

/** While lots wait for their bidders, their closes move again and again. Watchers are told once, when that has ended. */
async function omitWaitingLots(
  { cluster }: ReminderContext,
  lots: readonly ClosingLot[],
): Promise<ClosingLot[]> {
  const waiting = new Set<GroupId>()
  for (const groupId of new Set(lots.map(({ id }) => cluster.groupOf(id)))) {
    const { service } = await cluster.read(reads.owners, { groupId })
    if (service !== undefined) waiting.add(groupId)
  }
  return lots.filter(({ id }) => !waiting.has(cluster.groupOf(id)))
}

/** The watches of open lots whose reminder stated a time that is no longer true. */
async function listMisinformed({ cluster }: ReminderContext, all: readonly CheckedLot[]): Promise<Watch[]> {
  const watches: Watch[] = []
  for (const lots of chunk(all, lotsPerRead)) {
    const reminded = await cluster.read(reads.remindedWatchers, { lots, limit: watchesPerRead })
    watches.push(...(await pickMoved(cluster, reminded)))
  }
  return watches
}

async function pickMoved(cluster: Cluster, reminded: readonly (Watch & ToldClose)[]): Promise<Watch[]> {
  const watches: Watch[] = []
  for (const auctionId of new Set(reminded.map((told) => told.auctionId))) {
    const lot = await cluster.read(reads.auction, { auctionId })
    if (lot?.status !== 'open') continue
    watches.push(...reminded.filter((told) => told.auctionId === auctionId && hasCloseMoved(told, lot)))
  }
  return watches
}

/** The bidders of timed sales who have had no reminder yet, or were told a time that is no longer true. */
async function listBiddersToTell(
  { cluster, nowMs }: ReminderContext,
  lots: readonly CheckedLot[],
): Promise<Watch[]> {
  const times = new Map(lots.map(({ closesAt, id }) => [id, closesAt]))
  const unreminded: Watch[] = []
  const doubtful: (Watch & ToldClose)[] = []
  for await (const { auctionId, buyerId, closes } of listBidders(cluster, [...times.keys()])) {
    const closesAt = times.get(auctionId) ?? Number.POSITIVE_INFINITY
    const told = closes.find((one) => one.auctionId === auctionId)
    if (told !== undefined && Math.abs(told.closesAt - closesAt) >= closingToleranceMs)
      doubtful.push({ ...told, buyerId })
    else if (closesAt <= nowMs() + closingNoticeMs && !wasRemindedOfSale(closes, { id: auctionId, closesAt }))
      unreminded.push({ auctionId, buyerId })
  }
  return [...unreminded, ...(await pickMoved(cluster, doubtful))]
}

/** Each bidder of these lots who gets reminders, with the times in that sale that they have been told. */
async function* listBidders(cluster: Cluster, lotIds: readonly AuctionId[]) {
  for (const saleId of uniq(lotIds.flatMap((id) => lotOfId(id)?.saleId ?? []))) {
    const bids: Watch[] = []
    const inSale = lotIds.filter((id) => lotOfId(id)?.saleId === saleId)
    for (const auctionIds of chunk(inSale, lotsPerRead))
      bids.push(...(await cluster.read(reads.closingBidders, { bookId: saleId, auctionIds })))

    const told = new Map<SubjectId, readonly (ToldClose & Pick<Watch, 'auctionId'>)[]>()
    for (const buyerIds of chunk(uniq(bids.map(({ buyerId }) => buyerId)), peoplePerRead))
      for (const one of await cluster.read(reads.toldCloses, { saleId, buyerIds }))
        told.set(one.buyerId, one.closes)

    for (const bid of bids) {
      const closes = told.get(bid.buyerId)
      if (closes !== undefined) yield { ...bid, closes }
    }
  }
}

/** A reminder also lists the lots that will need one soon, so this looks twice as far ahead. */
async function listClosingLots({ cluster, nowMs, serverId }: ReminderContext): Promise<ClosingLot[]> {
  const untilMs = nowMs() + 2 * closingNoticeMs
  // Most of the time nothing is about to close, and one lot shows that.
  const [next] = (await cluster.read(reads.closing, { limit: 1 })).auctions
  if (next === undefined || next.closesAt > untilMs) return []

  const lots: ClosingLot[] = []
  const pages = iteratePages((after?: string) =>
    cluster.read(reads.closing, { limit: lotsPerRead, ...(after && { after }) }),
  )
  for await (const page of pages) {
    const soon = page.auctions.filter(({ closesAt }) => closesAt <= untilMs)
    lots.push(...soon.filter(({ owner }) => owner === serverId).map(({ closesAt, id }) => ({ id, closesAt })))
    if (soon.length < page.auctions.length) break
  }
  return lots
}
