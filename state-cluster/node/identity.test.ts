import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { nameIdOf, timelineIn } from '../../lib/wire/cluster-id.ts'
import { helloOf } from '../../lib/wire/testing/fixtures.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { freePort } from '../../tests/support/ports.ts'
import { until } from '../../tests/support/until.ts'
import { clusterIdOf, type RemoteCluster, restoreBackup, type StateNode } from '../index.ts'
import { auctionIdOf, createAuction, enlistServer, placeBid } from '../replica/testing/workload.ts'
import type { MemberAddress } from '../storage/member-record.ts'
import { Identities } from './identity.ts'
import { hashesOf, NodeBench, type TestMembers } from './testing/nodes.ts'

let bench: NodeBench

beforeEach(() => {
  bench = new NodeBench()
})

afterEach(async () => {
  await bench.close()
})

const isUp = (nodes: readonly StateNode[]) => until(() => nodes.every((node) => node.isReady()))

async function three(members: TestMembers): Promise<StateNode[]> {
  const nodes = await Promise.all([1, 2, 3].map((nodeId) => bench.open(nodeId, members)))
  await isUp(nodes)
  return nodes
}

async function begin(remote: RemoteCluster): Promise<void> {
  for (const groupId of remote.groups) {
    await remote.propose(groupId, enlistServer)
  }
  for (let at = 0; at < 6; at++) await remote.propose(remote.groupOf(auctionIdOf(at)), createAuction(at))
}

async function bid(remote: RemoteCluster, from: number, count: number): Promise<void> {
  for (let at = from; at < from + count; at++) {
    const command = placeBid(at, at % 6)
    expect(await remote.propose(remote.groupOf(auctionIdOf(at % 6)), command)).toMatchObject({ ok: true })
  }
}

/** A group of members as Identities sees it; notes are held back until `release` is called. */
class Group {
  readonly addresses: Map<number, MemberAddress>
  readonly applied = { appliedIndex: 50 }
  readonly releases: (() => void)[] = []

  constructor(members: Record<number, string | undefined>) {
    this.addresses = new Map(
      Object.entries(members).map(([nodeId, incarnation]) => [
        Number(nodeId),
        { host: 'h', port: 1, ...(incarnation !== undefined && { incarnation }) },
      ]),
    )
  }

  noteIncarnation(nodeId: number, incarnation: string): Promise<void> {
    const known = this.addresses.get(nodeId)
    if (known === undefined || known.incarnation !== undefined) return Promise.resolve()
    this.addresses.set(nodeId, { ...known, incarnation })
    return new Promise((resolve) => this.releases.push(resolve))
  }
}

function incarnationsOf(group: Group, isFounding: boolean) {
  const reports: string[] = []
  const incarnations = new Identities({
    nodeId: 1,
    incarnation: 'a',
    isFounding,
    groups: [group],
    noted: (nodeId, incarnation) => reports.push(`${nodeId} is ${incarnation}`),
    founded: () => reports.push('founded'),
    failed: (error) => reports.push(String(error)),
  })
  return { incarnations, reports }
}

const settled = () => new Promise((resolve) => setImmediate(resolve))

describe('incarnations', () => {
  it('IDENT1: another folder than the record names is refused, and why; what the record does not name is not', () => {
    const { incarnations } = incarnationsOf(new Group({ 1: 'a', 2: 'b', 3: undefined }), false)
    expect(incarnations.judge(helloOf('peer', 2, { incarnation: 'b' }))).toBeUndefined()
    expect(incarnations.judge(helloOf('peer', 3, { incarnation: 'x' }))).toBeUndefined()
    expect(incarnations.judge(helloOf('peer', 4, { incarnation: 'x' }))).toBeUndefined()
    expect(incarnations.judge(helloOf('peer', 2, { incarnation: 'x' }))).toEqual({
      code: 'wrong_incarnation',
      reason: 'node 2 has a different data folder (x) than before (b)',
    })
    expect(incarnations.judge(helloOf('peer', 2))?.code).toBe('wrong_incarnation')
  })

  it('IDENT2: a founder takes part when it has noted all others durably, and all others have noted it', async () => {
    const group = new Group({ 1: 'a', 2: undefined, 3: undefined })
    const { incarnations, reports } = incarnationsOf(group, true)
    incarnations.met(2, 'b')
    await settled()
    expect(reports, 'not before it is on the disk').toEqual([])
    for (const release of group.releases.splice(0)) release()
    await settled()
    expect(reports).toEqual(['2 is b'])
    incarnations.acquainted(2)
    incarnations.acquainted(3)
    expect(incarnations.awaited).toEqual([3])
    expect(incarnations.isTaken(2), 'nothing counts while it is founded').toBe(false)
    incarnations.met(3, 'c')
    expect(incarnations.awaited).toEqual([3])
    for (const release of group.releases.splice(0)) release()
    await settled()
    expect(reports).toEqual(['2 is b', '3 is c', 'founded'])
    expect(incarnations.isTaken(2)).toBe(true)
  })

  it('IDENT3: refused by a majority of the others, or while it is founded by one, a node ends; a newcomer waits', () => {
    const five = incarnationsOf(new Group({ 1: 'a', 2: 'b', 3: 'c', 4: 'd', 5: 'e' }), false).incarnations
    expect(five.refusedBy(2)).toBeUndefined()
    expect(five.refusedBy(2)).toBeUndefined()
    expect(five.refusedBy(9), 'who is no member has no say').toBeUndefined()
    expect(five.refusedBy(3)).toBeUndefined()
    expect(five.refusedBy(4)).toMatchObject({ code: 'data_lost' })
    const changed = incarnationsOf(new Group({ 1: 'a', 2: 'b', 3: 'c' }), false).incarnations
    expect(changed.refusedBy(2)).toBeUndefined()
    changed.acquainted(2)
    expect(changed.refusedBy(3)).toBeUndefined()
    const founder = incarnationsOf(new Group({ 1: 'a', 2: undefined, 3: undefined }), true).incarnations
    expect(founder.refusedBy(2)).toMatchObject({ code: 'data_lost' })
    const ofOldList = incarnationsOf(new Group({ 1: 'a', 2: undefined, 3: undefined }), true).incarnations
    expect(ofOldList.refusedBy(4), 'the founders have left since').toMatchObject({ code: 'data_lost' })
    expect(incarnationsOf(new Group({}), false).incarnations.refusedBy(2)).toBeUndefined()
  })

  it('IDENT6: a node that is alone ends when a node of another cluster counts it; one that has others does not', () => {
    const alone = incarnationsOf(new Group({ 1: 'a' }), false).incarnations
    expect(alone.countedBy(2)).toMatchObject({
      code: 'data_lost',
      message: expect.stringContaining('node 2 counts node 1'),
    })
    expect(incarnationsOf(new Group({ 1: 'a', 2: 'b' }), false).incarnations.countedBy(3)).toBeUndefined()
  })

  it('IDENT7: while the log is replayed, another folder than in the record is refused without effect on its end', () => {
    const { incarnations } = incarnationsOf(new Group({ 1: 'a', 2: 'b' }), false)
    const theirs = helloOf('peer', 2, { incarnation: 'x' })
    expect(incarnations.judge(theirs, false)?.code).toBe('not_replayed')
    expect(incarnations.judge(helloOf('peer', 2, { incarnation: 'b' }), false)).toBeUndefined()
    expect(incarnations.judge(theirs, true)?.code).toBe('wrong_incarnation')
  })

  it('IDENT8: a node whose own record is newer than this one is taken for the member that it says it is', () => {
    const { incarnations } = incarnationsOf(new Group({ 1: 'a', 2: 'b' }), false)
    const rebuilt = (index: number) => helloOf('peer', 2, { incarnation: 'x', memberAsOf: [index] })
    expect(incarnations.memberAsOf).toEqual([50])
    expect(incarnations.judge(rebuilt(51))).toBeUndefined()
    expect(incarnations.judge(rebuilt(51), false)).toBeUndefined()
    for (const older of [0, 50]) expect(incarnations.judge(rebuilt(older))?.code).toBe('wrong_incarnation')
    expect(incarnationsOf(new Group({ 1: 'z', 2: 'b' }), false).incarnations.memberAsOf).toEqual([0])
  })

  it('IDENT4: what a member of before says counts when its folder is noted durably', async () => {
    const group = new Group({ 1: 'a', 2: undefined })
    const { incarnations } = incarnationsOf(group, false)
    expect(incarnations.isTaken(2)).toBe(false)
    incarnations.met(2, 'b')
    expect(incarnations.isTaken(2)).toBe(false)
    for (const release of group.releases.splice(0)) release()
    await settled()
    expect(incarnations.isTaken(2)).toBe(true)
    expect(incarnations.judge(helloOf('peer', 2, { incarnation: 'x' }))?.code).toBe('wrong_incarnation')
  })

  it('IDENT4: what a member says counts on when it is met again, as at every change of the members', () => {
    const { incarnations } = incarnationsOf(new Group({ 1: 'a', 2: 'b' }), false)
    incarnations.met(2, 'b')
    expect(incarnations.isTaken(2)).toBe(true)
  })
})

describe('folders of real nodes', () => {
  it('IDENT2: a new cluster begins when all its members have met, and not before', async () => {
    const members = await bench.membersOf(3)
    const notes: string[] = []
    const settings = { tickMs: 5 }
    const first = await bench.open(1, members, { settings, note: (event) => notes.push(event) })
    const second = await bench.open(2, members, { settings })
    await until(() => first.peers().some(({ nodeId, up }) => nodeId === 2 && up))
    await until(() => second.peers().some(({ nodeId, up }) => nodeId === 1 && up))
    expect(notes).toContain('founding')
    // Four times the longest election timeout of two that would campaign.
    await new Promise((resolve) => setTimeout(resolve, 480))
    expect([first, second].map((node) => node.groups().map(({ term }) => term))).toEqual([
      [1, 1, 1],
      [1, 1, 1],
    ])
    expect(notes).not.toContain('founded')
    const third = await bench.open(3, members)
    await isUp([first, second, third])
    expect(notes).toContain('founded')
    await third.close()
    await first.close()
    const again = await bench.open(1, members)
    await isUp([again, second])
  })

  it('IDENT2 and BACKUP2: a backup restored for three nodes is a new cluster, which begins when all have met', async () => {
    const alone = await bench.membersOf(1)
    const source = await bench.open(1, alone)
    const remote = await bench.link(alone)
    await begin(remote)
    await bid(remote, 0, 12)
    const copy = await Array.fromAsync(source.backup())
    const stateHashes = source.status().groups.map(({ stateHash }) => stateHash)
    const members = await bench.membersOf(3)
    const dataDirOf = (nodeId: number) => join(bench.folder, `restored-${nodeId}`)
    for (const nodeId of members.keys()) {
      const options = { dataDir: dataDirOf(nodeId), nodeId, clusterId: clusterIdOf('restored'), members }
      const restored = await restoreBackup(
        (async function* () {
          yield* copy
        })(),
        { ...options, nowMs: 1 },
      )
      expect(restored.groups.map(({ stateHash }) => stateHash)).toEqual(stateHashes)
    }
    const notes: string[] = []
    const open = (nodeId: number) =>
      bench.open(nodeId, members, {
        dataDir: dataDirOf(nodeId),
        cluster: 'restored',
        note: (event) => notes.push(`${nodeId} ${event}`),
      })
    const nodes = [await open(1), await open(2)]
    await until(() => nodes.every((node) => node.peers().filter(({ up }) => up).length === 1))
    expect(notes.filter((note) => note.endsWith('founded'))).toEqual([])
    nodes.push(await open(3))
    await isUp(nodes)
    expect(notes.filter((note) => note.endsWith(' founded')).sort()).toEqual([
      '1 founded',
      '2 founded',
      '3 founded',
    ])
    await until(() => new Set(nodes.map(hashesOf)).size === 1)
    const ids = new Set(nodes.map(({ clusterId }) => clusterId))
    expect(ids.size, 'TIMELINE4: they have drawn one timeline together').toBe(1)
    const [id = ''] = ids
    expect(nameIdOf(id)).toBe(clusterIdOf('restored'))
    expect(timelineIn(id)).toMatch(/^[0-9a-f]{16}$/)
  })

  it('IDENT3: a node that comes back with an empty folder under its number ends, and takes no part before', async () => {
    const members = await bench.membersOf(3)
    const [first, second, third] = (await three(members)) as [StateNode, StateNode, StateNode]
    const remote = await bench.link(members)
    await begin(remote)
    await bid(remote, 0, 20)
    await third.close()
    rmSync(bench.dataDirOf(3), { recursive: true })
    const faults: string[] = []
    let end: Error | undefined
    const blank = await bench.open(3, members, {
      onFatal: (error) => {
        end ??= error
      },
      note: (event, facts) => event === 'peer_fault' && faults.push(String(facts['reason'])),
    })
    await until(() => end !== undefined)
    expect(end).toMatchObject({
      code: 'data_lost',
      message: expect.stringContaining('know node 3 with another'),
    })
    expect(faults.join('\n')).toContain('wrong_incarnation: node 3 has a different data folder')
    expect(blank.groups().map(({ term, lastIndex }) => [term, lastIndex])).toEqual([
      [1, 1],
      [1, 1],
      [1, 1],
    ])
    await blank.close()
    await bid(remote, 20, 20)
    await until(() => hashesOf(first) === hashesOf(second))
  })

  it('IDENT6: a first node whose folder is lost begins no second house beside the one that grew from it', async () => {
    const members = await bench.membersOf(3)
    const own: TestMembers = new Map([...members].slice(0, 1))
    const first = await bench.open(1, own)
    const remote = await bench.link(own, 'server:s1')
    const tool = await bench.link(own)
    await begin(remote)
    const nodes = [first]
    for (const nodeId of [2, 3]) {
      const known: TestMembers = new Map([...members].slice(0, nodeId))
      nodes.push(await bench.open(nodeId, known, { isJoining: true }))
      const address = members.get(nodeId)
      for (const groupId of remote.groups)
        await until(
          async () => (await tool.changeMembers(groupId, { type: 'add', nodeId, ...address } as never)).ok,
        )
    }
    const isVoter = async (groupId: GroupId) =>
      (await tool.members(groupId)).filter(({ role }) => role === 'voter').length === 3
    for (const groupId of remote.groups) await until(() => isVoter(groupId))
    await bid(remote, 0, 12)
    expect(new Set(nodes.map(({ clusterId }) => clusterId)).size, 'who joins is of the first one').toBe(1)
    // The server asks for the members now and then.
    const ends = first.groups().map(({ appliedIndex }) => appliedIndex)
    await until(() => remote.status().groups.every(({ appliedIndex }, at) => appliedIndex >= (ends[at] ?? 0)))
    await first.close()
    rmSync(bench.dataDirOf(1), { recursive: true })
    const events: string[] = []
    let end: Error | undefined
    const blank = await bench.open(1, own, {
      // Longer than the test: it ends because it is dialled.
      birthWaitMs: 60_000,
      note: (event) => events.push(event),
      onFatal: (error) => {
        end ??= error
      },
    })
    await until(() => end !== undefined)
    expect(end).toMatchObject({ code: 'data_lost', message: expect.stringContaining('rebuild node 1') })
    expect(events).toContain('beginning')
    expect(blank.groups().map(({ term, lastIndex }) => [term, lastIndex])).toEqual([
      [1, 1],
      [1, 1],
      [1, 1],
    ])
    await blank.close()
    rmSync(bench.dataDirOf(1), { recursive: true })
    // With the others down it begins; what knows the first house takes it for a stranger, and they end it when they are back.
    await nodes[1]?.close()
    await nodes[2]?.close()
    end = undefined
    const second = await bench.open(1, own, { birthWaitMs: 1, onFatal: (error) => (end ??= error) })
    await until(() => second.isReady())
    await expect(remote.propose(remote.groups[0] as GroupId, enlistServer)).rejects.toMatchObject({
      code: 'unavailable',
    })
    await bench.open(2, members)
    await until(() => end !== undefined)
    await second.close()
    await bench.open(3, members)
    await until(() => remote.status().ready)
    await bid(remote, 12, 12)
  })

  it('IDENT5: a folder that is older than what it has acknowledged ends its node', async () => {
    const members = await bench.membersOf(3)
    const nodes = (await three(members)) as [StateNode, StateNode, StateNode]
    const remote = await bench.link(members)
    await begin(remote)
    const leads = (node: StateNode) => node.groups()[0]?.isLeader === true
    const away = nodes.find((node) => !leads(node)) as StateNode
    const { nodeId } = away
    const dataDir = bench.dataDirOf(nodeId)
    const copy = join(bench.folder, 'copy')
    await away.close()
    cpSync(join(dataDir, 'state'), copy, { recursive: true })
    const back = await bench.open(nodeId, members)
    await bid(remote, 0, 30)
    await until(() => nodes.every((node) => node === away || hashesOf(node) === hashesOf(back)))
    await back.close()
    rmSync(join(dataDir, 'state'), { recursive: true })
    cpSync(copy, join(dataDir, 'state'), { recursive: true })
    let end: Error | undefined
    await bench.open(nodeId, members, {
      onFatal: (error) => {
        end ??= error
      },
    })
    await until(() => end !== undefined)
    expect(end).toMatchObject({ code: 'old_copy', message: expect.stringContaining('old copy') })
    await bid(remote, 30, 10)
  })

  it('REBUILD1: a joining node is admitted by its folder, and no other may take its place', async () => {
    const members = await bench.membersOf(1)
    await bench.open(1, members, { groupCount: 1 })
    const remote = await bench.link(members)
    await begin(remote)
    const second = { host: '127.0.0.1', port: await freePort() }
    const all: TestMembers = new Map([...members, [2, second]])
    const change = { type: 'add', nodeId: 2, ...second, incarnation: 'expected' } as const
    const group = remote.groups[0] as GroupId
    expect(await remote.changeMembers(group, change)).toMatchObject({ ok: true })
    const faults: string[] = []
    const other = await bench.open(2, all, {
      groupCount: 1,
      isJoining: true,
      note: (event, facts) => event === 'peer_fault' && faults.push(String(facts['reason'])),
    })
    await until(() => faults.some((reason) => reason.includes('wrong_incarnation')))
    expect((await remote.members(group)).find(({ nodeId }) => nodeId === 2)?.matchIndex).toBe(0)
    expect(other.groups()[0]?.lastIndex).toBe(0)
  })
})
