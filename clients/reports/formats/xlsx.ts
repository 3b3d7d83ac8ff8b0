/**
 * An Excel workbook with one sheet, for small reports.
 *
 * Invariant: text is stored as a string, never as a formula. A number beyond Excel's 15 digits is stored as text instead of
 * being rounded. The archive has a fixed date, so its bytes are reproducible. Source: ECMA-376 Part 1, §18.
 */
import type { Batch, Cell, Column, ReportFormat } from '../report.ts'

const schemas = 'http://schemas.openxmlformats.org'
const main = `xmlns="${schemas}/spreadsheetml/2006/main"`
const relations = `${schemas}/officeDocument/2006/relationships`
/** Excel counts days from 1899-12-30. */
const unixEpochDay = 25_569
/** Styles 0 to 4 have that many decimals. */
const numberFormats = ['0', '0.0', '0.00', '0.000', '0.0000', 'yyyy-mm-dd hh:mm:ss']
const [timeStyle, headingStyle] = [5, 6]

/** What XML cannot hold is written as `_xHHHH_` (§22.9.2.19). */
const escaped = (text: string): string =>
  text
    .replace(
      /_(?=x[\da-fA-F]{4}_)|[^\t\n -\uFFFD]/g,
      (one) => `_x${one.charCodeAt(0).toString(16).padStart(4, '0')}_`,
    )
    .replace(/[&<>]/g, (one) => `&#${one.charCodeAt(0)};`)

const letters = (at: number): string =>
  (at < 26 ? '' : letters(Math.floor(at / 26) - 1)) + String.fromCharCode(65 + (at % 26))

const textCell = (place: string, text: string, style = 0): string =>
  `<c r="${place}" s="${style}" t="inlineStr"><is><t xml:space="preserve">${escaped(text)}</t></is></c>`

function cellOf(place: string, { type }: Column, cell: Cell): string {
  if (cell === undefined) return ''
  if (type === 'time')
    return `<c r="${place}" s="${timeStyle}"><v>${unixEpochDay + Number(cell) / 86_400_000}</v></c>`
  const text = String(cell)
  if (type === 'text' || text.replace(/\D/g, '').length > 15) return textCell(place, text)
  return `<c r="${place}" s="${text.split('.')[1]?.length ?? 0}"><v>${text}</v></c>`
}

function sheetOf({ columns, rows }: Batch): string {
  const heading = columns.map(({ name }, at) => textCell(`${letters(at)}1`, name, headingStyle)).join('')
  const lines = rows.map((row, index) =>
    columns.map((column, at) => cellOf(`${letters(at)}${index + 2}`, column, row[at])).join(''),
  )
  return `<worksheet ${main}>
<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" state="frozen"/></sheetView></sheetViews>
<cols><col min="1" max="${columns.length}" width="20" customWidth="1"/></cols>
<sheetData>${[heading, ...lines].map((cells, at) => `<row r="${at + 1}">${cells}</row>`).join('')}</sheetData>
</worksheet>`
}

const styles = `<styleSheet ${main}>
<numFmts>${numberFormats.map((code, at) => `<numFmt numFmtId="${164 + at}" formatCode="${code}"/>`).join('')}</numFmts>
<fonts><font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font></fonts>
<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>
<borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs>
<cellXfs>${numberFormats.map((_, at) => `<xf numFmtId="${164 + at}" applyNumberFormat="1"/>`).join('')}
<xf numFmtId="0" fontId="1" applyFont="1"/></cellXfs>
<cellStyles><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>
</styleSheet>`

const override = (part: string, type: string): string =>
  `<Override PartName="/xl/${part}.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.${type}+xml"/>`

const contentTypes = `<Types xmlns="${schemas}/package/2006/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
${override('workbook', 'sheet.main')}${override('worksheets/sheet1', 'worksheet')}${override('styles', 'styles')}
</Types>`

function relationships(targets: Readonly<Record<string, string>>): string {
  const all = Object.entries(targets).map(
    ([type, target]) => `<Relationship Id="${type}" Type="${relations}/${type}" Target="${target}"/>`,
  )
  return `<Relationships xmlns="${schemas}/package/2006/relationships">${all.join('')}</Relationships>`
}

export const xlsx: ReportFormat = {
  name: 'xlsx',
  extension: 'xlsx',
  rowsMax: 20_000,
  async encode(batch) {
    const { zipSync } = await import('fflate')
    const sheet = `<sheet name="${batch.report.name}" sheetId="1" r:id="worksheet"/>`
    const parts = {
      '[Content_Types].xml': contentTypes,
      '_rels/.rels': relationships({ officeDocument: 'xl/workbook.xml' }),
      'xl/workbook.xml': `<workbook ${main} xmlns:r="${relations}"><sheets>${sheet}</sheets></workbook>`,
      'xl/_rels/workbook.xml.rels': relationships({
        worksheet: 'worksheets/sheet1.xml',
        styles: 'styles.xml',
      }),
      'xl/styles.xml': styles,
      'xl/worksheets/sheet1.xml': sheetOf(batch),
    }
    const files = Object.entries(parts).map(([name, xml]) => [
      name,
      Buffer.from(`<?xml version="1.0" encoding="UTF-8"?>${xml}`),
    ])
    // ZIP dates are local, so a local date is the same in every time zone.
    return { bytes: zipSync(Object.fromEntries(files), { mtime: new Date(2000, 0, 1) }) }
  },
}
