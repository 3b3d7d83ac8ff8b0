/** The part of an invoice's credit that the buyer's next invoice will use, and that a cashier should not refund. */
import type { JSX } from 'preact'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'

export function ReservedCredit({ invoice }: { readonly invoice: InvoiceBody }): JSX.Element | null {
  const { currency, position } = invoice
  if (position.carried === 0) return null
  return (
    <p class="office-warning">{t`${money(position.carried, currency)} of this credit will pay for purchases that are not invoiced yet. That leaves ${money(position.toRefund, currency)} to refund.`}</p>
  )
}
