/**
 * The shape of a bench and of its report.
 *
 * A report is plain data: figures, and the parameters for which they hold. The computer is added here. Figures are
 * medians of rounds after a warm-up where a bench can afford them.
 *
 * Invariant: the name of every figure says its unit.
 */
import { spawnSync } from 'node:child_process'
import { cpus, totalmem } from 'node:os'

export interface BenchOptions {
  /** How many bids, where a bench lets one choose. */
  readonly bids?: number
  /** How many auctions, likewise. */
  readonly auctions?: number
  /** For how long, likewise. */
  readonly seconds?: number
  /** How many times, where medians are taken. */
  readonly rounds?: number
  /** What else is measured beside the house, by name. */
  readonly peers?: readonly string[]
  /** Only this after-sale bus. */
  readonly bus?: 'direct' | 'amqp'
  /** Later runs are compared with this one. */
  readonly record?: boolean
  /** A folder that keeps seeded data for the next run. */
  readonly keep?: string
  /** Another checkout to compare with. */
  readonly against?: string
}

export interface Bench {
  readonly name: string
  /** One line. */
  readonly description: string
  /** What it can measure beside the house, by name. */
  readonly peers?: readonly string[]
  /** Measures. Throws when the bench itself went wrong, so that no figure is wrong in silence. */
  run(options: BenchOptions): Report | Promise<Report>
}

export type Report = object & {
  /** `false`: measured, and not as it must be. */
  readonly passed?: boolean
  /** Figures over time; printed as a table. */
  readonly samples?: readonly object[]
}

/** The middle value; of an even number the mean of the two in the middle. 0 of none. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  const upper = sorted[middle] ?? 0
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? 0) + upper) / 2
}

/** How long things took, in ms. */
export interface Spread {
  readonly p50Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
  readonly maxMs: number
}

/** Sorts `ms`. All 0 of none. */
export function spreadOf(ms: number[]): Spread {
  ms.sort((a, b) => a - b)
  const at = (share: number): number =>
    Math.round((ms[Math.min(ms.length - 1, Math.floor(ms.length * share))] ?? 0) * 100) / 100
  return { p50Ms: at(0.5), p99Ms: at(0.99), p999Ms: at(0.999), maxMs: at(1) }
}

/** Where figures come from. */
export interface Origin {
  readonly bench: string
  /** What was typed. */
  readonly command: string
  /** ISO 8601. */
  readonly measuredAt: string
  /** Of the sources; `unknown` outside of a checkout. */
  readonly revision: string
  readonly nodeVersion: string
  readonly cpuCount: number
  readonly cpuModel: string
  readonly memoryBytes: number
}

/** One line of JSON. `args`: of the command line of this script. */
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

/** The same for people. */
export function asText(bench: Bench, { samples, ...report }: Report): string {
  const { nodeVersion, cpuCount, cpuModel } = machine()
  const title = `${bench.name}: ${bench.description}\nnode ${nodeVersion}, ${cpuCount} × ${cpuModel}`
  const table = samples === undefined ? '' : `${asTable(samples)}\n`
  return `${title}\n${table}${JSON.stringify(report, null, 2)}`
}

/** A line a sample; columns of bytes in MiB. */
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
