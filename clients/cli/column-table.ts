/** The columns of an imported file: applies the user's choices, and says what each column becomes. */
import {
  type Field,
  fields,
  privateFields,
  repeatableFields,
  secretFields,
} from '../spreadsheets/catalogue/fields.ts'
import { headingKey, matchHeading } from '../spreadsheets/catalogue/headings.ts'
import type { MappedColumn, Mapping, Target } from '../spreadsheets/catalogue/mapping.ts'
import type { PrivateValue } from '../spreadsheets/catalogue/private-data.ts'
import type { Column } from '../spreadsheets/tables/table.ts'
import { usageFailure } from './failure.ts'
import { table } from './table.ts'
import { clip, plain } from './text.ts'

export interface ColumnOptions {
  readonly column?: readonly string[]
  readonly public?: readonly string[]
  readonly private?: readonly string[]
}

type Choice = Pick<MappedColumn, 'target' | 'language'>

const otherTargets: readonly Target[] = ['public', 'private', 'skip']

function readChoice(text: string, currency: string): Choice {
  const target = otherTargets.find((one) => one === text.trim().toLowerCase())
  if (target !== undefined) return { target }
  const { field, language } = matchHeading(text.trim(), currency) ?? {}
  if (field === undefined)
    throw usageFailure(`--column: "${text}" is not a field (${[...fields, ...otherTargets].join(', ')})`)
  return { target: field, ...(language !== undefined && { language }) }
}

/** A heading is tried before a letter. Case, spacing and punctuation do not count. */
function findColumn<Found extends Column>(columns: readonly Found[], name: string, purpose: string): Found {
  const tests = [
    ({ heading }: Column) => heading === name,
    ({ heading }: Column) => headingKey(heading) === headingKey(name),
    ({ letter }: Column) => letter === name.trim().toUpperCase(),
  ]
  const [found, other] = tests.map((test) => columns.filter(test)).find(({ length }) => length > 0) ?? []
  if (found === undefined) throw usageFailure(`there is no column "${name}" to ${purpose}`)
  if (other !== undefined)
    throw usageFailure(
      `columns ${found.letter} and ${other.letter} are both called "${name}": name one by its letter`,
    )
  return found
}

function publish(column: MappedColumn): MappedColumn {
  const { reason, target } = column
  if (target === 'reserve') return { ...column, isAlsoPublic: true }
  const isPrivate =
    target === 'private' || privateFields.includes(target as Field) || reason === 'unclear_reserve'
  return isPrivate ? { ...column, target: 'public' } : column
}

/** Splits a value of `--column` into its column and the name of a field. */
export function splitChoice<Found extends Column>(columns: readonly Found[], text: string): [Found, string] {
  const at = text.lastIndexOf('=')
  if (at < 1) throw usageFailure(`invalid value for --column: ${text} (write it as "Heading=field")`)
  return [findColumn(columns, text.slice(0, at), 'map'), text.slice(at + 1)]
}

export function applyChoices(mapping: Mapping, options: ColumnOptions): Mapping {
  const choices = new Map<MappedColumn, Choice>()
  for (const text of options.column ?? []) {
    const [column, field] = splitChoice(mapping.columns, text)
    choices.set(column, readChoice(field, mapping.currency))
  }
  const hidden = (options.private ?? []).map((name) => findColumn(mapping.columns, name, 'keep private'))
  for (const column of hidden)
    if (!secretFields.includes(column.target as Field)) choices.set(column, { target: 'private' })
  const published = new Set(
    (options.public ?? []).map((name) => findColumn(mapping.columns, name, 'publish')),
  )
  const both = hidden.find((column) => published.has(column))
  if (both !== undefined) throw usageFailure(`column "${both.heading}" cannot be both --public and --private`)
  const isReplaced = ({ language, target }: MappedColumn): boolean =>
    fields.includes(target as Field) &&
    (target === 'reserve' || !repeatableFields.includes(target as Field)) &&
    [...choices.values()].some((choice) => choice.target === target && choice.language === language)
  const columns = mapping.columns.map((column): MappedColumn => {
    const { language: _language, mayMultiply: _asks, reason: _reason, titleDoubt: _doubt, ...rest } = column
    const choice = choices.get(column) ?? (isReplaced(column) ? { target: 'private' as const } : undefined)
    const chosen = choice === undefined ? column : { ...rest, ...choice }
    return published.has(column) ? publish(chosen) : chosen
  })
  return { ...mapping, columns }
}

const valueNames: Readonly<Record<PrivateValue, string>> = {
  email: 'an e-mail address',
  phone: 'a phone number',
  bank: 'bank details',
  address: 'a postal address',
  reserve: 'a reserve',
}

const nameField = ({ language, target }: MappedColumn): string =>
  language === undefined ? target : `${target}:${language}`

function describeUse(column: MappedColumn): string {
  const { found, isAlsoPublic, reason, target } = column
  const finding = found && `row ${found.row} seems to contain ${valueNames[found.kind]}`
  const warning = finding === undefined ? '' : `; warning: ${finding}`
  if (isAlsoPublic) return `${target}, and a public fact (--public)`
  if (target === 'public')
    return reason === undefined ? `public fact${warning}` : `public fact (--public)${warning}`
  if (target === 'unset' || column.titleDoubt?.offer !== undefined) return 'not decided: see the error below'
  if (target === 'skip') return reason === 'result' ? 'left out: a result of an earlier sale' : 'left out'
  if (target === 'private') {
    const why = {
      unknown: 'the column is unknown; --public shows it to bidders',
      private_heading: 'the heading looks private',
      private_value: finding,
      hidden: 'it is hidden in the workbook',
      no_heading: 'it has no heading',
    }
    return ['private (staff only)', why[reason as keyof typeof why]].filter(Boolean).join(': ')
  }
  if (privateFields.includes(target)) return `${target} (staff only)`
  return secretFields.includes(target) ? `${target} (secret)` : `${nameField(column)} (public)${warning}`
}

export function tabulateColumns<Shown extends Column>(
  columns: readonly Shown[],
  describe: (column: Shown) => string,
): string {
  const rows = columns.map((column) => [
    clip(plain(column.heading || `column ${column.letter}`), 40),
    describe(column),
  ])
  return table([{ title: 'COLUMN' }, { title: 'BECOMES' }], rows)
}

export function formatColumns({ columns }: Mapping): string {
  const text = tabulateColumns(columns, describeUse)
  return `${text}\nTo change this, add --column "COLUMN=FIELD", --public COLUMN or --private COLUMN.`
}

/** The entries of `columns` in the output of `--json`. */
export function listColumns({ columns }: Mapping): object[] {
  const uses: Partial<Record<Target, string>> = { public: 'fact', private: 'private', skip: 'left_out' }
  return columns.map((column) => {
    const { found, heading, isAlsoPublic, reason, target } = column
    const isField = uses[target] === undefined
    const fieldUse = privateFields.includes(target as Field)
      ? 'private'
      : secretFields.includes(target as Field)
        ? 'secret'
        : 'field'
    return {
      heading,
      use: uses[target] ?? fieldUse,
      ...(isField && { field: nameField(column) }),
      ...(reason !== undefined && { reason }),
      ...(found !== undefined && { found: { kind: found.kind, line: found.row } }),
      ...((isAlsoPublic || (target === 'public' && reason !== undefined)) && { isMadePublic: true }),
    }
  })
}
