/**
 * Searches the log files of the processes that share a folder.
 *
 * Each process has a subfolder of rolling files. A search reads them backwards and skips lines torn by a
 * crash. It reads and returns a limited number of bytes, and yields to the event loop while it parses.
 *
 * Source: docs/internals/spec.md LOG7.
 */
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import { z } from 'zod'
import { filesIn } from './rolling-file.ts'

/** The most uncompressed bytes that one search reads per process. */
const scannedBytesMax = 256 * 1024 * 1024
/** The most bytes of matching lines that one search returns per process. */
const foundBytesMax = 1024 * 1024
const linesPerTurn = 200
const levels = ['debug', 'info', 'warn', 'error'] as const
export const tracesMax = 32

export const logFilter = z.object({
  /** Epoch milliseconds: since ≤ time < until. */
  since: z.number().optional(),
  until: z.number().optional(),
  /** The lowest level. */
  level: z.enum(levels).optional(),
  role: z.string().optional(),
  /** Occurs anywhere in the line. */
  text: z.string().optional(),
  /** The line's `request` or `trace` is one of these. */
  ids: z
    .array(z.string())
    .max(tracesMax + 1)
    .optional(),
  limit: z.int().min(1).max(1_000),
})
export type LogFilter = z.infer<typeof logFilter>

const writtenLine = z.looseObject({
  time: z.iso.datetime(),
  level: z.enum(levels),
  role: z.string(),
  event: z.string(),
})

/** The matches of each process, oldest first. */
export const foundLogs = z.array(
  z.object({ process: z.string(), lines: z.array(writtenLine), isTruncated: z.boolean() }),
)
export type FoundLogs = z.infer<typeof foundLogs>
type Line = z.infer<typeof writtenLine>

/** Finds the newest `limit` matches of each process. A missing folder has none. */
export async function searchFolder(folder: string, filter: LogFilter): Promise<FoundLogs> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(unlessGone)
  const found: FoundLogs = []
  for (const entry of entries ?? [])
    if (entry.isDirectory())
      found.push({ process: entry.name, ...(await searchProcess(join(folder, entry.name), filter)) })
  return found
}

/** A file may be rotated away, or half compressed, while a search reads it. */
function unlessGone(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'ENOENT' || error.code?.startsWith('Z_')) return undefined
  throw error
}

async function searchProcess(folder: string, filter: LogFilter) {
  const lines: Line[] = []
  const result = (isTruncated: boolean) => ({ lines: lines.reverse(), isTruncated })
  let scannedBytes = 0
  let foundBytes = 0
  for (const path of (await filesIn(folder)).reverse()) {
    if (scannedBytes >= scannedBytesMax) return result(true)
    const bytes = await contentOf(path, filter.since ?? 0).catch(unlessGone)
    if (bytes === undefined) continue
    scannedBytes += bytes.length
    for await (const { length, line } of matchesIn(bytes, filter)) {
      foundBytes += length
      if (lines.length === filter.limit || foundBytes > foundBytesMax) return result(true)
      lines.push(line)
    }
  }
  return result(false)
}

/** File times are coarser than the times of lines. */
const fileTimeErrorMs = 2_000

async function contentOf(path: string, sinceMs: number): Promise<Buffer | undefined> {
  if ((await stat(path)).mtimeMs + fileTimeErrorMs < sinceMs) return undefined
  const bytes = await readFile(path)
  return path.endsWith('.gz') ? await promisify(gunzip)(bytes, { maxOutputLength: scannedBytesMax }) : bytes
}

const escaped = (text: string): string => JSON.stringify(text).slice(1, -1)

/** Newest first. */
async function* matchesIn(bytes: Buffer, filter: LogFilter) {
  const { ids = [''], level = 'debug', role = '', text = '' } = filter
  // Substring checks rule out most files and lines without parsing them.
  const levelTexts = levels.slice(levels.indexOf(level)).map((one) => `"level":"${one}"`)
  const needles = [ids.map(escaped), [escaped(text)], [escaped(role)], levelTexts]
  const mayMatch = (part: Buffer | string): boolean =>
    needles.every((any) => any.some((needle) => part.includes(needle)))
  if (!mayMatch(bytes)) return
  for (let end = bytes.length, count = 1; end > 0; count++) {
    const start = bytes.lastIndexOf(0x0a, end - 1) + 1
    const raw = bytes.toString('utf8', start, end)
    end = start - 1
    const line = mayMatch(raw) ? lineOf(raw) : undefined
    if (line !== undefined && matches(line, filter)) yield { line, length: raw.length }
    if (count % linesPerTurn === 0) await nextTurn()
  }
}

function lineOf(raw: string): Line | undefined {
  // The first line after a crash is appended to whatever the crash left of the last one.
  for (const text of [raw, raw.slice(raw.lastIndexOf('{"level":'))]) {
    const line = writtenLine.safeParse(jsonOf(text)).data
    if (line !== undefined) return line
  }
  return undefined
}

/** `undefined` if the text is not JSON. */
export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function matches(line: Line, { ids, level = 'debug', role, since = 0, until }: LogFilter): boolean {
  const atMs = Date.parse(line.time)
  return (
    atMs >= since &&
    (until === undefined || atMs < until) &&
    levels.indexOf(line.level) >= levels.indexOf(level) &&
    (role === undefined || line.role === role) &&
    (ids === undefined || ids.some((id) => id === line['request'] || id === line['trace']))
  )
}
