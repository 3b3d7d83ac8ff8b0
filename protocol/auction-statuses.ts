/**
 * The statuses of an auction.
 * Invariant: nothing is imported here, so that a page that lists them loads no schemas.
 * Source: docs/reference/protocol.md, "Auction view".
 */
export const auctionStatuses = ['scheduled', 'open', 'paused', 'sold', 'passed', 'cancelled'] as const

export type AuctionStatus = (typeof auctionStatuses)[number]
