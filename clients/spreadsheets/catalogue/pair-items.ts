/** Pairs the rows and lots of one title in a file whose numbers cannot be trusted. It leaves out whatever would be a guess. */
import { isSimilar } from '../../../protocol/office/same-title.ts'
import { groupItems } from './likeness.ts'
import type { FitIndex, LotTraits, RowTraits, Traits } from './traits.ts'

type Pair = readonly [RowTraits, LotTraits]

const listAll = ({ looks, prices }: Traits<unknown>): string => looks + prices

const zip = (rows: readonly RowTraits[], lots: readonly LotTraits[]): Pair[] =>
  rows.slice(0, lots.length).map((row, at) => [row, lots[at] as LotTraits])

/** Identical rows take identical lots in order. If their counts differ, order proves nothing, and a row prefers its number. */
function pairTwins(rows: readonly RowTraits[], lots: readonly LotTraits[]): Pair[] {
  const lotsByValues = groupItems(lots, listAll)
  return [...groupItems(rows, listAll)].flatMap(([values, twins]) => {
    const same = lotsByValues.get(values) ?? []
    if (same.length === twins.length) return zip(twins, same)

    const free = new Map(same.map((lot) => [lot.lot.lot, lot]))
    const pairs: Pair[] = []
    const others: RowTraits[] = []
    for (const row of twins) {
      const own = free.get(row.lot.lot)
      free.delete(row.lot.lot)
      if (own === undefined) others.push(row)
      else pairs.push([row, own])
    }
    return [...pairs, ...zip(others, [...free.values()])]
  })
}

/** Pairs the rows and lots that alone have a value. */
function pairUnique(
  rows: readonly RowTraits[],
  lots: readonly LotTraits[],
  readKey: (item: Traits<unknown>) => string,
): Pair[] {
  const lotsByKey = groupItems(lots, readKey)
  return [...groupItems(rows, readKey)].flatMap(([key, same]) => {
    const sameLots = lotsByKey.get(key) ?? []
    return key !== '' && same.length === 1 && sameLots.length === 1 ? zip(same, sameLots) : []
  })
}

const readLooks = ({ details, looks }: Traits<unknown>): string => (details.some(Boolean) ? looks : '')

const sharesMoreThanTitle = ([row, lot]: Pair): boolean =>
  row.lot.lot === lot.lot.lot || isSimilar(row.description, lot.description)

/** Each row and each lot is in at most one pair. */
export function pairItems(
  rows: readonly RowTraits[],
  lots: readonly LotTraits[],
  fits: FitIndex,
): Map<RowTraits, LotTraits> {
  const inOrder = zip(rows, lots)
  if (rows.length === 1 && lots.length === 1) return new Map(inOrder.filter(sharesMoreThanTitle))

  const twins = pairTwins(rows, lots)
  const keepsOrder =
    rows.length === lots.length &&
    twins.length < rows.length &&
    inOrder.every(([row, lot]) => isSimilar(row.description, lot.description) && !fits.findBetter(row, lot))
  if (keepsOrder) return new Map(inOrder)

  const pairs = new Map<RowTraits, LotTraits>()
  const taken = new Set<LotTraits>()
  const described = pairUnique(rows, lots, ({ description }) => description)
  for (const [row, lot] of [...twins, ...described, ...pairUnique(rows, lots, readLooks)]) {
    if (pairs.has(row) || taken.has(lot)) continue
    pairs.set(row, lot)
    taken.add(lot)
  }
  return pairs
}
