/**
 * The interface of a source: outside data that reports join.
 *
 * A source only parses its document. Fetching, limits, the circuit breaker and the cache are in
 * source-cache.ts. Every joined value names the snapshot that it came from, and its place in that snapshot.
 */
import { z } from 'zod'
import { toWallClockMs } from '../../protocol/values/calendar.ts'
import { firstFault } from '../../protocol/values/fields.ts'
import type { Cell, Column, Report, Row } from './report.ts'

export interface Found {
  /** One for each column of the source. */
  readonly cells: Row
  /** Where the cells are in the document, such as `line=12`. */
  readonly place: string
}

/** Takes a row's values for the source's `keys`. */
export type Lookup = (key: Row) => Found | undefined

export interface Source {
  readonly name: string
  readonly description: string
  /**
   * The report columns to join on. Each key lists alternative names, and the first one that the report has is
   * used.
   */
  readonly keys: readonly (readonly string[])[]
  readonly columns: readonly Column[]
  /** How long a fetched document counts as fresh. */
  readonly refreshMs: number
  /** Throws if the document is malformed. `warn` is told what was skipped or guessed. */
  parse(bytes: Uint8Array, warn: (message: string) => void): Lookup | Promise<Lookup>
}

/** One version of a source's document. */
export const snapshotSchema = z.object({
  /** The address, without credentials and query. */
  origin: z.string(),
  fetchedAt: z.number(),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
})
export type Snapshot = z.infer<typeof snapshotSchema>

/** A source as one file uses it. Without a snapshot its columns are pending. */
export interface Join {
  readonly source: Source
  readonly snapshot?: Snapshot
  readonly lookup?: Lookup
}

/** The indexes of the key columns; `undefined` if the report lacks one. */
export function keyColumns({ keys }: Source, { columns }: Report): readonly number[] | undefined {
  const names = columns.map(({ name }) => name)
  const indexes = keys.map((any) => names.indexOf(any.find((name) => names.includes(name)) ?? ''))
  return indexes.includes(-1) ? undefined : indexes
}

export const joinedColumns = ({ source }: Join): readonly Column[] => [
  ...source.columns,
  { name: `${source.name}_source`, type: 'text' },
]

/** Returns the function that gives a row's cells for `joinedColumns`. */
export function joiner(
  { lookup, snapshot, source }: Join,
  report: Report,
  timeZone?: string,
): (row: Row) => Row {
  const indexes = keyColumns(source, report) ?? []
  // A source with a value for each day is joined on the local day.
  const readKey = (row: Row, at: number): Cell =>
    timeZone !== undefined && report.columns[at]?.type === 'time'
      ? toWallClockMs(Number(row[at]), timeZone)
      : row[at]
  const missing = [...source.columns.map(() => undefined), snapshot === undefined ? 'pending' : undefined]
  return (row) => {
    const found = lookup?.(indexes.map((at) => readKey(row, at)))
    return found === undefined ? missing : [...found.cells, `${snapshot?.sha256.slice(0, 12)}#${found.place}`]
  }
}

/** Text from outside, bounded because it is repeated in every row that joins it. Empty means absent. */
export const sourceText = z
  .string()
  .max(1_000)
  .optional()
  .transform((text) => text || undefined)

/** Throws an error that names the place and the field. */
export function checked<T>(schema: z.ZodType<T>, value: unknown, place: string): T {
  const read = schema.safeParse(value)
  if (read.success) return read.data
  throw new Error(`${place}: ${firstFault(read.error).message}`)
}

/** For sources in JSON. Drops a byte-order mark, and throws if the bytes are not UTF-8. */
export const decodeDocument = (bytes: Uint8Array): string =>
  new TextDecoder('utf-8', { fatal: true }).decode(bytes)
