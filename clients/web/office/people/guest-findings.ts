/** Puts the guest list reader's notices and errors into the page's language. */
import type { GuestField } from '../../../core/tables/guest-columns.ts'
import type { GuestList } from '../../../core/tables/guest-list.ts'
import type { TableError } from '../../../core/tables/table.ts'
import { language, t } from '../../base/text.ts'

type Finding = GuestList['faults'][number] | GuestList['notices'][number] | TableError

const summaries: Readonly<Record<Finding['code'], string>> = {
  address_shared: t`An earlier guest has this e-mail address, so this one is imported without it.`,
  column_missing: t`No column is called Name. Add a row of headings, or rename a column.`,
  column_unused: t`This column is not imported.`,
  damaged: t`The file is damaged. Open it in your spreadsheet program and save it again.`,
  duplicate: t`This repeats an earlier guest, who is imported once.`,
  empty: t`The file has no guests.`,
  encoding: t`Save the file as UTF-8 and try again.`,
  encoding_guessed: t`The file is not in UTF-8. Check the accents in the names.`,
  header_repeated: t`This row repeats the headings and is skipped.`,
  heading_missing: t`This column has no heading.`,
  heading_repeated: t`Two columns have the same heading.`,
  paddle_repeated: t`Someone else in this sale has that number.`,
  row_skipped: t`This row is not a guest and is skipped.`,
  rows_hidden: t`The sheet has hidden rows. Check the list below.`,
  sheet_not_found: t`The file has no such sheet.`,
  sheet_skipped: t`This sheet also has data, but was not read.`,
  title_skipped: t`The rows above the headings are skipped.`,
  too_large: t`The file is too large. Split it.`,
  unsupported_format: t`Save the file as .xlsx or CSV and try again.`,
  value_invalid: t`This value is missing or not valid.`,
  value_unused: t`This value is not imported, because a guest can have only one.`,
}

/** The reader's own message has the most detail, but it is only in English. */
export function describeFinding(finding: Finding): string {
  if (language === 'en') return `${finding.message.charAt(0).toUpperCase()}${finding.message.slice(1)}.`
  const { row, column, value } = 'place' in finding ? finding.place : finding
  const place = [
    row !== undefined && `${t`Row`} ${row}`,
    column !== undefined && t`column ${column}`,
    value && `“${value}”`,
  ]
  return [place.filter(Boolean).join(', '), summaries[finding.code]].filter(Boolean).join(': ')
}

export function fieldWords(field: GuestField): string {
  if (/name$/i.test(field)) return t`Name`
  const words: Partial<Record<GuestField, string>> = { email: t`E-mail`, phone: t`Phone`, paddle: t`Paddle` }
  return words[field] ?? t`Postal address`
}
