/** The auditor's model of a live sale with advance bids. Source: docs/internals/spec.md LIVE1, ADVANCE1, CALL1. */
import { saleBreakMs } from '../../protocol/sales/sale-kinds.ts'
import { uncalledAtMs } from '../../protocol/sales/sale-modes.ts'
import type { AuctionTerms } from '../../state-cluster/machine/index.ts'
import type { ModelLot } from './model-lot.ts'
import type { ModelSale } from './sale-book.ts'

/** The workload gives a live sale only English lots with their own increments. */
export function makeLive({ softClose: _, ...terms }: AuctionTerms): AuctionTerms {
  return { ...terms, isLive: true, opensAtMs: uncalledAtMs }
}

export const takesAdvanceBids = ({ liveSale, status }: ModelLot): boolean =>
  status === 'scheduled' && liveSale?.terms.showsAdvanceBids === true

/** Notes a call, and returns what its notices are about: lots, or `undefined` for the start of the sale. */
export function listCallNotices(
  sale: ModelSale,
  called: ModelLot,
  later: readonly ModelLot[],
  forgetsSkipped: boolean,
): (ModelLot | undefined)[] {
  const announced = called.opensAt < (sale.lastCallAt ?? 0) + saleBreakMs ? sale.announced : undefined
  sale.lastCallAt = called.opensAt
  const next = later.filter(({ status }) => status === 'scheduled').slice(0, 3)
  const nextIds = next.map(({ id }) => id)
  const isSkipped = (id: string): boolean =>
    forgetsSkipped && announced?.includes(called.id) === true && !later.some((lot) => lot.id === id)
  const earlier = (announced ?? []).filter(
    (id) => id !== called.id && !nextIds.includes(id) && !isSkipped(id),
  )
  sale.announced = [...nextIds, ...earlier].slice(0, 9)
  return announced === undefined ? [undefined] : [called, ...next].filter(({ id }) => !announced.includes(id))
}
