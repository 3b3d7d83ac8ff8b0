/** A lot's number and title, as a link to its page. */
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { lotIdOf } from '../../../../protocol/sales/lots.ts'
import { hashOf } from '../../base/route.ts'
import { LotName } from '../../staff/settlement-parts.tsx'

interface LotLinkProps {
  readonly saleId: SaleId
  readonly lot: string
  readonly title?: string | undefined
}

export function LotLink({ saleId, lot, title }: LotLinkProps): JSX.Element {
  return (
    <a href={hashOf({ page: 'auction', id: lotIdOf(saleId, lot) })}>
      <LotName lot={lot} title={title} />
    </a>
  )
}
