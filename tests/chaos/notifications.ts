/**
 * Chaos test: hundreds of buyers with healthy and broken webhooks, while the notifier and the servers are
 * killed.
 *
 * Healthy webhooks must get all their notifications, in order. Those for broken webhooks must become dead
 * letters, and arrive after the webhooks are fixed and `martillo notifications dead retry` is run. The
 * expected notifications are derived from the public history alone.
 *
 * Source: docs/internals/spec.md NOTE2 to NOTE12, NOTE25.
 */
import { ProblemError } from '../../clients/core/index.ts'
import { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { TestCluster } from '../support/cluster.ts'
import { martillo } from '../support/processes.ts'
import { auditNotifications } from './audit-notifications.ts'
import { type Drill, type DrillOptions, type DrillReport, openLimits } from './drill.ts'
import { anyServer, httpOver, pause } from './load.ts'
import { failingSorts, Receivers, type Sort, takingSorts } from './receivers.ts'
import type { AuditedAuction, Finding, HistoryRow, Post } from './record.ts'

const buyersDefault = 500
const auctionsDefault = 200
const bidsAtOnce = 16
/** This many in ten buyers have a failing webhook. */
const failingOfTen = 2
const openMs = { least: 40_000, most: 50_000 }
const killEveryMs = 5_000
/** After this long without a notification, no more are expected. */
const silenceMs = 60_000
const lookMs = 1_000
/**
 * Generous, because a host that never responded is limited to a kilobyte per second for all its buyers
 * (NOTE20).
 */
const deadMsMax = 300_000
/**
 * Messages that were still in flight can become dead letters after the first retry, so retry several times.
 */
const retriesMax = 4
const findingsShownMax = 20

const env: NodeJS.ProcessEnv = {
  ...openLimits,
  MARTILLO_LOG_LEVEL: 'warn',
  // A dead letter after seconds, not minutes.
  MARTILLO_WEBHOOK_BACKOFF_BASE_MS: '200',
  MARTILLO_WEBHOOK_BACKOFF_MAX_MS: '1000',
  MARTILLO_WEBHOOK_TIMEOUT_MS: '3000',
}

interface Buyer {
  readonly id: SubjectId
  readonly sort: Sort
  readonly http: ReturnType<typeof httpOver>
}

interface Field {
  readonly cluster: TestCluster
  readonly receivers: Receivers
  readonly operator: ReturnType<typeof httpOver>
  readonly buyers: readonly Buyer[]
  readonly auctionIds: readonly AuctionId[]
  readonly random: Random
  /** Who made the bid behind an event, by auction and `seq`. */
  readonly bidders: Map<string, SubjectId>
}

async function open(cluster: TestCluster, receivers: Receivers, options: DrillOptions): Promise<Field> {
  const { auctions = auctionsDefault, clients = buyersDefault, seed } = options
  const urls = cluster.serverUrls
  const over = anyServer(urls)
  const operator = httpOver(urls, over, cluster.operatorToken())
  const random = new Random(seed)
  const buyers: Buyer[] = []
  for (let at = 0; at < clients; at++) {
    const some: readonly Sort[] = at % 10 < failingOfTen ? failingSorts : takingSorts
    const sort = some[Math.floor(at / 10) % some.length] as Sort
    const endpoint = receivers.endpoint(sort, `${at}`)
    const made = await operator.registerBuyer({ name: `Buyer ${at}`, interests: [], endpoint })
    receivers.register(made.id, made.webhookSecret as string)
    buyers.push({ id: made.id, sort, http: httpOver(urls, over, made.token) })
  }
  const auctionIds: AuctionId[] = []
  for (let at = 0; at < auctions; at++) {
    const durationMs = Math.round(openMs.least + random.unit() * (openMs.most - openMs.least))
    const { id } = await operator.createAuction({ title: `Lot ${at}`, openingBid: 100, durationMs })
    auctionIds.push(id)
  }
  return { cluster, receivers, operator, buyers, auctionIds, random, bidders: new Map() }
}

/** Buyers bid on random auctions until all have ended. */
async function bid({ auctionIds, bidders, buyers, random }: Field): Promise<void> {
  const open = new Set(auctionIds)
  const amounts = new Map<AuctionId, number>()
  const one = async (): Promise<void> => {
    while (open.size > 0) {
      const auctionId = [...open][random.below(open.size)] as AuctionId
      const { http, id } = buyers[random.below(buyers.length)] as Buyer
      const amount = Math.ceil((amounts.get(auctionId) ?? 100) * (1 + random.unit() / 10)) + 100
      amounts.set(auctionId, amount)
      try {
        const { seq } = await http.placeBid({ auctionId, amount, kind: 'exact' })
        bidders.set(`${auctionId} ${seq}`, id)
      } catch (error) {
        if (!(error instanceof ProblemError)) throw error
        const { code } = error.problem
        if (code === 'auction_closed') open.delete(auctionId)
        else if (code !== 'bid_too_low' && code !== 'already_leading') throw error
      }
      await pause(100 * random.unit())
    }
  }
  await Promise.all(Array.from({ length: bidsAtOnce }, one))
}

/** Kills the notifier and the servers in turn, until `isOver`. */
async function kill({ cluster }: Field, isOver: () => boolean, count: (name: string) => void): Promise<void> {
  for (let turn = 0; !isOver(); turn++) {
    await pause(killEveryMs)
    const server = cluster.servers[Math.floor(turn / 2) % cluster.servers.length]
    const victim = turn % 2 === 0 ? cluster.notifier : server
    if (victim === undefined || isOver()) return
    count(victim === server ? 'serversKilled' : 'notifiersKilled')
    await victim.kill()
    await victim.start()
  }
}

async function historyOf({ bidders, operator }: Field, auctionId: AuctionId): Promise<readonly HistoryRow[]> {
  const rows: HistoryRow[] = []
  for (let after: number | undefined = 0; after !== undefined;) {
    const page: Awaited<ReturnType<typeof operator.bids>> = await operator.bids(auctionId, {
      after,
      limit: 500,
    })
    for (const row of page.bids) {
      const bidder = bidders.get(`${auctionId} ${row.seq}`)
      rows.push({ ...row, own: bidder === undefined ? [] : [{ bidder, amount: row.price, requestId: '' }] })
    }
    after = page.next
  }
  return rows
}

/** Lists the missing or wrong notifications of the selected buyers. */
function faultsOf(
  auctions: readonly AuditedAuction[],
  posts: readonly Post[],
  isMeant: (recipient: string) => boolean,
): readonly Finding[] {
  const findings: Finding[] = []
  auditNotifications(auctions, posts, (rule, auctionId, facts) => {
    const [, recipient = ''] = / to (\S+)/.exec(facts) ?? []
    if (isMeant(recipient)) findings.push({ rule, auctionId, facts })
  })
  return findings
}

/** Waits while notifications still come and some are missing. */
async function settled(
  receivers: Receivers,
  find: () => readonly Finding[],
  forMs = silenceMs,
): Promise<readonly Finding[]> {
  let count = -1
  let sinceMs = performance.now()
  for (;;) {
    const beganMs = performance.now()
    const findings = find()
    if (findings.length === 0 || performance.now() - sinceMs > forMs) return findings
    if (receivers.posts.length !== count) [count, sinceMs] = [receivers.posts.length, performance.now()]
    await pause(Math.max(lookMs, 10 * (performance.now() - beganMs)))
  }
}

/** Lists notifications that reached a buyer out of order within one auction. */
function disorderIn(posts: readonly Post[]): readonly string[] {
  const last = new Map<string, number>()
  const faults: string[] = []
  for (const { auctionId, id, recipient, seq = 0 } of posts) {
    const line = `${recipient} ${auctionId}`
    const before = last.get(line) ?? 0
    if (seq < before) faults.push(`${id} of event ${seq} came after that of ${before}`)
    last.set(line, Math.max(seq, before))
  }
  return faults
}

interface Outcome {
  readonly counts: Record<string, number>
  readonly missed: string[]
  readonly findings: Finding[]
  count(name: string, by?: number): void
}

function newOutcome(): Outcome {
  const counts: Record<string, number> = {}
  return {
    counts,
    missed: [],
    findings: [],
    count(name, by = 1) {
      counts[name] = (counts[name] ?? 0) + by
    },
  }
}

async function auctionsOf(field: Field): Promise<readonly AuditedAuction[]> {
  const auctions: AuditedAuction[] = []
  for (const id of field.auctionIds) {
    const view = await field.operator.auction(id)
    auctions.push({ id, firstClosesAt: view.closesAt, view, history: await historyOf(field, id) })
  }
  return auctions
}

/** Runs `martillo notifications dead …`, and returns the recipients of the letters that it lists. */
async function letters({ cluster }: Field, ...argv: readonly string[]): Promise<readonly string[]> {
  const queueEnv = cluster.queue?.facts['env'] as NodeJS.ProcessEnv
  const { stdout } = await martillo(['notifications', 'dead', ...argv, '--json'], { ...env, ...queueEnv })
  return [...stdout.matchAll(/"recipient":"([^"]+)"/g)].map(([, recipient]) => recipient as string)
}

/**
 * Checks that the notifications for failing webhooks become dead letters, and arrive once the webhooks are
 * fixed.
 */
async function retryDead(
  field: Field,
  { count, findings, missed }: Outcome,
  find: (isMeant: (who: string) => boolean) => readonly Finding[],
): Promise<void> {
  const { buyers, receivers } = field
  const failing = buyers.filter(({ sort }) => (failingSorts as readonly Sort[]).includes(sort))
  const ids = new Set<string>(failing.map(({ id }) => id))
  const owed = new Set(find((who) => ids.has(who)).map(({ facts }) => / to (\S+)/.exec(facts)?.[1] as string))
  count('failingBuyersOwed', owed.size)
  let without = [...owed]
  for (const endMs = performance.now() + deadMsMax; performance.now() < endMs; await pause(lookMs)) {
    const dead = new Set(await letters(field, 'list', '--limit', '100000'))
    without = [...owed].filter((buyer) => !dead.has(buyer))
    if (without.length === 0) break
  }
  missed.push(...without.map((buyer) => `${buyer} has no dead letter`))
  await receivers.mend()
  let rest: readonly Finding[] = []
  for (let round = 0; round < retriesMax; round++) {
    count('retried', (await letters(field, 'retry', '--all')).length)
    rest = await settled(receivers, () => find(() => true), silenceMs / retriesMax)
    if (rest.length === 0) break
  }
  findings.push(...rest)
}

async function playIn(field: Field, outcome: Outcome, note: (text: string) => void): Promise<void> {
  const { buyers, cluster, receivers } = field
  const { count, findings, missed } = outcome
  note('bidding')
  let isOver = false
  const bidding = bid(field).finally(() => {
    isOver = true
  })
  await Promise.all([bidding, kill(field, () => isOver, count)])
  await cluster.heal()
  const auctions = await auctionsOf(field)
  count('buyers', buyers.length)
  count('auctions', auctions.length)
  count('bids', field.bidders.size)
  const healthy = new Set<string>(
    buyers.filter(({ sort }) => (takingSorts as readonly Sort[]).includes(sort)).map(({ id }) => id),
  )
  const find = (isMeant: (who: string) => boolean): readonly Finding[] =>
    faultsOf(auctions, receivers.posts, isMeant)
  note('waiting for the healthy webhooks')
  findings.push(...(await settled(receivers, () => find((who) => healthy.has(who)))))
  count('notifications', receivers.posts.length)
  // Check the order now, because retried dead letters arrive after newer notifications.
  missed.push(...disorderIn(receivers.posts).slice(0, findingsShownMax))
  note('waiting for the dead letters of the others, and retrying them')
  await retryDead(field, outcome, find)
  count('repeats', receivers.repeats)
  count('findings', findings.length)
}

export const notifications: Drill = {
  name: 'notifications',
  description: `${buyersDefault} buyers with webhooks of all sorts, while notifier and servers are killed; dead letters are retried`,
  async run(options): Promise<DrillReport> {
    const { note, seed } = options
    const receivers = await Receivers.open()
    const cluster = await TestCluster.open({ nodes: 3, servers: 2, monitors: 2, hasNotifier: true, env })
    const outcome = newOutcome()
    const { counts, findings, missed } = outcome
    try {
      note('registering buyers')
      await playIn(await open(cluster, receivers, options), outcome, note)
    } catch (error) {
      missed.push((error as Error).message)
    } finally {
      await cluster.close()
      receivers.close()
    }
    return {
      drill: 'notifications',
      passed: missed.length === 0 && findings.length === 0,
      seed,
      counts,
      missed,
      findings: findings.slice(0, findingsShownMax),
    }
  },
}
