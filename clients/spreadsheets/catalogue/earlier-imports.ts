/** Recognises the lots of an earlier import in a file that is now read with other titles, and would double them. */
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
