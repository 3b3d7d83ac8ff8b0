import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { nameIdOf, timelineIn } from '../../lib/wire/cluster-id.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import { type AuctionId, type GroupId, timelineOf } from '../../protocol/ids.ts'
import { freePort } from '../../tests/support/ports.ts'
import { until } from '../../tests/support/until.ts'
import {
  clusterIdOf,
  MembershipClient,
  openSingleNode,
  recoverFolder,
  restoreBackup,
  type StateNode,
} from '../index.ts'
import { reads } from '../machine/index.ts'
import { auctionIdOf, createAuction, enlistServer, placeBid } from '../replica/testing/workload.ts'
import { hashesOf, NodeBench, type TestMembers } from './testing/nodes.ts'

const first = 0 as GroupId
const lot = auctionIdOf(0)
const one = { groupCount: 1 }

let bench: NodeBench
const open: { close(): Promise<void> }[] = []

beforeEach(() => {
  bench = new NodeBench()
})

afterEach(async () => {
  for (const node of open.splice(0).reverse()) await node.close()
  await bench.close()
})

/** A house of one node with an auction and `bids` bids, stopped. */
async function madeHouse(bids: number): Promise<TestMembers> {
  const members = await bench.membersOf(1)
  const node = await bench.open(1, members, one)
  const remote = await bench.link(members)
  await remote.propose(first, enlistServer)
  await remote.propose(first, createAuction(0))
  for (let at = 0; at < bids; at++) await remote.propose(first, placeBid(at, 0))
  await remote.close()
  await node.close()
  return members
}

const recover = (dataDir: string) =>
  recoverFolder({ dataDir, clusterId: clusterIdOf('rescued'), nowMs: Date.now() })

async function* bytesOf(parts: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* parts
}

async function single(dataDir: string) {
  const node = await openSingleNode({
    dataDir,
    onFatal(error) {
      throw error
    },
  })
  open.push(node)
  return node
}

describe('timelines', () => {
  it('TIMELINE4: two folders that are recovered under one name refuse each other, and a server that knows the other one', async () => {
    const members = await madeHouse(5)
    const here = join(bench.folder, 'here')
    const there = join(bench.folder, 'there')
    for (const dataDir of [here, there]) {
      cpSync(bench.dataDirOf(1), dataDir, { recursive: true })
      await recover(dataDir)
    }
    const faults: string[] = []
    const options = { ...one, cluster: 'rescued' }
    const node = await bench.open(1, members, { ...options, dataDir: here })
    await until(() => node.isReady())
    const server = await bench.link(members, 'server:s1')
    await node.close()
    const other = await bench.open(1, members, { ...options, dataDir: there })
    await until(() => other.isReady())
    await expect(server.propose(first, enlistServer)).rejects.toMatchObject({ code: 'unavailable' })
    expect(nameIdOf(other.clusterId)).toBe(nameIdOf(node.clusterId))
    expect(timelineIn(other.clusterId)).not.toBe(timelineIn(node.clusterId))
    const refused = await bench.open(
      2,
      new Map([...members, [2, { host: '127.0.0.1', port: await freePort() }]]),
      {
        ...options,
        isJoining: true,
      },
    )
    await until(() => refused.clusterId === other.clusterId)
    await other.close()
    const again = await bench.open(1, members, { ...options, dataDir: here })
    await until(() => again.isReady())
    await refused.close()
    const stranger = await bench.open(
      2,
      new Map([...members, [2, { host: '127.0.0.1', port: await freePort() }]]),
      {
        ...options,
        note: (event, facts) => event === 'peer_fault' && faults.push(String(facts['reason'])),
      },
    )
    await until(() => faults.some((reason) => reason.includes('wrong_cluster')))
    expect(stranger.groups()[0]?.lastIndex).toBe(0)
    await until(() => server.status().ready)
    expect(server.clusterId).toBe(again.clusterId)
  })

  it('TIMELINE3 and TIMELINE4: a node joins a recovered house, learns its timeline for good, and may lead it', async () => {
    const members = await madeHouse(5)
    await recover(bench.dataDirOf(1))
    const options = { ...one, cluster: 'rescued' }
    const node = await bench.open(1, members, options)
    const second = { host: '127.0.0.1', port: await freePort() }
    const both: TestMembers = new Map([...members, [2, second]])
    const newcomer = await bench.open(2, both, { ...options, isJoining: true })
    const remote = await bench.link(members)
    await until(async () => (await remote.changeMembers(first, { type: 'add', nodeId: 2, ...second })).ok)
    await until(async () => (await remote.members(first)).filter(({ role }) => role === 'voter').length === 2)
    expect(newcomer.clusterId).toBe(node.clusterId)
    const timeline = timelineOf((await remote.read(reads.auction, { auctionId: lot }))?.epoch ?? 0)
    expect(timeline).toBeGreaterThan(0)
    await node.close()
    await newcomer.close()
    const nodes = await Promise.all([1, 2].map((nodeId) => bench.open(nodeId, both, options)))
    await until(() => nodes.every((one) => one.isReady()))
    expect(nodes.map(({ clusterId }) => clusterId)).toEqual([node.clusterId, node.clusterId])
    expect(
      timelineOf((await remote.read(reads.auction, { auctionId: lot }))?.epoch ?? 0),
      'it begins once',
    ).toBe(timeline)
  })

  it.each(['before', 'after'])(
    'IDENT9: empty nodes that start %s the survivor found nothing, and can be rebuilt',
    async (order) => {
      const members = new Map([...(await bench.membersOf(3)), ...(await madeHouse(5))])
      await recover(bench.dataDirOf(1))
      const options = { ...one, cluster: 'rescued' }
      const ends = new Map<number, Error>()
      const openEmpty = (nodeId: number) =>
        bench.open(nodeId, members, { ...options, onFatal: (end) => ends.set(nodeId, end) })

      const early = order === 'before' ? await Promise.all([2, 3].map(openEmpty)) : undefined
      const survivor = await bench.open(1, members, options)
      const empty = early ?? (await Promise.all([2, 3].map(openEmpty)))
      await until(() => ends.size === 2)
      expect([...ends.values()]).toMatchObject([{ code: 'cluster_exists' }, { code: 'cluster_exists' }])
      expect(empty.map((node) => node.groups()[0]?.lastIndex)).toEqual([1, 1])
      for (const node of empty) await node.close()

      const cluster = await bench.link(members)
      const client = new MembershipClient({ cluster, timing: systemTiming, say: () => undefined })
      for (const [nodeId, address] of [...members].slice(1)) {
        await client.rebuild({ nodeId, address, dataDir: bench.dataDirOf(nodeId) })
        const node = await bench.open(nodeId, members, options)
        await client.join({ nodeId, address })
        await until(() => hashesOf(node) === hashesOf(survivor))
      }
      expect(await cluster.read(reads.auction, { auctionId: lot })).toMatchObject({ bidCount: 5 })
    },
  )

  it('IDENT9: an empty node that lists only itself exits when the survivor dials it', async () => {
    const members = new Map([...(await bench.membersOf(2)), ...(await madeHouse(1))])
    await recover(bench.dataDirOf(1))
    const options = { ...one, cluster: 'rescued' }
    await bench.open(1, members, options)

    let end: Error | undefined
    const own = new Map([...members].slice(1))
    await bench.open(2, own, { ...options, birthWaitMs: 60_000, onFatal: (error) => (end ??= error) })

    await until(() => end !== undefined)
    expect(end).toMatchObject({ code: 'data_lost' })
  })

  it('STREAM3: a recovered house of several groups has one act of it', async () => {
    const members = await bench.membersOf(1)
    const node = await bench.open(1, members)
    await until(() => node.isReady())
    await node.close()
    await recover(bench.dataDirOf(1))
    const recovered = await bench.open(1, members, { cluster: 'rescued' })
    await until(() => recovered.isReady())
    const remote = await bench.link(members)
    const pages = await Promise.all(
      remote.groups.map((groupId) =>
        remote.read(reads.stream, { groupId, kind: 'house', key: '', after: 0, limit: 10 }),
      ),
    )
    expect(pages.map((page) => page?.events.map(({ event }) => event))).toMatchObject([
      [{ type: 'act_done', act: 'begin_timeline', role: 'house' }],
      [],
      [],
    ])
  })

  it('TIMELINE3: a restored house takes no command before its timeline has begun, and positions of another are not continued', async () => {
    const members = await bench.membersOf(1)
    const node = await bench.open(1, members, one)
    const remote = await bench.link(members)
    await remote.propose(first, enlistServer)
    await remote.propose(first, createAuction(0))
    for (let at = 0; at < 5; at++) await remote.propose(first, placeBid(at, 0))
    const copy = await Array.fromAsync(node.backup())
    const seen: { epoch: number; seq: number }[] = []
    const noteSeen = async (from: StateNode | Awaited<ReturnType<typeof single>>): Promise<void> => {
      const view = await ('read' in from ? from : remote).read(reads.auction, { auctionId: lot })
      seen.push({ epoch: view?.epoch ?? 0, seq: view?.seq ?? 0 })
    }
    await noteSeen(node)
    for (let at = 5; at < 9; at++) await remote.propose(first, placeBid(at, 0))
    await noteSeen(node)
    const names = ['b1', 'b2'] as const
    for (const name of names) {
      const dataDir = join(bench.folder, name)
      const options = { dataDir, nodeId: 1, clusterId: clusterIdOf('b'), members: new Map(), nowMs: 1 }
      await restoreBackup(bytesOf(copy), options)
      const house = await single(dataDir)
      const [entry] = house.status().groups
      expect(
        timelineOf((await house.read(reads.auction, { auctionId: lot }))?.epoch ?? 0),
        'from the first moment on',
      ).toBeGreaterThan(0)
      for (const position of seen)
        expect(
          await house.read(reads.eventsSince, { auctionId: lot, since: position, limit: 100 }),
          JSON.stringify(position),
        ).toBeUndefined()
      for (let at = 20; at < 26; at++)
        expect(await house.propose(first, placeBid(at, 0))).toMatchObject({ ok: true })
      for (const position of seen)
        expect(
          await house.read(reads.eventsSince, { auctionId: lot, since: position, limit: 100 }),
          JSON.stringify(position),
        ).toBeUndefined()
      await noteSeen(house)
      const latest = seen.at(-1) as { epoch: number; seq: number }
      expect(await house.read(reads.eventsSince, { auctionId: lot, since: latest, limit: 100 })).toEqual([])
      expect(
        await house.read(reads.eventsSince, {
          auctionId: lot,
          since: { ...latest, seq: latest.seq - 2 },
          limit: 100,
        }),
      ).toHaveLength(2)
      expect(
        await house.read(reads.eventsSince, { auctionId: lot, since: { epoch: 0, seq: 0 }, limit: 100 }),
      ).toHaveLength(latest.seq)
      expect(
        await house.read(reads.eventsSince, { auctionId: 'nothing' as AuctionId, since: latest, limit: 100 }),
      ).toBeUndefined()
      expect(entry?.ready).toBe(true)
    }
  })
})
