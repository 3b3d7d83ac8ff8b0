/** The switch that shows "Donated by" on the pages and table cards of a sale's lots. */
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { apiOf } from '../../../core/api/index.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { Panel } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'

export function DonorCredit({ saleId }: { readonly saleId: string }): JSX.Element | null {
  const { http } = useApp()
  const may = useMay()
  const sale = useLive((http) => http.sale(saleId as SaleId), [saleId])
  const isOn = sale.data?.showsDonors === true
  if (sale.data === undefined || !may('sale.edit') || (isSaleroom() && !isOn)) return null
  const toggle = () => apiOf(http).editSale({ id: saleId, body: { showsDonors: !isOn } })
  return (
    <Panel title={t`Credit the donors`}>
      <p>
        {isOn
          ? t`Each lot’s page and table card say who donated it.`
          : t`Only staff see who donated each lot.`}
      </p>
      <p class="hint">{t`Contact details are never shown. To keep one name private, give the lot a staff-only field “Anonymous” with the value “yes”.`}</p>
      <div class="actions">
        <ActionButton label={isOn ? t`Hide “Donated by”` : t`Show “Donated by”`} onPress={toggle} />
      </div>
    </Panel>
  )
}
