/** Reads one cell into the field of a lot that its column is mapped to. */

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
import { readJson } from '../../../protocol/socket/json.ts'
import { formatLocalTime } from '../../../protocol/values/local-time.ts'
import { visibleTextFault } from '../../../protocol/values/visible-text.ts'
import { amountText } from '../../core/amounts.ts'
import { cellAt } from '../tables/table.ts'
import { findWithheldField } from './anonymous-donors.ts'
import {
  encodeAddress,
  isFileName,
  meansNone,
  readLotNumber,
  splitList,
  splitPictures,
  splitTags,
} from './cell-values.ts'
import { readClosingTime } from './closing-times.ts'
import { listStoredIn, type StoredField, storedFields } from './fields.ts'
import { matchHeading } from './headings.ts'
import { isObject } from './lots.ts'
import { type MappedColumn, withoutPrefix } from './mapping.ts'
import { readMultiplier } from './read-multiplier.ts'
import { readAmount } from './read-prices.ts'
import type { Draft, RowCursor } from './row-cursor.ts'
import { matchSection } from './sections.ts'
import { deriveTitle } from './titles.ts'

const formulaError = /^#(REF!|VALUE!|DIV\/0!|NAME\?|NUM!|N\/A|¡\p{L}+!|#{3,})$/u

export function isReadable(cursor: RowCursor, column: MappedColumn): boolean {
  const { kind, text } = cellAt(cursor.row, column)
  if (text === '' && kind === undefined) return true
  const hidden = visibleTextFault(text.replace(/[\t\n\r]/g, ' '))
  if (kind === 'error' || formulaError.test(text))
    cursor.fail('cell_error', column, 'is a formula without a result: correct it, or type the value')
  else if (hidden !== undefined)
    cursor.fail('text_hidden', column, `${hidden}: type the text again`, /U\+\w+/.exec(hidden)?.[0])
  else return true
  return false
}

export function readCell(cursor: RowCursor, column: MappedColumn, draft: Draft): void {
  const { heading, isAlsoPublic, letter, target } = column
  const cell = cellAt(cursor.row, column)
  const text = ((target !== 'lot' && cell.shown) || cell.text).replace(/\r\n?/g, '\n')
  const name = withoutPrefix(heading).slice(0, privateHeadingLengthMax).trim() || `Column ${letter}`
  const withheld = findWithheldField(column, cursor.row, cursor.mapping)
  if (withheld !== undefined) {
    // The empty fact removes a name that an earlier import published. The mark also holds against the sale's own switch.
    draft.facts[name] = ''
    draft.private['Anonymous'] = 'yes'
    readDetail(cursor, { ...column, target: withheld }, draft, name, text)
    return
  }

  if (isAlsoPublic || target === 'public') draft.facts[name] = text
  switch (target) {
    case 'lot': {
      const number = readLotNumber(text)
      if (number !== undefined) draft.lot = number
      else if (text === '') cursor.fail('cell_empty', column, 'is empty: every lot needs a number')
      else cursor.fail('lot_invalid', column, 'is not a lot number such as 12, 12A or L-101')
      return
    }
    case 'title':
      readTitle(cursor, column, draft, text)
      return
    case 'opening': {
      const amount = readAmount(cursor, column)
      if (typeof amount === 'number') draft.openingBid = amount
      return
    }
    case 'reserve': {
      const amount = readAmount(cursor, column) ?? null
      if (amount !== null && (draft.reserve ?? amount) !== amount)
        cursor.fail('cells_conflict', column, 'differs from the reserve in another column')
      draft.reserve = amount ?? draft.reserve ?? null
      return
    }
    case 'buynow':
    case 'increment': {
      const amount = readAmount(cursor, column)
      if (amount === 0)
        cursor.notices.push(cursor.describeProblem('read_as_empty', column, 'was read as an empty cell'))
      draft[column.target === 'buynow' ? 'buyNow' : 'increment'] = amount || null
      return
    }
    default:
      readDetail(cursor, column, draft, name, text)
  }
}

/** A description that stands in for the title is also kept whole, if the title has only its beginning. */
function readTitle(cursor: RowCursor, column: MappedColumn, draft: Draft, text: string): void {
  const { heading, language = '' } = column
  draft.title = text.replace(/\s*[\t\n]\s*/g, ' ')
  const isLong = draft.title.length > titleLengthMax
  if (isLong || language !== '') {
    const isDescription =
      matchHeading(heading, cursor.mapping.currency)?.field !== 'title' &&
      !cursor.columns.some((other) => other.target === 'description' && (other.language ?? '') === language)
    if (isDescription) draft.descriptions = { ...draft.descriptions, [language]: text }
    if (isLong && isDescription) {
      draft.title = deriveTitle(text)
      const cause = 'is kept as the description, and its beginning becomes the title'
      cursor.notices.push(cursor.describeProblem('title_from_description', column, cause))
    } else if (isLong)
      cursor.fail('text_too_long', column, `is longer than ${titleLengthMax} characters`, titleLengthMax)
  }
  if (text === '') cursor.fail('cell_empty', column, 'is empty: every lot needs a title')
}

function readDetail(cursor: RowCursor, column: MappedColumn, draft: Draft, name: string, text: string): void {
  const { language = '', target } = column
  switch (target) {
    case 'closes':
      if (text !== '' && !meansNone(text)) readClose(cursor, column, draft)
      return
    case 'section':
      readSection(cursor, column, draft, text)
      return
    case 'contact':
      // The list of donors finds contact details by these words.
      draft.private[/donor|donante|^contact/i.test(name) ? name : `Donor contact: ${name}`] = text
      return
    case 'description':
      draft.descriptions = { ...draft.descriptions, [language]: text }
      return
    case 'images':
      addPictures(cursor, column, draft)
      return
    case 'tags':
      draft.tags = readTags(cursor, column, draft.tags ?? [])
      return
    case 'related':
      draft.related = limitList(cursor, column, splitList(text, /[\s;|,]/), relatedMax)
      if (!draft.related.every(isId)) cursor.fail('account_invalid', column, 'is not a list of account ids')
      return
    case 'value':
      draft.facts['value'] = readValue(cursor, column, text)
      return
    case 'private':
      // The consignor and the other known texts are stored under names in lower case.
      draft.private[
        listStoredIn('private').find((field) => field.name === name.toLowerCase())?.name ?? name
      ] = text
      return
    default:
      readStored(cursor, column, draft, text)
  }
}

function readStored(cursor: RowCursor, column: MappedColumn, draft: Draft, text: string): void {
  const field = storedFields.find((one) => one.field === column.target)
  if (field === undefined) return

  const values = field.place === 'private' ? draft.private : draft
  Object.assign(values, { [field.name]: readTyped(cursor, column, field, text) })
}

function readTyped(
  cursor: RowCursor,
  column: MappedColumn,
  { max = Number.POSITIVE_INFINITY, type }: StoredField,
  text: string,
): unknown {
  switch (type) {
    case 'amount':
      return readAmount(cursor, column) ?? null
    case 'lines':
      return limitList(cursor, column, splitList(text, /\n/), max)
    case 'units':
      return readMultiplier(cursor, column)
    case 'text':
      return text
  }
}

function readSection(cursor: RowCursor, column: MappedColumn, draft: Draft, text: string): void {
  const { sections = [] } = cursor.mapping.sale ?? {}
  draft.section = matchSection(text, sections)?.id ?? null
  if (draft.section !== null || text === '' || meansNone(text)) return
  const titles = sections.map(({ title }) => title).join(', ') || '–'
  cursor.fail(
    'section_unknown',
    column,
    `is not one of the sale's sections (${titles}): add it to the sale first`,
    titles,
  )
}

function readClose(cursor: RowCursor, column: MappedColumn, draft: Draft): void {
  const { closesAt, timeZone = new Intl.DateTimeFormat().resolvedOptions().timeZone } =
    cursor.mapping.sale ?? {}
  const atMs = readClosingTime(cursor.readText('closes'), timeZone, closesAt)
  if (atMs === undefined)
    cursor.fail('time_invalid', column, 'is not one clear date and time: write it as 2027-03-06 20:30')
  else {
    draft.closesAt = atMs
    const field = `${formatLocalTime(atMs, timeZone)} (${timeZone})`
    cursor.notices.push({ ...cursor.describeProblem('closes_read', column, `was read as ${field}`), field })
  }
}

/** Keeps the value as it was typed, unless a receipt would then read another amount. */
function readValue(cursor: RowCursor, column: MappedColumn, text: string): string {
  if (!/\d/.test(text)) return text
  const { currency } = cursor.mapping
  const cell = { ...cellAt(cursor.row, column), text }
  const read = cursor.amounts.read(cell)
  const typed = cursor.amounts.show(cell)
  const onReceipt = parseFairValue(typed, currency)
  if ('amount' in read) return onReceipt === read.amount ? typed : amountText(read.amount, currency)
  if (onReceipt !== undefined) cursor.fail(read.code, column, read.cause, currency)
  else
    cursor.skipped.push(
      cursor.describeProblem(
        'value_unread',
        column,
        `is not one amount in ${currency}, so the receipt will state no value`,
      ),
    )
  return typed
}

function limitList<Item>(cursor: RowCursor, column: MappedColumn, list: Item[], max: number): Item[] {
  if (list.length > max)
    cursor.fail('too_many', column, `has more than the ${max} entries that a lot can have`, max)
  return list
}

function readTags(cursor: RowCursor, column: MappedColumn, earlier: readonly string[]): string[] {
  const tags = splitTags(cellAt(cursor.row, column).text)
  if (tags.some((tag) => tag.length > tagLengthMax))
    cursor.fail('text_too_long', column, `has a tag of more than ${tagLengthMax} characters`, tagLengthMax)
  return limitList(cursor, column, [...new Set([...earlier, ...tags])], tagsPerAuctionMax)
}

export function addPictures(cursor: RowCursor, column: MappedColumn, draft: Draft): void {
  const pictures = readPictures(cursor, column)
  draft.pictures = [...(draft.pictures ?? []), ...pictures]
  draft.pictureColumns = new Map([
    ...(draft.pictureColumns ?? []),
    ...pictures.map(({ url }) => [url, column] as const),
  ])
}

function readPictures(cursor: RowCursor, column: MappedColumn): LotImage[] {
  const { text } = cellAt(cursor.row, column)
  if (/^(yes|y|s[ií]|x|true|false)$/i.test(text) || meansNone(text)) {
    cursor.notices.push(
      cursor.describeProblem('read_as_empty', column, 'names no picture and was read as an empty cell'),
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
  if (pictures.every(isValid)) return limitList(cursor, column, pictures as LotImage[], imagesMax)
  cursor.fail('picture_invalid', column, 'is not a list of https addresses or file names')
  return []
}
