/** Names the customers who were not asked for money because they have credit, and leads to their set-off. */

import type { JSX } from 'preact'
import { t } from '../../base/text.ts'
import { PersonLink } from '../../staff/person-link.tsx'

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
            <PersonLink id={id}>{name ?? id}</PersonLink>
          </li>
        ))}
      </ul>
    </div>
  )
}
