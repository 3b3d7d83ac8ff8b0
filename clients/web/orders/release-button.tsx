/** Lets a lot leave although the books hold it, or takes that release back. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { isMoneyHold, type LotHold } from '../../../protocol/office/order-marks.ts'
import { callRoute } from '../../core/api/call.ts'
import { isFeatureOn } from '../base/features.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import type { OrderActionProps } from './order-marks.tsx'
import { ReleaseDialog } from './release-dialog.tsx'

function describeRelease(hold: LotHold | undefined): { readonly label: string; readonly text: string } {
  if (hold === 'disputed')
    return {
      label: t`Release anyway`,
      text: t`The lot will be sent although the bank may take its payment back.`,
    }
  if (hold === 'shipping')
    return { label: t`Release anyway`, text: t`The lot will be sent although its shipping is not paid.` }
  return {
    label: t`Release unpaid`,
    text: t`The lot will be sent although it is not paid. Any debt stays on the invoice.`,
  }
}

export function ReleaseButton({ order, onDone }: OrderActionProps): JSX.Element | null {
  const app = useApp()
  const isOpen = useSignal(false)
  const {
    buyerId,
    buyerName,
    currency,
    due,
    hold,
    purchaseId: id,
    released,
    state,
    total,
    withCarrier,
  } = order
  const canChange = released
    ? ['paid', 'released', 'prepared'].includes(state) && !withCarrier
    : isMoneyHold(hold)
  if (id === undefined || !canChange || !isFeatureOn('lot_handovers')) return null

  const { label: releaseLabel, text } = describeRelease(hold)
  const label = released ? t`Hold until paid` : releaseLabel
  const close = (): void => {
    isOpen.value = false
  }
  const change = async (): Promise<void> => {
    isOpen.value = !released && isFeatureOn('lasting_holds')
    if (isOpen.value) return

    const question = { person: buyerName ?? buyerId, amount: money(due || total, currency), text }
    if (!released && !(await app.ask(question, label))) return
    await callRoute(app.http, 'POST /purchases/:id/release', { id, body: { released: !released } })
    onDone?.()
  }
  return (
    <>
      <ActionButton label={label} onPress={change} />
      {isOpen.value && (
        <ReleaseDialog orders={[order]} label={releaseLabel} onClose={close} onDone={onDone} />
      )}
    </>
  )
}
