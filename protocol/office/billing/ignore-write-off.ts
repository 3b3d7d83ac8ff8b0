import type { InvoiceBody } from './invoices.ts'
import { toPayerView } from './position-terms.ts'

/** An invoice as its payer reads it, on a page, in mail and in a PDF: as if nothing were written off. */
export function ignoreWriteOff({ writeOff: _, writtenOff = 0, ...invoice }: InvoiceBody): InvoiceBody {
  const { balance, paid, position, refunded, status } = invoice
  const unpaidStatus = paid > refunded ? 'part_paid' : 'open'
  return {
    ...invoice,
    balance: balance + writtenOff,
    position: toPayerView(position),
    status: status === 'written_off' ? unpaidStatus : status,
  }
}
