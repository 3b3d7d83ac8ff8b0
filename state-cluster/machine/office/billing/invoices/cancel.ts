/**
 * Takes lines off their invoices for a correction, with one credit note for each invoice.
 *
 * Source: docs/internals/spec.md INVOICE6, INVOICE19.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import type { Invoice } from './invoice.ts'
import { measureCancellation } from './reductions.ts'
import { settleAccount, writeCreditNote } from './settle.ts'
import { sumGross } from './shares.ts'

interface Why {
  readonly by?: SubjectId | undefined
  readonly reason: string
}

type Pending = Map<Invoice, Why & { readonly positions: number[] }>

/** Has a book only while `asOneCorrection` runs. */
const pendingByBook = new WeakMap<Book, Pending>()

/** Runs `correct`, and then writes the credit notes for all the lines that it cancelled. `correct` must issue no invoice. */
export function asOneCorrection<Result>(context: ApplyContext, book: Book, correct: () => Result): Result {
  if (!book.isTraced || pendingByBook.has(book)) return correct()
  const pending: Pending = new Map()
  pendingByBook.set(book, pending)
  try {
    const result = correct()
    for (const [invoice, note] of pending)
      writeCreditNote(context, book, invoice, {
        ...note,
        positions: note.positions.sort((one, other) => one - other),
      })
    for (const { issued } of pending.keys()) settleAccount(context, book, issued.payerId)
    return result
  } finally {
    pendingByBook.delete(book)
  }
}

/** Credits from before the feature `corrections` belong to no line. carry.ts finds them in the credit note of a single lot. */
function hasUnassignedCredit(invoice: Invoice): boolean {
  const live = [...invoice.lines.keys()].filter((position) => !invoice.cancelled.has(position))
  return (
    sumGross(measureCancellation(invoice, live)) !== invoice.total - invoice.credited ||
    live.some((position) => sumGross(invoice.leftOf(position)) < 0)
  )
}

export function cancelPosition(
  context: ApplyContext,
  book: Book,
  invoice: Invoice,
  position: number,
  why: Why,
): void {
  const pending = pendingByBook.get(book)
  const note = pending?.get(invoice)
  if (note !== undefined) note.positions.push(position)
  else if (pending !== undefined && !hasUnassignedCredit(invoice))
    pending.set(invoice, { ...why, positions: [position] })
  else {
    writeCreditNote(context, book, invoice, { ...why, positions: [position] })
    settleAccount(context, book, invoice.issued.payerId)
  }
}
