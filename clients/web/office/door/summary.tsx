/** How many guests have arrived, and the panel of the requests that wait for staff. */

import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { DoorBody } from '../../../../protocol/office/door.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Panel } from '../../staff/parts.tsx'
import { useRequestRows } from './requests.tsx'

export const describeArrivals = ({ arrived, expected }: DoorBody): string =>
  tGuests`${arrived} of ${expected} guests have arrived`

/** `WaitingList` for a page that has not read the door. */
export function WaitingPanel({ saleId }: { readonly saleId: string }): JSX.Element {
  const load = useLive(
    (http) => Promise.all([http.sale(saleId as SaleId), apiOf(http).showDoor({ id: saleId })]),
    [saleId],
  )
  return <Loaded from={load}>{([sale, door]) => <WaitingList sale={sale} door={door} />}</Loaded>
}

/** Renders nothing while nothing waits. */
export function WaitingList({
  sale,
  door,
}: {
  readonly sale: SaleBody
  readonly door: DoorBody
}): JSX.Element | null {
  const rows = useRequestRows(sale, door)
  if (rows.length === 0) return null
  return (
    <Panel title={t`Waiting for staff`}>
      <div class="task-rows">{rows}</div>
    </Panel>
  )
}
