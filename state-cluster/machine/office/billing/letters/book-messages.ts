/** The read of the messages that a book has queued for one person. Source: docs/internals/spec.md LETTER1 to LETTER3, INVOICE17. */
import {
  added,
  count,
  id,
  list,
  message,
  optional,
  record,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { addCapped } from '../../../../../protocol/money.ts'
import type { BookEvent } from '../../../core/domain.ts'
import { listBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Book } from '../book.ts'
import { bookId, ofBook, recordId } from '../ids.ts'
import type { PaymentRecorded } from '../invoices/events.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { getsReceipt, isUnacceptedRefund, listReceiptHolders } from './send.ts'

const bookMessage = message('message of a book', {
  kind: word({ INVOICE: 1, RECEIPT: 2, REMINDER: 3, THANKS: 4, STATEMENT: 5 }),
  atMs: count,
  invoiceId: optional(recordId),
  /** For the receipt of a payment: all of its parts together. */
  amount: optional(count),
  /** For a letter: the place of its cause in the book, as in its outbox entry. */
  seq: added(count),
})
type BookMessage = ValueOf<typeof bookMessage>

function listReceipts(book: Book, payment: PaymentRecorded, personId: SubjectId): BookMessage[] {
  if (!listReceiptHolders(book, payment).includes(personId)) return []
  if (!getsReceipt(book, payment) || isUnacceptedRefund(book, payment)) return []

  const { atMs, invoiceId } = payment
  if (payment.kind === 'refund' || payment.undoes) return [{ kind: 'RECEIPT', atMs, invoiceId }]
  const parts = invoicesOf(book).tenders.get(payment.id) ?? [payment]
  const amount = parts.reduce((sum, part) => addCapped(sum, part.amount), 0)
  return [{ kind: 'RECEIPT', atMs, invoiceId, amount }]
}

function listMessages(book: Book, event: BookEvent, personId: SubjectId): BookMessage[] {
  const { atMs } = event
  if (event.type === 'payment_recorded') return listReceipts(book, event, personId)
  if (event.type === 'letters_queued' && event.kind !== 'donors' && event.recipients.includes(personId))
    return [{ kind: event.kind === 'reminder' ? 'REMINDER' : 'THANKS', atMs }]
  if (event.type !== 'document_sent') return []

  if (event.consignorId === personId) return [{ kind: 'STATEMENT', atMs }]
  return event.invoiceIds
    .filter((invoiceId) => invoicesOf(book).byId.get(invoiceId)?.issued.payerId === personId)
    .map((invoiceId) => ({ kind: 'INVOICE', atMs, invoiceId }))
}

/** Oldest first. An invoice is listed once, although each correction sends it again. */
export const bookMessages = readOfGroup({
  code: 643,
  args: record('messages of a book', { bookId, personId: id<SubjectId>() }),
  answer: list(bookMessage),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, args) {
    const book = state.books.get(args.bookId)
    const found = book?.events.flatMap((event, seq) =>
      listMessages(book, event, args.personId).map((one) =>
        event.type === 'document_sent' ? one : { ...one, seq },
      ),
    )
    return found ?? []
  },
})
