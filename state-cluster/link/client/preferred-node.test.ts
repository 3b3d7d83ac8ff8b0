import { describe, expect, it } from 'vitest'
import { reads } from '../../machine/index.ts'
import { group } from '../../peers/testing/fixtures.ts'
import type { LinkBackend } from '../backend.ts'
import { createAuction, FakeCluster, type FakeNode, withMethods } from '../testing/fake-cluster.ts'
import { VirtualWorld } from '../testing/virtual.ts'

const zero = group(0)

async function scene() {
  const world = new VirtualWorld(1)
  const cluster = new FakeCluster(3)
  /** The nodes that reads went to. */
  const asked: number[] = []
  for (const node of cluster.nodes) {
    const read: LinkBackend['read'] = (which, args) => {
      asked.push(node.nodeId)
      return node.read(which, args)
    }
    await world.serve(node, { backend: withMethods(node, { read }) })
  }
  // No status is fetched: nothing but what nodes report can move the feed.
  const link = await world.link('reader', cluster.nodes, { statusMs: 3_600_000 })
  await world.run(50)
  const indexes: number[] = []
  link.subscribe(zero, ({ index }) => indexes.push(index))
  await world.run(20)
  return { world, cluster, link, indexes, asked }
}

describe('the preferred node', () => {
  it('REPORT6: an export goes neither to the leader nor to the node that carries the feed', async () => {
    const { world, cluster, link, asked } = await scene()
    for (const { nodeId: leader } of cluster.nodes) {
      cluster.elect(leader)
      await world.run(20)
      await world.settled(link.read(reads.auctions, { limit: 1 }))
      await world.settled(
        link.read(reads.exportPage, { groupId: zero, table: 'bids', fromMs: 0, toMs: 1, limit: 1 }),
      )
      const [preferred, exporter] = asked.splice(0)
      expect([leader, preferred, undefined]).not.toContain(exporter)
    }
    await world.close()
  })

  it('LINK14: a node that lost its leader is left at once for one that knows it; the feed is not late', async () => {
    const { world, cluster, indexes } = await scene()
    for (const node of cluster.nodes) {
      // It loses its peers, not its clients; the other two elect one of them.
      node.cutOff()
      node.setLeader({ leaderId: 0, term: cluster.leader.term })
      cluster.elect((node.nodeId % 3) + 1)
      const index = cluster.append(zero, [createAuction(`lot-${node.nodeId}`)])
      await world.run(15)
      expect(indexes.at(-1)).toBe(index)
      node.mend()
      await world.run(15)
    }
    expect(indexes).toEqual([1, 2, 3])
    await world.close()
  })

  it('LINK14: it stays while no other node knows more leaders, also while a leader steps down', async () => {
    const { world, cluster, link, asked } = await scene()
    const read = () => world.settled(link.read(reads.auctions, { limit: 1 }))
    await read()
    const other = cluster.nodes.find((node) => node.nodeId !== asked[0] && node.nodeId !== 1)
    other?.setLeader({ leaderId: 0, term: 1 })
    await world.run(20)
    await read()
    // A leader that steps down reports it before the others do.
    cluster.node(1).setLeader({ leaderId: 0, term: 1 })
    await world.run(20)
    await read()
    cluster.elect(0)
    await world.run(20)
    await read()
    expect(new Set(asked).size).toBe(1)
    await world.close()
  })

  it('LINK1: a node that was away names the members of before, and the others are not forgotten for it', async () => {
    const world = new VirtualWorld(1)
    const cluster = new FakeCluster(3)
    const [away, second, third] = cluster.nodes as [FakeNode, FakeNode, FakeNode]
    cluster.members = cluster.nodes.map((node) => ({ nodeId: node.nodeId, address: world.addressOf(node) }))
    const before = cluster.members.slice(0, 1)
    await world.serve(away, { backend: withMethods(away, { members: () => before }) })
    await world.serve(second)
    await world.serve(third)
    away.cutOff()
    away.setLeader({ leaderId: 0, term: 1 })
    cluster.elect(third.nodeId)
    world.silenced.add('node-1:1')
    // It begins with the first two, and learns of the third.
    const link = await world.link('reader', [away, second], { statusMs: 50 })
    await world.run(500)
    world.silenced.add('node-2:1')
    world.silenced.delete('node-1:1')
    await world.run(5_000)
    expect(await world.settled(link.propose(zero, createAuction('lot')))).toMatchObject({ ok: true })
    await world.close()
  })
})
