/** The targets of docs/reference/requirements.md, and what the performance page says about each. */
import { z } from 'zod'
import { count, defineChapter, format, formatMeasured, formatTime, spread, type Write } from './chapter.ts'

interface Target {
  readonly target: string
  readonly write: Write<{ readonly text: string }>
}

function defineTarget<Figures>(
  target: string,
  schema: z.ZodType<Figures>,
  describe: (figures: Figures) => string,
): Target {
  return { target, write: defineChapter(schema, (figures) => ({ text: describe(figures) })) }
}

export const failoverFigures = z.object({
  bidders: count,
  lotsEach: count,
  copiesEach: count.default(0),
  rounds: count,
  now: z.object({ currentMs: count, bidMs: count, residentMsMax: count }),
})

const failover = defineTarget(
  "Another server takes over a failed server's bidders",
  failoverFigures,
  ({ bidders, copiesEach, lotsEach, now, rounds }) =>
    `A server's process was killed, which broke its connections immediately. Its ${format(bidders)} bidders, each watching ${lotsEach} lots, moved to one other server${copiesEach === 0 ? '' : '; most only replayed the frames of a real client'}. At the median, a bid sent immediately took ${formatTime(now.bidMs)}, and lots were current after ${formatTime(now.currentMs)}. The other server's own bidders waited up to ${formatTime(now.residentMsMax)}. ${rounds === 1 ? 'One round' : `Medians of ${rounds} rounds`}.`,
)

const atRate = z.object({ ordersPerMinute: count, waits: spread, refused: z.record(z.string(), count) })
export const exchangeFigures = z.object({ traders: count, servers: count, rates: z.array(atRate) })

/** The benchmark itself fails only for a lost or refused trade, because its times depend on the machine. */
function describeExchangeMisses(rates: readonly z.infer<typeof atRate>[]): string {
  const findWaits = (perMinute: number) => rates.find((rate) => rate.ordersPerMinute === perMinute)?.waits
  const light = findWaits(1_000)
  const heavy = findWaits(10_000)
  if (light === undefined || heavy === undefined) return ''

  const misses = [
    light.p99Ms > 200 && 'the p99 at 1,000 is over 200 ms',
    heavy.p50Ms > light.p50Ms && 'the median is slower at 10,000',
    heavy.p99Ms > light.p99Ms && 'the p99 is slower at 10,000',
  ].filter((miss) => miss !== false)
  return misses.length === 0 ? '' : ` **The target was missed: ${misses.join('; ')}.**`
}

const exchange = defineTarget(
  'Both traders know within 200 ms at 1,000 orders per minute, and 10,000 are no slower',
  exchangeFigures,
  ({ rates, servers, traders }) => {
    const results = rates.map(({ ordersPerMinute, refused, waits }) => {
      const errors = Object.entries(refused).map(([code, orders]) => `${format(orders)} got \`${code}\``)
      return `${formatTime(waits.p50Ms)} and ${formatTime(waits.p99Ms)} at ${format(ordersPerMinute)}${errors.length === 0 ? '' : `, where ${errors.join(', ')}`}`
    })
    return `With ${traders} traders on ${servers} servers, the median and p99 were ${results.join('; ')}.${describeExchangeMisses(rates)}`
  },
)

const faults = z.array(z.string())
const formatAudit = (found: readonly string[]): string =>
  found.length === 0 ? 'None was lost or charged twice.' : `The audit found: ${found.join('; ')}.`

const steadyOrders = defineTarget(
  'After-sale orders are steady at 1,000 per minute, and each is created within 2 minutes',
  z.object({ orders: count, seconds: count, cpuMicrosPerOrder: count, first: spread, last: spread, faults }),
  ({ first, last, ...run }) =>
    `One server sold, invoiced and delivered ${format((60 * run.orders) / run.seconds)} lots per minute for ${run.seconds} s, with ${formatTime(run.cpuMicrosPerOrder / 1_000)} of CPU for each. The p99 from a sale's creation to delivery was ${formatTime(first.p99Ms)} in the first tenth and ${formatTime(last.p99Ms)} in the last. The slowest of those orders took ${formatTime(Math.max(first.maxMs, last.maxMs))}. ${formatAudit(run.faults)}`,
)

const burst = z.object({ bus: z.string(), seconds: count, faults })
const afterSale = defineTarget(
  '328,000 after-sale orders per day',
  z.object({ orders: count, runs: z.array(burst.or(z.object({ leftOut: z.string() }))) }),
  ({ orders, runs }) => {
    const done = runs.filter((run) => 'seconds' in run)
    const times = done.map(({ bus, seconds }) => `${format(seconds)} s on the ${bus} bus`)
    return `${format(orders)} simultaneous sales were paid and delivered in ${times.join(' and ')}. ${formatAudit(done.flatMap((run) => run.faults))}`
  },
)

const serviceOutage = defineTarget(
  '99.999% of orders are processed although one service is down',
  z.object({ orders: count, createdSeconds: count, catchUpSeconds: count, faults }),
  (run) =>
    `While payments was down, ${format(run.orders)} simultaneous sales became orders in ${format(run.createdSeconds)} s. All were delivered ${format(run.catchUpSeconds)} s after it started. ${formatAudit(run.faults)}`,
)

const payments = defineTarget(
  'After-sale consumers scale out',
  z.object({ providerMs: count, runs: z.array(z.object({ processes: count, ordersPerSecond: count })) }),
  ({ providerMs, runs }) =>
    `Orders per second with a provider that takes ${providerMs} ms, by number of payment processes: ${runs.map((run) => `${formatMeasured(run.ordersPerSecond)} with ${run.processes}`).join('; ')}.`,
)

const calls = z.object({ sequence: spread, parallel: spread, failed: count })
const api = defineTarget(
  '1,000 API calls in sequence and 100 in parallel, also while a provider hangs',
  z.object({ working: calls, hanging: calls, ordersHeldUp: count }),
  ({ hanging, ordersHeldUp, working }) =>
    `The p99 of reading an order was ${formatTime(working.sequence.p99Ms)} in sequence and ${formatTime(working.parallel.p99Ms)} in parallel. While the payment provider held up ${ordersHeldUp} orders, it was ${formatTime(hanging.sequence.p99Ms)} and ${formatTime(hanging.parallel.p99Ms)}. Failed calls: ${format(working.failed + hanging.failed)}. **Rate limits are raised.**`,
)

const csvReport = defineTarget(
  'A monthly report of 400 MB',
  z.object({ rows: count, bytes: count, seconds: count, rssMegabytes: count }),
  ({ bytes, rows, rssMegabytes, seconds }) =>
    `Writing ${format(rows)} bids as ${format(bytes / 1e6)} MB of CSV took ${format(seconds)} s and ${rssMegabytes} MB of memory.`,
)

/** By the name of the benchmark, in the order of the page. */
export const targets: Readonly<Record<string, Target>> = {
  failover,
  exchange,
  'steady-orders': steadyOrders,
  'after-sale': afterSale,
  'service-outage': serviceOutage,
  payments,
  api,
  'csv-report': csvReport,
}
