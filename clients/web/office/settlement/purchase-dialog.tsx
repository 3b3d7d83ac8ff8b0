/** The dialogs that change purchases: a correction, a cancellation, a winner who does not pay, and joining two paddles. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { multiplierMax } from '../../../../protocol/auctions/multiplier.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { isAmount } from '../../../../protocol/money.ts'
import { apiOf } from '../../../core/api/index.ts'
import { InputError } from '../../base/errors.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { type Bound, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { SecondOne } from '../../desk/second-one.tsx'
import { ActPreview } from '../../staff/act-preview.tsx'
import type { Catalogue } from '../../staff/catalogue.ts'
import { isEmpty, useCreateOnce } from '../../staff/edits.ts'
import { tGuests } from '../../staff/house-words.ts'
import { RelistForm, SecondChanceForm } from '../../staff/offer-forms.tsx'
import { SelectField } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import type { RecordedPurchase } from '../../staff/results.ts'
import { SalePriceField } from '../../staff/sale-price-field.tsx'
import {
  AmountField,
  Figures,
  HolderField,
  requireAmount,
  requirePaddle,
  requireReason,
  WhyField,
} from '../../staff/settlement-parts.tsx'
import { formatAmountField, readCountField } from '../../staff/typed-values.ts'
import { ClassChoice } from '../catalogue/class-fields.tsx'

interface PurchaseProps {
  readonly catalogue: Catalogue
  readonly purchase: RecordedPurchase
  readonly onClose: () => void
}

export function PurchaseDialog(props: PurchaseProps): JSX.Element {
  const { catalogue, purchase, onClose } = props
  const { currency } = catalogue.sale
  const { invoice } = purchase
  const action = useSignal('correct')
  const mayAssign = useMay()('purchases.assign')
  const lot = catalogue.lots.find(({ view }) => view.id === purchase.auctionId)
  return (
    <Dialog title={t`Lot ${purchase.lot}`} onClose={onClose}>
      <Figures
        figures={[
          [
            t`Paddle ${purchase.paddle}`,
            <PersonLink key="name" id={purchase.bidderId} saleId={catalogue.sale.id}>
              {purchase.name ?? purchase.bidderId}
            </PersonLink>,
          ],
          [t`Total`, money(purchase.total, currency)],
        ]}
      />
      <SelectField
        label={t`What do you want to do?`}
        name="action"
        value={action}
        options={[
          ['correct', mayAssign ? t`Correct the buyer or price` : t`Lower the price`],
          ['value', t`Correct the fair market value`],
          ['underbidder', t`Offer it to the underbidder`],
          ...(lot ? [['relist', t`Relist the lot`] as const] : []),
          ['second', t`Sell a second one`],
          ['cancel', t`Cancel the purchase`],
        ]}
      />
      {invoice && action.value !== 'value' && action.value !== 'second' && (
        <p class="office-warning">
          {invoice.paid > invoice.refunded
            ? t`The buyer has paid ${money(invoice.paid - invoice.refunded, currency)} on invoice ${invoice.number}. This lot gets a credit note, and a refund may then be due.`
            : t`This lot is on invoice ${invoice.number}, which gets a credit note.`}
        </p>
      )}
      {action.value === 'correct' && <CorrectionForm {...props} />}
      {action.value === 'value' && <ValueForm {...props} />}
      {action.value === 'underbidder' && <SecondChanceForm purchase={purchase} onDone={onClose} />}
      {action.value === 'relist' && lot && (
        <RelistForm catalogue={catalogue} lot={lot} replaces={purchase.id} onDone={onClose} />
      )}
      {action.value === 'second' && <SecondOne sale={catalogue.sale} lot={purchase.lot} onDone={onClose} />}
      {action.value === 'cancel' && <CancelForm {...props} />}
    </Dialog>
  )
}

function CorrectionForm({ catalogue: { lots, sale }, purchase, onClose }: PurchaseProps): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const mayAssign = useMay()('purchases.assign')
  const paddle = useSignal(String(purchase.paddle))
  const oldClass = purchase.chargeClass?.name ?? ''
  const chargeClass = useSignal(oldClass)
  const price = useSignal(formatAmountField(purchase.hammerPrice, sale.currency))
  const { quantity: oldUnits = 1 } = purchase
  const quantity = useSignal(String(oldUnits))
  const hasUnits =
    oldUnits > 1 || lots.some(({ view }) => view.id === purchase.auctionId && view.atClose?.multiplier)
  const repricing: Bound<string> = {
    get value() {
      return quantity.value
    },
    set value(text) {
      quantity.value = text
      const total = Math.floor((purchase.hammerPrice * Number(text)) / oldUnits)
      if (isAmount(total)) price.value = formatAmountField(total, sale.currency)
    },
  }
  const premium = useSignal('')
  const tax = useSignal('')
  const fee = useSignal('')
  const reason = useSignal('')
  async function correct(): Promise<void> {
    const number = requirePaddle('paddle', paddle)
    const units = readCountField('quantity', quantity.value, multiplierMax)
    const amount = requireAmount('price', price, sale.currency, 0)
    const changes = {
      ...(number !== purchase.paddle && { paddle: number }),
      ...(amount !== purchase.hammerPrice && { price: amount }),
      ...(units !== oldUnits && { quantity: units, price: amount }),
      ...(chargeClass.value !== oldClass && { chargeClass: chargeClass.value || null }),
      ...(purchase.hasUnknownCharges && {
        charges: {
          premium: requireAmount('premium', premium, sale.currency, 0),
          tax: requireAmount('tax', tax, sale.currency, 0),
          fee: requireAmount('fee', fee, sale.currency, 0),
        },
      }),
    }
    if (isEmpty(changes)) throw new InputError(t`Change the paddle number or the price.`)
    const request = { ...changes, reinvoice: true, reason: requireReason(reason) }
    await sendOnce(request, (key) =>
      apiOf(app.http).correctPurchase({ id: purchase.id, body: request, idempotencyKey: key }),
    )
    app.say(t`Lot ${purchase.lot} is corrected.`, 'good')
    onClose()
  }
  return (
    <Form submit={t`Save correction`} onSubmit={correct}>
      {purchase.invoice && (
        <p class="hint">{t`The corrected lot goes on a new invoice at once, with anything else of its buyer that is not invoiced yet.`}</p>
      )}
      {mayAssign && <HolderField saleId={sale.id} label={t`Paddle number`} name="paddle" value={paddle} />}
      {mayAssign && hasUnits && (
        <TextField label={t`Quantity`} name="quantity" value={repricing} inputMode="numeric" />
      )}
      <SalePriceField
        label={t`Hammer price`}
        name="price"
        value={price}
        means="all"
        auctionId={purchase.auctionId}
        currency={sale.currency}
        quantity={/^[1-9]\d*$/.test(quantity.value) ? Number(quantity.value) : oldUnits}
      />
      {mayAssign && <ClassChoice charges={sale.charges} value={chargeClass} />}
      {purchase.hasUnknownCharges && (
        <>
          <p class="hint">{t`An earlier release did not record this purchase’s charges. Enter them, so that it can be invoiced.`}</p>
          <AmountField label={t`Buyer’s premium`} name="premium" value={premium} />
          <AmountField label={t`Tax`} name="tax" value={tax} />
          <AmountField label={t`Fee`} name="fee" value={fee} />
        </>
      )}
      <WhyField value={reason} />
    </Form>
  )
}

function ValueForm({ catalogue: { sale }, purchase, onClose }: PurchaseProps): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const typed = useSignal(formatAmountField(purchase.value, sale.currency))
  const reason = useSignal('')
  async function correct(): Promise<void> {
    const value = requireAmount('value', typed, sale.currency, 0)
    if (value === purchase.value) return onClose()
    const request = { value, reinvoice: true, reason: requireReason(reason) }
    await sendOnce(request, (key) =>
      apiOf(app.http).correctPurchase({ id: purchase.id, body: request, idempotencyKey: key }),
    )
    app.say(t`Lot ${purchase.lot} is corrected.`, 'good')
    onClose()
  }
  return (
    <Form submit={t`Save correction`} onSubmit={correct}>
      {purchase.invoice && (
        <p class="office-warning">{t`The lot is credited and goes on a new invoice. The price stays the same, and payments carry over.`}</p>
      )}
      <AmountField label={t`Fair market value`} name="value" value={typed} />
      <WhyField value={reason} />
    </Form>
  )
}

function CancelForm({ purchase, onClose }: PurchaseProps): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const typed = useSignal('')
  async function cancel(): Promise<void> {
    const reason = requireReason(typed)
    await sendOnce({ reason }, (key) =>
      apiOf(app.http).voidPurchase({ id: purchase.id, body: { reason }, idempotencyKey: key }),
    )
    app.say(t`The purchase of lot ${purchase.lot} is cancelled.`, 'good')
    onClose()
  }
  return (
    <Form submit={t`Cancel the purchase`} onSubmit={cancel}>
      <p>{t`The buyer no longer owes anything for this lot, and you can sell it again.`}</p>
      <p class="hint">{t`The lot then counts as unsold. If it goes back to its owner, also press “Return to owner” under “Unsold lots”.`}</p>
      <WhyField value={typed} />
    </Form>
  )
}

export function JoinDialog({
  saleId,
  onClose,
}: {
  readonly saleId: SaleId
  readonly onClose: () => void
}): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const from = useSignal('')
  const into = useSignal('')
  const reason = useSignal('')
  const fromNumber = Number(from.value.normalize('NFKC'))
  const intoNumber = Number(into.value.normalize('NFKC'))
  const preview = useSnapshot(async () => {
    if (!fromNumber || !intoNumber || fromNumber === intoNumber) return undefined
    const body = { from: fromNumber, into: intoNumber, reason: t`Preview`, dryRun: true }
    return (await apiOf(app.http).mergePaddles({ id: saleId, body })).preview
  }, [fromNumber, intoNumber]).data
  async function join(): Promise<void> {
    const paddles = { from: requirePaddle('from', from), into: requirePaddle('into', into) }
    if (paddles.from === paddles.into) throw new FieldError('into', t`Enter two different paddle numbers.`)
    const request = { ...paddles, reason: requireReason(reason) }
    const { created } = await sendOnce(request, (key) =>
      apiOf(app.http).mergePaddles({ id: saleId, body: request, idempotencyKey: key }),
    )
    app.say(t`Purchases moved to paddle ${paddles.into}: ${created.length}.`, 'good')
    onClose()
  }
  return (
    <Dialog title={t`Join two paddles`} onClose={onClose}>
      <Form submit={t`Join`} onSubmit={join}>
        <p>
          {t`For a person who registered twice. All their purchases go to one paddle.`}{' '}
          {tGuests`For a couple, link the two people under Guests instead.`} {t`This cannot be undone.`}
        </p>
        <HolderField saleId={saleId} label={t`Paddle to give up`} name="from" value={from} />
        <HolderField saleId={saleId} label={t`Paddle to keep`} name="into" value={into} />
        {preview && <ActPreview preview={preview} />}
        <WhyField value={reason} />
      </Form>
    </Dialog>
  )
}
