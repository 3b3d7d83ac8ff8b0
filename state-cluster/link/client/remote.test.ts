import { afterEach, describe, expect, it, vi } from 'vitest'
import { tcpDial } from '../../../lib/wire/tcp.ts'
import { testIdentity } from '../../../lib/wire/testing/tls.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { until } from '../../../tests/support/until.ts'
import { reads } from '../../machine/index.ts'
import { cancelUpTo } from '../../machine/testing/quotes.ts'
import { createAuction, FakeCluster, placeBid, registerBuyer } from '../testing/fake-cluster.ts'
import {
  addressesOf,
  bids,
  closeAll,
  keep,
  lot,
  openLink,
  openNodes,
  TestNode,
  zero,
} from '../testing/tcp-nodes.ts'

const bob = 'bob' as SubjectId
/** The link is given up when the node has refused it, however long that takes. */
const untilRefused = { refusedMsMax: 0, startTimeoutMs: 600_000 }

afterEach(closeAll)

describe('the cluster link', () => {
  it('ENTRY8: orders and other commands of one turn travel in requests of their own, with their lanes', async () => {
    const state = await openNodes(1, 1)
    const cluster = await openLink(addressesOf(state))
    const proposed = vi.spyOn(state.fake.node(1), 'propose')
    const commands = [cancelUpTo('ann', 1), createAuction(lot), cancelUpTo('bob', 1), registerBuyer('eve')]
    const replies = await Promise.all(commands.map((command) => cluster.propose(zero, command)))
    expect(replies.map(({ ok }) => ok)).toEqual([false, true, false, true])
    expect(
      proposed.mock.calls.map(([, batches]) => batches.map(({ count, lane }) => ({ count, lane }))),
    ).toEqual([[{ count: 2, lane: 1 }], [{ count: 2, lane: 0 }]])
  })

  it('LINK1: finds nodes, cluster and groups, and answers every read as the state has it', async () => {
    const state = await openNodes(3, 1)
    const cluster = await openLink(addressesOf(state))
    expect([cluster.clusterId, cluster.groups]).toEqual(['cluster-1', [0]])
    expect(await cluster.propose(zero, createAuction(lot))).toMatchObject({ ok: true, type: 'auction' })
    expect(await cluster.propose(zero, registerBuyer('eve'))).toMatchObject({ ok: true, type: 'buyer' })
    await bids(cluster, 1, 3)
    const node = state.fake.node(1)
    expect(await cluster.read(reads.auction, { auctionId: lot })).toEqual(
      await node.read(reads.auction, { auctionId: lot }),
    )
    expect(await cluster.read(reads.auction, { auctionId: 'none' as AuctionId })).toBeUndefined()
    expect(await cluster.read(reads.auctions, { limit: 10 })).toEqual(
      await node.read(reads.auctions, { limit: 10 }),
    )
    expect(await cluster.read(reads.auctions, { limit: 10, status: 'sold', tag: 'x' })).toEqual({
      auctions: [],
    })
    const bidder = 'bidder-3' as SubjectId
    expect(await cluster.read(reads.standing, { auctionId: lot, bidderId: bidder })).toEqual(
      await node.read(reads.standing, { auctionId: lot, bidderId: bidder }),
    )
    expect(await cluster.read(reads.events, { auctionId: lot, afterSeq: 0, limit: 100 })).toEqual(
      await node.read(reads.events, { auctionId: lot, afterSeq: 0, limit: 100 }),
    )
    expect(
      (await cluster.read(reads.events, { auctionId: lot, afterSeq: 0, limit: 100 })).length,
    ).toBeGreaterThan(2)
    expect(
      await cluster.read(reads.eventsSince, { auctionId: lot, since: { epoch: 1, seq: 1 }, limit: 100 }),
    ).toEqual(await cluster.read(reads.events, { auctionId: lot, afterSeq: 1, limit: 100 }))
    expect(
      await cluster.read(reads.eventsSince, { auctionId: lot, since: { epoch: 1, seq: 999 }, limit: 100 }),
    ).toBeUndefined()
    expect(await cluster.read(reads.bidders, { auctionId: lot, after: 0, limit: 10 })).toEqual(
      await node.read(reads.bidders, { auctionId: lot, after: 0, limit: 10 }),
    )
    expect(await cluster.read(reads.interestedBuyers, { tags: ['clocks'], limit: 5 })).toMatchObject([
      { id: 'eve' },
    ])
    expect(await cluster.read(reads.buyer, { buyerId: 'eve' as SubjectId })).toMatchObject({
      name: 'Buyer eve',
    })
    expect(await cluster.read(reads.buyer, { buyerId: bob })).toBeUndefined()
    const server = 'server-1' as never
    expect(
      (await cluster.read(reads.outbox, { groupId: zero, serverId: server, after: 0, limit: 100 })).length,
    ).toBeGreaterThan(0)
    expect(
      await cluster.read(reads.outbox, { groupId: zero, serverId: server, after: 0, limit: 100 }),
    ).toEqual(await node.read(reads.outbox, { groupId: zero, serverId: server, after: 0, limit: 100 }))
    await until(() => cluster.status().groups[0]?.auctions === 1)
    expect(cluster.status()).toMatchObject({ ready: true, groups: [{ groupId: 0, ready: true }] })
  })

  it('LINK3: a client of another cluster is refused with the reason; without any node it is unavailable', async () => {
    const state = await openNodes(1)
    const wrong = openLink(addressesOf(state), untilRefused, { clusterId: 'cluster-2' })
    await expect(wrong).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining('wrong_cluster'),
    })
    const closed = { host: '127.0.0.1', port: state.nodes[0]?.address.port as number }
    await state.nodes[0]?.close()
    await expect(openLink([closed], { startTimeoutMs: 200 })).rejects.toMatchObject({ code: 'unavailable' })
  })

  it('LINK3: with mutual TLS the link works, and a client of another authority is refused', async () => {
    const fake = new FakeCluster(1)
    const tcp = { tls: testIdentity('node') }
    const node = keep(await TestNode.open(fake.node(1), { tcp }))
    const cluster = await openLink([node.address], {}, { dial: tcpDial(tcp) })
    expect(await cluster.propose(zero, createAuction(lot))).toMatchObject({ ok: true })
    const stranger = openLink([node.address], untilRefused, {
      dial: tcpDial({ tls: testIdentity('intruder') }),
    })
    await expect(stranger).rejects.toMatchObject({ code: 'unavailable' })
    await expect(openLink([node.address], untilRefused)).rejects.toMatchObject({
      code: 'unavailable',
    })
  })

  it('LINK5: clients that know one member find those that join', async () => {
    const fake = new FakeCluster(3)
    const nodes = [keep(await TestNode.open(fake.node(1))), keep(await TestNode.open(fake.node(2)))]
    fake.members = nodes.map((node, at) => ({ nodeId: at + 1, address: node.address }))
    const cluster = await openLink([(nodes[0] as TestNode).address])
    fake.elect(2)
    expect(await cluster.propose(zero, createAuction(lot))).toMatchObject({ ok: true })
    const third = keep(await TestNode.open(fake.node(3)))
    fake.members = [...fake.members, { nodeId: 3, address: third.address }]
    fake.elect(3)
    expect(await cluster.propose(zero, placeBid(lot, 'bob', 5_000))).toMatchObject({ ok: true })
    fake.members = fake.members.filter(({ nodeId }) => nodeId !== 2)
    await until(() => nodes[1]?.service.sessionCount === 0)
    expect(await cluster.propose(zero, placeBid(lot, 'eve', 9_000))).toMatchObject({ ok: true })
  })

  it('LINK7: a closed link settles the waiting commands and refuses new ones', async () => {
    const state = await openNodes(1)
    const cluster = await openLink(addressesOf(state))
    state.fake.node(1).isMute = true
    const waiting = cluster.propose(zero, createAuction(lot))
    const outcome = expect(waiting).rejects.toMatchObject({ code: 'unknown' })
    await until(() => state.fake.commandsOf(zero).length === 1)
    await cluster.close()
    await outcome
    await expect(cluster.propose(zero, createAuction(lot))).rejects.toMatchObject({
      code: 'stopped',
      retryable: false,
    })
    await expect(cluster.read(reads.auction, { auctionId: lot })).rejects.toMatchObject({ code: 'stopped' })
    await until(() => state.nodes[0]?.service.sessionCount === 0)
  })
})
