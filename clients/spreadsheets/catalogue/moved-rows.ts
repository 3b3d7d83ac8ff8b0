/**
 * Finds the rows of a numbered file whose items the sale has under other numbers. Such a row would double its item, or write it
 * over a lot that keeps another item's pictures and terms.
 */
import { isSimilar } from '../../../protocol/office/same-title.ts'
import { nextLotNumber } from '../../../protocol/sales/lots.ts'
import type { AmountReader } from './cell-values.ts'
import { findTermField } from './fields.ts'
import {
  askWhichLot,
  candidatesMax,
  groupByTitle,
  hasSameText,
  type Identified,
  type Row,
  type Stored,
  score,
  tryRow,
} from './likeness.ts'
import type { SaleLot } from './lots.ts'
import { listDifferences } from './merge.ts'
import type { Problem } from './problems.ts'

/** One lot may well be offered twice, but hardly a list of different ones. */
const copiesMin = 3

/** A namesake with both another price and another description is another item. */
const mayBeCopy = (row: Row, stored: Stored): boolean =>
  row.description === '' || hasSameText(row, stored) || row.lot.openingBid === stored.lot.openingBid

class MovedRows {
  /** The lots that are not withdrawn. */
  readonly #byNumber: ReadonlyMap<string, Stored>
  readonly #byTitle: ReadonlyMap<string, readonly Stored[]>
  readonly #numbersInFile: ReadonlySet<string>
  /** The rows that do not describe the lot of their number. */
  readonly #looseRows: readonly Row[]
  /** The lots that no row describes under their own numbers, by title. */
  readonly #looseLots: ReadonlyMap<string, readonly Stored[]>
  /** Whether the file is the sale's list again, and not a list of further lots. */
  readonly #isSameList: boolean
  /** The loose lots that the file may have under other titles. */
  readonly #lostLots: readonly Stored[]

  constructor(rows: readonly Row[], existing: readonly Stored[]) {
    const listed = existing.filter(({ lot }) => lot.status !== 'cancelled')
    this.#byNumber = new Map(listed.map((stored) => [stored.lot.lot, stored]))
    this.#byTitle = groupByTitle(listed)
    this.#numbersInFile = new Set(rows.flatMap(({ lot }) => (lot.isWithdrawn ? [] : lot.lot)))

    const allByNumber = new Map(existing.map((stored) => [stored.lot.lot, stored]))
    const inPlace = new Set(rows.filter((row) => this.#describes(row, allByNumber.get(row.lot.lot))))
    const kept = new Set([...inPlace].map(({ lot }) => lot.lot))
    const looseLots = listed.filter(({ lot }) => !kept.has(lot.lot))
    this.#looseRows = rows.filter((row) => !inPlace.has(row) && !row.lot.isWithdrawn && row.title !== '')
    this.#looseLots = groupByTitle(looseLots)

    const copies = this.#looseRows.filter((row) => this.#listLoose(row).some((lot) => mayBeCopy(row, lot)))
    this.#isSameList =
      (kept.size > 0 && 2 * (kept.size + copies.length) >= listed.length) ||
      (groupByTitle(copies).size >= copiesMin && 2 * copies.length > this.#looseRows.length)

    const copiesByTitle = groupByTitle(copies)
    const lostLots = [...this.#looseLots].flatMap(([title, lots]) => {
      const same = copiesByTitle.get(title) ?? []
      const isFound = (lot: Stored): boolean => same.some((row) => row.description === lot.description)
      return same.length < lots.length ? lots : lots.filter((lot) => !isFound(lot))
    })
    this.#lostLots = this.#isSameList && lostLots.length <= candidatesMax ? lostLots : []
  }

  /** The rows in doubt, each with the lots that it may be. Once an item has moved, no number of its namesakes is trusted. */
  listChoices(rows: readonly Row[]): Map<Row, Stored[]> {
    const moved = new Map(this.#looseRows.map((row) => [row, this.#listFormerLots(row)]))
    const titles = new Set([...moved.values()].flat().map(({ title }) => title))

    const choices = new Map<Row, Stored[]>()
    for (const row of rows.filter(({ lot }) => !lot.isWithdrawn)) {
      const own = this.findOwnLot(row)
      const formerTitles = new Set([row, ...(moved.get(row) ?? [])].map(({ title }) => title))
      if (own !== undefined && isSimilar(row.title, own.title)) formerTitles.add(own.title)
      const lots = [...formerTitles].flatMap((title) => (titles.has(title) && this.#byTitle.get(title)) || [])
      if (lots.length > 0 || (own !== undefined && titles.has(own.title))) choices.set(row, lots)
    }
    return choices
  }

  findOwnLot({ lot }: Row): Stored | undefined {
    return this.#byNumber.get(lot.lot)
  }

  isInFile({ lot }: Stored): boolean {
    return this.#numbersInFile.has(lot.lot)
  }

  #describes(row: Row, stored: Stored | undefined): boolean {
    if (stored === undefined) return false
    if (row.lot.title === undefined) return true
    if (row.title !== stored.title) return false

    const namesakes = this.#byTitle.get(row.title) ?? []
    const own = score(row, stored)
    return namesakes.length > candidatesMax || namesakes.every((other) => score(row, other) <= own)
  }

  #listLoose({ title }: Row): readonly Stored[] {
    return this.#looseLots.get(title) ?? []
  }

  #listFormerLots(row: Row): readonly Stored[] {
    const own = this.findOwnLot(row)
    const namesakes = this.#listLoose(row)
    if (own?.title === row.title) return namesakes.filter((lot) => score(row, lot) > score(row, own))

    const formerLots = namesakes.filter(
      (lot) => own !== undefined || this.isInFile(lot) || (this.#isSameList && mayBeCopy(row, lot)),
    )
    if (formerLots.length > 0) return formerLots

    // The title may have been corrected too.
    const similar = this.#lostLots.filter(
      (lot) => lot.title !== row.title && (isSimilar(row.title, lot.title) || hasSameText(row, lot)),
    )
    return own !== undefined && similar.includes(own) ? [] : similar
  }
}

/** Whether the lot has pictures, details or terms that the row would not replace. */
function holdsMore({ lot: row }: Row, { lot: stored }: Stored, amounts: AmountReader): boolean {
  const asNew: SaleLot = { ...tryRow(row, undefined, amounts), status: stored.status, hasBids: false }
  return listDifferences(asNew, tryRow(row, stored, amounts)).some(
    ({ after, field }) =>
      (/^(item\.|private\.|tags$|related$)/.test(field) || findTermField(field) !== undefined) &&
      !(Array.isArray(after) && after.length === 0),
  )
}

export function checkMovedRows(
  rows: readonly Row[],
  existing: readonly Stored[],
  amounts: AmountReader,
): Identified {
  const moves = new MovedRows(rows, existing)
  const choices = moves.listChoices(rows)

  // The file may renumber its lots if it replaces every one of them whole.
  const leavesNothingBehind = [...choices].every(([row, lots]) => {
    const own = moves.findOwnLot(row)
    return lots.every((lot) => moves.isInFile(lot)) && (own === undefined || !holdsMore(row, own, amounts))
  })
  if (leavesNothingBehind) return { lots: rows.map(({ lot }) => lot), questions: [] }

  const taken = new Set(rows.filter((row) => !choices.has(row)).map(({ lot }) => lot.lot))
  let last = [...existing, ...rows].map(({ lot }) => lot.lot)
  const questions: Problem[] = []
  const lots = rows.flatMap((row) => {
    const others = choices.get(row)
    if (others === undefined) return row.lot

    const { answer = '' } = row.lot
    const own = moves.findOwnLot(row)
    if (answer === 'new') {
      if (own === undefined) return row.lot
      const lot = nextLotNumber(last)
      last = [lot]
      return { ...row.lot, lot }
    }

    const offered = new Set([...others.slice(0, candidatesMax), ...(own ? [own] : [])])
    const numbers = [...offered].map(({ lot }) => lot.lot).filter((number) => !taken.has(number))
    if (!numbers.includes(answer)) {
      questions.push(askWhichLot(row.lot, numbers))
      return []
    }
    taken.add(answer)
    return { ...row.lot, lot: answer }
  })
  return { lots, questions }
}
