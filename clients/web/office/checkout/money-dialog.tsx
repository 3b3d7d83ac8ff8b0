/** The dialog that records a payment or a refund on one invoice, and the button that opens it during a dispute. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { invoiceTextLengthMax } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody, PaymentBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, TextField } from '../../base/ui/form.tsx'
import { DebtWarning } from '../../staff/debt-warning.tsx'
import { type SnapshotControls, useSnapshotDialog } from '../../staff/dialog-host.tsx'
import { isOutcomeUnknown } from '../../staff/failures.ts'
import { Permitted } from '../../staff/permissions.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { MoneyForm } from './money-form.tsx'
import { PaidByField, RefundedPaymentField } from './paid-by.tsx'
import { DisputeWarning, ReservedCredit } from './reserved-credit.tsx'
import type { Tender } from './take-payment.ts'

interface DisputeButtonProps {
  readonly invoice: InvoiceBody
  /** For a caller whose `invoice` is a snapshot. */
  readonly onClosed?: (() => void) | undefined
}

/** Takes other money in place of a disputed card payment. Nothing is due, so the usual payment forms do not offer it. */
export function DisputedPaymentButton({ invoice, onClosed }: DisputeButtonProps): JSX.Element | null {
  const { http } = useApp()
  const openDialog = useSnapshotDialog(() => apiOf(http).getInvoice({ id: invoice.id }))
  if (invoice.position.disputed === undefined) return null

  function showDialog(seen: InvoiceBody, { onClose, retake }: SnapshotControls): JSX.Element {
    const close = (): void => {
      onClose()
      onClosed?.()
    }
    return <MoneyDialog kind="payment" coversDispute invoice={seen} retake={retake} onClose={close} />
  }
  return (
    <Permitted to="payments.record">
      <ActionButton
        label={t`Record a payment for the disputed amount`}
        about={invoice.number}
        onPress={() => openDialog(showDialog)}
      />
    </Permitted>
  )
}

interface MoneyDialogProps extends SnapshotControls {
  readonly invoice: InvoiceBody
  readonly kind: 'payment' | 'refund'
  readonly like?: PaymentBody | undefined
  readonly coversDispute?: boolean
}

export function MoneyDialog({
  kind,
  like,
  coversDispute,
  invoice,
  retake,
  onClose,
}: MoneyDialogProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const reason = useSignal('')
  const { balance, currency, funds = [], id, paid, refunded, writtenOff = 0 } = invoice
  const isRefund = kind === 'refund'
  const paidBy = useSignal(!isRefund && like?.paidBy ? like.paidBy : '')
  const paymentId = useSignal('')
  const { disputed = 0, toAsk, toRefund } = invoice.position
  const cover = coversDispute ? disputed : 0
  const unpaid = Math.max(0, balance + writtenOff) + cover
  const due = isRefund ? toRefund : (invoice.suggestedPayment ?? toAsk) + cover
  async function record({ receivedOn, ...tender }: Tender, change: number): Promise<void> {
    const why = reason.value.trim()
    const request = {
      ...tender,
      balance,
      ...(cover > 0 && { keepCredit: true }),
      ...(receivedOn && { [isRefund ? 'paidOn' : 'receivedOn']: receivedOn }),
      ...(isRefund && tender.amount > paid - refunded && { overpay: true }),
      ...(why && { reason: why }),
      ...(paidBy.value && { paidBy: paidBy.value }),
      ...(paymentId.value && { paymentId: paymentId.value }),
    }
    const record = apiOf(app.http)[isRefund ? 'recordRefund' : 'recordPayment']
    await sendOnce(request, (key) =>
      record({ id, body: request, idempotencyKey: key }).catch(async (error: unknown) => {
        // After a lost response the balance must stay as it was, so that a repeat is the same request.
        if (!isOutcomeUnknown(error)) await retake()
        throw error
      }),
    )
    if (change > 0) app.say(t`Change: ${money(change, currency)}`, 'good')
    onClose()
  }
  return (
    <Dialog title={isRefund ? t`Record a refund` : t`Record a payment`} onClose={onClose}>
      {like && (
        <p class="hint">{t`This records money in this sale only. If the payment also covered other sales, enter all of it on the customer’s account instead.`}</p>
      )}
      {cover > 0 && (
        <p>{t`${money(cover, currency)} is disputed. If you lose the dispute, this money takes its place. If you win, it is due back to the buyer.`}</p>
      )}
      {isRefund && <DisputeWarning invoice={invoice} />}
      {isRefund && <ReservedCredit invoice={invoice} />}
      {isRefund && <DebtWarning personId={invoice.bidderId} debts={invoice.otherDebts} />}
      {isRefund && balance >= 0 && (
        <p class="office-warning">{t`No refund is due, so the buyer will owe this amount again. For a returned lot, credit its line first.`}</p>
      )}
      {isRefund && funds.some(({ method }) => method === 'set_off') && (
        <p>{t`Some of this money came from another sale. If Stripe took it there and you choose Card, Stripe returns it.`}</p>
      )}
      {isRefund && funds.some(({ provider }) => provider === 'stripe') && (
        <p>
          {t`This invoice was paid through Stripe. If you choose Card, Stripe returns the money.`}{' '}
          {t`This cannot be undone.`}
        </p>
      )}
      {!isRefund && unpaid <= 0 ? (
        <p role="alert">{t`This invoice has been paid in the meantime. Do not take any money.`}</p>
      ) : (
        <MoneyForm
          person={invoice.name ?? invoice.bidderId}
          kind={kind}
          currency={currency}
          suggested={like?.tenderAmount ?? like?.amount ?? due}
          like={like}
          earlier={invoice.payments}
          limit={isRefund ? paid - refunded : unpaid}
          onSubmit={record}
        >
          {isRefund && <RefundedPaymentField invoice={invoice} value={paymentId} />}
          {!isRefund && invoice.sharedWith && (
            <PaidByField saleId={invoice.bookId} buyer={invoice} value={paidBy} />
          )}
          {isRefund && (
            <TextField
              label={t`Reason`}
              name="reason"
              value={reason}
              maxLength={invoiceTextLengthMax}
              optional
            />
          )}
        </MoneyForm>
      )}
    </Dialog>
  )
}
