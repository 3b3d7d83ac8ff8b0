/**
 * Turns the text of a catalogue into one unchecked request for each lot, without the columns that must not be published.
 *
 * CSV has a line for each lot, with the columns `lot`, `title` and `opening`. JSON is a list of what `POST /sales/:id/lots`
 * takes. A file is read twice, because one private value anywhere in a column keeps the whole column out.
 */
import { isTooDeep } from '../../../protocol/json.ts'
import { depthMax, lotsPerSaleMax } from '../../../protocol/limits.ts'
import { amountFault, parseAmount } from '../amounts.ts'
import { type CsvRecord, csvLines } from '../tables/csv.ts'
import {
  type Column,
  type ColumnChoices,
  ColumnScanner,
  csvFieldsOf,
  itemFieldOf,
  requiredColumns,
  termColumns,
} from './columns.ts'
import { type Cell, itemOf } from './lot-cells.ts'

/** The file is not a catalogue at all. */
export class CatalogueError extends Error {
  readonly code = 'catalogue_unreadable'
  readonly retryable = false
}

export interface Entry {
  /** Where it stands, as `FILE:12`. */
  readonly place: string
  readonly lot: Readonly<Record<string, unknown>>
  readonly faults: readonly string[]
}

interface Entries {
  readonly columns: readonly Column[]
  readonly entries: Iterable<Entry>
}

/** Reading stops after this many lots, so that a huge file is refused quickly. */
const entriesMax = 10 * lotsPerSaleMax
/** JSON is parsed whole, so its values are counted first. This allows 500 for each lot of the largest sale. */
const jsonValuesMax = 500 * lotsPerSaleMax
/** As many as a spreadsheet can have. */
const columnsMax = 16_384

/** Throws `CatalogueError` if the text is not a catalogue at all. */
export function readEntries(text: string, file: string, choices: ColumnChoices): Entries {
  if (/^\s*\[/.test(text)) return readJsonEntries(parseLots(text, file), file, choices)
  const columns = scanCsv(text, file, choices)
  return {
    columns: columns.filter(({ example, heading }) => heading !== '' || example !== ''),
    entries: readCsvEntries(text, file, columns, choices.currency),
  }
}

function checkSize(file: string, lotCount: number, columnCount: number): void {
  if (lotCount > entriesMax)
    throw new CatalogueError(
      `${file}: more than ${entriesMax} lots, and a sale has at most ${lotsPerSaleMax}`,
    )
  if (columnCount > columnsMax) throw new CatalogueError(`${file}: more than ${columnsMax} columns`)
}

/** Counts commas, and so overestimates a little where texts contain them. */
function hasTooManyValues(json: string): boolean {
  let at = -1
  for (let count = 0; count < jsonValuesMax; count += 1) {
    at = json.indexOf(',', at + 1)
    if (at === -1) return false
  }
  return true
}

function parseLots(text: string, file: string): readonly unknown[] {
  if (hasTooManyValues(text)) throw new CatalogueError(`${file}: more than ${jsonValuesMax} JSON values`)
  // The list itself is one level more than a request may have.
  if (isTooDeep(text, depthMax + 1))
    throw new CatalogueError(
      `${file}: nested too deeply: a lot has at most ${depthMax} levels of arrays and objects`,
    )
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new CatalogueError(`${file}: not JSON: ${error instanceof Error ? error.message : String(error)}`)
  }
}

const isObject = (value: unknown): value is Entry['lot'] =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function readJsonEntries(lots: readonly unknown[], file: string, choices: ColumnChoices): Entries {
  const scanners = new Map<string, ColumnScanner>()
  for (const [at, lot] of lots.entries()) {
    const item = isObject(lot) && isObject(lot['item']) ? lot['item'] : {}
    for (const [name, value] of Object.entries(item)) {
      if (!scanners.has(name)) scanners.set(name, new ColumnScanner(name, itemFieldOf(name)))
      checkSize(file, lots.length, scanners.size)
      scanners.get(name)?.add(typeof value === 'string' ? value : JSON.stringify(value), at + 1)
    }
  }
  checkSize(file, lots.length, 0)
  const columns = [...scanners.values()].map((scanner) => scanner.decide(choices))
  const leftOut = new Set(columns.filter(({ use }) => use === 'left_out').map(({ heading }) => heading))
  const entries = lots.map((lot, at): Entry => {
    const place = `${file}, entry ${at + 1}`
    if (!isObject(lot)) return { place, lot: {}, faults: ['not an object'] }
    if (!isObject(lot['item'])) return { place, lot, faults: [] }
    const item = Object.fromEntries(Object.entries(lot['item']).filter(([name]) => !leftOut.has(name)))
    return { place, lot: { ...lot, item }, faults: [] }
  })
  return { columns, entries }
}

const readCells = ({ fields }: CsvRecord): string[] => fields.map((field) => fromText(field.trim()))

/** Returns one column for each heading, in the order of the file. */
function scanCsv(text: string, file: string, choices: ColumnChoices): Column[] {
  const lines = csvLines(text)
  const first = lines.next()
  if (first.done === true) return []
  const place = `${file}:${first.value.line}`
  if ('fault' in first.value) throw new CatalogueError(`${place}: ${first.value.fault}`)
  checkSize(file, 0, first.value.fields.length)
  const headings = readCells(first.value)
  const fields = csvFieldsOf(headings, choices.currency)
  const missing = requiredColumns.filter((name) => !fields.includes(name))
  if (missing.length > 0) throw new CatalogueError(`${place}: no column ${missing.join(', ')}`)
  const scanners = headings.map((heading, at) => new ColumnScanner(heading, fields[at]))
  let count = 0
  for (const record of lines) {
    count += 1
    checkSize(file, count, 0)
    if ('fault' in record) continue
    for (const [at, value] of readCells(record).entries()) scanners[at]?.add(value, record.line)
  }
  return scanners.map((scanner) => scanner.decide(choices))
}

function* readCsvEntries(
  text: string,
  file: string,
  columns: readonly Column[],
  currency: string,
): Generator<Entry> {
  const lines = csvLines(text)
  lines.next()
  for (const record of lines) {
    const place = `${file}:${record.line}`
    if ('fault' in record) {
      yield { place, lot: {}, faults: [record.fault] }
      continue
    }
    const values: Cell[] = []
    const cells: Cell[] = []
    for (const [at, value] of readCells(record).entries()) {
      const column = columns[at]
      if (value === '' || column === undefined || column.use === 'left_out') continue
      const { field, heading, isMadePublic } = column
      if (field !== undefined) values.push([field, value])
      if (field === undefined || isMadePublic || !termColumns.includes(field))
        cells.push([heading.toLowerCase(), value])
    }
    const faults = record.fields.length > columns.length ? ['more fields than columns'] : []
    yield { place, ...lotOf(values, cells, currency, faults) }
  }
}

/** The request of one line, and what is wrong with its amounts. `values` are its fields; `cells` go into its item. */
function lotOf(
  values: readonly Cell[],
  cells: readonly Cell[],
  currency: string,
  before: readonly string[],
): Pick<Entry, 'faults' | 'lot'> {
  const given = Object.fromEntries(values)
  const faults = [...before]
  if (new Set(values.filter(([name]) => name === 'reserve').map(([, value]) => value)).size > 1)
    faults.push('two columns give different reserves')
  const amount = (column: string, field: string): object => {
    const text = given[column]
    if (text === undefined) return {}
    const read = parseAmount(text, currency)
    if (read.ok) return { [field]: read.amount }
    faults.push(`${column}: ${amountFault(text, currency, read)}`)
    return {}
  }
  const estimate = { ...amount('low', 'low'), ...amount('high', 'high') }
  const lot = {
    ...(given['lot'] !== undefined && { lot: given['lot'] }),
    ...(given['title'] !== undefined && { title: given['title'] }),
    ...amount('opening', 'openingBid'),
    ...amount('fee', 'lotFee'),
    ...amount('reserve', 'reserve'),
    ...amount('buynow', 'buyNow'),
    ...(given['tags'] !== undefined && { tags: given['tags'].split(/[;|]/).map((tag) => tag.trim()) }),
    ...(given['related'] !== undefined && { related: given['related'].split(/[\s;|]+/) }),
    ...(cells.length > 0 && { item: itemOf(cells, estimate) }),
  }
  return { lot, faults }
}

/** `csvField` puts an apostrophe before what a spreadsheet would compute; reading takes it away again. */
const fromText = (text: string): string => (/^'+\s*'*[=+\-@]/.test(text) ? text.slice(1) : text)
