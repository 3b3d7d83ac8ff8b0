/** The order of notifications while several servers publish, fail and drain. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import type { NotificationMessage } from '../../../protocol/auctions/notifications.ts'
import type { GroupId, ServerId } from '../../../protocol/ids.ts'
import { type Cluster, ClusterError, type Command, reads } from '../../../state-cluster/index.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { GroupDuties } from './group-duties.ts'

const groupId = 0 as GroupId
const uncounted = { add: () => undefined, observe: () => undefined }
const terms = {
  title: 'A jug',
  tags: [],
  format: 'english',
  currency: 'USD',
  openingBid: 1,
  durationMs: 3_600_000,
  increments: [{ from: 0, step: 1 }],
}

let clock: ManualClock
let cluster: MemoryCluster
/** What the queue accepted, as "KIND auction", without dropping duplicates. */
let queued: string[]
let faults: unknown[]
let requests = 0

beforeEach(() => {
  clock = new ManualClock()
  cluster = new MemoryCluster(clock)
  queued = []
  faults = []
})
afterEach(() => expect(faults).toEqual([]))

async function pass(ms: number): Promise<void> {
  for (let at = 0; at < ms; at += 50) {
    await new Promise((resolve) => setImmediate(resolve))
    clock.advance(50)
  }
}

async function ask(fields: object): Promise<void> {
  const command = { subject: 'seller', requestId: `r${++requests}`, ...fields } as Command
  expect(await cluster.propose(groupId, command)).toMatchObject({ ok: true })
}

/** Starts a server's jobs. The test can cut its links to the queue and to the state nodes. */
async function startServer(id: string, publishesForAll?: () => boolean) {
  const links = { queue: true, state: true }
  const unlessCut = <Result>(work: () => Promise<Result>): Promise<Result> =>
    links.state ? work() : Promise.reject(new ClusterError('unavailable', 'the link is cut'))
  const link: Pick<Cluster, 'groups' | 'propose' | 'read'> = {
    groups: cluster.groups,
    propose: (group, command) => unlessCut(() => cluster.propose(group, command)),
    read: (read, args) => unlessCut(() => cluster.read(read, args)),
  }

  const duties = new GroupDuties({
    cluster: link as Cluster,
    clock,
    random: () => 0.01,
    logger: silentLogger,
    metrics: {
      conducted: uncounted,
      conductLateSeconds: uncounted,
      notifications: uncounted,
      notificationFailures: uncounted,
      notificationsDropped: uncounted,
    },
    sink: {
      async publish(messages, isOwned) {
        if (!links.queue || !isOwned()) throw new Error('not sent')
        for (const { event } of messages as NotificationMessage[])
          queued.push(`${event.data.kind} ${event.data.auction?.id}`)
      },
    },
    serverId: id as ServerId,
    groupId,
    webhooksOnly: false,
    windowMax: 8,
    publishesForAll,
    fault: (error) => faults.push(error),
  })
  cluster.subscribe(groupId, (batch) => duties.observe(batch))
  duties.start()
  await pass(200)
  return { duties, links }
}

async function declareDead(serverId: string, epoch: number | undefined): Promise<void> {
  const monitorId = 'monitor'
  await ask({ type: 'acquire_monitor_lease', monitorId, ttlMs: 5_000 })
  const { lease } = await cluster.read(reads.owners, { groupId })
  await ask({ type: 'reassign', monitorId, token: lease?.token, serverId, epoch })
}

const createLot = (auctionId: string, serverId: string) =>
  ask({ type: 'create_auction', auctionId, serverId, terms })
const bid = (auctionId: string, amount: number) =>
  ask({ type: 'place_bid', subject: 'ada', auctionId, amount, kind: 'max' })
const manage = (type: string, auctionId: string) => ask({ type, auctionId, operator: true })

async function openSale(): Promise<void> {
  const charges = { premium: [], taxBasisPoints: 0, taxOn: 'both', feePerLot: 0 }
  const saleTerms = { title: 'Gala', currency: 'USD', charges, needsApproval: false, auctioneers: [] }
  await ask({
    type: 'create_sale',
    saleId: 'gala',
    terms: saleTerms,
  })
  await ask({ type: 'enter_sale', subject: 'ada', saleId: 'gala' })
}

test.each(['fails', 'drains'])(
  'PUBLISH9 OUTBOX11 a reopening follows the win, whose server %s while the queue is down',
  async (how) => {
    const a = await startServer('a')
    const b = await startServer('b')
    const c = await startServer('c')
    await openSale()
    for (const server of [a, b, c]) server.links.queue = false
    for (const lot of ['gala:1', 'gala:2']) {
      await createLot(lot, 'c')
      await bid(lot, 5)
      await manage('close_auction', lot)
    }
    await pass(500)

    // Server a gets both wins. Then each server gets one of the reopened lots.
    if (how === 'drains') await c.duties.release()
    else {
      c.links.state = false
      await declareDead('c', c.duties.epoch)
    }
    for (const lot of ['gala:1', 'gala:2']) await manage('reopen_lot', lot)
    await createLot('other', 'b')
    await bid('other', 5)

    b.links.queue = true
    await pass(5_000)
    expect(queued).toEqual(['NEW_BID other'])

    a.links.queue = true
    c.links.queue = true
    await pass(15_000)
    expect(queued.filter((message) => message.endsWith('gala:2'))).toEqual([
      'NEW_BID gala:2',
      'WON_AUCTION gala:2',
      'REOPENED_AUCTION gala:2',
    ])
    expect(cluster.status().groups[0]?.outboxLength).toBe(0)
  },
)

test('PUBLISH10 a server that was fenced never sends what it had read, and publishes again under its new epoch', async () => {
  await startServer('a')
  const b = await startServer('b')
  await createLot('moved', 'b')
  b.links.queue = false
  await bid('moved', 5)
  await pass(500)

  b.links.state = false
  await declareDead('b', b.duties.epoch)
  await manage('close_auction', 'moved')
  await pass(3_000)
  b.links.queue = true
  await pass(11_000)
  b.links.state = true
  await pass(11_000)

  await createLot('later', 'b')
  await bid('later', 5)
  await pass(500)
  expect(queued).toEqual(['NEW_BID moved', 'WON_AUCTION moved', 'NEW_BID later'])
})

test('OUTBOX12 MEMBERS10 one server publishes the entries of all in order, and the next goes on where it stopped', async () => {
  let deliverer = 'a'
  const a = await startServer('a', () => deliverer === 'a')
  await startServer('b', () => deliverer === 'b')
  const lots = ['one', 'two', 'three']
  for (const [at, lot] of lots.entries()) await createLot(lot, at === 1 ? 'a' : 'b')
  for (const lot of lots) await bid(lot, 5)
  await pass(500)
  expect(queued).toEqual(lots.map((lot) => `NEW_BID ${lot}`))
  expect(cluster.status().groups[0]?.outboxLength).toBe(0)

  a.links.queue = false
  for (const lot of lots) await manage('close_auction', lot)
  await pass(2_000)
  expect(queued).toHaveLength(3)

  deliverer = 'b'
  a.links.queue = true
  await pass(12_000)
  expect(queued.slice(3)).toEqual(lots.map((lot) => `WON_AUCTION ${lot}`))
  expect(cluster.status().groups[0]?.outboxLength).toBe(0)
})
