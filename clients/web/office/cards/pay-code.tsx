/** Shows a buyer the QR code that pays an invoice by card, and tells the cashier when the payment is recorded. */
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import { apiOf } from '../../../core/api/index.ts'
import { sentenceFor } from '../../base/app.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { QrCode } from '../../base/ui/qr-code.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { Balance, StatusPill } from '../../invoices/invoice-parts.tsx'
import { LocalLinkWarning } from '../../staff/parts.tsx'
import { CardWarnings } from './charges.tsx'

const checkEveryMs = 3_000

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

/** Has the server ask Stripe for the payment, because a deployment without a webhook would learn of it late. */
function useCardChecks(invoiceId: string, isAwaited: boolean): void {
  const { http } = useApp()
  useEffect(() => {
    if (!isAwaited) return
    let isChecking = false
    async function check(): Promise<void> {
      if (document.hidden || isChecking) return
      isChecking = true
      // The next check makes up for a failure. `sentenceFor` rethrows programming errors.
      await apiOf(http).checkCardPayment({ id: invoiceId }).catch(sentenceFor)
      isChecking = false
    }

    void check()
    const timer = setInterval(check, checkEveryMs)
    return () => clearInterval(timer)
  }, [invoiceId, isAwaited])
}

function PayCode({ first }: { readonly first: InvoiceBody }): JSX.Element {
  const { id, number } = first
  const invoice = toPayerView(useLive((http) => apiOf(http).getInvoice({ id }), [id]).data ?? first)
  useCardChecks(id, invoice.position.toAsk > 0)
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
