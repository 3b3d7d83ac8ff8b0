/** Asks who pays a shared bill, so that they get the receipt too. Source: docs/reference/spec.md LETTER1. */
import type { Signal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { useLoad } from '../../base/ui/load.tsx'
import { SelectField } from '../../base/ui/select-field.tsx'

interface PaidByProps {
  readonly saleId: string
  readonly buyer: CheckoutBuyerBody
  /** Empty for the holder of the bill. */
  readonly value: Signal<string>
}

export function PaidByField({ buyer, saleId, value }: PaidByProps): JSX.Element | null {
  const { http } = useApp()
  const { bidderId, name = bidderId, paddle } = buyer
  const partners = useLoad(async () => {
    if (paddle === undefined) return []
    const { paddles } = await http.paddles(saleId as SaleId, { after: paddle - 1, limit: 1 })
    return paddles.filter(({ linkedTo }) => linkedTo === bidderId)
  }, [bidderId, paddle]).data
  if (partners === undefined || partners.length === 0) return null

  const options = partners.map((one) => [one.bidderId, one.name ?? one.bidderId] as const)
  return <SelectField label={t`Who pays?`} name="paidBy" value={value} options={[['', name], ...options]} />
}
