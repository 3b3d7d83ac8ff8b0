/** `martillo sale export` and `martillo sale template`. */

import { writeFileSync } from 'node:fs'
import type { SaleId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/lots.ts'
import { layOutLots, type StaffData } from '../core/catalogue/export-lots.ts'
import { readLotViews, readSaleLots } from '../core/catalogue/sale-lots.ts'
import { makeTemplate } from '../core/catalogue/template.ts'
import { writeCsv, writeWorkbook } from '../core/tables/write.ts'
import { usageFailure } from './failure.ts'
import { type Io, inert, note, printJson } from './io.ts'
import { readWinners } from './sale-people.ts'
import { isDenied, readSale } from './sale-shared.ts'
import { Target, type TargetOptions } from './target.ts'
import { readSaleId } from './values.ts'

interface FileOptions {
  readonly format?: string
  readonly out?: string
}

export interface ExportOptions extends TargetOptions, FileOptions {
  readonly bom?: true
  readonly public?: true
}

export interface TemplateOptions extends FileOptions {
  readonly language: string
}

function chooseFormat({ format, out }: FileOptions, io: Io): 'csv' | 'xlsx' {
  const chosen = format ?? (/\.xlsx$/i.test(out ?? '') ? 'xlsx' : 'csv')
  if (chosen !== 'csv' && chosen !== 'xlsx')
    throw usageFailure(`invalid value for --format: ${chosen} (csv, xlsx)`)
  if (chosen === 'xlsx' && out === undefined && io.stdout.isTTY === true)
    throw usageFailure('a workbook cannot be shown in a terminal: add --out FILE.xlsx')
  return chosen
}

function write(content: string | Uint8Array, { out }: FileOptions, io: Io): void {
  if (out === undefined) {
    io.stdout.write(typeof content === 'string' ? inert(content.replace(/\r\n?/g, '\n')) : content)
    return
  }
  try {
    writeFileSync(out, content)
  } catch (error) {
    throw usageFailure(`cannot write ${out}: ${error instanceof Error ? error.message : String(error)}`)
  }
  note(io, `wrote ${out}`)
}

async function readTerms(target: Target, saleId: SaleId): Promise<StaffData> {
  const token = target.managingToken
  if (token === undefined) return {}
  try {
    return { terms: new Map((await readSaleLots(target.http(token), saleId)).map((lot) => [lot.lot, lot])) }
  } catch (error) {
    if (!isDenied(error)) throw error
    return {}
  }
}

export async function exportCatalogue(id: string, options: ExportOptions, io: Io): Promise<void> {
  const target = new Target(options, io)
  const saleId = readSaleId(id)
  const format = chooseFormat(options, io)
  if (target.isJson && (options.format ?? options.out) !== undefined)
    throw usageFailure('--json prints to standard output, and cannot be combined with --format or --out')
  const { http, sale } = await readSale(target, saleId)
  const lots = await readLotViews(http, saleId)
  const winners = options.public || sale.draft ? undefined : await readWinners(target, saleId, io)
  if (target.isJson) {
    for (const lot of lots) {
      const { name, paddle } = winners?.get(lotOfId(lot.id)?.number ?? '') ?? {}
      printJson(io, { ...lot, paddle, name })
    }
    return
  }
  const sheet = layOutLots(lots, {
    ...(winners && { winners }),
    ...(!options.public && (await readTerms(target, saleId))),
  })
  const csvOptions = { hasByteOrderMark: options.bom, lineEnd: '\n' } as const
  write(format === 'xlsx' ? await writeWorkbook([sheet]) : writeCsv(sheet, csvOptions), options, io)
}

export async function writeTemplate(options: TemplateOptions, io: Io): Promise<void> {
  const { language } = options
  if (!/^(en|es)\b/i.test(language)) throw usageFailure(`invalid value for --language: ${language} (en, es)`)
  write(await makeTemplate(chooseFormat(options, io), { language }), options, io)
}
