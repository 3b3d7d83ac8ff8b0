/** Asks who pays a shared bill, so that they get the receipt too. Source: docs/reference/spec.md LETTER1. */
import type { Signal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { t } from '../../base/text.ts'
import { SelectField } from '../../base/ui/select-field.tsx'
import { useLive } from '../../base/ui/use-live.ts'

interface PaidByProps {
  readonly saleId: string
  readonly buyer: CheckoutBuyerBody
  /** Empty for the holder of the bill. */
  readonly value: Signal<string>
}

export function PaidByField({ buyer, saleId, value }: PaidByProps): JSX.Element | null {
  const { bidderId, name = bidderId, paddle } = buyer
  const partners = useLive(
    async (http) => {
      if (paddle === undefined) return []
      const { paddles } = await http.paddles(saleId as SaleId, { after: paddle - 1, limit: 1 })
      return paddles.filter(({ linkedTo }) => linkedTo === bidderId)
    },
    [bidderId, paddle],
  ).data
  if (partners === undefined || partners.length === 0) return null

  const options = partners.map((one) => [one.bidderId, one.name ?? one.bidderId] as const)
  return <SelectField label={t`Who pays?`} name="paidBy" value={value} options={[['', name], ...options]} />
}
