/** Reports what the table reader finds in a file, in the terms of the command line. */
import { type Notice, TableError } from '../spreadsheets/tables/table.ts'
import { usageFailure } from './failure.ts'
import { type Io, note } from './io.ts'
import { plain } from './text.ts'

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
