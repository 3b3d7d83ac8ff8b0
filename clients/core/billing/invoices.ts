/** Lists the invoices of a sale or of a standalone auction, and records a payment. */

import type { RequestId } from '../../../protocol/ids.ts'
import type { InvoiceStatus } from '../../../protocol/office/billing/invoice-terms.ts'
import type {
  InvoiceBody,
  InvoicesBody,
  PaymentRecordedBody,
  PaymentRequest,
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

/** Throws a `ProblemError` with the code `balance_changed`, `over_balance` or `reference_used`. */
export function recordPayment(
  http: Http,
  invoiceId: string,
  request: PaymentRequest,
  key?: RequestId,
): Promise<PaymentRecordedBody> {
  return callRoute(http, 'POST /invoices/:id/payments', { id: invoiceId, body: request, idempotencyKey: key })
}
