/**
 * What the page about performance says of each bench.
 *
 * Invariant: every figure comes from a result; the text around it says only how it was measured.
 */
import { z } from 'zod'
import type { CloseFigures } from '../close.ts'
import type { CommitFigures } from '../commit.ts'
import type { ExchangeFigures } from '../exchange.ts'
import type { ExhaustFigures } from '../exhaust.ts'
import type { FailoverFigures } from '../failover.ts'
import type { FanoutFigures } from '../fanout.ts'
import type { ImportFigures } from '../import.ts'
import type { LatencyFigures } from '../latency.ts'
import type { MassCancelFigures } from '../mass-cancel.ts'
import type { Spread } from '../report.ts'
import type { ScaleFigures } from '../scale.ts'
import type { SocketFigures } from '../sockets.ts'
import type { StallFigures } from '../stalls.ts'
import type { StrangersFigures } from '../strangers.ts'
import type { Picture } from './picture.ts'
import { checked, type Result } from './results.ts'

type Cell = string | number | null

export interface Chapter {
  readonly title: string
  /** What was measured, and beside what. */
  readonly measured: string
  readonly picture: Picture
  readonly heads: readonly string[]
  readonly rows: readonly (readonly Cell[])[]
  /** What it was limited by, and what was not as it must be. */
  readonly limits: readonly string[]
}

export type Write = (result: Result) => Chapter

/** `schema`: what the chapter needs of the figures. */
export function chapter<Figures extends { readonly missed: readonly string[] }>(
  schema: z.ZodType<Figures>,
  write: (figures: Figures, result: Result) => Chapter,
): Write {
  return (result) => {
    const figures = checked(schema, result, result.where)
    const { limits, ...rest } = write(figures, result)
    return { ...rest, limits: [...limits, ...figures.missed.map((text) => `Missed: ${text}.`)] }
  }
}

export const missed = z.array(z.string())
export const count = z.number().nonnegative()
export const spread: z.ZodType<Spread> = z.object({ p50Ms: count, p99Ms: count, p999Ms: count, maxMs: count })

const spreadHeads = ['ms', 'p50', 'p99', 'p99.9', 'most']
const spreadRow = (name: string, { p50Ms, p99Ms, p999Ms, maxMs }: Spread): readonly Cell[] => [
  name,
  p50Ms,
  p99Ms,
  p999Ms,
  maxMs,
]
const spreadPicture = (title: string, spreads: Readonly<Record<string, Spread>>): Picture => ({
  kind: 'bars',
  title: `${title} (ms)`,
  placeName: 'share of them that took at most so long',
  places: ['half', '99 %', '99.9 %', 'all'],
  series: Object.entries(spreads).map(([name, { p50Ms, p99Ms, p999Ms, maxMs }]) => ({
    name,
    values: [p50Ms, p99Ms, p999Ms, maxMs],
  })),
  isLogarithmic: true,
})

/** One series for each name, with a value for each place. */
export function seriesOf<Sample extends { readonly name: string }, Place>(
  samples: readonly Sample[],
  places: readonly Place[],
  placeOf: (sample: Sample) => Place,
  figureOf: (sample: Sample) => number | null,
): Picture['series'] {
  return distinct(samples.map(({ name }) => name)).map((name) => ({
    name,
    values: places.map((place) => {
      const sample = samples.find((one) => one.name === name && placeOf(one) === place)
      return sample === undefined ? null : figureOf(sample)
    }),
  }))
}

export const distinct = <Value>(values: readonly Value[]): readonly Value[] => [...new Set(values)]
const toTenths = (value: number): number => Math.round(10 * value) / 10

const commit = chapter<Pick<CommitFigures, 'samples' | 'rounds' | 'seconds' | 'leftOut' | 'missed'>>(
  z.object({
    rounds: count,
    seconds: count,
    leftOut: z.array(z.string()),
    missed,
    samples: z.array(
      z.object({
        name: z.string(),
        inFlight: count,
        perSecond: count,
        p50Ms: count,
        p99Ms: count,
        cpuMicros: count,
        leastPerSecond: count,
        mostPerSecond: count,
      }),
    ),
  }),
  ({ samples, rounds, seconds, leftOut }, { cpuCount }) => {
    const places = distinct(samples.map(({ inFlight }) => inFlight))
    const busiest = Math.max(...samples.map(({ perSecond, cpuMicros }) => (perSecond * cpuMicros) / 1e6))
    return {
      title: 'Bids that are committed',
      measured: `Bids from WebSockets to three synced disks, on one auction and on many in turn, beside a prototype of the same path
without rules, elections or state. Medians of ${rounds} rounds of ${seconds} s each, in which all were measured in turn.`,
      picture: {
        kind: 'bars',
        title: 'Committed in a second',
        placeName: 'in flight',
        places: places.map(String),
        series: seriesOf(
          samples,
          places,
          ({ inFlight }) => inFlight,
          ({ perSecond }) => perSecond,
        ),
      },
      heads: ['', 'in flight', 'a second', 'least to most', 'p50 ms', 'p99 ms', 'processor µs of each'],
      rows: samples.map((one) => [
        one.name,
        one.inFlight,
        one.perSecond,
        `${one.leastPerSecond.toLocaleString('en')} to ${one.mostPerSecond.toLocaleString('en')}`,
        one.p50Ms,
        one.p99Ms,
        one.cpuMicros === 0 ? null : one.cpuMicros,
      ]),
      limits: [
        `The busiest of them took ${toTenths(busiest)} of ${cpuCount} processors, which it shared with its load.`,
        ...leftOut.map((text) => `Left out: ${text}.`),
      ],
    }
  },
)

const fanout = chapter<Pick<FanoutFigures, 'samples' | 'rounds' | 'seconds' | 'leftOut' | 'missed'>>(
  z.object({
    rounds: count,
    seconds: count,
    leftOut: z.array(z.string()),
    missed,
    samples: z.array(
      z.object({
        name: z.string(),
        watchers: count,
        deliveriesPerSecond: count,
        eventsPerSecond: count,
        cpuMicrosPerDelivery: count,
        watchersCpuShare: count,
        bidP50Ms: count.nullable(),
        bidP99Ms: count.nullable(),
      }),
    ),
  }),
  ({ samples, rounds, seconds, leftOut }) => {
    const places = distinct(samples.map(({ watchers }) => watchers)).filter((watchers) => watchers > 0)
    const busiest = Math.max(...samples.map(({ watchersCpuShare }) => watchersCpuShare))
    return {
      title: 'Watchers of one auction',
      measured: `Bids on one auction, 64 at once, and what arrived at its watchers, beside servers that publish without rules, disks or
a cluster. Then one bid after the other, while the events of those before are still being written. Medians of ${rounds} rounds
of ${seconds} s for each part.`,
      picture: {
        kind: 'bars',
        title: 'Events that arrived at watchers in a second',
        placeName: 'watchers',
        places: places.map((watchers) => watchers.toLocaleString('en')),
        series: seriesOf(
          samples,
          places,
          ({ watchers }) => watchers,
          ({ deliveriesPerSecond }) => deliveriesPerSecond,
        ),
      },
      heads: ['', 'watchers', 'arrived a second', 'processor µs of each', 'a bid, p50 ms', 'p99 ms'],
      rows: samples.map((one) => [
        one.name,
        one.watchers,
        one.deliveriesPerSecond,
        one.watchers === 0 ? null : one.cpuMicrosPerDelivery,
        one.bidP50Ms,
        one.bidP99Ms,
      ]),
      limits: [
        `The process with the watchers took ${toTenths(100 * busiest)} % of a processor at most.`,
        ...leftOut.map((text) => `Left out: ${text}.`),
      ],
    }
  },
)

const latency = chapter<
  Pick<
    LatencyFigures,
    'offeredPerSecond' | 'peakPerSecond' | 'seconds' | 'waits' | 'seen' | 'lateMsMax' | 'missed'
  >
>(
  z.object({
    offeredPerSecond: count,
    peakPerSecond: count,
    seconds: count,
    waits: spread,
    seen: spread,
    lateMsMax: count,
    missed,
  }),
  ({ offeredPerSecond, peakPerSecond, seconds, waits, seen, lateMsMax }) => ({
    title: 'How long a bid takes',
    measured: `${offeredPerSecond.toLocaleString('en')} bids a second for ${seconds} s, half of the ${peakPerSecond.toLocaleString('en')} that the cluster could do, on many auctions
in turn. Bids left when they were due, and their waits count from then on.`,
    picture: spreadPicture('How long it took', {
      'until the answer': waits,
      'then, until others saw it': seen,
    }),
    heads: spreadHeads,
    rows: [spreadRow('until the answer', waits), spreadRow('then, until others saw it', seen)],
    limits: [`The load sent a bid ${lateMsMax} ms late at most.`],
  }),
)

const close = chapter<
  Pick<CloseFigures, 'auctions' | 'decidedLate' | 'seenLate' | 'bids' | 'extended' | 'missed'>
>(
  z.object({
    auctions: count,
    decidedLate: spread,
    seenLate: spread,
    bids: spread,
    extended: count,
    missed,
  }),
  ({ auctions, decidedLate, seenLate, bids }) => ({
    title: 'Many auctions that end together',
    measured: `${auctions.toLocaleString('en')} auctions that ended within a second, while bids went on in others.`,
    picture: spreadPicture('After the deadline', {
      'until it was decided': decidedLate,
      'until it was seen': seenLate,
    }),
    heads: spreadHeads,
    rows: [
      spreadRow('from the deadline until it was decided', decidedLate),
      spreadRow('from the deadline until a watcher saw it', seenLate),
      spreadRow('bids on other auctions', bids),
    ],
    limits: [],
  }),
)

const calm = 0.9
const exhaust = chapter<{
  readonly houses: readonly Pick<ExhaustFigures['houses'][number], 'kind' | 'peakPerSecond' | 'offered'>[]
  readonly missed: readonly string[]
}>(
  z.object({
    missed,
    houses: z.array(
      z.object({
        kind: z.enum(['cluster', 'one process']),
        peakPerSecond: count,
        offered: z.array(
          z.object({
            factor: count,
            offeredPerSecond: count,
            committedPerSecond: count,
            goodput: count,
            committed: spread,
            refused: z.record(z.string(), count),
            refusal: spread,
            unanswered: count,
            closed: count,
            lateMsMax: count,
          }),
        ),
      }),
    ),
  }),
  ({ houses }) => {
    const placeOf = (factor: number, at: number): string =>
      at > 0 && factor === calm ? `${factor} again` : `${factor}`
    return {
      title: 'Far too many bids',
      measured: `First the peak of a house, then 0.9 to 20 times as many bids as that, whatever was answered, and 0.9 times again. A socket that the server closes (1013) sends nothing for a second, so less is offered than was due.`,
      picture: {
        kind: 'lines',
        title: 'Committed in a second',
        placeName: 'offered, in times of the peak',
        places: (houses[0]?.offered ?? []).map(({ factor }, at) => placeOf(factor, at)),
        series: houses.map(({ kind, offered }) => ({
          name: kind,
          values: offered.map(({ committedPerSecond }) => committedPerSecond),
        })),
      },
      heads: [
        '',
        'times the peak',
        'offered a second',
        'committed',
        'p99 ms',
        'refusals, p99 ms',
        'no answer',
        'sockets closed',
      ],
      rows: houses.flatMap(({ kind, offered }) =>
        offered.map((one, at) => [
          kind,
          placeOf(one.factor, at),
          one.offeredPerSecond,
          one.committedPerSecond,
          one.committedPerSecond === 0 ? null : one.committed.p99Ms,
          Object.keys(one.refused).length === 0 ? null : one.refusal.p99Ms,
          one.unanswered,
          one.closed,
        ]),
      ),
      limits: houses.map(({ kind, offered }) => {
        const lateMsMax = Math.max(...offered.map((one) => one.lateMsMax))
        return `The load sent a bid to the ${kind === 'cluster' ? kind : 'single process'} ${lateMsMax} ms late at most.`
      }),
    }
  },
)

const node = z.object({
  auctions: count,
  ownBytes: count,
  readyMs: count,
  bidsPerSecond: count,
  waits: spread,
})
const mebi = 2 ** 20
const scale = chapter<Pick<ScaleFigures, 'few' | 'many' | 'missed'>>(
  z.object({ few: node, many: node, missed }),
  ({ few, many }) => ({
    title: 'Many open auctions',
    measured:
      'A state node that was killed and started again on its folder, with few open auctions and with many.',
    picture: {
      kind: 'bars',
      title: 'Memory of the node (MiB)',
      placeName: 'open auctions',
      places: [few, many].map(({ auctions }) => auctions.toLocaleString('en')),
      series: [{ name: 'memory', values: [few, many].map(({ ownBytes }) => Math.round(ownBytes / mebi)) }],
    },
    heads: ['open auctions', 'memory, MiB', 'ready after, ms', 'bids a second', 'p50 ms', 'p99 ms'],
    rows: [few, many].map((one) => [
      one.auctions,
      Math.round(one.ownBytes / mebi),
      one.readyMs,
      one.bidsPerSecond,
      one.waits.p50Ms,
      one.waits.p99Ms,
    ]),
    limits: ['A start decodes every row into objects on one thread, and all of them stay on the heap.'],
  }),
)

const sockets = chapter<Pick<SocketFigures, 'bytesPerSocket' | 'samples' | 'missed'>>(
  z.object({
    bytesPerSocket: z.number(),
    samples: z.array(z.object({ sockets: count, moreBytes: z.number() })),
    missed,
  }),
  ({ bytesPerSocket, samples }) => ({
    title: 'Open sockets',
    measured: `Strangers who are connected and ask for nothing: ${bytesPerSocket.toLocaleString('en')} bytes each.`,
    picture: {
      kind: 'lines',
      title: 'Memory for sockets (MiB)',
      placeName: 'sockets',
      places: samples.map((one) => one.sockets.toLocaleString('en')),
      series: [{ name: 'memory', values: samples.map(({ moreBytes }) => toTenths(moreBytes / mebi)) }],
    },
    heads: ['sockets', 'memory, MiB'],
    rows: samples.map((one) => [one.sockets, toTenths(one.moreBytes / mebi)]),
    limits: [],
  }),
)

const importCost = z.object({ clientMs: z.number(), serverMs: z.number(), totalMs: z.number() })

const importLots = chapter<Omit<ImportFigures, 'passed'>>(
  z.object({
    lots: count,
    rounds: count,
    baseline: z.string(),
    before: importCost,
    now: importCost,
    ratio: z.number(),
    missed,
  }),
  ({ baseline, before, lots, now, ratio, rounds }) => {
    const builds = Object.entries({ [`release ${baseline}`]: before, current: now })
    return {
      title: 'Importing a catalogue',
      measured: `\`martillo sale import\` of ${lots.toLocaleString('en')} lots takes ${ratio} times the processor time of release ${baseline} (${rounds === 1 ? 'one round' : `median of ${rounds} rounds`}).`,
      picture: {
        kind: 'bars',
        title: 'Processor time (ms)',
        placeName: 'build',
        places: builds.map(([name]) => name),
        series: [
          { name: 'client', values: builds.map(([, cost]) => cost.clientMs) },
          { name: 'server', values: builds.map(([, cost]) => cost.serverMs) },
        ],
      },
      heads: ['build', 'client, ms', 'server, ms', 'total, ms'],
      rows: builds.map(([name, { clientMs, serverMs, totalMs }]) => [name, clientMs, serverMs, totalMs]),
      limits: [],
    }
  },
)

const stalls = chapter<Pick<StallFigures, 'seconds' | 'bidsPerSecond' | 'samples' | 'missed'>>(
  z.object({
    seconds: count,
    bidsPerSecond: count,
    missed,
    samples: z.array(
      z.object({ process: z.string(), ms: count, cpuMs: count, filledBy: z.string(), share: count }),
    ),
  }),
  ({ seconds, bidsPerSecond, samples }) => {
    const places = distinct(samples.map(({ process }) => process))
    const longest = places.map((process) => samples.find((one) => one.process === process)?.ms ?? null)
    return {
      title: 'The longest turns',
      measured: `The longest turns of the event loops of a cluster within ${seconds} s, at ${bidsPerSecond.toLocaleString('en')} bids a second under a profiler: all that comes
meanwhile waits for them.`,
      picture: {
        kind: 'bars',
        title: 'The longest turn (ms)',
        placeName: 'process',
        places,
        series: [{ name: 'longest turn', values: longest }],
      },
      heads: ['process', 'ms', 'of which processor', 'most of it in', 'share'],
      rows: samples.map((one) => [one.process, one.ms, one.cpuMs, `\`${one.filledBy}\``, one.share]),
      limits: [],
    }
  },
)

const exchange = chapter<Pick<ExchangeFigures, 'traders' | 'servers' | 'rates' | 'missed'>>(
  z.object({
    traders: count,
    servers: count,
    rates: z.array(z.looseObject({ ordersPerMinute: count, waits: spread, withoutNotice: count })),
    missed,
  }) as unknown as z.ZodType<Pick<ExchangeFigures, 'traders' | 'servers' | 'rates' | 'missed'>>,
  ({ rates, servers, traders }) => {
    const named = rates.map(({ ordersPerMinute: perMinute, waits }): [string, Spread] => [
      `${perMinute.toLocaleString('en')} a minute`,
      waits,
    ])
    return {
      title: 'Trades that both sides know of',
      measured: `From the moment when an order was due until both sides had a notice of its trade, by ${traders} traders on WebSockets at
${servers} servers, with three state nodes and their disks.`,
      picture: spreadPicture('Until both sides know', Object.fromEntries(named)),
      heads: spreadHeads,
      rows: named.map(([name, waits]) => spreadRow(name, waits)),
      limits: [],
    }
  },
)

const massCancel = chapter<MassCancelFigures>(
  z.object({
    traders: count,
    orders: count,
    cancels: z.looseObject({ waits: spread, refused: z.record(z.string(), count) }),
    bids: z.looseObject({ waits: spread }),
    missed,
  }) as unknown as z.ZodType<MassCancelFigures>,
  ({ bids, cancels, orders, traders }) => {
    const named = {
      'until a trader has seen all its orders end': cancels.waits,
      'bids meanwhile': bids.waits,
    }
    const repeats = Object.values(cancels.refused).reduce((sum, times) => sum + times, 0)
    return {
      title: 'A mass cancel',
      measured: `${traders} traders cancelled ${orders.toLocaleString('en')} orders at one moment, while bids went on in the same group.`,
      picture: spreadPicture('Bids meanwhile', { bids: bids.waits }),
      heads: spreadHeads,
      rows: Object.entries(named).map(([name, waits]) => spreadRow(name, waits)),
      limits: [
        `A cancellation that has waited for five seconds gets an error, and is sent again: ${repeats} times.`,
      ],
    }
  },
)

const failover = chapter<FailoverFigures>(
  z.object({
    bidders: count,
    lotsEach: count,
    moved: z.looseObject({ current: spread, bids: spread }),
    residentBids: spread,
    missed,
  }) as unknown as z.ZodType<FailoverFigures>,
  ({ bidders, lotsEach, moved, residentBids }) => {
    const named = {
      'until all lots of a bidder are current': moved.current,
      'until one that bids at once has its answer': moved.bids,
      'bids at the other server': residentBids,
    }
    return {
      title: 'A full server dies',
      measured: `A server was killed with ${bidders.toLocaleString('en')} bidders, who each watched ${lotsEach} lots that they had bid on. One other
server took them all in.`,
      picture: spreadPicture('Bids meanwhile', { moved: moved.bids, 'at the other server': residentBids }),
      heads: spreadHeads,
      rows: Object.entries(named).map(([name, waits]) => spreadRow(name, waits)),
      limits: ['All clients ran in one process, on the same processors.'],
    }
  },
)

const strangers = chapter<StrangersFigures>(
  z.object({
    bidsPerSecond: count,
    crowds: z.array(z.looseObject({ strangers: z.string(), bids: spread })),
    missed,
  }) as unknown as z.ZodType<StrangersFigures>,
  ({ bidsPerSecond, crowds }) => {
    const byWait = crowds.toSorted((one, other) => one.bids.p99Ms - other.bids.p99Ms)
    const ends = { best: byWait[0]?.bids, worst: byWait.at(-1)?.bids } as Record<string, Spread>
    return {
      title: 'Bids beside strangers',
      measured: `${bidsPerSecond} bids a second, while strangers came from one address, asked the same server for all that its
limits allow, and dropped their connections.`,
      picture: spreadPicture('How long a bid took', ends),
      heads: spreadHeads,
      rows: crowds.map(({ bids, strangers: name }) => spreadRow(name, bids)),
      limits: ['The strangers read all that they got, on the same processors.'],
    }
  },
)

/** In the order of the page. */
export const chapters: Readonly<Record<string, Write>> = {
  commit,
  latency,
  exchange,
  'mass-cancel': massCancel,
  failover,
  exhaust,
  strangers,
  fanout,
  close,
  import: importLots,
  scale,
  sockets,
  stalls,
}
