/**
 * Queues a reminder for people who watch a lot that closes soon. Each server looks after the lots that it owns.
 * A reminder may be queued again after a restart; the notifier drops it, because the buyer's mail history has the lot.
 */
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, ServerId } from '../../../protocol/ids.ts'
import { closingNoticeMs } from '../../../protocol/mail.ts'
import { findPracticeSale } from '../../../protocol/practice.ts'
import { type Cluster, ClusterError, reads } from '../../../state-cluster/index.ts'

const checkEveryMs = 5_000
const lotsPerRead = 200
const watchesPerRead = 10_000

interface ReminderContext {
  readonly cluster: Cluster
  readonly clock: Clock
  /** The deployment's time, by which lots close. */
  readonly nowMs: () => number
  readonly serverId: ServerId
  readonly fault: (error: unknown, where: string) => void
}

/** Runs until `stop` aborts. Never rejects. */
export async function remindWatchers(context: ReminderContext, stop: AbortSignal): Promise<void> {
  let queued: ReadonlySet<string> = new Set()
  for (;;) {
    await sleep(context.clock, checkEveryMs, stop)
    if (stop.aborted) return
    try {
      queued = await queueReminders(context, queued)
    } catch (error) {
      if (!(error instanceof ClusterError)) context.fault(error, 'publisher')
    }
  }
}

/** Returns the watches whose reminder is queued but not sent yet. */
async function queueReminders(context: ReminderContext, before: ReadonlySet<string>): Promise<Set<string>> {
  const { cluster, serverId } = context
  const queued = new Set<string>()
  // Without this check, a deployment in which nobody watches anything would page through its lots.
  if ((await cluster.read(reads.watchedLots, { limit: 1 })).length === 0) return queued
  const reminded = new Set<string>()
  for await (const auctionIds of listClosingLots(context)) {
    const watches = await cluster.read(reads.watchersToRemind, { auctionIds, limit: watchesPerRead })
    const proposals = []
    for (const { auctionId, buyerId } of watches) {
      const watch = `${buyerId} ${auctionId}`
      queued.add(watch)
      // One entry is enough: the message lists all of the buyer's closing lots. A practice sale has its own message.
      const message = `${buyerId} ${findPracticeSale(auctionId) ?? ''}`
      if (before.has(watch) || reminded.has(message)) continue
      reminded.add(message)
      const command = {
        type: 'queue_mail',
        kind: 'CLOSING_SOON',
        serverId,
        buyerId,
        about: auctionId,
      } as const
      proposals.push(command)
    }
    const first = cluster.groups[0] as GroupId
    while (proposals.length > 0)
      await Promise.all(proposals.splice(0, 100).map((command) => cluster.propose(first, command)))
  }
  return queued
}

async function* listClosingLots({ cluster, nowMs, serverId }: ReminderContext): AsyncGenerator<AuctionId[]> {
  const untilMs = nowMs() + closingNoticeMs
  let after: string | undefined
  do {
    const page = await cluster.read(reads.closing, { limit: lotsPerRead, ...(after && { after }) })
    const soon = page.auctions.filter(({ closesAt }) => closesAt <= untilMs)
    yield soon.filter(({ owner }) => owner === serverId).map(({ id }) => id)
    after = soon.length === page.auctions.length ? page.next : undefined
  } while (after !== undefined)
}
