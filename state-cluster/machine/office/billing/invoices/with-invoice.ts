/** Finds the invoice that a command names, and its lines. */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import { invoiceRecordsMax } from '../../../../../protocol/office/billing/invoice-terms.ts'
import type { ApplyContext, Rejected, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { withStaffBook } from '../book-commands.ts'
import { type Invoice, invoicesOf } from './invoice.ts'

interface OnInvoice {
  readonly bookId: string
  readonly invoiceId: string
  readonly operator: boolean
  readonly subject: SubjectId
}

export function withInvoice(
  context: ApplyContext,
  command: OnInvoice,
  use: (book: Book, invoice: Invoice) => Reply,
): Reply {
  return withStaffBook(context, command, (book) => {
    const invoice = invoicesOf(book).byId.get(command.invoiceId)
    if (invoice === undefined) return refuse('invoice_not_found')
    context.searched(invoice.acts.length + invoice.lines.length)
    return use(book, invoice)
  })
}

/** The positions of these lines, each once and in order. `undefined` if one is not on the invoice. */
export function findPositions(book: Book, invoice: Invoice, ids: readonly string[]): number[] | undefined {
  const { placements } = invoicesOf(book)
  const positions = new Set<number>()
  for (const id of ids) {
    const placed = placements.get(id)
    if (placed?.invoice !== invoice) return undefined
    positions.add(placed.position)
  }
  return [...positions].sort((one, other) => one - other)
}

export const refuseFull = ({ acts }: Invoice): Rejected | undefined =>
  acts.length >= invoiceRecordsMax ? refuse('limit_exceeded') : undefined
