/** The buttons with which operators and the seller move an order on, if its next step has no provider. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { OrderMarkRequest, SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { type PaymentMethod, paymentMethods } from '../../../protocol/office/billing/invoice-terms.ts'
import { type AwaitedMark, findAwaitedMark } from '../../../protocol/office/order-marks.ts'
import { markOrder } from '../../core/billing/orders.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { Form, TextField } from '../base/ui/form.tsx'
import { SelectField } from '../base/ui/select-field.tsx'
import { methodWords } from '../invoices/words.ts'

const labels: Readonly<Record<AwaitedMark['mark'], string>> = {
  paid: t`Mark as paid`,
  packed: t`Mark as packed`,
  delivered: t`Mark as delivered`,
  returned: t`Mark as back in stock`,
  refunded: t`Mark as refunded`,
}

interface MarkFormProps {
  readonly order: SaleOrderBody
  readonly awaited: AwaitedMark
}

function MarkForm({ order, awaited: { canFail, mark, step } }: MarkFormProps): JSX.Element {
  const app = useApp()
  const method = useSignal<PaymentMethod>('transfer')
  const tracking = useSignal('')
  const reason = useSignal('')
  const isFailing = useSignal(false)

  async function send(request: OrderMarkRequest): Promise<void> {
    await markOrder(app.http, order.id, request)
  }

  async function markDone(): Promise<void> {
    const total = money(order.total, order.currency)
    const about = { person: order.buyerName ?? order.buyerId, amount: total }
    // A mark cannot be taken back, and the next step's button appears in the same place.
    const questions = {
      paid: { ...about, text: t`Has the buyer paid ${total}?` },
      packed: t`Is the order packed?`,
      delivered: t`Does the buyer have the order?`,
      returned: t`Is the order back in stock?`,
      refunded: { ...about, text: t`Have you returned ${total} to the buyer?` },
    }
    if (!(await app.ask(questions[mark], labels[mark]))) return
    const trackingNumber = tracking.value.trim()
    await send({
      status: mark,
      ...(mark === 'paid' && { method: method.value }),
      ...(trackingNumber && { trackingNumber }),
    })
  }

  const failButton = (
    <button
      type="button"
      class="button"
      onClick={() => {
        isFailing.value = true
      }}
    >{t`Mark as failed`}</button>
  )
  return (
    <section class="panel" aria-label={t`Next step`}>
      <h2>{t`Next step`}</h2>
      <Form submit={labels[mark]} onSubmit={markDone} buttons={canFail && failButton}>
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
      </Form>
      {isFailing.value && (
        <Dialog
          title={t`Mark as failed`}
          onClose={() => {
            isFailing.value = false
          }}
        >
          <Form
            submit={t`Cancel the order`}
            onSubmit={() => send({ status: 'failed', step, reason: reason.value.trim() })}
          >
            <TextField
              label={t`What went wrong?`}
              name="reason"
              hint={t`The buyer sees this.`}
              value={reason}
              maxLength={200}
              required
            />
          </Form>
        </Dialog>
      )}
    </section>
  )
}

export function OrderMarks({ order }: Omit<MarkFormProps, 'awaited'>): JSX.Element | null {
  const { identity } = useApp()
  const awaited = order.waitsForStaff && findAwaitedMark(order)
  if (!awaited || identity === undefined) return null
  const isSeller = identity.roles.includes('seller') && identity.id === order.sellerId
  if (!isSeller && !identity.roles.includes('operator')) return null
  return <MarkForm key={awaited.mark} order={order} awaited={awaited} />
}
