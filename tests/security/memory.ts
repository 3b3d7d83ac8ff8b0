/**
 * Measures the memory of a process under test after garbage collection, and its growth.
 *
 * Start the process with `env`, which preloads memory-probe.mjs. `live` memory is heap plus external.
 * `private` memory excludes mapped files and V8's free heap, which varies by tens of MiB with load. Growth is
 * the least-squares slope of the samples, in MiB per minute. Source: proc(5).
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { removeFolder, temporaryFolder, until } from '../support/processes.ts'

const mebi = 1024 * 1024
const probe = new URL('memory-probe.mjs', import.meta.url)

export interface Memory {
  readonly rssMiB: number
  /**
   * Resident memory without mapped files and `freeMiB`. Falls back to `rssMiB` minus `freeMiB` without /proc.
   */
  readonly privateMiB: number
  /** Free space in V8's heap. */
  readonly freeMiB: number
  readonly heapMiB: number
  readonly externalMiB: number
}

export class MemoryProbe {
  readonly folder = temporaryFolder()

  /** The environment for the processes to be measured. */
  get env(): NodeJS.ProcessEnv {
    return {
      NODE_OPTIONS: `--import ${probe.href}`,
      MEMORY_PROBE_FOLDER: this.folder,
      // Make malloc return freed memory to the OS (mallopt(3)), so that fragmentation does not look like a
      // leak.
      MALLOC_ARENA_MAX: '1',
      MALLOC_MMAP_THRESHOLD_: '16384',
      MALLOC_TRIM_THRESHOLD_: '65536',
    }
  }

  /** Forces garbage collection in a process and returns its memory use. Rejects if the process does not respond. */
  async of(pid: number): Promise<Memory> {
    const file = join(this.folder, String(pid))
    await until(`process ${pid} can be asked`, () => existsSync(`${file}.ready`))
    const before = read(file)?.['count'] ?? 0
    process.kill(pid, 'SIGUSR2')
    await until(`process ${pid} says what it holds`, () => (read(file)?.['count'] ?? 0) > before)
    const { rss = 0, heapTotal = 0, heapUsed = 0, external = 0 } = read(file) ?? {}
    const freeMiB = (heapTotal - heapUsed) / mebi
    return {
      rssMiB: rss / mebi,
      privateMiB: (anonymousMiB(pid) ?? rss / mebi) - freeMiB,
      freeMiB,
      heapMiB: heapUsed / mebi,
      externalMiB: external / mebi,
    }
  }

  close(): void {
    removeFolder(this.folder)
  }
}

function read(file: string): Readonly<Record<string, number>> | undefined {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, number>) : undefined
}

function anonymousMiB(pid: number): number | undefined {
  try {
    const [, kibi] = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? []
    return kibi === undefined ? undefined : Number(kibi) / 1024
  } catch {
    return undefined
  }
}

export interface Point {
  readonly atMs: number
  readonly value: number
}

/**
 * Splits the time into parts and returns the lowest point of each. Retained memory shows in all of them, and
 * transient memory does not.
 */
export function lowsOf(points: readonly Point[], parts: number): readonly Point[] {
  const from = points[0]?.atMs ?? 0
  const length = ((points.at(-1)?.atMs ?? 0) - from + 1) / parts
  const lows = new Map<number, Point>()
  for (const point of points) {
    const part = Math.floor((point.atMs - from) / length)
    const low = lows.get(part)
    if (low === undefined || point.value < low.value) lows.set(part, point)
  }
  return [...lows.values()]
}

/** The least-squares slope per minute, or 0 for fewer than two points. */
export function slopePerMinute(points: readonly Point[]): number {
  const mean = (of: (point: Point) => number): number =>
    points.reduce((sum, point) => sum + of(point), 0) / points.length
  const meanMs = mean(({ atMs }) => atMs)
  const meanValue = mean(({ value }) => value)
  let above = 0
  let below = 0
  for (const { atMs, value } of points) {
    above += (atMs - meanMs) * (value - meanValue)
    below += (atMs - meanMs) ** 2
  }
  return below === 0 ? 0 : (above / below) * 60_000
}
