/** The words for jobs, and for the acts and amounts of a sale's history. */
import type { SaleJob } from '../../../../protocol/http/permissions.ts'
import type { HistoryEntry } from '../../../../protocol/office/sale-staff.ts'
import { t, translated } from '../../base/text.ts'
import { formatSigned } from '../../invoices/words.ts'
import { formatPercent } from '../settlement/consignors-page.tsx'

export const jobWords: Readonly<Record<SaleJob, string>> = {
  manager: t`Manager`,
  clerk: t`Clerk`,
  cashier: t`Cashier`,
  door: t`Door`,
}

export const describeJobs = (jobs: readonly string[]): string =>
  jobs.map((job) => jobWords[job as SaleJob]).join(', ') || t`No job`

/** An act without a line of its own is shown by its name. */
export const describeAct = ({ act, line }: HistoryEntry): string =>
  line === undefined ? act.charAt(0).toUpperCase() + act.slice(1).replaceAll('_', ' ') : translated(line)

const amountWords: Readonly<Record<string, string>> = {
  amount: t`Amount`,
  other: t`Amount`,
  balance: t`Balance`,
  paid: t`Paid`,
  refunded: t`Refunded`,
  credited: t`Credited`,
  invoiced: t`Invoiced in this sale`,
  charged: t`Paid by card in this sale`,
  price: t`Price`,
  item: t`Price`,
  total: t`Total`,
  discount: t`Discount`,
  shipping: t`Shipping`,
  donation: t`Donation`,
  deposit: t`Deposit`,
  limit: t`Limit`,
  commission: t`Commission`,
  commissionRate: t`Commission`,
  commissionMinimum: t`Minimum commission`,
  commissionFrom: t`Start of tier`,
  premiumFrom: t`Start of tier`,
  premiumRate: t`Buyer’s premium`,
  taxRate: t`Tax`,
  fee: t`Fees`,
  expenseTotal: t`Expenses`,
  paidOut: t`Paid out`,
  owed: t`Owed`,
  owedTotal: t`Owed by these buyers in all`,
  commissionTaxRate: t`Tax on commission`,
  classTaxRate: t`Class tax on the hammer price`,
  classPremiumTaxRate: t`Class tax on the premium`,
  classCommissionTaxRate: t`Class tax on commission`,
}

/** A name may end with the number of its tier, charge class or paddle. */
export function describeAmount(
  { after, before, name }: NonNullable<HistoryEntry['amounts']>[number],
  currency: string,
): string {
  const [kind = '', tier] = name.split(/(\d+)/)
  const format = (value: number): string =>
    kind.endsWith('Rate') ? formatPercent(value) : formatSigned(value, currency)
  const label =
    kind === 'owed' && tier
      ? t`Owed by paddle ${tier}`
      : `${amountWords[kind] ?? kind}${tier ? ` (${tier})` : ''}`
  return `${label}: ${before === undefined ? '' : `${format(before)} → `}${format(after)}`
}
