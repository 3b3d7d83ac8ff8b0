/** Tells apart the rows and lots that share a title, in a file without numbers. Position is no proof, because rows come and go. */
import { groupBy } from 'es-toolkit'
import { isSimilar } from '../../../protocol/office/same-title.ts'
import type { AmountReader } from './cell-values.ts'
import { RetitledLots } from './earlier-imports.ts'
import {
  candidatesMax,
  groupByTitle,
  groupItems,
  isAlike,
  type Row,
  type Stored,
  score,
  tryRow,
} from './likeness.ts'
import { listDifferences } from './merge.ts'

const countChanges = (row: Row, { lot }: Stored, amounts: AmountReader): number =>
  listDifferences(lot, tryRow(row.lot, lot, amounts)).length

const joinMarks = ({ marks }: Row | Stored): string => JSON.stringify([...marks].sort())

/** Pairs the rows and lots of one title where each is clearly the other's best fit. Identical ones pair in order. */
export function pairNamesakes(
  rows: readonly Row[],
  lots: readonly Stored[],
  amounts: AmountReader,
): [Row, Stored][] {
  const openRows = new Set(rows)
  const openLots = new Set(lots)
  const pairs: [Row, Stored][] = []
  function pair(row: Row, lot: Stored): void {
    pairs.push([row, lot])
    openRows.delete(row)
    openLots.delete(lot)
  }
  function pairBy(fits: (row: Row, lot: Stored) => boolean): void {
    for (const row of openRows)
      for (const lot of openLots) {
        if (!fits(row, lot)) continue
        pair(row, lot)
        break
      }
  }
  const isUniform =
    rows.every((row) => isAlike(row, rows[0] ?? row)) && lots.every((lot) => isAlike(lot, lots[0] ?? lot))
  const isBest = (row: Row, lot: Stored): boolean => {
    const own = score(row, lot)
    const areRowsAlike = [...openRows].every((other) => isAlike(other, row))
    // Among several gift cards, a new description is more likely a new card.
    const mayBeNew = lot.lot.hasBids ? rows.length + lots.length > 2 : !isUniform
    if (mayBeNew && !isSimilar(row.description, lot.description)) return false
    return (
      (areRowsAlike && openRows.size === openLots.size) ||
      ([...openLots].every((other) => score(row, other) < own || isAlike(other, lot)) &&
        [...openRows].every((other) => score(other, lot) < own || isAlike(other, row)))
    )
  }
  if (lots.length > 1 && lots.length <= candidatesMax)
    pairBy((row, lot) => isAlike(row, lot) && countChanges(row, lot, amounts) === 0)
  const alike = groupItems([...openLots].reverse(), joinMarks)
  for (const row of openRows) {
    const lot = alike.get(joinMarks(row))?.pop()
    if (lot !== undefined) pair(row, lot)
  }
  if (openRows.size <= candidatesMax && openLots.size <= candidatesMax)
    for (const _pass of [1, 2]) pairBy(isBest)
  return pairs
}

/** Checks the pairs of rows and lots for others that would do as well. */
export class Rivals {
  readonly #amounts: AmountReader
  readonly #byTitle: ReadonlyMap<string, readonly Stored[]>
  readonly #holders: ReadonlyMap<Stored, Row>
  /** Identical rows have the same text here. */
  readonly #cells = new Map<Row, string>()
  #retitled: RetitledLots | undefined

  constructor(matches: ReadonlyMap<Row, Stored>, existing: readonly Stored[], amounts: AmountReader) {
    this.#amounts = amounts
    this.#holders = new Map([...matches].map(([row, lot]) => [lot, row]))
    this.#byTitle = groupByTitle(existing.filter((lot) => this.#holders.get(lot)?.lot.answer !== lot.lot.lot))
  }

  /** The lot, and the namesakes that resemble the row as much. An answer takes its lot out of the choice. */
  listAsLikely(row: Row, lot: Stored): Stored[] {
    const own = score(row, lot)
    return this.#byTitle.get(lot.title)?.filter((other) => score(row, other) >= own) ?? []
  }

  /** Whether the row would change its lot, although it may be about another. */
  isDoubtful(row: Row, lot: Stored): boolean {
    const namesakes = this.#listNamesakes(row, lot)
    if (namesakes.length < 2 || !namesakes.includes(lot)) return false
    const changes = countChanges(row, lot, this.#amounts)
    if (changes === 0) return false

    return namesakes.some((other) => {
      const holder = this.#holders.get(other)
      if (holder !== undefined && this.#isSameRow(holder, row)) return false
      if (score(row, other) < score(row, lot)) return false
      if (namesakes.length > candidatesMax) return true

      // The lot's holder would take this row's lot in exchange.
      const holdersLoss =
        holder && countChanges(holder, lot, this.#amounts) - countChanges(holder, other, this.#amounts)
      return countChanges(row, other, this.#amounts) + (holdersLoss ?? 0) <= changes
    })
  }

  /** A row that seems new, but stands before identical rows of its title, may be an edit of one of their lots. */
  listOvertaken(row: Row): Stored[] {
    const pairs = (this.#byTitle.get(row.title) ?? []).flatMap((lot) => {
      const holder = this.#holders.get(lot)
      return holder === undefined ? [] : { lot, holder }
    })
    return Object.values(groupBy(pairs, ({ holder }) => this.#readCells(holder)))
      .filter((same) => same.length > 1 && same.some(({ holder }) => holder.lot.row > row.lot.row))
      .flatMap((same) => same.map(({ lot }) => lot))
  }

  /** If the titles came from another column before, the row's own title tells the lots apart. */
  #listNamesakes(row: Row, lot: Stored): readonly Stored[] {
    const namesakes = this.#byTitle.get(lot.title) ?? []
    if (row.title === lot.title) return namesakes

    this.#retitled ??= new RetitledLots([...this.#byTitle.values()].flat().map((one) => one.lot))
    const former = new Set(this.#retitled.listCertain(row.lot))
    return former.has(lot.lot) ? namesakes.filter((one) => former.has(one.lot)) : namesakes
  }

  #isSameRow(one: Row, other: Row): boolean {
    return this.#readCells(one) === this.#readCells(other)
  }

  #readCells(row: Row): string {
    const cells = this.#cells.get(row) ?? JSON.stringify({ ...row.lot, row: 0, lot: '', answer: '' })
    this.#cells.set(row, cells)
    return cells
  }
}
