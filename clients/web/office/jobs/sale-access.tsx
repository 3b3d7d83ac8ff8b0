/** Shows a sale's page only to staff whose jobs include it. The others get the first page of their own job. */

import type { ComponentChildren, JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { SaleSection } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useIsOperator } from '../../staff/parts.tsx'
import { permissionOfSection } from '../../staff/permissions.tsx'
import { SaleScope } from '../../staff/sale-scope.tsx'
import { NotYourJob } from './office-access.tsx'

/** Where a cashier, a clerk, a door volunteer, a bookkeeper and a cataloguer begin. */
const homeSections: readonly SaleSection[] = [
  'checkout',
  'evening',
  'door',
  'settlement',
  'invoices',
  'catalogue',
]

interface SaleAccessProps {
  /** The id of the sale, or of one of its invoices. */
  readonly id: string
  readonly section: SaleSection | undefined
  readonly children: (id: string, section: SaleSection | undefined) => ComponentChildren
}

export function SaleAccess(props: SaleAccessProps): ComponentChildren {
  return useIsOperator() ? props.children(props.id, props.section) : <JobAccess {...props} />
}

function JobAccess({ id, section, children }: SaleAccessProps): JSX.Element {
  // Invoices outlive their sale, and those of a standalone auction have none. The page itself reports any failure.
  const load = useLive(
    async (http) => ({ sale: await http.sale(id.split(':')[0] as SaleId).catch(() => undefined) }),
    [id],
  )
  return (
    <Loaded from={load}>
      {({ sale }) => {
        // Anybody can read a published sale, but only its staff get permissions with it.
        if (sale !== undefined && sale.permissions === undefined && section !== 'invoice')
          return <NotYourJob />

        const mayOpen = (one: SaleSection | undefined): boolean =>
          sale?.permissions === undefined || sale.permissions.includes(permissionOfSection(one))
        const isRefused = section !== undefined && !mayOpen(section)
        return (
          <SaleScope permissions={sale?.permissions}>
            {isRefused && (
              <p class="office-warning">{t`That page is not part of your job in this sale. Ask its manager.`}</p>
            )}
            {children(isRefused && sale ? sale.id : id, [section, undefined, ...homeSections].find(mayOpen))}
          </SaleScope>
        )
      }}
    </Loaded>
  )
}
