/**
 * HTTP calls for card payments.
 *
 * They throw a `ProblemError` with the code `cards_off` if the server has no Stripe key, `card_refused` if the request cannot be
 * carried out (the detail says why), and `stripe_unavailable` if Stripe did not respond. Repeating any of them is safe.
 */
import type {
  CardCheckBody,
  CardPageBody,
  ChargeOutcome,
  ChargesBody,
} from '../../../protocol/office/billing/cards.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { callRoute } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'

type Http = Pick<HouseHttp, 'send'>

/** The page of this site to which Stripe sends the browser back, such as `#/account`, whether or not the buyer finished. */
export interface ReturnAddress {
  readonly returnTo?: string
}

/** Returns Stripe's page for the invoice's balance. Without `returnTo`, the buyer comes back to the invoice's `payUrl`. */
export const openCardCheckout = (
  http: Http,
  invoiceId: string,
  back: ReturnAddress & { readonly wholeBill?: boolean; readonly amount?: number } = {},
): Promise<CardPageBody> => callRoute(http, 'POST /invoices/:id/card-checkout', { id: invoiceId, body: back })

/** Asks Stripe about the invoice's undecided payments now, and returns the invoice. */
export const checkCardPayment = (http: Http, invoiceId: string): Promise<InvoiceBody> =>
  callRoute(http, 'POST /invoices/:id/card-check', { id: invoiceId })

/** Returns Stripe's page on which the caller saves a card for a sale. The caller must have asked for a paddle. */
export const openCardSetup = (http: Http, saleId: string, back: ReturnAddress = {}): Promise<CardPageBody> =>
  callRoute(http, 'POST /sales/:id/card-setup', { id: saleId, body: back })

/** Asks Stripe now whether the caller has saved a card. Staff may name another bidder. */
export const checkSavedCard = (http: Http, saleId: string, bidderId?: string): Promise<CardCheckBody> =>
  callRoute(http, 'POST /sales/:id/card-check', {
    id: saleId,
    body: bidderId === undefined ? {} : { bidderId },
  })

/** Charges the balance to the payer's saved card. */
export const chargeInvoice = (
  http: Http,
  invoiceId: string,
): Promise<InvoiceBody & { readonly outcome: ChargeOutcome }> =>
  callRoute(http, 'POST /invoices/:id/charge', { id: invoiceId })

/** Charges every invoice of a sale that has a balance. The server finishes the pending ones by itself. */
export const chargeAllInvoices = (http: Http, saleId: string): Promise<ChargesBody> =>
  callRoute(http, 'POST /sales/:id/charges', { id: saleId })
