/** The options with which both import commands correct a file without changing it. */
import type { Command } from 'commander'
import { addFixes, type Fixes, type RowFix, skipRows } from '../spreadsheets/tables/fixes.ts'
import type { Notice, Table } from '../spreadsheets/tables/table.ts'
import { collect } from './buyer.ts'
import { usageFailure } from './failure.ts'
import { type Io, note } from './io.ts'
import { plain } from './text.ts'

export interface FixOptions {
  readonly skipRows?: string
  readonly skipInvalid?: true
  readonly cell?: readonly string[]
}

export const withFixOptions = (command: Command): Command =>
  command
    .option('--skip-rows <rows>', 'leave out these rows, such as 7,20-25')
    .option('--skip-invalid', 'leave out the rows that have errors, and import the rest')
    .option('--cell <cell=text>', 'correct a cell, such as C7=25; repeatable', collect)

export function readFixes({ columns, rows }: Table, options: FixOptions): Fixes {
  const numbers = rows.map(({ number }) => number)
  const cells = (options.cell ?? []).map((given): [number, RowFix] => {
    const [, name = '', row, text = ''] = /^([a-z]+)(\d+)=(.*)$/is.exec(given) ?? []
    const column = columns.find(({ letter }) => letter === name.toUpperCase())
    if (column === undefined || !numbers.includes(Number(row)))
      throw usageFailure(`invalid value for --cell: ${given} (name a cell of the table, as in C7=25)`)
    return [Number(row), { cells: { [column.letter]: text } }]
  })
  const skipped = (options.skipRows?.split(',') ?? []).flatMap((range) => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range.trim()) ?? []
    const found = numbers.filter((number) => number >= Number(first) && number <= Number(last))
    if (found.length === 0)
      throw usageFailure(`invalid value for --skip-rows: ${range} (name rows of the table, as in 7,20-25)`)
    return found
  })
  return skipRows(addFixes(new Map(), cells), skipped)
}

/** Prints the errors that concern one row as skipped, and returns the others. */
export function skipInvalid<Fault extends Notice<string>>(io: Io, errors: readonly Fault[]): Fault[] {
  for (const { message, row } of errors) if (row !== undefined) note(io, `skipped ${plain(message)}`)
  return errors.filter(({ row }) => row === undefined)
}
