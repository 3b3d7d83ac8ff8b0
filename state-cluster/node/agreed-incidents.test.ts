/** Three nodes on real disks and sockets, some of which fail on one bid. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import type { NodeRareEvent, RemoteCluster, StateNode } from '../index.ts'
import { featureNumberOf, knownFeatures, reads } from '../machine/index.ts'
import { definitionOf } from '../machine/tables.ts'
import { auctionMachine } from '../replica/applied-state.ts'
import { createAuction, enlistServer, placeBid } from '../replica/testing/workload.ts'
import type { NodePorts } from './node.ts'
import { setAsideInFolder } from './set-aside.ts'
import { hashesOf, NodeBench, type TestMembers } from './testing/nodes.ts'

// Without a floor, a test can write the log of a release that lacked `agreed_incidents`.
vi.mock('../../lib/wire/oldest-peer.ts', () => ({ oldestPeer: { release: '0.0.1', feature: 0 } }))

const group = 0 as GroupId
const patiently = { timeout: 60_000 }
const poison = placeBid(50, 0)
const ids = [1, 2, 3]
const bids = definitionOf('place_bid') ?? expect.fail('place_bid is a command')
let bench: NodeBench
let members: TestMembers
let link: RemoteCluster
let nodes: Map<number, StateNode>
/** The nodes whose build fails on `poison`. 0 is the repair of a folder. */
let buggy: Set<number>
let applying = 0
let stalled: Set<number>

async function open(nodeId: number, features = knownFeatures): Promise<void> {
  const apply: typeof auctionMachine.apply = (...args) => {
    applying = nodeId
    try {
      return auctionMachine.apply(...args)
    } finally {
      applying = 0
    }
  }
  const ports: NodePorts = {
    ...bench.realPorts(nodeId),
    machine: () => ({ ...auctionMachine, apply }),
    features: () => features,
  }
  const onRare = ({ type }: NodeRareEvent) => type === 'entry_stalled' && stalled.add(nodeId)
  nodes.set(nodeId, await bench.open(nodeId, members, { groupCount: 1, ports, onRare }))
}

async function close(nodeId: number): Promise<void> {
  await nodes.get(nodeId)?.close()
  nodes.delete(nodeId)
}

async function start(features = knownFeatures): Promise<void> {
  await Promise.all(ids.map((id) => open(id, features)))
  link = await bench.link(members)
  await expect.poll(() => [...nodes.values()].every((one) => one.isReady()), patiently).toBe(true)
  for (const command of [enlistServer, createAuction(0), createAuction(1), placeBid(1, 0)])
    await link.propose(group, command)
}

const findLeader = (): number => ids.find((id) => nodes.get(id)?.groups()[0]?.isLeader) ?? 0
const sendPoison = () => link.propose(group, poison).catch(() => undefined)

async function expectAgreement(lot: { readonly status: string; readonly bidCount: number }): Promise<void> {
  const read = () => link.read(reads.auction, { auctionId: poison.auctionId }).catch(() => undefined)
  await expect.poll(read, patiently).toMatchObject(lot)
  await expect
    .poll(() => link.propose(group, placeBid(2, 1)).catch(() => undefined), patiently)
    .toMatchObject({ ok: true })
  await expect.poll(() => new Set([...nodes.values()].map(hashesOf)).size, patiently).toBe(1)
}

/** Leaves two nodes waiting for the third, and returns that one. */
async function failWithOneDown(): Promise<number> {
  await start()
  const down = (findLeader() % 3) + 1
  await close(down)
  buggy = new Set(ids)
  void sendPoison()
  await expect.poll(() => stalled.size, patiently).toBe(2)
  return down
}

beforeEach(async () => {
  bench = new NodeBench()
  members = await bench.membersOf(3)
  nodes = new Map()
  buggy = new Set()
  stalled = new Set()
  const { run } = bids
  vi.spyOn(bids, 'run').mockImplementation((context, command) => {
    const reply = run(context, command)
    if (buggy.has(applying) && 'amount' in command && command.amount === poison.amount)
      throw new TypeError('injected')
    return reply
  })
})

afterEach(async () => {
  await bench.close()
  vi.restoreAllMocks()
})

it('INCIDENT5 a bid that fails everywhere is set aside without an operator, and stays so under a fixed build', async () => {
  await start()
  buggy = new Set(ids)
  await expect.poll(sendPoison, patiently).toMatchObject({ code: 'set_aside' })
  await expectAgreement({ status: 'paused', bidCount: 1 })
  buggy.clear()
  await close(1)
  await open(1)
  await expectAgreement({ status: 'paused', bidCount: 1 })
}, 120_000)

it('INCIDENT7 with a member down, one command confirms it, and the member follows even with a fixed build', async () => {
  const down = await failWithOneDown()
  const expected = { commands: [{ command: 'place_bid', reason: 'injected' }], unproven: [down] }
  expect(await link.setAside(group, false)).toMatchObject(expected)
  await expect.poll(() => link.setAside(group, true), patiently).toBeUndefined()
  buggy.delete(down)
  await open(down)
  await expectAgreement({ status: 'paused', bidCount: 1 })
}, 120_000)

it('INCIDENT5 the member that was down completes the agreement', async () => {
  await open(await failWithOneDown())
  await expectAgreement({ status: 'paused', bidCount: 1 })
}, 120_000)

it('INCIDENT7 nodes that restart with a fixed build keep the bid', async () => {
  await failWithOneDown()
  const waiting = [...nodes.keys()]
  for (const id of waiting) await close(id)
  buggy.clear()
  for (const id of waiting) await open(id)
  await expectAgreement({ status: 'open', bidCount: 2 })
}, 120_000)

it('INCIDENT7 a leader that fails alone hands over, keeps replicating, and never drops the bid', async () => {
  await start()
  const faulty = findLeader()
  buggy.add(faulty)
  await expect.poll(sendPoison, patiently).toMatchObject({ ok: true })
  await expect.poll(() => [[...stalled], nodes.get(faulty)?.isReady()], patiently).toEqual([[faulty], false])
  // The faulty node is now needed for a quorum.
  const spare = ids.find((id) => id !== faulty && id !== findLeader()) ?? 0
  await close(spare)
  await expect
    .poll(() => link.propose(group, placeBid(2, 1)).catch(() => undefined), patiently)
    .toMatchObject({ ok: true })
  await close(faulty)
  buggy.clear()
  await Promise.all([open(faulty), open(spare)])
  await expectAgreement({ status: 'open', bidCount: 2 })
}, 120_000)

it('INCIDENT7 without the feature nothing is decided in the log, and the folders are repaired', async () => {
  await start(knownFeatures.filter((feature) => feature !== featureNumberOf('agreed_incidents')))
  buggy = new Set([0, ...ids])
  void sendPoison()
  await expect.poll(() => stalled.size, patiently).toBe(3)
  expect((await link.setAside(group, true))?.obstacle).toContain('agreed_incidents is off')
  await Promise.all(ids.map(close))
  for (const id of ids)
    await setAsideInFolder({ dataDir: bench.dataDirOf(id), isDryRun: false, nowMs: Date.now() })
  await Promise.all(ids.map((id) => open(id)))
  await expectAgreement({ status: 'paused', bidCount: 1 })
}, 120_000)
