/** The dialog in which the seller of a standalone auction changes its purchase. Such an auction has no paddles. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PurchaseRecord } from '../../../protocol/office/billing/purchases.ts'
import { callRoute } from '../../core/api/call.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { FieldError, Form } from '../base/ui/form.tsx'
import { useCreateOnce } from './edits.ts'
import { SecondChanceForm } from './offer-forms.tsx'
import { SelectField } from './parts.tsx'
import { PersonLink } from './person-link.tsx'
import { isLive } from './results.ts'
import { SalePriceField } from './sale-price-field.tsx'
import { Figures, requireAmount, requireReason, WhyField } from './settlement-parts.tsx'
import { formatAmountField } from './typed-values.ts'

interface AuctionPurchaseProps {
  readonly purchase: PurchaseRecord
  readonly onClose: () => void
}

export function AuctionPurchaseDialog({ purchase, onClose }: AuctionPurchaseProps): JSX.Element {
  const app = useApp()
  const { id, currency } = purchase
  const sendOnce = useCreateOnce()
  const action = useSignal(isLive(purchase) ? 'correct' : 'underbidder')
  const price = useSignal(formatAmountField(purchase.price, currency))
  const why = useSignal('')
  const isCorrection = action.value === 'correct'
  async function save(): Promise<void> {
    const amount = isCorrection ? requireAmount('price', price, currency, 0) : undefined
    if (amount === purchase.price) throw new FieldError('price', t`Enter a different price.`)
    const reason = requireReason(why)
    await sendOnce({ amount, reason }, (key) =>
      amount === undefined
        ? callRoute(app.http, 'POST /purchases/:id/void', { id, body: { reason }, idempotencyKey: key })
        : callRoute(app.http, 'POST /purchases/:id/correction', {
            id,
            body: { price: amount, reason, reinvoice: true },
            idempotencyKey: key,
          }),
    )
    app.say(t`Saved.`, 'good')
    onClose()
  }
  return (
    <Dialog title={t`Change the purchase`} onClose={onClose}>
      <Figures
        figures={[
          [
            t`Name`,
            <PersonLink key="name" id={purchase.bidderId}>
              {purchase.name ?? purchase.bidderId}
            </PersonLink>,
          ],
          [t`Total`, isLive(purchase) ? money(purchase.total, currency) : t`Purchase cancelled`],
        ]}
      />
      {isLive(purchase) && (
        <SelectField
          label={t`What do you want to do?`}
          name="action"
          value={action}
          hint={t`The invoice gets a credit note. If it was paid, a refund may then be due.`}
          options={[
            ['correct', t`Correct the price`],
            ['underbidder', t`Offer it to the underbidder`],
            ['cancel', t`Cancel the purchase`],
          ]}
        />
      )}
      {action.value === 'underbidder' ? (
        <SecondChanceForm purchase={purchase} onDone={onClose} />
      ) : (
        <Form submit={isCorrection ? t`Save correction` : t`Cancel the purchase`} onSubmit={save}>
          {isCorrection && (
            <SalePriceField
              label={t`Hammer price`}
              means="all"
              auctionId={purchase.auctionId}
              currency={currency}
              quantity={purchase.quantity}
              name="price"
              value={price}
            />
          )}
          {!isCorrection && <p class="hint">{t`This cannot be undone.`}</p>}
          <WhyField value={why} />
        </Form>
      )}
    </Dialog>
  )
}
