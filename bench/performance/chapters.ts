/**
 * What the performance page says about each benchmark.
 *
 * Every figure comes from a result file. The text says what was measured, and names any setting that is not the default.
 */
import { sumBy, upperFirst } from 'es-toolkit'
import { z } from 'zod'
import {
  count,
  defineChapter,
  defineChapterOfRuns,
  distinct,
  format,
  formatMeasured,
  formatMebibytes,
  formatTime,
  spread,
  type Write,
} from './chapter.ts'
import { oldHouse } from './old-house-chapter.ts'
import { commit, fanout, stack } from './peer-chapters.ts'
import { room, roomShort } from './room-chapter.ts'

const close = defineChapter(z.object({ auctions: count, seenLate: spread }), ({ auctions, seenLate }) => ({
  title: 'Many closes',
  text: `When ${format(auctions)} auctions ended within one second, watchers saw each result at most ${formatTime(seenLate.maxMs)} after its deadline.`,
}))

const failover = defineChapter(
  z.object({
    bidders: count,
    lotsEach: count,
    rounds: count,
    now: z.object({ currentMs: count, bidMs: count, residentMsMax: count }),
  }),
  ({ bidders, lotsEach, now, rounds: times }) => ({
    title: 'A server dies',
    text: `${format(bidders)} bidders, each watching ${lotsEach} lots, moved to one other server. At the median, a bid sent immediately took ${formatTime(now.bidMs)}, and lots were current after ${formatTime(now.currentMs)}. That server's own bidders waited up to ${formatTime(now.residentMsMax)}. ${times === 1 ? 'One round' : `Medians of ${times} rounds`}.`,
  }),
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
        return `At ${worst.factor} times its peak of ${format(peakPerSecond)} bids per second, ${kind === 'cluster' ? 'a cluster' : kind} committed ${formatMeasured(worst.committedPerSecond)} per second (p99: ${formatTime(worst.committed.p99Ms)})${closed}.`
      })
      .join(' '),
  }),
)

const besideCrowd = z.object({
  strangers: z.string(),
  bids: spread,
  failed: count,
  rare: z.object({ elections_won: count.default(0) }),
})
const strangers = defineChapterOfRuns(
  z.object({ bidsPerSecond: count, kind: z.string().default('cluster'), crowds: z.array(besideCrowd) }),
  (runs) => {
    const all = runs.flatMap(({ crowds }) => crowds)
    const failedCount = sumBy(all, ({ failed }) => failed)
    const electionCount = sumBy(all, ({ rare }) => rare.elections_won)
    const formatWaits = (name: string): string[] =>
      runs.map(({ crowds }) => {
        const bids = crowds.find((crowd) => crowd.strangers === name)?.bids
        return bids ? `${formatTime(bids.p50Ms)}; ${formatTime(bids.p99Ms)}` : '–'
      })

    return {
      title: 'Bids beside crowds',
      text: `A server takes ${format(runs[0]?.bidsPerSecond)} bids per second, while a crowd at one IP address sends it all that the limits allow.
The crowd's own process competes for the same cores. Failed bids: ${format(failedCount)}. Elections: ${format(electionCount)}.`,
      comparison: {
        heads: ['Crowd', ...runs.map(({ kind }) => `${upperFirst(kind)}: median; p99`)],
        rows: distinct(all.map((crowd) => crowd.strangers)).map((name) => [
          upperFirst(name),
          ...formatWaits(name),
        ]),
      },
    }
  },
)

const node = z.object({ auctions: count, ownBytes: count, readyMs: count, bidsPerSecond: count })
const scale = defineChapter(z.object({ few: node, many: node }), ({ few, many }) => ({
  title: 'Many open auctions',
  text: `With ${format(many.auctions)}, a single state node used ${formatMebibytes(many.ownBytes)}, restarted in ${formatTime(many.readyMs)} and took ${formatMeasured(many.bidsPerSecond)} bids per second. With ${format(few.auctions)}: ${formatMebibytes(few.ownBytes)}, ${formatTime(few.readyMs)} and ${formatMeasured(few.bidsPerSecond)}. A restart decodes every row on one thread.`,
}))

const sockets = defineChapter(z.object({ bytesPerSocket: z.number() }), ({ bytesPerSocket }) => ({
  title: 'Idle sockets',
  text: `Each takes ${format(bytesPerSocket)} bytes of memory. **With forced garbage collection.**`,
}))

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
    text: `Deliveries per second to ${buyers} buyers whose receivers take ${receiverMs} ms, **by \`MARTILLO_NOTIFIER_POLLERS\`**: ${runs.map((run) => `${formatMeasured(run.perSecond)} with ${run.consumers}`).join('; ')}. One buyer's messages are sent one at a time, whatever the number of pollers.`,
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
  z.object({ orders: count, seconds: count, first: spread, last: spread, faults }),
  (run) => ({
    title: 'Steady orders',
    text: `At ${format((60 * run.orders) / run.seconds)} per minute for ${run.seconds} s, the p99 from sale to delivery was ${formatTime(run.first.p99Ms)} in the first tenth and ${formatTime(run.last.p99Ms)} in the last. ${formatAudit(run.faults)} **With simulated providers.**`,
  }),
)

const payments = defineChapter(
  z.object({ providerMs: count, runs: z.array(z.object({ processes: count, ordersPerSecond: count })) }),
  ({ providerMs, runs }) => ({
    title: 'Payment processes',
    text: `Orders per second with a provider that takes ${providerMs} ms, by number of processes: ${runs.map((run) => `${formatMeasured(run.ordersPerSecond)} with ${run.processes}`).join('; ')}.`,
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
  'room-short': roomShort,
  room,
  'old-house': oldHouse,
  strangers,
  commit,
  fanout,
  stack,
  close,
  failover,
  exhaust,
  scale,
  sockets,
  exchange,
  replicas,
  consumers,
  'after-sale': afterSale,
  'steady-orders': steadyOrders,
  payments,
  'csv-report': csvReport,
}
