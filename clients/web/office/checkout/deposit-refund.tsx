/** Tells the cashier what goes back of a buyer's deposit, and records its refund. */
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'

interface DepositRefundProps {
  readonly saleId: string
  readonly currency: string
  readonly buyer: CheckoutBuyerBody
  /** For a caller whose `buyer` is a snapshot. */
  readonly onRecorded?: () => Promise<unknown>
}

export function DepositRefund({
  saleId,
  currency,
  buyer,
  onRecorded,
}: DepositRefundProps): JSX.Element | null {
  const app = useApp()
  const sendOnce = useSendOnce()
  const { bidderId, depositToRefund: amount } = buyer
  if (amount === undefined) return null
  const label = t`Record the deposit’s refund`
  const record = async (): Promise<void> => {
    const question = t`Have you paid ${money(amount, currency)} back? Recording it moves no money.`
    if (!(await app.ask(question, t`Record refund`))) return
    const refund = { bidderId, amount, kind: 'refunded' } as const
    // A reference counts once, so the key makes a repeated request harmless.
    await sendOnce(refund, (reference) =>
      app.http.recordDeposit(saleId as SaleId, { ...refund, reference }),
    ).finally(onRecorded)
  }
  return (
    <>
      <p class="office-warning">{t`${money(amount, currency)} of the deposit was not needed. Pay it back to this buyer.`}</p>
      <Permitted to="payments.record">
        <div class="actions">
          <ActionButton label={label} stake={{ subject: bidderId, amount }} onPress={record} />
        </div>
      </Permitted>
    </>
  )
}
