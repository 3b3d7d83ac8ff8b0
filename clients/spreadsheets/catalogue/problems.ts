/**
 * Errors and notices about a catalogue file.
 *
 * `message` is English and names the row, the column and the value. A page can translate from `code` and the other members.
 */
import { type Notice, quote, type TableNoticeCode } from '../tables/table.ts'

type ErrorCode =
  // The file as a whole. `field` names the missing or repeated field.
  | 'no_lots'
  | 'column_missing'
  | 'column_repeated'
  | 'column_unset'
  | 'schedule_too_long'
  // `detail` is the heading of the column that is offered instead.
  | 'titles_doubtful'
  // One cell. `detail` is the sale's currency for amounts, the limit for sizes, and the other row or heading for comparisons.
  | 'cell_empty'
  | 'cell_error'
  | 'lot_invalid'
  | 'lot_repeated'
  | 'amount_invalid'
  | 'amount_ambiguous'
  | 'amount_currency'
  | 'amount_decimals'
  | 'amount_too_low'
  | 'cells_conflict'
  | 'time_invalid'
  | 'units_invalid'
  | 'lot_type_unknown'
  | 'quantity_missing'
  | 'section_unknown'
  | 'text_too_long'
  | 'text_hidden'
  | 'too_many'
  | 'account_invalid'
  | 'picture_invalid'
  | 'picture_missing'
  // One lot. For `lot_rejected`, `detail` is the reason that the server or its schema gives.
  | 'lot_too_large'
  | 'lot_rejected'
  // `detail` lists the sale's charge classes.
  | 'class_unknown'
  // The column "Closes with".
  | 'group_lot_unknown'
  | 'group_too_large'
  // Questions, which the user settles with one of the problem's `answers`.
  | 'lot_ambiguous'
  // About the whole file. `detail` is the number of rows in doubt, and `value` the first one's title.
  | 'lots_moved'

/** Where a notice covers several rows, `row` is the first and `detail` is their number. */
type NoticeCode =
  | 'row_skipped'
  | 'lots_numbered'
  | 'titles_repeat'
  | 'title_from_description'
  | 'opening_from_estimate'
  | 'read_as_empty'
  | 'opening_from_value'
  | 'value_unread'
  | 'closes_read'
  | 'bids_multiplied'
  | 'row_withdrawn'
  | 'lot_still_listed'
  | 'amount_rounded'
  | 'field_unknown'
  | 'photo_unmatched'
  | 'lots_withdrawn'
  // `detail` is the text that names the lot's consignor now.
  | 'consignor_kept'
  // `detail` is the lot's number.
  | 'rows_joined'
  // `detail` is the row's quantity.
  | 'units_differ'
  // `detail` lists the group's lots.
  | 'group_doubtful'

export interface Problem extends Notice<ErrorCode | NoticeCode | TableNoticeCode> {
  /** The heading of `column`, as the file has it. */
  readonly heading?: string
  readonly field?: string
  readonly detail?: string
  /** The values of `FileLot.answer` that the row can take, or those of `FileLot.match` if there is no row. */
  readonly answers?: readonly string[]
  /** For `lot_repeated`: `Mapping.joinsRows` would make one lot of the rows. */
  readonly mayJoin?: true
}

/** A notice about something that is allowed, but more often a mistake that changes what bidders pay or when lots close. */
export const isDoubt = ({ code }: Problem): boolean => code === 'units_differ' || code === 'group_doubtful'

interface CellPlace {
  readonly row: number
  /** `letter` is empty in a JSON file, whose rows are the entries of its list. */
  readonly column?: { readonly letter: string; readonly heading: string } | undefined
  readonly value?: string | undefined
}

/** `cause` continues the sentence after the value, or after the column if the cell is empty. */
export function cellProblem(
  code: Problem['code'],
  { column, row, value = '' }: CellPlace,
  cause: string,
  detail?: string | number,
): Problem {
  const name = [column?.letter, column?.heading && quote(column.heading)].filter(Boolean).join(' ')
  const place = column === undefined ? `row ${row}` : `row ${row}, column ${name}`
  return {
    code,
    message: value === '' ? `${place}${column ? '' : ':'} ${cause}` : `${place}: ${quote(value)} ${cause}`,
    row,
    ...(column !== undefined && { column: column.letter, heading: column.heading }),
    ...(value !== '' && { value }),
    ...(detail !== undefined && { detail: String(detail) }),
  }
}

/** Replaces the notices that have the same code and column with the first of them and a count. */
export function groupNotices(notices: readonly Problem[]): Problem[] {
  const groups = new Map<string, { first: Problem; count: number }>()
  for (const notice of notices) {
    const key = `${notice.code} ${notice.column}`
    const { first = notice, count = 0 } = groups.get(key) ?? {}
    groups.set(key, { first, count: count + 1 })
  }
  return [...groups.values()].map(({ count, first }) => ({
    ...first,
    message: count === 1 ? first.message : `${first.message} (${count} rows in all)`,
    detail: String(count),
  }))
}
