/** Returns all or part of a Stripe payment to the card that made it. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { invoiceTextLengthMax } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody, PaymentBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money, plainAmount } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { momentInWords } from '../../base/words.ts'
import { DebtWarning } from '../../staff/debt-warning.tsx'
import { isOutcomeUnknown } from '../../staff/failures.ts'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { readPositiveAmount } from '../checkout/money-form.tsx'
import { DisputeWarning, ReservedCredit } from '../checkout/reserved-credit.tsx'

export const isStripePayment = ({ kind, provider }: PaymentBody): boolean =>
  kind === 'payment' && provider === 'stripe'

/** A Stripe payment, and how much of it can still go back. */
export interface Card {
  readonly paymentId: string
  readonly at: number
  readonly refundable: number
  readonly suggestedRefund: number
}

interface CardRefundProps {
  readonly invoice: InvoiceBody
  readonly card: Card
  readonly retake: () => Promise<void>
  readonly onClose: () => void
}

export function CardRefundDialog({ invoice, card, retake, onClose }: CardRefundProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const { balance, currency, id } = invoice
  const { at, paymentId, refundable: limit, suggestedRefund } = card
  const amount = useSignal(suggestedRefund > 0 ? plainAmount(suggestedRefund, currency) : '')
  const reason = useSignal('')
  async function refund(): Promise<void> {
    const given = readPositiveAmount(amount.value, currency)
    if (given > limit) throw new FieldError('amount', t`Enter at most ${money(limit, currency)}.`)
    const why = reason.value.trim()
    const request = {
      amount: given,
      method: 'card',
      paymentId,
      balance,
      ...(why && { reason: why }),
    } as const
    await sendOnce(request, (key) =>
      apiOf(app.http)
        .recordRefund({ id, body: request, idempotencyKey: key })
        .catch(async (error: unknown) => {
          if (!isOutcomeUnknown(error)) await retake()
          throw error
        }),
    )
    onClose()
  }
  return (
    <Dialog title={t`Refund to card`} onClose={onClose}>
      <p>{t`Stripe returns up to ${money(limit, currency)} to the card that paid on ${momentInWords(at, invoice.issuer?.timeZone)}. This cannot be undone.`}</p>
      {balance >= 0 && invoice.paid > invoice.refunded && (
        <p class="office-warning">{t`No refund is due, so the buyer will owe this amount again. For a returned lot, credit its line first.`}</p>
      )}
      <DisputeWarning invoice={invoice} />
      <ReservedCredit invoice={invoice} />
      <DebtWarning personId={invoice.bidderId} debts={invoice.otherDebts} />
      <Form submit={t`Refund through Stripe`} stake={{ subject: invoice.id }} onSubmit={refund}>
        <TextField label={t`Amount`} name="amount" value={amount} inputMode="decimal" />
        <TextField label={t`Reason`} name="reason" value={reason} maxLength={invoiceTextLengthMax} optional />
      </Form>
    </Dialog>
  )
}
