/**
 * The state machine's rejection codes, each with its title and HTTP status.
 * Invariant: the codes are exactly those of the auction machine (a test compares them); a released code keeps its
 * meaning. The order of the checks that yield them is the machine's. Source: docs/reference/protocol.md, "Rejection codes" and
 * "HTTP".
 */

import { isShortOfAskingBid } from './auctions/formats.ts'
import { hasOwn } from './values/built-ins.ts'

export interface RejectionMeaning {
  /** Status of the HTTP answer. */
  readonly status: 403 | 404 | 409 | 422 | 423 | 500 | 503
  /** One sentence for people, without a full stop. */
  readonly title: string
}

export const rejections = {
  bid_too_low: { status: 409, title: 'The bid is below the asking bid' },
  bid_too_high: { status: 409, title: 'The bid is above the asking bid in an auction where prices fall' },
  auction_not_open: { status: 423, title: 'The auction has not opened yet, or is paused' },
  auction_closed: { status: 423, title: 'The auction is closed' },
  auction_not_found: { status: 404, title: 'There is no such auction' },
  own_auction: { status: 403, title: 'A seller cannot bid in their own auction or sale' },
  bid_binding: { status: 409, title: 'Bids are binding in this auction format, so this cannot be changed' },
  quantity_invalid: {
    status: 422,
    title: 'The quantity is zero, too large, or not more than the existing quantity',
  },
  no_bid: { status: 409, title: 'You have no bid in this auction' },
  already_leading: { status: 409, title: 'The bidder already leads with a bid that is at least as good' },
  buy_now_gone: { status: 409, title: 'The buy-now price is no longer offered' },
  amount_invalid: {
    status: 422,
    title: 'The amount is not a whole number of minor units, or is out of range',
  },
  not_a_bidder: { status: 403, title: 'A token with the role of a bidder is required' },
  duplicate_request_differs: {
    status: 422,
    title: 'This request id or order number was used before and cannot be used for this request',
  },
  limit_exceeded: { status: 422, title: 'A capacity limit has been reached' },
  not_the_seller: {
    status: 403,
    title: 'Only the seller of the auction or sale, or authorised staff, may do this',
  },
  not_paused: { status: 409, title: 'The auction is not paused' },
  terms_invalid: { status: 422, title: 'The request is not valid under the terms that apply' },
  auction_exists: { status: 409, title: 'There is already an auction or lot with this id' },
  stale_epoch: { status: 409, title: 'Another server or session has taken over' },
  state_changed: { status: 409, title: 'The current state is not the one that the request expects' },
  terms_locked: { status: 409, title: 'This term cannot be changed after a bid' },
  reason_required: { status: 422, title: 'A correction after a bid needs a reason' },
  sale_not_found: { status: 404, title: 'There is no such sale' },
  sale_exists: { status: 409, title: 'There is already a sale with this id' },
  sale_not_over: { status: 409, title: 'A lot of this sale has not ended' },
  not_admitted: { status: 403, title: 'The bidder has no approved paddle in this sale' },
  paddle_taken: { status: 409, title: 'Another bidder in this sale has that paddle number' },
  bidder_blocked: { status: 403, title: 'The bidder is blocked from bidding' },
  consignor_exists: { status: 409, title: 'Another consignor has this name or code' },
  related_account: { status: 403, title: 'The bidder is related to the consignor of this lot' },
  deposit_short: { status: 409, title: "The bidder's deposit is too small" },
  over_limit: {
    status: 422,
    title: 'With this bid, the bidder could owe more than their limit in this sale',
  },
  not_a_lot: { status: 409, title: 'The auction is not a lot of a sale' },
  commitment_needed: { status: 409, title: 'This auction accepts only commitments until the close' },
  no_commitments: { status: 409, title: 'This auction accepts amounts, not commitments' },
  reveal_early: { status: 423, title: 'Bids can be revealed only after bidding has closed' },
  reveal_late: { status: 423, title: 'The reveal period has ended' },
  reveal_mismatch: { status: 422, title: 'The amount and nonce do not match your commitment' },
  no_last_bid: { status: 409, title: 'There is no bid to retract' },
  sale_moved_on: { status: 409, title: 'The sale has moved on to another lot' },
  paddle_needed: { status: 409, title: "The buyer's paddle number is needed" },
  reserve_not_met: { status: 409, title: 'The price is below the reserve' },
  room_only: { status: 409, title: 'This lot takes bids only in the room' },
  multiplier_mismatch: { status: 409, title: "The bid does not name the lot's multiplier" },
  would_lower: { status: 409, title: 'This would lower an earlier bid of the same bidder' },
  would_void: { status: 409, title: 'This edit would delete written bids' },
  invoice_not_found: { status: 404, title: 'There is no such invoice' },
  balance_changed: { status: 409, title: "The invoice's balance has changed since it was read" },
  over_balance: { status: 409, title: 'The amount is more than the balance allows' },
  reference_used: { status: 409, title: 'This reference was already used for something else' },
  market_not_found: { status: 404, title: 'There is no such market' },
  book_not_found: { status: 404, title: 'There is no such book' },
  account_not_found: { status: 404, title: 'This subject has no account in the market' },
  asset_not_found: { status: 404, title: 'The market has no such asset' },
  order_not_found: { status: 404, title: 'There is no resting order with this number' },
  exists_already: { status: 409, title: 'It already exists with different terms' },
  account_suspended: { status: 403, title: 'The account is suspended' },
  book_not_open: { status: 423, title: 'The book does not accept this type of order in its current phase' },
  price_invalid: {
    status: 422,
    title: 'The price or stop price is not on a tick of the book',
  },
  price_outside_band: { status: 422, title: 'The price is too far from the reference price' },
  would_take: { status: 409, title: 'The post-only order would trade immediately' },
  not_filled: { status: 409, title: 'The order cannot be filled on its terms' },
  funds_insufficient: { status: 409, title: 'The account does not have enough available funds' },
  set_aside: {
    status: 500,
    title: 'An internal error stopped this request, so it was not applied; staff have been alerted',
  },
  outcome_unknown: {
    status: 503,
    title: 'The outcome of the request is unknown',
  },
} as const satisfies Readonly<Record<string, RejectionMeaning>>

export type RejectionCode = keyof typeof rejections

/** Whether a string is a rejection code of this version. */
export function isRejectionCode(code: string): code is RejectionCode {
  return hasOwn(rejections, code)
}

/**
 * The HTTP status of a rejection. A bid that is too low, or too high where prices fall, lost to a better bid (409) unless
 * nobody has bid yet: then it broke the rule of the opening bid (422).
 */
export function statusOfRejection(code: RejectionCode, bidCount: number): number {
  if (isShortOfAskingBid(code) && bidCount === 0) return 422
  return rejections[code].status
}
