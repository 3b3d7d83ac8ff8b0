/**
 * Reads CSV for verbs that stop at the first fault.
 * Invariant: a fault names its file and line. Source: RFC 4180.
 */
import { type CsvRecord, csvLines } from '../../core/tables/csv.ts'
import { usageFailure } from '../failure.ts'

export type { CsvRecord }

/** Reads records one by one. Throws a usage failure that names `file` and line where the text is not CSV. */
export function* readCsv(text: string, file: string): Generator<CsvRecord> {
  for (const one of csvLines(text)) {
    if ('fault' in one) throw usageFailure(`${file}:${one.line}: ${one.fault}`)
    yield one
  }
}
