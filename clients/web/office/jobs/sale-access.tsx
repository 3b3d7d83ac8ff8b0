/** Shows a sale's page only to staff whose jobs include it. The others get the pages that they can use. */
import type { ComponentChildren, JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { Link, PageHead, SaleTabs, useIsOperator } from '../../staff/parts.tsx'
import { Permitted, permissionOfSection, SalePermissions } from '../../staff/permissions.tsx'
import { TillPanel } from '../checkout/till.tsx'
import { PaddlesPanel } from '../paddles.tsx'

interface SaleAccessProps {
  /** The id of the sale, or of one of its invoices. */
  readonly id: string
  readonly section: string | undefined
  readonly children: ComponentChildren
}

export function SaleAccess(props: SaleAccessProps): ComponentChildren {
  return useIsOperator() ? props.children : <JobAccess {...props} />
}

function JobAccess({ id, section, children }: SaleAccessProps): JSX.Element {
  const { http } = useApp()
  // Invoices outlive their sale, and those of a standalone auction have none. The page itself reports any failure.
  const load = useLoad(
    async () => ({ sale: await http.sale(id.split(':')[0] as SaleId).catch(() => undefined) }),
    [id],
  )
  return (
    <Loaded from={load}>
      {({ sale }) => (
        <SalePermissions.Provider value={sale?.permissions}>
          {sale?.permissions?.includes(permissionOfSection(section)) === false ? (
            <JobHome sale={sale} isRefused={section !== undefined} />
          ) : (
            children
          )}
        </SalePermissions.Provider>
      )}
    </Loaded>
  )
}

function JobHome({ sale, isRefused }: { readonly sale: SaleBody; readonly isRefused: boolean }): JSX.Element {
  const { draft, id, title } = sale
  return (
    <>
      <PageHead title={title}>
        <Permitted to="lots.call">{!draft && <Link to={{ page: 'desk', id }} label={t`Desk`} />}</Permitted>
        <Permitted to="paddles.admit">
          <Link to={{ page: 'office', section: 'people', saleId: id }} label={t`Guests and bidders`} />
        </Permitted>
      </PageHead>
      <SaleTabs id={id} current="till" />
      {isRefused && (
        <p class="office-warning">{t`That page is not part of your job in this sale. Ask its manager.`}</p>
      )}
      <Permitted to="money.read">
        <TillPanel saleId={id} />
      </Permitted>
      <Permitted to="paddles.admit">
        <PaddlesPanel sale={sale} />
      </Permitted>
    </>
  )
}
