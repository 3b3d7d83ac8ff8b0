/**
 * What the performance page says about each benchmark.
 *
 * Every figure comes from a result file. The text says what was measured, and names any setting that is not the default.
 */
import { maxBy, sumBy, upperFirst } from 'es-toolkit'
import { z } from 'zod'
import {
  count,
  defineChapter,
  defineChapterOfRuns,
  distinct,
  format,
  formatMeasured,
  formatTime,
  spread,
  type Write,
} from './chapter.ts'
import { jobs } from './jobs-chapter.ts'
import { commit, fanout, stack } from './peer-chapters.ts'
import { room, roomShort } from './room-chapter.ts'

const offered = z.object({
  factor: count,
  committedPerSecond: count,
  committed: spread,
  offeredPerSecond: count,
  closed: count,
  ordinary: z.object({ sent: count, failed: count }),
})
export const exhaustFigures = z.object({
  houses: z.array(z.object({ kind: z.string(), peakPerSecond: count, offered: z.array(offered).min(1) })),
})

const exhaust = defineChapter(exhaustFigures, ({ houses }) => ({
  title: 'More bids than a server can take',
  text: `The run measures a base rate with 256 bids in flight. A flood then aims at a multiple of that rate, without waiting for responses.
The server refuses what it cannot take, and closes flooding sockets, so a large flood sends fewer bids than it aims at.
Meanwhile, twenty ordinary bidders each send one bid at a time. ${houses.map(({ kind, peakPerSecond }) => `The base rate of ${kind === 'cluster' ? 'the cluster' : kind} was ${formatMeasured(peakPerSecond)} bids per second.`).join(' ')}
The cluster's rate under [Durable bids](#durable-bids) differs, because that is another run, of another commit, with half as many bidders and shorter rounds.`,
  comparison: {
    heads: [
      'Deployment',
      'The flood aims at',
      'Bids sent per second',
      'Bids stored per second',
      'Their response, p99',
      'Sockets closed',
      'Ordinary bids that failed',
    ],
    rows: houses.flatMap(({ kind, offered: steps }) =>
      steps
        .filter(({ factor }) => factor > 1)
        .map(({ closed, committed, committedPerSecond, factor, offeredPerSecond, ordinary }) => [
          upperFirst(kind),
          `${factor} times the base rate`,
          formatMeasured(offeredPerSecond),
          formatMeasured(committedPerSecond),
          formatTime(committed.p99Ms),
          format(closed),
          `${format(ordinary.failed)} of ${format(ordinary.sent)}`,
        ]),
    ),
  },
}))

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
    const worst = runs.flatMap(({ crowds }) => [
      maxBy(crowds, ({ bids }) => bids.p50Ms),
      maxBy(crowds, ({ bids }) => bids.p99Ms),
    ])
    const shown = all.filter((crowd) => crowd.strangers === 'nobody' || worst.includes(crowd))
    const crowdNames = distinct(all.map((crowd) => crowd.strangers)).filter((name) => name !== 'nobody')

    return {
      title: 'Bids beside crowds',
      text: `A server takes ${format(runs[0]?.bidsPerSecond)} bids per second, while a crowd at one IP address sends it all that the limits allow.
The crowd's own process competes for the same cores. The table has the worst of ${crowdNames.length} crowds, by median and by p99. Failed bids: ${format(failedCount)}. Elections: ${format(electionCount)}.`,
      comparison: {
        heads: ['Crowd', ...runs.map(({ kind }) => `${upperFirst(kind)}: median; p99`)],
        rows: distinct(shown.map((crowd) => crowd.strangers)).map((name) => [
          upperFirst(name),
          ...formatWaits(name),
        ]),
      },
    }
  },
)

/** By the name of the benchmark, in the order of the page. */
export const chapters: Readonly<Record<string, Write>> = {
  'room-short': roomShort,
  room,
  strangers,
  exhaust,
  commit,
  fanout,
  stack,
  jobs,
}
