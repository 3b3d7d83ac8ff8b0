import { expect, test } from 'vitest'
import { ManualClock } from '../lib/runtime/clock.ts'
import type { GroupId, ServerId } from '../protocol/ids.ts'
import { describeCluster } from '../protocol/operating/cluster-picture.ts'
import { type ClusterView, clusterView } from '../protocol/operating/cluster-view.ts'
import type { Cluster, Survey } from './cluster.ts'
import { readClusterView } from './cluster-view.ts'
import { Roster } from './link/service/roster.ts'

const hourMs = 3_600_000
const members = [1, 2, 3].map((nodeId) => ({ nodeId, address: { host: 'h', port: 7100 + nodeId } }))
const server = { serverId: 'a' as ServerId, epoch: 1, lastConductedMs: 0, auctions: 4, outboxEntries: 2 }
const owners = {
  atMs: 0,
  servers: [{ ...server, standing: 'live' } as const],
  lease: { monitorId: 'm.1.0a1b2c3d', token: 1, untilMs: 1 },
}

/** The view that the nodes with these rosters give. The first one leads if they are a majority. */
async function viewOf(rosters: Record<number, Roster>, nowMs: number): Promise<ClusterView> {
  const ids = Object.keys(rosters).map(Number)
  const rows = members.map((member) => ({
    ...member,
    role: 'voter' as const,
    isActive: ids.includes(member.nodeId),
    matchIndex: member.nodeId === ids[0] ? 10 : 7,
  }))
  const reports = Object.values(rosters).map((roster, at) => {
    const group = { term: 2, commitIndex: 10, owners, ...(at === 0 && ids.length > 1 && { members: rows }) }
    return [ids[at] as number, { groups: [group], ...roster.report(['server:a', 'monitor:m.1']) }] as const
  })
  const survey: Survey = { groupCount: 1, members, reports: new Map(reports), commits: ids.length > 1 }
  return clusterView.parse(await readClusterView({ survey: async () => survey } as Cluster, nowMs))
}

test('WATCH12 an hour later, one node that saw the failures is enough to name them', async () => {
  const clock = new ManualClock()
  const witness = new Roster(clock)
  const restarted = new Roster(clock)
  const diedMs = clock.nowMs()
  witness.noteLeader(0 as GroupId, { leaderId: 1, term: 1 })
  witness.notePeer(1, false)
  witness.noteLeader(0 as GroupId, { leaderId: 2, term: 2 })
  for (const name of ['server:dead', 'server:left', 'monitor:m2', 'tool:members'])
    witness.noteClient(name, false)
  witness.receive({ failover: { at: diedMs, kind: 'server', group: 0, serial: 1, from: 'dead', to: ['a'] } })
  const view = await viewOf({ 2: restarted, 3: witness }, diedMs + hourMs)
  expect(view).toMatchObject({
    status: 'degraded',
    spare: { nodes: 0, servers: 0, monitors: 0 },
    nodes: [{ status: 'down', downSince: diedMs }, { status: 'leader' }, { status: 'follower', lag: 3 }],
    servers: [
      { id: 'a', status: 'up', auctions: 4 },
      { id: 'dead', status: 'down' },
    ],
    monitors: [
      { id: 'm.1', status: 'active' },
      { id: 'm2', status: 'down' },
    ],
    queue: { outbox: 2 },
  })
  expect(view.failovers.map(({ kind }) => kind).sort()).toEqual(['leader', 'server'])
  expect(describeCluster(view).tiers[1]?.cards[0]?.status).toBe('down for 60 min')
})

test('WATCH12 three nodes can lose one, and a single survivor still reports', async () => {
  const roster = new Roster(new ManualClock())
  expect(await viewOf({ 1: roster, 2: roster, 3: roster }, 0)).toMatchObject({
    status: 'healthy',
    spare: { nodes: 1 },
  })
  const { headline, summary } = describeCluster(await viewOf({ 3: roster }, 0))
  expect(`${headline}. ${summary}`).toBe(
    'Bidding has stopped. There is no leader. State nodes up: 1 of 3. An election needs 2.',
  )
})

interface NodeState {
  readonly clients?: readonly string[]
  readonly leaderId?: number
  readonly appliedIndex?: number
  readonly isStalled?: boolean
}

/** The view of three running nodes, of which the first leads. By default the server is connected to each. */
async function judge(commits: boolean, states: readonly NodeState[]) {
  const rows = members.map((member) => ({
    ...member,
    role: 'voter' as const,
    isActive: true,
    matchIndex: 10,
  }))
  const reports = members.map(({ nodeId }, at) => {
    const { appliedIndex = 10, clients = ['server:a'], isStalled = false, leaderId = 1 } = states[at] ?? {}
    const group = {
      term: 2,
      commitIndex: 10,
      owners: isStalled ? { atMs: 0, servers: [] } : owners,
      progress: { leaderId, appliedIndex, isStalled },
      ...(nodeId === 1 && !isStalled && { members: rows }),
    }
    return [nodeId, { groups: [group], ...new Roster(new ManualClock()).report(clients) }] as const
  })
  const survey: Survey = { groupCount: 1, members, reports: new Map(reports), commits }
  const view = clusterView.parse(await readClusterView({ survey: async () => survey } as Cluster, 0))
  const { headline, summary } = describeCluster(view)
  return { view, text: `${headline}. ${summary}` }
}

test('WATCH14 running processes are not healthy while nothing commits', async () => {
  expect((await judge(false, [])).text).toBe(
    'Bidding has stopped. Node 1 leads. State nodes up: 3 of 3. Nothing commits. Check the disks and the network of the state nodes.',
  )
  expect((await judge(true, [])).view.status).toBe('healthy')
})

test('WATCH14 a stalled node is neither down nor spare', async () => {
  const stalled = { isStalled: true, appliedIndex: 4 }
  const follower = await judge(true, [{}, { ...stalled, leaderId: 0 }])
  expect(follower.view).toMatchObject({ status: 'degraded', spare: { nodes: 0 } })
  expect(follower.view.nodes[1]).toMatchObject({ status: 'follower', isStalled: true, unapplied: 6 })

  const all = await judge(false, [stalled, stalled, stalled])
  expect(all.text).toBe(
    'Bidding has stopped. Node 1 leads. State nodes up: 3 of 3. The leader cannot apply an entry: run martillo state set-aside.',
  )
  expect(all.view.servers).toMatchObject([{ id: 'a', status: 'up' }])
})

test('WATCH14 a server counts only while it has a route to the leader', async () => {
  const forwarded = await judge(true, [{ clients: [] }])
  expect(forwarded.view).toMatchObject({ status: 'healthy', servers: [{ route: 'forwarded' }] })

  const cutOff = await judge(true, [{ clients: [] }, { clients: [] }, { leaderId: 0 }])
  expect(cutOff.view).toMatchObject({ status: 'stopped', servers: [{ status: 'up', route: 'none' }] })
  expect(cutOff.text).toContain('No server reaches the leader.')
})
