/** The published methods of the HTTP client. A new operation needs none: `api/` has a call for each. */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { WatchListBody } from '../../../protocol/auctions/buyers.ts'
import type {
  AccountBody,
  BatchBody,
  BookWithLevels,
  CandlesBody,
  MarketsBody,
  OrderAnswer,
  OrdersBody,
} from '../../../protocol/exchange/exchange-answers.ts'
import type {
  AuctionsBody,
  BidsBody,
  BuyerRegisteredBody,
  EndpointBody,
  EndpointsBody,
  HouseBody,
  StreamBody,
  TokenIssuedBody,
  TokensRevokedBody,
} from '../../../protocol/http/http-answers.ts'
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import type { AuctionsQuery, HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type {
  BuyerProfileBody,
  DeadLetterSettledBody,
  DeadLettersBody,
  OidcStartedBody,
  PictureStoredBody,
  PushKeyBody,
  ServersBody,
  SignedInBody,
  SignInCodeBody,
  SignInMethodsBody,
} from '../../../protocol/http/page-answers.ts'
import type { AuctionId, RequestId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type {
  OfferBody,
  OffersBody,
  OrderRetriedBody,
  OrderSagaBody,
  OrderTotalsBody,
  ParkedOrdersBody,
  SaleOrderBody,
  SaleOrdersBody,
} from '../../../protocol/office/after-sale.ts'
import type { PeopleBody, PeopleImportedBody, PersonBody } from '../../../protocol/office/guests.ts'
import type { MailStatus, TestMailResult } from '../../../protocol/office/mail.ts'
import type {
  EmailSignedInBody,
  EmailSignInStartedBody,
  SignInLinkBody,
  StaffInvitedBody,
  StaffListBody,
} from '../../../protocol/office/sign-in.ts'
import type { BackupStatusBody } from '../../../protocol/operating/backup.ts'
import type { TableName } from '../../../protocol/operating/export-tables.ts'
import type {
  ExportBody,
  LogLinesBody,
  ReportRun,
  ReportRunsBody,
} from '../../../protocol/operating/reports.ts'
import type { CatalogueBody, StaffTermsBody } from '../../../protocol/sales/catalogue-answers.ts'
import type { LotBatchBody } from '../../../protocol/sales/lot-batch.ts'
import type {
  BlockBody,
  BlocksBody,
  DepositsBody,
  LotsBody,
  PaddleBody,
  PaddlesBody,
  PurchasesBody,
  SaleBody,
  SalesBody,
} from '../../../protocol/sales/sale-answers.ts'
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

  /** Erases the details that were kept to collect an unpaid purchase. For operators. */
  async finishErasure(buyerId: SubjectId): Promise<void> {
    await callRoute(this, 'DELETE /buyers/:id/retained-details', { id: buyerId })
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

  createSale(terms: HttpRequestOf<'createSale'>, key?: RequestId): Promise<SaleBody> {
    return callRoute(this, 'POST /sales', { body: terms, idempotencyKey: key })
  }

  sales(query: { readonly after?: string; readonly limit?: number } = {}): Promise<SalesBody> {
    return callRoute(this, 'GET /sales', { query })
  }

  sale(saleId: SaleId): Promise<SaleBody> {
    return callRoute(this, 'GET /sales/:id', { id: saleId })
  }

  /** Changes the given fields; `null` removes an optional one. */
  editSale(saleId: SaleId, changes: HttpRequestOf<'editSale'>): Promise<SaleBody> {
    return callRoute(this, 'PATCH /sales/:id', { id: saleId, body: changes })
  }

  /** Publishes a draft. Calling it again is harmless, and finishes an interrupted publication. */
  publishSale(saleId: SaleId, request: HttpRequestOf<'publishSale'> = {}): Promise<SaleBody> {
    return callRoute(this, 'POST /sales/:id/publish', { id: saleId, body: request })
  }

  /** Deletes a lot of a draft. */
  async deleteLot(saleId: SaleId, lot: string): Promise<void> {
    await callRoute(this, 'DELETE /sales/:id/lots/:lot', { id: saleId, lot })
  }

  /** A page of lots with their terms and private fields, for the sale's staff. */
  catalogue(
    saleId: SaleId,
    query: { readonly after?: string; readonly limit?: number } = {},
  ): Promise<CatalogueBody> {
    return callRoute(this, 'GET /sales/:id/catalogue', { id: saleId, query })
  }

  /** The terms and private fields of one lot or auction, for its staff. */
  auctionTerms(auctionId: AuctionId): Promise<StaffTermsBody> {
    return callRoute(this, 'GET /auctions/:id/terms', { id: auctionId })
  }

  /** Deletes a draft, or a sale whose lots are over. */
  async removeSale(saleId: SaleId): Promise<void> {
    await callRoute(this, 'DELETE /sales/:id', { id: saleId })
  }

  createLot(saleId: SaleId, lot: HttpRequestOf<'createLot'>, key?: RequestId): Promise<AuctionView> {
    return callRoute(this, 'POST /sales/:id/lots', { id: saleId, body: lot, idempotencyKey: key })
  }

  /** Adds or updates up to `lotsPerBatchMax` lots. The request must fit `bodyBytesMax`. */
  batchLots(saleId: SaleId, batch: HttpRequestOf<'batchLots'>): Promise<LotBatchBody> {
    return callRoute(this, 'POST /sales/:id/lots/batch', { id: saleId, body: batch })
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

  admitBidder(saleId: SaleId, decision: HttpRequestOf<'admitBidder'>): Promise<PaddleBody> {
    return callRoute(this, 'POST /sales/:id/paddles', { id: saleId, body: decision })
  }

  /**
   * A page of a sale's bidders, for its staff. `after` is a paddle number. `lot` selects the bidders on that
   * lot.
   */
  paddles(
    saleId: SaleId,
    query: { readonly lot?: string; readonly after?: number; readonly limit?: number } = {},
  ): Promise<PaddlesBody> {
    return callRoute(this, 'GET /sales/:id/paddles', { id: saleId, query })
  }

  /** People whom the caller may see. A page may be empty and still have a `next`. */
  people(query: Partial<HttpQueryOf<'people'>> = {}): Promise<PeopleBody> {
    return callRoute(this, 'GET /people', { query })
  }

  /** Adds a walk-in. The problem `likely_duplicate` lists similar people in `duplicates`. */
  addPerson(person: HttpRequestOf<'addPerson'>, key?: RequestId): Promise<PersonBody> {
    return callRoute(this, 'POST /people', { body: person, idempotencyKey: key })
  }

  /** Imports one batch of a guest list. `importGuests` in tables/import-guests.ts sends a whole list. */
  importPeople(batch: HttpRequestOf<'importPeople'>): Promise<PeopleImportedBody> {
    return callRoute(this, 'POST /people/import', { body: batch })
  }

  /** Records a change to a bidder's deposit. */
  recordDeposit(saleId: SaleId, deposit: HttpRequestOf<'recordDeposit'>): Promise<PaddleBody> {
    return callRoute(this, 'POST /sales/:id/deposits', { id: saleId, body: deposit })
  }

  /** A page of the deposits that bidders have paid and had refunded, for the sale's staff. */
  deposits(
    saleId: SaleId,
    query: { readonly after?: number; readonly limit?: number } = {},
  ): Promise<DepositsBody> {
    return callRoute(this, 'GET /sales/:id/deposits', { id: saleId, query })
  }

  /** Blocks a bidder from all sales and auctions, or lifts the block. */
  blockBidder(wanted: HttpRequestOf<'blockBidder'>): Promise<BlockBody> {
    return callRoute(this, 'POST /blocks', { body: wanted })
  }

  /** A page of blocked bidders, ordered by id. */
  blocked(query: { readonly after?: SubjectId; readonly limit?: number } = {}): Promise<BlocksBody> {
    return callRoute(this, 'GET /blocks', { query })
  }

  /**
   * A page of a sale's purchases and their costs. Staff see all, and bidders see their own. A page may be
   * short.
   */
  purchases(
    saleId: SaleId,
    query: { readonly paddle?: number; readonly after?: string; readonly limit?: number } = {},
  ): Promise<PurchasesBody> {
    return callRoute(this, 'GET /sales/:id/purchases', { id: saleId, query })
  }

  /**
   * Performs an auctioneer's action on a lot: `open`, `reopen`, `asking-bid`, `floor-bid`, `retract-bid` or
   * `announce`.
   */
  direct(auctionId: AuctionId, act: string, body: object, key?: RequestId): Promise<AuctionView> {
    return this.send('POST', fillPath(`/auctions/:id/${act}`, { id: auctionId }), body, key)
  }

  issueToken(wanted: HttpRequestOf<'issueToken'>): Promise<TokenIssuedBody> {
    return callRoute(this, 'POST /tokens', { body: wanted })
  }

  /** Issues a replacement for this client's token. Call it before the token expires. */
  renewToken(): Promise<TokenIssuedBody> {
    return callRoute(this, 'POST /tokens/renew')
  }

  revokeTokens(wanted: HttpRequestOf<'revokeTokens'>): Promise<TokensRevokedBody> {
    return callRoute(this, 'POST /tokens/revoke', { body: wanted })
  }

  signInMethods(): Promise<SignInMethodsBody> {
    return callRoute(this, 'GET /sign-in')
  }

  /** A one-time code for the token of this client, which must be an operator's. */
  createSignInCode(): Promise<SignInCodeBody> {
    return callRoute(this, 'POST /sign-in/codes')
  }

  redeemSignInCode(code: string): Promise<SignedInBody> {
    return callRoute(this, 'POST /sign-in/redeem', { body: { code } })
  }

  /** Mails a code if the address is known. The response does not say whether it is. */
  startEmailSignIn(email: string): Promise<EmailSignInStartedBody> {
    return callRoute(this, 'POST /sign-in/email/start', { body: { email }, reportsLimit: true })
  }

  finishEmailSignIn(email: string, code: string): Promise<EmailSignedInBody> {
    return callRoute(this, 'POST /sign-in/email/finish', { body: { email, code }, reportsLimit: true })
  }

  createBuyerSignInLink(buyerId: SubjectId): Promise<SignInLinkBody> {
    return callRoute(this, 'POST /buyers/:id/sign-in-link', { id: buyerId })
  }

  createOwnSignInLink(): Promise<SignInLinkBody> {
    return callRoute(this, 'POST /sign-in/links')
  }

  inviteStaff(member: HttpRequestOf<'inviteStaff'>): Promise<StaffInvitedBody> {
    return callRoute(this, 'POST /staff', { body: member })
  }

  staff(): Promise<StaffListBody> {
    return callRoute(this, 'GET /staff')
  }

  createStaffSignInLink(id: SubjectId): Promise<SignInLinkBody> {
    return callRoute(this, 'POST /staff/:id/sign-in-link', { id })
  }

  async removeStaff(id: SubjectId): Promise<void> {
    await callRoute(this, 'DELETE /staff/:id', { id })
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

  /** Queues an invitation by e-mail. Sellers may invite only their own guests. */
  inviteBuyer(buyerId: string, body: HttpRequestOf<'inviteBuyer'> = {}): Promise<{ readonly queued: true }> {
    return callRoute(this, 'POST /buyers/:id/invitation', { id: buyerId, body })
  }

  mailStatus(): Promise<MailStatus> {
    return callRoute(this, 'GET /mail')
  }

  sendTestMail(body: HttpRequestOf<'sendTestMail'>): Promise<TestMailResult> {
    return callRoute(this, 'POST /mail/test', { body })
  }

  deadLetters(): Promise<DeadLettersBody> {
    return callRoute(this, 'GET /dead-letters')
  }

  settleDeadLetter(id: string, action: 'retry' | 'drop'): Promise<DeadLetterSettledBody> {
    return callRoute(this, 'POST /dead-letters', { body: { id, action } })
  }

  servers(): Promise<ServersBody> {
    return callRoute(this, 'GET /house/servers')
  }

  house(): Promise<HouseBody> {
    return callRoute(this, 'GET /house')
  }

  configureHouse(wanted: HttpRequestOf<'configureHouse'>): Promise<HouseBody> {
    return callRoute(this, 'POST /house', { body: wanted })
  }

  showBackupStatus(): Promise<BackupStatusBody> {
    return callRoute(this, 'GET /house/backup')
  }

  endDrill(): Promise<BackupStatusBody> {
    return callRoute(this, 'POST /house/end-drill')
  }

  shiftClock(wanted: HttpRequestOf<'shiftClock'>): Promise<HouseBody> {
    return callRoute(this, 'POST /house/clock', { body: wanted })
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

  /**
   * Extends an auction. `terms.expect` names the current deadline, so that the same extension is not applied
   * twice. A number is short for `{ byMs }`.
   */
  extend(
    auctionId: AuctionId,
    terms: HttpRequestOf<'extendAuction'> | number,
    key?: RequestId,
  ): Promise<AuctionView> {
    const body = typeof terms === 'number' ? { byMs: terms } : terms
    return callRoute(this, 'POST /auctions/:id/extend', { id: auctionId, body, idempotencyKey: key })
  }

  markets(): Promise<MarketsBody> {
    return callRoute(this, 'GET /markets')
  }

  /** A book with its best `depth` levels. */
  book(bookId: string, depth: number): Promise<BookWithLevels> {
    return callRoute(this, 'GET /books/:id', { id: bookId, query: { depth } })
  }

  /** A page of a book's resting orders (see protocol/exchange/order-book.ts). */
  orders(
    bookId: string,
    query: { readonly after?: string; readonly limit?: number } = {},
  ): Promise<OrdersBody> {
    return callRoute(this, 'GET /books/:id/orders', { id: bookId, query })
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

  /** Sends an operator's command for a market, a book or an account. */
  async runMarket(path: string, body: object): Promise<void> {
    await this.send('POST', path, body)
  }

  /** The way of an order after a sale: to its buyer, its seller and operators. */
  saleOrder(id: string): Promise<SaleOrderBody> {
    return callRoute(this, 'GET /after-sale/orders/:id', { id })
  }

  /** The latest first: what the reader bought or, with itself as `seller`, sold; to operators those of everybody. */
  saleOrders(query: Partial<HttpQueryOf<'saleOrders'>> = {}): Promise<SaleOrdersBody> {
    return callRoute(this, 'GET /after-sale/orders', { query })
  }

  /** One page of the history of a period, as rows. */
  exportPage(table: TableName, query: Partial<HttpQueryOf<'export'>>): Promise<ExportBody> {
    return callRoute(this, 'GET /exports/:table', { table, query })
  }

  reportRuns(): Promise<ReportRunsBody> {
    return callRoute(this, 'GET /report-runs')
  }

  async noteReportRun(run: ReportRun): Promise<void> {
    await callRoute(this, 'POST /report-runs', { body: run })
  }

  logLines(query: Partial<HttpQueryOf<'logLines'>> = {}): Promise<LogLinesBody> {
    return callRoute(this, 'GET /log-lines', { query })
  }

  parkedOrders(limit?: number): Promise<ParkedOrdersBody> {
    return callRoute(this, 'GET /after-sale/parked', { query: { limit } })
  }

  orderSaga(id: string): Promise<OrderSagaBody> {
    return callRoute(this, 'GET /after-sale/orders/:id/saga', { id })
  }

  orderTotals(range: { readonly from?: number; readonly to?: number } = {}): Promise<OrderTotalsBody> {
    return callRoute(this, 'GET /after-sale/totals', { query: range })
  }

  /** The caller's second-chance offers. */
  offers(limit?: number): Promise<OffersBody> {
    return callRoute(this, 'GET /after-sale/offers', { query: { limit } })
  }

  /** Check `status` in the result: an offer that is no longer open does not change. */
  answerOffer(id: string, accept: boolean): Promise<OfferBody> {
    return callRoute(this, 'POST /after-sale/offers/:id/answer', { id, body: { accept } })
  }

  retryOrder(id: string): Promise<OrderRetriedBody> {
    return callRoute(this, 'POST /after-sale/orders/:id/retry', { id })
  }
}
