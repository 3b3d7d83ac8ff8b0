/**
 * The terms by which bids are commitments.
 *
 * Leaves their ranges to protocol/formats.ts.
 *
 * Invariant: only formats with one sealed bid a bidder have them, and no lot of a sale.
 * Source: docs/reference/spec.md COMMIT1, COMMIT7.
 */
import type { OwnTermsOf } from '../../../../../protocol/formats.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { Auction } from '../auction.ts'

const ownOf = ({ terms }: Auction): OwnTermsOf<'sealed'> => terms.own ?? {}

/** How long bidders may reveal their bids after the close; `undefined`: bids are amounts. */
export const revealForMsOf = (auction: Auction): number | undefined => ownOf(auction).revealForMs

/** What a bid that is not revealed costs. */
export const depositOf = (auction: Auction): Amount => ownOf(auction).deposit ?? 0
