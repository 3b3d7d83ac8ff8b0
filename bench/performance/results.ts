/**
 * Reads result files, whose lines are the `--json` output of benchmarks. Only the latest run of each
 * command on each version of Node is used. A line with `notRun` gives the reason why a benchmark has no result.
 */
import { uniqBy } from 'es-toolkit'
import { z } from 'zod'
import type { Origin } from '../report.ts'

/** Whether a run met its benchmark's goals, and those that it missed. */
interface Verdict {
  readonly passed?: boolean | undefined
  readonly missed?: readonly string[] | undefined
}

const origin: z.ZodType<Origin & Verdict> = z.looseObject({
  bench: z.string(),
  command: z.string(),
  measuredAt: z.iso.datetime(),
  revision: z.string(),
  nodeVersion: z.string(),
  cpuCount: z.int().positive(),
  cpuModel: z.string(),
  memoryBytes: z.int().positive(),
  passed: z.boolean().optional(),
  missed: z.array(z.string()).optional(),
})

const absence = z.object({ bench: z.string(), notRun: z.string().min(1) })

/** A benchmark's figures, with their origin. */
export interface Result extends Origin, Verdict {
  /** File and line, for error messages. */
  readonly where: string
  /** Whether the machine had other work, which the file's name says. */
  readonly wasBusy: boolean
}

export interface Results {
  /** The latest first. */
  readonly runs: readonly Result[]
  /** Reasons, by benchmark. */
  readonly notRun: ReadonlyMap<string, string>
}

export interface ResultFile {
  readonly name: string
  readonly text: string
}

/** Throws, naming the file, if a line is invalid. */
export function readResults(files: readonly ResultFile[]): Results {
  const runs: Result[] = []
  const notRun = new Map<string, string>()
  for (const { name, text } of files)
    for (const [at, line] of text.split('\n').entries()) {
      if (line.trim() === '') continue
      const where = `${name}:${at + 1}`
      const value = parse(line, where)
      const absent = absence.safeParse(value)
      if (absent.success) notRun.set(absent.data.bench, absent.data.notRun)
      else runs.push({ ...checked(origin, value, where), where, wasBusy: name.endsWith('.busy.jsonl') })
    }

  runs.sort((one, other) => other.measuredAt.localeCompare(one.measuredAt))
  return { runs: uniqBy(runs, (run) => [run.bench, run.command, run.nodeVersion].join()), notRun }
}

function parse(line: string, where: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    throw new Error(`${where} is no line of JSON`)
  }
}

/** Validates a value, or throws an error that names the invalid fields. */
export function checked<Value>(schema: z.ZodType<Value>, value: unknown, where: string): Value {
  const { success, data, error } = schema.safeParse(value)
  if (success) return data
  const faults = error.issues.map(({ path, message }) => `${path.join('.') || 'it'}: ${message}`)
  throw new Error(`${where} is no result of this version: ${faults.slice(0, 3).join('; ')}`)
}
