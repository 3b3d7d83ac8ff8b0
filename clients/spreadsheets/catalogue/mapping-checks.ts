/** Finds the errors in a mapping as a whole: missing fields, fields that two columns fill, and columns that need a decision. */
import { type Column, cellAt, quote } from '../tables/table.ts'
import type { CatalogueFile } from './catalogue-file.ts'
import { type Field, listStoredIn, repeatableFields } from './fields.ts'
import { detailNames } from './lots.ts'
import { type MappedColumn, type Mapping, withoutPrefix } from './mapping.ts'
import { cellProblem, type Problem } from './problems.ts'

const nameColumn = ({ heading, letter }: Column): string =>
  ['column', letter, heading && quote(heading)].filter(Boolean).join(' ')

function columnProblem(code: Problem['code'], column: MappedColumn, cause: string): Problem {
  return { code, message: `${nameColumn(column)} ${cause}`, column: column.letter, heading: column.heading }
}

function describeUnset(file: CatalogueFile, column: MappedColumn, { currency }: Mapping): Problem[] {
  const { reason = 'unknown' } = column
  if (reason === 'extra_cells')
    return file.rows.flatMap((row) => {
      const value = cellAt(row, column).text
      const cause =
        'has no heading: add one, or put quotes around a value of this row that contains the separator'
      return value === ''
        ? []
        : cellProblem('column_unset', { row: row.number, column, value }, cause, reason)
    })
  const causes: Partial<Record<typeof reason, string>> = {
    repeated: 'has the same heading as an earlier column: rename it, or choose what it becomes',
    unclear_reserve:
      'looks like a reserve, but cannot be read as one: call it "reserve", or choose what it becomes',
    other_currency: `is not in ${currency}, the currency of the sale: convert it, or choose what it becomes`,
  }
  return [
    {
      ...columnProblem('column_unset', column, causes[reason] ?? 'needs a choice of what it becomes'),
      detail: reason,
    },
  ]
}

/** A doubt about the titles is an error if another column can be offered, and otherwise a notice. */
export function describeTitleDoubt({ columns }: Mapping): { errors: Problem[]; notices: Problem[] } {
  const column = columns.find(({ target, titleDoubt }) => target === 'title' && titleDoubt !== undefined)
  if (column?.titleDoubt === undefined) return { errors: [], notices: [] }

  const { distinct, offer, rows } = column.titleDoubt
  const cause = `gives ${rows} lots only ${distinct} ${distinct === 1 ? 'title' : 'different titles'}`
  if (offer === undefined) return { errors: [], notices: [columnProblem('titles_repeat', column, cause)] }

  const question = `${cause}: choose it or ${nameColumn(offer)} as the title`
  return {
    errors: [{ ...columnProblem('titles_doubtful', column, question), detail: offer.heading }],
    notices: [],
  }
}

/** Where the column's values are stored. Two columns cannot share a place. */
function findSlot({ heading, language, letter, target }: MappedColumn): string {
  const name = withoutPrefix(heading).toLowerCase() || letter
  if (target === 'public') return detailNames.includes(name) || name === 'value' ? name : `public:${name}`
  if (target === 'private')
    return listStoredIn('private').some((one) => one.name === name) ? name : `private:${name}`
  return target === 'description' && language ? `${target}:${language.toLowerCase()}` : target
}

export function checkMapping(file: CatalogueFile, mapping: Mapping): Problem[] {
  const errors = mapping.columns.flatMap((column) =>
    column.target === 'unset' ? describeUnset(file, column, mapping) : [],
  )
  if (file.json !== undefined) return errors
  const slots = new Map<string, MappedColumn>()
  for (const column of mapping.columns) {
    const { target } = column
    if (target === 'skip' || target === 'unset') continue
    const slot = findSlot(column)
    const earlier = slots.get(slot)
    slots.set(slot, column)
    if (earlier === undefined || (earlier.target === target && repeatableFields.includes(target as Field)))
      continue
    const cause = `and ${nameColumn(earlier)} would fill the same field: rename one, or choose what it becomes`
    errors.push({
      ...columnProblem('column_repeated', column, cause),
      field: target,
      detail: earlier.heading,
    })
  }
  if (mapping.isUpdate && slots.has('lot')) return errors
  if (!slots.has('title')) errors.push(missingColumn('title'))
  const hasPrice = ['opening', 'low', 'high', 'estimate'].some((field) => slots.has(field))
  const startsFromValue = slots.has('value') && mapping.valuePercent !== undefined
  if (!hasPrice && !startsFromValue && !mapping.isUpdate) errors.push(missingColumn('opening'))
  return errors
}

export function missingColumn(field: 'title' | 'opening'): Problem {
  const names = {
    title: 'titles, such as "Title" or "Item name"',
    opening: 'opening bids, such as "Opening" or "Starting bid"',
  }
  return { code: 'column_missing', message: `there is no column of ${names[field]}`, field }
}

/** Whether some row has a value, but no opening bid or estimate. */
export function canStartFromValue({ rows }: CatalogueFile, { columns }: Mapping): boolean {
  return rows.some((row) => {
    const has = (field: string): boolean =>
      columns.some((column) => column.target === field && /[1-9]/.test(cellAt(row, column).text))
    return has('value') && !['opening', 'low', 'high', 'estimate'].some(has)
  })
}
