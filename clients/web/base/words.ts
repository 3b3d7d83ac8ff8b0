/**
 * The codes of the house as sentences for a reader.
 * Invariant: every code of a rejection, a problem or a refused frame has a sentence (a missing one does not compile).
 */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { readBidderName } from '../../../protocol/auctions/bidder-names.ts'
import { areBidsSealed, factsOfFormat } from '../../../protocol/auctions/formats.ts'
import type { ProblemCode } from '../../../protocol/http/problems.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { FrameErrorCode } from '../../../protocol/socket/frame-errors.ts'
import { locale, plural, t } from './text.ts'

const noCard = t`This cannot be done by card at the moment.`

export const sentences: Readonly<Record<ProblemCode | FrameErrorCode, string>> = {
  bid_too_low: t`Someone else bid first, and the asking bid has gone up.`,
  bid_too_high: t`Someone else bid first, and the asking bid has gone down.`,
  auction_not_open: t`This auction is not accepting bids right now.`,
  auction_closed: t`Bidding has already closed.`,
  paddle_needed: t`Enter the buyer’s paddle number.`,
  reserve_not_met: t`The reserve has not been met.`,
  bidders_reconnecting: t`After an interruption, online bidders are reconnecting or retrying.`,
  room_only: t`Raise your paddle in the room to bid on this lot.`,
  multiplier_mismatch: t`The lot’s quantity has changed. Check the total, and bid again.`,
  would_lower: t`That is lower than the bid you have already left.`,
  would_void: t`This change would delete written bids.`,
  invoice_not_found: t`Invoice not found.`,
  balance_changed: t`The amount owed has changed.`,
  cards_off: noCard,
  card_refused: noCard,
  stripe_unavailable: noCard,
  over_balance: t`That is more than the amount owed.`,
  reference_used: t`This reference has already been used for another payment.`,
  auction_not_found: t`Auction not found.`,
  own_auction: t`You are selling this, so you cannot bid on it.`,
  reason_required: t`There are bids already. Enter a reason for the change.`,
  terms_locked: t`Locked, because there are bids.`,
  bid_binding: t`Bids in this auction are binding and cannot be withdrawn.`,
  quantity_invalid: t`This quantity is not available, or you have already bid for it at this price.`,
  no_bid: t`You have not bid in this auction.`,
  commitment_needed: t`This auction only accepts hidden bids. Reload the page and bid again.`,
  no_commitments: t`This auction does not accept hidden bids. Reload the page and bid again.`,
  reveal_early: t`Bids can only be revealed after bidding closes.`,
  reveal_late: t`The deadline for revealing bids has passed.`,
  reveal_mismatch: t`This does not match the hidden bid you placed.`,
  already_leading: t`You are already in the lead. A new bid must improve on your current one.`,
  set_aside: t`Something went wrong on our side, so this was not done. Staff have been alerted.`,
  buy_now_gone: t`The buy-now price is no longer offered.`,
  amount_invalid: t`Enter a valid amount.`,
  not_a_bidder: t`This account cannot bid. Register as a buyer to place bids.`,
  duplicate_request_differs: t`This request conflicts with an earlier one. Please try again.`,
  limit_exceeded: t`A system limit has been reached. Please try again later.`,
  not_the_seller: t`Only the seller or the auction house can do this.`,
  not_paused: t`The auction is not paused.`,
  terms_invalid: t`These terms contradict each other.`,
  auction_exists: t`There is already an auction with this id.`,
  stale_epoch: t`The auction has moved to another server. Please try again.`,
  state_changed: t`The auction has just changed. Please review it and try again.`,
  market_not_found: t`Market not found.`,
  book_not_found: t`Order book not found.`,
  account_not_found: t`You have no account in this market.`,
  asset_not_found: t`This market does not have that asset.`,
  order_not_found: t`This order is no longer open.`,
  exists_already: t`This already exists with different terms.`,
  account_suspended: t`Your account is suspended.`,
  book_not_open: t`This type of order is not being accepted right now.`,
  price_invalid: t`This price is not valid in this order book.`,
  price_outside_band: t`This price is too far from recent prices.`,
  would_take: t`The post-only order was rejected because it would have traded immediately.`,
  not_filled: t`There are not enough matching orders right now.`,
  funds_insufficient: t`Your balance is too low.`,
  malformed_json: t`The server could not process the request.`,
  malformed_msgpack: t`The server could not process the request.`,
  wrong_encoding: t`The server could not process the request.`,
  unknown_type: t`The server could not process the request.`,
  not_subscribed: t`Updates for this auction have stopped. Please reload the page.`,
  frame_too_large: t`The text is too long.`,
  not_an_object: t`The server could not process the request.`,
  too_deep: t`The server could not process the request.`,
  field_invalid: t`Please check the form and try again.`,
  request_malformed: t`The server could not process the request.`,
  token_missing: t`Please sign in first.`,
  token_invalid: t`You are no longer signed in. Please sign in again.`,
  role_missing: t`Your account does not have permission to do this.`,
  registration_closed: t`Registration is closed. Please contact the auction house for an account.`,
  likely_duplicate: t`This person may already be registered.`,
  several_match: t`More than one person matches.`,
  not_found: t`We could not find what you are looking for.`,
  cursor_unknown: t`The site was restored from a backup. Please reload the page.`,
  history_removed: t`This auction has been archived, and its history is no longer available.`,
  method_not_allowed: t`This action is not supported.`,
  request_timeout: t`The connection is very slow. Please try again.`,
  body_too_large: t`The text is too long.`,
  unsupported_media_type: t`The server could not process the request.`,
  upgrade_required: t`The server could not process the request.`,
  rate_limited: t`Too many requests. Please wait a moment and try again.`,
  headers_too_large: t`The server could not process the request.`,
  internal: t`Something went wrong on our side. Please try again.`,
  unavailable: t`The service is temporarily unavailable. Please try again in a moment.`,
  sale_not_found: t`Sale not found.`,
  sale_exists: t`There is already a sale with this id.`,
  sale_not_over: t`Some lots in this sale have not closed yet.`,
  not_admitted: t`You need an approved paddle to bid in this sale. See the paddle section on this page.`,
  bidder_blocked: t`You are blocked from bidding. Please contact the auction house.`,
  consignor_has_lots: t`Some lots use this code or name. Say whether they follow.`,
  consignor_exists: t`This name or code is already in use.`,
  related_account: t`Your account is linked to this lot’s consignor, so you cannot bid on it.`,
  paddle_taken: t`Another bidder in this sale has that paddle number.`,
  deposit_short: t`The bidder’s deposit is less than this amount.`,
  over_limit: t`This bid could take you over your limit for this sale. Bid less, or ask the seller for a higher limit.`,
  not_a_lot: t`This auction is not part of a sale.`,
  no_last_bid: t`There is no bid to retract.`,
  sale_moved_on: t`The sale has moved on to another lot, so this can no longer be changed.`,
  outcome_unknown: t`We have not received confirmation yet. Retrying; it will not be counted twice.`,
  overloaded: t`The site is very busy. Please try again in a moment.`,
  draining: t`This server is about to restart. Please try again in a moment.`,
  version_unsupported: t`The server could not process the request.`,
}

/** Whether bids of an auction move its price down. */
export function isFalling({ format }: { readonly format: string }): boolean {
  return factsOfFormat(format).direction === 'falling'
}

/** Bidding terms that depend on whether bids raise or lower the price, such as "maximum" or "minimum". */
export function wayInWords(auction: { readonly format: string }): {
  readonly limit: string
  readonly orBetter: string
  readonly change: string
} {
  return isFalling(auction)
    ? { limit: t`minimum`, orBetter: t`or less`, change: t`Lower` }
    : { limit: t`maximum`, orBetter: t`or more`, change: t`Raise` }
}

/** The message for an error code. An unknown code, as from a newer server, gets a generic message. */
export function sentenceOf(code: string): string {
  return Object.hasOwn(sentences, code)
    ? sentences[code as keyof typeof sentences]
    : t`Something unexpected happened (${code}). Please reload the page.`
}

/** Whether this is a sealed-bid auction that has not been sold or passed, so its bids are still secret. */
export function isSecret(
  auction: Pick<AuctionView, 'format' | 'formatTerms'> & { readonly status: string },
): boolean {
  return areBidsSealed(auction) && auction.status !== 'sold' && auction.status !== 'passed'
}

/** Whether bidders may leave a secret maximum on a lot until it opens. */
export function isAwaited({
  format,
  id,
  showsAdvanceBids,
  status,
}: Pick<AuctionView, 'format' | 'id' | 'showsAdvanceBids' | 'status'>): boolean {
  return status === 'scheduled' && !showsAdvanceBids && format === 'english' && lotOfId(id) !== undefined
}

/** Whether bids are hidden even from the server until their bidders reveal them. */
export function isHidden({ formatTerms }: Pick<AuctionView, 'formatTerms'>): boolean {
  return formatTerms?.['revealForMs'] !== undefined
}

/** The bid count as text: `1 bid`, `2 bids`, `No bids yet` or `Bids are sealed`. */
export function bidsInWords(
  auction: Pick<AuctionView, 'bidCount' | 'format' | 'formatTerms' | 'status'>,
): string {
  const { bidCount: count } = auction
  if (isSecret(auction)) return t`Bids are sealed`
  if (count > 0) return plural(count, { one: t`1 bid`, other: t`${count} bids` })
  return ['sold', 'passed', 'cancelled'].includes(auction.status) ? t`No bids` : t`No bids yet`
}

const monthDay = { month: 'short', day: 'numeric' } as const
const day = { ...monthDay, year: 'numeric' } as const
const minute = { hour: 'numeric', minute: '2-digit' } as const
const zonedMinute = { ...minute, timeZoneName: 'short' } as const

/** The pages have one format for dates, `Mar 6, 2027, 9:00 PM EST`. These are the parts of it that they show alone. */
const dateParts = {
  whole: { ...day, ...zonedMinute },
  day,
  monthDay,
  month: { month: 'long', year: 'numeric' },
  monthName: { month: 'short' },
  dayNumber: { day: 'numeric' },
  weekday: { weekday: 'long', ...zonedMinute },
  zonedMinute,
  minute,
  second: { ...minute, second: '2-digit' },
} as const

/** Date formatters are slow to create, and a busy lot formats dates at every bid. */
const dateFormats = new Map<string, Intl.DateTimeFormat>()

function createDateFormat(options: Intl.DateTimeFormatOptions, timeZone?: string): Intl.DateTimeFormat {
  try {
    return new Intl.DateTimeFormat(locale, { ...options, timeZone })
  } catch (error) {
    // An old browser may not know the zone. A whole date names the zone that is used instead.
    if (timeZone === undefined) throw error
    return createDateFormat(options)
  }
}

/** A moment in the reader's language. Pass the sale's zone for a time of a sale; the default is the reader's. */
export function momentInWords(
  atMs: number,
  timeZone?: string,
  part: keyof typeof dateParts = 'whole',
): string {
  const key = `${part} ${timeZone}`
  const format = dateFormats.get(key) ?? createDateFormat(dateParts[part], timeZone)
  dateFormats.set(key, format)
  // A line may break after the date, not within the time ("7:06 p. m. UTC").
  return format.format(atMs).replace(/\d+:\d\d.*/, (time) => time.replaceAll(' ', '\u00a0'))
}

/** A calendar day such as `2027-03-06`, which is the same in every zone. */
export const dayInWords = (date: string): string => momentInWords(Date.parse(date), 'UTC', 'day')

/** `bidder-7` → `Bidder 7`, and `paddle-214` → `Paddle 214`. */
export function aliasInWords(alias: string): string {
  const name = readBidderName(alias)
  if (!('number' in name)) return name.kind === 'room' ? t`Room bidder` : t`Telephone bidder`
  if (!/^(bidder|paddle)-\d+$/.test(alias)) return alias
  return name.kind === 'paddle' ? t`Paddle ${name.number}` : t`Bidder ${name.number}`
}

/** The number of units for sale, or `undefined` for a single-item auction. */
export function unitsOf({ formatTerms }: Pick<AuctionView, 'formatTerms'>): number | undefined {
  const quantity = formatTerms?.['quantity']
  return typeof quantity === 'number' ? quantity : undefined
}

/** `Clocks, brass ,,clocks` → `['clocks', 'brass']`. */
export function tagsOf(text: string): string[] {
  const tags = text.split(',').map((tag) => tag.trim().toLowerCase())
  return [...new Set(tags.filter((tag) => tag !== ''))]
}

export function nameLot({ id, title }: AuctionView): string {
  const lot = lotOfId(id)
  return lot === undefined ? title : `${t`Lot ${lot.number}`} · ${title}`
}

export const winInWords = (quantity: number): string =>
  quantity === 1 ? t`You won 1 unit` : t`You won ${quantity} units`
