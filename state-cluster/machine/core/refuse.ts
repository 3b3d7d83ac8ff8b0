/**
 * Builds rejections, with the details that a client needs in order to react.
 *
 * Invariant: a rejection carries an asking bid, a deadline or a seq at most, and nothing secret.
 * Source: `Rejected` in domain.ts.
 */

import type { AuctionId } from '../../../protocol/ids.ts'
import type { DomainState, Rejected, RejectionCode } from './domain.ts'

export function refuse(code: RejectionCode): Rejected {
  return { ok: false, code }
}

/** Rejects an auction id that cannot be read. An auction whose history was removed counts as closed. */
export function refuseMissing({ auctions }: DomainState, id: AuctionId): Rejected {
  return refuse(auctions.endOfRemoved(id) === undefined ? 'auction_not_found' : 'auction_closed')
}

/** For an auction whose status does not allow the command: adds the deadline. */
export function refuseByTime(
  code: 'auction_not_open' | 'auction_closed' | 'not_paused' | 'reveal_early' | 'reveal_late',
  auction: { readonly closesAtMs: number; readonly seq: number },
): Rejected {
  return { ok: false, code, closesAt: auction.closesAtMs, seq: auction.seq }
}

/** `state_changed` has many causes here. The server explains each by its `field`. */
export const refuseState = (field: string): Rejected => ({ ok: false, code: 'state_changed', field })
