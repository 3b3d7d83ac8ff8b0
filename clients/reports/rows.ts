/**
 * Reads the pages of an export and encodes them in batches.
 *
 * Batches have a fixed number of rows, so the bytes depend neither on page sizes nor on where a run resumed.
 * At most one batch and two pages are in memory.
 */
import { z } from 'zod'
import { exportTables, type TableName, type TableRecord } from '../../protocol/operating/export-tables.ts'
import { type ExportBody, exportBody } from '../../protocol/operating/reports.ts'
import {
  type Column,
  type Period,
  type Report,
  ReportError,
  type ReportFormat,
  type Row,
  type Terms,
} from './report.ts'
import { type Join, joinedColumns, joiner } from './source.ts'

/** A period counts as over this long after its end. The clocks in a cluster differ by less. */
export const settleMs = 60_000

/** A period so far must show what has just happened, so it does not wait for the clocks. */
export const isOver = ({ isSoFar, toMs }: Period, nowMs: number): boolean =>
  nowMs >= toMs + (isSoFar ? 0 : settleMs)

/** Everything that determines the bytes of a file. */
export interface Job {
  readonly report: Report
  readonly format: ReportFormat
  readonly period: Period
  readonly terms: Terms
  readonly joins: readonly Join[]
}

export type ReadPage = (
  table: TableName,
  query: { readonly from: number; readonly to: number; readonly after?: string },
) => Promise<ExportBody>

/** A mark is the start of a batch, from which a run can resume. */
export const markSchema = z.object({
  /** The batch's first row comes `skip` rows after this cursor. */
  cursor: z.string().optional(),
  skip: z.int(),
  /** The numbers of rows, bytes and notes before the batch. */
  rows: z.int(),
  offset: z.int(),
  notes: z.int(),
})
export type Mark = z.infer<typeof markSchema>

export const firstMark: Mark = { skip: 0, rows: 0, offset: 0, notes: 0 }

interface Chunk {
  readonly start: Mark
  readonly bytes: Uint8Array
  /** The number of rows in the file up to the end of this chunk. */
  readonly rows: number
}

export const columnsOfJob = ({ format, joins, report }: Job): readonly Column[] => [
  ...report.columns,
  ...((format.isForStatements && report.printed?.columns) || []),
  ...joins.flatMap(joinedColumns),
]

/**
 * Yields a file's bytes from a mark on. `notes` holds the notes before the mark, and new ones are appended to
 * it.
 */
export async function* chunksOf(
  job: Job,
  read: ReadPage,
  from = firstMark,
  notes: string[] = [],
): AsyncGenerator<Chunk, void> {
  const { format, period, report, terms } = job
  const { batchRows = 1_000, rowsMax } = format
  const columns = columnsOfJob(job)
  let start = from
  let batch: Row[] = []
  const encode = async (isLast: boolean): Promise<Chunk> => {
    const { bytes, note } = await format.encode({
      report,
      period,
      terms,
      columns,
      rows: batch,
      offset: start.offset,
      notes,
      isLast,
    })
    if (note !== undefined) notes.push(note)
    return { start, bytes, rows: start.rows + batch.length }
  }
  let { skip } = from
  for await (const { cursor, rows } of pagesOf(job, read, from.cursor)) {
    for (let at = skip; at < rows.length; at++) {
      if (batch.length === rowsMax)
        throw new ReportError(
          'too_large',
          `${format.name} holds at most ${rowsMax} rows: choose a shorter period, one --party, or csv`,
        )
      if (batch.push(rows[at] as Row) < batchRows || rowsMax !== undefined) continue
      const chunk = await encode(false)
      batch = []
      start = {
        cursor,
        skip: at + 1,
        rows: chunk.rows,
        offset: start.offset + chunk.bytes.length,
        notes: notes.length,
      }
      yield chunk
    }
    skip = Math.max(0, skip - rows.length)
  }
  yield await encode(true)
}

/** Rows are checked in `recordsOf`, which is many times faster than a schema. */
const pageSchema = z.object({
  ...exportBody.shape,
  head: exportBody.shape.head.loose(),
  rows: z.custom(Array.isArray),
})

const badData = (what: string): ReportError =>
  new ReportError('bad_data', `the server sent ${what}: check --url, and use the same version as the server`)

async function* pagesOf(
  { format, joins, period, report, terms }: Job,
  read: ReadPage,
  first: string | undefined,
) {
  const joiners = joins.map((join) => joiner(join, report, period.timeZone))
  const ask = (after: string | undefined): Promise<ExportBody> => {
    const page = read(report.table, {
      from: period.fromMs,
      to: period.toMs,
      ...(after !== undefined && { after }),
    })
    // The page is read ahead, so it may reject before it is awaited. This prevents an unhandled rejection.
    page.catch(() => undefined)
    return page
  }
  for (let cursor = first, coming = ask(first); ;) {
    const page = await coming
    if (!pageSchema.safeParse(page).success || (page.next ?? null) === cursor)
      throw badData('a malformed page')
    if (!isOver(period, page.serverTime))
      throw new ReportError(
        'not_over',
        `the period is not over yet according to the server's clock (${new Date(page.serverTime).toISOString()})`,
      )
    if (page.next !== undefined) coming = ask(page.next)
    const rows = recordsOf(report.table, page)
      .map((record) => {
        const row = report.rowOf(record, terms)
        return row && format.isForStatements && report.printed
          ? [...row, ...report.printed.cellsOf(record)]
          : row
      })
      .filter((row) => row !== undefined)
    yield {
      cursor,
      rows: joiners.length === 0 ? rows : rows.map((row) => row.concat(...joiners.map((join) => join(row)))),
    }
    if (page.next === undefined) return
    cursor = page.next
  }
}

function recordsOf(table: TableName, page: ExportBody): readonly TableRecord<TableName>[] {
  const fields = Object.entries<string>(exportTables[table]).map(([name, type]) => ({
    name,
    at: page.columns.indexOf(name),
    isText: type.startsWith('string'),
    isOptional: type.endsWith('?'),
  }))
  return page.rows.map((row) => {
    const record: Record<string, unknown> = {}
    for (const { at, isOptional, isText, name } of fields) {
      const value = row?.[at]
      const isValid = isText ? typeof value === 'string' : Number.isSafeInteger(value)
      // During an upgrade, a server or a state node may lack a column that this release added.
      if (!isValid && !(isOptional && value == null)) throw badData(`a row without a valid ${name}`)
      record[name] = value ?? undefined
    }
    return record as TableRecord<TableName>
  })
}
