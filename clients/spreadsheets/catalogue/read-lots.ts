/** Turns the rows of a catalogue into lots, by a mapping of its columns. Every filled cell is used, skipped by the mapping, or reported. */

import { detailsFault, type LotImage } from '../../../protocol/auctions/lot-details.ts'
import { parseFairValue } from '../../../protocol/auctions/lot-value.ts'
import { isId } from '../../../protocol/ids.ts'
import {
  imagesMax,
  privateHeadingLengthMax,
  relatedMax,
  tagLengthMax,
  tagsPerAuctionMax,
  titleLengthMax,
} from '../../../protocol/limits.ts'
import { type Amount, defaultIncrements, digitsOf, nextRung, rungAtOrBelow } from '../../../protocol/money.ts'
import { incrementsForMode } from '../../../protocol/sales/sale-modes.ts'
import { readJson } from '../../../protocol/socket/json.ts'
import { formatLocalTime } from '../../../protocol/values/local-time.ts'
import { visibleTextFault } from '../../../protocol/values/visible-text.ts'
import { amountText, formatAmount } from '../../core/amounts.ts'
import { cellAt, quote, type Row } from '../tables/table.ts'
import { findWithheldField } from './anonymous-donors.ts'
import type { CatalogueFile } from './catalogue-file.ts'
import {
  AmountReader,
  encodeAddress,
  findDecimalMarks,
  isFileName,
  meansNone,
  meansWithdrawn,
  readLotNumber,
  splitList,
  splitPictures,
  splitTags,
} from './cell-values.ts'
import { readClosingTime } from './closing-times.ts'
import { amountFields, type Field, privateFields, type StoredField, storedFields } from './fields.ts'
import { matchHeading } from './headings.ts'
import { type FileLot, isObject, toText } from './lots.ts'
import { type MappedColumn, type Mapping, withoutPrefix } from './mapping.ts'
import { checkMapping } from './mapping-checks.ts'
import { isOtherRow } from './other-rows.ts'
import { cellProblem, groupNotices, type Problem } from './problems.ts'
import { readUnits } from './quantities.ts'
import { matchSection } from './sections.ts'
import { deriveTitle } from './titles.ts'

export interface FileLots {
  /** The rows without errors, in the order of the file. */
  readonly lots: readonly FileLot[]
  /** With any of these, nothing may be imported. */
  readonly errors: readonly Problem[]
  /** What the user should know about how the file was read. */
  readonly notices: readonly Problem[]
}

type Draft = { -readonly [Name in keyof FileLot]?: FileLot[Name] } & {
  facts: Record<string, unknown>
  private: Record<string, string>
}

const formulaError = /^#(REF!|VALUE!|DIV\/0!|NAME\?|NUM!|N\/A|¡\p{L}+!|#{3,})$/u

export function readLots(file: CatalogueFile, mapping: Mapping): FileLots {
  const columnErrors = checkMapping(file, mapping)
  const reader = new RowReader(file, mapping)
  const lots: FileLot[] = []
  if (!columnErrors.some(({ code }) => code === 'column_missing'))
    for (const row of file.rows) {
      const lot = reader.read(row)
      if (lot !== undefined) lots.push(lot)
    }
  const errors = [...columnErrors, ...(file.json?.errors ?? []), ...reader.errors]
  if (errors.length === 0 && lots.length === 0)
    errors.push({ code: 'no_lots', message: 'the file has no lots' })
  const notices: Problem[] = [
    // The mapping says what becomes of such columns.
    ...file.notices.filter(({ code }) => code !== 'heading_repeated' && code !== 'heading_missing'),
    ...(file.json?.notices ?? []),
    ...reader.skipped,
    ...groupNotices(reader.notices),
  ]
  if (lots[0]?.isNumbered)
    notices.push({
      code: 'lots_numbered',
      message: 'there is no column of lot numbers, so new lots are numbered in the order of the file',
    })
  return { lots, errors, notices }
}

/** The rows among `numbers` that have a title and an amount or a lot number, so that skipping them probably loses a lot. */
export function findLikelyLots(
  { rows }: CatalogueFile,
  mapping: Mapping,
  numbers: readonly number[],
): number[] {
  const wanted = new Set(numbers)
  const has = (row: Row, targets: readonly string[], shape: RegExp): boolean =>
    mapping.columns.some((column) => targets.includes(column.target) && shape.test(cellAt(row, column).text))
  return rows
    .filter((row) => wanted.has(row.number))
    .filter((row) => has(row, ['title', 'description'], /\p{L}/u))
    .filter((row) => has(row, ['lot', 'value', ...amountFields], /\d/))
    .map(({ number }) => number)
}

class RowReader {
  readonly errors: Problem[] = []
  readonly notices: Problem[] = []
  /** Notices that are listed row by row. */
  readonly skipped: Problem[] = []
  readonly #file: CatalogueFile
  readonly #mapping: Mapping
  readonly #columns: readonly MappedColumn[]
  readonly #byField: ReadonlyMap<string, MappedColumn>
  readonly #amounts: AmountReader
  /** The row of each lot number so far. */
  readonly #rows = new Map<string, number>()
  #row: Row = { number: 0, cells: [] }

  constructor(file: CatalogueFile, mapping: Mapping) {
    this.#file = file
    this.#mapping = mapping
    this.#columns = mapping.columns.filter(({ target }) => target !== 'skip' && target !== 'unset')
    this.#byField = new Map(this.#columns.map((column) => [column.target, column]))
    const texts = this.#columns
      .filter(({ target }) => target === 'value' || amountFields.includes(target as Field))
      .flatMap((column) => file.rows.map((row) => cellAt(row, column)))
      .flatMap(({ kind, text }) => (kind === undefined ? text : []))
    const { currency, decimalMark } = mapping
    this.#amounts = new AmountReader(
      currency,
      decimalMark === undefined ? findDecimalMarks(texts) : [decimalMark],
    )
  }

  /** Returns `undefined` for a row that has errors or is not a lot. */
  read(row: Row): FileLot | undefined {
    this.#row = row
    const errorCount = this.errors.length
    const lot = this.#file.json === undefined ? this.#readCells() : this.#readEntry()
    if (lot === undefined) return undefined
    if (lot.lot !== undefined && !lot.isWithdrawn) {
      const earlier = this.#rows.get(lot.lot)
      if (earlier === undefined) this.#rows.set(lot.lot, row.number)
      else {
        const place = {
          row: row.number,
          column: this.#byField.get('lot'),
          value: this.#text('lot') || lot.lot,
        }
        this.errors.push(
          cellProblem('lot_repeated', place, `is already the lot number of row ${earlier}`, earlier),
        )
      }
    }
    return this.errors.length === errorCount ? ({ ...lot, row: row.number } as FileLot) : undefined
  }

  #text(field: Field): string {
    const column = this.#byField.get(field)
    return column === undefined ? '' : cellAt(this.#row, column).text
  }

  #problem(
    code: Problem['code'],
    column: MappedColumn | undefined,
    cause: string,
    detail?: string | number,
  ): Problem {
    const value = column && this.#amounts.show(cellAt(this.#row, column))
    return cellProblem(code, { row: this.#row.number, column, value }, cause, detail)
  }

  #fail(
    code: Problem['code'],
    column: MappedColumn | undefined,
    cause: string,
    detail?: string | number,
  ): undefined {
    this.errors.push(this.#problem(code, column, cause, detail))
  }

  /** The schema has checked a JSON entry already. The mapping decides only which members of its `item` are public. */
  #readEntry(): Draft {
    const {
      item,
      private: texts,
      lot,
      title,
      openingBid,
      ...terms
    } = this.#file.json?.bodies.get(this.#row.number) ?? {}
    const draft = { lot, title, openingBid, terms, facts: {}, private: { ...(texts as object) } } as Draft
    if (typeof item === 'string') draft.descriptions = { '': item }
    for (const column of this.#columns) {
      const { heading, target } = column
      const value = isObject(item) ? item[heading] : undefined
      if (value === undefined) continue
      if (target === 'images') this.#addPictures(column, draft)
      else if (target === 'private' || privateFields.includes(target as Field))
        draft.private[target === 'private' ? heading : target] = toText(value)
      else draft.facts[heading] = value
    }
    return draft
  }

  #readCells(): Draft | undefined {
    if (this.#isNotALot()) {
      const value = this.#row.cells.flatMap((cell) => cell?.text ?? []).join(' ')
      this.skipped.push(
        cellProblem('row_skipped', { row: this.#row.number, value }, 'is not a lot and was skipped'),
      )
      return undefined
    }
    const errorCount = this.errors.length
    const draft: Draft = { facts: Object.create(null), private: Object.create(null) }
    if (!this.#byField.has('lot'))
      Object.assign(draft, { lot: String(this.#rows.size + 1), isNumbered: true })
    for (const column of this.#columns) if (this.#isReadable(column)) this.#readCell(column, draft)
    if (meansWithdrawn(this.#text('status'))) {
      // Such a row is often incomplete, and only has to identify its lot.
      this.errors.length = errorCount
      return { lot: '', ...draft, isWithdrawn: true }
    }
    if (this.errors.length === errorCount) this.#readEstimate(draft)
    if (this.errors.length === errorCount) this.#checkPrices(draft)
    return draft
  }

  #isNotALot(): boolean {
    const [number, title] = (['lot', 'title'] as const).map((field) =>
      this.#byField.has(field) ? this.#text(field) : undefined,
    )
    if (isOtherRow(this.#row.cells, number, title)) return true
    return !number && !title && this.#row === this.#file.rows.at(-1) && this.#isSum()
  }

  /** Whether the row's opening bid is the sum of those above it. */
  #isSum(): boolean {
    const column = this.#byField.get('opening')
    if (column === undefined) return false
    const amounts = this.#file.rows
      .map((row) => this.#amounts.read(cellAt(row, column)))
      .map((read) => ('amount' in read ? read.amount : 0))
    const last = amounts.pop()
    return amounts.length > 1 && last === amounts.reduce((sum, amount) => sum + amount, 0)
  }

  #isReadable(column: MappedColumn): boolean {
    const { kind, text } = cellAt(this.#row, column)
    if (text === '' && kind === undefined) return true
    const hidden = visibleTextFault(text.replace(/[\t\n\r]/g, ' '))
    if (kind === 'error' || formulaError.test(text))
      this.#fail('cell_error', column, 'is a formula without a result: correct it, or type the value')
    else if (hidden !== undefined)
      this.#fail('text_hidden', column, `${hidden}: type the text again`, /U\+\w+/.exec(hidden)?.[0])
    else return true
    return false
  }

  #readCell(column: MappedColumn, draft: Draft): void {
    const { heading, isAlsoPublic, letter, target } = column
    const cell = cellAt(this.#row, column)
    const text = ((target !== 'lot' && cell.shown) || cell.text).replace(/\r\n?/g, '\n')
    const name = withoutPrefix(heading).slice(0, privateHeadingLengthMax).trim() || `Column ${letter}`
    const withheld = findWithheldField(column, this.#row, this.#mapping)
    if (withheld !== undefined) {
      // The empty fact removes a name that an earlier import published. The mark also holds against the sale's own switch.
      draft.facts[name] = ''
      draft.private['Anonymous'] = 'yes'
      this.#readDetail({ ...column, target: withheld }, draft, name, text)
      return
    }

    if (isAlsoPublic || target === 'public') draft.facts[name] = text
    switch (target) {
      case 'lot': {
        const number = readLotNumber(text)
        if (number !== undefined) draft.lot = number
        else if (text === '') this.#fail('cell_empty', column, 'is empty: every lot needs a number')
        else this.#fail('lot_invalid', column, 'is not a lot number such as 12, 12A or L-101')
        return
      }
      case 'title':
        this.#readTitle(column, draft, text)
        return
      case 'opening': {
        const amount = this.#readAmount(column)
        if (typeof amount === 'number') draft.openingBid = amount
        return
      }
      case 'reserve': {
        const amount = this.#readAmount(column) ?? null
        if (amount !== null && (draft.reserve ?? amount) !== amount)
          this.#fail('cells_conflict', column, 'differs from the reserve in another column')
        draft.reserve = amount ?? draft.reserve ?? null
        return
      }
      case 'buynow':
      case 'increment': {
        const amount = this.#readAmount(column)
        if (amount === 0)
          this.notices.push(this.#problem('read_as_empty', column, 'was read as an empty cell'))
        draft[column.target === 'buynow' ? 'buyNow' : 'increment'] = amount || null
        return
      }
      default:
        this.#readDetail(column, draft, name, text)
    }
  }

  /** A description that stands in for the title is also kept whole, if the title has only its beginning. */
  #readTitle(column: MappedColumn, draft: Draft, text: string): void {
    const { heading, language = '' } = column
    draft.title = text.replace(/\s*[\t\n]\s*/g, ' ')
    const isLong = draft.title.length > titleLengthMax
    if (isLong || language !== '') {
      const isDescription =
        matchHeading(heading, this.#mapping.currency)?.field !== 'title' &&
        !this.#columns.some((other) => other.target === 'description' && (other.language ?? '') === language)
      if (isDescription) draft.descriptions = { ...draft.descriptions, [language]: text }
      if (isLong && isDescription) {
        draft.title = deriveTitle(text)
        const cause = 'is kept as the description, and its beginning becomes the title'
        this.notices.push(this.#problem('title_from_description', column, cause))
      } else if (isLong)
        this.#fail('text_too_long', column, `is longer than ${titleLengthMax} characters`, titleLengthMax)
    }
    if (text === '') this.#fail('cell_empty', column, 'is empty: every lot needs a title')
  }

  #readDetail(column: MappedColumn, draft: Draft, name: string, text: string): void {
    const { language = '', target } = column
    switch (target) {
      case 'closes':
        if (text !== '' && !meansNone(text)) this.#readClose(column, draft)
        return
      case 'section':
        this.#readSection(column, draft, text)
        return
      case 'contact':
        // The list of donors finds contact details by these words.
        draft.private[/donor|donante|^contact/i.test(name) ? name : `Donor contact: ${name}`] = text
        return
      case 'description':
        draft.descriptions = { ...draft.descriptions, [language]: text }
        return
      case 'images':
        this.#addPictures(column, draft)
        return
      case 'tags':
        draft.tags = this.#readTags(column, draft.tags ?? [])
        return
      case 'related':
        draft.related = this.#limit(column, splitList(text, /[\s;|,]/), relatedMax)
        if (!draft.related.every(isId)) this.#fail('account_invalid', column, 'is not a list of account ids')
        return
      case 'value':
        draft.facts['value'] = this.#readValue(column, text)
        return
      case 'private':
        draft.private[name] = text
        return
      default:
        this.#readStored(column, draft, text)
    }
  }

  #readStored(column: MappedColumn, draft: Draft, text: string): void {
    const field = storedFields.find((one) => one.field === column.target)
    if (field === undefined) return

    const values = field.place === 'private' ? draft.private : draft
    Object.assign(values, { [field.name]: this.#readTyped(column, field, text) })
  }

  #readTyped(
    column: MappedColumn,
    { max = Number.POSITIVE_INFINITY, type }: StoredField,
    text: string,
  ): unknown {
    switch (type) {
      case 'amount':
        return this.#readAmount(column) ?? null
      case 'lines':
        return this.#limit(column, splitList(text, /\n/), max)
      case 'units':
        return this.#readUnits(column, text, max)
      case 'text':
        return text
    }
  }

  #readUnits(column: MappedColumn, text: string, max: number): number | null | undefined {
    const units = readUnits(text, this.#row, this.#mapping.columns)
    if (units === undefined || units < 1 || units > max)
      return this.#fail(
        'units_invalid',
        column,
        `is not a number of units from 1 to ${max}: use digits only`,
        max,
      )
    if (units === 1) return null

    this.notices.push(this.#problem('bids_multiplied', column, 'makes the winner pay the bid for each unit'))
    return units
  }

  #readSection(column: MappedColumn, draft: Draft, text: string): void {
    const { sections = [] } = this.#mapping.sale ?? {}
    draft.section = matchSection(text, sections)?.id ?? null
    if (draft.section !== null || text === '' || meansNone(text)) return
    const titles = sections.map(({ title }) => title).join(', ') || '–'
    this.#fail(
      'section_unknown',
      column,
      `is not one of the sale's sections (${titles}): add it to the sale first`,
      titles,
    )
  }

  #readClose(column: MappedColumn, draft: Draft): void {
    const { closesAt, timeZone = new Intl.DateTimeFormat().resolvedOptions().timeZone } =
      this.#mapping.sale ?? {}
    const atMs = readClosingTime(this.#text('closes'), timeZone, closesAt)
    if (atMs === undefined)
      this.#fail('time_invalid', column, 'is not one clear date and time: write it as 2027-03-06 20:30')
    else {
      draft.closesAt = atMs
      const field = `${formatLocalTime(atMs, timeZone)} (${timeZone})`
      this.notices.push({ ...this.#problem('closes_read', column, `was read as ${field}`), field })
    }
  }

  /** Keeps the value as it was typed, unless a receipt would then read another amount. */
  #readValue(column: MappedColumn, text: string): string {
    if (!/\d/.test(text)) return text
    const { currency } = this.#mapping
    const cell = { ...cellAt(this.#row, column), text }
    const read = this.#amounts.read(cell)
    const typed = this.#amounts.show(cell)
    const onReceipt = parseFairValue(typed, currency)
    if ('amount' in read) return onReceipt === read.amount ? typed : amountText(read.amount, currency)
    if (onReceipt !== undefined) this.#fail(read.code, column, read.cause, currency)
    else
      this.skipped.push(
        this.#problem(
          'value_unread',
          column,
          `is not one amount in ${currency}, so the receipt will state no value`,
        ),
      )
    return typed
  }

  /** Returns `null` for an empty cell, and `undefined` after an error. */
  #readAmount(column: MappedColumn): Amount | null | undefined {
    const cell = cellAt(this.#row, column)
    if (cell.text === '') return null
    if (meansNone(cell.text)) {
      this.notices.push(this.#problem('read_as_empty', column, 'was read as an empty cell'))
      return null
    }
    const { currency } = this.#mapping
    const read = this.#amounts.read({ ...cell, text: cell.shown ?? cell.text })
    if ('code' in read) return this.#fail(read.code, column, read.cause, currency)
    if (read.isRounded || cell.shown !== undefined)
      this.notices.push(
        this.#problem('amount_rounded', column, `was rounded to ${formatAmount(read.amount, currency)}`),
      )
    return read.amount
  }

  #limit<Item>(column: MappedColumn, list: Item[], max: number): Item[] {
    if (list.length > max)
      this.#fail('too_many', column, `has more than the ${max} entries that a lot can have`, max)
    return list
  }

  #readTags(column: MappedColumn, earlier: readonly string[]): string[] {
    const tags = splitTags(cellAt(this.#row, column).text)
    if (tags.some((tag) => tag.length > tagLengthMax))
      this.#fail('text_too_long', column, `has a tag of more than ${tagLengthMax} characters`, tagLengthMax)
    return this.#limit(column, [...new Set([...earlier, ...tags])], tagsPerAuctionMax)
  }

  #addPictures(column: MappedColumn, draft: Draft): void {
    const pictures = this.#readPictures(column)
    draft.pictures = [...(draft.pictures ?? []), ...pictures]
    draft.pictureColumns = new Map([
      ...(draft.pictureColumns ?? []),
      ...pictures.map(({ url }) => [url, column] as const),
    ])
  }

  #readPictures(column: MappedColumn): LotImage[] {
    const { text } = cellAt(this.#row, column)
    if (/^(yes|y|s[ií]|x|true|false)$/i.test(text) || meansNone(text)) {
      this.notices.push(
        this.#problem('read_as_empty', column, 'names no picture and was read as an empty cell'),
      )
      return []
    }
    const json = text.startsWith('[') ? readJson(text) : undefined
    const pictures: unknown[] =
      json?.ok && Array.isArray(json.value)
        ? json.value
        : splitPictures(text).map((url) => ({ url: encodeAddress(url) }))
    const isValid = (picture: unknown): boolean =>
      isObject(picture) &&
      typeof picture['url'] === 'string' &&
      detailsFault({
        images: [isFileName(picture['url']) ? { ...picture, url: '/pictures/a.jpg' } : picture],
      }) === undefined
    if (pictures.every(isValid)) return this.#limit(column, pictures as LotImage[], imagesMax)
    this.#fail('picture_invalid', column, 'is not a list of https addresses or file names')
    return []
  }

  #readEstimate(draft: Draft): void {
    const [lowColumn, highColumn, column] = ['low', 'high', 'estimate'].map((field) =>
      this.#byField.get(field),
    )
    if ((lowColumn ?? highColumn ?? column) === undefined) return
    const words = new Set<string>()
    const [low, high] = [lowColumn, highColumn].map((one) => {
      const text = one === undefined ? '' : cellAt(this.#row, one).text
      if (one === undefined || /\d|^$/.test(text) || meansNone(text)) return one && this.#readAmount(one)
      // "Priceless", "On request".
      words.add(text)
      return null
    })
    const single = this.#byField.get('estimate')
    const cell = single && cellAt(this.#row, single)
    const text = cell?.unit === undefined ? this.#text('estimate') : this.#amounts.show(cell)
    const written = text === '' ? undefined : (this.#amounts.readRange(text) ?? text)
    const least = low ?? high ?? undefined
    if (least === undefined) {
      draft.estimate = words.size === 0 ? (written ?? null) : [...words.add(text)].filter(Boolean).join(' – ')
      return
    }
    draft.estimate = { low: least, high: high ?? least }
    if (words.size > 0)
      this.#fail(
        'amount_invalid',
        typeof low === 'number' ? highColumn : lowColumn,
        'is not an amount, but the other estimate is',
        this.#mapping.currency,
      )
    else if (draft.estimate.high < least) this.#failBelow(highColumn, lowColumn)
    else if (written !== undefined && JSON.stringify(written) !== JSON.stringify(draft.estimate))
      this.#fail('cells_conflict', column, 'differs from the low and high estimates')
  }

  #failBelow(column: MappedColumn | undefined, other: MappedColumn | undefined): void {
    const cause =
      other && `is below ${quote(other.heading)}, which is ${quote(cellAt(this.#row, other).text)}`
    this.#fail('amount_too_low', column, cause ?? 'is too low', other?.heading)
  }

  #checkPrices(draft: Draft): void {
    const { buyNow, estimate, openingBid, reserve } = draft
    const column = this.#byField.get('opening')
    if (openingBid === undefined) {
      const single = typeof estimate === 'string' ? this.#amounts.read({ text: estimate }) : undefined
      const low = isObject(estimate) ? estimate.low : single && 'amount' in single ? single.amount : undefined
      // An estimate and a value are for the whole lot, and the opening bid is for one unit.
      const units = draft.multiplier ?? 1
      const suggested =
        low === undefined ? this.#startFromValue(draft, units) : this.#suggestOpening(low / units)
      if (suggested !== undefined) draft.suggestedOpening = suggested
      else if (column !== undefined || !this.#mapping.isUpdate) {
        const empty =
          column ?? this.#byField.get('low') ?? this.#byField.get('estimate') ?? this.#byField.get('value')
        if (empty && cellAt(this.#row, empty).text !== '')
          this.#fail(
            'amount_invalid',
            empty,
            'is not an amount: every lot needs an opening bid',
            this.#mapping.currency,
          )
        else this.#fail('cell_empty', empty, 'is empty: every lot needs an opening bid')
      }
    }
    if (typeof buyNow !== 'number') return
    if (buyNow < (openingBid ?? 0)) this.#failBelow(this.#byField.get('buynow'), column)
    else if (buyNow < (reserve ?? 0))
      this.#failBelow(this.#byField.get('buynow'), this.#byField.get('reserve'))
  }

  /** Rounds to the nearest bid on the lot's increments. */
  #startFromValue({ facts, increment }: Draft, units: number): Amount | undefined {
    const { currency, sale: { increments, mode } = {}, valuePercent } = this.#mapping
    if (valuePercent === undefined) return undefined
    const value = Math.ceil((parseFairValue(String(facts['value']), currency) ?? 0) / units)
    if (!value) return undefined
    const table = increment
      ? [{ from: 0, step: increment }]
      : (increments ?? (mode ? incrementsForMode(mode, currency) : defaultIncrements(currency)))
    const exact = Math.round((value * valuePercent) / 100)
    const below = rungAtOrBelow(table, exact)
    const above = nextRung(table, exact)
    const amount = below > 0 && exact - below < above - exact ? below : Math.min(above, value)
    const cause = `a new lot opens at ${valuePercent}% of its value, rounded to an increment: ${formatAmount(amount, currency)}`
    this.notices.push(this.#problem('opening_from_value', undefined, cause))
    return amount
  }

  #suggestOpening(low: Amount): Amount {
    const { currency, openingPercent = 50 } = this.#mapping
    const unit = 10 ** digitsOf(currency)
    const amount = Math.ceil((low * openingPercent) / 100 / unit) * unit
    const cause = `has no opening bid, so a new lot opens at ${openingPercent}% of its low estimate: ${formatAmount(amount, currency)}`
    this.notices.push({
      ...this.#problem('opening_from_estimate', undefined, cause),
      message: `row ${this.#row.number} ${cause}`,
    })
    return amount
  }
}
