/** Reports what the table reader finds in a file, in the terms of the command line. */
import { type Notice, quote, type Table, TableError } from '../spreadsheets/tables/table.ts'
import { usageFailure } from './failure.ts'
import { type Io, note } from './io.ts'
import { plain } from './text.ts'
import { askYesOrNo } from './unknown-columns.ts'

const linesShown = 5

/** Turns a `TableError` into a usage failure that names the file. */
export async function explainTableErrors<T>(file: string, read: () => T | Promise<T>): Promise<T> {
  try {
    return await read()
  } catch (error) {
    if (!(error instanceof TableError)) throw error
    throw usageFailure(`${file}: ${error.message}${error.code === 'encoding' ? ' (--encoding NAME)' : ''}`)
  }
}

/**
 * A few accents do not determine a character set, so a person must confirm a guess before its text is stored.
 * A dry run stores nothing, and only says that the import will need this.
 */
export async function confirmEncoding(
  io: Io,
  file: string,
  { accented = [], guessedEncoding }: Table,
  { dryRun, json }: { readonly dryRun?: true; readonly json?: true },
): Promise<void> {
  if (guessedEncoding === undefined) return
  const option = `--encoding ${guessedEncoding}`
  if (dryRun)
    return note(io, `${file}: the character set is a guess, so a script must confirm it with ${option}`)

  const words = plain(accented.map(quote).join(', '))
  const cause = `${file} is not in Unicode, so its character set is a guess. As ${guessedEncoding}, it has ${words}.`
  if (!json && (await askYesOrNo(io, `${cause} Is that right?`))) return

  const ifWrong =
    'name another set, such as windows-1252 or macintosh, or save the file as "CSV UTF-8" or .xlsx'
  throw usageFailure(`nothing was imported: ${cause} If that is right, add ${option}. If not, ${ifWrong}`)
}

/** Prints the first few notices of each kind, and counts the others. */
export function printNotices(
  io: Io,
  file: string,
  notices: readonly Notice<string>[],
  shown = linesShown,
): void {
  const counts = new Map<string, number>()
  for (const { code, message } of notices) {
    const count = (counts.get(code) ?? 0) + 1
    counts.set(code, count)
    if (count <= shown) note(io, `${file}: ${plain(message)}`)
  }
  for (const [code, count] of counts)
    if (count > shown) note(io, `${file}: ${count - shown} more like these (${code.replaceAll('_', ' ')})`)
}

const optionHints: Readonly<Record<string, string>> = {
  encoding_guessed: '--encoding NAME',
  sheet_skipped: 'choose one with --sheet',
}

export const mentionOption = (notice: Notice<string>): Notice<string> =>
  notice.code in optionHints
    ? { ...notice, message: `${notice.message} (${optionHints[notice.code]})` }
    : notice
