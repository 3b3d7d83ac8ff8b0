/** The hypothesis and method of each experiment, and how its conclusion follows from a result. */
import { sortBy } from 'es-toolkit'
import { z } from 'zod'
import {
  type Chapter,
  count,
  defineChapter,
  distinct,
  format,
  formatMeasured,
  formatTime,
  spread,
  type Write,
} from './chapter.ts'

interface Outcome {
  /** The size of the run, as a sentence. */
  readonly setup: string
  readonly comparison: Chapter['comparison']
  readonly conclusion: string
}

interface Experiment {
  readonly title: string
  readonly hypothesis: string
  readonly method: string
  readonly write: Write<Outcome>
  /** What one small machine cannot show. */
  readonly limits: string
}

const formatVerdict = (holds: boolean): string =>
  `On this machine, the hypothesis ${holds ? 'holds' : 'does not hold'}.`

/** Identical runs can differ by a third, so a smaller ratio may be noise. */
const slowdownMax = 1.5

const tradingRun = z.object({
  servers: count,
  ordersPerMinute: count,
  waits: spread,
  tradesPerSecond: count,
  withoutNotice: count,
  refused: count,
  cpuMicros: count.nullable(),
})
type TradingRun = z.infer<typeof tradingRun>

function findRun(runs: readonly TradingRun[], servers: number, ordersPerMinute: number): TradingRun {
  const run = runs.find((one) => one.servers === servers && one.ordersPerMinute === ordersPerMinute)
  if (run === undefined)
    throw new Error(`replicas lacks the run of ${servers} servers at ${ordersPerMinute} orders per minute`)
  return run
}

/** Returns how many times longer a trade takes under the full load than under the light one. */
function findSlowdown(runs: readonly TradingRun[], servers: number): { median: number; tail: number } {
  const loaded = findRun(runs, servers, 10_000).waits
  const light = findRun(runs, servers, 1_000).waits
  return { median: loaded.p50Ms / light.p50Ms, tail: loaded.p99Ms / light.p99Ms }
}

function formatCores({ cpuMicros, ordersPerMinute }: TradingRun): string {
  return formatMeasured(cpuMicros === null ? null : (cpuMicros * ordersPerMinute) / 60e6)
}

function concludeReplicas(runs: readonly TradingRun[]): string {
  const loaded = findRun(runs, 12, 10_000)
  // Two orders make a trade.
  const hasFullRate = loaded.tradesPerSecond >= Math.floor(loaded.ordersPerMinute / 60 / 2)
  const hasFailures = runs.some((run) => run.servers === 12 && run.refused + run.withoutNotice > 0)
  if (!hasFullRate || hasFailures)
    return `${formatVerdict(false)} Twelve servers did not complete every trade.`

  const twelve = findSlowdown(runs, 12)
  const one = findSlowdown(runs, 1)
  const single = findRun(runs, 1, 10_000)
  return `${formatVerdict(Math.max(twelve.median, twelve.tail) <= slowdownMax)} Twelve servers completed every trade. Ten times the load multiplied their median by ${twelve.median.toFixed(2)}, and their p99 by ${twelve.tail.toFixed(2)}.
With one server, those factors were ${one.median.toFixed(2)} and ${one.tail.toFixed(2)}. Under the full load, the cluster kept ${formatCores(loaded)} cores busy with twelve servers, and ${formatCores(single)} with one.
All orders of a market pass through one log, so further replicas add capacity for connections, not for matching.`
}

const tradingRuns = z.object({ runs: z.array(tradingRun) })
const trading = z.union([
  tradingRuns.extend({ warmUpSeconds: count, trades: count }),
  tradingRuns.extend({ seconds: count }),
])

const describeLength = (result: z.infer<typeof trading>): string =>
  'trades' in result
    ? `After ${result.warmUpSeconds} s of warm-up, the rates alternated until each had made ${format(result.trades)} trades.`
    : `Each rate ran for ${result.seconds} s.`

const replicas: Experiment = {
  title: 'Twelve replicas',
  hypothesis: 'Twelve replicas on ECS Fargate hold 10,000 orders per minute without slower responses.',
  method: `Local server processes stand in for the replicas, in front of three state nodes. After a warm-up, traders send orders on schedule over WebSockets, and every second order trades.
A time runs from when that order was due until both traders know of the trade. The hypothesis holds if every trade completes, and the median and p99 are at most ${slowdownMax} times those at 1,000 orders per minute.`,
  write: defineChapter(trading, (result) => {
    const runs = sortBy(result.runs, ['servers', 'ordersPerMinute'])
    const serverCounts = distinct(runs.map(({ servers }) => servers))
    const series = distinct(runs.map(({ ordersPerMinute }) => ordersPerMinute)).flatMap((rate) => {
      const atRate = runs.filter(({ ordersPerMinute }) => ordersPerMinute === rate)
      return [
        { name: `Median, ${format(rate)}/min`, values: atRate.map(({ waits }) => waits.p50Ms) },
        { name: `p99, ${format(rate)}/min`, values: atRate.map(({ waits }) => waits.p99Ms) },
      ]
    })
    return {
      setup: describeLength(result),
      conclusion: concludeReplicas(runs),
      comparison: {
        heads: ['Servers', 'Orders per minute', 'Trades per second', 'Median', 'p99', 'Busy cores'],
        rows: runs.map((run) => [
          format(run.servers),
          format(run.ordersPerMinute),
          format(run.tradesPerSecond),
          formatTime(run.waits.p50Ms),
          formatTime(run.waits.p99Ms),
          formatCores(run),
        ]),
        picture: {
          title: 'Time until both traders know, in ms',
          placeName: 'servers',
          places: serverCounts.map(format),
          series,
        },
      },
    }
  }),
  limits: `On Fargate, each replica has its own CPU, and a network lies between them. Here, all processes share the cores and one disk, so a further server takes CPU from the others.
To test Fargate itself, apply the [AWS module](../operating/aws.md#fargate) and run the [JMeter plan](../operating/cluster.md#load-testing).`,
}

const inTimePercentMin = 99

const delivery = z.object({
  receiverMs: count,
  perMinute: count,
  seconds: count,
  sent: count,
  runs: z.array(
    z.object({ consumers: count, delivered: count, inTime: count, answeredInTime: count, waits: spread }),
  ),
})

function concludeConsumers({ perMinute, receiverMs, runs, sent }: z.infer<typeof delivery>): string {
  const one = runs.find((run) => run.consumers === 1)
  const ten = runs.find((run) => run.consumers === 10)
  if (one === undefined || ten === undefined)
    throw new Error('consumers needs runs of one consumer and of ten')

  const formatShare = (part: number): string => `${format((100 * part) / sent)}%`
  const holds = ten.delivered === sent && 100 * ten.inTime >= inTimePercentMin * sent
  return `${formatVerdict(holds)} Ten consumers delivered ${formatShare(ten.inTime)} within 200 ms. One consumer delivered ${formatShare(one.inTime)} in that time, and left ${format(sent - one.delivered)} waiting.
A consumer waits for each response, so this rate keeps at least ${format((perMinute * receiverMs) / 60_000)} consumers busy (Little's law). If the receiver's own ${receiverMs} ms count too, ten consumers finished ${formatShare(ten.answeredInTime)} in time.`
}

const consumers: Experiment = {
  title: 'Ten consumers',
  hypothesis: 'Ten consumers of an SQS queue deliver 1,000 notifications per minute within 200 ms.',
  method: `Notifications to 100 buyers enter a FIFO queue on schedule, and the notifier posts them to a slow receiver. A consumer is one of its concurrent deliveries (\`MARTILLO_NOTIFIER_POLLERS\`).
A time runs from when a notification was due until the receiver has it. The run ends a second after the last was due. The hypothesis holds if all arrive, and ${inTimePercentMin}% within 200 ms.`,
  write: defineChapter(delivery, (figures) => {
    const { receiverMs, runs, seconds, sent } = figures
    return {
      setup: `${format(sent)} notifications were sent in ${seconds} s, and the receiver took ${receiverMs} ms for each.`,
      conclusion: concludeConsumers(figures),
      comparison: {
        heads: ['Consumers', 'Delivered', 'Within 200 ms', 'Median of those delivered', 'p99'],
        rows: runs.map((run) => [
          format(run.consumers),
          format(run.delivered),
          format(run.inTime),
          formatTime(run.waits.p50Ms),
          formatTime(run.waits.p99Ms),
        ]),
        picture: {
          title: 'Notifications',
          placeName: 'consumers',
          places: runs.map((run) => format(run.consumers)),
          series: [
            { name: 'Sent', values: runs.map(() => sent) },
            { name: 'Delivered', values: runs.map(({ delivered }) => delivered) },
            { name: 'Within 200 ms', values: runs.map(({ inTime }) => inTime) },
          ],
        },
      },
    }
  }),
  limits:
    'The queue is an emulator in the same process, so the times leave out the latency of Amazon SQS and of the network.',
}

/** By the name that `npm run tool -- experiments` takes. */
export const experiments: Readonly<Record<string, Experiment>> = { replicas, consumers }
