/** The entry point `martillo/client/billing`: two calls for invoices. `martillo/client/api` has these and every other. */

export type { InvoiceStatus, PaymentMethod } from '../../../protocol/office/billing/invoice-terms.ts'
export type * from '../../../protocol/office/billing/invoices.ts'
export { type BookAddress, type InvoiceFilter, listInvoices, recordPayment } from './invoices.ts'
