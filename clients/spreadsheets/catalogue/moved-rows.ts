/**
 * Decides which lot each row of a numbered file is, once rows may have moved. A lot can have bids and holds that no client
 * sees, so another item never takes it over without a question. Source: docs/internals/spec/clients.md CLI41.
 */
import { nextLotNumber, placeOfLot } from '../../../protocol/sales/lots.ts'
import { quote } from '../tables/table.ts'
import { askWhichLot, candidatesMax, groupByTitle, type Identified } from './likeness.ts'
import { readLotList } from './lot-references.ts'
import type { FileLot, Match, SaleLot } from './lots.ts'
import { NumberDoubts } from './number-doubts.ts'
import { pairItems } from './pair-items.ts'
import type { Problem } from './problems.ts'
import { type LotTraits, type RowTraits, readTraits } from './traits.ts'

/** What a row is if its item decides, and not its number. */
interface Placement {
  /** Absent for a new item, and for one that is unclear. */
  readonly lot?: LotTraits | undefined
  readonly isUnclear?: boolean
}

class MovedRows {
  readonly #doubts: NumberDoubts
  readonly #byNumber: ReadonlyMap<string, LotTraits>
  /** The rows that the user has placed. The first answer that names a lot counts. */
  readonly answered = new Map<RowTraits, Placement>()
  /** The other rows whose numbers are not trusted. */
  readonly placed = new Map<RowTraits, Placement>()
  /** Whether an item certainly has another number in the file than in the sale. */
  readonly hasMoves: boolean
  /** By title: the lots that neither an answer nor a trusted row holds. */
  readonly #openLots: ReadonlyMap<string, readonly LotTraits[]>
  readonly #answeredLots = new Set<LotTraits | undefined>()

  constructor(rows: readonly RowTraits[], lots: readonly LotTraits[], match: Match | undefined) {
    const doubts = new NumberDoubts(rows, lots)
    this.#doubts = doubts
    this.#byNumber = new Map(lots.map((lot) => [lot.lot.lot, lot]))
    for (const row of rows) this.#takeAnswer(row)

    const found = rows.map((row) => this.#findDoubt(row))
    this.hasMoves = found.includes('moved')
    const doubtful = new Set(match === 'numbers' && !this.hasMoves ? [] : rows.filter((_, at) => found[at]))

    // Once an item is in doubt, no number of its namesakes is trusted.
    const involved = [...doubtful].flatMap((row) => [
      row,
      doubts.findOwnLot(row),
      ...doubts.listRetitled(row),
    ])
    const titles = new Set(involved.flatMap((item) => item?.title ?? []))
    const isOpen = (row: RowTraits): boolean =>
      titles.has(row.title) || titles.has(doubts.findOwnLot(row)?.title ?? row.title)
    const unanswered = rows.filter((row) => !this.answered.has(row))
    const held = new Set(unanswered.filter((row) => !isOpen(row)).map((row) => doubts.findOwnLot(row)))
    this.#openLots = groupByTitle(lots.filter((lot) => !held.has(lot) && !this.#answeredLots.has(lot)))
    this.#place(unanswered.filter(isOpen))
  }

  /** Whether the row's item and its number lead to different results. */
  isInQuestion(row: RowTraits): boolean {
    const placement = this.placed.get(row)
    if (placement === undefined) return false
    // A withdrawn row adds no lot, so it matters only as an item that the sale has.
    if (row.lot.isWithdrawn && placement.lot === undefined) return false
    return placement.isUnclear === true || placement.lot !== this.#doubts.findOwnLot(row)
  }

  /** The numbers of the lots that the row may be. */
  listChoices(row: RowTraits): string[] {
    const titles = new Set([row, ...this.#doubts.listRetitled(row)].map(({ title }) => title))
    const namesakes = [...titles].flatMap((title) => this.#openLots.get(title)?.slice(0, candidatesMax) ?? [])
    const lots = [
      ...namesakes.slice(0, candidatesMax),
      this.placed.get(row)?.lot,
      this.#doubts.findOwnLot(row),
    ]
    return [...new Set(lots)].flatMap((lot) =>
      lot === undefined || this.#answeredLots.has(lot) ? [] : lot.lot.lot,
    )
  }

  #takeAnswer(row: RowTraits): void {
    const { answer = '' } = row.lot
    const lot = this.#byNumber.get(answer)
    if (answer === 'new') this.answered.set(row, {})
    if (lot === undefined || this.#answeredLots.has(lot)) return
    this.answered.set(row, { lot })
    this.#answeredLots.add(lot)
  }

  #findDoubt(row: RowTraits): ReturnType<NumberDoubts['findDoubt']> {
    const own = this.#doubts.findOwnLot(row)
    const answer = this.answered.get(row)
    if (answer !== undefined) return answer.lot === own ? undefined : 'moved'
    return this.#answeredLots.has(own) ? 'moved' : this.#doubts.findDoubt(row)
  }

  #place(rows: readonly RowTraits[]): void {
    const pairs = new Map(
      [...groupByTitle(rows)].flatMap(([title, same]) => [
        ...pairItems(same, this.#openLots.get(title) ?? [], this.#doubts.fits),
      ]),
    )
    const paired = new Set(pairs.values())
    const leftOver = groupByTitle([...this.#openLots.values()].flat().filter((lot) => !paired.has(lot)))

    for (const row of rows) {
      const lot = pairs.get(row)
      const isUnclear =
        lot === undefined && [row, ...this.#doubts.listRetitled(row)].some(({ title }) => leftOver.has(title))
      this.placed.set(row, { lot, isUnclear })
    }
  }
}

function askOnce(rows: readonly RowTraits[], moves: MovedRows): Problem {
  const examples = rows.slice(0, 3).map((row) => {
    const { isUnclear, lot } = moves.placed.get(row) ?? {}
    const guess = isUnclear ? 'may be another lot' : `seems to be ${lot ? `lot ${lot.lot.lot}` : 'new'}`
    return `row ${row.lot.row}, ${quote(row.lot.title ?? '')}, has number ${row.lot.lot} but ${guess}`
  })
  return {
    code: 'lots_moved',
    message: `${rows.length} rows may be other items than the lots with their numbers: ${examples.join('; ')}`,
    detail: String(rows.length),
    value: rows[0]?.lot.title ?? '',
    answers: moves.hasMoves ? ['items', 'rows'] : ['items', 'numbers', 'rows'],
  }
}

/** Gives each placed row the number of its lot. A new item keeps the file's number if the sale does not use it. */
function giveNumbers(
  rows: readonly FileLot[],
  placements: ReadonlyMap<FileLot, Placement>,
  existing: readonly SaleLot[],
): FileLot[] {
  const used = new Set(existing.map(({ lot }) => lot))
  const kept = rows.filter((row) => placements.get(row)?.lot === undefined).map(({ lot }) => lot)
  let last = [...used, ...kept]
  return rows.map((row) => {
    const placement = placements.get(row)
    if (placement?.lot !== undefined) return { ...row, lot: placement.lot.lot.lot }
    if (placement === undefined || !used.has(row.lot)) return row
    if (row.isWithdrawn) return { ...row, lot: '' }

    const lot = nextLotNumber(last)
    last = [lot]
    return { ...row, lot }
  })
}

/** "Closes with" names other rows by the file's numbers, so it has to follow them to their lots. */
function followReferences(
  before: readonly FileLot[],
  after: FileLot[],
  existing: readonly SaleLot[],
): FileLot[] {
  if (before.every(({ lot }, at) => lot === after[at]?.lot)) return after
  const numbers = new Map(before.map(({ lot }, at) => [lot, after[at]?.lot]))
  const inFile = [...numbers.keys()]
  const inCatalogue = [...inFile].sort((a, b) => (placeOfLot(a) < placeOfLot(b) ? -1 : 1))
  const groupNames = new Set(existing.map(({ closingGroup }) => closingGroup))

  return after.map((row, at) => {
    if (!row.closingGroup || groupNames.has(row.closingGroup)) return row
    const named = readLotList(row.closingGroup, { lot: before[at]?.lot ?? '', inCatalogue, inFile })
    return named === undefined
      ? row
      : { ...row, closingGroup: named.flatMap((lot) => numbers.get(lot) || []).join(', ') }
  })
}

export function checkMovedRows(fileLots: readonly FileLot[], existing: readonly SaleLot[]): Identified {
  // Without a title, a row has only its number. A withdrawn row gives way to another row with its number.
  const listed = new Set(fileLots.flatMap(({ isWithdrawn, lot }) => (isWithdrawn ? [] : lot)))
  const titled = fileLots.filter(({ isWithdrawn, lot, title }) => title && !(isWithdrawn && listed.has(lot)))
  if (titled.length === 0 || existing.length === 0) return { lots: fileLots, questions: [] }

  const { lots, rows } = readTraits(titled, existing)
  const match = titled[0]?.match
  const moves = new MovedRows(rows, lots, match)
  const asked = rows.filter(
    (row) => moves.isInQuestion(row) && (match !== 'items' || moves.placed.get(row)?.isUnclear),
  )
  const questions =
    asked.length > 1 && match !== 'items' && match !== 'rows'
      ? [askOnce(asked, moves)]
      : asked.map((row) => askWhichLot(row.lot, moves.listChoices(row)))

  const open = new Set(asked.map(({ lot }) => lot))
  const settled = fileLots.filter((lot) => !open.has(lot))
  const placements = new Map(
    [...moves.answered, ...moves.placed].map(([row, placement]) => [row.lot, placement]),
  )
  return { lots: followReferences(settled, giveNumbers(settled, placements, existing), existing), questions }
}
