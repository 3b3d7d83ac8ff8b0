/** The choice of the deliverer, under seeded crashes, partitions, lost responses and replacements. */
import { range } from 'es-toolkit'
import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { Random } from '../../lib/runtime/random.ts'
import { type Cluster, ClusterError } from '../../state-cluster/index.ts'
import { testSeed } from '../../tests/support/seed.ts'
import { Deliverer, electEveryMs } from './deliverer.ts'
import type { Member, SharedPart } from './member.ts'

const stepMs = 100

interface World {
  readonly clock: ManualClock
  readonly random: Random
  /** The servers that the monitor takes for live, rightly or not. */
  readonly live: Set<string>
  holder: string | undefined
  takeovers: number
}

class Process {
  readonly name: string
  readonly deliverer: Deliverer
  /** Where in each period this process elects. */
  readonly phaseMs: number
  isCutOff = false
  readMs = Number.NEGATIVE_INFINITY

  constructor(world: World, name: string) {
    const silence = new ClusterError('unavailable', 'no response')
    let value: string | undefined
    const part: SharedPart<string> = {
      get value() {
        return value
      },
      read: async () => {
        if (this.isCutOff) throw silence
        this.readMs = world.clock.monotonicMs()
        value = world.holder
        return value
      },
      async change(edit) {
        const before = world.holder
        world.holder = edit(before)
        if (world.holder !== before) world.takeovers += 1
        if (world.random.chance(0.3)) throw silence
        value = world.holder
        return value
      },
      follow: () => () => undefined,
    }
    const read = async () => ({
      servers: [...world.live].map((serverId) => ({ serverId, standing: 'live' })),
    })
    const member = { name, cluster: { read } as unknown as Cluster, share: (() => part) as Member['share'] }

    this.name = name
    this.deliverer = new Deliverer(member, world.clock, silentLogger)
    this.phaseMs = stepMs * world.random.below(electEveryMs / stepMs)
  }
}

/** Lets time pass, and checks every moment. Returns the members that deliver at the end. */
async function pass({ clock }: World, all: readonly Process[], forMs: number) {
  const listDelivering = () => all.filter(({ deliverer }) => deliverer.isSelf())
  for (const _ of range(forMs / stepMs)) {
    clock.advance(stepMs)
    const nowMs = clock.monotonicMs()
    const due = all.filter(({ phaseMs }) => nowMs % electEveryMs === phaseMs)
    await Promise.allSettled(due.map(({ deliverer }) => deliverer.elect()))

    // Only a member that is cut off can overlap with its successor, and only briefly.
    const silencesMs = listDelivering().map(({ readMs }) => nowMs - readMs)
    expect(silencesMs.filter((ms) => ms < electEveryMs).length).toBeLessThanOrEqual(1)
    expect(Math.max(0, ...silencesMs)).toBeLessThan(3_000)
  }
  return listDelivering().map(({ name }) => name)
}

it.each(range(10))(
  'MEMBERS10 one connected member delivers at a time, and one always takes over (run %i)',
  async (run) => {
    const random = new Random(testSeed, run)
    const world: World = {
      clock: new ManualClock(),
      random,
      live: new Set(),
      holder: undefined,
      takeovers: 0,
    }
    const all = range(1, 4).map((nodeId) => new Process(world, `member-${nodeId}`))
    let lastNodeId = all.length

    for (const _round of range(10)) {
      for (const _move of range(10)) {
        const at = random.below(all.length)
        const victim = all[at] as Process
        const move = random.pick(['cut', 'heal', 'declare dead', 'declare live', 'crash', 'replace'])
        if (move === 'cut' || move === 'heal') victim.isCutOff = move === 'cut'
        if (move === 'declare dead' || move === 'replace') world.live.delete(victim.name)
        if (move === 'declare live') world.live.add(victim.name)
        if (move === 'replace') all[at] = new Process(world, `member-${++lastNodeId}`)
        if (move === 'crash') {
          await pass(world, all.toSpliced(at, 1), 1_000)
          all[at] = new Process(world, victim.name)
        }
        await pass(world, all, stepMs * random.below(20))
      }

      for (const one of all) {
        one.isCutOff = false
        world.live.add(one.name)
      }
      const delivering = await pass(world, all, 2_000)
      expect(delivering).toHaveLength(1)
      expect(await pass(world, all, 4_000)).toEqual(delivering)
    }
    expect(world.takeovers).toBeGreaterThan(2)
  },
)
