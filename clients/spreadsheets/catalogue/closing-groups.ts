/**
 * Turns what staff write under "Closes with" into the names of closing groups, for the import and the editor.
 *
 * A cell names other lots, by number, place or title, or gives a group a name, such as `Gates`. Lots that are linked
 * in any way, also through others, form one group.
 */
import { groupBy } from 'es-toolkit'
import { closingGroupLengthMax, closingGroupLotsMax } from '../../../protocol/limits.ts'
import { placeOfLot } from '../../../protocol/sales/lots.ts'
import { meansNone } from './cell-values.ts'
import { isLotReference, readLotList } from './lot-references.ts'
import type { FileLot, SaleLot } from './lots.ts'
import { cellProblem, type Problem } from './problems.ts'

type KnownLot = Pick<SaleLot, 'closingGroup' | 'lot' | 'status'> & { readonly title?: string }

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

/** `Lot 99` is a mistake if the sale has no such lot, but `G1` is a name. */
const isName = (text: string): boolean =>
  /^\p{L}/u.test(text) && !isLotReference(text) && text.length <= closingGroupLengthMax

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

type Titles = ReadonlyMap<string, string | undefined>

/** The lot of each folded title, or `undefined` if several lots have it. */
function indexTitles(titles: Titles): ReadonlyMap<string, string | undefined> {
  const lots = new Map<string, string | undefined>()
  for (const [lot, title = ''] of titles) {
    const key = foldName(title)
    if (key !== '') lots.set(key, lots.has(key) ? undefined : lot)
  }
  return lots
}

/** A lot without a cell stays in the group that it has. */
function linkLots(cells: ReadonlyMap<string, string>, stored: ReadonlyMap<string, KnownLot>, titles: Titles) {
  const numbers = sortLots(new Set([...stored.keys(), ...cells.keys()]))
  // The editor has one cell, and shows the lots in catalogue order.
  const inFile = cells.size > 1 ? [...cells.keys()] : numbers
  const byTitle = indexTitles(titles)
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

    const others = isStored ? undefined : readLotList(text, { lot, inCatalogue: numbers, inFile })
    const titled = isStored ? undefined : byTitle.get(foldName(text))
    if (others !== undefined) for (const other of others) links.link(other, lot)
    else if (isStored || isName(text)) {
      const label = labels.get(foldName(text)) ?? { name: text, lot }
      labels.set(foldName(text), label)
      links.link(lot, titled ?? label.lot)
    } else if (titled !== undefined) links.link(titled, lot)
    else faults.set(lot, 'group_lot_unknown')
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

/** `cells` has the text under "Closes with", and `newTitles` the titles that a file gives, both by lot number. */
export function resolveGroups(
  cells: ReadonlyMap<string, string>,
  existing: readonly KnownLot[],
  newTitles: Titles = new Map(),
): ResolvedGroups {
  const stored = new Map(existing.map((one) => [one.lot, one]))
  const titles = new Map([...existing.map(({ lot, title }) => [lot, title] as const), ...newTitles])
  const { faults, labels, links } = linkLots(cells, stored, titles)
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

/** Words that answer a question or point somewhere, instead of naming what the lots are. */
const vagueName =
  /^(y|yes|s[ií]|x|true|false|ok|tb[acd]|linked|together)$|\b(previous|next|last|above|below|before|after|same|other|with|lote?s? \d+)\b/

function findDoubt(name: string, lots: readonly string[], numbers: readonly string[]): string | undefined {
  if (lots.length === 1) return 'a group that has no other lot'

  const start = numbers.indexOf(lots[0] ?? '')
  const areNeighbours = lots.every((lot, at) => numbers[start + at] === lot)
  return areNeighbours && !vagueName.test(foldName(name)) ? undefined : `one group of lots ${lots.join(', ')}`
}

/** Any words can be a name, so a new name is questioned unless it clearly joins a run of lots. */
function questionGroups(
  rows: readonly FileLot[],
  former: ReadonlyMap<string, string | undefined>,
  names: ResolvedGroups['names'],
): Problem[] {
  const numbers = sortLots(new Set([...former.keys(), ...names.keys()]))
  const lotsByName = groupBy(numbers, (lot) => `group ${names.get(lot) ?? ''}`)
  const seen = new Set(former.values())

  return rows.flatMap(({ closingGroup: value, lot, row }) => {
    if (!value || value !== names.get(lot) || seen.has(value)) return []
    seen.add(value)

    const lots = lotsByName[`group ${value}`] ?? []
    const doubt = findDoubt(value, lots, numbers)
    if (doubt === undefined) return []
    const cause = `under "Closes with" is read as the name of ${doubt}: if you mean another lot, write its number`
    return cellProblem('group_doubtful', { row, value }, cause, lots.join(', '))
  })
}

/** Gives the rows of a file their groups. A lot of the sale that a cell names, and that the file lacks, gets a row. */
export function matchGroups(
  rows: readonly FileLot[],
  existing: readonly KnownLot[],
): { lots: readonly FileLot[]; errors: Problem[]; notices: Problem[] } {
  const first = rows.find(({ closingGroup }) => closingGroup !== undefined)
  if (first === undefined) return { lots: rows, errors: [], notices: [] }

  const former = new Map(existing.map(({ closingGroup, lot }) => [lot, closingGroup]))
  // A withdrawn row can be named, but joins nothing, and gives way to another row with its number.
  const cells = new Map(rows.map(({ lot }) => [lot, '']))
  for (const { lot, closingGroup = former.get(lot), isWithdrawn } of rows)
    if (!isWithdrawn) cells.set(lot, closingGroup ?? '')
  const titles = rows.flatMap(({ lot, title }) => (title === undefined ? [] : [[lot, title] as const]))
  const { faults, names } = resolveGroups(cells, existing, new Map(titles))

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
  return { lots, errors, notices: questionGroups(rows, former, names) }
}
