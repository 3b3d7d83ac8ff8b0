/** Names the customers who were not asked for money because they have credit, and leads to their set-off. */
import type { JSX } from 'preact'
import { t } from '../../base/text.ts'
import { AccountLink } from '../../staff/debt-warning.tsx'
import { Name } from '../../staff/parts.tsx'

interface Customer {
  readonly id: string
  readonly name?: string | undefined
}

export function SetOffOffer({ customers }: { readonly customers: readonly Customer[] }): JSX.Element | null {
  if (customers.length === 0) return null
  return (
    <div class="office-warning">
      <p>{t`These customers are left out, because their credit covers what they owe. Open the account to set it off.`}</p>
      <ul>
        {customers.map(({ id, name }) => (
          <li key={id}>
            <AccountLink personId={id}>
              <Name name={name ?? id} />
            </AccountLink>
          </li>
        ))}
      </ul>
    </div>
  )
}
