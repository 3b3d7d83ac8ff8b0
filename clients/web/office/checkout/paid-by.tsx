/** Asks who pays a shared bill, and whose money a refund gives back. Source: docs/internals/spec.md COUPLE8. */
import type { Signal } from '@preact/signals'
import type { JSX } from 'preact'
import type { CheckoutBuyerBody, InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { SelectField } from '../../base/ui/select-field.tsx'
import { namePayer } from '../../invoices/invoice-parts.tsx'
import { methodWords } from '../../invoices/words.ts'
import { usePartners } from './use-partners.ts'

interface PaidByProps {
  readonly saleId: string
  readonly buyer: Pick<CheckoutBuyerBody, 'bidderId' | 'name' | 'paddle'>
  /** Empty for the holder of the bill. */
  readonly value: Signal<string>
}

export function PaidByField({ buyer, saleId, value }: PaidByProps): JSX.Element | null {
  const { bidderId, name = bidderId } = buyer
  const partners = usePartners(saleId, buyer)
  if (partners.length === 0) return null

  const options = partners.map((one) => [one.bidderId, one.name ?? one.bidderId] as const)
  return <SelectField label={t`Who pays?`} name="paidBy" value={value} options={[['', name], ...options]} />
}

interface RefundedProps {
  readonly invoice: InvoiceBody
  /** The payment's id. Empty leaves the choice to the server. */
  readonly value: Signal<string>
}

export function RefundedPaymentField({ invoice, value }: RefundedProps): JSX.Element | null {
  const held = invoice.funds?.filter(({ amount }) => amount > 0) ?? []
  if (held.every(({ paidBy }) => paidBy === undefined)) return null

  const options = held.map((fund) => {
    const parts = [namePayer(invoice, fund), methodWords[fund.method], money(fund.amount, invoice.currency)]
    return [fund.paymentId, parts.join(' · ')] as const
  })
  return (
    <SelectField
      label={t`Whose payment goes back?`}
      name="paymentId"
      value={value}
      options={
        held.length === 1
          ? options.map(([, label]) => ['', label])
          : [['', t`The latest by this method`], ...options]
      }
    />
  )
}
