/**
 * The HTTP client. `api/` has a call for each operation, so add no method here.
 *
 * These methods exist because a released guide shows them, or because bidders' pages use them and carry no table of routes.
 */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { WatchListBody } from '../../../protocol/auctions/buyers.ts'
import type {
  AccountBody,
  BatchBody,
  BookWithLevels,
  CandlesBody,
  MarketsBody,
  OrderAnswer,
} from '../../../protocol/exchange/exchange-answers.ts'
import type {
  AuctionsBody,
  BidsBody,
  BuyerRegisteredBody,
  EndpointBody,
  EndpointsBody,
  StreamBody,
  TokenIssuedBody,
} from '../../../protocol/http/http-answers.ts'
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import type { AuctionsQuery, HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type {
  BuyerProfileBody,
  OidcStartedBody,
  PictureStoredBody,
  PushKeyBody,
  SignedInBody,
  SignInMethodsBody,
} from '../../../protocol/http/page-answers.ts'
import type { AuctionId, RequestId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type { SaleOrderBody, SaleOrdersBody } from '../../../protocol/office/after-sale.ts'
import type { EmailSignInStartedBody } from '../../../protocol/office/sign-in.ts'
import type { LotsBody, PaddleBody, SaleBody, SalesBody } from '../../../protocol/sales/sale-answers.ts'
import type { ServerFrameOf, StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import { callRoute, fillPath } from '../api/call.ts'
import { copyRequest } from '../exchange/copy-request.ts'
import { type OrderOptions, PostQueues } from '../exchange/post-queues.ts'
import type { OrderRequest } from '../session-types.ts'
import { answerOf, type HouseHttpOptions, HttpRequester, timeoutMsDefault } from './http-requester.ts'

/** The actions that an auction's manager can take. Each is the last segment of a route. */
export type AuctionAction = 'close' | 'cancel' | 'pause' | 'resume'

/** The state that the auction must be in for a request to apply. */
export type ExpectedState = NonNullable<HttpRequestOf<'manageAuction'>['expect']>

/** The response to POST /bids: a `bid_accepted` frame without `replyTo`. */
export type BidPlacedBody = Omit<ServerFrameOf<'bid_accepted'>, 'replyTo'>

export interface OwnBidsQuery {
  /** Lists ended lots, latest first. `saleId` and `from` (epoch ms) narrow that list. */
  readonly status?: 'ended' | 'won'
  readonly saleId?: SaleId
  readonly from?: number
  readonly after?: string
  readonly limit?: number
}

/** Selects the events for one page of a stream. */
export interface StreamQuery {
  /** The `next` or a `cursor` from an earlier page. Default: the start of the stream. */
  readonly after?: string
  /** Only events at or after this time (epoch ms). */
  readonly from?: number
  /** Only events before this time (epoch ms). */
  readonly to?: number
  /** For an account: starts this many events before its end in each group. */
  readonly last?: number
  readonly limit?: number
  /** Only events of this sale and its lots. */
  readonly saleId?: string
  /** Only events of this type. */
  readonly type?: StreamEventBody['type']
}

const orderTypes = new Map([
  ['/orders', 'place_order'],
  ['/orders/replace', 'replace_order'],
  ['/orders/cancel', 'cancel_order'],
  ['/orders/cancel-all', 'cancel_orders'],
  ['/orders/batch', 'batch_orders'],
])

export class HouseHttp extends HttpRequester {
  readonly #orders: PostQueues

  constructor(options: HouseHttpOptions) {
    super(options)
    this.#orders = new PostQueues({
      clock: options.clock,
      newId: options.newId,
      timeoutMs: options.timeoutMs ?? timeoutMsDefault,
      post: (...request) => super.send('POST', ...request),
      readNumbers: async (market) => {
        const received = await this.exchange('GET', fillPath('/accounts/:market?limit=1', { market }))
        return answerOf<AccountBody>(received).numbers
      },
    })
  }

  /** The requests of one trading session take effect in the order of the calls. Those that wait leave together. */
  override async send<Answer>(...given: Parameters<HttpRequester['send']>): Promise<Answer> {
    const [method, path, body = {}, key, options = {}] = given
    const type = method === 'POST' && orderTypes.get(path)
    if (!type) return await super.send(...given)

    const request = { ...copyRequest(body as object), type } as OrderRequest
    return (await this.#orders.add({ path, request, key, options })) as Answer
  }

  registerBuyer(buyer: HttpRequestOf<'registerBuyer'>, key?: RequestId): Promise<BuyerRegisteredBody> {
    return callRoute(this, 'POST /buyers', { body: buyer, idempotencyKey: key })
  }

  /** Changes the given fields. An empty text clears a contact detail. */
  changeBuyer(buyerId: SubjectId, changes: HttpRequestOf<'changeBuyer'>): Promise<BuyerProfileBody> {
    return callRoute(this, 'PATCH /buyers/:id', { id: buyerId, body: changes })
  }

  watchList(buyerId: SubjectId): Promise<WatchListBody> {
    return callRoute(this, 'GET /buyers/:id/watching', { id: buyerId })
  }

  /** Adds an auction to a buyer's watch list, or removes it. */
  async setWatching(buyerId: SubjectId, auctionId: AuctionId, isWatching: boolean): Promise<void> {
    await callRoute(this, `${isWatching ? 'PUT' : 'DELETE'} /buyers/:id/watching/:auctionId`, {
      id: buyerId,
      auctionId,
    })
  }

  /** Removes a buyer. It also succeeds for an unknown id, but not for an address or a name that matches nobody. */
  async removeBuyer(buyerId: SubjectId): Promise<void> {
    await callRoute(this, 'DELETE /buyers/:id', { id: buyerId })
  }

  /** Lists a buyer's additional webhook endpoints. */
  endpoints(buyerId: SubjectId): Promise<EndpointsBody> {
    return callRoute(this, 'GET /buyers/:id/endpoints', { id: buyerId })
  }

  /**
   * Creates or updates a webhook endpoint under an id that the caller chooses. The first response includes
   * its secret.
   */
  setEndpoint(buyerId: SubjectId, id: string, terms: HttpRequestOf<'setEndpoint'>): Promise<EndpointBody> {
    return callRoute(this, 'POST /buyers/:id/endpoints/:endpoint', { id: buyerId, endpoint: id, body: terms })
  }

  /** Gives an endpoint a new secret. For a while, webhooks are also signed with the previous secret. */
  rotateEndpoint(
    buyerId: SubjectId,
    id: string,
    terms: HttpRequestOf<'rotateEndpoint'> = {},
  ): Promise<EndpointBody> {
    return callRoute(this, 'POST /buyers/:id/endpoints/:endpoint/rotate', {
      id: buyerId,
      endpoint: id,
      body: terms,
    })
  }

  async removeEndpoint(buyerId: SubjectId, id: string): Promise<void> {
    await callRoute(this, 'DELETE /buyers/:id/endpoints/:endpoint', { id: buyerId, endpoint: id })
  }

  createAuction(terms: HttpRequestOf<'createAuction'>, key?: RequestId): Promise<AuctionView> {
    return callRoute(this, 'POST /auctions', { body: terms, idempotencyKey: key })
  }

  placeBid(bid: HttpRequestOf<'placeBid'>, key?: RequestId): Promise<BidPlacedBody> {
    return callRoute(this, 'POST /bids', { body: bid, idempotencyKey: key })
  }

  sales(query: { readonly after?: string; readonly limit?: number } = {}): Promise<SalesBody> {
    return callRoute(this, 'GET /sales', { query })
  }

  sale(saleId: SaleId): Promise<SaleBody> {
    return callRoute(this, 'GET /sales/:id', { id: saleId })
  }

  /** A page of lots in catalogue order. `after` is a lot number. */
  lots(saleId: SaleId, query: { readonly after?: string; readonly limit?: number } = {}): Promise<LotsBody> {
    return callRoute(this, 'GET /sales/:id/lots', { id: saleId, query })
  }

  /** Requests a paddle, or returns the bidder's existing one. */
  enterSale(saleId: SaleId): Promise<PaddleBody> {
    return callRoute(this, 'POST /sales/:id/paddle', { id: saleId })
  }

  /** The caller's own paddle. Fails with `not_admitted` if the caller has none. */
  paddle(saleId: SaleId): Promise<PaddleBody> {
    return callRoute(this, 'GET /sales/:id/paddle', { id: saleId })
  }

  issueToken(wanted: HttpRequestOf<'issueToken'>): Promise<TokenIssuedBody> {
    return callRoute(this, 'POST /tokens', { body: wanted })
  }

  /** Issues a replacement for this client's token. Call it before the token expires. */
  renewToken(): Promise<TokenIssuedBody> {
    return callRoute(this, 'POST /tokens/renew')
  }

  signInMethods(): Promise<SignInMethodsBody> {
    return callRoute(this, 'GET /sign-in')
  }

  redeemSignInCode(code: string): Promise<SignedInBody> {
    return callRoute(this, 'POST /sign-in/redeem', { body: { code } })
  }

  /** Mails a code if the address is known. The response does not say whether it is. */
  startEmailSignIn(email: string): Promise<EmailSignInStartedBody> {
    return callRoute(this, 'POST /sign-in/email/start', { body: { email }, reportsLimit: true })
  }

  startOidc(): Promise<OidcStartedBody> {
    return callRoute(this, 'POST /sign-in/oidc/start')
  }

  finishOidc(response: HttpRequestOf<'finishOidc'>): Promise<SignedInBody> {
    return callRoute(this, 'POST /sign-in/oidc/finish', { body: response })
  }

  buyer(buyerId: SubjectId): Promise<BuyerProfileBody> {
    return callRoute(this, 'GET /buyers/:id', { id: buyerId })
  }

  /** Uploads a JPEG, PNG or WebP file. The response is an entry for `item.images`. */
  uploadPicture(body: Uint8Array<ArrayBuffer>, type: string): Promise<PictureStoredBody> {
    return this.call('POST', '/pictures', { body, type })
  }

  pushKey(): Promise<PushKeyBody> {
    return callRoute(this, 'GET /push')
  }

  auctions(query: AuctionsQuery = {}): Promise<AuctionsBody> {
    return callRoute(this, 'GET /auctions', { query })
  }

  /** The unfinished auctions in which the caller has bid, or the ended ones. Each includes the caller's standing as `you`. */
  ownBids(query: OwnBidsQuery = {}): Promise<AuctionsBody> {
    return callRoute(this, 'GET /bids', { query })
  }

  auction(auctionId: AuctionId): Promise<AuctionView> {
    return callRoute(this, 'GET /auctions/:id', { id: auctionId })
  }

  /** A page of an auction's public bid history. `after` is an event's `seq`. */
  bids(
    auctionId: AuctionId,
    query: { readonly after?: number; readonly limit?: number } = {},
  ): Promise<BidsBody> {
    return callRoute(this, 'GET /auctions/:id/bids', { id: auctionId, query })
  }

  /** A page of the named stream, such as `account` or `auction/ID`. */
  stream(name: string, query: StreamQuery = {}): Promise<StreamBody> {
    return this.get(fillPath('/streams/:rest', { rest: name }), query)
  }

  /**
   * Closes, cancels, pauses or resumes an auction. Fails with `state_changed` if its state does not match
   * `terms.expect`.
   */
  manage(
    auctionId: AuctionId,
    action: AuctionAction,
    terms: HttpRequestOf<'endAuction'> = {},
    key?: RequestId,
  ): Promise<AuctionView> {
    return callRoute(this, `POST /auctions/:id/${action}`, {
      id: auctionId,
      body: terms,
      idempotencyKey: key,
    })
  }

  /** Edits an auction or a lot. Omitted fields are unchanged, and null removes an optional field. */
  editAuction(
    auctionId: AuctionId,
    changes: HttpRequestOf<'editAuction'>,
    key?: RequestId,
  ): Promise<AuctionView> {
    return callRoute(this, 'PATCH /auctions/:id', { id: auctionId, body: changes, idempotencyKey: key })
  }

  markets(): Promise<MarketsBody> {
    return callRoute(this, 'GET /markets')
  }

  /** A book with its best `depth` levels. */
  book(bookId: string, depth: number): Promise<BookWithLevels> {
    return callRoute(this, 'GET /books/:id', { id: bookId, query: { depth } })
  }

  /** One-minute trade summaries for the most recent minutes. */
  candles(bookId: string, limit: number): Promise<CandlesBody> {
    return callRoute(this, 'GET /books/:id/candles', { id: bookId, query: { limit } })
  }

  /** The account of this client in a market. */
  account(
    marketId: string,
    query: { readonly after?: number; readonly limit?: number } = {},
  ): Promise<AccountBody> {
    return callRoute(this, 'GET /accounts/:market', { market: marketId, query })
  }

  /** Places, replaces or cancels orders. The request's `number` ensures that it takes effect only once. */
  order(
    path: '/orders' | '/orders/replace' | '/orders/cancel' | '/orders/cancel-all',
    body: object,
    options?: OrderOptions,
  ): Promise<OrderAnswer> {
    return this.send('POST', path, body, undefined, options)
  }

  /** Sends a batch of orders, replacements and cancellations. Either all are accepted or none is. */
  batch(body: object): Promise<BatchBody> {
    return this.send('POST', '/orders/batch', body)
  }

  /** The way of an order after a sale: to its buyer, its seller and operators. */
  saleOrder(id: string): Promise<SaleOrderBody> {
    return callRoute(this, 'GET /after-sale/orders/:id', { id })
  }

  /** The latest first: what the reader bought or, with itself as `seller`, sold; to operators those of everybody. */
  saleOrders(query: Partial<HttpQueryOf<'saleOrders'>> = {}): Promise<SaleOrdersBody> {
    return callRoute(this, 'GET /after-sale/orders', { query })
  }
}
