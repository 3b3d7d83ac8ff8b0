/** Counts outcomes while real backlogs admit commands to simulated leaders. backlog.test.ts has the rule itself. */
import { range } from 'es-toolkit'
import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { defaultReplicaSettings } from '../../../state-cluster/replica/settings.ts'
import { Backlog } from './backlog.ts'

const stepMs = 10
/** The target for the p99 at ten times the peak. */
const slowMs = 1_500

interface Command {
  readonly backlog: Backlog
  readonly bidder: string
  readonly sentMs: number
}

interface Leader {
  readonly perMs: number
  /** It applies one write of the log at a time, which takes this long. */
  readonly writeMs: number
}

interface Traffic {
  readonly name: string
  readonly perMs: number
  readonly bidders: number
  /** The commands in each frame. Default: 1. */
  readonly size?: number
  readonly group?: number
}

/** Servers that share one leader for each group. Each bidder keeps to one server. */
class Deployment {
  readonly #clock = new ManualClock()
  readonly #backlogs: readonly Backlog[]
  readonly #groups: readonly { readonly leader: Leader; readonly queue: Command[]; writing: number }[]
  readonly #frames = new Map<string, number>()
  #nowMs = 0

  constructor(servers: number, ...leaders: readonly Leader[]) {
    this.#backlogs = range(servers).map(() => new Backlog(this.#clock, { begin: () => {}, end: () => {} }))
    this.#groups = leaders.map((leader) => ({ leader, queue: [], writing: 0 }))
  }

  /** An outcome is unknown if the command waited longer than its timeout. `refused` names the kinds of traffic. */
  run(ms: number, ...traffic: readonly Traffic[]) {
    const refused = new Set<string>()
    const waits: number[] = []
    for (let passedMs = stepMs; passedMs <= ms; passedMs += stepMs) {
      for (const one of traffic) {
        const due = Math.round(passedMs * one.perMs) - Math.round((passedMs - stepMs) * one.perMs)
        for (let at = 0; at < due; at++) if (!this.#send(one)) refused.add(one.name)
      }

      this.#clock.advance(stepMs)
      this.#nowMs += stepMs
      for (const { sentMs } of this.#answer()) waits.push(this.#nowMs - sentMs)
    }

    return {
      refused: [...refused],
      done: waits.length,
      unknown: waits.filter((waitMs) => waitMs > defaultReplicaSettings.proposalTimeoutMs).length,
      slow: waits.filter((waitMs) => waitMs > slowMs).length,
    }
  }

  #send({ bidders, group = 0, name, size = 1 }: Traffic): boolean {
    const number = this.#frames.get(name) ?? 0
    this.#frames.set(name, number + 1)
    const bidder = `${name}-${number % bidders}`
    const backlog = this.#backlogs[(number % bidders) % this.#backlogs.length] as Backlog
    if (backlog.isFullFor(bidder, size)) return false

    for (let at = 0; at < size; at++) {
      backlog.add(bidder)
      this.#groups[group]?.queue.push({ backlog, bidder, sentMs: this.#nowMs })
    }
    return true
  }

  #answer(): readonly Command[] {
    const answered = this.#groups.flatMap((group) => {
      const { perMs, writeMs } = group.leader
      if (this.#nowMs % writeMs !== 0) return []
      const written = group.queue.splice(0, group.writing)
      group.writing = Math.min(group.queue.length, perMs * writeMs)
      return written
    })

    for (const backlog of this.#backlogs) {
      const bidders = answered.filter((command) => command.backlog === backlog).map(({ bidder }) => bidder)
      if (bidders.length > 0) backlog.remove(bidders)
    }
    return answered
  }
}

const leader: Leader = { perMs: 4, writeMs: 20 }
/** Each of them bids every five seconds. */
const ordinary: Traffic = { name: 'ordinary', perMs: 0.02, bidders: 100 }
const flood: Traffic = { name: 'flood', perMs: 40, bidders: 512 }

describe('LOAD1 at ten times the peak, no outcome is unknown and no ordinary bidder is refused', () => {
  test.each([
    { what: 'one flood', servers: 1, leader, flood: { ...flood, bidders: 1 } },
    { what: '512 floods', servers: 1, leader, flood },
    { what: 'floods of batches', servers: 1, leader, flood: { ...flood, perMs: 0.4, size: 100 } },
    { what: 'a leader that answers in large batches', servers: 1, leader: { perMs: 2, writeMs: 300 }, flood },
    { what: 'three members', servers: 3, leader, flood },
    { what: 'twelve servers', servers: 12, leader, flood },
    { what: 'twelve servers with 200 floods each', servers: 12, leader, flood: { ...flood, bidders: 2_400 } },
  ])('with $what', ({ flood, leader, servers }) => {
    const deployment = new Deployment(servers, leader)
    expect(deployment.run(8_000, flood, ordinary)).toMatchObject({ unknown: 0, refused: ['flood'] })

    // The first burst has drained.
    const lasting = deployment.run(6_000, flood, ordinary)
    expect(lasting).toMatchObject({ unknown: 0, slow: 0, refused: ['flood'] })
    expect(lasting.done).toBeGreaterThan(0.6 * 6_000 * leader.perMs)
  })

  test('with a flood on a slow group, beside a fast group', () => {
    const deployment = new Deployment(1, { perMs: 1, writeMs: 100 }, leader)
    const counts = deployment.run(10_000, flood, ordinary, {
      name: 'room',
      perMs: 1,
      bidders: 5_000,
      group: 1,
    })
    expect(counts).toMatchObject({ unknown: 0, refused: ['flood'] })
  })
})

test('LOAD1 one flood on a slow leader gets no bidder refused who has a few bids waiting', () => {
  const deployment = new Deployment(1, { perMs: 4, writeMs: 350 })
  const busy = { name: 'busy', perMs: 0.5, bidders: 64 }
  expect(deployment.run(10_000, { ...flood, bidders: 1 }, busy).refused).toEqual(['flood'])
})

test('LOAD1 twelve servers know every outcome when more bidders come than their leader can serve', () => {
  const crowd = { name: 'crowd', perMs: 6, bidders: 1_000_000 }
  expect(new Deployment(12, leader).run(30_000, crowd)).toMatchObject({ unknown: 0, refused: ['crowd'] })
})

describe.each([50, 200, 500])('LOAD3 a disk that takes %i ms for each write', (writeMs) => {
  const room: Traffic = { name: 'room', perMs: 0.5, bidders: 5_000 }
  const rush: Traffic = { ...room, perMs: 20 }

  test('refuses nobody in a room, even when 2,000 bid at once', () => {
    const deployment = new Deployment(1, { perMs: 4, writeMs })
    expect(deployment.run(10_000, room).refused).toEqual([])
    expect(deployment.run(100, rush).refused).toEqual([])
    expect(deployment.run(10_000, room)).toMatchObject({ unknown: 0, refused: [] })
  })

  test('takes that burst again after a flood has gone', () => {
    const deployment = new Deployment(1, { perMs: 4, writeMs })
    deployment.run(5_000, flood)
    deployment.run(10_000, ordinary)
    expect(deployment.run(100, rush).refused).toEqual([])
  })
})
