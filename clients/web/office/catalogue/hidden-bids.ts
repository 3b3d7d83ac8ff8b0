/** Warns an independent seller before an edit voids hidden bids. No page knows whether there are any. */
import { factsOfFormat } from '../../../../protocol/auctions/formats.ts'
import { isHarmlessLotEdit } from '../../../../protocol/auctions/harmless-edits.ts'
import type { StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import type { App } from '../../base/app.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { t } from '../../base/text.ts'

/** Everybody who edits a sale holds this permission, unless its seller is independent. */
export const isIndependentSale = ({ permissions }: { readonly permissions?: readonly string[] }): boolean =>
  permissions !== undefined && !permissions.includes('purchases.assign')

type Lot = Pick<StaffTermsBody, 'format' | 'hasBids' | 'lotFee' | 'openingBid' | 'reserve' | 'status'>

/** Whether this patch of a published lot voids the sealed or absentee bids that the lot may have. */
export function voidsHiddenBids(lot: Lot, patch: Readonly<Record<string, unknown>>): boolean {
  const { direction, isSealed } = factsOfFormat(lot.format)
  if (lot.hasBids || (!isSealed && lot.status !== 'scheduled')) return false

  const edit = { fields: Object.keys(patch), before: lot, after: { ...lot, ...patch } }
  return !isHarmlessLotEdit({ ...edit, isReverse: direction === 'falling' })
}

/** Whether edits that `voidsHiddenBids` may go ahead. Only those of an independent seller's published sale need asking. */
export async function mayVoid(app: App, sale: SaleBody): Promise<boolean> {
  return sale.draft === true || !isIndependentSale(sale) || (await confirmVoiding(app))
}

export function confirmVoiding(app: App): Promise<boolean> {
  const question = t`This change could make a bid cost more. It voids the sealed or absentee bids that may have been left on the lots concerned.`
  const promise = promiseMail(t`Bidders who get e-mail alerts are told.`)
  return app.ask(`${question} ${promise}`.trim(), t`Save and void the bids`)
}
