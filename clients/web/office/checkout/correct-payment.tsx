/** Undoes a payment that was keyed wrongly or has bounced, or moves it to the buyer who made it. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { invoiceTextLengthMax } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody, PaymentBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { describePayment, undoWords } from '../../invoices/words.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { SelectField } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { nameBuyer } from './take-payment.ts'

interface CorrectionProps {
  readonly invoice: InvoiceBody
  readonly payment: PaymentBody
  /** Also called when the user gives up, because another desk may have been faster. */
  readonly onDone: () => void
}

/** Shows nothing for money that no cashier recorded. */
export function CorrectPaymentButton(
  props: Omit<CorrectionProps, 'onDone'> & { readonly onDone?: () => void },
): JSX.Element | null {
  const { invoice, payment, onDone } = props
  const open = useOpenDialog()
  const isMarked = payment.provider === 'staff' && payment.kind === 'payment'
  if (
    payment.undone ||
    (payment.provider && !isMarked) ||
    payment.method === 'credit' ||
    payment.method === 'deposit'
  )
    return null
  if (payment.method === 'set_off') return <PersonLink id={invoice.bidderId}>{t`Open account`}</PersonLink>

  function showDialog(close: () => void): JSX.Element {
    function finish(): void {
      close()
      onDone?.()
    }
    return <CorrectionDialog {...props} onDone={finish} />
  }

  return (
    <ActionButton
      class="button button-small"
      label={t`Correct`}
      about={`${describePayment(payment)} ${money(payment.amount, invoice.currency)}`}
      onPress={() => open(showDialog)}
    />
  )
}

function CorrectionDialog({ invoice, payment, onDone }: CorrectionProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const { currency, id, lines, saleId } = invoice
  const { amount, at, kind, method, reference, tenderAmount = amount } = payment
  const cause = useSignal('mistake')
  const buyer = useSignal('')
  const reason = useSignal('')
  const uncollects = useSignal(true)
  const sum = money(tenderAmount, currency)
  const isPayment = kind === 'payment'
  const isMove = cause.value === 'moved'
  // After a bounce, the buyer really has the lots.
  const hasMarks =
    isPayment &&
    cause.value !== 'bounced' &&
    lines.some(({ collectedAt = 0, handover }) => collectedAt >= at && handover !== 'delivered')

  async function confirmBuyer(): Promise<InvoiceBody['bidderId'] | undefined> {
    const text = buyer.value.trim()
    const { buyers } = await apiOf(app.http).searchCheckout({ id: saleId ?? '', query: { q: text } })
    const [found] = buyers
    if (text === '' || found === undefined) throw new FieldError('payer', t`Nobody in this sale matches.`)
    if (buyers.length > 1 && String(found.paddle) !== text)
      throw new FieldError('payer', t`Several people match. Enter the paddle number.`)
    const owed = Math.max(0, found.balance)
    const question = t`Move ${sum} to ${nameBuyer(found)}, who owes ${money(owed, currency)}?`
    const rest = tenderAmount > owed ? ` ${t`The rest is kept as credit.`}` : ''
    return (await app.ask({ person: nameBuyer(found), amount: sum, text: question + rest }, t`Move payment`))
      ? found.bidderId
      : undefined
  }
  async function correct(): Promise<void> {
    const why = {
      reason: reason.value.trim() || undoWords[cause.value as keyof typeof undoWords],
      uncollect: hasMarks && uncollects.value,
    }
    if (isMove) {
      const bidderId = await confirmBuyer()
      if (bidderId === undefined) return
      const request = { ...why, bidderId, keepCredit: true }
      await sendOnce(request, (key) =>
        apiOf(app.http).movePayment({ id, paymentId: payment.id, body: request, idempotencyKey: key }),
      )
    } else {
      const request = { ...why, bounced: cause.value === 'bounced' }
      await sendOnce(request, (key) =>
        apiOf(app.http).undoPayment({ id, paymentId: payment.id, body: request, idempotencyKey: key }),
      )
    }
    onDone()
  }
  return (
    <Dialog title={[describePayment(payment), reference, sum].filter(Boolean).join(' · ')} onClose={onDone}>
      <p>{t`It will no longer count for this buyer, and no money is sent. If you undo it wrongly, record it again.`}</p>
      {tenderAmount !== amount && (
        <p>{t`This payment covers several invoices, and is taken off all of them.`}</p>
      )}
      <Form submit={t`Save correction`} onSubmit={correct}>
        <SelectField
          label={t`What happened?`}
          name="cause"
          value={cause}
          options={[
            ['mistake', t`It was keyed by mistake`],
            ...(isPayment && saleId !== undefined
              ? [['moved', t`It belongs to another buyer`] as const]
              : []),
            ...(isPayment && method !== 'cash' ? [['bounced', t`It bounced`] as const] : []),
          ]}
        />
        {isMove && (
          <TextField
            label={t`Who paid?`}
            name="payer"
            value={buyer}
            maxLength={100}
            hint={t`Paddle number or name`}
          />
        )}
        {hasMarks && <Checkbox label={t`Mark this buyer’s lots as not collected`} checked={uncollects} />}
        <TextField
          label={t`Reason`}
          name="reason"
          value={reason}
          maxLength={invoiceTextLengthMax}
          hint={t`The buyer sees this on the invoice.`}
          optional
        />
      </Form>
    </Dialog>
  )
}
