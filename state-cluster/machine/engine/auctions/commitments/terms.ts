/**
 * Accessors for the terms of commit-reveal bidding. protocol/auctions/formats.ts defines their ranges.
 *
 * Only formats with one sealed bid per bidder can have these terms, and lots of a sale cannot.
 *
 * Source: docs/internals/spec.md COMMIT1, COMMIT7.
 */
import type { OwnTermsOf } from '../../../../../protocol/auctions/formats.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { Auction } from '../auction.ts'

const ownOf = ({ terms }: Auction): OwnTermsOf<'sealed'> => terms.own ?? {}

/** The length of the reveal phase, or `undefined` if the auction does not use commitments. */
export const revealForMsOf = (auction: Auction): number | undefined => ownOf(auction).revealForMs

/** The amount that a bidder forfeits by not revealing its bid. */
export const depositOf = (auction: Auction): Amount => ownOf(auction).deposit ?? 0
