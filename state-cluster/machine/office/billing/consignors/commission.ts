/**
 * Finds the consignor of a purchase from its lot's private field, and computes the commission.
 *
 * Source: docs/internals/spec.md CONSIGN2, CONSIGN3.
 */
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../../core/domain.ts'
import { readConsignorText } from '../../../engine/auctions/sales/drafts/private-fields.ts'
import type { Book } from '../book.ts'
import { findNetCommission } from '../tax/commission-tax.ts'
import { findAccount, findOwnTerms, termsApplied } from './accounts.ts'
import { matchConsignors, pickOnlyMatch } from './own-lots.ts'
import { findMarketplaceSeller } from './platform-fee.ts'
import { type CommissionTerms, type Consignor, computeCommission, isSameTerms } from './register.ts'

interface Consigned {
  readonly consignorId: SubjectId
  readonly commission: number
}

export const matchLot = (state: DomainState, { header }: Book, auctionId: AuctionId): readonly Consignor[] =>
  matchConsignors(state, auctionId, header.sellerId, header)

export function findConsignor(state: DomainState, book: Book, auctionId: AuctionId): Consignor | undefined {
  // A seller must not escape the fee by naming a consignor.
  const seller = findMarketplaceSeller(state, book, auctionId)
  if (seller !== undefined) return seller
  return pickOnlyMatch(matchLot(state, book, auctionId))
}

/** Whether a consignor's statement can take one more price without passing the largest amount. */
export const hasRoomFor = (book: Book, consignorId: SubjectId, price: number): boolean =>
  price <= findAccount(book, consignorId).creditCapacity

/** Computes a commission, and records the terms in the book if they are new there. */
export function applyTerms(
  context: ApplyContext,
  book: Book,
  { id: consignorId, terms }: { readonly id: SubjectId; readonly terms: CommissionTerms },
  price: number,
): Consigned {
  if (!isSameTerms(findAccount(book, consignorId).terms, terms))
    book.write(context, termsApplied, { consignorId, terms })
  return { consignorId, commission: computeCommission(terms, price) }
}

/** For a purchase that is about to be recorded. One that replaces another inherits its terms. */
export function commissionOn(
  context: ApplyContext,
  book: Book,
  {
    auctionId,
    price,
    replaces,
  }: { readonly auctionId: AuctionId; readonly price: number; readonly replaces?: string },
): Consigned | undefined {
  const { atMs, state } = context
  if (state.consignors.size === 0) return undefined
  const named = findConsignor(state, book, auctionId)
  const earlier = replaces === undefined ? undefined : book.purchase(replaces)
  // A live purchase follows every edit of the field, so its link is right even if the text no longer matches anybody.
  const wasLive = (earlier?.voided?.atMs ?? atMs) === atMs
  const isUnmatched = named === undefined && readConsignorText(state.privates.get(auctionId)) !== undefined
  const id = (wasLive || isUnmatched ? earlier?.consignorId : undefined) ?? named?.id
  if (id === undefined || !hasRoomFor(book, id, price)) return undefined
  if (earlier?.consignorId !== id) return named && applyTerms(context, book, named, price)

  // Before `kept_results`, a replacement took the terms of the consignor's latest sale in the book.
  const terms = (state.group.has('kept_results')
    ? findOwnTerms(book, earlier.id)
    : findAccount(book, id).terms) ?? { bands: [] }
  return {
    consignorId: id,
    commission: earlier.price === price ? findNetCommission(earlier) : computeCommission(terms, price),
  }
}

export interface Commission {
  readonly consignorId?: SubjectId
  readonly commission: Amount
}
