/**
 * The interfaces of reports and formats.
 *
 * A report maps the records of an export table to rows. A format encodes rows as bytes. Neither knows the
 * other. Both must be pure functions of their input, so that a run can resume and anyone can reproduce a
 * file.
 */
import type { TableName, TableRecord } from '../../protocol/operating/export-tables.ts'

export type Cell = string | number | undefined
export type Row = readonly Cell[]

export interface Column {
  readonly name: string
  /** `time`: epoch milliseconds. `decimal`: exact text with at most four decimals, in units of the row's currency. */
  readonly type: 'text' | 'integer' | 'time' | 'decimal'
}

/** Epoch milliseconds: fromMs ≤ time < toMs. */
export interface Period {
  readonly fromMs: number
  readonly toMs: number
  /** The IANA time zone in which dates are printed. Absent: UTC. */
  readonly timeZone?: string | undefined
  /** The month or day was still running, and `toMs` is the moment at which it was cut. */
  readonly isSoFar?: true | undefined
}

/** Choices that change the content of a file. The manifest records them. */
export interface Terms {
  /** Only this buyer or seller. */
  readonly party?: string | undefined
  readonly commissionBasisPoints?: number | undefined
  /** Who issues an invoice. */
  readonly issuer?: string | undefined
  /** Paths of extra font files, for PDF. */
  readonly fonts?: readonly string[] | undefined
}

export interface Report<Table extends TableName = TableName> {
  readonly name: string
  readonly description: string
  readonly table: Table
  readonly columns: readonly Column[]
  /** The `Terms` that affect this report. */
  readonly terms?: readonly (keyof Terms)[]
  /** Set if it can be printed as one document per party. `party` names a column. */
  readonly statement?: { readonly title: string; readonly party: string }
  /** Set if it can be printed as one list with these columns. A row's other values are printed below it. */
  readonly listing?: { readonly title: string; readonly columns: readonly string[] }
  /** Further columns that only a printed statement has. Data files keep their columns. */
  readonly printed?: { readonly columns: readonly Column[]; cellsOf(record: TableRecord<Table>): Row }
  /** `undefined` leaves the record out. */
  rowOf(record: TableRecord<Table>, terms: Terms): Row | undefined
}

/** Consecutive rows, and where they are in the file. */
export interface Batch {
  readonly report: Report
  readonly period: Period
  readonly terms: Terms
  /** The report's columns, then those of its sources. */
  readonly columns: readonly Column[]
  readonly rows: readonly Row[]
  /** Bytes before this batch. */
  readonly offset: number
  /** The notes of all earlier batches. */
  readonly notes: readonly string[]
  /** The last batch is short, and may be empty. */
  readonly isLast: boolean
}

export interface Encoded {
  readonly bytes: Uint8Array
  /** Data that a later batch needs, such as an entry for the footer. It survives a restart. */
  readonly note?: string
}

export interface ReportFormat {
  readonly name: string
  /** The file name extension, without the dot. */
  readonly extension: string
  /** Rows of each batch but the last. Default 1,000. */
  readonly batchRows?: number
  /** Set if the format needs all rows in one batch. Larger reports are refused. */
  readonly rowsMax?: number
  readonly isForStatements?: true
  /** The notes of its batches are warnings for the user. The manifest records them. */
  readonly notesAreWarnings?: true
  encode(batch: Batch): Encoded | Promise<Encoded>
}

/** A report cannot be written. The message says what to do. */
export class ReportError extends Error {
  readonly code: 'not_over' | 'bad_data' | 'too_large' | 'stopped' | 'busy' | 'damaged' | 'storage'
  constructor(code: ReportError['code'], message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'ReportError'
    this.code = code
  }
}

export const columnsOf = (types: Readonly<Record<string, Column['type']>>): readonly Column[] =>
  Object.entries(types).map(([name, type]) => ({ name, type }))
