/**
 * Says which entries of a lot's book an edit deletes, and refuses an edit that its sender has not confirmed or may not make.
 *
 * Invariant: a refusal depends on the book only if the sender may read it, and never on a bidder's own maximum.
 * Source: docs/internals/spec.md EDIT6, EDIT9.
 */
import { type ValueOf, word } from '../../../../../lib/wire/codec.ts'
import type { DomainState, Rejected } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Auction } from '../auction.ts'
import type { EditPlan } from './plan-edit.ts'

/**
 * `unconfirmed`: the sender may read the book, and has not agreed to delete entries. `unreadable`: the sender may neither read
 * it nor delete entries. `unconfirmed_unreadable`: the sender could agree, but may not read it, and so is always asked.
 * An edit without a guard goes ahead. Needs the feature `counted_book`.
 */
export const bookGuard = word({ unconfirmed: 1, unreadable: 2, unconfirmed_unreadable: 3 })
export type BookGuard = ValueOf<typeof bookGuard>

/** Whether the edit removes the lot's bids. An open lot has no hidden bids, but a written or telephone bid may wait on it. */
export function removesBids({ fields, voidsBids }: EditPlan): boolean {
  return voidsBids || fields.includes('format') || fields.includes('multiplier')
}

/** Telephone bids stay while an amount means the same, because their bidders decide during the call. */
export function keepsTelephoneBids({ group }: DomainState, { fields }: EditPlan): boolean {
  const isSameLot = !['format', 'formatTerms', 'currency', 'multiplier'].some((one) => fields.includes(one))
  return isSameLot && group.has('own_records')
}

/** Refused: not_the_seller with the field `book` · would_void. */
export function refuseEmptiedBook(
  state: DomainState,
  { bidders, format, lot }: Auction,
  plan: EditPlan,
  guard: BookGuard | undefined,
): Rejected | undefined {
  const hasBook = lot !== undefined && !format.isSealed && format.schedule === undefined
  if (guard === undefined || !hasBook || !removesBids(plan)) return undefined
  if (guard === 'unreadable') return { ok: false, code: 'not_the_seller', field: 'book' }
  if (guard === 'unconfirmed_unreadable') return refuse('would_void')

  const keepsCalls = keepsTelephoneBids(state, plan)
  const losesEntry = bidders.some(({ onLot }) => {
    const kind = onLot?.written?.kind
    return kind === 'written' || (kind === 'telephone' && !keepsCalls)
  })
  return losesEntry ? refuse('would_void') : undefined
}
