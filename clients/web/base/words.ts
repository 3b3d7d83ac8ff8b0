/**
 * The codes of the house as sentences for a reader.
 * Invariant: every code of a rejection, a problem or a refused frame has a sentence (a missing one does not compile).
 */

import type { AuctionView } from '../../../protocol/auction-view.ts'
import { areBidsSealed, factsOfFormat } from '../../../protocol/formats.ts'
import type { FrameErrorCode } from '../../../protocol/frame-errors.ts'
import { lotOfId } from '../../../protocol/lots.ts'
import type { ProblemCode } from '../../../protocol/problems.ts'
import { locale, plural, t } from './text.ts'

export const sentences: Readonly<Record<ProblemCode | FrameErrorCode, string>> = {
  bid_too_low: t`Somebody was faster: the asking bid is higher now.`,
  bid_too_high: t`Somebody was faster: the asking bid is lower now.`,
  auction_not_open: t`This auction does not take bids at the moment.`,
  auction_closed: t`Too late: the hammer has fallen.`,
  auction_not_found: t`There is no such auction.`,
  own_auction: t`You are selling this, so you cannot bid on it.`,
  bid_binding: t`Bids stand here: they cannot be withdrawn.`,
  quantity_invalid: t`There are not so many, or you have as many at this price already.`,
  no_bid: t`You have no bid here.`,
  commitment_needed: t`Bids are hidden from the house here. Reload the page to make one.`,
  no_commitments: t`Bids are not hidden from the house here. Reload the page to make one.`,
  reveal_early: t`Bids are revealed after the close, not before.`,
  reveal_late: t`Too late: the time to reveal bids is over.`,
  reveal_mismatch: t`That is not the bid that you were bound to.`,
  already_leading: t`You lead already. Only a better bid than the one that you have changes anything.`,
  buy_now_gone: t`The buy-now price is no longer offered.`,
  amount_invalid: t`That is not an amount.`,
  not_a_bidder: t`You are signed in, but not as a bidder. Register as a buyer to bid.`,
  duplicate_request_differs: t`This was sent once before with other content. Please try again.`,
  limit_exceeded: t`A limit of the house is reached. Please try again later.`,
  not_the_seller: t`Only the seller or the house may do this.`,
  not_paused: t`The auction is not paused.`,
  terms_invalid: t`These terms contradict each other.`,
  auction_exists: t`There is already an auction with this id.`,
  stale_epoch: t`Another server conducts this auction by now. Please try again.`,
  state_changed: t`The auction has changed meanwhile. Look at it again, then decide.`,
  market_not_found: t`There is no such market.`,
  book_not_found: t`There is no such book.`,
  account_not_found: t`You have no account in this market.`,
  asset_not_found: t`This market does not have that asset.`,
  order_not_found: t`That order is over already.`,
  exists_already: t`It is there already, with other terms.`,
  account_suspended: t`Your account is suspended.`,
  book_not_open: t`The book does not take such orders at the moment.`,
  price_invalid: t`That is not a price of this book.`,
  price_outside_band: t`That price is too far from the last ones.`,
  would_take: t`The order would have traded at once.`,
  not_filled: t`Nobody offers that at the moment.`,
  funds_insufficient: t`You have less than this needs.`,
  malformed_json: t`The house did not understand the request.`,
  malformed_msgpack: t`The house did not understand the request.`,
  wrong_encoding: t`The house did not understand the request.`,
  unknown_type: t`The house did not understand the request.`,
  not_subscribed: t`This auction is not being watched. Reload the page.`,
  frame_too_large: t`That is too much text.`,
  not_an_object: t`The house did not understand the request.`,
  too_deep: t`The house did not understand the request.`,
  field_invalid: t`Something in the form is not right.`,
  request_malformed: t`The house did not understand the request.`,
  token_missing: t`Please sign in first.`,
  token_invalid: t`You are no longer signed in. Please sign in again.`,
  role_missing: t`Your account may not do this.`,
  registration_closed: t`The house does not take new buyers at the moment. Ask it for a token.`,
  not_found: t`There is nothing here.`,
  cursor_unknown: t`The house has been restored since. Begin anew.`,
  history_removed: t`This auction ended long ago. The house has removed what happened in it.`,
  method_not_allowed: t`The house does not do that.`,
  request_timeout: t`The connection is very slow. Please try again.`,
  body_too_large: t`That is too much text.`,
  unsupported_media_type: t`The house did not understand the request.`,
  upgrade_required: t`The house did not understand the request.`,
  rate_limited: t`That was too fast. Please wait a moment.`,
  headers_too_large: t`The house did not understand the request.`,
  internal: t`Something went wrong in the house. Please try again.`,
  unavailable: t`The house cannot decide anything right now. Please try again in a moment.`,
  sale_not_found: t`There is no such sale.`,
  sale_exists: t`There is already a sale with this id.`,
  sale_not_over: t`Some lots of this sale are not over yet.`,
  not_admitted: t`This sale does not take your bids: it has to approve you first. Your paddle, on the same page, says what to do.`,
  bidder_blocked: t`The house takes no bids of you in its sales. Ask it why.`,
  related_account: t`Your account is related to who consigned this lot, so you cannot bid on it.`,
  deposit_short: t`The bidder has not paid so much.`,
  over_limit: t`With this bid you could owe more than your limit in this sale. Bid less, or ask the seller for a higher limit.`,
  not_a_lot: t`This auction is not a lot of a sale.`,
  no_last_bid: t`There is no last bid that could be taken back.`,
  sale_moved_on: t`The sale has gone on to another lot since, so this stands.`,
  outcome_unknown: t`We do not know yet whether this counted. It is asked again; it will count once at most.`,
  overloaded: t`The house is very busy. Please try again in a moment.`,
  draining: t`This server is about to restart. Please try again in a moment.`,
  version_unsupported: t`The house did not understand the request.`,
}

/** Whether bids of an auction move its price down. */
export function isFalling({ format }: { readonly format: string }): boolean {
  return factsOfFormat(format).direction === 'falling'
}

/** What a hidden limit and a better bid are called, by the way in which the price moves. */
export function wayInWords(auction: { readonly format: string }): {
  readonly limit: string
  readonly orBetter: string
  readonly change: string
} {
  return isFalling(auction)
    ? { limit: t`minimum`, orBetter: t`or less`, change: t`Lower` }
    : { limit: t`maximum`, orBetter: t`or more`, change: t`Raise` }
}

/** The sentence for a code; unknown ones (a newer house) say so. */
export function sentenceOf(code: string): string {
  return Object.hasOwn(sentences, code)
    ? sentences[code as keyof typeof sentences]
    : t`The house answered "${code}", which this page does not know. Reload it.`
}

/** Whether nobody learns of a bid until the close, and it has not come. */
export function isSecret(
  auction: Pick<AuctionView, 'format' | 'formatTerms'> & { readonly status: string },
): boolean {
  return areBidsSealed(auction) && auction.status !== 'sold' && auction.status !== 'passed'
}

/** Whether bidders may leave a maximum on a lot until it opens. */
export function isAwaited({ format, id, status }: Pick<AuctionView, 'format' | 'id' | 'status'>): boolean {
  return status === 'scheduled' && format === 'english' && lotOfId(id) !== undefined
}

/** Whether the house learns bids only when their bidders reveal them. */
export function isHidden({ formatTerms }: Pick<AuctionView, 'formatTerms'>): boolean {
  return formatTerms?.['revealForMs'] !== undefined
}

/** `1 bid`, `2 bids`, `no bids yet`, or that nobody knows. */
export function bidsInWords(
  auction: Pick<AuctionView, 'bidCount' | 'format' | 'formatTerms' | 'status'>,
): string {
  const { bidCount: count } = auction
  if (isSecret(auction)) return t`Bids are sealed`
  return count === 0 ? t`No bids yet` : plural(count, { one: t`1 bid`, other: t`${count} bids` })
}

/** Made once: that costs far more than using it, and a busy lot shows its dates at every bid. */
let momentFormat: Intl.DateTimeFormat | undefined

/** A date with its time, in the reader's own language and zone, which is named. */
export function momentInWords(atMs: number): string {
  momentFormat ??= new Intl.DateTimeFormat(locale, {
    year: 'numeric',
    month: 'short',
    day: 'numeric',
    hour: 'numeric',
    minute: '2-digit',
    timeZoneName: 'short',
  })
  // A line may break after the date, not within the time ("7:06 p. m. UTC").
  return momentFormat.format(atMs).replace(/\d+:\d\d.*/, (time) => time.replaceAll(' ', '\u00a0'))
}

/** A time of today to the second, in the reader's own language and zone. */
export function timeInWords(atMs: number): string {
  return new Date(atMs).toLocaleTimeString(locale, { timeStyle: 'medium' })
}

/** `bidder-7` → `Bidder 7`. */
export function aliasInWords(alias: string): string {
  const number = /^bidder-(\d+)$/.exec(alias)?.[1]
  return number === undefined ? alias : t`Bidder ${number}`
}

/** How many units are for sale; `undefined` where one thing is. */
export function unitsOf({ formatTerms }: Pick<AuctionView, 'formatTerms'>): number | undefined {
  const quantity = formatTerms?.['quantity']
  return typeof quantity === 'number' ? quantity : undefined
}
