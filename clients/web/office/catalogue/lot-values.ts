/** Converts a lot to the text of its fields, and edited fields to a request. The lot form and the table both use this. */

import { detailsOf, type LotImage } from '../../../../protocol/auctions/lot-details.ts'
import type { HttpRequestOf } from '../../../../protocol/http/http-bodies.ts'
import { itemLengthMax, tagLengthMax, tagsPerAuctionMax } from '../../../../protocol/limits.ts'
import type { StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import { isLotNumber, nextLotNumber } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { amountText } from '../../../core/amounts.ts'
import {
  listStoredIn,
  lotFields,
  readStored,
  type StoredField,
  type StoredName,
  storedFields,
} from '../../../spreadsheets/catalogue/fields.ts'
import { detailNames } from '../../../spreadsheets/catalogue/lots.ts'
import { t, translated } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { tagsOf } from '../../base/words.ts'
import { findChanges } from '../../staff/edits.ts'
import {
  formatAmountField,
  readAmountField,
  readCountField,
  readTimeField,
} from '../../staff/typed-values.ts'

export type Pair = readonly [name: string, text: string]

const privateNames = listStoredIn('private').map(({ name }) => name)
export type LotText = StoredName | 'lot' | 'title' | 'tags' | 'low' | 'high' | 'estimateWords' | 'value'

export interface LotValues extends Readonly<Record<LotText, string>> {
  /** By language. A description without a language has the name `''`. */
  readonly descriptions: readonly Pair[]
  readonly images: readonly LotImage[]
  readonly facts: readonly Pair[]
  readonly otherPrivate: readonly Pair[]
}

export interface NewLotValues extends LotValues {
  readonly closesAt: string
}

const mapStored = (toText: (field: StoredField) => string): Record<StoredName, string> =>
  Object.fromEntries(storedFields.map((field) => [field.name, toText(field)])) as Record<StoredName, string>

export const lotLabels: Readonly<Record<keyof LotValues, string>> = {
  ...mapStored(({ label }) => translated(label)),
  lot: translated(lotFields.lot.label),
  title: translated(lotFields.title.label),
  descriptions: translated(lotFields.description.label),
  images: translated(lotFields.images.label),
  tags: translated(lotFields.tags.label),
  low: translated(lotFields.low.label),
  high: translated(lotFields.high.label),
  estimateWords: translated(lotFields.estimate.label),
  value: t`Fair market value`,
  facts: t`Public facts`,
  otherPrivate: t`Other private fields`,
}

type Fields = Record<string, unknown>
const ownFieldNames: readonly string[] = [...detailNames, 'value']
const isPrivateName = (name: string): boolean => privateNames.some((one) => one === name)

function readItem(item: unknown): Fields {
  if (typeof item === 'string') return item.trim() === '' ? {} : { description: item }
  return typeof item === 'object' && item !== null && !Array.isArray(item) ? { ...item } : {}
}

/** Other members of an item, such as an integrator's nested data, have no field and are kept as they are. */
const isFact = ([name, value]: readonly [string, unknown]): boolean =>
  !ownFieldNames.includes(name) && typeof value !== 'object'

function formatTyped({ type }: StoredField, value: unknown, currency: string): string {
  if (type === 'amount') return formatAmountField(value as number | undefined, currency)
  return Array.isArray(value) ? value.join('\n') : String(value ?? '')
}

/** Returns `null` for an empty field. */
function readTyped(
  { max = Number.MAX_SAFE_INTEGER, name, type }: StoredField,
  text: string,
  currency: string,
): unknown {
  if (text.trim() === '') return null

  switch (type) {
    case 'amount':
      return readAmountField(name, text, currency)
    case 'lines':
      return text
        .split('\n')
        .map((line) => line.trim())
        .filter(Boolean)
    case 'units':
      return readCountField(name, text, max)
    case 'text':
      return text.trim()
  }
}

export function formatLot(terms: StaffTermsBody): LotValues {
  const details = detailsOf(terms.item)
  const { description = '', estimate, images = [] } = details
  const amount = (value: number | undefined): string => formatAmountField(value, terms.currency)
  const range = typeof estimate === 'object' ? estimate : undefined
  const hidden = terms.private ?? {}
  const places = { terms, item: details, private: hidden }

  return {
    ...mapStored((field) => formatTyped(field, readStored(places[field.place], field), terms.currency)),
    lot: terms.lot ?? '',
    title: terms.title,
    descriptions: typeof description === 'string' ? [['', description]] : Object.entries(description),
    images,
    tags: terms.tags.join(', '),
    low: amount(range?.low),
    high: amount(range?.high),
    estimateWords: typeof estimate === 'string' ? estimate : '',
    value: formatValue(readItem(terms.item)['value']),
    facts: Object.entries(readItem(terms.item))
      .filter(isFact)
      .map(([name, value]) => [name, String(value)]),
    otherPrivate: Object.entries(hidden).filter(([name]) => !isPrivateName(name)),
  }
}

/** Names the fields in which two versions of a lot differ, for a message. */
export function listChangedFields(before: StaffTermsBody, after: StaffTermsBody): string {
  const names = Object.keys(findChanges(formatLot(before), formatLot(after))) as (keyof LotValues)[]
  return names.map((name) => lotLabels[name]).join(', ')
}

/** Returns `from`, or the first number after it that is not taken. */
export function findFreeNumber(from: string, taken: readonly string[]): string {
  const numbers = new Set(taken)
  let number = from
  while (numbers.has(number)) number = nextLotNumber([number])
  return number
}

export const describeTakenNumber = (lot: string): string =>
  t`The sale already has a lot ${lot}. Choose another number.`

/** Returns epoch ms. */
export function readClosing(text: string, zone: string, opensAt: number, nowMs: number): number {
  const atMs = readTimeField('closesAt', text, zone)
  if (atMs === null || atMs <= nowMs) throw new FieldError('closesAt', t`Choose a time in the future.`)
  if (atMs <= opensAt) throw new FieldError('closesAt', t`Choose a time after bidding opens.`)
  return atMs
}

export function readLotNumber(text: string): string {
  const number = text
    .replace(/\s/g, '')
    .replace(/^(\D*)0+/, '$1')
    .toUpperCase()
  if (!isLotNumber(number)) throw new FieldError('lot', t`Enter a lot number such as 12 or 12A.`)
  return number
}

/** Bidders see every field of a request except `private`. */
export const needsReason = (terms: StaffTermsBody, patch: object): boolean =>
  terms.hasBids && Object.keys(patch).some((name) => name !== 'private' && name !== 'changesConsignor')

/** Returns the fields to send for these edits. `null` removes a field. Throws a `FieldError` for the first wrong field. */
export function readLotChanges(terms: StaffTermsBody, changes: Partial<LotValues>): Fields {
  const values = { ...formatLot(terms), ...changes }
  const has = (...names: readonly (keyof LotValues)[]): boolean => names.some((name) => name in changes)
  const patch: Fields = {}
  if (has('lot')) patch['lot'] = readLotNumber(values.lot)
  if (values.title.trim() === '') throw new FieldError('title', t`Enter a title.`)
  if (has('title')) patch['title'] = values.title.trim()
  if (has('tags')) patch['tags'] = readTags(values.tags)
  if (has('openingBid', 'reserve', 'buyNow')) checkAmounts(terms, values, changes)
  for (const field of listStoredIn('terms'))
    if (has(field.name)) patch[field.name] = readTyped(field, values[field.name], terms.currency)

  const details = listStoredIn('item').map(({ name }) => name)
  if (has('descriptions', 'images', 'low', 'high', 'estimateWords', 'value', 'facts', ...details))
    patch['item'] = buildItem(terms, values, has)
  if (has(...privateNames, 'otherPrivate')) {
    const named = privateNames.map((name) => [name, values[name].trim()]).filter(([, text]) => text !== '')
    const fields = [...named, ...readPairs('otherPrivate', values.otherPrivate, privateNames)]
    patch['private'] = fields.length === 0 ? null : Object.fromEntries(fields)
  }
  // The user has seen the consignor's current code or name, so a former one is their choice.
  if (has('consignor') && terms.formerConsignorTexts) patch['changesConsignor'] = true
  return patch
}

export const createBlank = ({ currency }: SaleBody): StaffTermsBody => ({
  lot: '',
  title: '',
  tags: [],
  openingBid: 0,
  currency,
  format: 'english',
  version: 1,
  status: 'scheduled',
  hasBids: false,
})

/** Returns the request for a new lot, without its pictures. Throws a `FieldError` for the first wrong field. */
export function readNewLot(sale: SaleBody, values: Omit<LotValues, 'images'>): HttpRequestOf<'createLot'> {
  const fields = Object.entries(readLotChanges(createBlank(sale), { ...values, images: [] }))
  return Object.fromEntries(fields.filter(([, value]) => value !== null)) as HttpRequestOf<'createLot'>
}

function readTags(text: string): readonly string[] {
  const tags = tagsOf(text)
  if (tags.length > tagsPerAuctionMax) throw new FieldError('tags', t`Use up to ${tagsPerAuctionMax} tags.`)
  if (tags.some((tag) => tag.length > tagLengthMax))
    throw new FieldError('tags', t`Each tag can have up to ${tagLengthMax} characters.`)
  return tags
}

function checkAmounts(terms: StaffTermsBody, values: LotValues, changes: Partial<LotValues>): void {
  const read = (name: LotText): number | null => readAmountField(name, values[name], terms.currency)
  const openingBid = read('openingBid')
  const reserve = read('reserve')
  const buyNow = read('buyNow')
  if (openingBid === null) throw new FieldError('openingBid', t`Enter an opening bid.`)
  // The other formats have rules of their own, which the server applies.
  if (terms.format === 'english') {
    if (terms.hasBids && reserve !== null && reserve > (terms.reserve ?? 0))
      throw new FieldError('reserve', t`This lot has bids, so its reserve can only be lowered.`)
    if (reserve !== null && reserve < openingBid)
      throw new FieldError(
        'reserve' in changes ? 'reserve' : 'openingBid',
        t`The reserve cannot be lower than the opening bid.`,
      )
    if (buyNow !== null && buyNow < Math.max(openingBid, reserve ?? 0))
      throw new FieldError(
        'buyNow',
        t`The buy-now price cannot be lower than the opening bid or the reserve.`,
      )
  }
}

function buildItem(
  terms: StaffTermsBody,
  values: LotValues,
  has: (...names: readonly (keyof LotValues)[]) => boolean,
): Fields | null {
  if (Array.isArray(terms.item) || typeof terms.item === 'number' || typeof terms.item === 'boolean')
    throw new FieldError(
      'description-0',
      t`A program set these details in a form that this page cannot edit.`,
    )
  let item = readItem(terms.item)
  if (has('facts')) {
    const stored = new Map(Object.entries(item))
    const kept = [...stored].filter((member) => !isFact(member))
    const facts = readPairs('facts', values.facts, [...ownFieldNames, ...kept.map(([name]) => name)])
    // A number or a boolean that was not edited keeps its type.
    const typed = facts.map(([name, text]) => [
      name,
      stored.has(name) && String(stored.get(name)) === text ? stored.get(name) : text,
    ])
    item = Object.fromEntries([...kept, ...typed])
  }
  if (has('descriptions')) {
    const texts = values.descriptions
      .map(([name, text]) => [name, text.trim()])
      .filter(([, text]) => text !== '')
    item['description'] =
      texts.length === 0 || texts[0]?.[0] === '' ? texts[0]?.[1] : Object.fromEntries(texts)
  }
  if (has('images')) item['images'] = values.images.length === 0 ? undefined : values.images
  for (const field of listStoredIn('item'))
    if (has(field.name)) item[field.name] = readTyped(field, values[field.name], terms.currency) ?? undefined
  if (has('low', 'high', 'estimateWords')) item['estimate'] = readEstimate(values, terms.currency)
  if (has('value')) item['value'] = readValue(values.value, terms.currency)
  const json = JSON.stringify(item)
  if (json.length > itemLengthMax) throw new FieldError('description-0', t`The description is too long.`)
  return json === '{}' ? null : (JSON.parse(json) as Fields)
}

const formatValue = (value: unknown): string =>
  value === undefined || typeof value === 'object' ? '' : String(value)

/** An amount is stored with a decimal point whatever the reader's language, and a word such as "Priceless" as typed. */
function readValue(text: string, currency: string): string | undefined {
  const amount = /\d/.test(text) ? readAmountField('value', text, currency) : null
  return amount === null ? text.trim() || undefined : amountText(amount, currency)
}

function readEstimate(values: LotValues, currency: string): unknown {
  const low = readAmountField('low', values.low, currency)
  const high = readAmountField('high', values.high, currency)
  if (low === null && high === null) return values.estimateWords.trim() || undefined
  if (low !== null && high !== null && low > high)
    throw new FieldError('high', t`The high estimate cannot be below the low estimate.`)
  return { low: low ?? high, high: high ?? low }
}

/** Drops rows without a value. `taken` lists the names that have a field of their own. */
function readPairs(field: string, pairs: readonly Pair[], taken: readonly string[]): readonly Pair[] {
  const seen = new Set(taken)
  return pairs.flatMap(([typedName, typedText], at): Pair[] => {
    const name = typedName.trim()
    const text = typedText.trim()
    if (text === '') return []
    if (name === '') throw new FieldError(`${field}-${at}`, t`Enter a name.`)
    if (seen.has(name))
      throw new FieldError(`${field}-${at}`, t`This name is already in use. Choose another.`)
    seen.add(name)
    return [[name, text]]
  })
}
