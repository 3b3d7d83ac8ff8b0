/** Lowers the reserve of an open lot, by default to its top bid. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { bidMoney } from '../../base/bid-money.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Form } from '../../base/ui/form.tsx'
import { LotPriceField } from '../../base/ui/lot-price-field.tsx'
import type { UnsoldLot } from '../../staff/offer-forms.tsx'
import { formatAmountField } from '../../staff/typed-values.ts'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { ReasonField, readReason } from '../catalogue/form-parts.tsx'
import { readLotChanges } from '../catalogue/lot-values.ts'

interface LowerReserveProps {
  readonly lot: UnsoldLot
  readonly onDone: () => void
}

export function LowerReserveForm({ lot: { terms, top, view }, onDone }: LowerReserveProps): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const reserve = useSignal(formatAmountField(top?.price, terms.currency))
  const reason = useSignal<string>(t`The seller agreed`)

  async function save(): Promise<void> {
    const request = {
      ...readLotChanges(terms, { reserve: reserve.value }),
      ...readReason(reason.value, true),
      version: terms.version,
    }
    await sendOnce(request, (key) => app.http.editAuction(view.id, request, key))
    app.say(t`Saved.`, 'good')
    onDone()
  }

  return (
    <Form submit={t`Lower the reserve`} onSubmit={save}>
      <LotPriceField
        label={t`New reserve`}
        name="reserve"
        value={reserve}
        lot={terms}
        means="each"
        hint={
          terms.reserve === undefined
            ? ''
            : t`The reserve is now ${bidMoney(terms.reserve, terms)}. Once lowered, it cannot be raised again.`
        }
      />
      <ReasonField reason={reason} isRequired />
    </Form>
  )
}
