/** The fields with which a command says whose listing it creates or edits. Source: docs/internals/spec.md SELLER11, SELLER12. */
import type { ListedAs, Listing } from '../../../protocol/sales/seller-standing.ts'
import type { Identity } from '../auth/auth.ts'
import { findStanding } from './policy.ts'

/** Whose a listing is that the caller creates as their own. */
export const chooseListedAs = (caller: Identity): ListedAs =>
  findStanding(caller) === 'house' ? 'house' : 'independent'

/** For `edit_auction` and `edit_sale`. */
export function markEdit(caller: Identity, listing: Listing | undefined): { readonly isIndependent?: true } {
  const isIndependent = listing !== undefined && findStanding(caller, listing) === 'independent'
  return isIndependent ? { isIndependent } : {}
}
