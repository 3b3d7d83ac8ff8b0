/** Lets a lot leave although the books hold it, or takes that release back. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { isMoneyHold } from '../../../protocol/office/order-marks.ts'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import type { OrderActionProps } from './order-marks.tsx'
import { ReleaseDialog } from './release-dialog.tsx'

export function ReleaseButton({ order, onDone }: OrderActionProps): JSX.Element | null {
  const app = useApp()
  const isOpen = useSignal(false)
  const { hold, purchaseId: id, released, state, withCarrier } = order
  const canChange = released
    ? ['paid', 'released', 'prepared'].includes(state) && !withCarrier
    : isMoneyHold(hold)
  if (id === undefined || !canChange) return null

  const releaseLabel = hold === 'disputed' || hold === 'shipping' ? t`Release anyway` : t`Release unpaid`
  const label = released ? t`Hold until paid` : releaseLabel
  const close = (): void => {
    isOpen.value = false
  }
  const change = async (): Promise<void> => {
    isOpen.value = !released
    if (isOpen.value) return

    await callRoute(app.http, 'POST /purchases/:id/release', { id, body: { released: false } })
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
