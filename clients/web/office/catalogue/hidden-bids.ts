/** Warns an independent seller before an edit voids hidden bids. No page knows whether there are any. */
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { isIndependentSale } from '../../../spreadsheets/catalogue/voided-bids.ts'
import type { App } from '../../base/app.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { t } from '../../base/text.ts'

export { isIndependentSale, voidsHiddenBids } from '../../../spreadsheets/catalogue/voided-bids.ts'

/** Whether edits that `voidsHiddenBids` may go ahead. Only those of an independent seller's published sale need asking. */
export async function mayVoid(app: App, sale: SaleBody): Promise<boolean> {
  return sale.draft === true || !isIndependentSale(sale) || (await confirmVoiding(app))
}

export function confirmVoiding(app: App): Promise<boolean> {
  const question = t`This change could make a bid cost more. It voids the sealed or absentee bids that may have been left on the lots concerned.`
  const promise = promiseMail(t`Bidders who get e-mail alerts are told.`)
  return app.ask(`${question} ${promise}`.trim(), t`Save and void the bids`)
}
