/** Shows a page outside a sale only to the volunteers and bookkeepers whose work includes it. Whoever can create a sale may open them all. */

import type { ComponentChildren, JSX } from 'preact'
import { bookkeeperPermissions, type Permission } from '../../../../protocol/http/permissions.ts'
import { mayCreateSales } from '../../base/identity.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { PageHead } from '../../staff/parts.tsx'

/** A page needs one of its permissions, in any sale. A page that is not listed opens for none of these readers. */
const pagePermissions: Readonly<Record<string, readonly Permission[]>> = {
  people: ['paddles.read'],
  balances: ['money.read'],
  payments: ['money.read'],
  consignors: ['statements.read'],
  exports: ['accounts.read'],
  orders: ['collection.record', 'lots.manage'],
  staff: ['sale.staff'],
}

interface OfficeAccessProps {
  readonly page: string
  readonly children: ComponentChildren
}

export function OfficeAccess(props: OfficeAccessProps): ComponentChildren {
  const isOpen = mayCreateSales(useApp().identity) || props.page === 'office'
  return isOpen ? props.children : <JobAccess {...props} />
}

function JobAccess({ page, children }: OfficeAccessProps): JSX.Element {
  const byRole = useApp().identity?.roles.includes('bookkeeper') ? bookkeeperPermissions : []
  const load = useLive(loadHeldSales)

  return (
    <Loaded from={load}>
      {(sales) => {
        const held: readonly string[] = [...byRole, ...sales.flatMap(({ permissions = [] }) => permissions)]
        return pagePermissions[page]?.some((one) => held.includes(one)) ? children : <NotYourJob />
      }}
    </Loaded>
  )
}

export function NotYourJob(): JSX.Element {
  return (
    <>
      <PageHead title={t`Office`} />
      <p class="office-warning">{t`That page is not part of your job. Ask a manager or an operator.`}</p>
    </>
  )
}
