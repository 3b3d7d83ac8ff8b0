/** The shape of a chapter of the performance page, and how it writes figures. */
import { z } from 'zod'
import { peerRoundsMin, type Spread } from '../report.ts'
import type { Picture } from './picture.ts'
import { checked, type Result } from './results.ts'

export interface Chapter {
  readonly title: string
  readonly text: string
  readonly comparison: {
    readonly heads: readonly string[]
    readonly rows: readonly (readonly string[])[]
    readonly picture?: Picture
  }
}

/** Gets a benchmark's runs, the latest first. Returns the chapter, with the runs that it shows. */
export type Write<Written = Chapter> = (
  results: readonly Result[],
) => Written & { readonly shown: readonly Result[] }

/** For a chapter that sets several runs side by side. `schema` describes the figures that `write` needs. */
export function defineChapterOfRuns<Figures, Written = Chapter>(
  schema: z.ZodType<Figures>,
  write: (runs: readonly Figures[]) => Written,
): Write<Written> {
  return (shown) => ({ ...write(shown.map((result) => checked(schema, result, result.where))), shown })
}

/** For a chapter on a benchmark's latest run. */
export function defineChapter<Figures, Written = Chapter>(
  schema: z.ZodType<Figures>,
  write: (figures: Figures) => Written,
): Write<Written> {
  const writeRuns = defineChapterOfRuns(schema, ([latest]) => write(latest as Figures))
  return (results) => writeRuns(results.slice(0, 1))
}

export const count = z.number().nonnegative()
export const spread: z.ZodType<Spread> = z.object({ p50Ms: count, p99Ms: count, p999Ms: count, maxMs: count })
export const rounds = { rounds: count, seconds: count, leftOut: z.array(z.string()) }

export const distinct = <Value>(values: readonly Value[]): readonly Value[] => [...new Set(values)]
export const format = (value: number | null | undefined): string =>
  value?.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 }) ?? '–'
/** Identical runs differ by a tenth or more, so a rate, a time or a ratio gets two significant digits. */
export const formatMeasured = (value: number | null): string =>
  value?.toLocaleString('en', { maximumSignificantDigits: 2 }) ?? '–'
export const formatTime = (ms: number): string =>
  ms < 1_000 ? `${formatMeasured(ms)} ms` : `${formatMeasured(ms / 1_000)} s`
export const formatMebibytes = (bytes: number): string => `${format(bytes / 2 ** 20)} MiB`

export function formatRounds(run: { rounds: number; seconds: number; leftOut: readonly string[] }): string {
  const source = run.rounds === 1 ? 'from one round' : `medians of ${run.rounds} rounds`
  const sentences = [`Figures are ${source} of ${run.seconds} s.`]
  if (run.rounds < peerRoundsMin) sentences.push('**That is too little for a reliable comparison.**')
  return [...sentences, ...run.leftOut.map((text) => `Left out: ${text}.`)].join(' ')
}

/** A table and a picture with one row or series for each system, and one column or group of bars for each load. */
export function compare<Sample extends { readonly name: string }>(
  samples: readonly Sample[],
  how: {
    readonly title: string
    readonly loadName: string
    readonly load: (sample: Sample) => number
    readonly rate: (sample: Sample) => number
    readonly cell: (sample: Sample) => string
  },
): Chapter['comparison'] {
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
