/** Builds a report in memory, for a server to send. Its bytes are those that `runReport` writes without terms or sources. */
import type { NamedPeriod } from './calendar.ts'
import { sha256Of } from './files.ts'
import { people, readNames } from './names.ts'
import { type Report, ReportError, type ReportFormat } from './report.ts'
import { chunksOf, type ReadPage } from './rows.ts'
import { fileNameOf } from './run.ts'
import type { Join } from './source.ts'
import type { House } from './writer.ts'

interface Wanted extends NamedPeriod {
  readonly report: Report
  readonly format: ReportFormat
  readonly bytesMax: number
}

async function joinNames({ period, report }: Wanted, read: ReadPage): Promise<readonly Join[]> {
  const text = await readNames(read, report.table, period)
  if (text === undefined) return []

  const snapshot = { origin: people.name, fetchedAt: period.toMs, sha256: sha256Of(text) }
  return [{ source: people, snapshot, lookup: await people.parse(Buffer.from(text), () => undefined) }]
}

/** Rejects with ReportError, or with the error of a read. */
export async function prepareDownload(
  wanted: Wanted,
  { read, readWithNames }: Required<Pick<House, 'read' | 'readWithNames'>>,
): Promise<{ readonly name: string; readonly bytes: Uint8Array }> {
  const plan = { ...wanted, terms: {}, feeds: [] }
  const joins = await joinNames(wanted, readWithNames)

  const chunks: Uint8Array[] = []
  for await (const { bytes, start } of chunksOf({ ...plan, joins }, read)) {
    if (start.offset + bytes.length > wanted.bytesMax)
      throw new ReportError(
        'too_large',
        'this report is too large to download: choose one day, or use `martillo reports run`',
      )
    chunks.push(bytes)
  }
  return { name: fileNameOf(plan), bytes: Buffer.concat(chunks) }
}
