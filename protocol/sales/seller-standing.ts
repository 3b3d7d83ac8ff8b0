/**
 * Decides whose a sale or a single item is, from stored facts. The server and the state machine's reads both ask this function.
 *
 * Source: docs/internals/spec.md SELLER8, SELLER11.
 */
import type { SubjectId } from '../ids.ts'
import { isOutside } from '../user-ids.ts'
import { demoSellerId } from './demo.ts'

/** Stored when a sale or a single item is created, and never changed. */
export type ListedAs = 'house' | 'independent'

/** A sale, a single item, or the book of either. */
export interface Listing {
  readonly sellerId: SubjectId
  /** Absent if it was created before the feature `own_sales`. */
  readonly listedAs?: ListedAs | undefined
}

/**
 * | standing | meaning |
 * |---|---|
 * | `house` | The house's own, for good |
 * | `trusted` | Not the house's, but with all powers of staff: there is no fee, and the seller is vouched for or the listing is an earlier one |
 * | `vouched` | Has the powers of staff, apart from those over the platform's money |
 * | `independent` | Has only `independentPermissions` |
 * | `unknown` | An earlier listing, whose seller may be an operator who has not acted since |
 */
export type SellerStanding = 'house' | 'trusted' | 'vouched' | 'independent' | 'unknown'

export interface SellerFacts {
  readonly hasFee: boolean
  /** False once the listings from before the feature `own_sales` have had their 30 days. */
  readonly trustsEarlier: boolean
  /** Whether the id is known as an operator's, or as that of the provider's staff. */
  isOperator(sellerId: SubjectId): boolean
  /** Former staff count too. */
  wasInvited(sellerId: SubjectId): boolean
  /** The seller's entry in the register, if any. */
  findEntry(sellerId: SubjectId): 'vouched' | 'independent' | undefined
}

/** The facts about earlier listings that the first group stores. */
interface EarlierSellers {
  readonly operatorIds: readonly SubjectId[]
  readonly isProviderStaff?: true
}

/** For `SellerFacts.isOperator`. `tokenHolders` have received or issued an operator's token. */
export function isKnownOperator(
  id: SubjectId,
  tokenHolders: readonly SubjectId[],
  earlier: EarlierSellers | undefined,
): boolean {
  if (id === 'operator' || id === demoSellerId || tokenHolders.includes(id)) return true
  return (
    earlier !== undefined &&
    (earlier.operatorIds.includes(id) || (earlier.isProviderStaff === true && isOutside(id)))
  )
}

export function decideStanding(facts: SellerFacts, { listedAs, sellerId }: Listing): SellerStanding {
  if (listedAs === 'house') return 'house'
  const isEarlier = listedAs === undefined
  if (isEarlier && facts.isOperator(sellerId)) return 'house'

  const entry = facts.findEntry(sellerId)
  if (entry === 'vouched') return facts.hasFee ? 'vouched' : 'trusted'
  if (entry === 'independent' || !isEarlier) return 'independent'

  if (facts.wasInvited(sellerId)) return 'house'
  return facts.trustsEarlier && !facts.hasFee ? 'trusted' : 'unknown'
}

/** Whether the sale's staff have every power of the house's own. */
export const isFullyTrusted = (standing: SellerStanding): boolean =>
  standing === 'house' || standing === 'trusted'

/** For work that has no caller, which takes the cautious view of an unknown seller. */
export const isUnvouched = (standing: SellerStanding): boolean =>
  standing === 'independent' || standing === 'unknown'
