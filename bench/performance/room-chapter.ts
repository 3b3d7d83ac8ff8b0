/** The performance page's chapters on a full room. */
import { sortBy } from 'es-toolkit'
import { z } from 'zod'
import {
  count,
  defineChapter,
  defineChapterOfRuns,
  format,
  formatMeasured,
  formatMebibytes,
  formatTime,
  spread,
} from './chapter.ts'

const size = { guests: count, lots: count, seconds: count }
const phase = z.object({ ms: count, cpuMs: count })
const bidding = phase.extend({ bidP50Ms: count, bidP99Ms: count })
const restart = z.object({ recovery: z.object({ current: spread, visits: spread }) })
const generator = z.object({ share: count, lateP99Ms: count, isOverloaded: z.boolean() })

const generatorTitle = 'Load generator: share of a core; delay at p99'

const formatPair = (oneMs: number, otherMs: number): string => `${formatTime(oneMs)}; ${formatTime(otherMs)}`
const formatSpread = ({ p50Ms, p99Ms }: z.infer<typeof spread>): string => formatPair(p50Ms, p99Ms)

function formatGenerator({ isOverloaded, lateP99Ms, share }: z.infer<typeof generator>): string {
  const load = `${format(100 * share)}%; ${formatTime(lateP99Ms)}`
  return isOverloaded ? `${load}. **It fell behind, so some times include its delays**` : load
}

export const endingFigures = z.object({
  ...size,
  nodeVersion: z.string(),
  revision: z.string(),
  hasTls: z.boolean(),
  now: z.object({
    costs: z.object({ outbidP99Ms: count, ownBytes: count }),
    failed: count,
    generator,
    phases: z.object({ lastMinute: bidding, restart, close: phase }),
  }),
})
type Ending = z.infer<typeof endingFigures>

const endingRows: Readonly<
  Record<string, (run: Ending & Ending['now'] & Ending['now']['phases']) => string>
> = {
  Commit: ({ revision }) => revision,
  Lots: ({ lots }) => format(lots),
  'Bidding before and after the restart': ({ seconds }) => `${seconds} s each`,
  'Bidding: CPU of all threads, as a share of one core': ({ lastMinute, seconds }) =>
    `${formatMeasured((100 * lastMinute.cpuMs) / (1_000 * seconds))}%`,
  "A bid's reply: median; p99": ({ lastMinute }) => formatPair(lastMinute.bidP50Ms, lastMinute.bidP99Ms),
  '"Outbid": p99': ({ costs }) => formatTime(costs.outbidP99Ms),
  'After the restart, opening a lot and bidding: median; p99': (run) =>
    formatSpread(run.restart.recovery.visits),
  'After the restart, until a page is current: median; p99': (run) =>
    formatSpread(run.restart.recovery.current),
  'Closing all lots, with results and bills: CPU': ({ close }) => formatTime(close.cpuMs),
  'Peak memory': ({ costs }) => formatMebibytes(costs.ownBytes),
  'Failed reads, bids or pages': ({ failed }) => format(failed),
  [generatorTitle]: (run) => formatGenerator(run.generator),
}

const nameEnding = ({ guests, hasTls, nodeVersion }: Ending): string =>
  `${format(guests)} guests, Node ${Number.parseInt(nodeVersion.slice(1), 10)}${hasTls ? ', TLS' : ''}`

export const roomShort = defineChapterOfRuns(endingFigures, (all) => {
  const runs = sortBy(all, ['guests', 'nodeVersion'])
  return {
    title: 'How many guests one server holds',
    text: `One \`martillo start\` holds a silent auction. Each guest has 20 cards on the screen and, every 30 s, opens a lot and bids. Just before the close, the server is killed and started again.
The guests go on bidding while their pages reconnect, and then all lots close together. Recovery is timed from when the server listens again.
[Choosing a machine](../operating/one-server.md#choosing-a-machine) turns these figures into advice.

Some guests run the pages' code, and the others replay their requests on other lots. None loads pictures. **The limits on registrations and the extension after a failure are raised.**
The server has a lower CPU priority than the load generator. Each column is one run. Among several rounds, it is the one with the median recovery. Compare only columns that ran on the same processor.`,
    comparison: {
      heads: ['Measurement', ...runs.map(nameEnding)],
      rows: Object.entries(endingRows).map(([title, write]) => [
        title,
        ...runs.map((run) => write({ ...run, ...run.now, ...run.now.phases })),
      ]),
    },
  }
})

export const room = defineChapter(
  z.object({
    ...size,
    weeks: count,
    now: z.object({
      costs: z.object({ ownBytes: count }),
      failedReads: count,
      failedSteps: count,
      generator,
      closes: z.object({ ended: count, moved: count }),
      phases: z.object({ arrival: phase, restart, invoices: phase }),
    }),
  }),
  ({ guests, lots, now, weeks }) => {
    const { arrival, invoices } = now.phases
    const house = weeks === 0 ? 'The house is new.' : `The house has held ${weeks} weekly sales.`
    return {
      title: 'A whole evening',
      text: `${format(guests)} guests register, search ${format(lots)} lots, bid, go through a restart and open their invoices. ${house}
Twenty office pages are open in Chromium, which shares the machine. **The limits on registrations and the extension after a failure are raised.**`,
      comparison: {
        heads: ['Measurement', 'Result'],
        rows: [
          ['Everybody registers and opens the catalogue', formatTime(arrival.ms)],
          [
            'After the restart, until a page is current: median; p99',
            formatSpread(now.phases.restart.recovery.current),
          ],
          ['All invoices are issued and opened', formatTime(invoices.ms)],
          ['Other auctions whose close the crowd moved', `${now.closes.moved} of ${now.closes.ended}`],
          ['Peak memory', formatMebibytes(now.costs.ownBytes)],
          ['Failed reads, bids or pages', format(now.failedReads + now.failedSteps)],
          [generatorTitle, formatGenerator(now.generator)],
        ],
      },
    }
  },
)
