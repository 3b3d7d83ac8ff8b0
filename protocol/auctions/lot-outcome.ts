/**
 * Decides how a lot has ended for one reader. Servers, mail and clients all use this function, and only put its result into words.
 *
 * It sees the public view and the reader's own standing, so it can reveal nobody's maximum or sealed bid.
 * Source: docs/reference/protocol.md, "Auction view".
 */
import type { LotOutcome } from './auction-view.ts'
import { computeLotTotal, type MultipliedLot } from './multiplier.ts'

/** The units that a reader has bought, and their hammer price in all. */
export interface Holding {
  readonly quantity: number
  readonly total: number
}

interface EndedLot extends MultipliedLot {
  readonly status: string
  readonly hammerPrice?: number | null
  /** Each of these is present if the lot has several buyers. */
  readonly allocations?: unknown
  readonly hammerTotal?: number
}

/**
 * `held` is needed unless the reader bought the lot at the hammer price. Returns `undefined` while the lot is running, for a
 * sold lot in which the reader had no part, and for one of several buyers whose holding is not known.
 */
export function findOutcome(
  lot: EndedLot,
  { held, status }: { readonly status: string; readonly held?: Holding | undefined },
): LotOutcome | undefined {
  if (!['sold', 'passed', 'cancelled'].includes(lot.status)) return undefined

  if (status === 'won') {
    if (held !== undefined) return { type: 'won', quantity: held.quantity, total: held.total }
    const isOnlyBuyer = lot.allocations === undefined && lot.hammerTotal === undefined
    return isOnlyBuyer && lot.hammerPrice != null
      ? { type: 'won', quantity: lot.multiplier ?? 1, total: computeLotTotal(lot, lot.hammerPrice) }
      : undefined
  }

  if (lot.status === 'cancelled') return { type: 'withdrawn' }
  if (lot.status === 'passed') return { type: 'unsold' }
  return status === 'lost' ? { type: 'outbid' } : undefined
}
