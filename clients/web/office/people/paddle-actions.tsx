/** Approves, refuses and limits a paddle. Source: docs/internals/spec.md PADDLE1. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PaddleBody, SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { App } from '../../base/app.ts'
import { typedAmount } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { confirmDespiteDebts } from '../../staff/debt-warning.tsx'

/** Accounts from an integrator's tokens have no name. */
export const holderOf = ({ name, bidderId, isErased }: PaddleBody): string =>
  name ?? (isErased ? t`Details erased` : bidderId)

/** An approval first warns of debts from other sales. */
export async function decidePaddle(
  app: App,
  sale: SaleBody,
  paddle: PaddleBody,
  status: 'approved' | 'refused',
): Promise<void> {
  if (
    status === 'refused' ||
    (await confirmDespiteDebts(app, holderOf(paddle), paddle.otherDebts, t`Approve anyway`))
  )
    await apiOf(app.http).admitBidder({ id: sale.id, body: { bidderId: paddle.bidderId, status } })
}

interface LimitDialogProps {
  readonly sale: SaleBody
  readonly paddle: PaddleBody
  readonly onClose: () => void
}

export function LimitDialog({ sale, paddle, onClose }: LimitDialogProps): JSX.Element {
  const { http } = useApp()
  const typed = useSignal('')
  async function save(): Promise<void> {
    const read = typed.value.trim() === '' ? undefined : typedAmount(typed.value, sale.currency)
    if (read?.ok === false) throw new FieldError('limit', read.doubt ?? t`Enter an amount.`)

    // The request must name a status, which a colleague may have changed since this dialog opened.
    const { bidderId } = paddle
    const latest = await apiOf(http).showPerson({ id: bidderId, query: { saleId: sale.id } })
    const { status } = latest.sale?.paddle ?? paddle
    await apiOf(http).admitBidder({ id: sale.id, body: { bidderId, status, limit: read?.amount ?? null } })
    onClose()
  }
  return (
    <Dialog title={holderOf(paddle)} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={save}>
        <TextField
          label={t`Bidding limit`}
          name="limit"
          value={typed}
          inputMode="decimal"
          hint={t`In ${sale.currency}. Leave it empty to use the sale’s limit.`}
        />
      </Form>
    </Dialog>
  )
}
