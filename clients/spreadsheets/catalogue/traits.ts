/** Reduces the rows of a numbered file and the lots of a sale to the values that both have, so that they compare cheaply. */
import { listStoredIn, readStored } from './fields.ts'
import { groupItems } from './likeness.ts'
import { type Fields, type FileLot, isObject, readItem, type SaleLot, toText } from './lots.ts'
import { titleKey } from './photos.ts'

export interface Traits<Lot> {
  readonly lot: Lot
  /** Folded, as is the description. */
  readonly title: string
  readonly description: string
  /** One text for each of the file's other columns, apart from the prices. */
  readonly details: readonly string[]
  /** Equal for items with the same description and details. */
  readonly looks: string
  readonly prices: string
}

export type RowTraits = Traits<FileLot>
export type LotTraits = Traits<SaleLot>

const termPrices = listStoredIn('terms').filter(({ type }) => type === 'amount')
const priceNames = new Set([...termPrices.map(({ name }) => name.toLowerCase()), 'estimate', 'value'])

/** The texts of a row or a lot, by name in lower case. A row has only those that the file has a column for. */
function readValues(lot: FileLot | SaleLot): Map<string, string> {
  const inRow = (row: FileLot): Fields => ({
    ...row.facts,
    estimate: row.estimate,
    ...Object.fromEntries(listStoredIn('item').map((field) => [field.name, readStored(row, field)])),
  })
  const values = [
    ...Object.entries('facts' in lot ? inRow(lot) : readItem(lot.item)),
    ...Object.entries(lot.private ?? {}),
    ...termPrices.map((field) => [field.name, readStored(lot, field)] as const),
    ['tags', lot.tags] as const,
  ]
  return new Map(
    values
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name.toLowerCase(), foldValue(value)]),
  )
}

const foldValue = (value: unknown): string =>
  (Array.isArray(value) ? value.map(toText).join() : toText(value ?? '')).trim().toLowerCase()

const listDescriptions = (texts: unknown): string[] =>
  (isObject(texts) ? Object.values(texts) : [texts ?? '']).map((text) => titleKey(toText(text)))

/**
 * Titles such as "Pen 1" and "Pen 2" are renumbered with the rows. So a row that alone has the description, or else the details,
 * of one such lot is compared under that lot's title. A count passes titles from row to row, unlike a new year or size.
 */
function followCountedTitles(rows: readonly RowTraits[], lots: readonly LotTraits[]): RowTraits[] {
  const readKey = ({ description, details, looks, title }: Traits<unknown>): string =>
    description !== '' || details.some(Boolean) ? `${title.replace(/\d/g, '')} ${description || looks}` : ''
  const rowsByKey = groupItems(rows, readKey)
  const lotsByKey = groupItems(lots, readKey)
  const inFile = new Set(rows.map(({ title }) => title))
  const inSale = new Set(lots.map(({ title }) => title))

  return rows.map((row) => {
    const key = readKey(row)
    const [lot, rival] = lotsByKey.get(key) ?? []
    const isAlone = key !== '' && rival === undefined && rowsByKey.get(key)?.length === 1
    if (lot === undefined || !isAlone) return row
    return inFile.has(lot.title) || inSale.has(row.title) ? { ...row, title: lot.title } : row
  })
}

export function readTraits(
  fileLots: readonly FileLot[],
  existing: readonly SaleLot[],
): { rows: RowTraits[]; lots: LotTraits[] } {
  const rowValues = fileLots.map(readValues)
  const names = [...new Set(rowValues.flatMap((values) => [...values.keys()]))]
  const detailColumns = names.filter((name) => !priceNames.has(name))
  const priceColumns = names.filter((name) => priceNames.has(name))
  function describe<Lot extends FileLot | SaleLot>(
    lot: Lot,
    description: string,
    values = readValues(lot),
  ): Traits<Lot> {
    const details = detailColumns.map((name) => values.get(name) ?? '')
    const looks = JSON.stringify([description, details])
    const prices = priceColumns.map((name) => values.get(name)).join()
    return { lot, title: titleKey(lot.title ?? ''), description, details, looks, prices }
  }

  const rows = fileLots.map((lot, at) =>
    describe(lot, listDescriptions(lot.descriptions)[0] ?? '', rowValues[at]),
  )
  const hasDescriptions = fileLots.some(({ descriptions }) => descriptions !== undefined)
  const inFile = new Set(rows.map(({ description }) => description))
  const lots = existing.map((lot) => {
    // A lot may have more languages than the file.
    const texts = hasDescriptions ? listDescriptions(readItem(lot.item)['description']) : []
    return describe(lot, texts.find((text) => inFile.has(text)) ?? texts[0] ?? '')
  })
  return { rows: followCountedTitles(rows, lots), lots }
}

/** Counts the filled details that agree. The same description outweighs them all. */
export function measureFit(row: RowTraits, lot: LotTraits): number {
  const isSameText = row.description !== '' && row.description === lot.description
  const same = row.details.filter((text, at) => text !== '' && text === lot.details[at])
  return same.length + (isSameText ? row.details.length + 1 : 0)
}

/** A value that more lots share is compared with only this many, which keeps the cost in proportion to the rows. */
const sharersMax = 20

/** Finds out whether a row fits another lot of its title better than a given one. */
export class FitIndex {
  readonly #byValue = new Map<string, LotTraits[]>()
  readonly #byLooks = new Map<string, LotTraits>()

  constructor(lots: readonly LotTraits[]) {
    for (const lot of lots) {
      if (this.#byLooks.has(lot.title + lot.looks)) continue
      this.#byLooks.set(lot.title + lot.looks, lot)
      for (const key of FitIndex.#listKeys(lot)) {
        const sharers = this.#byValue.get(key) ?? []
        if (sharers.length < sharersMax) this.#byValue.set(key, [...sharers, lot])
      }
    }
  }

  static #listKeys({ description, details, title }: Traits<unknown>): string[] {
    return [description, ...details].flatMap((text, at) => (text === '' ? [] : `${title} ${at} ${text}`))
  }

  /** Lots of the row's title that share a value with it. */
  listSharers(row: RowTraits): LotTraits[] {
    const twin = this.#byLooks.get(row.title + row.looks)
    const sharers = FitIndex.#listKeys(row).flatMap((key) => this.#byValue.get(key) ?? [])
    return twin === undefined ? sharers : [twin, ...sharers]
  }

  findBetter(row: RowTraits, lot: LotTraits): LotTraits | undefined {
    if (row.looks === lot.looks) return undefined
    const fit = measureFit(row, lot)
    return this.listSharers(row).find((rival) => measureFit(row, rival) > fit)
  }
}
