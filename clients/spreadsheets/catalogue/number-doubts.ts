/** Finds the rows of a numbered file that may be about another item than the lot with their number. */
import { isSameTitle, isSimilar } from '../../../protocol/office/same-title.ts'
import { RetitledLots } from './earlier-imports.ts'
import { candidatesMax, groupByTitle, groupItems, isCorrection, mayBeSameItem } from './likeness.ts'
import { FitIndex, type LotTraits, measureFit, type RowTraits } from './traits.ts'

/** `moved`: the file and the sale have an item under different numbers. `changed`: the row may as well be an edit. */
type Doubt = 'moved' | 'changed'

/** One lot may well be offered twice, but hardly a list of different ones. */
const copiesMin = 3

export class NumberDoubts {
  readonly fits: FitIndex
  readonly #byNumber: ReadonlyMap<string, LotTraits>
  readonly #lotsByTitle: ReadonlyMap<string, readonly LotTraits[]>
  readonly #lotsByText: ReadonlyMap<string, readonly LotTraits[]>
  readonly #rowsByTitle: ReadonlyMap<string, readonly RowTraits[]>
  readonly #numbersInFile: ReadonlySet<string>
  /** For each lot, the row that has its number and its title. */
  readonly #kept: ReadonlyMap<LotTraits | undefined, RowTraits>
  /** By title: the rows and the lots whose numbers do not bring them together with that title. */
  readonly #looseRows: ReadonlyMap<string, readonly RowTraits[]>
  readonly #looseLots: ReadonlyMap<string, readonly LotTraits[]>
  /** The title and looks of each lot that no row describes exactly under its number. */
  readonly #undescribed: ReadonlySet<string>
  /** Whether the file is the sale's list again, and not a list of further lots. */
  readonly #isSameList: boolean
  /** The loose lots that the file may have under other titles. */
  readonly #lostLots: readonly LotTraits[]

  constructor(rows: readonly RowTraits[], lots: readonly LotTraits[]) {
    this.fits = new FitIndex(lots)
    this.#byNumber = new Map(lots.map((lot) => [lot.lot.lot, lot]))
    this.#lotsByTitle = groupByTitle(lots)
    this.#lotsByText = groupItems(lots, ({ description }) => description)
    this.#rowsByTitle = groupByTitle(rows)
    this.#numbersInFile = new Set(rows.map(({ lot }) => lot.lot))

    const isInPlace = (row: RowTraits): boolean => this.findOwnLot(row)?.title === row.title
    const kept = new Map(rows.filter(isInPlace).map((row) => [this.findOwnLot(row), row]))
    this.#kept = kept
    const looseRows = rows.filter((row) => !isInPlace(row))
    this.#looseRows = groupByTitle(looseRows)
    this.#looseLots = groupByTitle(lots.filter((lot) => !kept.has(lot)))
    this.#undescribed = new Set(
      lots.filter((lot) => kept.get(lot)?.looks !== lot.looks).map(({ looks, title }) => title + looks),
    )

    const copies = looseRows.filter((row) => this.#mayBeCopy(row))
    const listed = lots.filter(({ lot }) => lot.status !== 'cancelled')
    this.#isSameList =
      (kept.size > 0 && 2 * (kept.size + copies.length) >= listed.length) ||
      (groupByTitle(copies).size >= copiesMin && 2 * copies.length > looseRows.length)

    const lostLots = [...this.#looseLots].flatMap(([title, same]) => {
      const sameRows = this.#looseRows.get(title) ?? []
      const texts = new Set(sameRows.map(({ description }) => description))
      return sameRows.length < same.length ? same : same.filter(({ description }) => !texts.has(description))
    })
    this.#lostLots = this.#isSameList && lostLots.length <= candidatesMax ? lostLots : []
  }

  findOwnLot({ lot }: RowTraits): LotTraits | undefined {
    return this.#byNumber.get(lot.lot)
  }

  findDoubt(row: RowTraits): Doubt | undefined {
    const own = this.findOwnLot(row)
    if (own?.title === row.title) return this.#doubtNamesake(row, own)

    const doubt = own === undefined ? this.#doubtNewNumber(row) : this.#doubtNewTitle(row, own)
    return doubt ?? (this.#wasPushedOut(row) ? 'changed' : undefined)
  }

  /** The lots that a row may be if its title was corrected. */
  listRetitled(row: RowTraits): LotTraits[] {
    const own = this.findOwnLot(row)
    return [...new Set([...(own ? [own] : []), ...this.#lostLots])].filter(
      (lot) => lot.title !== row.title && this.#mayBeRetitled(row, lot),
    )
  }

  #doubtNamesake(row: RowTraits, own: LotTraits): Doubt | undefined {
    const better = this.fits.findBetter(row, own)
    if (better !== undefined)
      return better.description === row.description &&
        own.description !== row.description &&
        row.description !== ''
        ? 'moved'
        : 'changed'

    // Empty cells prove less, so they count only for a lot that has lost its own row.
    if (row.looks !== own.looks && this.#undescribed.has(row.title + row.looks)) return 'changed'

    const isSameCount = this.#rowsByTitle.get(row.title)?.length === this.#lotsByTitle.get(row.title)?.length
    return isSameCount || row.prices === own.prices ? undefined : 'changed'
  }

  #doubtNewTitle(row: RowTraits, own: LotTraits): Doubt | undefined {
    if (this.#looseLots.has(row.title) || this.#looseRows.has(own.title)) return 'moved'
    if (own.lot.status === 'cancelled') return this.#doubtWithdrawn(row, own)
    if (isSimilar(row.title, own.title) && !isCorrection(row, own)) return 'changed'
    return this.listRetitled(row).includes(own) ? undefined : 'changed'
  }

  /** A row that may be the withdrawn item changes nothing until the user restores it. Any other row would take the number. */
  #doubtWithdrawn(row: RowTraits, own: LotTraits): Doubt | undefined {
    if (!mayBeSameItem(row.lot, own.lot)) return 'changed'
    const formerLots = this.listRetitled(row)
    return formerLots.length === 0 || formerLots.includes(own) ? undefined : 'changed'
  }

  #doubtNewNumber(row: RowTraits): Doubt | undefined {
    if (this.#isSameList && this.#mayBeCopy(row)) return 'moved'
    const isDisplaced = this.#listLoose(row).some(({ lot }) => this.#numbersInFile.has(lot.lot))
    if (isDisplaced) return 'moved'
    return this.listRetitled(row).length > 0 ? 'changed' : undefined
  }

  /** Whether the row fits a lot better than the namesake does that now has the lot's number. */
  #wasPushedOut(row: RowTraits): boolean {
    return this.fits.listSharers(row).some((lot) => {
      const holder = this.#kept.get(lot)
      return holder !== undefined && measureFit(row, lot) > measureFit(holder, lot)
    })
  }

  #listLoose({ title }: RowTraits): readonly LotTraits[] {
    return this.#looseLots.get(title)?.slice(0, candidatesMax) ?? []
  }

  /** A namesake with both another price and another description is another item. */
  #mayBeCopy(row: RowTraits): boolean {
    return this.#listLoose(row).some(
      (lot) =>
        row.description === '' ||
        row.description === lot.description ||
        row.lot.openingBid === lot.lot.openingBid,
    )
  }

  #mayBeRetitled(row: RowTraits, lot: LotTraits): boolean {
    if (isSimilar(row.title, lot.title)) return true
    // Many lots may share a text such as "Sold as seen".
    const sharers = this.#lotsByText.get(row.description)
    if (row.description !== '' && sharers?.length === 1 && sharers[0] === lot) return true
    if (lot !== this.findOwnLot(row)) return false

    return (
      isSameTitle(row.lot.title ?? '', lot.lot.title) ||
      new RetitledLots([lot.lot]).listPossible(row.lot).length > 0
    )
  }
}
