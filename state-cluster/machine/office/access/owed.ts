/**
 * What a staff act changed in what buyers owe, for its audit event. It follows from the events that the act wrote, so it needs no
 * knowledge of the operation. Source: docs/internals/spec.md PERMIT9.
 */
import { count, flag, id, list, message, number, optional, record } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { BookEvent } from '../../core/domain.ts'
import { listBookKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { Book } from '../billing/book.ts'
import { bookId, ofBook, recordId } from '../billing/ids.ts'
import { invoicesOf, type Line } from '../billing/invoices/invoice.ts'
import { sumOf } from '../billing/invoices/shares.ts'
import { holderIn } from '../billing/view.ts'

type Step = readonly [payerId: SubjectId, amount: number]

/** A purchase whose charges are unknown is on no bill yet. */
const totalOf = (line: Line): number =>
  line.type === 'purchase_recorded' && line.hasUnknownCharges ? 0 : line.total

/** A line that is on an invoice leaves through its credit note instead. */
function measureRemoval(book: Book, lineId: string): Step | undefined {
  const { lines, placements } = invoicesOf(book)
  const line = lines.get(lineId)
  return line && [line.payerId, placements.has(lineId) ? 0 : -totalOf(line)]
}

function measureEvent(book: Book, event: BookEvent): Step | undefined {
  switch (event.type) {
    case 'purchase_recorded':
    case 'invoice_line_added':
      return [event.payerId, totalOf(event)]
    case 'purchase_voided':
      return measureRemoval(book, event.purchaseId)
    case 'invoice_line_removed':
      return measureRemoval(book, event.id)
    case 'invoice_issued':
      // A reissue charges again what its credit note took off. Any other invoice only gathers lines that count already.
      return [event.payerId, event.replaces === undefined ? 0 : event.total]
    case 'credit_note_issued':
      return [event.payerId, -event.total]
    case 'invoice_written_off':
      return [event.payerId, -event.amount]
    case 'payment_recorded':
      return [event.payerId, event.kind === 'payment' ? -event.amount : event.amount]
    case 'payment_undone':
      return [event.payerId, event.kind === 'payment' ? event.amount : -event.amount]
    default:
      return undefined
  }
}

/** The balances of the payer's invoices, and all that is not invoiced yet. */
function sumOwed(book: Book, payerId: SubjectId): number {
  const account = invoicesOf(book).byPayer.get(payerId)
  if (account === undefined) return 0
  return account.invoices.reduce((sum, { balance }) => sum + balance, sumOf(account.waiting(), 'total'))
}

/**
 * Without `since`, it only returns `position`. With the `position` from before an act, it lists the payers for whom `actor` has
 * written an event since then, or who have bought the lot `object`. So a lot that closes meanwhile is not put down to the act.
 */
export const owedChanges = readOfGroup({
  code: 215,
  args: record('changes of what is owed', {
    bookId,
    since: optional(count),
    actor: id<SubjectId>(),
    object: optional(recordId),
    /** The act may enter paper results. Their purchases name no actor. */
    withPaper: optional(flag),
    /** The act may close any lot. Those purchases name no actor either. */
    withHammers: optional(flag),
  }),
  answer: message('changes of what is owed', {
    position: count,
    changes: list(message('change', { paddle: optional(count), before: number, after: number })),
  }),
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run({ state }, { actor, bookId, object, since, withHammers, withPaper }) {
    const book = state.books.get(bookId)
    const position = book?.events.length ?? 0
    if (book === undefined || since === undefined) return { position, changes: [] }

    const moved = new Map<SubjectId, number>()
    const concerned = new Set<SubjectId>()
    for (const event of book.events.slice(since)) {
      const [payerId, amount = 0] = measureEvent(book, event) ?? []
      if (payerId === undefined) continue
      moved.set(payerId, (moved.get(payerId) ?? 0) + amount)
      const isSoldByAct =
        event.type === 'purchase_recorded' &&
        (event.auctionId === object ||
          (withPaper && event.via === 'paper') ||
          (withHammers && event.via === 'hammer'))
      if (isSoldByAct || ('by' in event && event.by === actor)) concerned.add(payerId)
    }

    const changes = [...concerned].flatMap((payerId) => {
      const after = sumOwed(book, payerId)
      const before = after - (moved.get(payerId) ?? 0)
      const { paddle } = holderIn(book, payerId)
      return before === after ? [] : [{ ...(paddle !== undefined && { paddle }), before, after }]
    })
    return { position, changes }
  },
})
