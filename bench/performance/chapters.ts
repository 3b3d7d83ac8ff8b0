/**
 * What the performance page says about each benchmark.
 *
 * Every figure comes from a result file. The text says what was measured, and names any setting that is not the default.
 */
import { sum, upperFirst } from 'es-toolkit'
import { z } from 'zod'
import type { Spread } from '../report.ts'
import type { Costs } from '../room/room.ts'
import type { Picture } from './picture.ts'
import { checked, type Result } from './results.ts'

export interface Chapter {
  readonly title: string
  readonly text: string
  /** A table of figures. A chapter that has one gets its own section; the others share a table. */
  readonly comparison?: {
    readonly heads: readonly string[]
    readonly rows: readonly (readonly string[])[]
    readonly picture?: Picture
  }
  /** The targets that the run missed, in words. */
  readonly shortfalls: readonly string[]
}

/** Rewords a line of a result's `missed` that matches the pattern. `$1` stands for the pattern's first group. */
type Target = readonly [pattern: RegExp, text: string]

type Write = (result: Result) => Chapter

/** `schema` describes the figures that `write` needs. A missed target without a wording is shown as the benchmark printed it. */
function defineChapter<Figures>(
  schema: z.ZodType<Figures>,
  write: (figures: Figures) => Omit<Chapter, 'shortfalls'>,
  targets: readonly Target[] = [],
): Write {
  const reword = (line: string): string => {
    for (const [pattern, text] of targets) {
      const match = pattern.exec(line)
      if (match !== null) return text.replace('$1', match[1] ?? '')
    }
    return line
  }
  return (result) => {
    const { missed } = checked(z.object({ missed: z.array(z.string()).default([]) }), result, result.where)
    return { ...write(checked(schema, result, result.where)), shortfalls: distinct(missed.map(reword)) }
  }
}

const count = z.number().nonnegative()
const spread: z.ZodType<Spread> = z.object({ p50Ms: count, p99Ms: count, p999Ms: count, maxMs: count })
const rounds = { rounds: count, seconds: count, leftOut: z.array(z.string()) }

const distinct = <Value>(values: readonly Value[]): readonly Value[] => [...new Set(values)]
const format = (value: number | null | undefined): string =>
  value?.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 }) ?? '–'
const formatTime = (ms: number): string => (ms < 1_000 ? `${format(ms)} ms` : `${format(ms / 1_000)} s`)
const formatMebibytes = (bytes: number): string => `${format(bytes / 2 ** 20)} MiB`
const formatRounds = (run: { rounds: number; seconds: number; leftOut: readonly string[] }): string =>
  `Medians of ${run.rounds} rounds of ${run.seconds} s.${run.leftOut.map((text) => ` Left out: ${text}.`).join('')}`

/** A table and a picture with one row or series for each system, and one column or group of bars for each load. */
function compare<Sample extends { readonly name: string }>(
  samples: readonly Sample[],
  how: {
    readonly title: string
    readonly loadName: string
    readonly load: (sample: Sample) => number
    readonly rate: (sample: Sample) => number
    readonly cell: (sample: Sample) => string
  },
): NonNullable<Chapter['comparison']> {
  const loads = distinct(samples.map(how.load))
  const systems = distinct(samples.map(({ name }) => name)).map((name) => ({
    name,
    own: loads.map((load) => samples.find((one) => one.name === name && how.load(one) === load)),
  }))
  return {
    heads: ['System', ...loads.map((load) => `${format(load)} ${how.loadName}`)],
    rows: systems.map(({ name, own }) => [name, ...own.map((one) => (one ? how.cell(one) : '–'))]),
    picture: {
      title: how.title,
      placeName: how.loadName,
      places: loads.map(format),
      series: systems.map(({ name, own }) => ({
        name,
        values: own.map((one) => (one ? how.rate(one) : null)),
      })),
    },
  }
}

const phase = z.object({ ms: count, cpuMs: count, requests: z.record(z.string(), count), socketReads: count })
const costs: z.ZodType<Costs> = z.object({
  arrivalCpuMs: count,
  biddingCpuMs: count,
  bidP99Ms: count,
  restartWithBiddingCpuMs: count,
  restartCpuMs: z.number(),
  currentMs: count,
  ownBytes: count,
})
const evening = z.object({
  costs,
  failedReads: count,
  failedSteps: count,
  generator: z.object({ share: count, lateP99Ms: count, isOverloaded: z.boolean() }),
  phone: z.object({ firstVisitBytes: count, returnBytes: count, idleRequests: count }).optional(),
  phases: z.object({
    arrival: phase,
    lastMinute: phase,
    restart: phase.extend({ recovery: z.object({ visits: spread }) }),
    close: phase,
    invoices: phase,
  }),
})
type Evening = z.infer<typeof evening>

const formatRequests = ({ requests, socketReads }: z.infer<typeof phase>, guests: number): string =>
  `${format(sum(Object.values(requests)) / guests)} + ${format(socketReads / guests)}`

function describeGenerator(build: string, { generator }: Evening): string {
  const load = `For ${build}, the load generator used up to ${format(100 * generator.share)}% of a core and was ${formatTime(generator.lateP99Ms)} late at p99.`
  return generator.isOverloaded
    ? `${load} **It was overloaded, so those times include its own delays.**`
    : load
}

function describePhone({ phone }: Evening): string {
  if (phone === undefined) return 'No browser was measured.'
  return `In Chromium, with generated photos, a first visit took ${format(phone.firstVisitBytes / 1_000)} kB and a return to the catalogue ${format(phone.returnBytes / 1_000)} kB. The idle page made ${phone.idleRequests} requests.`
}

const room = defineChapter(
  z.object({
    guests: count,
    lots: count,
    seconds: count,
    baseline: z.string(),
    now: evening,
    before: evening,
    ratios: costs,
  }),
  ({ baseline, before, guests, lots, now, ratios, seconds }) => {
    const formatPerGuest = (ms: number): string => formatTime(ms / guests)
    const compareCost = (title: string, name: keyof Costs, write = formatTime): string[] => [
      title,
      write(now.costs[name]),
      write(before.costs[name]),
      ratios[name].toFixed(2),
    ]
    const showBoth = (title: string, write: (one: Evening) => string): string[] => [
      title,
      write(now),
      write(before),
      '–',
    ]
    const listCpuSeconds = ({ phases }: Evening): number[] =>
      [phases.arrival, phases.lastMinute, phases.restart, phases.close].map(({ cpuMs }) => cpuMs / 1_000)
    const { lastMinute } = now.phases

    return {
      title: 'A full room',
      text: `A silent auction with ${format(guests)} guests and ${format(lots)} lots, on one process. Each guest watches 20 lots and, every 30 s, opens one, bids and returns to the catalogue.
That took ${format((100 * lastMinute.cpuMs) / lastMinute.ms)}% of one core. After ${seconds} s of bidding, the server is killed and started again, and the guests bid for another ${seconds} s while their pages reconnect.
Recovery is timed from when the server listens again. Release ${baseline} played the same evening with its own pages.

A few hundred guests run the pages' code, and the others replay their requests on other lots. None loads pictures. **The limits on registrations are raised.**
${describeGenerator('this version', now)}
${describeGenerator(`release ${baseline}`, before)}
${describePhone(now)}`,
      comparison: {
        heads: ['Measurement', 'This version', `Release ${baseline}`, 'Ratio'],
        rows: [
          compareCost('Arrival: CPU for each guest', 'arrivalCpuMs', formatPerGuest),
          showBoth('Arrival: HTTP requests + reads over the socket, for each guest', ({ phases }) =>
            formatRequests(phases.arrival, guests),
          ),
          compareCost('Bidding: CPU', 'biddingCpuMs'),
          compareCost('Bidding: p99 of a bid', 'bidP99Ms'),
          compareCost('Restart: CPU, including the bidding', 'restartWithBiddingCpuMs'),
          compareCost('Restart: CPU beyond that of the bidding before', 'restartCpuMs'),
          compareCost('Restart: time until 99% of the pages are current', 'currentMs'),
          showBoth('Restart: p99 of opening a lot and bidding', ({ phases }) =>
            formatTime(phases.restart.recovery.visits.p99Ms),
          ),
          showBoth(
            'Restart and bidding: HTTP requests + reads over the socket, for each guest',
            ({ phases }) => formatRequests(phases.restart, guests),
          ),
          showBoth('Close and invoice: CPU for each guest', ({ phases }) =>
            formatPerGuest(phases.close.cpuMs + phases.invoices.cpuMs),
          ),
          compareCost('Peak memory', 'ownBytes', formatMebibytes),
          showBoth('Failed reads', ({ failedReads }) => format(failedReads)),
          showBoth("Failed bids or pages, among the guests who run the pages' code", ({ failedSteps }) =>
            format(failedSteps),
          ),
        ],
        picture: {
          title: 'Server CPU, in seconds',
          placeName: 'phase',
          places: ['Arrival', 'Bidding', 'Restart and bidding', 'Close'],
          series: [
            { name: 'This version', values: listCpuSeconds(now) },
            { name: `Release ${baseline}`, values: listCpuSeconds(before) },
          ],
        },
      },
    }
  },
)

const commit = defineChapter(
  z.object({
    ...rounds,
    peerVersions: z.array(z.string()).default([]),
    samples: z.array(
      z.object({ name: z.string(), inFlight: count, perSecond: count, p50Ms: count, p99Ms: count }),
    ),
  }),
  (run) => ({
    title: 'Durable bids',
    text: `Bids arrive over WebSockets and are synced to three disks. The prototype is the same path without auction rules, elections or state.${run.peerVersions.map((peer) => ` The peer is ${peer}.`).join('')}
Each cell gives bids per second, then the median and p99 response time in ms. ${formatRounds(run)}`,
    comparison: compare(
      run.samples.map((one) => ({
        ...one,
        name: one.name.replace(/^(one auction|\d+ auctions)$/, 'Martillo, $1'),
      })),
      {
        title: 'Bids committed per second',
        loadName: 'in flight',
        load: ({ inFlight }) => inFlight,
        rate: ({ perSecond }) => perSecond,
        cell: (one) => `${format(one.perSecond)} (${format(one.p50Ms)}, ${format(one.p99Ms)})`,
      },
    ),
  }),
  [
    [/ 1 in flight: .* p50 of etcd, at most (\S+)/, "with 1 in flight, a median of at most $1 times etcd's"],
    [/ 64 in flight: .* rate of etcd, at least (\S+)/, "with 64, $1 times etcd's rate"],
    [/ 64 in flight: .* p99 of etcd, at most (\S+)/, "with 64, at most $1 times etcd's p99"],
    [/ 256 in flight: .* rate of etcd, at least (\S+)/, "with 256, $1 times etcd's rate"],
    [/ 256 in flight: .* p99 of etcd, at most (\S+)/, "with 256, at most $1 times etcd's p99"],
  ],
)

const secondCore = defineChapter(
  z.object({
    rounds: count,
    seconds: count,
    samples: z.array(
      z.object({ name: z.string(), inFlight: count, perSecond: count, p99Ms: count, cpuMicros: count }),
    ),
  }),
  ({ samples, ...run }) => ({
    title: 'A second process',
    text: `A single server runs in one process. A lone member (**\`--member-address\`**) runs its replica in a second one.
Each cell gives responses per second, then the p99 response time in ms and the CPU time of each response in µs. ${formatRounds({ ...run, leftOut: [] })}`,
    comparison: compare(
      samples.toSorted((one, other) => one.name.localeCompare(other.name, 'en')),
      {
        title: 'Responses per second',
        loadName: 'in flight',
        load: ({ inFlight }) => inFlight,
        rate: ({ perSecond }) => perSecond,
        cell: (one) => `${format(one.perSecond)} (${format(one.p99Ms)}, ${format(one.cpuMicros)})`,
      },
    ),
  }),
)

const sustained = z.object({
  name: z.string(),
  inFlight: count,
  perSecond: count,
  p99Ms: count,
  cpuMicros: count,
  leastPerSecond: count,
  mostPerSecond: count,
})
const guard = defineChapter(
  z.object({
    ...rounds,
    baseline: z.string(),
    samples: z.tuple([sustained, sustained], sustained),
    ratios: z.object({ cpu: count, rate: count }),
  }),
  ({ baseline, ratios, samples: [old, own, ...peers], ...run }) => {
    const ranges = [own, old, ...peers].map(
      (one) => `${format(one.leastPerSecond)} to ${format(one.mostPerSecond)} (${one.name})`,
    )
    const others = peers.map(
      ({ name, p99Ms, perSecond }) =>
        ` That is ${(own.perSecond / perSecond).toFixed(2)} times the rate of ${name}, with ${(own.p99Ms / p99Ms).toFixed(2)} times its p99.`,
    )
    return {
      title: 'Sustained bidding',
      text: `With ${own.inFlight} bids in flight on 1,000 auctions, a cluster committed ${format(own.perSecond)} per second, for ${format(own.cpuMicros)} µs of CPU each: ${ratios.rate} times the rate and ${ratios.cpu} times the CPU of release ${baseline}.${others.join('')} ${formatRounds(run)} Each had a fresh cluster, and their rates were ${ranges.join(', ')}.`,
    }
  },
)

const fanout = defineChapter(
  z.object({
    ...rounds,
    samples: z.array(
      z.object({
        name: z.string(),
        watchers: count,
        deliveriesPerSecond: count,
        bidP50Ms: count.nullable(),
        bidP99Ms: count.nullable(),
      }),
    ),
  }),
  (run) => ({
    title: 'Watchers of one auction',
    text: `The peers only publish: they have no auction rules, disks or cluster. Each cell gives events delivered per second with 64 bids in flight,
then the median and p99 response time in ms with one bid in flight. ${formatRounds(run)}`,
    comparison: compare(
      run.samples.map((one) => ({ ...one, name: one.name.replace('martillo', 'Martillo') })),
      {
        title: 'Events delivered per second',
        loadName: 'watchers',
        load: ({ watchers }) => watchers,
        rate: ({ deliveriesPerSecond }) => deliveriesPerSecond,
        cell: (one) =>
          `${format(one.deliveriesPerSecond)} (${format(one.bidP50Ms)}, ${format(one.bidP99Ms)})`,
      },
    ),
  }),
  [
    [
      /p99 with 10000 watchers: .* at most (\S+) ×/,
      'with 10,000 watchers, at most $1 times the p99 without watchers',
    ],
  ],
)

const stackSample = z.object({
  name: z.string(),
  workload: z.string(),
  perSecond: count,
  acceptedPerSecond: count,
  p50Ms: count,
  p99Ms: count,
  cpuMicros: count,
})

/** Lists Martillo's rate as a multiple of the other stack's, and each figure in which it is worse. */
function describeStackResults(samples: readonly z.infer<typeof stackSample>[]): string {
  const lines = samples.flatMap((own) => {
    const [software, nodes] = own.name.split(', ')
    const other = samples.find(
      ({ name, workload }) => name === `PostgreSQL, ${nodes}` && workload === own.workload,
    )
    if (software !== 'Martillo' || other === undefined) return []

    const losses = [
      own.perSecond < other.perSecond && 'rate',
      own.p50Ms > other.p50Ms && 'median response time',
      own.p99Ms > other.p99Ms && 'p99',
      own.cpuMicros > other.cpuMicros && 'CPU per bid',
    ].filter((loss) => loss !== false)
    const verdict = losses.length > 0 ? ` It loses on ${new Intl.ListFormat('en-GB').format(losses)}.` : ''
    return `* ${own.workload}, ${nodes}: Martillo answers ${(own.perSecond / other.perSecond).toFixed(2)} times as many bids.${verdict}`
  })
  return lines.join('\n')
}

const stack = defineChapter(
  z.object({ ...rounds, inFlight: count, poolSize: count, samples: z.array(stackSample) }),
  ({ inFlight, poolSize, samples, ...run }) => {
    const workloads = distinct(samples.map(({ workload }) => workload))
    const systems = distinct(samples.map(({ name }) => name)).map((name) => ({
      name,
      own: samples.filter((one) => one.name === name),
    }))
    return {
      title: 'Compared with Socket.IO and PostgreSQL',
      text: `The other stack has one Socket.IO process, a pool of ${poolSize} connections and one prepared statement for each bid. It has no tokens, maximum bids, history for reconnecting or ledger.
On three nodes, both sides answer once two of three disks have the bid.

${describeStackResults(samples)}

Each cell gives bids answered per second with ${inFlight} in flight, then those that were accepted, and the p99 response time in ms.
A pool reorders the bids on one lot, so more of them arrive too low, and PostgreSQL writes nothing for those. ${formatRounds(run)}`,
      comparison: {
        heads: ['System', ...workloads],
        rows: systems.map(({ name, own }) => [
          name,
          ...own.map(
            (one) => `${format(one.perSecond)} (${format(one.acceptedPerSecond)}, ${format(one.p99Ms)})`,
          ),
        ]),
        picture: {
          title: 'Bids answered per second',
          placeName: 'workload',
          places: workloads,
          series: systems.map(({ name, own }) => ({ name, values: own.map(({ perSecond }) => perSecond) })),
        },
      },
    }
  },
)

const latency = defineChapter(
  z.object({ offeredPerSecond: count, seconds: count, waits: spread, seen: spread, silenceMsMax: count }),
  ({ offeredPerSecond, seconds, seen, silenceMsMax, waits }) => ({
    title: 'Steady bidding',
    text: `At ${format(offeredPerSecond)} bids per second (half the peak) for ${seconds} s, a response took ${formatTime(waits.p50Ms)} at the median and ${formatTime(waits.p99Ms)} at p99. Watchers saw the bid ${formatTime(seen.p99Ms)} later (p99). The longest pause in responses was ${formatTime(silenceMsMax)}.`,
  }),
)

const close = defineChapter(z.object({ auctions: count, seenLate: spread }), ({ auctions, seenLate }) => ({
  title: 'Many closes',
  text: `When ${format(auctions)} auctions ended within one second, watchers saw each result at most ${formatTime(seenLate.maxMs)} after its deadline.`,
}))

const failover = defineChapter(
  z.object({
    bidders: count,
    lotsEach: count,
    rounds: count,
    baseline: z.string(),
    now: z.object({ currentMs: count, bidMs: count, residentMsMax: count }),
    ratios: z.object({ current: count, bid: count }),
  }),
  ({ baseline, bidders, lotsEach, now, ratios, rounds: times }) => ({
    title: 'A server dies',
    text: `${format(bidders)} bidders, each watching ${lotsEach} lots, moved to one other server. At the median, a bid sent immediately took ${formatTime(now.bidMs)}, and lots were current after ${formatTime(now.currentMs)}: ${ratios.bid} and ${ratios.current} times as long as with the servers of release ${baseline}. That server's own bidders waited up to ${formatTime(now.residentMsMax)}. ${times === 1 ? 'One round' : `Medians of ${times} rounds`}.`,
  }),
  [
    [/current ratio: .* at most (\S+)/, "lots current in $1 of the earlier release's time"],
    [/bid ratio: .* at most (\S+)/, "a bid in $1 of the earlier release's time"],
  ],
)

const offered = z.object({ factor: count, committedPerSecond: count, committed: spread, closed: count })
const exhaust = defineChapter(
  z.object({
    houses: z.array(z.object({ kind: z.string(), peakPerSecond: count, offered: z.array(offered).min(1) })),
  }),
  ({ houses }) => ({
    title: 'Overload',
    text: houses
      .map(({ kind, peakPerSecond, offered: steps }) => {
        const worst = steps.reduce((one, other) => (other.factor > one.factor ? other : one))
        const closed = worst.closed === 0 ? '' : `, and closed ${format(worst.closed)} sockets`
        return `At ${worst.factor} times its peak of ${format(peakPerSecond)} bids per second, ${kind === 'cluster' ? 'a cluster' : kind} committed ${format(worst.committedPerSecond)} per second (p99: ${formatTime(worst.committed.p99Ms)})${closed}.`
      })
      .join(' '),
  }),
  [
    [/committed bids waited/, 'at most 3 times the p99 of normal load'],
    [/sockets were closed/, 'no closed sockets'],
    [/stalls: /, 'no stalls of the event loop'],
  ],
)

const besideCrowd = z.object({
  strangers: z.string(),
  bids: spread,
  failed: count,
  rare: z.object({ elections_won: count.default(0) }),
})
const strangers = defineChapter(
  z.object({ bidsPerSecond: count, crowds: z.tuple([besideCrowd], besideCrowd) }),
  ({ bidsPerSecond, crowds }) => ({
    title: 'Bids beside crowds',
    text: `A cluster takes ${format(bidsPerSecond)} bids per second, while a crowd at one IP address sends its server all that the limits allow.
The ratio compares the p99 of bids with the first row. The crowd's own process competes for the same cores.`,
    comparison: {
      heads: ['Crowd', 'Median', 'p99', 'Ratio', 'Failed bids', 'Elections'],
      rows: crowds.map(({ bids, failed, rare, strangers: name }) => [
        upperFirst(name),
        formatTime(bids.p50Ms),
        formatTime(bids.p99Ms),
        format(bids.p99Ms / crowds[0].bids.p99Ms),
        format(failed),
        format(rare.elections_won),
      ]),
    },
  }),
  [
    [/a bid waited .* at most (\S+)/, 'no bid slower than $1 ms'],
    [/the p99 is .* at most (\S+)/, 'beside every crowd, at most $1 times the p99 beside nobody'],
    [/bids that failed/, 'no failed bid'],
    [/(?:campaigns|elections_won): /, 'no election'],
    [/stalls: /, 'no stalls of the event loop'],
  ],
)

const stalls = defineChapter(
  z.object({ seconds: count, bidsPerSecond: count, samples: z.array(z.object({ ms: count })) }),
  ({ bidsPerSecond, samples, seconds }) => ({
    title: 'Event loop',
    text: `In ${seconds} s at ${format(bidsPerSecond)} bids per second, the longest iteration in any process took ${formatTime(Math.max(...samples.map(({ ms }) => ms)))}. **Under a profiler.**`,
  }),
)

const node = z.object({ auctions: count, ownBytes: count, readyMs: count, bidsPerSecond: count })
const scale = defineChapter(
  z.object({ few: node, many: node }),
  ({ few, many }) => ({
    title: 'Many open auctions',
    text: `With ${format(many.auctions)}, a single state node used ${formatMebibytes(many.ownBytes)}, restarted in ${formatTime(many.readyMs)} and took ${format(many.bidsPerSecond)} bids per second. With ${format(few.auctions)}: ${formatMebibytes(few.ownBytes)}, ${formatTime(few.readyMs)} and ${format(few.bidsPerSecond)}. A restart decodes every row on one thread.`,
  }),
  [
    [/memory in bytes/, '1.2 GiB of memory'],
    [/ms of a bid/, 'response times close to those with few auctions'],
  ],
)

const sockets = defineChapter(z.object({ bytesPerSocket: z.number() }), ({ bytesPerSocket }) => ({
  title: 'Idle sockets',
  text: `Each takes ${format(bytesPerSocket)} bytes of memory. **With forced garbage collection.**`,
}))

const issueCost = z.object({ lots: count, cpuMs: z.number(), slowestBidMs: z.number() })
const invoices = defineChapter(
  z.object({ small: issueCost, large: issueCost, idleSlowestBidMs: z.number() }),
  ({ idleSlowestBidMs, large, small }) => ({
    title: 'Issuing invoices',
    text: `${format(large.lots)} lots took ${formatTime(large.cpuMs)} of CPU, and ${format(small.lots)} took ${formatTime(small.cpuMs)}. Meanwhile the slowest bid on another auction took ${formatTime(large.slowestBidMs)} (${formatTime(idleSlowestBidMs)} when idle). **With a higher request limit.**`,
  }),
)

const accountCost = z.object({ sales: count, cpuMs: count, firstCpuMs: count })
const customers = defineChapter(
  z.object({ rounds: count, small: accountCost, large: accountCost, ratio: count, firstRatio: count }),
  ({ firstRatio, large, ratio, rounds: times, small }) => ({
    title: 'Customer accounts',
    text: `After ${format(large.sales)} settled sales, opening a customer's balance and the debtors list took ${formatTime(large.cpuMs)} of CPU: ${ratio} times as much as after ${format(small.sales)}. The first opening after a restart took ${formatTime(large.firstCpuMs)} (${firstRatio} times). Medians of ${times} rounds, including the client's CPU. **With a higher request limit.**`,
  }),
  [[/^ratio: .* at most (\S+)/, 'at most $1 times the CPU after ten times the sales']],
)

const exchange = defineChapter(
  z.object({
    traders: count,
    servers: count,
    rates: z.array(z.object({ ordersPerMinute: count, waits: spread, refused: z.record(z.string(), count) })),
  }),
  ({ rates, servers, traders }) => {
    const results = rates.map(({ ordersPerMinute, refused, waits }) => {
      const total = Object.values(refused).reduce((sum, times) => sum + times, 0)
      return `${formatTime(waits.p99Ms)} at ${format(ordersPerMinute)}${total === 0 ? '' : ` (${format(total)} orders refused)`}`
    })
    return {
      title: 'Exchange',
      text: `With ${traders} traders on ${servers} servers, the p99 until both sides knew of a trade, by orders per minute: ${results.join('; ')}.`,
    }
  },
  [
    [/at 1000000 a minute, overloaded/, 'no refusals at a million orders per minute'],
    [
      /p99 at 1,000,000 a minute: .* at most (\S+) times/,
      'at a million, at most $1 times the p99 of the lowest rate',
    ],
  ],
)

const massCancel = defineChapter(
  z.object({
    traders: count,
    orders: count,
    cancels: z.object({ waits: spread }),
    bids: z.object({ waits: spread }),
  }),
  ({ bids, cancels, orders, traders }) => ({
    title: 'Mass cancel',
    text: `${traders} traders cancelled ${format(orders)} orders in ${formatTime(cancels.waits.maxMs)}, while bids in the same group took up to ${formatTime(bids.waits.maxMs)}. **With the rate limit per bidder raised to 20,000.**`,
  }),
)

const replicas = defineChapter(
  z.object({ runs: z.array(z.object({ servers: count, ordersPerMinute: count, waits: spread })) }),
  ({ runs }) => {
    const highest = Math.max(...runs.map(({ ordersPerMinute }) => ordersPerMinute))
    const results = runs
      .filter(({ ordersPerMinute }) => ordersPerMinute === highest)
      .map(({ servers, waits }) => `${formatTime(waits.p99Ms)} with ${servers}`)
    return {
      title: 'More servers',
      text: `The p99 of a trade at ${format(highest)} orders per minute, by number of servers: ${results.join('; ')}. All orders of a market pass through one log, so more servers match no more orders.`,
    }
  },
)

const consumers = defineChapter(
  z.object({
    receiverMs: count,
    buyers: count,
    runs: z.array(z.object({ consumers: count, perSecond: count })),
  }),
  ({ buyers, receiverMs, runs }) => ({
    title: 'Webhooks',
    text: `Deliveries per second to ${buyers} buyers whose receivers take ${receiverMs} ms, **by \`MARTILLO_NOTIFIER_POLLERS\`**: ${runs.map((run) => `${format(run.perSecond)} with ${run.consumers}`).join('; ')}. One buyer's messages are sent one at a time, whatever the number of pollers.`,
  }),
)

const faults = z.array(z.string())
const formatAudit = (found: readonly string[]): string =>
  found.length === 0 ? 'None was lost or charged twice.' : `The audit found: ${found.join('; ')}.`

const burst = z.object({ bus: z.string(), seconds: count, faults })
const afterSale = defineChapter(
  z.object({ orders: count, runs: z.array(burst.or(z.object({ leftOut: z.string() }))) }),
  ({ orders, runs }) => {
    const done = runs.filter((run) => 'seconds' in run)
    const times = done.map(({ bus, seconds }) => `${format(seconds)} s on the ${bus} bus`)
    return {
      title: "A day's orders",
      text: `${format(orders)} simultaneous sales were paid and delivered in ${times.join(' and ')}. ${formatAudit(done.flatMap((run) => run.faults))} **With simulated providers.**`,
    }
  },
)

const steadyOrders = defineChapter(
  z.object({ orders: count, seconds: count, first: spread, last: spread, p99RatioMax: count, faults }),
  (run) => ({
    title: 'Steady orders',
    text: `At ${format((60 * run.orders) / run.seconds)} per minute for ${run.seconds} s, the p99 from sale to delivery was ${formatTime(run.first.p99Ms)} in the first tenth and ${formatTime(run.last.p99Ms)} in the last (target: at most ${run.p99RatioMax} times the first). ${formatAudit(run.faults)} **With simulated providers.**`,
  }),
)

const payments = defineChapter(
  z.object({ providerMs: count, runs: z.array(z.object({ processes: count, ordersPerSecond: count })) }),
  ({ providerMs, runs }) => ({
    title: 'Payment processes',
    text: `Orders per second with a provider that takes ${providerMs} ms, by number of processes: ${runs.map((run) => `${format(run.ordersPerSecond)} with ${run.processes}`).join('; ')}.`,
  }),
)

const csvReport = defineChapter(
  z.object({ rows: count, bytes: count, seconds: count, rssMegabytes: count }),
  ({ bytes, rows, rssMegabytes, seconds }) => ({
    title: 'A large report',
    text: `Writing ${format(rows)} bids as ${format(bytes / 1e6)} MB of CSV took ${format(seconds)} s and ${rssMegabytes} MB of memory.`,
  }),
)

/** By the name of the benchmark, in the order of the page. */
export const chapters: Readonly<Record<string, Write>> = {
  room,
  strangers,
  commit,
  fanout,
  stack,
  'second-core': secondCore,
  guard,
  latency,
  close,
  failover,
  exhaust,
  stalls,
  scale,
  sockets,
  invoices,
  customers,
  exchange,
  'mass-cancel': massCancel,
  replicas,
  consumers,
  'after-sale': afterSale,
  'steady-orders': steadyOrders,
  payments,
  'csv-report': csvReport,
}
