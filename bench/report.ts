/**
 * The interface of a benchmark, and the formatting of its report.
 *
 * A report is plain data: figures, each with its unit in its name, and the parameters used. This file adds
 * the machine's details. Where a benchmark has the time, its figures are medians of rounds after a warm-up.
 */
import { spawnSync } from 'node:child_process'
import { cpus, totalmem } from 'node:os'

/** The fewest rounds of a comparison with other software. */
export const peerRoundsMin = 3

export interface BenchOptions {
  /** The number of bids, for benchmarks that accept it. */
  readonly bids?: number
  /** The number of auctions, for benchmarks that accept it. */
  readonly auctions?: number
  /** The release, or the folder of a built checkout, with which the current build is compared. */
  readonly baseline?: string
  /** The size of the room. */
  readonly guests?: number
  readonly lots?: number
  /** The finished sales in the room's house. */
  readonly pastSales?: number
  /** A folder for CPU profiles. */
  readonly profile?: string
  /** The duration, for benchmarks that accept it. */
  readonly seconds?: number
  /** The number of rounds, for benchmarks that report medians. */
  readonly rounds?: number
  /** The names of the other systems to compare with. */
  readonly peers?: readonly string[]
  /** Only the crowds whose names match this regular expression. */
  readonly crowds?: string
  /** Whether the crowds meet a single server instead of a cluster. */
  readonly single?: boolean
  /** Only this after-sale bus. */
  readonly bus?: 'direct' | 'amqp'
  /** A folder that keeps seeded data for the next run. */
  readonly keep?: string
  /** Only the jobs with these names. */
  readonly jobs?: readonly string[]
  /** The size of the jobs, as a share of their full size. */
  readonly percent?: number
  /** The seed of the jobs' inputs. */
  readonly seed?: number
}

export interface Bench {
  readonly name: string
  /** One line. */
  readonly description: string
  /** The names of the other systems that it can compare with. */
  readonly peers?: readonly string[]
  /** Runs the benchmark. Throws if the measurement itself failed, rather than reporting a wrong figure. */
  run(options: BenchOptions): Report | Promise<Report>
}

export type Report = object & {
  /** False if the measurement worked but found a failure or a regression. */
  readonly passed?: boolean
  /** Figures over time; printed as a table. */
  readonly samples?: readonly object[]
}

/** Returns the median, or 0 for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  const upper = sorted[middle] ?? 0
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? 0) + upper) / 2
}

/** Latency percentiles, in ms. */
export interface Spread {
  readonly p50Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
  readonly maxMs: number
}

/** Computes percentiles, sorting `ms` in place. All are 0 for an empty list. */
export function spreadOf(ms: number[]): Spread {
  ms.sort((a, b) => a - b)
  const at = (share: number): number =>
    Math.round((ms[Math.min(ms.length - 1, Math.floor(ms.length * share))] ?? 0) * 100) / 100
  return { p50Ms: at(0.5), p99Ms: at(0.99), p999Ms: at(0.999), maxMs: at(1) }
}

/** Where figures come from. */
export interface Origin {
  readonly bench: string
  /** The command that was run. */
  readonly command: string
  /** ISO 8601. */
  readonly measuredAt: string
  /** The git revision, or `unknown` outside a checkout. */
  readonly revision: string
  readonly nodeVersion: string
  readonly cpuCount: number
  readonly cpuModel: string
  readonly memoryBytes: number
}

/** Formats a report as one line of JSON. `args` are the script's command-line arguments. */
export function asJson(
  { name }: Pick<Bench, 'name'>,
  report: Report,
  args: readonly string[],
  script = 'bench',
): string {
  const { stdout } = spawnSync('git', ['describe', '--always', '--dirty'], { encoding: 'utf8' })
  const origin: Origin = {
    bench: name,
    command: [`npm run --silent ${script} --`, ...args].join(' '),
    measuredAt: new Date().toISOString(),
    revision: stdout?.trim() || 'unknown',
    ...machine(),
  }
  return JSON.stringify({ ...origin, ...report })
}

/** Formats a report as readable text. */
export function asText(bench: Bench, { samples, ...report }: Report): string {
  const { nodeVersion, cpuCount, cpuModel } = machine()
  const title = `${bench.name}: ${bench.description}\nnode ${nodeVersion}, ${cpuCount} × ${cpuModel}`
  const table = samples === undefined ? '' : `${asTable(samples)}\n`
  return `${title}\n${table}${JSON.stringify(report, null, 2)}`
}

/** Formats one line per sample, with byte columns in MiB. */
function asTable(samples: readonly object[]): string {
  const isBytes = (name: string): boolean => name.endsWith('Bytes')
  const names = Object.keys(samples[0] ?? {})
  const heads = names.map((name) => (isBytes(name) ? `${name.slice(0, -'Bytes'.length)} MiB` : name))
  const rows = samples.map((sample) =>
    Object.entries(sample).map(([name, value]) =>
      isBytes(name) ? (value / 2 ** 20).toFixed(1) : (value ?? 'none').toLocaleString('en'),
    ),
  )
  const widths = heads.map((head, at) => Math.max(head.length, ...rows.map((row) => row[at].length)))
  return [heads, ...rows]
    .map((row) => row.map((cell, at) => cell.padStart(widths[at] as number)).join('  '))
    .join('\n')
}

function machine(): Pick<Origin, 'nodeVersion' | 'cpuCount' | 'cpuModel' | 'memoryBytes'> {
  const all = cpus()
  return {
    nodeVersion: process.version,
    cpuCount: all.length,
    cpuModel: all[0]?.model ?? 'unknown',
    memoryBytes: totalmem(),
  }
}
