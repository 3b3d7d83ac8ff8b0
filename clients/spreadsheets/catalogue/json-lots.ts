/** Reads a JSON catalogue. It is loaded on demand, because it needs the request schemas. */
import { buyNowFault, ownTermsFault } from '../../../protocol/auctions/formats.ts'
import { readHttpBody } from '../../../protocol/http/http-bodies.ts'
import { depthMax, lotsPerSaleMax } from '../../../protocol/limits.ts'
import { isTooDeep } from '../../../protocol/socket/json.ts'
import { type Cell, quote, type Row, SizeLimit, type Table, TableError } from '../tables/table.ts'
import { type Fields, isObject, toText } from './lots.ts'
import { mentionsReserve } from './private-data.ts'
import type { Problem } from './problems.ts'

export interface JsonLots {
  /** The valid entries, by their position in the list from 1. */
  readonly bodies: ReadonlyMap<number, Fields>
  readonly errors: readonly Problem[]
  readonly notices: readonly Problem[]
}

/** JSON is parsed whole, so its values are counted first. This allows 500 for each lot of the largest sale. */
const jsonValuesMax = 500 * lotsPerSaleMax

/** Counts commas, and so overestimates a little where texts contain them. */
function hasTooManyValues(json: string): boolean {
  let at = -1
  for (let count = 0; count < jsonValuesMax; count += 1) {
    at = json.indexOf(',', at + 1)
    if (at === -1) return false
  }
  return true
}

function parseList(text: string): readonly unknown[] {
  if (hasTooManyValues(text)) throw new TableError('too_large', `more than ${jsonValuesMax} JSON values`)
  // The list itself is one level more than a request may have.
  if (isTooDeep(text, depthMax + 1))
    throw new TableError(
      'too_large',
      `nested too deeply: a lot has at most ${depthMax} levels of arrays and objects`,
    )
  let list: unknown
  try {
    list = JSON.parse(text)
  } catch (error) {
    throw new TableError('damaged', `not JSON: ${error instanceof Error ? error.message : String(error)}`)
  }
  if (!Array.isArray(list))
    throw new TableError('unsupported_format', 'a JSON catalogue must be a list of lots')
  if (list.length > lotsPerSaleMax)
    throw new TableError(
      'too_large',
      `a sale can have at most ${lotsPerSaleMax} lots: split the file into several sales`,
    )
  return list
}

/** Returns the body as the server would read it, without the defaults that would overwrite an existing lot, or why it is invalid. */
function checkEntry(entry: unknown, currency: string, unknownFields: Set<string>): Fields | string {
  if (!isObject(entry)) return 'not an object'
  const hasDuration = (entry['durationMs'] ?? entry['duration'] ?? undefined) !== undefined
  // Pictures may be file names, and are checked with the lot.
  const images =
    isObject(entry['item']) && Array.isArray(entry['item']['images'])
      ? { images: entry['item']['images'] }
      : undefined
  const item = images && { item: { ...(entry['item'] as Fields), images: [] } }
  const read = readHttpBody(
    'createLot',
    JSON.stringify({ ...entry, ...item, ...(!hasDuration && { durationMs: 3_600_000 }) }),
  )
  if (!read.ok) return read.message
  for (const path of read.ignoredFields ?? []) unknownFields.add(path)
  const { durationMs, tags, ...body } = read.body
  const { format = 'english' } = body
  if ((body.currency ?? currency) !== currency) return `currency must be ${currency}, as in the sale`
  return (
    ownTermsFault(format, body.formatTerms) ??
    (format === 'english' ? buyNowFault(body) : undefined) ?? {
      ...body,
      ...(images && { item: { ...(body.item as Fields), ...images } }),
      ...(hasDuration && { durationMs }),
      ...('tags' in entry && { tags }),
    }
  )
}

/** Throws `TableError` if the text is not a list. */
export function readJsonCatalogue(text: string, currency: string): Table & { readonly json: JsonLots } {
  const bodies = new Map<number, Fields>()
  const errors: Problem[] = []
  const unknownFields = new Set<string>()
  const indexes = new Map<string, number>()
  const rows: Row[] = []
  const limit = new SizeLimit(lotsPerSaleMax)
  for (const [at, entry] of parseList(text).entries()) {
    const row = at + 1
    const body = checkEntry(entry, currency, unknownFields)
    if (typeof body === 'string') {
      errors.push({ code: 'lot_rejected', message: `entry ${row}: ${body}`, row, detail: body })
      continue
    }
    bodies.set(row, body)
    const cells: Cell[] = []
    for (const [name, value] of Object.entries(isObject(body['item']) ? body['item'] : {})) {
      const index = indexes.get(name) ?? indexes.size
      limit.checkColumn(index, row)
      indexes.set(name, index)
      cells[index] = { text: toText(value) }
    }
    limit.countCells(cells.length)
    rows.push({ number: row, cells })
  }
  const notices: Problem[] = []
  for (const heading of unknownFields) {
    const message = `${quote(heading)} is not a field of a lot`
    if (mentionsReserve(heading))
      errors.push({
        code: 'column_unset',
        message: `${message}, but looks like a reserve: call it "reserve", or remove it`,
        heading,
      })
    else notices.push({ code: 'field_unknown', message: `${message} and was left out`, heading })
  }
  const columns = [...indexes].map(([heading, index]) => ({ index, letter: '', heading }))
  return { otherSheets: [], headerRow: 0, columns, rows, notices: [], json: { bodies, errors, notices } }
}
