/**
 * Reads result files, whose lines are the `--json` output of benchmarks. Only the latest run of each
 * command on each version of Node is used.
 */
import { z } from 'zod'
import type { Origin } from '../report.ts'

const origin: z.ZodType<Origin> = z.looseObject({
  bench: z.string(),
  command: z.string(),
  measuredAt: z.iso.datetime(),
  revision: z.string(),
  nodeVersion: z.string(),
  cpuCount: z.int().positive(),
  cpuModel: z.string(),
  memoryBytes: z.int().positive(),
})

/** A benchmark's figures, with their origin. */
export interface Result extends Origin {
  /** File and line, for error messages. */
  readonly where: string
}

export interface ResultFile {
  readonly name: string
  readonly text: string
}

/** Returns the results, the latest first. Throws, naming the file, if a line is invalid. */
export function readResults(files: readonly ResultFile[]): readonly Result[] {
  const latest = new Map<string, Result>()
  for (const { name, text } of files)
    for (const [at, line] of text.split('\n').entries()) {
      if (line.trim() === '') continue
      const result = parse(line, `${name}:${at + 1}`)
      const key = [result.bench, result.command, result.nodeVersion].join()
      const before = latest.get(key)
      if (before === undefined || before.measuredAt < result.measuredAt) latest.set(key, result)
    }
  return [...latest.values()].sort((one, other) => other.measuredAt.localeCompare(one.measuredAt))
}

function parse(line: string, where: string): Result {
  let value: unknown
  try {
    value = JSON.parse(line)
  } catch {
    throw new Error(`${where} is no line of JSON`)
  }
  return { ...checked(origin, value, where), where }
}

/** Validates a value, or throws an error that names the invalid fields. */
export function checked<Value>(schema: z.ZodType<Value>, value: unknown, where: string): Value {
  const { success, data, error } = schema.safeParse(value)
  if (success) return data
  const faults = error.issues.map(({ path, message }) => `${path.join('.') || 'it'}: ${message}`)
  throw new Error(`${where} is no result of this version: ${faults.slice(0, 3).join('; ')}`)
}
