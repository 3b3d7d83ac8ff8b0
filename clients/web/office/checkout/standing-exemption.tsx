/** Says whether a buyer is exempt from tax in later sales, and lets a manager change that. */
import type { JSX } from 'preact'
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Permitted } from '../../staff/permissions.tsx'

interface StandingExemptionProps {
  readonly saleId: string
  readonly buyer: CheckoutBuyerBody
  readonly onChange: () => Promise<unknown>
}

export function StandingExemption({ buyer, onChange, saleId }: StandingExemptionProps): JSX.Element | null {
  const { http } = useApp()
  const { bidderId, taxExempt, taxExemptLater } = buyer
  if (!(taxExempt || taxExemptLater) || isPractice(saleId)) return null

  const body = { bidderId, taxExempt: !taxExemptLater }
  return (
    <div class="actions">
      <span role="status">
        {taxExemptLater ? t`They are exempt in later sales.` : t`The exemption is for this sale only.`}
      </span>
      <Permitted to="purchases.assign">
        <ActionButton
          class="button button-small"
          label={taxExemptLater ? t`Stop exempting later sales` : t`Keep for later sales`}
          onPress={() => apiOf(http).setStandingExemption({ id: saleId, body }).finally(onChange)}
        />
      </Permitted>
    </div>
  )
}
