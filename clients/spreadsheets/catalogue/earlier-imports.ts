/** Recognises the lots of an earlier import in a file that is now read with other titles or numbers, and would double them. */
import { type FileLot, isObject, readItem, type SaleLot, toText } from './lots.ts'
import { titleKey } from './photos.ts'

/** The folded texts of a lot's descriptions, facts and private fields. */
function listTexts(lot: FileLot | SaleLot): string[] {
  const details = 'facts' in lot ? { ...lot.facts, description: lot.descriptions } : readItem(lot.item)
  return [...Object.values(details), ...Object.values(lot.private ?? {})]
    .flatMap((value) => (isObject(value) ? Object.values(value) : [value]))
    .flatMap((value) => (value === undefined ? [] : titleKey(toText(value)) || []))
}

/** Finds the lots that have a row's title as a mere detail, because their titles came from another column. */
export class RetitledLots {
  readonly #byText = new Map<string, SaleLot[]>()

  constructor(lots: readonly SaleLot[]) {
    for (const lot of lots)
      for (const text of new Set(listTexts(lot)))
        if (this.#byText.get(text)?.push(lot) === undefined) this.#byText.set(text, [lot])
  }

  listPossible({ title = '' }: FileLot): readonly SaleLot[] {
    return this.#byText.get(titleKey(title)) ?? []
  }

  /** The row also has the titles of these lots as a detail, so the two columns have only changed places. */
  listCertain(row: FileLot): readonly SaleLot[] {
    const possible = this.listPossible(row)
    if (possible.length === 0) return possible

    const texts = listTexts(row)
    return possible.filter(({ title }) => texts.includes(titleKey(title)))
  }
}

/** One lot may well be offered twice, but hardly a list of different ones. */
const copiesMin = 3

/** If most rows with new numbers are copies of lots that the file does not mention, returns the lot for each of those rows. */
export function findRenumbered(
  rows: readonly FileLot[],
  existing: readonly SaleLot[],
): Map<FileLot, SaleLot> {
  const inFile = new Set(rows.map(({ lot }) => lot))
  const inSale = new Set(existing.map(({ lot }) => lot))
  const added = rows.filter(({ isWithdrawn, lot }) => !isWithdrawn && !inSale.has(lot))
  const absent = existing.filter(({ lot, status }) => status !== 'cancelled' && !inFile.has(lot))
  if (added.length < copiesMin || absent.length < copiesMin) return new Map()

  const byTitle = new Map<string, SaleLot[]>()
  for (const lot of absent) {
    const title = titleKey(lot.title)
    if (byTitle.get(title)?.push(lot) === undefined) byTitle.set(title, [lot])
  }

  const copies = new Map<FileLot, SaleLot>()
  for (const row of added) {
    const namesakes = byTitle.get(titleKey(row.title ?? '')) ?? []
    const at = namesakes.findIndex(({ openingBid }) => openingBid === (row.openingBid ?? openingBid))
    if (at !== -1) copies.set(row, namesakes.splice(at, 1)[0] as SaleLot)
  }

  const titles = new Set([...copies.values()].map(({ title }) => title))
  return titles.size >= copiesMin && 2 * copies.size > added.length ? copies : new Map()
}
