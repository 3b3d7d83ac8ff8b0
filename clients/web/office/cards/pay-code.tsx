/** Shows a buyer the QR code that pays an invoice by card, and tells the cashier when the payment is recorded. */
import type { JSX } from 'preact'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { checkCardPayment } from '../../../core/billing/cards.ts'
import { getInvoice } from '../../../core/billing/invoices.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { QrCode } from '../../base/ui/qr-code.tsx'
import { Balance, StatusPill } from '../../invoices/invoice-parts.tsx'
import { useRefreshed } from '../../invoices/use-refreshed.ts'
import { LocalLinkWarning } from '../../staff/parts.tsx'
import { CardWarnings } from './charges.tsx'

const refreshMs = 3_000

interface PayCodeProps {
  readonly invoices: readonly InvoiceBody[]
  readonly onClose: () => void
}

export function PayCodeDialog({ invoices, onClose }: PayCodeProps): JSX.Element {
  return (
    <Dialog title={t`Pay by card`} onClose={onClose}>
      {invoices.map((invoice) => (
        <PayCode key={invoice.id} first={invoice} />
      ))}
    </Dialog>
  )
}

function PayCode({ first }: { readonly first: InvoiceBody }): JSX.Element {
  const { http } = useApp()
  const { id, number } = first
  const { data: invoice = first } = useRefreshed(
    () => checkCardPayment(http, id).catch(() => getInvoice(http, id)),
    refreshMs,
  )
  const { card, payUrl, position } = invoice
  return (
    <section class="stack" aria-label={t`Invoice ${number}`}>
      <div class="checkout-heading" role="status">
        <h3>{t`Invoice ${number}`}</h3>
        <StatusPill invoice={invoice} />
      </div>
      <Balance {...invoice} />
      <CardWarnings invoice={invoice} />
      {payUrl !== undefined && position.toAsk > 0 && card?.status !== 'pending' && (
        <>
          <QrCode text={payUrl} label={t`Code to pay ${number}`} />
          <p>
            {t`Ask the buyer to scan this code. The payment appears here once it is recorded.`}{' '}
            <a href={payUrl} target="_blank" rel="noreferrer">{t`Open the link`}</a>
          </p>
          <LocalLinkWarning url={payUrl} />
        </>
      )}
    </section>
  )
}
