/** Prints a table as CSV, or saves it as CSV or a workbook, for the commands that export one. */
import { type Command, Option } from 'commander'
import { type OutputSheet, writeCsv, writeWorkbook } from '../spreadsheets/tables/write.ts'
import { usageFailure } from './failure.ts'
import { type Io, inert } from './io.ts'
import { saveFile } from './save-file.ts'

export interface TableOutputOptions {
  readonly bom?: true
  readonly out?: string
}

function checkFileName(file: string): string {
  if (/\.(csv|xlsx)$/i.test(file)) return file
  throw usageFailure(`--out takes a file name that ends in .xlsx or .csv, not ${file}`)
}

export const withTableOutput = (command: Command): Command =>
  command
    .addOption(
      new Option('--out <file>', 'save to a workbook (.xlsx) or a .csv file instead of printing')
        .argParser(checkFileName)
        .conflicts('json'),
    )
    .addOption(
      new Option('--bom', 'start CSV with a byte-order mark, which Excel needs for accents').conflicts(
        'json',
      ),
    )

export async function outputTable(
  sheet: OutputSheet,
  { bom, out: output }: TableOutputOptions,
  io: Io,
): Promise<void> {
  if (output === undefined) {
    io.stdout.write((bom ? '\uFEFF' : '') + inert(writeCsv(sheet, { lineEnd: '\n' })))
    return
  }
  const content = /\.xlsx$/i.test(output)
    ? await writeWorkbook([sheet])
    : writeCsv(sheet, { hasByteOrderMark: bom })
  saveFile(output, content)
}
