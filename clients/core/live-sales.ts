/**
 * The entry point `martillo/client/live`: calls for running a silent or live sale. `http.direct` opens a lot,
 * sets the asking bid, retracts a bid and reopens a lot.
 *
 * A refused call throws a `ProblemError`. Each function names the codes that a page should turn into a question.
 */
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { HttpRequestOf } from '../../protocol/http/http-bodies.ts'
import type { DeskBody, WrittenBidsBody } from '../../protocol/sales/live-sales.ts'
import type { PaddleBody } from '../../protocol/sales/sale-answers.ts'
import { callRoute } from './api/call.ts'
import type { HouseHttp } from './http/http.ts'

export { type BidderName, readBidderName } from '../../protocol/auctions/bidder-names.ts'
export type { DeskBody, WrittenBid, WrittenBidsBody } from '../../protocol/sales/live-sales.ts'
export { type HistoryLine, listHistory } from './lots/bid-history.ts'

type Http = Pick<HouseHttp, 'get' | 'send'>

/** Asks for a paddle and accepts the conditions of sale. `state_changed`: the conditions have changed since they were read. */
export const acceptConditions = (
  http: Http,
  saleId: string,
  conditionsVersion: number,
): Promise<PaddleBody> =>
  callRoute(http, 'POST /sales/:id/paddle', { id: saleId, body: { conditionsVersion } })

/** The lot with its reserve, the source and name of the current bid, and its written bids. For the sale's staff. */
export const readDesk = (http: Http, auctionId: string): Promise<DeskBody> =>
  callRoute(http, 'GET /auctions/:id/desk', { id: auctionId })

/** A bid from the room or the telephone. In a live sale it needs no paddle. */
export const placeFloorBid = (
  http: Http,
  auctionId: string,
  bid: HttpRequestOf<'placeFloorBid'>,
): Promise<AuctionView> => callRoute(http, 'POST /auctions/:id/floor-bid', { id: auctionId, body: bid })

/**
 * Sells the lot to the leading bid. The lot stays open after `paddle_needed`, `reserve_not_met`, `no_bid`, `over_limit`,
 * `not_admitted` (no approved paddle has that number) and `state_changed` (another paddle leads).
 */
export const hammerLot = (
  http: Http,
  auctionId: string,
  hammer: HttpRequestOf<'hammerLot'> = {},
): Promise<AuctionView> => callRoute(http, 'POST /auctions/:id/hammer', { id: auctionId, body: hammer })

/** Ends a live lot unsold. `bid_binding`: a paddle leads and has met the reserve. */
export const passLot = (
  http: Http,
  auctionId: string,
  terms: HttpRequestOf<'passLot'> = {},
): Promise<AuctionView> => callRoute(http, 'POST /auctions/:id/pass', { id: auctionId, body: terms })

/** Enters or replaces a paddle's written or telephone bid. `would_lower`: repeat with `mayLower`. */
export const enterWrittenBid = (
  http: Http,
  auctionId: string,
  bid: HttpRequestOf<'enterWrittenBid'>,
): Promise<DeskBody> => callRoute(http, 'POST /auctions/:id/written-bid', { id: auctionId, body: bid })

export const withdrawWrittenBid = (http: Http, auctionId: string, paddle: number): Promise<DeskBody> =>
  callRoute(http, 'POST /auctions/:id/withdraw-written-bid', { id: auctionId, body: { paddle } })

/** A page of the bids that clerks have entered. Continue with `after: next` until there is no `next`. */
export const listWrittenBids = (
  http: Http,
  saleId: string,
  query: { readonly after?: string; readonly limit?: number } = {},
): Promise<WrittenBidsBody> => callRoute(http, 'GET /sales/:id/written-bids', { id: saleId, query })

/**
 * Records who bought a lot on paper, whether or not the lot has opened or closed here. `reserve_not_met`: repeat with
 * `belowReserve`. `bid_too_low`: somebody has bid or paid at least as much here, so repeat with `overrides`.
 */
export const enterPaperResult = (
  http: Http,
  auctionId: string,
  result: HttpRequestOf<'enterPaperResult'>,
): Promise<AuctionView> => callRoute(http, 'POST /auctions/:id/paper-result', { id: auctionId, body: result })

/** Bids from the book on an open lot. `paddle_needed`: repeat with `holdsBid`. */
export const executeWrittenBid = (
  http: Http,
  auctionId: string,
  bid: HttpRequestOf<'executeWrittenBid'>,
): Promise<AuctionView> =>
  callRoute(http, 'POST /auctions/:id/execute-written-bid', { id: auctionId, body: bid })

/** Removes every bid since the lot opened, for good. */
export const restartLot = (
  http: Http,
  auctionId: string,
  terms: HttpRequestOf<'directLot'> = {},
): Promise<AuctionView> => callRoute(http, 'POST /auctions/:id/restart', { id: auctionId, body: terms })

/** Removes one person's bids for good. `no_bid`: they have none. `auction_closed`: reopen the lot first. */
export const removeBids = (
  http: Http,
  auctionId: string,
  removal: HttpRequestOf<'removeBids'>,
): Promise<AuctionView> => callRoute(http, 'POST /auctions/:id/remove-bids', { id: auctionId, body: removal })

/** Like `removeBids`, for every lot of the sale that has not ended. `not_admitted`: the person has no paddle. */
export const removeSaleBids = (
  http: Http,
  saleId: string,
  removal: HttpRequestOf<'removeSaleBids'>,
): Promise<{ readonly accepted: true }> =>
  callRoute(http, 'POST /sales/:id/remove-bids', { id: saleId, body: removal })
