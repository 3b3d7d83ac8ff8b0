/**
 * Reads the catalogue of a sale, for the command line and the back office.
 *
 * CSV has a line for each lot, with the columns `lot`, `title` and `opening`, and optionally `reserve`, `buynow` and `tags`; all
 * others describe the item (lot-cells.ts). JSON is a list of what `POST /sales/:id/lots` takes.
 *
 * Invariant: every fault is reported with its line. Source: docs/protocol.md, "Sales"; spec CLI41.
 */
import { buyNowFault, ownTermsFault } from '../../../protocol/formats.ts'
import { type HttpRequestOf, readHttpBody } from '../../../protocol/http-bodies.ts'
import { isTooDeep } from '../../../protocol/json.ts'
import { depthMax, durationMsMax, lotsPerSaleMax } from '../../../protocol/limits.ts'
import { amountFault, parseAmount } from '../amounts.ts'
import { csvLines } from './csv.ts'
import { itemOf } from './lot-cells.ts'

/** The file is not a catalogue at all. */
export class CatalogueError extends Error {
  readonly code = 'catalogue_unreadable'
  readonly retryable = false
}

export type LotRequest = HttpRequestOf<'createLot'>

/** What the lines of a catalogue do not say. */
export interface LotPlan {
  readonly currency: string
  /** Epoch ms; absent: at once. */
  readonly opensAt?: number
  /** How long the first lot is open. */
  readonly durationMs: number
  /** How much later each further one closes. */
  readonly everyMs: number
  readonly softClose?: LotRequest['softClose']
  /** The image for a file name in `images`; `undefined`: there is no such file. Absent: images must be addresses. */
  readonly imageOf?: (fileName: string) => object | undefined
}

export interface Catalogue {
  readonly lots: readonly LotRequest[]
  /** Every line in order, with its own faults. */
  readonly entries: readonly Entry[]
  /** Each with file and line. With any of them nothing should be added. */
  readonly faults: readonly string[]
}

/** Columns of results, which a catalogue that was written has and a new one does not need. */
export const resultColumns = ['status', 'hammer', 'winner'] as const
const requiredColumns = ['lot', 'title', 'opening'] as const
export const termColumns: readonly string[] = [
  ...requiredColumns,
  'fee',
  'related',
  'reserve',
  'buynow',
  'tags',
  ...resultColumns,
]

/** Reading stops after this many lots, so that a huge file is refused quickly. */
const entriesMax = 10 * lotsPerSaleMax
/** JSON is parsed whole, so its values are counted first. This allows 500 for each lot of the largest sale. */
const jsonValuesMax = 500 * lotsPerSaleMax

interface Entry {
  /** Where it stands, as `FILE:12`. */
  readonly place: string
  readonly lot: Readonly<Record<string, unknown>>
  readonly faults: readonly string[]
}

export function readCatalogue(text: string, file: string, plan: LotPlan): Catalogue {
  const entries = /^\s*\[/.test(text) ? jsonEntries(text, file) : csvEntries(text, file, plan.currency)
  const lots: LotRequest[] = []
  const faults: string[] = []
  const numbers = new Set<unknown>()
  const checked: Entry[] = []
  for (const entry of entries) {
    if (checked.length === entriesMax)
      throw new CatalogueError(
        `${file}: more than ${entriesMax} lots, and a sale has at most ${lotsPerSaleMax}`,
      )
    const { faults: own, lot, place } = withImages(entry, plan)
    const { opensAt, softClose } = plan
    const whole = {
      // A plan that is too long is one fault, and none of each line.
      durationMs: Math.min(durationOf(plan, lots.length), durationMsMax),
      ...(opensAt !== undefined && { opensAt }),
      ...(softClose !== undefined && { softClose }),
      currency: plan.currency,
      ...lot,
    }
    const read = readHttpBody('createLot', JSON.stringify(whole))
    const found = [...own]
    if (own.length === 0) {
      const fault = read.ok ? termsFault(read.body) : read.message
      if (fault !== undefined) found.push(fault)
    }
    const { lot: number } = lot
    if (number !== undefined && numbers.has(number)) found.push(`lot ${String(number)} is there twice`)
    numbers.add(number)
    checked.push({ place, lot, faults: found })
    faults.push(...found.map((fault) => `${place}: ${fault}`))
    // What the house's own reader made of it, so that aliases and spaces are gone.
    if (read.ok) lots.push(read.body)
  }
  return {
    lots,
    entries: checked,
    faults: [...faults, ...planFaults(plan, lots.length, checked.length).map((one) => `${file}: ${one}`)],
  }
}

/** Replaces file names among the images of a lot. Anything malformed is left for the schema to report. */
function withImages(entry: Entry, { imageOf }: LotPlan): Entry {
  const item = entry.lot['item'] as { readonly images?: unknown } | null | undefined
  if (imageOf === undefined || !Array.isArray(item?.images)) return entry
  const faults = [...entry.faults]
  const images = item.images.map((image: { readonly url?: unknown } | null) => {
    const name = image?.url
    if (typeof name !== 'string' || name.includes('/')) return image
    const found = imageOf(name)
    if (found === undefined) faults.push(`images: ${name} is not among the pictures`)
    return { ...image, ...found }
  })
  return { ...entry, faults, lot: { ...entry.lot, item: { ...item, images } } }
}

const durationOf = ({ durationMs, everyMs }: LotPlan, before: number): number => durationMs + before * everyMs

/** What is wrong with the catalogue as a whole: `right` of its `count` lots are right by themselves. */
function planFaults(plan: LotPlan, right: number, count: number): string[] {
  if (count === 0) return ['no lots']
  const faults: string[] = []
  if (count > lotsPerSaleMax)
    faults.push(`${count} lots, and a sale has at most ${lotsPerSaleMax}: make several of it`)
  if (durationOf(plan, Math.max(0, right - 1)) > durationMsMax)
    faults.push('the last lot would be open for more than 366 days: choose a shorter --duration or --every')
  return faults
}

/** What the house would refuse of a lot whose fields are right, each by itself. */
function termsFault({
  buyNow,
  format = 'english',
  formatTerms,
  openingBid,
  reserve,
}: LotRequest): string | undefined {
  const own = ownTermsFault(format, formatTerms)
  return own ?? (format === 'english' ? buyNowFault({ buyNow, openingBid, reserve }) : undefined)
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

function* jsonEntries(text: string, file: string): Generator<Entry> {
  if (hasTooManyValues(text)) throw new CatalogueError(`${file}: more than ${jsonValuesMax} JSON values`)
  // The list itself is one level more than a request may have.
  if (isTooDeep(text, depthMax + 1))
    throw new CatalogueError(
      `${file}: nested too deeply: a lot has at most ${depthMax} levels of arrays and objects`,
    )
  let lots: readonly unknown[]
  try {
    lots = JSON.parse(text)
  } catch (error) {
    throw new CatalogueError(`${file}: not JSON: ${error instanceof Error ? error.message : String(error)}`)
  }
  for (const [at, lot] of lots.entries()) {
    const isObject = typeof lot === 'object' && lot !== null && !Array.isArray(lot)
    yield {
      place: `${file}, entry ${at + 1}`,
      lot: isObject ? (lot as Entry['lot']) : {},
      faults: isObject ? [] : ['not an object'],
    }
  }
}

function* csvEntries(text: string, file: string, currency: string): Generator<Entry> {
  let names: readonly string[] | undefined
  for (const one of csvLines(text)) {
    const place = `${file}:${one.line}`
    if ('fault' in one) {
      if (names === undefined) throw new CatalogueError(`${place}: ${one.fault}`)
      yield { place, lot: {}, faults: [one.fault] }
      continue
    }
    const { fields } = one
    if (names === undefined) {
      names = fields.map((name) => fromText(name.trim()).toLowerCase())
      const missing = requiredColumns.filter((name) => !names?.includes(name))
      if (missing.length > 0) throw new CatalogueError(`${place}: no column ${missing.join(', ')}`)
      continue
    }
    const values = names.map((name, at) => [name, fromText(fields[at]?.trim() ?? '')] as const)
    const faults = fields.length > names.length ? ['more fields than columns'] : []
    yield {
      place,
      ...lotOf(
        values.filter(([, value]) => value !== ''),
        currency,
        faults,
      ),
    }
  }
}

/** The request of one line, and what is wrong with its amounts. */
function lotOf(
  values: readonly (readonly [name: string, value: string])[],
  currency: string,
  before: readonly string[],
): Pick<Entry, 'faults' | 'lot'> {
  const given = Object.fromEntries(values)
  const faults = [...before]
  const amount = (column: string, field: string): object => {
    const text = given[column]
    if (text === undefined) return {}
    const read = parseAmount(text, currency)
    if (read.ok) return { [field]: read.amount }
    faults.push(`${column}: ${amountFault(text, currency, read)}`)
    return {}
  }
  const cells = values.filter(([name]) => name !== '' && !termColumns.includes(name))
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
