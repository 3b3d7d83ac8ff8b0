import { expect, test } from 'vitest'
import { reads } from '../../machine/index.ts'
import { group } from '../../peers/testing/fixtures.ts'
import type { LinkBackend } from '../backend.ts'
import { createAuction, FakeCluster, withMethods } from '../testing/fake-cluster.ts'
import { VirtualWorld } from '../testing/virtual.ts'

const zero = group(0)
const hopMs = 5

/** A link whose feed comes from a follower. Every frame takes `hopMs`. */
async function openScene(nodeCount = 3) {
  const world = new VirtualWorld(1, hopMs, hopMs)
  const cluster = new FakeCluster(nodeCount)
  const asked: number[] = []
  for (const node of cluster.nodes) {
    const read: LinkBackend['read'] = (which, args) => {
      asked.push(node.nodeId)
      return node.read(which, args)
    }
    await world.serve(node, { backend: withMethods(node, { read }), freshWaitMs: 200 })
  }

  const link = await world.link('reader', cluster.nodes, { statusMs: 3_600_000 })
  const fed: number[] = []
  link.subscribe(
    zero,
    ({ index }) => fed.push(index),
    ({ toIndex }) => fed.push(toIndex),
  )
  await world.run(100)
  await world.settled(link.read(reads.auctions, { limit: 1 }))
  const feeder = cluster.node(asked.pop() as number)
  const leader = cluster.node((feeder.nodeId % nodeCount) + 1)
  cluster.elect(leader.nodeId)
  await world.run(100)

  /** Resolves with what the listener had when the barrier ended. */
  const pass = () => link.confirmReads().then((isConfirmed) => ({ isConfirmed, fed: [...fed] }))
  return { asked, cluster, feeder, leader, link, pass, world }
}

test.each(['entries', 'snapshot'] as const)(
  'LINK9 a barrier waits for a feed whose node catches up by %s',
  async (how) => {
    const { cluster, feeder, pass, world } = await openScene()
    feeder.cutOff()
    const index = cluster.append(zero, [createAuction('lot')])

    const passed = pass()
    await world.run(100)
    feeder.mend(how)
    expect(await world.settled(passed)).toEqual({ isConfirmed: true, fed: [index] })
  },
)

test('LINK9 a barrier moves the feed past all nodes that lag', async () => {
  const { cluster, leader, pass, world } = await openScene(4)
  for (const node of cluster.nodes) if (node !== leader) node.cutOff()
  const index = cluster.append(zero, [createAuction('lot')])

  expect(await world.settled(pass())).toEqual({ isConfirmed: true, fed: [index] })
})

test('LINK9 a response from the node that the feed has just left does not end a barrier', async () => {
  const { cluster, feeder, pass, world } = await openScene()
  feeder.cutOff()
  const index = cluster.append(zero, [createAuction('lot')])
  const passed = pass()
  await world.run(50)

  // The batch and the response follow the news that makes the link leave their node.
  feeder.setLeader({ leaderId: 0, term: cluster.leader.term })
  feeder.isCutOff = false
  feeder.catchUp(zero)
  expect(await world.settled(passed)).toEqual({ isConfirmed: true, fed: [index] })
})

test('READ1 a lone barrier takes one round trip after an entry without a batch, and the next needs no read', async () => {
  const { asked, cluster, pass, world } = await openScene()
  cluster.append(zero, [])

  const startMs = world.clock.monotonicMs()
  expect(await world.settled(pass())).toEqual({ isConfirmed: true, fed: [] })
  expect(world.clock.monotonicMs() - startMs).toBeLessThan(3 * hopMs)

  await world.settled(pass())
  expect(asked).toHaveLength(1)
})

test('READ3 a barrier fails while a copy that has joined it fails or hangs', async () => {
  const { link, pass, world } = await openScene()
  for (const catchUp of [() => false, () => new Promise<boolean>(() => undefined)]) {
    const leave = link.joinBarrier?.(zero, catchUp)
    expect(await world.settled(pass())).toMatchObject({ isConfirmed: false })
    leave?.()
    expect(await world.settled(pass())).toMatchObject({ isConfirmed: true })
  }
})
