/**
 * Statements as PDF: one per party and currency, with totals. A report with a `listing` is one list instead.
 *
 * The same rows always give the same bytes. So the file is dated at the end of its period, and it is not compressed.
 */
import { createHash } from 'node:crypto'
import { renderPdf, type Sheet } from '../../../lib/pdf/index.ts'
import { writeMissingGlyphs } from '../../../protocol/office/billing/documents.ts'
import { formatLocalDate } from '../../../protocol/values/calendar.ts'
import { formatLocalTime } from '../../../protocol/values/local-time.ts'
import { decimalOf, scaled, scaleOf } from '../decimals.ts'
import type { Batch, ReportFormat, Row } from '../report.ts'

const readCell = ({ columns }: Batch, row: Row, name: string | undefined): string =>
  String(row[columns.findIndex((column) => column.name === name)] ?? '')

const formatHeading = (name: string): string =>
  name.replaceAll('_', ' ').replace(/^./, (first) => first.toUpperCase())

/** The rows of each statement, by party and currency. */
function groupRows(batch: Batch): readonly (readonly Row[])[] {
  const groups = new Map<string, Row[]>()
  for (const row of batch.rows) {
    const key = `${readCell(batch, row, batch.report.statement?.party)} ${readCell(batch, row, 'currency')}`
    groups.getOrInsert(key, []).push(row)
  }
  return [...groups.keys()].sort().map((key) => groups.get(key) as Row[])
}

function composeHead({ period, report, terms }: Batch): Omit<Sheet, 'blocks' | 'reference'> {
  const { fromMs, toMs, timeZone = 'UTC' } = period
  const [from, last, end] = [fromMs, toMs - 1, toMs].map((atMs) => formatLocalDate(atMs, timeZone))
  return {
    title: (report.statement ?? report.listing)?.title ?? '',
    issuer: { name: '', details: [terms.issuer] },
    facts: [
      ['Date', end ?? ''],
      ['Period', `${from} to ${last}\n(${timeZone})`],
    ],
  }
}

function composeStatement(batch: Batch, rows: readonly Row[]): Sheet {
  const { period, report } = batch
  const read = (name: string | undefined): string => readCell(batch, rows[0] ?? [], name)
  const party = read(report.statement?.party)
  const currency = read('currency')
  const identity = [report.name, period.fromMs, period.toMs, party, currency].join()
  const number = createHash('sha256').update(identity).digest('hex').slice(0, 12).toUpperCase()
  const names = report.columns.filter(({ type }) => type === 'decimal').map(({ name }) => name)
  const headings = names.map(formatHeading)
  const totals = names.map((name) => {
    const cells = rows.map((row) => readCell(batch, row, name))
    if (cells.includes('')) return 'unknown'
    const sum = cells.reduce((total, cell) => total + scaled(cell, scaleOf(currency)), 0n)
    return decimalOf(sum, currency) as string
  })
  const lines = rows.map((row) => {
    const text = (name: string): string => readCell(batch, row, name)
    const units = Number(text('quantity')) > 1 ? `${text('quantity')} × ` : ''
    const label = `${{ undone: 'Credit: ', allowance: 'Allowance: ' }[text('what')] ?? units}${text('title')}`
    const date = formatLocalDate(Number(text('time')), period.timeZone ?? 'UTC')
    const rate = text('tax_rate') && `Tax rate ${text('tax_rate')}%`
    return {
      cells: [label, ...names.map(text)],
      detail: [date, rate, text('auction')].filter(Boolean).join(' · '),
    }
  })
  const head = composeHead(batch)
  const taxId = read('form_tax_id')
  return {
    ...head,
    reference: `${head.title} ${number} · Account ${party}`,
    recipient: {
      label: 'To',
      name: read('form_name') || read('name'),
      details: [read('form_address'), taxId && `Tax ID ${taxId}`, `Account ${party}`],
    },
    facts: [['Reference', number], ...head.facts, ['Amounts in', currency]],
    blocks: [
      {
        columns: [
          { heading: 'Lot', kind: 'text' },
          ...headings.map((heading) => ({ heading, kind: 'amount' as const })),
        ],
        rows: [...lines, { kind: 'sum', cells: ['Sum', ...totals] }],
      },
      { totals: [{ label: headings.at(-1) ?? '', amount: `${totals.at(-1)} ${currency}`, isStrong: true }] },
    ],
  }
}

function composeListing(batch: Batch, names: readonly string[]): Sheet {
  const { columns, period, rows } = batch
  const others = columns.filter(({ name }) => !names.includes(name) && !name.endsWith('_source'))
  const describe = (row: Row): string[] =>
    others.flatMap(({ name, type }) => {
      const text = readCell(batch, row, name)
      if (text === '') return []
      return `${formatHeading(name)}: ${type === 'time' ? formatLocalTime(Number(text), period.timeZone ?? 'UTC') : text}`
    })

  const head = composeHead(batch)
  return {
    ...head,
    reference: head.title,
    blocks: [
      {
        columns: names.map((name, at) => ({
          heading: formatHeading(name),
          kind: at === 0 ? 'text' : 'amount',
        })),
        rows: rows.map((row) => ({
          cells: names.map((name) => readCell(batch, row, name)),
          detail: describe(row).join(' · '),
        })),
      },
    ],
  }
}

export const pdf: ReportFormat = {
  name: 'pdf',
  extension: 'pdf',
  rowsMax: 5_000,
  isForStatements: true,
  async encode(batch) {
    const head = composeHead(batch)
    const { listing } = batch.report
    const sheets = listing
      ? [composeListing(batch, listing.columns)]
      : groupRows(batch).map((rows) => composeStatement(batch, rows))
    if (sheets.length === 0)
      sheets.push({ ...head, reference: head.title, blocks: [{ text: 'Nothing was sold in this period.' }] })
    const { bytes, missingGlyphs } = await renderPdf(sheets, {
      title: head.title,
      language: 'en',
      createdAtMs: batch.period.toMs,
      fonts: batch.terms.fonts ?? [],
      compress: false,
    })
    if (missingGlyphs.length === 0) return { bytes }
    const listed = `${missingGlyphs.slice(0, 10).join(' ')} (${writeMissingGlyphs(missingGlyphs.slice(0, 10))})`
    const more = missingGlyphs.length > 10 ? ` and ${missingGlyphs.length - 10} more characters` : ''
    const advice = 'set MARTILLO_PDF_FONTS to a font file that has them, and run this again'
    return { bytes, note: `no font can draw ${listed}${more}, so the PDF shows boxes: ${advice}` }
  },
  notesAreWarnings: true,
}
