/** The name of a sale's total, which the projector calls "Total raised". */
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'

/** A saleroom's total is not sold while it still includes the bids on open lots. */
export function nameTotal({ lotCounts }: Pick<ProgressBody, 'lotCounts'>): string {
  if (!isSaleroom()) return t`Total raised`
  return lotCounts?.open === 0 ? t`Total sold` : t`Sold and bid so far`
}
