import { afterEach, beforeEach, expect, it } from 'vitest'
import type { Address } from '../../lib/wire/stream.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { freePort } from '../../tests/support/ports.ts'
import { TcpProxy } from '../../tests/support/tcp-proxy.ts'
import { until } from '../../tests/support/until.ts'
import { MembershipClient, type StateNode } from '../index.ts'
import { NodeBench } from './testing/nodes.ts'

let bench: NodeBench

beforeEach(() => {
  bench = new NodeBench()
})

afterEach(async () => {
  await bench.close()
})

it('MEMBER6: a node that leads several groups is replaced in each, by one that joins them one after the other', async () => {
  const members = await bench.membersOf(3)
  const nodes = await Promise.all([1, 2, 3].map((nodeId) => bench.open(nodeId, members)))
  await until(() => nodes.every((node) => node.isReady()))
  const cluster = await bench.link(members)
  const client = new MembershipClient({ cluster, timing: systemTiming, say: () => undefined })
  // The second group must be led by the node that has left the first one.
  const leaderOf = (groupId: number): number =>
    nodes.find((node) => node.groups()[groupId]?.isLeader)?.nodeId ?? 0
  await until(() => leaderOf(1) !== 0)
  const replaces = leaderOf(1)
  const address = { host: '127.0.0.1', port: await freePort() }
  const all = new Map([...members, [4, address] as const])
  await bench.open(4, all, { isJoining: true })
  await client.join({ nodeId: 4, address, replaces })
  for (const { members: rows } of await client.members()) {
    const voters = rows.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId)
    expect(voters.sort()).toEqual([1, 2, 3, 4].filter((nodeId) => nodeId !== replaces))
  }
})

it('IDENT8: a member that was away while all others were rebuilt follows them', async () => {
  const members = await bench.membersOf(5)
  const open = (nodeId: number) => bench.open(nodeId, members, { groupCount: 1 })
  const away = 3
  const group = 0 as GroupId
  const nodes = new Map(
    await Promise.all([1, 2, away, 4, 5].map(async (nodeId) => [nodeId, await open(nodeId)] as const)),
  )
  const areReady = () => until(() => [...nodes.values()].every((node) => node.isReady()))
  await areReady()
  const stop = async (nodeId: number): Promise<void> => {
    await nodes.get(nodeId)?.close()
    nodes.delete(nodeId)
  }
  await stop(away)
  const cluster = await bench.link(members)
  const client = new MembershipClient({ cluster, timing: systemTiming, say: () => undefined })
  for (const nodeId of [1, 2, 4, 5]) {
    await stop(nodeId)
    const address = members.get(nodeId) as Address
    await client.rebuild({ nodeId, address, dataDir: bench.dataDirOf(nodeId) })
    nodes.set(nodeId, await open(nodeId))
    await until(async () =>
      (await cluster.members(group)).some((member) => member.nodeId === nodeId && member.role === 'voter'),
    )
  }
  nodes.set(away, await open(away))
  await areReady()
})

it('IDENT8: a member that saw another leave, and not come back, answers it when it leads', async () => {
  const members = await bench.membersOf(5)
  const listen = members.get(3) as Address
  const proxy = await TcpProxy.open(listen)
  members.set(3, proxy.address)
  const open = (nodeId: number) =>
    bench.open(nodeId, members, { groupCount: 1, ...(nodeId === 3 && { listen }) })
  const nodes = new Map(
    await Promise.all([1, 2, 3, 4, 5].map(async (nodeId) => [nodeId, await open(nodeId)] as const)),
  )
  const groupOf = (nodeId: number) => (nodes.get(nodeId) as StateNode).groups()[0]
  await until(() => [...nodes.values()].every((node) => node.isReady()))
  const cluster = await bench.link(members)
  const client = new MembershipClient({ cluster, timing: systemTiming, say: () => undefined })
  await nodes.get(2)?.close()
  await client.leave(2)
  await until(() => groupOf(3)?.members.length === 4)
  proxy.stuck = true
  proxy.cut()
  await client.rebuild({ nodeId: 2, address: members.get(2) as Address, dataDir: bench.dataDirOf(2) })
  nodes.set(2, await open(2))
  await client.join({ nodeId: 2, address: members.get(2) as Address })
  const leader = () => [1, 2, 4, 5].find((nodeId) => groupOf(nodeId)?.isLeader)
  for (let nodeId = leader(); nodeId !== 2; nodeId = leader()) {
    if (nodeId !== undefined) {
      await nodes.get(nodeId)?.close()
      nodes.set(nodeId, await open(nodeId))
    }
    await until(() => leader() !== undefined)
  }
  expect(groupOf(3)?.members.length).toBe(4)
  proxy.stuck = false
  proxy.cut()
  await until(() => groupOf(3)?.members.length === 5)
  expect(leader()).toBe(2)
  await proxy.close()
})
