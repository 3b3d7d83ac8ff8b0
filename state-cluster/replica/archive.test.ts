import { describe, expect, it } from 'vitest'
import type { RequestId, SubjectId } from '../../protocol/ids.ts'
import type { Reply } from '../machine/index.ts'
import { auctionView, type Command, standingOf, stateHash } from '../machine/index.ts'
import { TestGroup } from '../machine/testing/test-group.ts'
import { type Node, ReplicaBench } from './testing/replica-bench.ts'
import { auctionIdOf, createAuction, enlistServer, placeBid } from './testing/workload.ts'

/** Checkpoints in many small commits, after a few rows; hardly any log. */
const settings = { checkpointRows: 9, checkpointPieceRows: 2, logTailBytesMax: 2_000, memberSilenceMs: 0 }

const archiveSoon: Command = {
  type: 'configure_house',
  settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, archiveAfterMs: 100 },
  features: [],
}

function cancel(number: number): Command {
  const requestId = `cancel-${number}` as RequestId
  const subject = 'seller' as SubjectId
  return { type: 'cancel_auction', subject, requestId, operator: false, auctionId: auctionIdOf(number) }
}

/** Another seller wants the id. */
function createAgain(number: number, at: number): Command {
  const requestId = `again-${at}` as RequestId
  return { ...createAuction(number), subject: 'eve' as SubjectId, requestId }
}

async function leaderOf(bench: ReplicaBench): Promise<Node> {
  await bench.until(() => bench.leader !== undefined)
  return bench.leader as Node
}

/** Proposes to the leader; resolves with the reply. */
async function ask(bench: ReplicaBench, command: Command): Promise<Reply> {
  const { replica } = await leaderOf(bench)
  let reply: Reply | undefined
  void replica.propose(command).then((given) => {
    reply = given
  })
  await bench.until(() => reply !== undefined)
  return reply as unknown as Reply
}

async function begin(voters: readonly number[], seed: number, more = {}): Promise<ReplicaBench> {
  const bench = await ReplicaBench.make(voters, { ...settings, ...more }, seed)
  await ask(bench, enlistServer)
  await ask(bench, archiveSoon)
  return bench
}

/** Auctions from ≤ number < to are made, get a bid and are cancelled; then time goes by. */
async function live(bench: ReplicaBench, from: number, to: number): Promise<void> {
  for (let number = from; number < to; number++) {
    await ask(bench, createAuction(number))
    await ask(bench, placeBid(number, number))
    await ask(bench, cancel(number))
  }
  await bench.advance(200)
  await ask(bench, enlistServer)
}

describe('archived auctions of a replica', () => {
  it('ARCHIVE3: killed at any moment, a replica comes to the same state and the same answers', async () => {
    let archived = 0
    for (let seed = 1; seed <= 10; seed++) {
      const bench = await begin([1], seed, { checkpointRows: 1_000 })
      for (let round = 0; round < 6; round++) {
        await live(bench, round * 4, round * 4 + 4)
        // Their events get to the disk before the checkpoint counts: the log is replayed from before their creation.
        void bench.only.replica.checkpointed().catch(() => undefined)
        for (let steps = 0; steps < 2 * seed + round; steps++)
          if (!(await bench.step())) bench.clock.advance(25)
        const { disk, id } = bench.only
        bench.crash(bench.only, seed % 2 === 0)
        await bench.reopen(id, disk)
        await leaderOf(bench)
      }
      const { applied } = bench.only.replica
      const group = new TestGroup(undefined, [])
      for (const entry of bench.entriesUpTo(applied.appliedIndex)) group.apply(entry)
      expect(stateHash(applied.state)).toBe(stateHash(group.state))
      archived += 24 - applied.state.auctions.size
      for (let number = 0; number < 24; number++) {
        const id = auctionIdOf(number)
        expect(auctionView(applied.state, id)).toEqual(auctionView(group.state, id))
        expect(await ask(bench, createAgain(number, 100 + number))).toEqual({
          ok: false,
          code: 'auction_exists',
        })
      }
    }
    expect(archived).toBe(240)
  })

  it('ARCHIVE3: a follower that got a snapshot answers for them, and applies what names them like the others', async () => {
    const bench = await begin([1, 2, 3], 1)
    await live(bench, 0, 5)
    const away = bench.nodes.get(3) as Node
    bench.crash(away, true)
    await live(bench, 5, 30)
    const leader = await leaderOf(bench)
    await bench.until(() => leader.replica.status().firstIndex > away.replica.status().lastIndex + 1)
    const back = await bench.reopen(3, away.disk)
    const isEqual = (): boolean =>
      back.replica.applied.appliedIndex === leader.replica.applied.appliedIndex &&
      !back.replica.status().isInstalling
    await bench.until(isEqual)
    expect(bench.rare.some(({ event }) => event.type === 'snapshot_installed')).toBe(true)
    for (let number = 0; number < 30; number++)
      expect(await ask(bench, createAgain(number, number))).toMatchObject({ code: 'auction_exists' })
    await bench.until(isEqual)
    const [one, other] = [leader, back].map(({ replica }) => replica.applied.state)
    if (one === undefined || other === undefined) throw new Error('two replicas')
    expect(stateHash(other)).toBe(stateHash(one))
    expect(other.auctions.size).toBe(0)
    for (let number = 0; number < 30; number++)
      expect(auctionView(other, auctionIdOf(number))).toEqual(auctionView(one, auctionIdOf(number)))
  })

  it('STORE13: the feed has no events of the archive, and positions go on over them', async () => {
    const bench = await begin([1], 1)
    const types: string[] = []
    const positions: number[] = []
    bench.only.replica.watch({
      applied: () => undefined,
      gap: () => undefined,
      leader: () => undefined,
      batch({ events, firstPosition }) {
        types.push(...events.map(({ type }) => type))
        positions.push(...events.map((_, at) => firstPosition + at))
      },
    })
    await live(bench, 0, 2)
    await live(bench, 2, 3)
    const { state } = bench.only.replica.applied
    expect(state.auctions.size).toBe(0)
    expect([...new Set(types)].sort()).toEqual([
      'act_done',
      'auction_cancelled',
      'auction_opened',
      'bid_placed',
    ])
    expect(positions.at(-1)).toBeLessThan(state.group.eventsMade)
    expect(positions).toEqual([...new Set(positions)].sort((one, other) => one - other))
  })

  it('ARCHIVE2: one with as many bidders as there may be fits the blocks of the history', async () => {
    const bench = await begin([1], 1)
    await ask(bench, createAuction(0))
    const count = 10_000
    const bidderOf = (at: number): SubjectId => `${at}-${'x'.repeat(120)}` as SubjectId
    const { replica } = bench.only
    let accepted = 0
    for (let at = 0; at < count; at++)
      void replica.propose({ ...placeBid(at, 0), subject: bidderOf(at) }).then(({ ok }) => {
        if (ok) accepted += 1
      })
    await bench.until(() => accepted === count)
    await ask(bench, cancel(0))
    await bench.advance(200)
    await ask(bench, enlistServer)
    const { disk, id } = bench.only
    let isSaved = false
    void replica.checkpointed().then(() => {
      isSaved = true
    })
    await bench.until(() => isSaved)
    bench.crash(bench.only, true)
    const { state } = (await bench.reopen(id, disk)).replica.applied
    expect(state.auctions.size).toBe(0)
    expect(auctionView(state, auctionIdOf(0))).toMatchObject({ status: 'cancelled', bidCount: count })
    for (const at of [0, 4_096, count - 1])
      expect(standingOf(state, auctionIdOf(0), bidderOf(at)).maxBid).toBe(1_000_000 + at * 10_000)
  })
})
