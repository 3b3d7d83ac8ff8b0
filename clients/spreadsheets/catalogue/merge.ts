/** Applies a row of a catalogue to a lot. Whatever the file has no column for stays as it is. */
import type { LotImage } from '../../../protocol/auctions/lot-details.ts'
import { keepConsignor } from '../../../protocol/sales/consignor-texts.ts'
import { type AmountReader, splitList, splitTags } from './cell-values.ts'
import { listStoredIn, readStored } from './fields.ts'
import { headingKey } from './headings.ts'
import {
  detailNames,
  type Fields,
  type FileLot,
  findFlatStep,
  isObject,
  isSameText,
  type LotTerms,
  readItem,
  type SaleLot,
  type Texts,
} from './lots.ts'

export interface Difference {
  /** A field of the lot (`title`, `openingBid`, `reserve`), a member of its item (`item.description`), or `private.NAME`. */
  readonly field: string
  /** `undefined` if the lot had no such value. */
  readonly before: unknown
  /** `undefined` if the value is removed. */
  readonly after: unknown
}

/** Compares JSON values. The order of an object's members does not count. */
function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  const entries = Object.entries(a)
  return (
    entries.length === Object.keys(b).length &&
    entries.every(([name, value]) => isSame(value, (b as Fields)[name]))
  )
}

/** Folding is slow, and a catalogue has few headings for its many cells. */
const keys = new Map<string, string>()

function keyOf(name: string): string {
  if (keys.size > 10_000) keys.clear()
  if (!keys.has(name)) keys.set(name, headingKey(name))
  return keys.get(name) as string
}

function findName(stored: ReadonlyMap<string, unknown>, name: string, others: Fields): string | undefined {
  if (stored.has(name)) return name
  return [...stored.keys()].find(
    (one) =>
      keyOf(one) === keyOf(name) &&
      !Object.hasOwn(others, one) &&
      !Object.keys(others).some((other) => other !== name && other.toLowerCase() === one),
  )
}

/** Writes cells over stored values. A stored value keeps its spelling and its type if the cell says the same. */
function mergeNamed(stored: Fields, cells: Fields, nameNew: (name: string) => string): Map<string, unknown> {
  const merged = new Map(Object.entries(stored))
  const before = new Map(merged)
  for (const [heading, value] of Object.entries(cells)) {
    const name = findName(before, heading, cells) ?? nameNew(heading)
    if (typeof value === 'string' && isSameText(before.get(name), value)) continue
    if (value === '') merged.delete(name)
    else merged.set(name, value)
  }
  return merged
}

/** A column without a language is English, unless English has its own column. */
function mergeDescription(stored: unknown, cells: Texts): unknown {
  const texts = new Map(
    Object.entries(typeof stored === 'string' ? { '': stored } : isObject(stored) ? stored : {}),
  )
  const { '': plain, ...translations } = cells
  const uncovered = [...texts.keys()].filter((language) => !(language in translations))
  const plainKey =
    uncovered.find((language) => isSameText(texts.get(language), plain ?? '')) ??
    uncovered.find((language) => language === 'en') ??
    ''
  const replacesPlain = Object.entries(translations).some(
    ([language, text]) => text !== '' && (language === 'en' || isSameText(stored, text)),
  )
  if (plain === undefined && replacesPlain) texts.delete('')
  const merged = mergeNamed(
    Object.fromEntries(texts),
    { ...(plain !== undefined && { [plainKey]: plain }), ...translations },
    (name) => name,
  )
  if (!merged.has('') || merged.size === 1)
    return merged.get('') ?? (merged.size === 0 ? undefined : Object.fromEntries(merged))
  const language = ['en', 'es'].find((one) => !merged.has(one)) ?? 'und'
  return Object.fromEntries([...merged].map(([name, text]) => [name || language, text]))
}

/** The values of a row that differ from the stored ones. `null` removes a value. */
function listChanges(place: 'terms' | 'item', stored: object, lot: FileLot): [string, unknown][] {
  return listStoredIn(place).flatMap((field): [string, unknown][] => {
    const value = readStored(lot, field)
    const old = readStored(stored, field)
    // A stored entry may have several lines, which a cell cannot tell from several entries.
    const asCell =
      field.type === 'lines' ? splitList(Array.isArray(old) ? old.join('\n') : '', /[\r\n]/) : old
    return value === undefined || isSame(asCell, value) ? [] : [[field.name, value === '' ? null : value]]
  })
}

function mergeItem(
  stored: unknown,
  lot: FileLot,
  images: readonly LotImage[],
  amounts: AmountReader,
): unknown {
  const old = readItem(stored)
  const item = mergeNamed(old, lot.facts, (name) => (lot.terms === undefined ? name.toLowerCase() : name))
  const set = (name: string, value: unknown): unknown =>
    value === undefined || value === null || (Array.isArray(value) && value.length === 0)
      ? item.delete(name)
      : item.set(name, value)
  // A column that was published by mistake is taken back by importing it as private.
  for (const [heading, text] of Object.entries(lot.private)) {
    const name = stored === undefined || text === '' ? undefined : findName(item, heading, lot.facts)
    if (
      name !== undefined &&
      !detailNames.includes(name) &&
      !Object.keys(lot.facts).some((fact) => keyOf(fact) === keyOf(heading))
    )
      item.delete(name)
  }
  const { descriptions, estimate } = lot
  if (descriptions !== undefined) set('description', mergeDescription(old['description'], descriptions))
  const oldEstimate =
    typeof old['estimate'] === 'string'
      ? (amounts.readRange(old['estimate']) ?? old['estimate'].trim())
      : undefined
  if (estimate !== undefined && !isSame(oldEstimate, estimate)) set('estimate', estimate)
  for (const [name, value] of listChanges('item', old, lot)) set(name, value)
  if (images.length > 0) set('images', images)
  const merged = Object.fromEntries(item)
  return isSame(merged, old) ? stored : item.size === 0 ? undefined : merged
}

const findOwnClose = ({ durationMs, opensAt }: Partial<LotTerms>): number | undefined =>
  durationMs === undefined || opensAt === undefined ? undefined : opensAt + durationMs

/** The lot as it will be. A new lot may still lack its title or opening bid. */
export function mergeLot(
  stored: SaleLot | undefined,
  lot: FileLot,
  images: readonly LotImage[],
  amounts: AmountReader,
): LotTerms {
  const { status, hasBids, version: _version, ...old } = stored ?? ({} as Partial<SaleLot>)
  // The public view, and so an export without a token, has no buy-now price once that is no longer offered.
  const keepsBuyNow =
    lot.buyNow === null && stored !== undefined && (hasBids || (status !== 'open' && status !== 'scheduled'))
  const texts = mergeNamed(old.private ?? {}, lot.private, (name) => name)
  const changes = {
    ...lot.terms,
    ...Object.fromEntries(listChanges('terms', old, lot)),
    lot: lot.lot,
    title: isSameText(old.title, lot.title ?? '') ? undefined : lot.title,
    openingBid: lot.openingBid ?? old.openingBid ?? lot.suggestedOpening,
    ...(keepsBuyNow && { buyNow: undefined }),
    ...(typeof lot.increment === 'number' && { increments: [{ from: 0, step: lot.increment }] }),
    ...(lot.increment === null && findFlatStep(old.increments) !== undefined && { increments: null }),
    // A lot opens a moment after its duration was worked out.
    ...(Math.abs((lot.closesAt ?? 0) - (findOwnClose(old) ?? 0)) >= 30_000 && { closesAt: lot.closesAt }),
    ...(lot.tags &&
      !isSame([...new Set(splitTags(old.tags?.join(';') ?? ''))], lot.tags) && { tags: lot.tags }),
    ...(lot.related &&
      !isSame(old.related ?? [], lot.related) && { related: lot.related.length > 0 ? lot.related : null }),
    item: mergeItem(old.item, lot, images, amounts) ?? null,
    private: texts.size > 0 ? keepConsignor(Object.fromEntries(texts) as Texts, old) : null,
  }
  const merged: Record<string, unknown> = { ...old }
  for (const [name, value] of Object.entries(changes))
    if (value === null) delete merged[name]
    else if (value !== undefined) merged[name] = value
  return merged as unknown as LotTerms
}

function compare(prefix: string, before: Fields, after: Fields): Difference[] {
  return [...new Set([...Object.keys(after), ...Object.keys(before)])]
    .filter((name) => !isSame(before[name], after[name]))
    .map((name) => ({ field: prefix + name, before: before[name], after: after[name] }))
}

export function listDifferences(stored: SaleLot, merged: LotTerms): Difference[] {
  const {
    item,
    private: texts = {},
    status: _status,
    hasBids: _hasBids,
    version: _version,
    ...before
  } = stored
  const { item: newItem, private: newTexts = {}, ...after } = merged
  return [
    ...compare('', { ...before, ...(after.closesAt && { closesAt: findOwnClose(stored) }) }, after),
    ...compare('item.', readItem(item), readItem(newItem)),
    ...compare('private.', texts, newTexts),
  ]
}
