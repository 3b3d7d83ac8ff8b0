import { describe, expect, it, vi } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import { limits } from '../machine/core/limits.ts'
import { type Command, laneOf, restoring } from '../machine/index.ts'
import { cancelUpTo, openingOf, quote } from '../machine/testing/quotes.ts'
import { auctionMachine } from './applied-state.ts'
import { defaultReplicaSettings, type ReplicaSettings } from './settings.ts'
import { type Node, ReplicaBench } from './testing/replica-bench.ts'
import { createAuction, enlistServer } from './testing/workload.ts'

const traders = Array.from({ length: 12 }, (_, at) => `trader-${at}`)
const workPerEntryMax = 20
const ordersEach = 10

/** Three replicas with a low bound; every trader has so many orders that to cancel them is all that an entry may do. */
async function opened(seed = 1, settings: Partial<ReplicaSettings> = {}) {
  const bench = await ReplicaBench.make([1, 2, 3], settings, seed)
  /** By index. */
  const ran = new Map<number, readonly Command[]>()
  bench.machine = {
    ...auctionMachine,
    restoring: (rows) => restoring(rows, { ...limits, workPerEntryMax }),
    apply(state, entry, index) {
      const applied = auctionMachine.apply(state, entry, index)
      ran.set(index, entry.commands.slice(0, applied.replies.length))
      return applied
    },
  }
  for (const node of [...bench.nodes.values()]) {
    bench.crash(node, true)
    await bench.reopen(node.id, node.disk)
  }
  await bench.until(() => bench.leader !== undefined)
  const leader = bench.leader as Node
  const quotes = traders.flatMap((trader) =>
    Array.from({ length: ordersEach }, (_, at) => quote(trader, at + 1)),
  )
  const replies = [enlistServer, ...openingOf(traders), ...quotes].map((one) => leader.replica.propose(one))
  await bench.settle()
  expect((await Promise.all(replies)).filter(({ ok }) => !ok)).toEqual([])
  ran.clear()
  return { bench, leader, ran: (): Command[] => [...ran.values()].flat() }
}

const cancels = traders.map((trader) => cancelUpTo(trader, ordersEach))

describe('entries that are cut', () => {
  it.each([1, 2, 3, 4, 5])(
    'ENTRY6 each command runs once, in the order of its lane, and gets its reply (seed %i)',
    async (seed) => {
      const { bench, leader, ran } = await opened(seed)
      const random = new Random(seed)
      const commands = traders.flatMap((trader, at) => [
        cancels[at] as Command,
        quote(trader, ordersEach + 1),
        createAuction(at),
        cancelUpTo(trader, ordersEach + 1),
      ])
      const replies = []
      for (const command of commands) {
        replies.push(leader.replica.propose(command))
        for (let steps = random.chance(0.5) ? random.below(12) : 0; steps > 0; steps--) await bench.step()
      }
      await bench.settle()
      for (const lane of [0, 1]) {
        const isOfLane = (command: Command): boolean => laneOf(command) === lane
        expect(ran().filter(isOfLane)).toEqual(commands.filter(isOfLane))
      }
      expect(await Promise.all(replies)).toMatchObject(
        traders.flatMap(() => [
          { count: ordersEach },
          { type: 'order', left: 1 },
          { type: 'auction' },
          { count: 1 },
        ]),
      )
      expect(leader.replica.status()).toMatchObject({
        queuedCommands: 0,
        inFlightCommands: 0,
        inFlightEntries: 0,
      })
      expect(new Set([...bench.nodes.values()].map(({ replica }) => replica.applied.hash())).size).toBe(1)
    },
  )

  it('ENTRY8 a command of an auction passes the cancellations that were there before it', async () => {
    const { bench, leader, ran } = await opened()
    const rareBefore = bench.rare.length
    for (const command of cancels) leader.replica.add(command)
    while (ran().length === 0) await bench.step()
    leader.replica.add(createAuction(1))
    await bench.settle()
    expect(ran()).toHaveLength(cancels.length + 1)
    expect(bench.rare.slice(rareBefore).map(({ event, nodeId }) => [nodeId, event.type])).toEqual(
      cancels.slice(1).map(() => [leader.id, 'entry_cut']),
    )
    expect(ran().findIndex(({ type }) => type === 'create_auction')).toBeLessThanOrEqual(2)
  })

  it('ENTRY8 where both lanes have many entries to come, they take turns', async () => {
    const { bench, leader, ran } = await opened(1, { commandsPerEntryMax: 1 })
    for (const command of cancels.slice(0, 3)) leader.replica.add(command)
    for (const at of [1, 2, 3]) leader.replica.add(createAuction(at))
    await bench.settle()
    expect(ran().map(laneOf)).toEqual([0, 1, 0, 1, 0, 1])
  })

  it('ENTRY6 a batch of which a part has run is unknown, not refused, when its leader gives way', async () => {
    const { bench, leader, ran } = await opened()
    const outcomes = cancels.map((command) => leader.replica.propose(command).catch(({ code }) => code))
    while (ran().length < 2) await bench.step()
    leader.replica.handOver()
    await bench.until(() => bench.leader !== undefined && bench.leader !== leader)
    await bench.advance(100)
    expect(ran().length).toBeLessThan(cancels.length)
    expect(new Set(await Promise.all(outcomes))).toEqual(new Set(['unknown']))
  })

  it('ENTRY6 what has waited for its whole time is not proposed again, however few ticks there were', async () => {
    const { bench, leader, ran } = await opened()
    const outcome = cancels.map((command) => leader.replica.propose(command).catch(({ code }) => code)).at(-1)
    while (ran().length === 0) await bench.step()
    const nowMs = bench.clock.monotonicMs()
    vi.spyOn(bench.clock, 'monotonicMs').mockReturnValue(nowMs + defaultReplicaSettings.proposalTimeoutMs)
    await bench.settle()
    expect([await outcome, ran().length <= 2]).toEqual(['unknown', true])
  })

  it('ENTRY7 a replica that catches up lets others have a turn after each of them', async () => {
    const { bench, leader } = await opened()
    const away = [...bench.nodes.values()].find((node) => node !== leader) as Node
    bench.crash(away, true)
    for (const command of cancels) leader.replica.add(command)
    await bench.settle()
    const { replica } = await bench.reopen(away.id, away.disk)
    const eventsOfTurns = [0]
    replica.watch({
      batch: ({ events }) => eventsOfTurns.push((eventsOfTurns.pop() ?? 0) + events.length),
      applied: () => eventsOfTurns.push(0),
      gap: () => undefined,
      leader: () => undefined,
    })
    await bench.until(() => replica.status().appliedIndex === leader.replica.status().appliedIndex)
    expect(Math.max(...eventsOfTurns)).toBeLessThan(3 * workPerEntryMax)
    expect(replica.applied.hash()).toBe(leader.replica.applied.hash())
  })
})
