/** Lets a lot leave although the books hold it, or takes that release back. */
import type { JSX } from 'preact'
import { callRoute } from '../../core/api/call.ts'
import { isFeatureOn } from '../base/features.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import type { OrderActionProps } from './order-marks.tsx'

export function ReleaseButton({ order, onDone }: OrderActionProps): JSX.Element | null {
  const app = useApp()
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
    : hold !== undefined && hold !== 'lost'
  if (id === undefined || !canChange || !isFeatureOn('lot_handovers')) return null

  const label = released ? t`Hold until paid` : t`Release unpaid`
  const change = async (): Promise<void> => {
    const text = t`The lot will be sent although it is not paid. Any debt stays on the invoice.`
    const question = { person: buyerName ?? buyerId, amount: money(due || total, currency), text }
    if (!released && !(await app.ask(question, label))) return
    await callRoute(app.http, 'POST /purchases/:id/release', { id, body: { released: !released } })
    onDone?.()
  }
  return <ActionButton label={label} onPress={change} />
}
