/** Measures how well a row of a file fits a lot of the sale. */
import { isSameTitle, isSimilar } from '../../../protocol/office/same-title.ts'
import type { AmountReader } from './cell-values.ts'
import { type FileLot, isObject, type LotTerms, readItem, type SaleLot, toText } from './lots.ts'
import { mergeLot } from './merge.ts'
import { mergePictures, titleKey } from './photos.ts'
import { cellProblem, type Problem } from './problems.ts'

/** A title with more lots than this is compared only for exact repeats, and a question offers no more. */
export const candidatesMax = 200

/** The folded texts that tell an item from others. */
interface Item<Lot> {
  readonly lot: Lot
  readonly title: string
  readonly description: string
  readonly marks: ReadonlySet<string>
}

export function toItem<Lot extends FileLot | SaleLot>(lot: Lot): Item<Lot> {
  const { description: texts, ...facts } =
    'facts' in lot ? { description: lot.descriptions, ...lot.facts } : readItem(lot.item)
  const descriptions = (isObject(texts) ? Object.values(texts) : [texts ?? '']).map((text) =>
    titleKey(toText(text)),
  )
  const named = Object.entries({
    ...facts,
    ...lot.private,
    opening: lot.openingBid ?? '',
    tags: lot.tags?.join() ?? '',
  })
  const marks = [
    ...descriptions,
    ...named.map(([name, value]) => value !== '' && `${name}=${toText(value)}`.toLowerCase()),
  ]
  return {
    lot,
    title: titleKey(lot.title ?? ''),
    description: descriptions[0] ?? '',
    marks: new Set(marks.flatMap((mark) => mark || [])),
  }
}

export type Row = Item<FileLot>
export type Stored = Item<SaleLot>

export const hasSameText = (row: Row, stored: Stored): boolean =>
  row.description !== '' && stored.marks.has(row.description)

/** The same description outweighs all other details. */
export const score = (row: Row, stored: Stored): number =>
  [...row.marks].filter((mark) => stored.marks.has(mark)).length + (hasSameText(row, stored) ? 1_000 : 0)

export const isAlike = (one: Item<unknown>, other: Item<unknown>): boolean =>
  one.marks.size === other.marks.size && [...one.marks].every((mark) => other.marks.has(mark))

/**
 * Whether a title with similar letters is a correction. "Silver salts" and "Silver spoons" are as close as a typo is, so
 * other words need the same description, or without one the same opening bid.
 */
export function isCorrection(row: Omit<Row, 'marks'>, stored: Omit<Stored, 'marks'>): boolean {
  if (isSameTitle(row.lot.title ?? '', stored.lot.title)) return true
  if (row.description !== '' && stored.description !== '') return row.description === stored.description
  return row.lot.openingBid === undefined || row.lot.openingBid === stored.lot.openingBid
}

/** An edited lot may have had any title before. */
export const mayBeSameItem = (row: FileLot, { title, version = 1 }: SaleLot): boolean =>
  version > 1 || isSimilar(titleKey(row.title ?? ''), titleKey(title))

export function groupItems<One>(items: readonly One[], readKey: (item: One) => string): Map<string, One[]> {
  const groups = new Map<string, One[]>()
  for (const item of items) {
    const key = readKey(item)
    if (groups.get(key)?.push(item) === undefined) groups.set(key, [item])
  }
  return groups
}

export const groupByTitle = <One extends { readonly title: string }>(
  items: readonly One[],
): Map<string, One[]> => groupItems(items, ({ title }) => title)

/** What the row would make of a lot, or of a new one. It leaves out "Closes with", which can be read only once the rows have numbers. */
export function tryRow(row: FileLot, stored: SaleLot | undefined, amounts: AmountReader): LotTerms {
  const { closingGroup: _, lot, ...cells } = row
  const old = readItem(stored?.item)['images']
  const pictures = { listed: row.pictures ?? [], matched: [], findSource: () => undefined }
  const { images } = mergePictures(Array.isArray(old) ? old : [], pictures)
  return mergeLot(stored, { ...cells, lot: stored?.lot ?? lot }, images, amounts)
}

export interface Identified {
  /** The rows without a question, with their final numbers. */
  readonly lots: readonly FileLot[]
  readonly questions: readonly Problem[]
}

export function askWhichLot({ row, title }: FileLot, numbers: readonly string[]): Problem {
  const cause =
    numbers.length === 0
      ? 'has a number that another row has taken: say that it is a new lot, or leave it out'
      : `could be lot ${numbers.slice(0, 10).join(', lot ')} or a new lot: say which`
  return { ...cellProblem('lot_ambiguous', { row, value: title }, cause), answers: [...numbers, 'new'] }
}
