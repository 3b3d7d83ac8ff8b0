import { describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import { isLongRun } from '../support/long-run.ts'
import { testSeed } from '../support/seed.ts'
import { type Hunt, hunt, huntSeedsMax, isCaught } from './hunt.ts'
import { drawOptions, faultNames } from './options.ts'
import type { Plant } from './planted.ts'
import type { RunResult } from './run.ts'
import { loadSimulator } from './testing/load-simulator.ts'
import { judge } from './testing/outside-checker.ts'

const { again, plantNamed, plants, play } = loadSimulator()

/** The first seed that finds an injected bug, where that is not 1. A stale entry only costs time. */
const knownSeeds: Readonly<Record<string, number>> = {
  'a-node-believes-its-own-clock': 5,
  'applied-index-in-another-transaction': 5,
  // Seed 1 finds it too, but through another rule.
  'removed-history-beside-a-snapshot': 6,
}

async function huntFromKnownSeed(name: string, minutes: number): Promise<Hunt> {
  const plant = plantNamed(name)
  if (plant === undefined) throw new Error(`there is no planted fault ${name}`)
  const result = await hunt({ plant, seed: knownSeeds[name] ?? 1, minutes, play })
  if (result.tried > 1 && result.found) console.log(`Update knownSeeds: '${name}': ${result.found.seed}`)
  return result
}

describe('the simulator', { timeout: 600_000 }, () => {
  it('SIM1: the same seed is the same run, step by step', async () => {
    const lines: string[][] = [[], []]
    const runs = []
    for (const own of lines) {
      runs.push(await play({ seed: 7, minutes: 0.4, writeHistory: (line) => own.push(line) }))
    }
    expect(runs[0]).toEqual(runs[1])
    expect(lines[0]).toEqual(lines[1])
    expect(lines[0]?.length).toBeGreaterThan(200)
  })

  it('SIM2: fixed seeds break no rule, and the faults that they draw happen', async () => {
    const total = new Map<string, number>()
    for (let seed = 1; seed <= 6; seed++) {
      const result = await play({ seed, minutes: 0.6 })
      expect(result.violation, again(result)).toBeNull()
      for (const [name, count] of Object.entries(result.counts))
        total.set(name, (total.get(name) ?? 0) + count)
    }
    for (const name of [
      'bids.acknowledged',
      'bids.refused',
      'retries',
      'reads',
      'entries.cut',
      'fault.crash',
      'fault.partition',
    ])
      expect(total.get(name), name).toBeGreaterThan(0)
  })

  it('SIM2: without faults every request is answered, unless the archive throttles it', async () => {
    const lines: string[] = []
    const { counts, violation } = await play({
      seed: 2,
      minutes: 1,
      faults: [],
      writeHistory: (line) => lines.push(line),
    })
    expect(violation).toBeNull()
    expect(counts['bids.acknowledged']).toBeGreaterThan(50)
    const records = lines.map((line) => JSON.parse(line))
    const requestIds = new Map(
      records.filter(({ type }) => type === 'invoke').map(({ op, command }) => [op, command.requestId]),
    )
    const throttled = new Set()
    for (const { commands, replies } of records.filter(({ type }) => type === 'entry'))
      for (const [at, { isBusy }] of replies.entries()) if (isBusy) throttled.add(commands[at].requestId)
    expect(
      records.filter(({ type, op }) => type === 'unknown' && !throttled.has(requestIds.get(op))),
    ).toEqual([])
    expect(Object.keys(counts).filter((name) => name.startsWith('fault.') && counts[name] !== 0)).toEqual([])
  })

  it('SIM2: seeds drawn from TEST_SEED, and seeds that once broke a rule, break none', async () => {
    const random = new Random(testSeed)
    // 1577069255 abandons a replacement after the first of two groups.
    // 1543171706 switches on an index of the office in the entry of a heartbeat.
    for (const seed of [1_577_069_255, 1_543_171_706, random.below(2 ** 31), random.below(2 ** 31)]) {
      const result = await play({ seed, minutes: 0.7 })
      expect(result.violation, again(result)).toBeNull()
    }
  })

  it.runIf(isLongRun)(
    'SIM3: planted faults are found, in worlds that break no rule without them',
    async () => {
      // The bugs that are found fastest. `npm run sim -- --planted` tries all of them.
      const quick = [
        'applied-index-in-another-transaction',
        'retry-counted-twice',
        'close-by-local-clock',
        'failed-fsync-ignored',
        'limit-of-each-lot-alone',
        'refused-outside-the-log',
      ]
      for (const name of quick) {
        const result = await huntFromKnownSeed(name, 1)
        expect(isCaught(result), `${name}, ${result.tried} seeds`).toBe(true)
      }
    },
  )

  it.runIf(isLongRun)(
    'SIM3 and IDENT1 to IDENT5: a folder in the place of a lost one, and an old copy, are found when they count',
    async () => {
      for (const [name, rules] of [
        ['incarnation-not-drawn', ['a lost folder takes no part', 'nothing ends without a cause']],
        ['old-copy-not-noticed', ['progress under load', 'progress']],
      ] as const) {
        const result = await huntFromKnownSeed(name, 0.5)
        expect(rules, name).toContain(result.found?.violation?.rule)
        expect(isCaught(result), `${name}, ${result.tried} seeds`).toBe(true)
        const folders = ['fault.folderLost', 'fault.oldCopy'].map(
          (fault) => result.without?.counts[fault] ?? 0,
        )
        expect(Math.max(...folders), name).toBeGreaterThan(0)
      }
    },
  )

  it('SIM2 and REBUILD1: nodes that lose their folders are brought back, and no bid is lost', async () => {
    const { counts, violation } = await play({ seed: 1, minutes: 1, faults: ['folderLost', 'dataLost'] })
    expect(violation).toBeNull()
    expect(counts['ended.data_lost']).toBeGreaterThan(0)
    expect((counts['members.rebuild'] ?? 0) + (counts['members.replace'] ?? 0)).toBeGreaterThan(0)
  })

  it("SIM2 and READ4: a server's held views are linearizable while the node of its feed is paused", async () => {
    const world = plantNamed('old-leader-serves-reads')
    const result = await play({ seed: 4, minutes: 0.4, world, faults: ['pause'] })
    expect(result.violation, again(result)).toBeNull()
    expect(result.counts['reads.cached']).toBeGreaterThan(50)
  })

  it('SIM2 and STORE15: two groups on the same nodes are each linearizable', async () => {
    const world = plantNamed('read-index-of-the-first-group')
    /** Entries with bids, per group. Which group gets many depends on the seed. */
    const withBids = [0, 0]
    for (let seed = 1; seed <= 6 && Math.min(...withBids) <= 5; seed++) {
      const lines: string[] = []
      const result = await play({ seed, minutes: 0.4, world, writeHistory: (line) => lines.push(line) })
      expect(result.violation, again(result)).toBeNull()
      expect(judge(lines)).toEqual([])
      for (const line of lines) {
        const { group, type } = JSON.parse(line)
        if (type === 'entry' && line.includes('bid_placed')) withBids[group] = (withBids[group] ?? 0) + 1
      }
    }
    for (const count of withBids) expect(count).toBeGreaterThan(5)
  })

  it.runIf(isLongRun)(
    'SIM3 and ARCHIVE5 to ARCHIVE8: history that goes too early, or stays on one replica, is found',
    async () => {
      for (const [name, rule] of [
        ['removed-before-its-age', 'the auditor agrees'],
        ['removed-history-stays', 'removed history is gone'],
        ['removed-history-beside-a-snapshot', 'removed history is gone'],
      ] as const) {
        const result = await huntFromKnownSeed(name, 0.6)
        expect(result.found?.violation?.rule, name).toBe(rule)
        expect(isCaught(result), `${name}, ${result.tried} seeds`).toBe(true)
        expect(result.without?.counts['auctions.removed'], name).toBeGreaterThan(2)
      }
    },
  )

  it.runIf(isLongRun)(
    'SIM3 and TIME7: stamps that follow a wrong clock are found, and right ones keep to true time',
    async () => {
      const result = await huntFromKnownSeed('a-node-believes-its-own-clock', 0.7)
      expect(result.found?.violation?.rule).toBe('stamps keep to true time')
      expect(isCaught(result), `${result.tried} seeds`).toBe(true)
      expect(result.without?.counts['clocks.ofNodes']).toBeGreaterThan(3)
    },
  )

  it.runIf(isLongRun)(
    'SIM3: worlds that are drawn for a planted fault break no rule without it',
    async () => {
      for (const world of plants.filter(({ tune }) => tune !== undefined)) {
        const result = await play({ seed: 1, minutes: 0.25, world })
        expect(result.violation, `${again(result)} --world ${world.name}`).toBeNull()
      }
    },
  )

  it('SIM3: a planted fault that breaks no rule is missed, and one in a world that is broken without it is not caught', async () => {
    const plant: Plant = { name: 'none', description: 'nothing is wrong', needs: [] }
    const sound = { seed: 1, minutes: 0.1, violation: null } as unknown as RunResult
    const broken = { ...sound, violation: { rule: 'progress', facts: '', elapsedMs: 0 } } as RunResult
    let plays = 0
    const missed = await hunt({
      plant,
      seed: 1,
      minutes: 0.1,
      play: () => {
        plays += 1
        return Promise.resolve(sound)
      },
    })
    expect([missed.tried, plays, isCaught(missed)]).toEqual([huntSeedsMax, huntSeedsMax, false])
    const always = await hunt({ plant, seed: 1, minutes: 0.1, play: async () => broken })
    expect([always.tried, isCaught(always)]).toEqual([1, false])
    const real = await hunt({ plant, seed: 5, minutes: 0.1, play: async (of) => (of.plant ? broken : sound) })
    expect(isCaught(real)).toBe(true)
  })

  it('SIM2: members are added and removed, and nodes and servers are stopped, while requests continue', async () => {
    const { counts, violation } = await play({
      seed: 4,
      minutes: 1,
      faults: ['members', 'nodeStop', 'serverStop', 'reset'],
    })
    expect(violation).toBeNull()
    for (const name of ['members', 'nodeStop', 'serverStop', 'reset'])
      expect(counts[`fault.${name}`], name).toBeGreaterThan(0)
    expect(counts['members.promoted']).toBeGreaterThan(0)
  })

  it.runIf(isLongRun)(
    'SIM2, INCIDENT5 and INCIDENT7: bids throw on all nodes or on some, and nothing is lost',
    async () => {
      let unseen = ['rare.incident.command', 'rare.entry_kept', 'bugs.crashesInRecovery']
      // Each change of the workload changes what a seed produces, so the rare cases may need further seeds.
      for (let seed = 3; seed <= 30 && unseen.length > 0; seed++) {
        const result = await play({ seed, minutes: 0.5, world: plantNamed('failure-mark-not-kept') })
        expect(result.violation, `${again(result)} --world failure-mark-not-kept`).toBeNull()
        unseen = unseen.filter((name) => !result.counts[name])
      }
      expect(unseen).toEqual([])
    },
  )

  it('SIM3: each planted fault has its own name, and needs only faults that exist', () => {
    expect(new Set(plants.map(({ name }) => name)).size).toBe(plants.length)
    for (const { needs } of plants) for (const need of needs) expect(faultNames).toContain(need)
  })

  it('SIM1: equal seeds draw equal options, different seeds different ones', () => {
    const draw = (seed: number): string =>
      JSON.stringify(drawOptions(new Random(seed), { seed: 0, minutes: 1 }))
    expect(draw(3)).toBe(draw(3))
    expect(new Set([1, 2, 3, 4, 5].map(draw)).size).toBe(5)
  })
})
