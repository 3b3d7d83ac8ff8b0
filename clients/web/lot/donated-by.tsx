/** Credits a lot's donor. Render it only in a sale that shows its donors. */

import type { JSX } from 'preact'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'

export function DonatedBy({ id }: { readonly id: string }): JSX.Element | null {
  const { data } = useLive((http) => callRoute(http, 'GET /auctions/:id/donor', { id }), [id])
  return data?.name === undefined ? null : <p class="lot-estimate">{t`Donated by ${data.name}`}</p>
}
