/**
 * Turns what staff write under "Closes with" into the names of closing groups, for the import and the editor.
 *
 * A cell names other lots, as in `12`, `12, 14` or `12-14`, or gives a group a name, such as `Gates`. Lots that are linked
 * in any way, also through others, form one group.
 */
import { closingGroupLengthMax, closingGroupLotsMax } from '../../../protocol/limits.ts'
import { placeOfLot } from '../../../protocol/sales/lots.ts'
import { meansNone, readLotNumber, splitList } from './cell-values.ts'
import type { FileLot, SaleLot } from './lots.ts'
import { cellProblem, type Problem } from './problems.ts'

type KnownLot = Pick<SaleLot, 'closingGroup' | 'lot' | 'status'>

const causes = {
  group_lot_unknown:
    'under "Closes with" must be lots of this sale, as in 12 or 12-14, or a short name that starts with a letter',
  group_too_large: `under "Closes with" joins more than ${closingGroupLotsMax} lots`,
}

interface ResolvedGroups {
  /** By lot number: the group of each lot with a cell, and of each other lot that has to change. `null` is no group. */
  readonly names: ReadonlyMap<string, string | null>
  readonly faults: ReadonlyMap<string, keyof typeof causes>
}

/** The lots that a cell names, or `undefined` if it is no list of known lots. `numbers` is in catalogue order. */
function readLotList(text: string, numbers: readonly string[]): string[] | undefined {
  const findLot = (word: string): number => numbers.indexOf(readLotNumber(word) ?? '')
  const parts = splitList(
    text.replace(/^lote?s\b/i, '').replace(/(\d) (?=\d)/g, '$1,'),
    /[,;&+/\n]| (?:and|y) /i,
  )

  const lists = parts.map((part) => {
    const [, from = part, to = part] =
      /^(.*?\d[a-z]?)(?: ?(?:\p{Pd}|\.\.) ?| (?:to|al?) )(.*\d[a-z]?)$/iu.exec(part) ?? []
    return findLot(from) === -1 ? [] : numbers.slice(findLot(from), findLot(to) + 1)
  })
  return lists.length > 0 && lists.every((list) => list.length > 0) ? lists.flat() : undefined
}

/** `Lot 99` is a mistake if the sale has no such lot, but `G1` is a name. */
const isName = (text: string): boolean =>
  /^\p{L}/u.test(text) && !/^lote?s? ?#?\d/i.test(text) && text.length <= closingGroupLengthMax

/** Names are the same if they differ only in case, width or punctuation. */
const foldName = (name: string): string =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[\p{P}\s]+/gu, ' ')
    .trim()

/** Sets of lots that grow together. */
class LinkedLots {
  readonly #byLot = new Map<string, Set<string>>()

  link(one: string, other: string): void {
    const lots = this.listWith(other)
    const joining = this.listWith(one)
    this.#byLot.set(other, lots)
    if (joining === lots) return
    for (const lot of joining) this.#byLot.set(lot, lots.add(lot))
  }

  listWith(lot: string): Set<string> {
    return this.#byLot.get(lot) ?? new Set([lot])
  }
}

const sortLots = (numbers: Iterable<string>): string[] =>
  [...numbers].sort((x, y) => (placeOfLot(x) < placeOfLot(y) ? -1 : 1))

/** A lot without a cell stays in the group that it has. */
function linkLots(cells: ReadonlyMap<string, string>, stored: ReadonlyMap<string, KnownLot>) {
  const numbers = sortLots(new Set([...stored.keys(), ...cells.keys()]))
  const storedNames = new Set([...stored.values()].map(({ closingGroup }) => closingGroup))
  const links = new LinkedLots()
  const faults = new Map<string, keyof typeof causes>()
  /** By folded name: its first spelling, and the first lot that has it. */
  const labels = new Map<string, { readonly name: string; readonly lot: string }>()

  for (const lot of [...numbers.filter((one) => !cells.has(one)), ...cells.keys()]) {
    const text = cells.get(lot)?.trim() ?? stored.get(lot)?.closingGroup ?? ''
    // A program may have chosen a name that looks like a lot number.
    const isStored = storedNames.has(text)
    if (!isStored && (text === '' || meansNone(text))) continue

    const others = isStored ? undefined : readLotList(text, numbers)
    if (others !== undefined) for (const other of others) links.link(other, lot)
    else if (isStored || isName(text)) {
      const label = labels.get(foldName(text)) ?? { name: text, lot }
      labels.set(foldName(text), label)
      links.link(lot, label.lot)
    } else faults.set(lot, 'group_lot_unknown')
  }
  return { faults, labels: [...labels.values()], links }
}

/** Keeps the name that one of the lots has, so that importing a file again changes nothing. */
function chooseName(
  lots: readonly string[],
  stored: ReadonlyMap<string, KnownLot>,
  taken: ReadonlySet<string>,
): string {
  const former = lots.flatMap((lot) => stored.get(lot)?.closingGroup ?? [])
  let name = former.find((one) => !taken.has(one)) ?? `Group ${lots[0]}`
  for (let serial = 2; taken.has(name); serial++) name = `Group ${lots[0]} (${serial})`
  return name
}

/** `cells` has the text under "Closes with", by lot number. */
export function resolveGroups(
  cells: ReadonlyMap<string, string>,
  existing: readonly KnownLot[],
): ResolvedGroups {
  const stored = new Map(existing.map((one) => [one.lot, one]))
  const { faults, labels, links } = linkLots(cells, stored)
  const taken = new Set(labels.map(({ name }) => name))
  const given = new Map(labels.toReversed().map(({ lot, name }) => [links.listWith(lot), name]))
  const names = new Map<string, string | null>()

  for (const lot of cells.keys()) {
    if (names.has(lot)) continue
    const group = links.listWith(lot)
    const name = given.get(group) ?? (group.size > 1 ? chooseName(sortLots(group), stored, taken) : null)
    if (name !== null) taken.add(name)
    if (group.size > closingGroupLotsMax) faults.set(lot, 'group_too_large')

    for (const member of group) {
      const { closingGroup, status = '' } = stored.get(member) ?? {}
      const mustChange = closingGroup !== name && ['scheduled', 'open', 'paused'].includes(status)
      if (cells.has(member) || mustChange) names.set(member, name)
    }
  }
  return { faults, names }
}

/** Gives the rows of a file their groups. A lot of the sale that a cell names, and that the file lacks, gets a row. */
export function matchGroups(
  rows: readonly FileLot[],
  existing: readonly KnownLot[],
): { lots: readonly FileLot[]; errors: Problem[] } {
  const first = rows.find(({ closingGroup }) => closingGroup !== undefined)
  if (first === undefined) return { lots: rows, errors: [] }

  const former = new Map(existing.map(({ closingGroup, lot }) => [lot, closingGroup]))
  // A withdrawn row can be named, but joins nothing, and gives way to another row with its number.
  const cells = new Map(rows.map(({ lot }) => [lot, '']))
  for (const { lot, closingGroup = former.get(lot), isWithdrawn } of rows)
    if (!isWithdrawn) cells.set(lot, closingGroup ?? '')
  const { faults, names } = resolveGroups(cells, existing)

  const lots: FileLot[] = rows.map((row) => ({ ...row, closingGroup: names.get(row.lot) ?? null }))
  for (const [lot, closingGroup] of names) {
    if (cells.has(lot)) continue
    const { row } = lots.find((one) => one.closingGroup === closingGroup) ?? first
    lots.push({ row, lot, closingGroup, facts: {}, private: {} })
  }

  const errors = rows.flatMap(({ lot, row }) => {
    const code = faults.get(lot)
    return code === undefined ? [] : cellProblem(code, { row, value: cells.get(lot) }, causes[code])
  })
  return { lots, errors }
}
