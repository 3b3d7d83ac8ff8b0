/** Links a lot to the others of its closing group. Few lots have one, so the lot page loads this on demand. */

import { Fragment, type JSX } from 'preact'
import { readLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'

interface ClosingGroupProps {
  readonly saleId: SaleId
  readonly number: string | undefined
  readonly closingGroup: string
}

export function ClosingGroup({ closingGroup, number, saleId }: ClosingGroupProps): JSX.Element | null {
  const { data } = useLive(
    (http) => callRoute(http, 'GET /sales/:id/index', { id: saleId, query: { closingGroup } }),
    [saleId, closingGroup],
  )
  const others =
    readLotRanges(data?.lots ?? '', Number.POSITIVE_INFINITY)?.filter((one) => one !== number) ?? []
  if (others.length === 0) return null

  return (
    <p>
      <strong>{t`Closes together with`}</strong>
      {others.map((other, at) => (
        <Fragment key={other}>
          {at === 0 ? ' ' : ', '}
          <a href={hashOf({ page: 'auction', id: lotIdOf(saleId, other) })}>{t`Lot ${other}`}</a>
        </Fragment>
      ))}
      {`. ${t`A late bid on any of these lots extends them all.`}`}
    </p>
  )
}
