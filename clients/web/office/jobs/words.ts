/** The words for jobs, and for the acts of a sale's history. */
import type { SaleJob } from '../../../../protocol/http/permissions.ts'
import type { HistoryEntry } from '../../../../protocol/office/sale-staff.ts'
import { t, translated } from '../../base/text.ts'

export const jobWords: Readonly<Record<SaleJob, string>> = {
  manager: t`Manager`,
  clerk: t`Clerk`,
  cashier: t`Cashier`,
  door: t`Door`,
  cataloguer: t`Cataloguer`,
}

export const describeJobs = (jobs: readonly string[]): string =>
  jobs.map((job) => jobWords[job as SaleJob]).join(', ') || t`No job`

/** An act without a line of its own is shown by its name. */
export const describeAct = ({ act, line }: HistoryEntry): string =>
  line === undefined ? act.charAt(0).toUpperCase() + act.slice(1).replaceAll('_', ' ') : translated(line)
