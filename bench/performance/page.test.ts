import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { ApiFigures } from '../api.ts'
import type { CommitFigures } from '../commit.ts'
import type { ExchangeFigures } from '../exchange.ts'
import type { ExhaustFigures } from '../exhaust.ts'
import type { ConsumersFigures } from '../experiments/consumers.ts'
import type { ReplicasFigures } from '../experiments/replicas.ts'
import type { FailoverFigures } from '../failover.ts'
import type { FanoutFigures } from '../fanout.ts'
import type { Spread } from '../report.ts'
import type { ServiceOutageFigures } from '../service-outage.ts'
import type { StrangersFigures } from '../strangers.ts'
import { chapters } from './chapters.ts'
import { experiments } from './experiments.ts'
import { experimentsFile, pageFile, readFolder, readmeFile } from './files.ts'
import { replaceHeadlines } from './headlines.ts'
import { buildPages } from './page.ts'
import { readResults } from './results.ts'
import { targets } from './targets.ts'

const waits: Spread = { p50Ms: 1, p99Ms: 2, p999Ms: 3, maxMs: 4 }
const good = { passed: true, rare: {}, missed: [], leftOut: [] }
const of = { inFlight: 64, p50Ms: 1, p99Ms: 2, cpuMicros: 100, leastPerSecond: 900, mostPerSecond: 1_100 }
const watched = {
  deliveriesPerSecond: 5_000,
  eventsPerSecond: 5,
  deliveryP99Ms: 123,
  cpuNanosPerDelivery: 1,
  steadyDeliveryP50Ms: 45,
  watchersCpuShare: 0.5,
}

const phase = { ms: 1_000, cpuMs: 300, bidP50Ms: 2, bidP99Ms: 4 }
const evening = {
  costs: { ownBytes: 2 ** 27, outbidP99Ms: 3 },
  failed: 0,
  failedReads: 0,
  failedSteps: 0,
  closes: { ended: 5, moved: 0 },
  generator: { share: 0.3, lateP99Ms: 5, isOverloaded: false },
  phases: {
    arrival: phase,
    lastMinute: phase,
    restart: { recovery: { current: waits, visits: waits } },
    close: phase,
    invoices: phase,
  },
}
const room = { guests: 50, lots: 30, seconds: 30, weeks: 0, hasTls: false, now: evening }
const manyLots = { ...of, workload: '1,000 lots', acceptedPerSecond: 890, deliveryP99Ms: 0 }
const delivering = { consumers: 10, delivered: 500, inTime: 500, answeredInTime: 400, waits }
const trading = {
  servers: 12,
  ordersPerMinute: 10_000,
  waits,
  tradesPerSecond: 83,
  withoutNotice: 0,
  refused: 0,
  cpuMicros: null,
}
const otherTrading = [
  { ...trading, servers: 1, ordersPerMinute: 1_000 },
  { ...trading, servers: 1 },
  { ...trading, ordersPerMinute: 1_000 },
]

/** Made-up figures, typed like the benchmarks' output so that a changed field is a type error here. */
const figures = {
  room,
  'room-short': room,
  stack: {
    ...good,
    rounds: 5,
    seconds: 4,
    inFlight: 64,
    poolSize: 16,
    samples: [
      { ...manyLots, name: 'Martillo, one node', perSecond: 900, p99Ms: 12 },
      { ...manyLots, name: 'PostgreSQL, one node', perSecond: 1_000 },
      { ...manyLots, name: 'Martillo, three nodes', perSecond: 1_800 },
      { ...manyLots, name: 'PostgreSQL, three nodes', perSecond: 900 },
    ],
  },
  commit: {
    ...good,
    peerVersions: ['etcd 3.7.5'],
    rounds: 5,
    seconds: 4,
    bids: 100_000,
    samples: [
      { ...of, name: 'one auction', perSecond: 1_000 },
      { ...of, name: 'etcd', perSecond: 777 },
    ],
  } satisfies CommitFigures,
  fanout: {
    ...good,
    rounds: 5,
    seconds: 4,
    steadyPerSecond: 50,
    samples: [
      { ...watched, name: 'martillo', watchers: 1_000, bidP50Ms: 1, bidP99Ms: 2 },
      { ...watched, name: 'Socket.IO', watchers: 1_000, bidP50Ms: null, bidP99Ms: null },
    ],
  } satisfies FanoutFigures,
  exchange: {
    ...good,
    traders: 256,
    servers: 2,
    rates: [
      {
        ordersPerMinute: 10_000,
        seconds: 60,
        orders: 10_000,
        trades: 5_000,
        waits,
        withoutNotice: 0,
        refused: {},
        closed: 0,
        lateMsMax: 1,
        cpuMs: 5,
        rare: {},
      },
    ],
  } satisfies ExchangeFigures,
  failover: {
    ...good,
    bidders: 5_000,
    lotsEach: 4,
    rounds: 3,
    copiesEach: 9,
    now: { currentMs: 4_000, allCurrentMs: 5_000, bidMs: 200, residentMsMax: 300, eachRound: [] },
  } satisfies FailoverFigures,
  strangers: {
    passed: true,
    missed: [],
    bidsPerSecond: 500,
    kind: 'cluster',
    crowds: [{ strangers: 'nobody', bids: waits, failed: 0, rare: {} }],
  } satisfies StrangersFigures,
  consumers: {
    receiverMs: 180,
    perMinute: 1_000,
    seconds: 30,
    sent: 500,
    runs: [{ ...delivering, consumers: 1, delivered: 170, inTime: 2 }, delivering],
  } satisfies ConsumersFigures,
  replicas: {
    traders: 256,
    warmUpSeconds: 180,
    trades: 2_500,
    runs: [...otherTrading, trading],
  } satisfies ReplicasFigures,
  api: {
    passed: true,
    inSequence: 1_000,
    inParallel: 100,
    working: { sequence: waits, parallel: waits, failed: 0 },
    hanging: { sequence: waits, parallel: waits, failed: 0 },
    ordersHeldUp: 60,
  } satisfies ApiFigures,
  'service-outage': {
    passed: true,
    orders: 1_000,
    createdSeconds: 1,
    catchUpSeconds: 2,
    faults: [],
  } satisfies ServiceOutageFigures,
  exhaust: {
    ...good,
    houses: [
      {
        kind: 'cluster',
        peakPerSecond: 100,
        rare: {},
        offered: [0.9, 20, 0.9].map((factor) => ({
          factor,
          offeredPerSecond: Math.min(100 * factor, 810),
          committedPerSecond: 88,
          goodput: 0.88,
          committed: waits,
          refused: { overloaded: 7 },
          refusal: waits,
          unanswered: 0,
          closed: 0,
          lateMsMax: 3,
          ordinary: { sent: 40, failed: 0 },
        })),
      },
    ],
  } satisfies ExhaustFigures,
  'after-sale': {
    orders: 1_000,
    runs: [{ bus: 'direct', seconds: 2, faults: [] }, { leftOut: 'no broker' }],
  },
  'steady-orders': {
    orders: 1_000,
    seconds: 60,
    cpuMicrosPerOrder: 30_000,
    first: waits,
    last: waits,
    p99RatioMax: 1.2,
    faults: [],
  },
  payments: { providerMs: 200, runs: [{ processes: 4, ordersPerSecond: 900 }] },
  'csv-report': { ...good, rows: 1_000, bytes: 130_000, seconds: 1, rssMegabytes: 90 },
  jobs: {
    percent: 100,
    samples: [100, 1_000].map((size) => ({ job: 'backup', size, unit: 'MB', ms: 13 * size })),
    results: [
      {
        job: 'backup',
        measure: 'CPU',
        floor: 'tar',
        toFloor: 1.04,
        growth: 10,
        targets: { toFloor: 1, growth: 12 },
      },
    ],
  },
}

const lineOf = (bench: keyof typeof figures, more: object = {}): string =>
  JSON.stringify({
    bench,
    command: `npm run --silent bench -- ${bench} --json`,
    measuredAt: '2026-01-02T03:04:05.678Z',
    revision: 'abc1234',
    nodeVersion: 'v20.20.2',
    cpuCount: 2,
    cpuModel: 'Some processor',
    memoryBytes: 2 ** 34,
    ...figures[bench],
    ...more,
  })
const read = (...lines: readonly string[]) => readResults([{ name: 'a.jsonl', text: lines.join('\n') }])
const names = Object.keys(figures) as (keyof typeof figures)[]

it('every benchmark gets its figures, its command and its machine', () => {
  expect([...names].sort()).toEqual(Object.keys({ ...chapters, ...targets, ...experiments }).sort())
  const { pictures, leftOut, ...pages } = buildPages(read(...names.map((name) => lineOf(name))))
  const markdown = pages.performance + pages.experiments
  expect(leftOut).toEqual([])
  for (const name of names) expect(markdown).toContain(`\`${name}\`, Node 20.20.2`)
  expect(markdown).toContain('2 × Some processor with 16 GiB')
  expect(markdown).toContain('etcd 3.7.5')
  expect(markdown).toContain('| etcd | 780 (1, 2) |')
  expect(markdown, 'a missing figure stays missing').toContain(
    '| Socket.IO | 5,000 | 120 ms | –; – | 45 ms |',
  )
  expect(markdown).not.toMatch(/undefined|NaN|Infinity/)
  for (const name of pictures.keys()) expect(markdown).toContain(`(performance/${name})`)
  expect(pictures.get('commit.svg')?.series.map(({ name }) => name)).toContain('etcd')
})

it('each room has a column, which shows its failures and a load generator that was late', () => {
  const now = { ...evening, failed: 45, generator: { share: 0.5, lateP99Ms: 400, isOverloaded: true } }
  const larger = lineOf('room-short', { now, guests: 900, hasTls: true, nodeVersion: 'v24.1.0' })
  const { performance: markdown } = buildPages(read(larger, lineOf('room-short')))

  expect(markdown).toContain('| 50 guests, Node 20 | 900 guests, Node 24, TLS |')
  expect(markdown).toContain('| 30%; 5 ms | 50%; 400 ms. **It fell behind')
  expect(markdown).toContain('| Failed reads, bids or pages | 0 | 45 |')
})

it('the worst crowd has its times, and failed bids and elections are counted', () => {
  const crowd = {
    strangers: '1,000 search',
    bids: { ...waits, p99Ms: 9 },
    failed: 55,
    rare: { elections_won: 2 },
  }
  const mild = { strangers: 'Mild', bids: waits, failed: 1, rare: {} }
  const { performance: markdown } = buildPages(
    read(lineOf('strangers', { crowds: [...figures.strangers.crowds, mild, crowd] })),
  )
  expect(markdown).not.toContain('Mild')
  expect(markdown).toContain('| 1,000 search | 1 ms; 9 ms |')
  expect(markdown).toContain('Failed bids: 56. Elections: 2.')
})

it('a flood has the rate that it reached beside the rate that it aimed at', () => {
  const { performance: markdown } = buildPages(read(lineOf('exhaust')))
  expect(markdown).toContain('| Cluster | 20 times the base rate | 810 | 88 |')
})

it('the page says where the other stack wins', () => {
  const { performance: markdown } = buildPages(read(lineOf('stack')))
  expect(markdown).toMatch(/one node: .* 0\.9 times .* loses on rate and p99\.$/m)
  expect(markdown).toMatch(/three nodes: .* 2 times as many bids, and accepts 1 times as many\.$/m)
})

it('each result names its own Node, commit and machine, and says if that was busy', () => {
  const text = lineOf('payments', { nodeVersion: 'v24.1.0', revision: 'def5678', cpuCount: 4 })
  const files = [
    { name: 'a.jsonl', text: lineOf('api') },
    { name: 'b.busy.jsonl', text },
  ]
  const { performance: markdown } = buildPages(readResults(files))
  expect(markdown).toContain('`api`, Node 20.20.2, abc1234, 2 × Some processor with 16 GiB |')
  expect(markdown).toContain('`payments`, Node 24.1.0, def5678, 4 × Some processor with 16 GiB, **busy')
})

it.each([
  [{}, 'holds'],
  [{ waits: { ...waits, p50Ms: 1.6 } }, 'does not hold'],
  [{ waits: { ...waits, p99Ms: 3.1 } }, 'does not hold'],
  [{ refused: 1 }, 'does not hold'],
  [{ withoutNotice: 1 }, 'does not hold'],
  [{ tradesPerSecond: 80 }, 'does not hold'],
])('with twelve replicas and %j, the hypothesis %s', (change, verdict) => {
  const line = lineOf('replicas', { runs: [...otherTrading, { ...trading, ...change }] })
  expect(buildPages(read(line)).experiments).toContain(`the hypothesis ${verdict}.`)
})

it('a run of the experiment on replicas is refused without its light load', () => {
  const line = lineOf('replicas', { runs: [{ ...trading, servers: 1 }, trading] })
  expect(() => buildPages(read(line))).toThrow('lacks the run of 12 servers at 1000 orders per minute')
})

it('the experiment on replicas gives the CPU time of an order as busy cores', () => {
  const line = lineOf('replicas', { runs: [...otherTrading, { ...trading, cpuMicros: 9_000 }] })
  expect(buildPages(read(line)).experiments).toContain('| 12 | 10,000 | 83 | 1 ms | 2 ms | 1.5 |')
})

it.each([
  [{ inTime: 495 }, 'holds'],
  [{ inTime: 494 }, 'does not hold'],
  [{ inTime: 499, delivered: 499 }, 'does not hold'],
])('with ten consumers and %j, the hypothesis %s', (change, verdict) => {
  const line = lineOf('consumers', { runs: [figures.consumers.runs[0], { ...delivering, ...change }] })
  expect(buildPages(read(line)).experiments).toContain(`the hypothesis ${verdict}.`)
})

it('a required benchmark needs a result, or the reason why it was not run', () => {
  const others = names.filter((name) => name !== 'api').map((name) => lineOf(name))
  expect(buildPages(read(...others)).missing).toEqual(['api'])

  const explained = buildPages(read(...others, '{"bench":"api","notRun":"It needs a machine."}'))
  expect(explained.missing).toEqual([])
  expect(explained.performance).toContain('**Not run.** It needs a machine.')
})

it('a failed audit of orders appears on the page', () => {
  const { performance: markdown } = buildPages(
    read(lineOf('steady-orders', { faults: ['order 7 is missing'] })),
  )
  expect(markdown).toContain('order 7 is missing')
  expect(markdown).not.toContain('None was lost')
})

it.each(Object.keys({ ...targets, ...chapters }) as (keyof typeof figures)[])(
  'the page says when %s missed its goal',
  (name) => {
    expect(buildPages(read(lineOf(name))).performance).not.toContain('missed')
    const failed = lineOf(name, { passed: false, missed: ['3 bids failed'] })
    expect(buildPages(read(failed)).performance).toContain('**The run missed its goal: 3 bids failed.**')
  },
)

it('the page says when the exchange is slower at 10,000 orders per minute', () => {
  const [heavy] = figures.exchange.rates
  const light = { ...heavy, ordersPerMinute: 1_000, waits: { ...waits, p99Ms: 1.5 } }
  const { performance: markdown } = buildPages(read(lineOf('exchange', { rates: [light, heavy] })))
  expect(markdown).toContain('**The target was missed: the p99 is slower at 10,000.**')
})

it('the same results give the same page and pictures', () => {
  const results = read(...names.map((name) => lineOf(name)))
  expect(buildPages(results)).toEqual(buildPages(results))
})

it('of two runs the latest counts, wherever it stands', () => {
  const later = lineOf('csv-report', { measuredAt: '2026-01-03T00:00:00.000Z', rows: 3_456 })
  for (const lines of [
    [later, lineOf('csv-report')],
    [lineOf('csv-report'), later],
  ])
    expect(buildPages(read(...lines)).performance).toContain('3,456 bids')
})

it('a line that no bench printed is an error with its file, its line and the field', () => {
  expect(() => read(lineOf('commit'), 'round 1 of 5')).toThrow('a.jsonl:2 is no line of JSON')
  expect(() => read('{"bench":"commit"}')).toThrow(/a\.jsonl:1 is no result of this version: command: /)
  const old = read('', lineOf('steady-orders', { first: { ...waits, p99Ms: 'slow' } }))
  expect(() => buildPages(old)).toThrow(/a\.jsonl:2 .*first\.p99Ms: /)
})

it('the pages in docs are what the result files give, and no required result is missing', () => {
  const pages = buildPages(readResults(readFolder()))
  expect(pages.missing).toEqual([])
  expect(readFileSync(pageFile, 'utf8')).toBe(pages.performance)
  expect(readFileSync(experimentsFile, 'utf8')).toBe(pages.experiments)
})

it("the README's figures are what the result files give", () => {
  const readme = readFileSync(readmeFile, 'utf8')
  const stored = readResults(readFolder())
  expect(replaceHeadlines(readme, stored)).toBe(readme)
  expect(replaceHeadlines(readme.replace('5,000 guests', '9,000 guests'), stored)).toBe(readme)
})

it.each([{ passed: false }, { wasBusy: true }])('the README gets no figure from a run with %j', (change) => {
  const { notRun, runs } = readResults(readFolder())
  const changed = runs.map((run) => (run.bench === 'failover' ? { ...run, ...change } : run))
  expect(() => replaceHeadlines(readFileSync(readmeFile, 'utf8'), { notRun, runs: changed })).toThrow(
    'The README needs a run of failover',
  )
})

it('a job shows its larger run, and a ratio that missed its target is bold and not rounded down to it', () => {
  expect(buildPages(read(lineOf('jobs'))).performance).toContain(
    '| `backup` | 1,000 MB | CPU | 13 s | Tar | **1.04** | 1 | 10 |',
  )
})

it('every benchmark has a published result, or is listed with what it guards', () => {
  const readFile = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8')
  const benches = [...readFile('../main.ts').matchAll(/^ {4}name: '([\w-]+)'/gm)].map(([, name]) => name)
  const guards = readFile('../../docs/internals/checks.md')
  const published = readResults(readFolder()).runs.map(({ bench }) => bench)

  expect(benches).toContain('guard')
  expect(
    benches.filter((name) => !published.includes(name as string) && !guards.includes(`| \`${name}\` |`)),
  ).toEqual([])
})

it('every requirement has its code, a command and a result, and its benchmark is a required one', () => {
  const page = readFileSync(new URL('../../docs/reference/requirements.md', import.meta.url), 'utf8')
  const rows = page.split('\n').filter((line) => line.startsWith('| ') && !line.startsWith('| Requirement'))
  for (const row of rows) {
    const [, code, command, result] = row.split(' | ')
    expect(code, row).toContain('`')
    expect(command, row).toContain('`')
    expect(result, row).toMatch(/\]\(|\*\*Not run:\*\* \w/)
  }

  const benches = [...page.matchAll(/npm run (?:bench --|tool -- experiments) ([\w-]+)/g)]
  expect(new Set(benches.map(([, name]) => name))).toEqual(
    new Set(Object.keys({ ...targets, ...experiments })),
  )
})
