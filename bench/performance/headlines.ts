/** The README's figures. Each one says in plain words what was measured, and comes from a stored result. */
import type { z } from 'zod'
import { distinct, format, formatMeasured, formatTime } from './chapter.ts'
import { exhaustFigures } from './chapters.ts'
import { commitFigures, fanoutFigures } from './peer-chapters.ts'
import { checked, type Result, type Results } from './results.ts'
import { endingFigures } from './room-chapter.ts'
import { exchangeFigures, failoverFigures } from './targets.ts'

/** The section runs from this heading to the next one. */
const section = /(?<=\n## Measured speed\n\n).*?(?=\n\n## )/s

interface Headline {
  readonly bench: string
  /** Returns undefined for a run that does not have the load which the text describes. */
  readonly write: (run: Result) => string | undefined
}

function defineHeadline<Figures>(
  bench: string,
  schema: z.ZodType<Figures>,
  write: (figures: Figures) => string | undefined,
): Headline {
  return { bench, write: (run) => write(checked(schema, run, run.where)) }
}

const room = defineHeadline('room-short', endingFigures, ({ guests, lots, now, seconds }) => {
  if (guests !== 5_000) return undefined
  const { lastMinute, restart } = now.phases
  const corePercent = (100 * lastMinute.cpuMs) / (1_000 * seconds)
  return `**A silent auction with ${format(guests)} guests.** Each guest bid every 30 s, on one of ${format(lots)} lots. One server used ${formatMeasured(corePercent)}% of a core. It stored and answered half of the bids within ${formatTime(lastMinute.bidP50Ms)}, and 99% within ${formatTime(lastMinute.bidP99Ms)}.
* **A restart during that auction.** The server was killed and started again. Once it was listening, 99% of the guests' pages were up to date within ${formatTime(restart.recovery.current.p99Ms)}. Bidding was slower meanwhile: 99% of the guests who opened a lot and bid were done within ${formatTime(restart.recovery.visits.p99Ms)}.`
})

const crowd = defineHeadline('fanout', fanoutFigures, ({ samples, steadyPerSecond }) => {
  const own = samples.find(({ name, watchers }) => name === 'martillo' && watchers === 10_000)
  if (own?.bidP50Ms == null) return undefined
  return `**${format(own.watchers)} people watch one lot.** At ${steadyPerSecond} bids per second, a typical bid was answered in ${formatTime(own.bidP50Ms)}, and reached a watcher in ${formatTime(own.steadyDeliveryP50Ms)}. Both are medians.`
})

const failover = defineHeadline(
  'failover',
  failoverFigures,
  ({ bidders, now }) =>
    `**One of two servers is killed.** Its connections broke immediately, so its ${format(bidders)} bidders did not have to wait for a timeout. They moved to the other server, and half of them had up-to-date prices within ${formatTime(now.currentMs)}. A typical bid that was sent at the moment of the failure was answered in ${formatTime(now.bidMs)}.`,
)

const commit = defineHeadline('commit', commitFigures, ({ samples }) => {
  const own = samples.findLast(({ name }) => name.endsWith('auctions'))
  const etcd = samples.findLast(({ name }) => name === 'etcd')
  if (own === undefined || etcd === undefined) return undefined
  return `**Bids stored by a cluster.** With ${format(own.inFlight)} bids awaiting a response at any time, three nodes stored ${formatMeasured(own.perSecond)} bids per second. For comparison, three nodes of etcd stored ${formatMeasured(etcd.perSecond)} plain writes per second under the same load.`
})

const flood = defineHeadline('exhaust', exhaustFigures, ({ houses }) => {
  const step = houses.find(({ kind }) => kind === 'cluster')?.offered.find(({ factor }) => factor === 5)
  if (step === undefined) return undefined
  const { committedPerSecond, offeredPerSecond, ordinary } = step
  return `**A flood of bids.** A cluster was sent ${formatMeasured(offeredPerSecond)} bids per second. It stored ${formatMeasured(committedPerSecond)} per second, with 99% of those answered within ${formatTime(step.committed.p99Ms)}, and turned the rest away. Ordinary bidders sent ${format(ordinary.sent)} bids meanwhile, and ${ordinary.failed === 0 ? 'none' : format(ordinary.failed)} failed.`
})

const exchange = defineHeadline('exchange', exchangeFigures, ({ rates }) => {
  const rate = rates.find(({ ordersPerMinute }) => ordersPerMinute === 10_000)
  if (rate === undefined) return undefined
  return `**Trades on the exchange.** At ${format(rate.ordersPerMinute)} orders per minute, both traders knew of 99% of the trades within ${formatTime(rate.waits.p99Ms)}.`
})

const headlines: readonly Headline[] = [room, crowd, failover, commit, flood, exchange]

/** Uses the latest run that fits. A headline has no room for a warning, so a failed or disturbed run is an error. */
function writeHeadline({ bench, write }: Headline, { runs }: Results): { run: Result; text: string } {
  for (const run of runs.filter((one) => one.bench === bench)) {
    const text = write(run)
    if (text === undefined) continue
    if (run.wasBusy || run.passed === false) break
    return { run, text }
  }
  throw new Error(`The README needs a run of ${bench} that met its goals on an idle machine.`)
}

/** Returns the README with its figures written again. Throws if a result or the section is missing. */
export function replaceHeadlines(readme: string, results: Results): string {
  if (!section.test(readme)) throw new Error('The README has no section "Measured speed".')
  const written = headlines.map((headline) => writeHeadline(headline, results))
  const machines = distinct(written.map(({ run }) => `${run.cpuCount} cores (${run.cpuModel})`))

  const parts = [
    '<!-- This section is generated by `npm run tool -- bench:report` from the files in bench/results. -->',
    `In each run, Martillo and the simulated bidders shared one machine with ${machines.join(' or ')}.`,
    written.map(({ text }) => `* ${text}`).join('\n'),
    '[Performance](docs/reference/performance.md) has the commands, the commits and further results, including those in which a peer does better.',
  ]
  return readme.replace(section, () => parts.join('\n\n'))
}
