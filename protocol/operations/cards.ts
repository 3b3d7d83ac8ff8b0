/** Operations for card payments through Stripe. Source: docs/reference/billing.md. */
import { cardCheckBody, cardPageBody, chargesBody, webhookReceivedBody } from '../office/billing/cards.ts'
import { invoiceBody, invoiceChargedBody } from '../office/billing/invoices.ts'
import { byDispatcher, ofOwner, plain } from './effects.ts'
import type { Operation } from './operation.ts'

const staff = ['seller', 'operator'] as const
const anyone = ['bidder', ...staff] as const
const ofStripe = ['cards_off', 'card_refused', 'stripe_unavailable'] as const
const posted = { method: 'POST', status: 200 } as const
const onInvoice = { ...posted, refusals: [...ofStripe, 'invoice_not_found'] } as const
const inSale = {
  ...posted,
  refusals: [...ofStripe, 'sale_not_found', 'not_the_seller', 'not_admitted'],
} as const

export const cardOperations = {
  openCardCheckout: {
    ...onInvoice,
    path: '/invoices/:id/card-checkout',
    summary: "Returns Stripe's page on which the balance of an invoice can be paid",
    allow: anyone,
    resource: 'invoice',
    permission: 'payments.record',
    allowsOwn: true,
    link: 'path.id',
    audit: 'none',
    body: 'openCardCheckout',
    answer: cardPageBody,
  },
  checkCardPayment: {
    ...onInvoice,
    path: '/invoices/:id/card-check',
    summary: 'Asks Stripe about the undecided payments of an invoice, and returns the invoice',
    allow: anyone,
    resource: 'invoice',
    permission: 'payments.record',
    allowsOwn: true,
    link: 'path.id',
    audit: 'none',
    answer: invoiceBody,
  },
  chargeInvoice: {
    ...onInvoice,
    path: '/invoices/:id/charge',
    summary: "Charges the balance of an invoice to the payer's saved card",
    allow: staff,
    resource: 'invoice',
    permission: 'cards.charge',
    audit: byDispatcher('Requested a card charge', { ...ofOwner, amounts: 'invoice' }),
    answer: invoiceChargedBody,
  },
  chargeInvoices: {
    ...inSale,
    path: '/sales/:id/charges',
    summary: "Charges every invoice that has a balance to its payer's saved card",
    allow: staff,
    resource: 'book',
    permission: 'cards.charge',
    audit: byDispatcher('Requested charges to all saved cards', { ...plain, amounts: 'sale-charged' }),
    answer: chargesBody,
  },
  openCardSetup: {
    ...inSale,
    path: '/sales/:id/card-setup',
    summary: "Returns Stripe's page on which the caller saves a card for a sale",
    allow: anyone,
    resource: 'book',
    permission: 'token',
    link: 'path.id',
    audit: 'none',
    body: 'openCardPage',
    answer: cardPageBody,
  },
  checkSavedCard: {
    ...inSale,
    path: '/sales/:id/card-check',
    summary: 'Asks Stripe whether a bidder has saved a card for a sale',
    allow: anyone,
    resource: 'book',
    permission: 'paddles.read',
    allowsOwn: true,
    link: 'path.id',
    audit: 'none',
    body: 'checkSavedCard',
    personFields: ['bidderId'],
    answer: cardCheckBody,
  },
  showPayPage: {
    method: 'GET',
    path: '/pay/:token',
    summary: "A page with the balance of an invoice or of a winner's bill, and a button to pay by card",
    resource: 'none',
    permission: 'public',
    link: 'none',
    audit: 'none',
    status: 200,
    mediaTypes: ['text/html'],
  },
  payByLink: {
    method: 'POST',
    path: '/pay/:token',
    summary:
      "Redirects to Stripe's page, or back to the pay page if there is none. A winner's bill is invoiced first",
    resource: 'none',
    permission: 'public',
    link: 'none',
    audit: 'none',
    status: 303,
    headers: ['Location'],
  },
  receiveStripeEvent: {
    ...posted,
    path: '/stripe/webhook',
    summary: 'Receives an event that Stripe has signed',
    resource: 'none',
    permission: 'public',
    link: 'none',
    audit: 'none',
    upload: ['application/json'],
    answer: webhookReceivedBody,
    refusals: [...ofStripe, 'not_found', 'field_invalid', 'body_too_large', 'request_timeout'],
  },
} as const satisfies Readonly<Record<string, Operation>>
