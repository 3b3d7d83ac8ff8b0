/**
 * Decides which of a sale's lots each row of a file is. Where a wrong choice would move a bid to another item, or bring a
 * withdrawn lot back, the row becomes a question.
 */

import { isSimilar } from '../../../protocol/office/same-title.ts'
import { nextLotNumber } from '../../../protocol/sales/lots.ts'
import type { RowFix } from '../tables/fixes.ts'
import { cellAt, quote, type Table } from '../tables/table.ts'
import { readLotNumber } from './cell-values.ts'
import { findRenumbered, RetitledLots } from './earlier-imports.ts'
import { type FileLot, isObject, readItem, type SaleLot, toText } from './lots.ts'
import { titleKey } from './photos.ts'
import { cellProblem, type Problem } from './problems.ts'

/** A title with more lots than this is compared only for exact repeats, and a question offers no more. */
const candidatesMax = 200

/** The folded texts that tell an item from others. */
interface Item<Lot> {
  readonly lot: Lot
  readonly title: string
  readonly description: string
  readonly marks: ReadonlySet<string>
}

function toItem<Lot extends FileLot | SaleLot>(lot: Lot): Item<Lot> {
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

type Row = Item<FileLot>
type Stored = Item<SaleLot>

const hasSameText = (row: Row, stored: Stored): boolean =>
  row.description !== '' && stored.marks.has(row.description)

/** The same description outweighs all other details. */
const score = (row: Row, stored: Stored): number =>
  [...row.marks].filter((mark) => stored.marks.has(mark)).length + (hasSameText(row, stored) ? 1_000 : 0)

const isAlike = (one: Item<unknown>, other: Item<unknown>): boolean =>
  one.marks.size === other.marks.size && [...one.marks].every((mark) => other.marks.has(mark))

function groupByTitle<One extends Item<unknown>>(items: readonly One[]): Map<string, One[]> {
  const groups = new Map<string, One[]>()
  for (const item of items)
    if (groups.get(item.title)?.push(item) === undefined) groups.set(item.title, [item])
  return groups
}

/** An edited lot may have had any title before. */
export const mayBeSameItem = (row: FileLot, { title, version = 1 }: SaleLot): boolean =>
  version > 1 || isSimilar(titleKey(row.title ?? ''), titleKey(title))

interface Identified {
  /** The rows without a question, with their final numbers. */
  readonly lots: readonly FileLot[]
  readonly questions: readonly Problem[]
}

export function identifyLots(lots: readonly FileLot[], existing: readonly SaleLot[]): Identified {
  if (lots[0]?.isNumbered) return numberRows(lots.map(toItem), existing.map(toItem))

  const settled = checkCopies(lots, existing)
  if (!existing.some(({ hasBids }) => hasBids)) return settled

  const checked = checkNumbers(settled.lots.map(toItem), existing.map(toItem))
  return { lots: checked.lots, questions: [...settled.questions, ...checked.questions] }
}

function askWhichLot({ row, title }: FileLot, numbers: readonly string[]): Problem {
  const cause = `could be lot ${numbers.slice(0, 10).join(', lot ')} or a new lot: say which`
  return { ...cellProblem('lot_ambiguous', { row, value: title }, cause), answers: [...numbers, 'new'] }
}

/** Asks about the rows that would add the sale's lots again under other numbers. */
function checkCopies(rows: readonly FileLot[], existing: readonly SaleLot[]): Identified {
  const copies = findRenumbered(rows, existing)
  const questions: Problem[] = []
  const lots = rows.flatMap((row) => {
    const number = copies.get(row)?.lot
    if (number === undefined || row.answer === 'new') return row
    if (row.answer === number) return { ...row, lot: number }
    questions.push(askWhichLot(row, [number]))
    return []
  })
  return { lots, questions }
}

/** Finds the rows that have the number of a lot with bids, but describe another item. */
function checkNumbers(rows: readonly Row[], existing: readonly Stored[]): Identified {
  const byNumber = new Map(existing.map((stored) => [stored.lot.lot, stored]))
  const rowsByTitle = groupByTitle(rows)
  const storedByTitle = groupByTitle(existing)
  const questions: Problem[] = []
  const kept = rows.filter((row) => {
    const { answer, isWithdrawn, lot, title } = row.lot
    const stored = byNumber.get(lot)
    if (
      !stored?.lot.hasBids ||
      stored.lot.status === 'cancelled' ||
      title === undefined ||
      isWithdrawn ||
      answer === lot
    )
      return true
    const own = score(row, stored)
    const isOther =
      row.title === stored.title
        ? own < row.marks.size + (row.description ? 1_000 : 0) &&
          (storedByTitle.get(row.title)?.some((other) => score(row, other) > own) ||
            rowsByTitle.get(row.title)?.some((other) => score(other, stored) > own))
        : !isSimilar(row.title, stored.title) || storedByTitle.has(row.title) || rowsByTitle.has(stored.title)
    if (!isOther) return true
    const cause = `may be another item than lot ${lot}, ${quote(stored.lot.title)}, which has bids: correct the number, or confirm that it is that lot`
    questions.push({
      ...cellProblem('lot_other_item', { row: row.lot.row, value: title }, cause, lot),
      answers: [lot],
    })
    return false
  })
  return { lots: kept.map(({ lot }) => lot), questions }
}

/** Pairs the rows and lots of one title where each is clearly the other's best fit. Identical ones pair in order. */
function pairNamesakes(rows: readonly Row[], lots: readonly Stored[]): [Row, Stored][] {
  const openRows = new Set(rows)
  const openLots = new Set(lots)
  const pairs: [Row, Stored][] = []
  function pairBy(fits: (row: Row, lot: Stored) => boolean): void {
    for (const row of openRows)
      for (const lot of openLots) {
        if (!fits(row, lot)) continue
        pairs.push([row, lot])
        openRows.delete(row)
        openLots.delete(lot)
        break
      }
  }
  const isBest = (row: Row, lot: Stored): boolean => {
    const own = score(row, lot)
    const areRowsAlike = [...openRows].every((other) => isAlike(other, row))
    // Among several gift cards, a new description is more likely a new card.
    if (lot.lot.hasBids && rows.length + lots.length > 2 && !isSimilar(row.description, lot.description))
      return false
    return (
      (areRowsAlike && openRows.size === openLots.size) ||
      ([...openLots].every((other) => score(row, other) < own || isAlike(other, lot)) &&
        [...openRows].every((other) => score(other, lot) < own || isAlike(other, row)))
    )
  }
  pairBy(isAlike)
  if (openRows.size <= candidatesMax && openLots.size <= candidatesMax)
    for (const _pass of [1, 2]) pairBy(isBest)
  return pairs
}

/** A row takes the number of the lot with its title, or of a neighbour with a similar one. New lots follow the sale's last. */
function numberRows(rows: readonly Row[], existing: readonly Stored[]): Identified {
  const matches = new Map<Row | undefined, Stored>()
  const free = new Set(existing)
  function match(row: Row, stored: Stored | undefined): void {
    if (stored !== undefined && free.delete(stored)) matches.set(row, stored)
  }
  const isOpen = (row: Row): boolean => !matches.has(row) && row.lot.answer !== 'new'
  const isGuarded = ({ lot }: Stored): boolean => lot.hasBids || lot.status === 'cancelled'
  for (const row of rows)
    if (row.lot.answer)
      match(
        row,
        existing.find(({ lot }) => lot.lot === row.lot.answer),
      )
  const byTitle = groupByTitle([...free])
  for (const [title, namesakes] of groupByTitle(rows.filter(isOpen)))
    for (const pair of pairNamesakes(namesakes, byTitle.get(title) ?? [])) match(...pair)

  const unpaired = new Map([...free].map((stored) => [stored.lot, stored]))
  const retitled = new RetitledLots(rows.some(isOpen) ? [...unpaired.keys()] : [])
  const listFree = (lots: readonly SaleLot[]): Stored[] =>
    lots.flatMap((lot) => unpaired.get(lot) ?? []).filter((stored) => free.has(stored))
  for (const namesakes of groupByTitle(rows.filter(isOpen)).values()) {
    const former = new Set(namesakes.flatMap(({ lot }) => retitled.listCertain(lot)))
    for (const pair of pairNamesakes(namesakes, listFree([...former]))) match(...pair)
  }

  const contested = new Set(rows.filter(isOpen).map(({ title }) => title))
  for (const step of [1, -1])
    for (const [at, row] of step === 1 ? rows.entries() : [...rows.entries()].reverse()) {
      const neighbour = isOpen(row) && matches.get(rows[at - step])
      const next = neighbour ? existing[existing.indexOf(neighbour) + step] : undefined
      if (next && !isGuarded(next) && !contested.has(next.title) && isSimilar(next.title, row.title))
        match(row, next)
    }
  const guarded = [...free].filter(isGuarded)
  const mayBe = (row: Row, stored: Stored): boolean =>
    isSimilar(row.title, stored.title) ||
    hasSameText(row, stored) ||
    (stored.lot.status === 'cancelled' && mayBeSameItem(row.lot, stored.lot))
  const questions: Problem[] = []
  let last = existing.map(({ lot }) => lot.lot)
  const lots = rows.flatMap((row) => {
    const number = matches.get(row)?.lot.lot
    if (number !== undefined || row.lot.isWithdrawn) return { ...row.lot, lot: number ?? '' }
    const candidates = isOpen(row)
      ? [
          ...(byTitle.get(row.title) ?? []),
          ...listFree(retitled.listPossible(row.lot)),
          ...guarded.filter((stored) => mayBe(row, stored)),
        ]
      : []
    const numbers = [
      ...new Set(candidates.filter((stored) => free.has(stored)).map(({ lot }) => lot.lot)),
    ].slice(0, candidatesMax)
    if (numbers.length > 0) {
      questions.push(askWhichLot(row.lot, numbers))
      return []
    }
    const lot = nextLotNumber(last)
    last = [lot]
    return { ...row.lot, lot }
  })
  return { lots, questions }
}

/** Gives the rows their answers, which are by row number. */
export const withAnswers = (lots: readonly FileLot[], answers: ReadonlyMap<number, string>): FileLot[] =>
  lots.map((lot) => (answers.get(lot.row) ? { ...lot, answer: answers.get(lot.row) as string } : lot))

/** Gives each repeated number the first letter that the file does not use, so that a second 12 becomes 12A. */
export function letterRepeats({ columns, rows }: Table, errors: readonly Problem[]): [number, RowFix][] {
  const repeats = errors.filter(({ code }) => code === 'lot_repeated')
  const column = columns.find(({ letter }) => letter === repeats[0]?.column)
  if (column === undefined) return []
  const used = new Set(rows.map((row) => readLotNumber(cellAt(row, column).text)))
  return repeats.flatMap(({ row = 0, value = '' }): [number, RowFix][] => {
    const stem = readLotNumber(value)?.replace(/[A-Z]$/, '')
    const number = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ']
      .map((letter) => stem + letter)
      .find((one) => !used.has(one))
    used.add(number)
    return number === undefined ? [] : [[row, { cells: { [column.letter]: number } }]]
  })
}
