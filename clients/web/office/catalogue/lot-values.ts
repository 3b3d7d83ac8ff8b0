/** Converts a lot to the text of its fields, and edited fields to a request. The lot form and the table both use this. */

import { detailsOf, type LotImage } from '../../../../protocol/auctions/lot-details.ts'
import { itemLengthMax, tagLengthMax, tagsPerAuctionMax } from '../../../../protocol/limits.ts'
import type { StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import { isLotNumber, nextLotNumber } from '../../../../protocol/sales/lots.ts'
import { amountText } from '../../../core/amounts.ts'
import { t } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { tagsOf } from '../../base/words.ts'
import { findChanges } from '../../staff/edits.ts'
import { formatAmountField, readAmountField } from '../../staff/typed-values.ts'

export type Pair = readonly [name: string, text: string]

export const privateNames = ['consignor', 'donor', 'cost', 'location', 'notes'] as const
type PrivateName = (typeof privateNames)[number]
export type LotText =
  | PrivateName
  | 'lot'
  | 'title'
  | 'tags'
  | 'section'
  | 'openingBid'
  | 'reserve'
  | 'buyNow'
  | 'low'
  | 'high'
  | 'estimateWords'
  | 'value'
  | 'provenance'
  | 'chargeClass'

export interface LotValues extends Readonly<Record<LotText, string>> {
  /** By language. A description without a language has the name `''`. */
  readonly descriptions: readonly Pair[]
  readonly images: readonly LotImage[]
  readonly facts: readonly Pair[]
  readonly otherPrivate: readonly Pair[]
}

export const lotLabels: Readonly<Record<keyof LotValues, string>> = {
  lot: t`Lot number`,
  title: t`Title`,
  descriptions: t`Description`,
  images: t`Pictures`,
  tags: t`Tags`,
  section: t`Section`,
  openingBid: t`Opening bid`,
  reserve: t`Reserve`,
  buyNow: t`Buy now`,
  low: t`Low estimate`,
  high: t`High estimate`,
  estimateWords: t`Estimate`,
  value: t`Fair market value`,
  provenance: t`Provenance`,
  facts: t`Public facts`,
  chargeClass: t`Charge class`,
  consignor: t`Consignor`,
  donor: t`Donor`,
  cost: t`Cost`,
  location: t`Storage location`,
  notes: t`Notes`,
  otherPrivate: t`Other private fields`,
}

type Fields = Record<string, unknown>
const detailNames: readonly string[] = ['description', 'images', 'provenance', 'estimate', 'value']
const isPrivateName = (name: string): name is PrivateName => privateNames.some((one) => one === name)

function readItem(item: unknown): Fields {
  if (typeof item === 'string') return item.trim() === '' ? {} : { description: item }
  return typeof item === 'object' && item !== null && !Array.isArray(item) ? { ...item } : {}
}

/** Other members of an item, such as an integrator's nested data, have no field and are kept as they are. */
const isFact = ([name, value]: readonly [string, unknown]): boolean =>
  !detailNames.includes(name) && typeof value !== 'object'

export function formatLot(terms: StaffTermsBody): LotValues {
  const { description = '', estimate, images = [], provenance = [] } = detailsOf(terms.item)
  const amount = (value: number | undefined): string => formatAmountField(value, terms.currency)
  const range = typeof estimate === 'object' ? estimate : undefined
  const hidden = terms.private ?? {}
  return {
    lot: terms.lot ?? '',
    title: terms.title,
    chargeClass: terms.chargeClass ?? '',
    descriptions: typeof description === 'string' ? [['', description]] : Object.entries(description),
    images,
    section: terms.section ?? '',
    tags: terms.tags.join(', '),
    openingBid: amount(terms.openingBid),
    reserve: amount(terms.reserve),
    buyNow: amount(terms.buyNow),
    low: amount(range?.low),
    high: amount(range?.high),
    estimateWords: typeof estimate === 'string' ? estimate : '',
    value: formatValue(readItem(terms.item)['value']),
    provenance: provenance.join('\n'),
    facts: Object.entries(readItem(terms.item))
      .filter(isFact)
      .map(([name, value]) => [name, String(value)]),
    ...(Object.fromEntries(privateNames.map((name) => [name, hidden[name] ?? ''])) as Record<
      PrivateName,
      string
    >),
    otherPrivate: Object.entries(hidden).filter(([name]) => !isPrivateName(name)),
  }
}

/** Names the fields in which two versions of a lot differ, for a message. */
export function listChangedFields(before: StaffTermsBody, after: StaffTermsBody): string {
  const names = Object.keys(findChanges(formatLot(before), formatLot(after))) as (keyof LotValues)[]
  return names.map((name) => lotLabels[name]).join(', ')
}

/** Suggests the number after the highest one. */
export const suggestLotNumber = (numbers: readonly string[]): string => nextLotNumber(numbers)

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
  terms.hasBids && Object.keys(patch).some((name) => name !== 'private')

/** Returns the fields to send for these edits. `null` removes a field. Throws a `FieldError` for the first wrong field. */
export function readLotChanges(terms: StaffTermsBody, changes: Partial<LotValues>): Fields {
  const values = { ...formatLot(terms), ...changes }
  const has = (...names: readonly (keyof LotValues)[]): boolean => names.some((name) => name in changes)
  const patch: Fields = {}
  if (has('lot')) patch['lot'] = readLotNumber(values.lot)
  if (values.title.trim() === '') throw new FieldError('title', t`Enter a title.`)
  if (has('title')) patch['title'] = values.title.trim()
  if (has('section')) patch['section'] = values.section || null
  if (has('chargeClass')) patch['chargeClass'] = values.chargeClass || null
  if (has('tags')) patch['tags'] = readTags(values.tags)
  if (has('openingBid', 'reserve', 'buyNow')) {
    const amounts = readAmounts(terms, values, changes)
    for (const name of ['openingBid', 'reserve', 'buyNow'] as const)
      if (has(name)) patch[name] = amounts[name]
  }
  if (has('descriptions', 'images', 'low', 'high', 'estimateWords', 'value', 'provenance', 'facts'))
    patch['item'] = buildItem(terms, values, has)
  if (has(...privateNames, 'otherPrivate')) {
    const named = privateNames.map((name) => [name, values[name].trim()]).filter(([, text]) => text !== '')
    const fields = [...named, ...readPairs('otherPrivate', values.otherPrivate, privateNames)]
    patch['private'] = fields.length === 0 ? null : Object.fromEntries(fields)
  }
  return patch
}

function readTags(text: string): readonly string[] {
  const tags = tagsOf(text)
  if (tags.length > tagsPerAuctionMax) throw new FieldError('tags', t`Use up to ${tagsPerAuctionMax} tags.`)
  if (tags.some((tag) => tag.length > tagLengthMax))
    throw new FieldError('tags', t`Each tag can have up to ${tagLengthMax} characters.`)
  return tags
}

function readAmounts(terms: StaffTermsBody, values: LotValues, changes: Partial<LotValues>) {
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
  return { openingBid, reserve, buyNow }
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
    const facts = readPairs('facts', values.facts, [...detailNames, ...kept.map(([name]) => name)])
    // A number or a boolean that was not edited keeps its type.
    const typed = facts.map(([name, text]) => [
      name,
      stored.has(name) && String(stored.get(name)) === text ? stored.get(name) : text,
    ])
    item = Object.fromEntries([...kept, ...typed])
  }
  const setList = (name: string, list: readonly unknown[]): void => {
    item[name] = list.length === 0 ? undefined : list
  }
  if (has('descriptions')) {
    const texts = values.descriptions
      .map(([name, text]) => [name, text.trim()])
      .filter(([, text]) => text !== '')
    item['description'] =
      texts.length === 0 || texts[0]?.[0] === '' ? texts[0]?.[1] : Object.fromEntries(texts)
  }
  if (has('images')) setList('images', values.images)
  if (has('provenance'))
    setList(
      'provenance',
      values.provenance
        .split('\n')
        .map((line) => line.trim())
        .filter(Boolean),
    )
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
