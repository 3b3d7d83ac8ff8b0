/**
 * Decides what each column of a catalogue becomes: a field of the lot, a public fact, or nothing.
 *
 * A column that is not a known field is published only if neither its heading nor any of its values looks private, or if the
 * seller asks for it. The command line and the back office show these decisions before they send anything.
 * Source: docs/guides/web.md, "Importing a catalogue"; docs/reference/spec.md CLI41.
 */
import {
  foldHeading,
  isPrivateHeading,
  isReserveHeading,
  mentionsReserve,
  type PrivateValue,
  privateValueFinder,
} from './private-data.ts'

/** Columns of results, which an exported catalogue has and a new one does not need. */
export const resultColumns = ['status', 'hammer', 'winner'] as const
/** An export has these after `winner`. Elsewhere in a file, the same headings are ordinary columns. */
export const buyerColumns: readonly string[] = ['paddle', 'name']
export const requiredColumns = ['lot', 'title', 'opening'] as const
const secretColumns: readonly string[] = ['reserve', 'related']
export const termColumns: readonly string[] = [
  ...requiredColumns,
  'fee',
  'buynow',
  'tags',
  ...secretColumns,
  ...resultColumns,
]
/** Fields of the item that are meant for bidders. */
const itemField = /^(description(:.*)?|estimate|low|high|images|provenance)$/
/** Fields with free text, in which private data is pointed out. */
const textField = /^(title|tags|description(:.*)?|provenance)$/

export interface Column {
  /** As the file has it. */
  readonly heading: string
  /** `field`: a public field of the lot. `secret`: a field that bidders never see. `fact`: shown on the lot's page. */
  readonly use: 'field' | 'secret' | 'fact' | 'left_out'
  /** The name of the field, where the use is `field` or `secret`. */
  readonly field?: string
  /** Why the column is left out, or would be if the seller had not asked to publish it. */
  readonly reason?: 'private_heading' | 'private_value' | 'no_heading' | 'result' | 'unknown_field'
  /** The first value that looks private. `line` is the entry's number in a JSON file. */
  readonly found?: { readonly kind: PrivateValue; readonly line: number }
  /** The first value, shortened. Empty if the column has none. */
  readonly example: string
  /** Whether the seller asked to publish it. A reserve is then shown as a fact and still applies. */
  readonly isMadePublic?: true
}

export interface ColumnChoices {
  readonly currency: string
  /** Headings of columns to publish although they look private. Case, spacing and punctuation do not count. */
  readonly publicColumns?: readonly string[]
}

const exampleLengthMax = 60

const keyOf = (heading: string): string => foldHeading(heading).replaceAll(' ', '') || heading

/** Whether `publicColumns` can make a difference for this column. */
export const canBeMadePublic = ({ field, reason }: Column): boolean =>
  field === 'reserve' || reason === 'private_heading' || reason === 'private_value'

/** The fields that the headings of a CSV file stand for. The buyers' names of an export are results, and so never published. */
export function csvFieldsOf(headings: readonly string[], currency: string): (string | undefined)[] {
  const names = headings.map((heading) => heading.toLowerCase())
  const winnerAt = names.indexOf('winner')
  return headings.map((heading, at) =>
    winnerAt !== -1 && at > winnerAt && buyerColumns.includes(heading.toLowerCase())
      ? 'winner'
      : csvFieldOf(heading, currency),
  )
}

function csvFieldOf(heading: string, currency: string): string | undefined {
  const name = heading.toLowerCase()
  if (termColumns.includes(name) || itemField.test(name)) return name
  return isReserveHeading(heading, currency) ? 'reserve' : undefined
}

/** The field that a member of a JSON lot's `item` stands for. */
export const itemFieldOf = (name: string): string | undefined =>
  itemField.test(name) && name !== 'low' && name !== 'high' ? name : undefined

/** Looks at the values of one column, and then decides what it becomes. */
export class ColumnScanner {
  readonly #heading: string
  readonly #field: string | undefined
  readonly #findPrivate: ReturnType<typeof privateValueFinder> | undefined
  #example = ''
  #found: Column['found']

  constructor(heading: string, field: string | undefined) {
    this.#heading = heading
    this.#field = field
    this.#findPrivate = field === undefined || textField.test(field) ? privateValueFinder(heading) : undefined
  }

  add(value: string, line: number): void {
    this.#example ||= value.slice(0, exampleLengthMax).replace(/\s+/g, ' ')
    const kind = this.#found === undefined ? this.#findPrivate?.(value) : undefined
    if (kind !== undefined) this.#found = { kind, line }
  }

  decide({ publicColumns = [] }: ColumnChoices): Column {
    const found = this.#found
    const column = { heading: this.#heading, ...this.#use(), ...(found && { found }), example: this.#example }
    if (!canBeMadePublic(column) || !publicColumns.some((one) => keyOf(one) === keyOf(column.heading)))
      return column
    return { ...column, use: column.use === 'left_out' ? 'fact' : column.use, isMadePublic: true }
  }

  #use(): Pick<Column, 'field' | 'reason' | 'use'> {
    const field = this.#field
    if (resultColumns.some((name) => name === field)) return { use: 'left_out', reason: 'result' }
    if (field !== undefined) return { use: secretColumns.includes(field) ? 'secret' : 'field', field }
    if (this.#heading === '') return { use: 'left_out', reason: 'no_heading' }
    if (isPrivateHeading(this.#heading)) return { use: 'left_out', reason: 'private_heading' }
    return this.#found === undefined ? { use: 'fact' } : { use: 'left_out', reason: 'private_value' }
  }
}

/** Problems with the columns as a whole. With any of them, nothing should be imported. */
export function columnFaults(columns: readonly Column[], { publicColumns = [] }: ColumnChoices): string[] {
  const keys = new Set(columns.map(({ heading }) => keyOf(heading)))
  const faults = publicColumns
    .filter((heading) => !keys.has(keyOf(heading)))
    .map((heading) => `there is no column "${heading}" to publish`)
  if (columns.some(({ field }) => field === 'reserve')) return faults
  // Leaving such a column out would let the lots sell below what the consignor agreed to.
  const unclear = columns.filter(
    ({ example, heading, reason, use }) =>
      use === 'left_out' && mentionsReserve(heading) && (reason === 'unknown_field' || /\d/.test(example)),
  )
  return [
    ...faults,
    ...unclear.map(
      ({ heading }) =>
        `"${heading}" looks like a reserve, but cannot be read as one: make it the lot's "reserve", or remove it`,
    ),
  ]
}
