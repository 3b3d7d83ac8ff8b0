/**
 * Recovery with real nodes: restoring a backup taken during bidding and comparing it with the original, and
 * continuing from a single node's folder after the majority is lost permanently.
 */
import { readdirSync, readFileSync, renameSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import type { Session } from '../../clients/core/index.ts'
import type { AuctionId, RequestId } from '../../protocol/ids.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import { TestCluster } from '../support/cluster.ts'
import { martillo, startHouse, succeeded, until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'
import { startReceiver } from '../support/webhook-receiver.ts'

const cleanUps: (() => unknown)[] = []
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
})

const env = { MARTILLO_BIDS_PER_SECOND: '100000', MARTILLO_BIDS_BURST: '100000', MARTILLO_LOG_LEVEL: 'warn' }

async function withBids(cluster: TestCluster, count: number): Promise<AuctionId> {
  const url = (cluster.servers[0] as Station).url
  const operator = houseHttp(url, cluster.operatorToken())
  const terms = { title: 'A copy', tags: [], openingBid: 100, durationMs: 3_600_000 }
  const { id } = await operator.createAuction(terms)
  const { token } = await operator.registerBuyer({ name: 'Anna', interests: [] })
  const session = openSession(url, token, 'json')
  for (let at = 0; at < count; at++) {
    const bid = { auctionId: id, amount: 1_000 + at * 100, requestId: `bid-${at}` as RequestId }
    expect(await session.placeBid(bid)).toMatchObject({ type: 'bid_accepted' })
  }
  session.close()
  return id
}

describe('copies of the state', () => {
  test('BACKUP1 and BACKUP2: a backup of a running node becomes a house with the same history; a damaged one is refused', async () => {
    const cluster = await TestCluster.open({ nodes: 1, servers: 1, env })
    cleanUps.push(() => cluster.close())
    const id = await withBids(cluster, 300)
    const url = (cluster.servers[0] as Station).url
    const bids = await houseHttp(url).bids(id, { after: 0, limit: 500 })
    const folder = join(cluster.folder, 'backups')
    const health = (cluster.nodes[0] as Station).healthUrl as string
    const made = await martillo(['state', 'backup', folder, '--health', health, '--json'])
    const { path } = JSON.parse(succeeded(made).stdout) as { path: string }
    expect(readdirSync(folder)).toHaveLength(1)

    const dataDir = join(cluster.folder, 'restored')
    const restore = (file: string, to: string, name = 'restored') =>
      martillo(['state', 'restore', file, '--live', '--data', to, '--cluster', name, '--json'])
    const restored = await restore(path, dataDir)
    expect(succeeded(restored).stdout).toContain('"event":"restored"')
    const house = await startHouse({ dataDir })
    cleanUps.push(() => house.stop('SIGKILL'))
    expect((await houseHttp(house.url).bids(id, { after: 0, limit: 500 })).bids).toEqual(bids.bids)

    const again = await restore(path, dataDir)
    expect(again.code, 'nothing is overwritten').toBe(1)
    const same = await restore(path, join(cluster.folder, 'same'), 'martillo')
    expect(same.stderr).toContain('another name')
    const bytes = readFileSync(path)
    const damaged = join(folder, 'damaged')
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] as number) ^ 1
    writeFileSync(damaged, bytes)
    expect((await restore(damaged, join(cluster.folder, 'from-damaged'))).code).toBe(1)
    truncateSync(path, bytes.length - 20)
    const cut = await restore(path, join(cluster.folder, 'from-cut'))
    expect(cut.code).toBe(1)
    expect(cut.stderr).toContain('backup')
  })

  test('MEMBER5: when the majority is lost permanently, one folder continues alone, under another name', async () => {
    const cluster = await TestCluster.open({ nodes: 3, servers: 1, env })
    cleanUps.push(() => cluster.close())
    const id = await withBids(cluster, 50)
    await cluster.untilEqual()
    const [left, ...gone] = cluster.nodes as [Station, Station, Station]
    const server = cluster.servers[0] as Station
    for (const node of [...gone, left, server]) await node.kill()
    const recover = (...more: string[]) =>
      martillo(['state', 'recover', '--data', left.dataDir, '--cluster', 'rescued', ...more])
    const hasty = await recover()
    expect(hasty.code).toBe(2)
    expect(hasty.stderr).toContain('--accept-loss')
    const recovered = await recover('--accept-loss', '--json')
    expect(succeeded(recovered).stdout).toContain('"event":"recovered"')
    await expect(left.start()).rejects.toThrow('belongs to cluster')
    await left.start({ MARTILLO_CLUSTER: 'rescued', MARTILLO_MEMBERS: `1=127.0.0.1:${left.port}` })
    await server.start()
    const view = await houseHttp(server.url).auction(id)
    expect(view).toMatchObject({ bidCount: 50, status: 'open' })
    await withBids(cluster, 5)
  })
})

/** What one watcher sees of an auction now. */
function watched(session: Session, id: AuctionId): { seq: number; price: number | null; status: string } {
  const now = { seq: 0, price: null as number | null, status: '' }
  session.watch(id, (update) => {
    if (update.type === 'refused') throw new Error(`the house refused to be watched: ${update.code}`)
    const { seq, price, status } = update.auction
    Object.assign(now, { seq, price, status })
  })
  return now
}

test('TIMELINE5, TIMELINE6 and CLIENT23: a sale that ends again in a restored house is notified again, and shown as it is', async () => {
  const cluster = await TestCluster.open({ nodes: 1, servers: 1, hasNotifier: true, env })
  cleanUps.push(() => cluster.close())
  const receiver = await startReceiver()
  cleanUps.push(() => receiver.stop())
  const [node] = cluster.nodes as [Station]
  const [server] = cluster.servers as [Station]
  const operator = houseHttp(server.url, cluster.operatorToken())
  const terms = { title: 'Sold twice', tags: [], openingBid: 100, durationMs: 3_600_000 }
  const { id } = await operator.createAuction(terms)
  const endpoint = receiver.endpoint('anna')
  const anna = await operator.registerBuyer({ name: 'Anna', interests: [], endpoint })
  const bob = await operator.registerBuyer({ name: 'Bob', interests: [] })
  const [hers, his] = [anna, bob].map(({ token }) => openSession(server.url, token, 'json')) as [
    Session,
    Session,
  ]
  cleanUps.push(
    () => hers.close(),
    () => his.close(),
  )
  const bid = async (session: Session, amount: number, requestId: string): Promise<void> => {
    const placed = { auctionId: id, amount, requestId: requestId as RequestId }
    expect(await session.placeBid(placed)).toMatchObject({ type: 'bid_accepted' })
  }
  const seen = watched(hers, id)
  await bid(hers, 1_000, 'first')
  const folder = join(cluster.folder, 'backups')
  const made = await martillo(['state', 'backup', folder, '--health', node.healthUrl as string, '--json'])
  const { path } = JSON.parse(succeeded(made).stdout) as { path: string }

  const wins = new Set<string>()
  /** Resolves with the id of her win notification. Earlier notifications may be delivered again. */
  const sell = async (hisBid: number, herBid: number): Promise<string> => {
    await bid(his, hisBid, `his-${hisBid}`)
    await bid(hers, herBid, `hers-${herBid}`)
    await operator.manage(id, 'close')
    const won = () => receiver.received.find(({ id, body }) => body.includes('WON_AUCTION') && !wins.has(id))
    await receiver.until(() => won() !== undefined)
    const { id: win } = won() as { id: string }
    wins.add(win)
    return win
  }
  const first = await sell(3_000, 9_000)
  await until('she sees the first end', () => seen.status === 'sold' && seen.seq > 4)
  const { seq, price } = seen

  const notifier = cluster.notifier as Station
  for (const station of [server, notifier, node]) await station.kill()
  renameSync(node.dataDir, `${node.dataDir}.lost`)
  const argv = ['state', 'restore', path, '--live', '--data', node.dataDir, '--cluster', 'restored', '--json']
  succeeded(await martillo(argv))
  await node.start({ MARTILLO_CLUSTER: 'restored' })
  await Promise.all([server.start(), notifier.start()])
  await until('she sees the house as it is now', () => seen.status === 'open' && seen.seq < seq)
  expect(seen.price).toBe(100)
  const second = await sell(2_000, 5_000)
  expect(second.replace(/^t\d+-/, ''), 'the position is given out again').toBe(first)
  await until('she sees the second end', () => seen.status === 'sold')
  expect(seen.price).not.toBe(price)
  expect(seen).toMatchObject({ seq, price: (await operator.auction(id)).hammerPrice })
})
