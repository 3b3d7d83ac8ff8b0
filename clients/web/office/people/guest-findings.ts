/** Puts the guest list reader's notices and errors into the page's language. */
import type { GuestField } from '../../../core/tables/guest-columns.ts'
import type { GuestList } from '../../../core/tables/guest-list.ts'
import type { TableError } from '../../../core/tables/table.ts'
import { t } from '../../base/text.ts'
import { formatFinding, tableSummaries } from '../findings.tsx'

type Finding = GuestList['faults'][number] | GuestList['notices'][number] | TableError

const summaries: Readonly<Record<Finding['code'], string>> = {
  ...tableSummaries,
  address_shared: t`An earlier guest has this e-mail address, so this one is imported without it.`,
  column_missing: t`No column is called Name. Add a row of headings, or rename a column.`,
  column_unused: t`This column is not imported.`,
  duplicate: t`This repeats an earlier guest, who is imported once.`,
  empty: t`The file has no guests.`,
  paddle_repeated: t`Someone else in this sale has that number.`,
  row_skipped: t`This row is not a guest and is skipped.`,
  value_invalid: t`This value is missing or not valid.`,
  value_unused: t`This value is not imported, because a guest can have only one.`,
}

export const describeFinding = (finding: Finding): string => formatFinding(finding, summaries[finding.code])

export function fieldWords(field: GuestField): string {
  if (/name$/i.test(field)) return t`Name`
  const words: Partial<Record<GuestField, string>> = { email: t`E-mail`, phone: t`Phone`, paddle: t`Paddle` }
  return words[field] ?? t`Postal address`
}
