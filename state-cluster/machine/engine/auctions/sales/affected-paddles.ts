/** Finds the paddles whose limit or exposure may have changed in the current entry. */
import type { Stored } from '../../../core/changes.ts'
import type { DomainState } from '../../../core/domain.ts'
import { Auction } from '../auction.ts'
import { Deposit, Paddle } from './sales.ts'

function findPaddle({ sales }: DomainState, row: Stored): Paddle | undefined {
  if (row instanceof Paddle) return row
  if (row instanceof Deposit) return row.paddle
  if (row instanceof Auction) return row.highBidder && sales.ofLot(row)?.paddleOf(row.highBidder.id)
  return undefined
}

/** The order may differ between replicas, so sort whatever follows from it. */
export function listAffectedPaddles(state: DomainState): Paddle[] {
  return [...new Set(state.changes.listAffected().flatMap((row) => findPaddle(state, row) ?? []))]
}
