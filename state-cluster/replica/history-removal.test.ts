import { describe, expect, it, vi } from 'vitest'
import type { RequestId, SubjectId } from '../../protocol/ids.ts'
import { type Command, limits, reads, restoring, stateHash, streamCodes } from '../machine/index.ts'
import { eventsRange, straysRange, streamOfBlockKey, streamRange } from '../storage/layout.ts'
import type { Store } from '../storage/store.ts'
import { auctionMachine } from './applied-state.ts'
import { groupId, type Node, ReplicaBench } from './testing/replica-bench.ts'
import { auctionIdOf, createAuction, enlistServer, placeBid } from './testing/workload.ts'

const keptMs = 2_000
const stepMs = 500

/** Days are half a second, and nobody publishes notifications. */
const low = { ...limits, historyForMsMin: 1, historyStepMs: stepMs, historyHeldMsMax: 0 }

/** Checkpoints in many small commits, hardly any log. */
const settings = { checkpointMs: 300, checkpointPieceRows: 2, logTailBytesMax: 2_000, memberSilenceMs: 0 }

const remove: Command = {
  type: 'configure_house',
  settings: {
    outageExtensionMinMs: 5_000,
    outageThresholdMs: 2_000,
    archiveAfterMs: 100,
    historyForMs: keptMs,
  },
  features: [],
}

const cancelAuction = (number: number): Command => ({
  type: 'cancel_auction',
  subject: 'seller' as SubjectId,
  requestId: `cancel-${number}` as RequestId,
  operator: false,
  auctionId: auctionIdOf(number),
})

class House {
  readonly bench: ReplicaBench
  #made = 0

  static async open(voters: readonly number[], seed: number, more = {}): Promise<House> {
    const bench = await ReplicaBench.make(voters, { ...settings, ...more }, seed)
    bench.machine = { ...auctionMachine, restoring: (rows) => restoring(rows, low) }
    // Those that are open have the limits of production.
    for (const { disk, id, ...node } of [...bench.nodes.values()]) {
      bench.crash({ ...node, disk, id }, true)
      await bench.reopen(id, disk)
    }
    const house = new House(bench)
    await house.ask(enlistServer)
    await house.ask(remove)
    return house
  }

  private constructor(bench: ReplicaBench) {
    this.bench = bench
  }

  async leader(): Promise<Node> {
    await this.bench.until(() => this.bench.leader !== undefined)
    return this.bench.leader as Node
  }

  async ask(command: Command): Promise<void> {
    const { replica } = await this.leader()
    let isOver = false
    void replica.propose(command).then(({ ok }) => {
      expect(ok).toBe(true)
      isOver = true
    })
    await this.bench.until(() => isOver)
  }

  /** Auctions are made, get bids of two bidders and are cancelled. */
  async live(count: number): Promise<void> {
    for (let one = 0; one < count; one++) {
      const number = this.#made++
      await this.ask(createAuction(number))
      await this.ask(placeBid(2 * number, number))
      await this.ask(placeBid(2 * number + 1, number))
      await this.ask(cancelAuction(number))
    }
  }

  /** Time goes by, with a pulse now and then. */
  async wait(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 250) {
      await this.bench.advance(250)
      await this.ask(enlistServer)
    }
  }

  /** Until all that is removed is off the disks. */
  async swept(): Promise<void> {
    for (let round = 0; round < 2; round++) {
      for (const { replica } of this.bench.nodes.values()) {
        let isSaved = false
        void replica.checkpointed().then(() => {
          isSaved = true
        })
        await this.bench.until(() => isSaved)
      }
      await this.bench.until(() => [...this.bench.nodes.values()].every(({ replica }) => !replica.isRemoving))
    }
  }
}

const blocksOf = ({ store }: { readonly store: Store }): string[] =>
  [...store.range(eventsRange(groupId))].map(
    ({ key, value }) => `${Buffer.from(key).toString('latin1')} ${Buffer.from(value).toString('base64')}`,
  )

const streamsOf = ({ store }: Node): string[] => [
  ...new Set(
    [...store.range(eventsRange(groupId))].map(({ key }) => {
      const { key: name, kind } = streamOfBlockKey(key)
      return `${kind} ${name}`
    }),
  ),
]

describe('history that is removed', () => {
  it('ARCHIVE6: a stream that is half off the disk reads as empty, not as corrupt', async () => {
    const house = await House.open([1], 1)
    const key = auctionIdOf(0)
    await house.ask(createAuction(0))
    for (let number = 0; number < 300; number++) await house.ask(placeBid(number, 0))
    await house.ask(cancelAuction(0))
    const leader = await house.leader()
    const { applied } = leader.replica
    const after = applied.positionOf(key, 2)
    const blockCount = () =>
      [...leader.store.range(streamRange(groupId, { kind: streamCodes.auction, key }))].length
    await house.swept()
    const whole = blockCount()
    let partialReads = 0
    const commit = leader.store.commit.bind(leader.store)
    vi.spyOn(leader.store, 'commit').mockImplementation((...writes) => {
      if (blockCount() > 0 && blockCount() < whole) {
        const args = { groupId, kind: 'auction', key, after, limit: 10 } as const
        expect(leader.replica.read((source) => reads.stream.run([source], args))?.events).toEqual([])
        partialReads += 1
      }
      return commit(...writes)
    })
    await house.wait(2 * keptMs)
    await house.swept()
    expect([leader.fatal, blockCount()]).toEqual([undefined, 0])
    expect(partialReads).toBeGreaterThan(0)
  })

  it('ARCHIVE8: it leaves the disk but for the ids; killed at any moment, the replica ends with the same', async () => {
    let expected: readonly string[] | undefined
    for (let seed = 1; seed <= 6; seed++) {
      const house = await House.open([1], seed)
      await house.live(12)
      await house.wait(keptMs + 3 * stepMs)
      const { bench } = house
      // While rows are written and history is removed.
      for (let crash = 0; crash < 5; crash++) {
        for (let steps = 0; steps < 3 * seed + 7 * crash; steps++)
          if (!(await bench.step())) bench.clock.advance(25)
        const { disk, id } = bench.only
        bench.crash(bench.only, seed % 2 === 0)
        await bench.reopen(id, disk)
        await house.leader()
      }
      await house.wait(500)
      await house.swept()
      const streams = streamsOf(bench.only)
      // The house, the page of the catalogue that is not full, and a trace of each auction.
      // Hashes of the ledger (kind 0) stay too, and so does the index of acts (177).
      expect(streams.filter((name) => !/^(0|177) /.test(name))).toHaveLength(2 + 12)
      expected ??= streams
      expect(streams).toEqual(expected)
      const { applied } = bench.only.replica
      for (let number = 0; number < 12; number++)
        expect(reads.removedAuction.run([applied], { auctionId: auctionIdOf(number) })).toBeGreaterThan(0)
    }
  })

  it('ARCHIVE8: the cost is that of what is removed, however much stays', async () => {
    const counts: number[] = []
    for (const kept of [20, 400]) {
      const house = await House.open([1], 1, { checkpointPieceRows: 128 })
      await house.live(10)
      await house.wait(keptMs - 500)
      const { replica } = await house.leader()
      for (let number = 0; number < kept; number++) void replica.propose(createAuction(10_000 + number))
      await house.wait(500)
      await house.swept()
      let reads = 0
      const { store } = house.bench.only
      const { range } = store
      Object.assign(store, {
        range: (...args: Parameters<Store['range']>) => {
          reads += 1
          return range(...args)
        },
      })
      await house.wait(3 * stepMs)
      await house.swept()
      expect(reads).toBeGreaterThan(10)
      counts.push(reads)
    }
    expect(counts[1]).toBeLessThan(2 * Number(counts[0]))
  })

  it('ARCHIVE8 and SNAP6: a follower that was away for longer than the history has what the leader has, and no more', async () => {
    for (let seed = 1; seed <= 3; seed++) {
      const house = await House.open([1, 2, 3], seed)
      const { bench } = house
      await house.live(6)
      // Running while it goes, and removed when it is back.
      for (let number = 900; number < 906; number++) {
        await house.ask(createAuction(number))
        await house.ask(placeBid(2 * number, number))
        await house.ask(placeBid(2 * number + 1, number))
      }
      await house.wait(500)
      const leader = await house.leader()
      const away = [...bench.nodes.values()].find((node) => node !== leader) as Node
      bench.crash(away, true)
      for (let number = 900; number < 906; number++)
        await house.ask({
          type: 'cancel_auction',
          subject: 'seller' as SubjectId,
          requestId: `end-${number}` as RequestId,
          operator: false,
          auctionId: auctionIdOf(number),
        })
      await house.wait(keptMs + 3 * stepMs)
      await house.live(3)
      await house.swept()
      const { lastIndex } = away.replica.status()
      while (leader.replica.status().firstIndex <= lastIndex + 1) await house.wait(250)
      const back = await bench.reopen(away.id, away.disk)
      await bench.until(
        () =>
          back.replica.applied.appliedIndex === leader.replica.applied.appliedIndex &&
          !back.replica.status().isInstalling,
      )
      expect(bench.rare.some(({ event }) => event.type === 'snapshot_installed')).toBe(true)
      await house.wait(500)
      await house.swept()
      const [one, ...others] = [...bench.nodes.values()].map(blocksOf)
      for (const other of others) expect(other).toEqual(one)
      expect([...back.store.range(straysRange(groupId))]).toEqual([])
      expect(stateHash(back.replica.applied.state)).toBe(stateHash(leader.replica.applied.state))
    }
  })
})
