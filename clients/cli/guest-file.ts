/** Reads the file of `martillo people import`, with the user's choices of columns and corrections. */
import { headingKey } from '../spreadsheets/catalogue/headings.ts'
import { applyFixes } from '../spreadsheets/tables/fixes.ts'
import { type GuestColumn, guestFields, mapGuestColumns } from '../spreadsheets/tables/guest-columns.ts'
import { type GuestRow, readGuests, readGuestTable } from '../spreadsheets/tables/guest-list.ts'
import type { FileOptions } from '../spreadsheets/tables/read-table.ts'
import { tableBytesMax } from '../spreadsheets/tables/table.ts'
import { splitChoice, tabulateColumns } from './column-table.ts'
import { usageFailure } from './failure.ts'
import { type Io, note } from './io.ts'
import { type FixOptions, readFixes, skipInvalid } from './row-fixes.ts'
import { confirmEncoding, explainTableErrors, mentionOption, printNotices } from './table-file.ts'
import { readBytes } from './text-file.ts'

export interface GuestFileOptions extends FileOptions, FixOptions {
  readonly column?: readonly string[]
  readonly dryRun?: true
  readonly json?: true
}

/** Faults or notices of one kind that are printed before the rest are only counted. */
const linesShown = 50

function choose(columns: readonly GuestColumn[], text: string): readonly GuestColumn[] {
  const [chosen, name] = splitChoice(columns, text)
  const field = guestFields.find((one) => headingKey(one) === headingKey(name))
  if (field === undefined && headingKey(name) !== 'skip')
    throw usageFailure(`--column: "${name}" is not a field (${guestFields.join(', ')}, skip)`)
  return columns.map((column) => (column === chosen ? { ...column, field, rank: -1 } : column))
}

export async function readGuestFile(
  file: string,
  options: GuestFileOptions,
  io: Io,
): Promise<readonly GuestRow[]> {
  const { column = [], encoding, sheet } = options
  const list = await explainTableErrors(file, async () => {
    const table = await readGuestTable(readBytes(file, tableBytesMax), { encoding, sheet })
    await confirmEncoding(io, file, table, options)
    const columns = column.reduce(choose, mapGuestColumns(table))
    note(
      io,
      `${tabulateColumns(columns, ({ field = 'left out' }) => field)}\nTo change this, add --column "COLUMN=FIELD".`,
    )
    return readGuests(applyFixes(table, readFixes(table, options)), columns)
  })
  const faults = options.skipInvalid ? skipInvalid(io, list.faults) : list.faults
  printNotices(io, file, [...list.notices, ...faults].map(mentionOption), linesShown)
  if (faults.length === 0) return list.guests
  const rows = faults.length === 1 ? 'this row' : `these ${faults.length} rows`
  throw usageFailure(`${file}: nothing was imported: correct ${rows} (see --cell and --skip-invalid)`)
}
