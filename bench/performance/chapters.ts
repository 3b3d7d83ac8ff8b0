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

const node = z.object({ auctions: count, ownBytes: count, readyMs: count, bidsPerSecond: count })
const scale = defineChapter(z.object({ few: node, many: node }), ({ few, many }) => ({
  title: 'Many open auctions',
  text: `With ${format(many.auctions)}, a single state node used ${formatMebibytes(many.ownBytes)}, restarted in ${formatTime(many.readyMs)} and took ${formatMeasured(many.bidsPerSecond)} bids per second. With ${format(few.auctions)}: ${formatMebibytes(few.ownBytes)}, ${formatTime(few.readyMs)} and ${formatMeasured(few.bidsPerSecond)}. A restart decodes every row on one thread.`,
}))

const sockets = defineChapter(z.object({ bytesPerSocket: z.number() }), ({ bytesPerSocket }) => ({
  title: 'Idle sockets',
  text: `Each takes ${format(bytesPerSocket)} bytes of memory. **With forced garbage collection.**`,
}))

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
  exhaust,
  scale,
  sockets,
}
