/** What the performance page says about the benchmark `jobs`. */
import { upperFirst } from 'es-toolkit'
import { z } from 'zod'
import { count, defineChapter, format, formatMeasured, formatTime, type Write } from './chapter.ts'

const sample = z.object({ job: z.string(), size: count, unit: z.string(), ms: count })
const result = z.object({
  job: z.string(),
  measure: z.string(),
  floor: z.string(),
  toFloor: count,
  growth: count,
  targets: z.object({ toFloor: count, growth: count }),
})

const formatRatio = (ratio: number, target: number): string =>
  ratio > target ? `**${ratio}**` : formatMeasured(ratio)

export const jobs: Write = defineChapter(
  // In a smaller run, the start of a process outweighs the work.
  z.object({ percent: z.literal(100), samples: z.array(sample), results: z.array(result).min(1) }),
  ({ results, samples }) => ({
    title: "Users' jobs",
    text: `Each job ran once at its [usual size](../internals/checks.md#users-jobs), and once at ten times that, which the table shows. Its floor is a plainer way to do the same work, or similar work.
Growth is the time as a multiple of that at the usual size, with a target of at most ${results[0]?.targets.growth}. A bold ratio is above its target.`,
    comparison: {
      heads: ['Job', 'Size', 'What counts', 'Time', 'Floor', 'To the floor', 'Target', 'Growth'],
      rows: results.map(({ floor, growth, job, measure, targets, toFloor }) => {
        const large = samples.findLast((run) => run.job === job)
        if (large === undefined) throw new Error(`jobs lacks the runs of ${job}`)
        return [
          `\`${job}\``,
          `${format(large.size)} ${large.unit}`,
          upperFirst(measure),
          formatTime(large.ms),
          upperFirst(floor),
          formatRatio(toFloor, targets.toFloor),
          format(targets.toFloor),
          formatRatio(growth, targets.growth),
        ]
      }),
    },
  }),
)
