/** What the handlers that change an invoice share: the first fields of their commands, and their responses. */
import { invoiceRecordsMax } from '../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import type { Rejected, Reply } from '../../../state-cluster/index.ts'
import { problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import type { Call, Resources } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { onBook } from './find-book.ts'
import { findInvoice } from './invoice-reader.ts'

export const recordsFull = `the invoice has ${invoiceRecordsMax} payments, credit notes and collections`

export const onInvoice = (call: Call, { book, invoice }: Resources['invoice']) => ({
  ...onBook(call, book),
  invoiceId: invoice.id,
})

type Details = { readonly [Code in Rejected['code']]?: string }

export const refusalAnswer = (reply: Rejected, details: Details): HttpAnswer =>
  reply.code === 'sale_not_found'
    ? problemAnswer('invoice_not_found')
    : rejectionAnswer(reply, { details: { limit_exceeded: recordsFull, ...details } })

/** The id of the record that an accepted command created. */
export function readRecordId(reply: Reply): string {
  if (reply.ok && reply.type === 'invoice_record') return reply.id
  throw new Error('the command created no record')
}

/** Reads an invoice that the caller has just changed: as it is now, or as it was just after the record `upTo`. */
export async function readChanged(call: Call, invoiceId: string, upTo?: string): Promise<InvoiceBody> {
  const found = await findInvoice(call, invoiceId, upTo)
  if (found === undefined) throw new Error(`invoice ${invoiceId} is missing after a change`)
  return found.invoice
}
