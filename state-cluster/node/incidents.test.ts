import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { GroupId, RequestId, SubjectId } from '../../protocol/ids.ts'
import { clusterIdOf, type NodeRareEvent, openSingleNode, restoreBackup, type SingleNode } from '../index.ts'
import type { ledger } from '../machine/engine/ledger/index.ts'
import { type Command, reads } from '../machine/index.ts'
import { definitionOf } from '../machine/tables.ts'
import { auctionIdOf, createAuction, enlistServer, placeBid, serverId } from '../replica/testing/workload.ts'
import { openData } from '../storage/data-folder.ts'
import { failedEntryKey } from '../storage/layout.ts'
import { setAsideInFolder } from './set-aside.ts'

/** Bugs that the tests switch on. Each changes the state before it throws. */
const bugs = vi.hoisted(() => ({ closing: '', ending: '' }))
vi.mock('../machine/engine/auctions/lifecycle.ts', async (original) => {
  const real = await original<typeof import('../machine/engine/auctions/lifecycle.ts')>()
  const close: typeof real.close = (context, auction) => {
    real.close(context, auction)
    if (auction.id === bugs.closing) throw new Error('injected')
  }
  return { ...real, close }
})
vi.mock('../machine/engine/ledger/index.ts', async (original) => {
  const real = await original<typeof import('../machine/engine/ledger/index.ts')>()
  const endEntry: (typeof ledger)['endEntry'] = (context) => {
    real.ledger.endEntry?.(context)
    if (
      context.events.some(
        (event) => 'auctionId' in event && event.auctionId === bugs.ending && event.type === 'bid_placed',
      )
    )
      throw new Error('injected')
  }
  return { ...real, ledger: { ...real.ledger, endEntry } }
})

const group = 0 as GroupId
const staff = { by: { subject: 'operator' as SubjectId }, role: 'operator' } as const
const patiently = { timeout: 120_000 }
let folder: string
let node: SingleNode
let incidents: NodeRareEvent[]
let fatal: Error[]

async function open(name = 'data'): Promise<SingleNode> {
  node = await openSingleNode({
    dataDir: join(folder, name),
    onFatal: (error) => fatal.push(error),
    onRare: (event) => event.type === 'incident' && incidents.push(event),
    settings: { proposalTimeoutMs: 120_000 },
  })
  return node
}

/** Makes bids throw after they have run, for as long as `fails` says so. */
function breakBids(fails: (bid: ReturnType<typeof placeBid>) => boolean): void {
  const definition = definitionOf('place_bid')
  if (definition === undefined) throw new Error('place_bid is a command')
  const { run } = definition
  vi.spyOn(definition, 'run').mockImplementation((context, command) => {
    const reply = run(context, command)
    if (fails(command as ReturnType<typeof placeBid>)) throw new TypeError('injected')
    return reply
  })
}

const send = (command: Command) => node.propose(group, command)
const view = (lot: number) => node.read(reads.auction, { auctionId: auctionIdOf(lot) })
const listIncidents = () => node.read(reads.incidents, { groupId: group })
const again = (bid: ReturnType<typeof placeBid>, id: string) => ({ ...bid, requestId: id as RequestId })
const poison = placeBid(50, 0)
const isPoison = ({ amount, auctionId }: typeof poison) =>
  auctionId === poison.auctionId && amount >= poison.amount

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'martillo-incidents-'))
  incidents = []
  fatal = []
  await open()
  await send(enlistServer)
  for (const lot of [0, 1]) await send(createAuction(lot))
  await send(placeBid(1, 0))
})

afterEach(async () => {
  await node.close()
  vi.restoreAllMocks()
  Object.assign(bugs, { closing: '', ending: '' })
  await rm(folder, { recursive: true })
})

describe('a command that throws', () => {
  it('INCIDENT1 INCIDENT2 is set aside; the rest of its entry counts, also after a restart and a restore', async () => {
    breakBids(isPoison)
    const snapshot = await node.backupSource.openSnapshot()
    const chunks = await Array.fromAsync(snapshot ?? [])
    const from = node.backupSource.appliedIndexes()
    const replies = await Promise.all([placeBid(2, 1), placeBid(3, 0), poison, placeBid(4, 1)].map(send))
    expect(replies.map((reply) => reply.ok || reply.code)).toEqual([true, true, 'set_aside', true])
    expect(await send(placeBid(5, 1))).toMatchObject({ ok: true })
    const [incident] = await listIncidents()
    expect(incident).toMatchObject({
      command: 'place_bid',
      title: 'Lot 0',
      isPaused: true,
      cause: 'TypeError',
    })
    expect(replies[2]).toMatchObject({ incident: incident?.id })
    expect(incidents).toMatchObject([{ kind: 'command', incident: incident?.id }])

    const readAll = async () => [await view(0), await view(1), await listIncidents()]
    const expected = [{ status: 'paused', bidCount: 2 }, { status: 'open', bidCount: 3 }, [incident]]
    expect(await readAll()).toMatchObject(expected)

    const batches = node.backupSource.readLog(from, 2 ** 20)?.batches ?? []
    await node.close()
    await open()
    expect(await readAll()).toMatchObject(expected)
    await node.close()
    const stream = async function* <T>(items: readonly T[]) {
      yield* items
    }
    await restoreBackup(stream(chunks), {
      dataDir: join(folder, 'restored'),
      nodeId: 1,
      clusterId: clusterIdOf('restored'),
      members: new Map(),
      log: stream(batches),
      nowMs: Date.now(),
    })
    await open('restored')
    expect(await readAll()).toMatchObject(expected)
    expect([incidents.length, fatal]).toEqual([1, []])
  })

  it('INCIDENT3 INCIDENT4 interrupts once: like commands wait for staff, and the same one until the incident is closed', async () => {
    breakBids(({ amount }) => amount === poison.amount)
    await send(poison)
    const [{ id } = { id: '' }] = await listIncidents()
    expect(await send(poison)).toMatchObject({ code: 'set_aside', incident: id })
    expect(await send(again(poison, 'second'))).toMatchObject({ code: 'set_aside' })
    expect(await send(placeBid(6, 0))).toMatchObject({ code: 'auction_not_open' })
    expect(await send(placeBid(1, 0))).toMatchObject({ ok: true })

    await send({ type: 'resolve_incident', id, closes: false, ...staff })
    expect(await listIncidents()).toMatchObject([{ isHeld: false, isPaused: false }])
    expect(await send(placeBid(9, 0))).toMatchObject({ ok: true })
    expect(await send(again(poison, 'third'))).toMatchObject({ code: 'set_aside' })
    expect(incidents).toHaveLength(1)

    vi.restoreAllMocks()
    await send({ type: 'resolve_incident', id, closes: true, ...staff })
    expect(await listIncidents()).toEqual([])
    expect(await send(poison)).toMatchObject({ code: 'set_aside' })
    expect(await send(again(poison, 'fourth'))).toMatchObject({ ok: true })
  })

  it('INCIDENT3 the ordinary resume of the lot lifts the hold too', async () => {
    breakBids(({ amount }) => amount === poison.amount)
    await send(poison)
    const resume = { subject: 'seller' as SubjectId, requestId: 'resume' as RequestId, operator: false }
    await send({ type: 'resume_auction', auctionId: poison.auctionId, ...resume })
    expect(await send(placeBid(9, 0))).toMatchObject({ ok: true })
  })

  it('INCIDENT1 counts if it succeeds on a clean replay', async () => {
    let failures = 1
    breakBids((bid) => isPoison(bid) && failures-- > 0)
    expect(await send(poison)).toMatchObject({ ok: true })
    expect(await view(0)).toMatchObject({ status: 'open', bidCount: 2 })
    expect([incidents, await listIncidents()]).toMatchObject([[{ kind: 'transient' }], []])
  })

  it('INCIDENT2 is found by bisection if the entry fails after its last command', async () => {
    await send(createAuction(2))
    bugs.ending = auctionIdOf(2)
    const bids = [placeBid(2, 1), placeBid(3, 0), placeBid(4, 2), placeBid(5, 1), placeBid(6, 2)]
    const replies = await Promise.all(bids.map(send))
    expect(replies.map((reply) => reply.ok || reply.code)).toEqual([
      true,
      true,
      'set_aside',
      true,
      'auction_not_open',
    ])
  })

  it('INCIDENT2 a close that throws pauses its lot, and the other lots close', async () => {
    const { epoch } = (await send(enlistServer)) as { epoch: number }
    const settings = { outageExtensionMinMs: 1_000, outageThresholdMs: 60_000 }
    await send({ type: 'configure_house', settings, features: [] })
    bugs.closing = auctionIdOf(7)
    for (const lot of [7, 8]) {
      const { terms, ...command } = createAuction(lot)
      expect(await send({ ...command, terms: { ...terms, durationMs: 1_000 } })).toMatchObject({ ok: true })
    }
    const statusAfterHeartbeat = async (lot: number) => {
      expect(await send({ type: 'conduct', serverId, epoch })).toMatchObject({ type: 'conducted' })
      return (await view(lot))?.status
    }
    await expect.poll(() => statusAfterHeartbeat(8), patiently).toBe('passed')
    expect(await view(7)).toMatchObject({ status: 'paused' })
    expect(incidents).toHaveLength(1)

    bugs.closing = ''
    const [{ id } = { id: '' }] = await listIncidents()
    await send({ type: 'resolve_incident', id, closes: true, ...staff })
    await expect.poll(() => statusAfterHeartbeat(7), patiently).toBe('passed')
  })
})

describe('INCIDENT5 a command that may have been acknowledged', () => {
  /** Leaves `poison` in the log after the checkpoint, by failing on it with a bug that also hits an acknowledged bid. */
  async function stopOnPoison(): Promise<void> {
    let isBroken = false
    breakBids((bid) => {
      isBroken ||= isPoison(bid)
      return isBroken
    })
    await expect(send(poison)).rejects.toThrow()
    expect(fatal[0]?.message).toMatch(/cannot be applied: injected .*martillo state set-aside/)
    await node.close()
    vi.restoreAllMocks()
  }

  it('stops the node, and is kept for a build that can apply it', async () => {
    await stopOnPoison()
    await open()
    expect(await view(0)).toMatchObject({ status: 'open', bidCount: 2 })
    expect(incidents).toEqual([])
  })

  it('differs from one that an earlier run marked as failed, which is set aside at the start', async () => {
    await stopOnPoison()
    breakBids(isPoison)
    await open()
    expect(await view(0)).toMatchObject({ status: 'paused', bidCount: 1 })
  })

  it('is set aside only by the operator', async () => {
    await stopOnPoison()
    const dataDir = join(folder, 'data')
    const store = await openData(dataDir)
    await store.commit([{ key: failedEntryKey(group), value: undefined }])
    await store.close()
    breakBids(isPoison)
    const repair = (isDryRun: boolean) => setAsideInFolder({ dataDir, isDryRun, nowMs: Date.now() })
    expect(await repair(true)).toMatchObject([{ command: 'place_bid', reason: 'injected' }])
    await expect(open()).rejects.toThrow('cannot be applied')
    const [repaired] = await repair(false)
    expect(await repair(false)).toEqual([])
    await open()
    expect(await view(0)).toMatchObject({ status: 'paused', bidCount: 1 })
    expect(await listIncidents()).toMatchObject([{ id: repaired?.incident }])
  })
})
