/** The buttons with which staff move an order on, if its next step has no provider. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { type PaymentMethod, paymentMethods } from '../../../protocol/office/billing/invoice-terms.ts'
import { type AwaitedMark, hasEvent } from '../../../protocol/office/order-marks.ts'
import { callRoute } from '../../core/api/call.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { ActionButton, Checkbox, Form, TextField } from '../base/ui/form.tsx'
import { SelectField } from '../base/ui/select-field.tsx'
import { methodWords } from '../invoices/words.ts'

export const markLabels: Readonly<Record<AwaitedMark['mark'], string>> = {
  paid: t`Mark as paid`,
  packed: t`Mark as packed`,
  delivered: t`Mark as delivered`,
  returned: t`Mark as back in stock`,
  refunded: t`Mark as refunded`,
}

export interface OrderActionProps {
  readonly order: SaleOrderBody
  /** Closes the dialog, if the action is in one. */
  readonly onDone?: (() => void) | undefined
}

export const maySendAgain = (order: SaleOrderBody): boolean =>
  order.purchaseId !== undefined && order.sentAgainAs === undefined && !hasEvent(order, 'SaleUndone')

function SendAgainButton({ order, onDone }: OrderActionProps): JSX.Element {
  const app = useApp()
  async function sendAgain(): Promise<void> {
    // A dialog is a second step already.
    if (onDone === undefined && !(await app.ask(t`Is the order back in stock?`, t`Send again`))) return
    await callRoute(app.http, 'POST /after-sale/orders/:id/mark', {
      id: order.id,
      body: { status: 'returned', sendAgain: true },
    })
    onDone?.()
  }
  return <ActionButton label={t`Send again`} onPress={sendAgain} />
}

export function MarkForm({ order, mark, onDone }: OrderActionProps & Pick<AwaitedMark, 'mark'>): JSX.Element {
  const app = useApp()
  const method = useSignal<PaymentMethod>('transfer')
  const tracking = useSignal('')
  const offersRepeat = mark === 'returned' && maySendAgain(order)

  async function markDone(): Promise<void> {
    const { buyerId, buyerName, currency, due, refundDue, total } = order
    // The server records only the amount that was confirmed here, even if the books could not be read for this page.
    const expectedAmount = (mark === 'paid' ? due : refundDue) ?? total
    const amount = money(expectedAmount, currency)
    const about = { person: buyerName ?? buyerId, amount }
    // A mark cannot be taken back, and the next step's button appears in the same place.
    const questions = {
      paid: { ...about, text: t`Has the buyer paid ${amount}?` },
      packed: t`Is the order packed?`,
      delivered: t`Does the buyer have the order?`,
      returned: t`Is the order back in stock?`,
      refunded: { ...about, text: t`Have you returned ${amount} to the buyer?` },
    }
    // A dialog is a second step already, so it asks only about money.
    const asks = onDone === undefined || typeof questions[mark] !== 'string'
    if (asks && !(await app.ask(questions[mark], markLabels[mark]))) return

    const trackingNumber = tracking.value.trim()
    await callRoute(app.http, 'POST /after-sale/orders/:id/mark', {
      id: order.id,
      body: {
        status: mark,
        ...((mark === 'paid' || mark === 'refunded') && { expectedAmount }),
        ...(mark === 'paid' && { method: method.value }),
        ...(trackingNumber && { trackingNumber }),
      },
    })
    onDone?.()
  }

  return (
    <Form
      submit={markLabels[mark]}
      onSubmit={markDone}
      buttons={offersRepeat && <SendAgainButton order={order} onDone={onDone} />}
    >
      {offersRepeat && (
        <p>{t`“Mark as back in stock” cancels the purchase for good. “Send again” keeps the purchase and its payment, and starts a new order.`}</p>
      )}
      {mark === 'paid' && (
        <SelectField
          label={t`Paid by`}
          name="method"
          value={method}
          options={paymentMethods.map((one) => [one, methodWords[one]])}
        />
      )}
      {mark === 'delivered' && order.delivery?.method !== 'pick-up' && (
        <TextField label={t`Tracking number`} name="tracking" value={tracking} maxLength={200} optional />
      )}
      {mark === 'delivered' && <p>{t`A delivery cannot be taken back.`}</p>}
    </Form>
  )
}

export function FailButton({
  order,
  step,
  onDone,
}: OrderActionProps & Pick<AwaitedMark, 'step'>): JSX.Element {
  const app = useApp()
  const reason = useSignal('')
  const sendAgain = useSignal(false)
  // A warehouse takes the lot back by itself, so staff would get no later chance to choose.
  const offersRepeat = step === 'delivery' && order.providers?.packing !== 'staff' && maySendAgain(order)
  /** The dialog closes if the order moves on. */
  const failing = useSignal<AwaitedMark['step'] | undefined>(undefined)
  function open(): void {
    failing.value = step
  }
  function close(): void {
    failing.value = undefined
  }
  async function fail(): Promise<void> {
    await callRoute(app.http, 'POST /after-sale/orders/:id/mark', {
      id: order.id,
      body: {
        status: 'failed',
        step,
        reason: reason.value.trim(),
        ...(offersRepeat && sendAgain.value && { sendAgain: true }),
      },
    })
    onDone?.()
  }

  return (
    <>
      <button type="button" class="button" onClick={open}>{t`Mark as failed`}</button>
      {failing.value === step && (
        <Dialog title={t`Mark as failed`} onClose={close}>
          <Form submit={sendAgain.value ? t`Send again` : t`Cancel the order`} onSubmit={fail}>
            <TextField
              label={t`What went wrong?`}
              name="reason"
              hint={t`The buyer sees this.`}
              value={reason}
              maxLength={200}
              required
            />
            {offersRepeat && (
              <Checkbox label={t`Keep the purchase, and send the lot again`} checked={sendAgain} />
            )}
            {offersRepeat && !sendAgain.value && (
              <p>{t`Otherwise the purchase is cancelled for good, and its payment is due back.`}</p>
            )}
          </Form>
        </Dialog>
      )}
    </>
  )
}
