/**
 * Proposes what each column of a catalogue becomes. The user sees the proposal, and can change it, before anything is sent.
 *
 * An unknown column is private, unless the sale has published it already or its heading starts with `public:`.
 */

import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { type Column, cellAt, pickSamples, showDate } from '../tables/table.ts'
import type { CatalogueFile } from './catalogue-file.ts'
import { AmountReader, type DecimalMark, meansNone, meansWithdrawn, readLotNumber } from './cell-values.ts'
import { clockTime } from './closing-times.ts'
import { amountFields, type Field, privateFields, repeatableFields, secretFields } from './fields.ts'
import { headingKey, matchHeading, vagueRank } from './headings.ts'
import { detailNames, readItem, type SaleLot, toText } from './lots.ts'
import {
  isPersonHeading,
  isPrivateHeading,
  mentionsReserve,
  type PrivateValue,
  privateValueFinder,
} from './private-data.ts'
import { findQuantityColumn, isCodeColumn, isQuantityColumn, parseUnits, readBidBasis } from './quantities.ts'
import { matchSection } from './sections.ts'
import { doubtTitles, hasGivenTitles, type TitleDoubt } from './title-column.ts'

/**
 * A field of the lot, or: `public`, a fact on the lot's page; `private`, a text that only staff see; `skip`, not imported;
 * `unset`, an error until the user chooses.
 */
export type Target = Field | 'public' | 'private' | 'skip' | 'unset'

export interface MappedColumn extends Column {
  readonly target: Target
  /** The language of a description, as a BCP 47 tag. */
  readonly language?: string
  /** Shows a reserve or a private field as a public fact too. */
  readonly isAlsoPublic?: boolean
  /** The column has quantities, so the user should be asked whether they multiply the bids. */
  readonly mayMultiply?: true
  /** The column was only guessed to have the titles, and its values mostly repeat. A choice by the user removes this. */
  readonly titleDoubt?: TitleDoubt
  /** The first few different values, shortened. */
  readonly samples: readonly string[]
  /** Why the proposal is `private`, `skip` or `unset`. */
  readonly reason?:
    | 'unknown'
    | 'kept_private'
    | 'private_heading'
    | 'private_value'
    | 'no_heading'
    | 'hidden'
    | 'result'
    | 'repeated'
    | 'extra_cells'
    | 'unclear_reserve'
    | 'other_currency'
  /** The first value that looks private. It is also given for public fields, as a warning. */
  readonly found?: { readonly kind: PrivateValue; readonly row: number }
}

export interface Mapping {
  readonly currency: string
  readonly columns: readonly MappedColumn[]
  /** Settles amounts such as `1.200`. Default: what the file's other amounts show. */
  readonly decimalMark?: DecimalMark
  /** The opening bid of a lot that has only an estimate, as a percentage of the low estimate. Default: 50. */
  readonly openingPercent?: number
  /** The opening bid of a lot that has only a value, as a percentage of it. Default: such a lot is an error. */
  readonly valuePercent?: number
  /** Gives the day and the time zone of closing times, and the increments to which opening bids are rounded. */
  readonly sale?: Pick<SaleBody, 'closesAt' | 'increments' | 'mode' | 'sections' | 'timeZone'>
  /** Makes one lot of the rows that share a number and agree on its terms. */
  readonly joinsRows?: boolean
  /** Allows a file without titles or opening bids, which can only update lots. */
  readonly isUpdate?: boolean
}

interface MappingOptions {
  readonly currency: string
  /** The lots that the sale has, from `readSaleLots`. A column keeps the visibility that it has in them. */
  readonly existing?: readonly SaleLot[]
  /** The sale's sections. Without any, a column called "Section" is an unknown column. */
  readonly sections?: SaleBody['sections']
  /** The sale's charges. Without classes, a column called "Tax class" is an unknown column. */
  readonly charges?: SaleBody['charges']
}

type Proposal = Pick<MappedColumn, 'target' | 'language' | 'reason' | 'titleDoubt'>

interface Scanned extends Column {
  readonly values: readonly string[]
  readonly key: string
}

/** An export has these columns, which a catalogue does not need. `paddle` and `name` count only after `winner`. */
export const resultColumns: readonly string[] = ['status', 'hammer', 'winner', 'paddle', 'name']
/** Their long numbers are no phone numbers. */
const uncheckedTargets: readonly Target[] = [...amountFields, 'lot', 'images', 'closes']

/** `public:` or `private:` before a heading sets the column's visibility, and is not part of its name. */
export const withoutPrefix = (heading: string): string => heading.replace(/^(public|private):\s*(?=\S)/i, '')

export function proposeMapping(file: CatalogueFile, options: MappingOptions): Mapping {
  const { currency, existing = [] } = options
  const scanned = file.columns.map((column): Scanned => {
    const values = file.rows.map((row) => showDate(cellAt(row, column)))
    return { ...column, values, key: headingKey(column.heading) }
  })
  const stored = new StoredNames(existing)
  const proposals = new Map<Scanned, Proposal>()
  if (file.json === undefined) {
    proposeByPosition(file, scanned, currency, proposals)
    proposeFields(scanned, options, stored, proposals)
    checkTitles(scanned, options, proposals)
  } else
    for (const column of scanned)
      if (detailNames.includes(column.heading)) proposals.set(column, { target: column.heading as Field })
  const hasReserve = [...proposals.values()].some(({ target }) => target === 'reserve')
  const hasMultipliers =
    file.json !== undefined || [...proposals.values()].some(({ target }) => target === 'timesthemoney')
  const columns = scanned.map((column): MappedColumn => {
    const { key: _key, values, ...place } = column
    const known = proposals.get(column)
    const found =
      known === undefined || !uncheckedTargets.includes(known.target) ? findPrivate(file, column) : undefined
    const proposal = known ?? proposeUnknown(column, found !== undefined, hasReserve, stored)
    const samples = pickSamples(values)
    const mayMultiply =
      !hasMultipliers &&
      known === undefined &&
      isQuantityColumn(column) &&
      values.some((text) => (parseUnits({ text }) || 1) !== 1)
    return { ...place, ...proposal, samples, ...(mayMultiply && { mayMultiply }), ...(found && { found }) }
  })
  return { currency, columns, isUpdate: existing.length > 0 }
}

function findPrivate({ rows }: CatalogueFile, { heading, values }: Scanned): MappedColumn['found'] {
  const find = privateValueFinder(heading)
  for (const [at, value] of values.entries()) {
    const kind = find(value)
    if (kind !== undefined) return { kind, row: rows[at]?.number ?? 0 }
  }
  return undefined
}

const isFilled = ({ values }: Scanned): boolean => values.some((text) => text !== '')

/** Handles the columns whose place or prefix decides: results, repeats, and columns without a heading. */
function proposeByPosition(
  file: CatalogueFile,
  columns: readonly Scanned[],
  currency: string,
  proposals: Map<Scanned, Proposal>,
): void {
  const amounts = new AmountReader(currency)
  const winnerAt = columns.findIndex(({ key }) => key === 'winner')
  const lastHeadingAt = columns.findLastIndex(({ heading }) => heading !== '')
  const seen = new Map<string, Scanned>()
  for (const [at, column] of columns.entries()) {
    const { heading, key } = column
    const prefix = /^(public|private):\s*\S/i.exec(heading)?.[1]?.toLowerCase() as Target | undefined
    const name = heading.toLowerCase()
    const earlier = seen.get(name)
    const isStatus = key === 'status' && winnerAt === -1 && column.values.some(meansWithdrawn)
    const resultAt = isStatus ? -1 : resultColumns.indexOf(key)
    if (heading === '')
      proposals.set(
        column,
        file.hasExactHeader && at > lastHeadingAt
          ? { target: 'unset', reason: 'extra_cells' }
          : { target: 'private', reason: 'no_heading' },
      )
    else if (resultAt !== -1 && (resultAt < 3 || (winnerAt !== -1 && at > winnerAt)))
      proposals.set(column, { target: 'skip', reason: 'result' })
    else if (
      column.isHidden &&
      !mentionsReserve(heading) &&
      !secretFields.includes(matchHeading(heading, currency)?.field as Field)
    )
      proposals.set(column, { target: 'private', reason: 'hidden' })
    else if (earlier !== undefined && !isFilled(column))
      proposals.set(column, { target: 'skip', reason: 'repeated' })
    else if (earlier !== undefined && isFilled(earlier))
      proposals.set(column, { target: 'unset', reason: 'repeated' })
    else {
      if (earlier !== undefined) proposals.set(earlier, { target: 'skip', reason: 'repeated' })
      seen.set(name, column)
      if (prefix !== undefined) proposals.set(column, { target: prefix })
      else if (amounts.namesOtherCurrency(heading) && isAmountHeading(heading, currency))
        proposals.set(column, { target: 'unset', reason: 'other_currency' })
    }
  }
}

function isAmountHeading(heading: string, currency: string): boolean {
  const match = matchHeading(heading.replace(/\(.*\)|\b[A-Z]{3}$/g, ''), currency)
  return match !== undefined && amountFields.includes(match.field)
}

/** Gives each field to the column whose heading fits it best. */
function proposeFields(
  columns: readonly Scanned[],
  { charges, currency, existing = [], sections }: MappingOptions,
  stored: StoredNames,
  proposals: Map<Scanned, Proposal>,
): void {
  const matches = columns.flatMap((column) => {
    const match = proposals.has(column) ? undefined : matchHeading(column.heading, currency)
    if (match === undefined) return []
    // "Name of winner" is no title, but "Item name (as the winner will see it)" is.
    if (match.field === 'title' && column.heading.split(' ').length <= 4 && isPersonHeading(column.heading))
      return []
    if (match.field === 'section' && !namesSections(column, match.rank, sections)) return []
    if (match.field === 'chargeclass' && !charges?.classes?.length) return []
    if (match.field === 'timesthemoney' && !givesMultipliers(column, columns, stored)) return []
    // An "Item ID" that an earlier import kept as a detail is not the number of those lots.
    if (match.field === 'lot' && match.rank > vagueRank && stored.hasDetail(column)) return []
    if (match.isPartial && !confirmsField(column, match.field)) return []
    const isNumbers = /^(item|articulo|tag)$/.test(column.key) && isMostly(column, readLotNumber)
    if (isNumbers) return [{ column, ...match, field: 'lot' as const, rank: vagueRank - 1 }]
    return fitsValues(column, match.field, match.rank, currency) ? [{ column, ...match }] : []
  })
  // An empty column gives way to a filled one, unless that has a vague heading.
  const rankOf = ({ column, rank }: (typeof matches)[number]): number =>
    isFilled(column) ? rank : Math.max(rank, vagueRank - 0.5) + rank / 10
  const taken = new Map<string, Scanned>()
  for (const { column, field, language } of matches.sort((a, b) => rankOf(a) - rankOf(b))) {
    const isEssential = ['lot', 'title', 'opening', 'reserve'].includes(field)
    const isOwnName = column.key === field && !privateFields.includes(field)
    if (!isEssential && !isOwnName && stored.isPublic(column)) continue
    // "Description" beside "Descripción".
    const isSpanish = field === 'description' && taken.has(field) && column.key.startsWith('descripcion')
    const tag = language ?? (isSpanish ? 'es' : undefined)
    const slot = tag === undefined ? field : `${field}:${tag}`
    if (taken.has(slot) && !repeatableFields.includes(field)) continue
    taken.set(slot, column)
    proposals.set(column, { target: field, ...(tag !== undefined && { language: tag }) })
  }
  // Many auction houses call a lot's only text its description.
  const title = taken.get('title')
  const description = taken.get('description') ?? [...taken].find(([slot]) => slot.includes(':'))?.[1]
  if (description === undefined || (title !== undefined && (isFilled(title) || !isFilled(description))))
    return
  if (existing.length > 0 && !hasGivenTitles(description, existing)) return
  proposals.set(description, { ...proposals.get(description), target: 'title' })
  if (title !== undefined) proposals.set(title, { target: 'skip', reason: 'repeated' })
}

function checkTitles(
  columns: readonly Scanned[],
  { currency, existing = [] }: MappingOptions,
  proposals: Map<Scanned, Proposal>,
): void {
  const title = columns.find((column) => proposals.get(column)?.target === 'title')
  if (title === undefined) return

  const others = columns.filter((column) =>
    [undefined, 'description'].includes(proposals.get(column)?.target),
  )
  const titleDoubt = doubtTitles(title, others, currency)
  // An earlier import has settled the question.
  if (titleDoubt === undefined || hasGivenTitles(title, existing)) return
  proposals.set(title, { ...proposals.get(title), target: 'title', titleDoubt })
}

function givesMultipliers(column: Scanned, columns: readonly Scanned[], stored: StoredNames): boolean {
  // A column that earlier imports kept as a detail must not start to multiply bids.
  if (stored.isPublic(column) || stored.isPrivate(column)) return false
  if (!isCodeColumn(column)) return true

  // "Lot Type" may also be a category.
  return (
    findQuantityColumn(columns) !== undefined &&
    isMostly(column, (text) => !meansNone(text) && readBidBasis(column, text))
  )
}

/** Whether the values are of the kind that the field holds. "Auction Title" often repeats the sale's name in every row. */
function confirmsField(column: Scanned, field: Field): boolean {
  if (!isFilled(column)) return field !== 'title'
  if (isMostly(column, (text) => /^(yes|no|y|n|x|sí|true|false)$/i.test(text))) return false
  if (field === 'lot') return isMostly(column, readLotNumber)
  if (amountFields.includes(field)) return isMostly(column, (text) => /\d/.test(text))
  if (field !== 'title') return true
  const filled = column.values.filter((text) => text !== '')
  return isMostly(column, (text) => /\p{L}/u.test(text)) && (filled.length === 1 || new Set(filled).size > 1)
}

/** Headings such as "Table" and "Day" often mean something else, so their values must name sections. */
function namesSections(column: Scanned, rank: number, sections: SaleBody['sections']): boolean {
  return sections !== undefined && (rank < 2 || isMostly(column, (text) => matchSection(text, sections)))
}

function isMostly({ values }: Scanned, test: (text: string) => unknown): boolean {
  const filled = values.filter((text) => text !== '')
  return 2 * filled.filter(test).length > filled.length
}

/** Whether the values support what the heading suggests. */
function fitsValues(column: Scanned, field: Field, rank: number, currency: string): boolean {
  if (column.values.length === 0) return true
  if (field === 'status') return column.values.some(meansWithdrawn)
  // An end date without a time is often that of a voucher.
  if (field === 'closes' && /clos|cierre|time/.test(column.key))
    return isMostly(column, (text) => /\d/.test(text))
  if (field === 'closes') return isMostly(column, (text) => clockTime.test(text) || /\dT\d/.test(text))
  if (field === 'lot') return rank < vagueRank ? isFilled(column) : isMostly(column, readLotNumber)
  if (field === 'title') return isFilled(column) || rank === 0
  if (field !== 'opening' || rank < vagueRank) return true
  const amounts = new AmountReader(currency)
  return isMostly(column, (text) => {
    const read = amounts.read({ text })
    return 'amount' in read || read.code !== 'amount_invalid'
  })
}

function proposeUnknown(
  column: Scanned,
  hasPrivateValue: boolean,
  hasReserve: boolean,
  stored: StoredNames,
): Proposal {
  const { heading, values } = column
  if (!column.isHidden && stored.hasOnlyPublishedValues(column)) return { target: 'public' }
  // Keeping such a column as a mere note would let the lots sell below what the consignor agreed to.
  if (
    !hasReserve &&
    mentionsReserve(heading) &&
    !stored.isPrivate(column) &&
    values.some((text) => /\d/.test(text))
  )
    return { target: 'unset', reason: 'unclear_reserve' }
  if (column.isHidden) return { target: 'private', reason: 'hidden' }
  if (isPrivateHeading(heading) || isPersonHeading(heading))
    return { target: 'private', reason: 'private_heading' }
  if (hasPrivateValue) return { target: 'private', reason: 'private_value' }
  if (stored.isPrivate(column)) return { target: 'private', reason: 'kept_private' }
  return stored.isPublic(column) ? { target: 'public' } : { target: 'private', reason: 'unknown' }
}

/** The names of the facts and private texts that the sale's lots already have. */
class StoredNames {
  readonly #published = new Map<string, Set<string>>()
  readonly #private = new Set<string>()

  constructor(lots: readonly SaleLot[]) {
    const facts = new Map<string, Set<string>>()
    const privateNames = new Set(lots.flatMap((lot) => Object.keys(lot.private ?? {})))
    for (const { item } of lots)
      for (const [name, value] of Object.entries(readItem(item)))
        if (!detailNames.includes(name))
          facts.set(
            name,
            (facts.get(name) ?? new Set<string>()).add(toText(value).replace(/\r\n?/g, '\n').trim()),
          )
    for (const [name, values] of facts) this.#published.set(headingKey(name), values)
    for (const name of privateNames) this.#private.add(headingKey(name))
  }

  isPrivate({ key }: Scanned): boolean {
    return this.#private.has(key)
  }

  hasDetail({ key }: Scanned): boolean {
    return this.#private.has(key) || this.#published.has(key)
  }

  hasOnlyPublishedValues({ key, values }: Scanned): boolean {
    const published = this.#published.get(key)
    return published !== undefined && values.every((text) => text === '' || published.has(text))
  }

  isPublic(column: Scanned): boolean {
    if (!this.#published.has(column.key)) return false
    return (
      this.hasOnlyPublishedValues(column) || !(this.isPrivate(column) || isPrivateHeading(column.heading))
    )
  }
}

/** Whether bidders will see the column's values. */
export const isPublished = ({ isAlsoPublic, target }: MappedColumn): boolean =>
  isAlsoPublic === true || !['private', 'skip', 'unset', ...secretFields].includes(target)
