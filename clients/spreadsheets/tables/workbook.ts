/**
 * Reads the sheets of an .xlsx workbook. Formulas give the results that were saved with them.
 *
 * Source: ECMA-376 part 1, section 18.
 */
import {
  type Cell,
  columnLetter,
  columnsMax,
  type Notice,
  quote,
  type Row,
  type Sheet,
  type SizeLimit,
  TableError,
  titleRowsMax,
} from './table.ts'
import { type NumberReader, readIsoDate, readNumberStyles, readPlainNumber } from './workbook-numbers.ts'
import { WorkbookParts, type XmlVisitor } from './workbook-parts.ts'

const saveAgain = 'open it in your spreadsheet program and save it as .xlsx or CSV'

interface SheetEntry {
  readonly name: string
  readonly isHidden: boolean
  readonly path: string
}

/**
 * Reads the sheet named `wanted`, or the only one. Of several sheets it reads just enough to find their headers, and marks
 * them `isPartial`, so that the size of a sheet that nobody wants does not matter.
 */
export async function readWorkbook(
  bytes: Uint8Array,
  limit: SizeLimit,
  wanted?: string,
): Promise<readonly Sheet[]> {
  try {
    const parts = await WorkbookParts.open(bytes)
    const { entries, is1904, pathOf } = readIndex(parts)
    const styles = readNumberStyles(parts, pathOf('styles'), is1904)
    const chosen = chooseEntries(entries, wanted)
    const isPartial = chosen.length > 1
    // The sheets come first, so that one with too many rows is refused before all its texts are in memory.
    const sheets = chosen.map((entry) => {
      const reader = new SheetReader(styles, is1904, isPartial ? undefined : limit)
      if (!parts.visit(entry.path, reader)) throw new Error('a sheet is missing')
      return { entry, reader }
    })
    const used = new Set(sheets.flatMap(({ reader }) => reader.sharedIndexes))
    const strings = readSharedStrings(parts, pathOf('sharedStrings'), used)
    // Some programs give every sheet an empty drawing.
    const hasMedia = parts.paths.some((path) => /(^|\/)media\/./.test(path))
    return sheets.map(({ entry: { name, isHidden }, reader }) => {
      const rows = reader.finish(strings)
      return {
        name,
        isHidden,
        isPartial,
        rows,
        hiddenColumns: reader.hiddenColumns,
        notices: reader.listOmissions(rows, hasMedia),
      }
    })
  } catch (error) {
    if (error instanceof TableError) throw error
    throw new TableError('damaged', `the workbook is damaged or incomplete: ${saveAgain}`)
  }
}

function chooseEntries(entries: readonly SheetEntry[], wanted: string | undefined): readonly SheetEntry[] {
  if (wanted === undefined) return entries
  const found =
    entries.find(({ name }) => name === wanted) ??
    entries.find(({ name }) => name.trim().toLowerCase() === wanted.trim().toLowerCase())
  if (found !== undefined) return [found]
  const names = entries.map(({ name }) => quote(name)).join(', ')
  throw new TableError('sheet_not_found', `there is no sheet ${quote(wanted)}; the workbook has ${names}`)
}

function refuseOtherArchive(paths: readonly string[]): never {
  const refuse = (message: string): never => {
    throw new TableError('unsupported_format', message)
  }
  if (paths.includes('content.xml')) refuse(`this is an OpenDocument file (.ods): ${saveAgain}`)
  if (paths.some((path) => path.endsWith('.iwa') || path.endsWith('index.zip')))
    refuse('this is a Numbers file: in Numbers, choose File > Export To > Excel')
  if (paths.includes('xl/workbook.bin')) refuse(`this is a binary workbook (.xlsb): ${saveAgain}`)
  if (paths.includes('word/document.xml'))
    refuse('this is a Word document: copy its table into a spreadsheet')
  return refuse('this is a ZIP archive and not a workbook: unpack it, and choose the .xlsx or CSV file in it')
}

/** A target is relative to the folder of `source`, unless it starts with a slash. */
function resolveTarget(target: string, source: string): string {
  const steps = target.split(/[/\\]/)
  const path = steps[0] === '' ? [] : source.split('/').slice(0, -1)
  for (const step of steps) {
    if (step === '..') path.pop()
    else if (step !== '' && step !== '.') path.push(step)
  }
  return path.join('/')
}

/** The parts that `source` refers to. The package itself has the empty path. */
function readRelationships(
  parts: WorkbookParts,
  source: string,
): Record<'byId' | 'byType', Map<string | undefined, string>> {
  const byId = new Map<string | undefined, string>()
  const byType = new Map<string | undefined, string>()
  parts.visit(source.replace(/[^/]*$/, '_rels/$&.rels'), {
    open(name, attribute) {
      if (name !== 'Relationship' || attribute('TargetMode') === 'External') return
      const encoded = resolveTarget(attribute('Target') ?? '', source)
      const path = parts.paths.includes(encoded.toLowerCase()) ? encoded : decodeURIComponent(encoded)
      byId.set(attribute('Id'), path)
      byType.set(attribute('Type')?.split('/').at(-1), path)
    },
  })
  return { byId, byType }
}

function readIndex(parts: WorkbookParts): {
  entries: readonly SheetEntry[]
  is1904: boolean
  pathOf: (type: string) => string
} {
  const named = readRelationships(parts, '').byType.get('officeDocument')
  const main =
    (named?.toLowerCase().endsWith('.xml')
      ? named
      : parts.paths.find((path) => /^xl\/workbook\d*\.xml$/.test(path))) ?? refuseOtherArchive(parts.paths)
  const { byId, byType } = readRelationships(parts, main)
  const entries: SheetEntry[] = []
  let is1904 = false
  const isFound = parts.visit(main, {
    open(name, attribute) {
      if (name === 'workbookPr') is1904 ||= isTrue(attribute('date1904'))
      if (name !== 'sheet') return
      const isHidden = (attribute('state') ?? 'visible') !== 'visible'
      entries.push({ name: attribute('name') ?? '', isHidden, path: byId.get(attribute('id')) ?? '' })
    },
  })
  if (!isFound) throw new Error('the main part is missing')
  if (entries.length === 0) refuseOtherArchive(parts.paths)
  return { entries, is1904, pathOf: (type) => byType.get(type) ?? `xl/${type}.xml` }
}

const isTrue = (value: string | undefined): boolean => value === '1' || value === 'true'

/** Collects the text of a value or of a string's runs, without phonetic guides. */
class TextCollector {
  #text = ''
  #value = ''
  #element: 't' | 'v' | undefined
  #isInGuide = false

  toggle(name: string, isOpen: boolean): void {
    if (name === 'rPh') this.#isInGuide = isOpen
    else if (name === 't' || name === 'v') this.#element = isOpen ? name : undefined
  }

  add(text: string): void {
    if (this.#element === 'v') this.#value += text
    else if (this.#element === 't' && !this.#isInGuide) this.#text += text
  }

  /** Returns the text so far, and starts again. Some programs write both a value and a string, of which one counts. */
  take(prefersValue = false): string {
    const text = prefersValue ? this.#value || this.#text : this.#text || this.#value
    this.#text = ''
    this.#value = ''
    return text
      .replace(/_x([\dA-Fa-f]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
      .replace(/\r+\n?/g, '\n')
      .trim()
  }
}

function readSharedStrings(
  parts: WorkbookParts,
  path: string,
  used: ReadonlySet<number>,
): Map<number, string> {
  const strings = new Map<number, string>()
  const collector = new TextCollector()
  let index = 0
  parts.visit(path, {
    hasEnough: () => strings.size === used.size,
    open: (name) => collector.toggle(name, true),
    text: (text) => collector.add(text),
    close(name) {
      collector.toggle(name, false)
      if (name !== 'si') return
      const text = collector.take()
      if (used.has(index)) strings.set(index, text)
      index += 1
    },
  })
  return strings
}

/** `B7` is column 1 and row 7. */
function parseReference(reference: string | undefined): { column: number; row: number } | undefined {
  const [, letters, digits] = /^([A-Z]{1,3})(\d{1,7})$/.exec(reference ?? '') ?? []
  if (letters === undefined) return undefined
  const column = [...letters].reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0) - 1
  return { column, row: Number(digits) }
}

interface RawRow {
  readonly number: number
  readonly isHidden: boolean
  /** A number is an index into the shared strings. */
  readonly cells: (Cell | number | undefined)[]
}

class SheetReader implements XmlVisitor {
  readonly sharedIndexes: number[] = []
  readonly hiddenColumns: [number, number][] = []
  readonly #links: { column: number; row: number }[] = []
  #hasDrawing = false
  #hasCellPictures = false
  #isInFormula = false
  readonly #styles: readonly NumberReader[]
  readonly #is1904: boolean
  readonly #limit: SizeLimit | undefined
  readonly hasEnough: (() => boolean) | undefined
  readonly #collector = new TextCollector()
  readonly #rows: RawRow[] = []
  readonly #merges: { column: number; top: number; bottom: number }[] = []
  #row: RawRow = { number: 0, isHidden: false, cells: [] }
  #cell = { column: -1, type: 'n', style: 0, hasFormula: false, isPicture: false }

  /** Without a `limit`, reads only the rows in which a header can be. */
  constructor(styles: readonly NumberReader[], is1904: boolean, limit: SizeLimit | undefined) {
    this.#styles = styles
    this.#is1904 = is1904
    this.hasEnough = limit ? undefined : () => this.#rows.length >= titleRowsMax
    this.#limit = limit
  }

  open(name: string, attribute: (name: string) => string | undefined): void {
    if (name === 'c') {
      const column = parseReference(attribute('r'))?.column ?? this.#cell.column + 1
      this.#cell = {
        column,
        type: attribute('t') ?? 'n',
        style: Number(attribute('s') ?? 0),
        hasFormula: false,
        // A picture in a cell is saved as an error with value metadata.
        isPicture: attribute('t') === 'e' && attribute('vm') !== undefined,
      }
    } else if (name === 'row') {
      const number = Number(attribute('r') ?? this.#row.number + 1)
      this.#row = { number, isHidden: isTrue(attribute('hidden')), cells: [] }
      this.#cell.column = -1
    } else if (name === 'f') {
      this.#cell.hasFormula = true
      this.#isInFormula = true
    } else if (name === 'col') {
      if (isTrue(attribute('hidden')) || Number(attribute('width')) === 0)
        this.hiddenColumns.push([Number(attribute('min')) - 1, Number(attribute('max')) - 1])
    } else if (name === 'drawing') this.#hasDrawing = true
    else if (name === 'hyperlink') {
      const place = parseReference(attribute('ref')?.split(':')[0])
      if (place !== undefined) this.#links.push(place)
    } else if (name === 'mergeCell') {
      const [from, to] = (attribute('ref') ?? '').split(':').map(parseReference)
      if (from === undefined || to === undefined || to.row <= from.row || !this.#limit) return
      this.#limit.countCells(to.row - from.row)
      this.#merges.push({ column: from.column, top: from.row, bottom: to.row })
    } else this.#collector.toggle(name, true)
  }

  text(text: string): void {
    if (!this.#isInFormula) this.#collector.add(text)
    else if (/\bHYPERLINK\(/i.test(text))
      this.#links.push({ column: this.#cell.column, row: this.#row.number })
    else if (/\b(IMAGE|DISPIMG)\(/i.test(text)) this.#cell.isPicture = true
  }

  close(name: string): void {
    const { cells, number } = this.#row
    this.#isInFormula = false
    if (name === 'c') {
      const cell = this.#readCell(this.#collector.take(this.#cell.type !== 'inlineStr'))
      this.#hasCellPictures ||= this.#cell.isPicture
      if (cell === undefined || this.#cell.isPicture) return
      this.#limit?.checkColumn(this.#cell.column, number)
      if (this.#cell.column >= columnsMax) return
      if (typeof cell === 'number') this.sharedIndexes.push(cell)
      cells[this.#cell.column] = cell
    } else if (name === 'row' && cells.length > 0) {
      this.#rows.push(this.#row)
      this.#limit?.countRow(this.#rows.length, cells.length)
    } else this.#collector.toggle(name, false)
  }

  #readCell(text: string): Cell | number | undefined {
    const { hasFormula, style, type } = this.#cell
    // Programs that write a formula without calculating it leave its result empty. A result of "" has the type `str`.
    if (text === '')
      return hasFormula && type !== 'str' ? { text: '#NOT-CALCULATED', kind: 'error' } : undefined
    if (type === 's') return Number(text)
    if (type === 'e') return { text, kind: 'error' }
    if (type === 'b') return { text: isTrue(text) ? 'TRUE' : 'FALSE', kind: 'boolean' }
    if (type === 'd') return readIsoDate(text, this.#styles[style], this.#is1904)
    const isNumber = type === 'n' && Number.isFinite(Number(text))
    return isNumber ? (this.#styles[style] ?? readPlainNumber)(Number(text)) : { text }
  }

  /** Names the pictures and links that the sheet shows, but that its cells' texts do not hold. */
  listOmissions(rows: readonly Row[], hasMedia: boolean): Notice[] {
    const notices: Notice[] = []
    if (this.#hasCellPictures || (this.#hasDrawing && hasMedia))
      notices.push({ code: 'pictures_skipped', message: 'pictures inside the workbook are left out' })
    const byNumber = new Map(rows.map(({ cells, number }) => [number, cells]))
    const lost = this.#links.filter(
      ({ column, row }) => !/^$|^https?:|^www\.|@/i.test(byNumber.get(row)?.[column]?.text ?? ''),
    )
    if (lost[0] === undefined) return notices
    const row = lost[0].row
    const column = columnLetter(lost[0].column)
    const message = `links are left out, and only their text is read: ${lost.length}, starting at cell ${column}${row}`
    return [...notices, { code: 'links_skipped', message, row, column }]
  }

  finish(strings: ReadonlyMap<number, string>): readonly Row[] {
    const resolve = (cell: Cell | number | undefined): Cell | undefined => {
      if (typeof cell !== 'number') return cell
      const text = strings.get(cell)
      if (text === undefined) throw new Error('a shared string is missing')
      return text === '' ? undefined : { text }
    }
    const rows = this.#rows
      .map(({ cells, isHidden, number }) => ({
        number,
        cells: Array.from(cells, resolve),
        ...(isHidden && { isHidden }),
      }))
      .filter(({ cells }) => cells.some((cell) => cell !== undefined))
    // A cell that is merged across rows applies to each of them, but only the top one has the value.
    const byNumber = new Map(rows.map(({ number, cells }) => [number, cells]))
    for (const { bottom, column, top } of this.#merges) {
      const cell = byNumber.get(top)?.[column]
      for (let number = top + 1; cell !== undefined && number <= bottom; number += 1) {
        const cells = byNumber.get(number)
        if (cells !== undefined) cells[column] ??= cell
      }
    }
    return rows
  }
}
