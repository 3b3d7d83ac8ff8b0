/**
 * Invoices and statements as PDF: one per party and currency, with totals.
 *
 * The font, DejaVu Sans, is embedded. Streams are not compressed, because the output of zlib differs between machines.
 * Invariant: totals are exact, an amount is never cut off, and the file is dated at the end of its period.
 */
import { createHash } from 'node:crypto'
import { createRequire } from 'node:module'
import { buffer } from 'node:stream/consumers'
import { decimalOf, scaled, scaleOf } from '../decimals.ts'
import type { Batch, ReportFormat, Row } from '../report.ts'

type Document = PDFKit.PDFDocument

/** In points, on A4. */
const page = { left: 48, right: 547, top: 56, bottom: 760 }
const amountWidth = 62
const [ink, grey] = ['#1d1b18', '#6a645b']

const dateOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10)

const textOf = ({ columns }: Batch, row: Row, name: string | undefined): string =>
  String(row[columns.findIndex((column) => column.name === name)] ?? '')

/** The rows of each statement, by party and currency. */
function statementsOf(batch: Batch): readonly (readonly Row[])[] {
  const groups = new Map<string, Row[]>()
  for (const row of batch.rows) {
    const key = `${textOf(batch, row, batch.report.statement?.party)} ${textOf(batch, row, 'currency')}`
    const rows = groups.get(key) ?? []
    rows.push(row)
    groups.set(key, rows)
  }
  return [...groups.keys()].sort().map((key) => groups.get(key) as Row[])
}

/** Begins a page. Returns where its table begins. */
function drawHead(document: Document, batch: Batch, row: Row, number: number): number {
  const { period, report, terms } = batch
  const text = (name: string | undefined): string => textOf(batch, row, name)
  const party = text(report.statement?.party)
  const identity = [report.name, period.fromMs, period.toMs, party, text('currency')].join()
  const facts = [
    `No. ${createHash('sha256').update(identity).digest('hex').slice(0, 12).toUpperCase()}, page ${number}`,
    `Date ${dateOf(period.toMs)}`,
    `Period ${dateOf(period.fromMs)} to ${dateOf(period.toMs - 1)} (UTC)`,
    `Amounts in ${text('currency')}`,
  ]
  const address = [text('form_name'), text('form_address'), text('form_tax_id'), `Account ${party}`]
  const box = { width: 245, height: 90, ellipsis: true, lineGap: 2 }
  document
    .addPage()
    .fillColor(ink)
    .fontSize(22)
    .text(report.statement?.title ?? '', page.left, page.top)
  document
    .fontSize(9)
    .text(terms.issuer ?? '', page.right - box.width, page.top, { ...box, height: 55, align: 'right' })
  document.text(address.filter(Boolean).join('\n'), page.left, 120, box)
  document.fillColor(grey).text(facts.join('\n'), page.right - box.width, 120, { ...box, align: 'right' })
  return 220
}

/** Draws one line of the table under a rule. Returns where the next one begins. */
function drawLine(
  document: Document,
  y: number,
  [label = '', detail = '']: readonly string[],
  amounts: readonly string[],
): number {
  const amountsLeft = page.right - amounts.length * amountWidth
  const box = { width: amountsLeft - page.left, height: 22, ellipsis: true }
  document.moveTo(page.left, y).lineTo(page.right, y).lineWidth(0.4).stroke('#c9c1b4')
  document.fillColor(ink)
  for (const [at, amount] of amounts.entries()) {
    document.fontSize(8 * Math.min(1, (amountWidth - 5) / document.fontSize(8).widthOfString(amount)))
    const x = amountsLeft + (at + 1) * amountWidth - document.widthOfString(amount)
    document.text(amount, x, y + 6, { lineBreak: false })
  }
  document.fontSize(8).text(label, page.left, y + 6, box)
  document
    .fillColor(grey)
    .fontSize(6.5)
    .text(detail, page.left, document.y + 1, box)
  return document.y + 6
}

function drawStatement(document: Document, batch: Batch, rows: readonly Row[]): void {
  const names = batch.report.columns.filter(({ type }) => type === 'decimal').map(({ name }) => name)
  const headings = names.map((name) => name.replace('_', ' ').replace(/^./, (first) => first.toUpperCase()))
  let y = Number.POSITIVE_INFINITY
  let pages = 0
  for (const row of rows) {
    if (y > page.bottom - 40)
      y = drawLine(document, drawHead(document, batch, row, ++pages), ['Lot'], headings)
    const text = (name: string): string => textOf(batch, row, name)
    const units = Number(text('quantity')) > 1 ? `${text('quantity')} × ` : ''
    const label = `${text('what') === 'undone' ? 'Credit: ' : units}${text('title')}`
    y = drawLine(document, y, [label, `${dateOf(Number(text('time')))}  ${text('auction')}`], names.map(text))
  }
  const currency = textOf(batch, rows[0] ?? [], 'currency')
  const totals = names.map((name) => {
    const cells = rows.map((row) => textOf(batch, row, name))
    if (cells.includes('')) return 'unknown'
    return decimalOf(
      cells.reduce((sum, cell) => sum + scaled(cell, scaleOf(currency)), 0n),
      currency,
    ) as string
  })
  y = drawLine(document, y, ['Sum'], totals)
  const total = `${headings.at(-1)} ${totals.at(-1)} ${currency}`
  document
    .fillColor(ink)
    .fontSize(13)
    .text(total, page.left, y + 6, { width: page.right - page.left, align: 'right' })
}

export const pdf: ReportFormat = {
  name: 'pdf',
  extension: 'pdf',
  rowsMax: 5_000,
  isForStatements: true,
  async encode(batch) {
    const { default: PdfDocument } = await import('pdfkit')
    const document = new PdfDocument({
      size: 'A4',
      margin: 0,
      autoFirstPage: false,
      compress: false,
      font: createRequire(import.meta.url).resolve('dejavu-fonts-ttf/ttf/DejaVuSans.ttf'),
      info: {
        Title: batch.report.statement?.title ?? '',
        Creator: 'Martillo',
        CreationDate: new Date(batch.period.toMs),
      },
    })
    for (const rows of statementsOf(batch)) drawStatement(document, batch, rows)
    if (batch.rows.length === 0)
      document.addPage().text('Nothing was sold in this period.', page.left, page.top)
    document.end()
    return { bytes: await buffer(document) }
  },
}
