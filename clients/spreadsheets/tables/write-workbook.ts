/**
 * Writes an .xlsx workbook (ECMA-376 Part 1, §18), in Node and in browsers.
 *
 * The same sheets always give the same bytes, because a report's signature is checked by writing the report again.
 */
import { strToU8, Zip, ZipDeflate, zipSync } from 'fflate'
import { isFormula } from './csv-field.ts'
import { columnLetter, type OutputCell, type OutputSheet } from './table.ts'

const schemas = 'http://schemas.openxmlformats.org'
const main = `xmlns="${schemas}/spreadsheetml/2006/main"`
const relations = `${schemas}/officeDocument/2006/relationships`
/** Excel counts days from 1899-12-30. */
const unixEpochDay = 25_569
const decimalFormats = ['0', '0.0', '0.00', '0.000', '0.0000']
const timeFormat = 'yyyy-mm-dd hh:mm:ss'
const textFormat = '@'

interface Layout {
  /** A cell's style is the index of its format. The first is that of empty cells, and the header's follows the last. */
  readonly formats: readonly string[]
  /** For every column, in characters. Default: each column fits its content. */
  readonly width?: number
}

const layouts = {
  editable: { formats: ['General', ...decimalFormats, timeFormat, textFormat] },
  // Reports that are already signed have this layout, so it must not change.
  report: { formats: [...decimalFormats, timeFormat], width: 20 },
} satisfies Record<string, Layout>

export type LayoutName = keyof typeof layouts

/** Characters that XML cannot hold are written as `_xHHHH_` (§22.9.2.19). */
const escapeText = (text: string): string =>
  text
    .replace(
      /_(?=x[\da-fA-F]{4}_)|[^\t\n -\uFFFD]/g,
      (one) => `_x${one.charCodeAt(0).toString(16).padStart(4, '0')}_`,
    )
    .replace(/[&<>]/g, (one) => `&#${one.charCodeAt(0)};`)

const writeText = (place: string, text: string, style: number): string =>
  `<c r="${place}" s="${style}" t="inlineStr"><is><t xml:space="preserve">${escapeText(text)}</t></is></c>`

function writeCell(place: string, cell: OutputCell, { formats }: Layout): string {
  if (cell === undefined) return ''
  const findStyle = (format = ''): number => Math.max(0, formats.indexOf(format))
  if (cell instanceof Date)
    return `<c r="${place}" s="${findStyle(timeFormat)}"><v>${unixEpochDay + cell.getTime() / 86_400_000}</v></c>`
  // The text format keeps `001` and `=1+1` as they are when the user edits the cell.
  if (typeof cell === 'string')
    return writeText(place, cell, /^\d/.test(cell) || isFormula(cell) ? findStyle(textFormat) : 0)
  const text = typeof cell === 'number' ? String(cell) : cell.decimal
  // Excel would round a number with more than 15 digits.
  if (!/^-?\d+(\.\d+)?$/.test(text) || text.replace(/\D/g, '').length > 15) return writeText(place, text, 0)
  return `<c r="${place}" s="${findStyle(decimalFormats[text.split('.')[1]?.length ?? 0])}"><v>${text}</v></c>`
}

function measureCell(cell: OutputCell = ''): number {
  if (cell instanceof Date) return timeFormat.length
  return typeof cell === 'object' ? cell.decimal.length : String(cell).length
}

function writeColumns(headings: readonly string[], rows: OutputSheet['rows'], layout: Layout): string {
  const writeRange = (first: number, last: number, width: number): string =>
    `<col min="${first}" max="${last}" width="${width}" customWidth="1"/>`
  if (layout.width !== undefined) return writeRange(1, headings.length, layout.width)
  const ranges = headings.map((heading, at) => {
    const longest = rows.reduce((most, row) => Math.max(most, measureCell(row[at])), heading.length)
    return writeRange(at + 1, at + 1, Math.min(60, Math.max(8, longest + 2)))
  })
  return ranges.join('')
}

/** A sheet whose rows are produced while it is written. */
export interface LazySheet extends Omit<OutputSheet, 'rows'> {
  readonly rows: Iterable<readonly OutputCell[]>
}

/** Yields the XML of a sheet, a row at a time. `measured` has the rows that decide the widths of the columns. */
function* writeSheet(
  { headings, rows }: LazySheet,
  measured: OutputSheet['rows'],
  layout: Layout,
): Iterable<string> {
  const header = headings.map((text, at) => writeText(`${columnLetter(at)}1`, text, layout.formats.length))
  yield `<worksheet ${main}>
<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" state="frozen"/></sheetView></sheetViews>
<cols>${writeColumns(headings, measured, layout)}</cols>
<sheetData><row r="1">${header.join('')}</row>`
  let number = 1
  for (const row of rows) {
    number++
    yield `<row r="${number}">${row.map((cell, at) => writeCell(`${columnLetter(at)}${number}`, cell, layout)).join('')}</row>`
  }
  yield '</sheetData>\n</worksheet>'
}

const writeStyles = (numberFormats: readonly string[]): string => `<styleSheet ${main}>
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

const writeContentTypes = (
  sheetParts: readonly string[],
): string => `<Types xmlns="${schemas}/package/2006/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
${override('workbook', 'sheet.main')}${sheetParts.map((part) => override(part, 'worksheet')).join('')}${override('styles', 'styles')}
</Types>`

const relate = (type: string, target: string, id = type): string =>
  `<Relationship Id="${id}" Type="${relations}/${type}" Target="${target}"/>`

const writeRelationships = (...all: readonly string[]): string =>
  `<Relationships xmlns="${schemas}/package/2006/relationships">${all.join('')}</Relationships>`

/** Excel refuses a sheet name that is empty, has more than 31 characters, or has certain punctuation. */
const escapeSheetName = (name: string, at: number): string =>
  escapeText(
    name
      .replace(/[\\/?*:[\]'"]/g, ' ')
      .slice(0, 31)
      .trim() || `Sheet${at + 1}`,
  )

/** Lists the files of a workbook, each as its name and the pieces of its XML. */
function listParts<Sheet extends LazySheet>(
  sheets: readonly Sheet[],
  layout: Layout,
  writeRows: (sheet: Sheet) => Iterable<string>,
): (readonly [string, Iterable<string>])[] {
  const entries = sheets.map((sheet, at) => {
    const id = `worksheet${at === 0 ? '' : at + 1}`
    const tag = `<sheet name="${escapeSheetName(sheet.name, at)}" sheetId="${at + 1}" r:id="${id}"/>`
    return { id, part: `worksheets/sheet${at + 1}`, sheet, tag }
  })
  const parts: Record<string, string> = {
    '[Content_Types].xml': writeContentTypes(entries.map(({ part }) => part)),
    '_rels/.rels': writeRelationships(relate('officeDocument', 'xl/workbook.xml')),
    'xl/workbook.xml': `<workbook ${main} xmlns:r="${relations}"><sheets>${entries.map(({ tag }) => tag).join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': writeRelationships(
      ...entries.map(({ id, part }) => relate('worksheet', `${part}.xml`, id)),
      relate('styles', 'styles.xml'),
    ),
    'xl/styles.xml': writeStyles(layout.formats),
  }
  return [
    ...Object.entries(parts).map(([name, xml]) => [name, [xml]] as const),
    ...entries.map(({ part, sheet }) => [`xl/${part}.xml`, writeRows(sheet)] as const),
  ]
}

const declaration = '<?xml version="1.0" encoding="UTF-8"?>'
/** ZIP dates are local, so a local date is the same in every time zone. */
const createZipDate = (): Date => new Date(2000, 0, 1)

export function packWorkbook(
  sheets: readonly OutputSheet[],
  layoutName: LayoutName,
): Uint8Array<ArrayBuffer> {
  const layout: Layout = layouts[layoutName]
  const parts = listParts(sheets, layout, (sheet) => writeSheet(sheet, sheet.rows, layout))
  const files = parts.map(([name, xml]) => [name, strToU8(declaration + [...xml].join(''))])
  return zipSync(Object.fromEntries(files), { mtime: createZipDate() }) as Uint8Array<ArrayBuffer>
}

/** In `packWorkbookInSteps`, the first rows decide the widths of the columns. */
const measuredRows = 200

function* writeLazySheet(sheet: LazySheet): Iterable<string> {
  const rest = sheet.rows[Symbol.iterator]()
  const first: (readonly OutputCell[])[] = []
  for (let next = rest.next(); !next.done; next = rest.next())
    if (first.push(next.value) === measuredRows) break
  function* listRows(): LazySheet['rows'] {
    yield* first
    yield* { [Symbol.iterator]: () => rest }
  }
  yield* writeSheet({ ...sheet, rows: listRows() }, first, layouts.editable)
}

/** Yields the bytes of a workbook after each row, so that a server can do other work in between. Most pieces are empty. */
export function* packWorkbookInSteps(sheets: readonly LazySheet[]): Iterable<Uint8Array | ''> {
  const packed: Uint8Array[] = []
  const zip = new Zip((error, bytes) => {
    if (error) throw error
    packed.push(bytes)
  })
  for (const [name, pieces] of listParts(sheets, layouts.editable, writeLazySheet)) {
    const file = new ZipDeflate(name, { level: 3 })
    file.mtime = createZipDate()
    zip.add(file)
    let xml = declaration
    for (const piece of pieces) {
      xml += piece
      if (xml.length >= 32_768) {
        file.push(strToU8(xml))
        xml = ''
      }
      yield* packed.length === 0 ? ([''] as const) : packed.splice(0)
    }
    file.push(strToU8(xml), true)
  }
  zip.end()
  yield* packed
}
