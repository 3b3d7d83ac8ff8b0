/**
 * HTTP calls for invoices, payments and checkout.
 *
 * Functions that change something take an optional idempotency key. Pass the same key when the user repeats an
 * action whose outcome is unknown, so that it counts once.
 */

import type { RequestId } from '../../../protocol/ids.ts'
import type { InvoiceStatus } from '../../../protocol/office/billing/invoice-terms.ts'
import type {
  AccountPaidBody,
  AccountPaymentRequest,
  CheckoutBody,
  CollectionRequest,
  CreditNoteIssuedBody,
  CreditNoteRequest,
  ExtraLineBody,
  InvoiceBody,
  InvoiceLineRequest,
  InvoicesBody,
  InvoicesIssuedBody,
  IssueInvoicesRequest,
  MovePaymentRequest,
  PaymentRecordedBody,
  PaymentRequest,
  RefundRequest,
  ReissueRequest,
  TillBody,
  UndoPaymentRequest,
} from '../../../protocol/office/billing/invoices.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

type Http = Pick<HouseHttp, 'get' | 'send'>

/** A sale's id, or a standalone auction. */
export type BookAddress = string | { readonly auctionId: string }

export interface InvoiceFilter {
  readonly bidderId?: string
  readonly status?: InvoiceStatus
  readonly after?: string
  readonly limit?: number
}

const locateBook = (book: BookAddress): readonly [collection: 'sales' | 'auctions', id: string] =>
  typeof book === 'string' ? ['sales', book] : ['auctions', book.auctionId]

/** Issues an invoice to each buyer who has purchases or lines without one. A repeat issues nothing. */
export function issueInvoices(
  http: Http,
  book: BookAddress,
  request: IssueInvoicesRequest = {},
  key?: RequestId,
): Promise<InvoicesIssuedBody> {
  const [collection, id] = locateBook(book)
  return callRoute(http, `POST /${collection}/:id/invoices`, { id, body: request, idempotencyKey: key })
}

export function listInvoices(
  http: Http,
  book: BookAddress,
  filter: InvoiceFilter = {},
): Promise<InvoicesBody> {
  const [collection, id] = locateBook(book)
  return callRoute(http, `GET /${collection}/:id/invoices`, { id, query: filter })
}

/** Like `listInvoices`, but follows every page. */
export async function listAllInvoices(
  http: Http,
  book: BookAddress,
  filter: Pick<InvoiceFilter, 'bidderId' | 'status'> = {},
): Promise<InvoiceBody[]> {
  const all: InvoiceBody[] = []
  let after: string | undefined
  do {
    const page = await listInvoices(http, book, { ...filter, ...(after !== undefined && { after }) })
    all.push(...page.invoices)
    after = page.next
  } while (after !== undefined)
  return all
}

/** One buyer's invoices from all sales and auctions. */
export function listBuyerInvoices(
  http: Http,
  buyerId: string,
  page: Pick<InvoiceFilter, 'after'> & { readonly recent?: number } = {},
): Promise<InvoicesBody> {
  return callRoute(http, 'GET /buyers/:id/invoices', { id: buyerId, query: page })
}

export function getInvoice(http: Http, id: string): Promise<InvoiceBody> {
  return callRoute(http, 'GET /invoices/:id', { id })
}

/** Finds buyers by paddle number, name or e-mail address. An empty search lists those who still have to pay. */
export function searchCheckout(http: Http, saleId: string, q: string): Promise<CheckoutBody> {
  return callRoute(http, 'GET /sales/:id/checkout', { id: saleId, query: { q } })
}

/** Returns the checkout entry of one buyer, as a list of at most one. */
export function getCheckout(http: Http, saleId: string, bidderId: string): Promise<CheckoutBody> {
  return callRoute(http, 'GET /sales/:id/checkout', { id: saleId, query: { bidderId } })
}

/** Adds a line to the buyer's next invoice. */
export function addInvoiceLine(
  http: Http,
  saleId: string,
  request: InvoiceLineRequest,
  key?: RequestId,
): Promise<ExtraLineBody> {
  return callRoute(http, 'POST /sales/:id/invoice-lines', { id: saleId, body: request, idempotencyKey: key })
}

/** Removes a line that is not on an invoice yet. */
export function removeInvoiceLine(http: Http, saleId: string, lineId: string): Promise<void> {
  return callRoute(http, 'DELETE /sales/:id/invoice-lines/:lineId', { id: saleId, lineId })
}

/** Throws a `ProblemError` with the code `balance_changed`, `over_balance` or `reference_used`. */
export function recordPayment(
  http: Http,
  invoiceId: string,
  request: PaymentRequest,
  key?: RequestId,
): Promise<PaymentRecordedBody> {
  return callRoute(http, 'POST /invoices/:id/payments', { id: invoiceId, body: request, idempotencyKey: key })
}

/** Records one payment over a buyer's open invoices, oldest first. */
export function payAccount(
  http: Http,
  saleId: string,
  request: AccountPaymentRequest,
  key?: RequestId,
): Promise<AccountPaidBody> {
  return callRoute(http, 'POST /sales/:id/payments', { id: saleId, body: request, idempotencyKey: key })
}

/** Takes back a payment or a refund, on every invoice that it covers. */
export function undoPayment(
  http: Http,
  invoiceId: string,
  paymentId: string,
  request: UndoPaymentRequest,
  key?: RequestId,
): Promise<InvoiceBody> {
  return callRoute(http, 'POST /invoices/:id/payments/:paymentId/undo', {
    id: invoiceId,
    paymentId,
    body: request,
    idempotencyKey: key,
  })
}

/** Returns the invoice that the payment has left. */
export function movePayment(
  http: Http,
  invoiceId: string,
  paymentId: string,
  request: MovePaymentRequest,
  key?: RequestId,
): Promise<InvoiceBody> {
  return callRoute(http, 'POST /invoices/:id/payments/:paymentId/move', {
    id: invoiceId,
    paymentId,
    body: request,
    idempotencyKey: key,
  })
}

/** Returns the new invoice. */
export function reissueInvoice(
  http: Http,
  invoiceId: string,
  request: ReissueRequest,
  key?: RequestId,
): Promise<InvoiceBody> {
  return callRoute(http, 'POST /invoices/:id/reissue', { id: invoiceId, body: request, idempotencyKey: key })
}

/** Records money that was given back, up to what was paid. */
export function recordRefund(
  http: Http,
  invoiceId: string,
  request: RefundRequest,
  key?: RequestId,
): Promise<PaymentRecordedBody> {
  return callRoute(http, 'POST /invoices/:id/refunds', { id: invoiceId, body: request, idempotencyKey: key })
}

export function issueCreditNote(
  http: Http,
  invoiceId: string,
  request: CreditNoteRequest,
  key?: RequestId,
): Promise<CreditNoteIssuedBody> {
  return callRoute(http, 'POST /invoices/:id/credit-notes', {
    id: invoiceId,
    body: request,
    idempotencyKey: key,
  })
}

/** Marks lots as handed over. */
export function recordCollection(
  http: Http,
  invoiceId: string,
  request: CollectionRequest = {},
  key?: RequestId,
): Promise<InvoiceBody> {
  return callRoute(http, 'POST /invoices/:id/collection', {
    id: invoiceId,
    body: request,
    idempotencyKey: key,
  })
}

/** The takings of one day (YYYY-MM-DD; default: today) by cashier and method. */
export function getTill(http: Http, saleId: string, day?: string): Promise<TillBody> {
  return callRoute(http, 'GET /sales/:id/till', { id: saleId, query: day === undefined ? {} : { day } })
}
