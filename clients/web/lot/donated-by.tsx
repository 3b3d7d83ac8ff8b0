/** Credits a lot's donor. Render it only in a sale that shows its donors. */
import type { JSX } from 'preact'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useLoad } from '../base/ui/load.tsx'

export function DonatedBy({ id }: { readonly id: string }): JSX.Element | null {
  const { http } = useApp()
  const { data } = useLoad(
    () => http.get<{ name?: string }>(`/auctions/${encodeURIComponent(id)}/donor`),
    [id],
  )
  return data?.name === undefined ? null : <p class="lot-estimate">{t`Donated by ${data.name}`}</p>
}
