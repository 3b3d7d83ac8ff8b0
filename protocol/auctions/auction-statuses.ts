/**
 * The statuses of an auction. This file imports nothing, so that a page can list them without loading the
 * schemas.
 * Source: docs/reference/protocol.md, "Auction view".
 */
export const auctionStatuses = ['scheduled', 'open', 'paused', 'sold', 'passed', 'cancelled'] as const

export type AuctionStatus = (typeof auctionStatuses)[number]
