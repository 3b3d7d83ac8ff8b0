/**
 * record_payment (with the feature `corrections`) and pay_account: money that a cashier takes or gives back.
 *
 * A tender is one cheque, transfer or sum of cash. It has a payment on each invoice that it covers.
 * Replies: invoice_record · sale_not_found · invoice_not_found · reference_used · balance_changed · over_balance ·
 * limit_exceeded. Events: payment_recorded, collection_recorded.
 * Source: docs/internals/spec.md INVOICE4, INVOICE5, INVOICE11.
 */

import { added, flag, id, optional, text } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { paymentReferenceLengthMax } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, Rejected, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { declareBookCommand, withStaffBook } from '../book-commands.ts'
import { cardsOf } from '../cards/records.ts'
import { measureWaiting } from '../cards/waiting.ts'
import { isFromStripe } from '../cards/whereabouts.ts'
import { refuseField } from '../resale/purchase-checks.ts'
import { resolveParty } from '../shared-bills.ts'
import { listCollectable, writeCollection } from './collect.ts'
import { positive, type RecordPayment, tenderOptions } from './commands.ts'
import { type PaymentRecorded, paymentMethod, signed } from './events.ts'
import { fundsOf } from './funds.ts'
import { type Invoice, invoicesOf } from './invoice.ts'
import { findInvoicePosition } from './position.ts'
import { type NewPayment, settleAccount, writePayment } from './settle.ts'
import { refuseFull } from './with-invoice.ts'

type Request = Omit<RecordPayment, 'type' | 'invoiceId'>
type Split = ReadonlyMap<Invoice, number>

/** The invoices on which a buyer pays the auction house, oldest first. */
export const listPayable = (book: Book, payerId: SubjectId): Invoice[] =>
  invoicesOf(book)
    .byPayer.get(payerId)
    ?.invoices.filter(({ issued }) => issued.payeeId === undefined) ?? []

export const sumTender = (parts: readonly PaymentRecorded[]): number =>
  parts.reduce((sum, { amount }) => sum + amount, 0)

/**
 * Fills the invoices in order: what is asked for, then what waits for staff, and then what was written off.
 * With `keepsCredit`, the last one that gets money also takes the excess.
 */
export function splitPayment(
  book: Book,
  invoices: readonly Invoice[],
  amount: number,
  keepsCredit = false,
): Split | Rejected {
  const split = new Map<Invoice, number>()
  let rest = amount
  const positions = invoices.map((invoice) => [invoice, findInvoicePosition(book, invoice)] as const)
  for (const debt of ['toAsk', 'waiting', 'writtenOff'] as const)
    for (const [invoice, position] of positions) {
      const part = Math.min(rest, position[debt])
      if (part <= 0) continue
      split.set(invoice, (split.get(invoice) ?? 0) + part)
      rest -= part
    }
  const last = [...split.keys()].at(-1) ?? invoices.at(-1)
  if (last === undefined) return refuse('invoice_not_found')
  if (rest > 0 && !keepsCredit) return refuse('over_balance')
  split.set(last, (split.get(last) ?? 0) + rest)
  const isFull = [...split].some(([invoice, part]) => part > amountMax - invoice.paid || refuseFull(invoice))
  return isFull ? refuse('limit_exceeded') : split
}

/** Returns the id of the first payment, which is the tender's. */
export function writeTender(
  context: ApplyContext,
  book: Book,
  split: Split,
  payment: Omit<NewPayment, 'amount'>,
): string {
  let partOf = ''
  for (const [invoice, amount] of split) {
    const { id } = writePayment(context, book, invoice, { ...payment, amount, ...(partOf && { partOf }) })
    partOf ||= id
  }
  return partOf
}

/** A sender who names the present balance has seen the earlier payment, and so means another. */
function findRepeat(
  book: Book,
  invoices: readonly Invoice[],
  request: Request,
  balance: number,
): string | undefined {
  const { again, amount, kind, method, received, reference, requestId, subject } = request
  const mayRepeat = reference !== undefined && !again && request.balance !== balance
  const { tenders } = invoicesOf(book)
  for (const { acts, undone } of invoices)
    for (const act of acts) {
      if (act.type !== 'payment_recorded' || act.kind !== kind || act.method !== method) continue
      if (act.reference !== reference || sumTender(tenders.get(act.partOf ?? act.id) ?? [act]) !== amount)
        continue
      const isRetry = act.by === subject && act.request === requestId
      const isSameDay = received === undefined || act.received?.day === received.day
      if (isRetry || (mayRepeat && isSameDay && !undone.has(act.id))) return act.id
    }
  return undefined
}

/** Whether the money counts already, as a provider's payment or as this payer's deposit. */
function isCounted(book: Book, payerId: SubjectId, { again, reference }: Request): boolean {
  if (reference === undefined || again) return false
  const reported =
    cardsOf(book)
      .byReference.get(reference)
      ?.filter(({ isUndone }) => !isUndone) ?? []
  return (
    reported.some(({ recorded }) => recorded.provider !== 'staff' || recorded.payerId === payerId) ||
    book.sale?.depositOf(reference)?.paddle.bidderId === payerId
  )
}

/** A card refund of Stripe's money must go through Stripe, so it cannot merely be recorded. */
function refuseRefund(book: Book, invoice: Invoice, request: Request): Rejected | undefined {
  const { amount, method, origin, overpays } = request
  const funds = fundsOf(book)
  const named = origin === undefined ? invoice : funds.origins.get(origin)?.funds.get(invoice.id)
  if (named === undefined) return refuseField('paymentId')
  if (!overpays && amount > Math.min(invoice.held, named.held)) return refuse('over_balance')
  if (overpays && amount > amountMax - invoice.total - invoice.refunded) return refuse('limit_exceeded')
  const parts = book.isTraced && method === 'card' ? funds.pick({ ...request, invoiceId: invoice.id }) : []
  return parts.some(([one]) => isFromStripe(book, one)) ? refuseField('provider') : undefined
}

/** The invoices are those of one payer. A refund has exactly one. */
export function takeTender(
  context: ApplyContext,
  book: Book,
  invoices: readonly Invoice[],
  request: Request,
): Reply {
  const {
    amount,
    keepsCredit,
    kind,
    method,
    origin,
    paidBy,
    reason,
    received,
    reference,
    requestId,
    subject: by,
  } = request
  const [first] = invoices
  if (first === undefined) return refuse('invoice_not_found')
  const { payerId } = first.issued
  const balance = invoices.reduce((sum, one) => sum + one.balance, 0)
  // The checkout list leaves out what waits for staff, so a cashier may have seen either amount.
  const asked = invoices.reduce((sum, one) => sum - measureWaiting(book, one), balance)
  const current = asked > 0 && request.balance === asked ? asked : balance

  const known = findRepeat(book, invoices, request, current)
  if (known !== undefined) return { ok: true, type: 'invoice_record', id: known, isRepeat: true }
  if (isCounted(book, payerId, request)) return refuse('reference_used')
  if ((request.balance ?? current) !== current) return refuse('balance_changed')

  const split =
    kind === 'payment'
      ? splitPayment(book, invoices, amount, keepsCredit)
      : (refuseRefund(book, first, request) ?? refuseFull(first) ?? new Map([[first, amount]]))
  if ('ok' in split) return split
  const id = writeTender(
    context,
    book,
    split,
    compact({ kind, method, reference, reason, received, by, origin, paidBy, request: requestId }),
  )
  if (keepsCredit || (book.isTraced && kind === 'refund')) settleAccount(context, book, payerId)
  return { ok: true, type: 'invoice_record', id }
}

export const payAccountCommand = declareBookCommand(
  'pay_account',
  262,
  {
    payerId: id<SubjectId>(),
    amount: positive,
    method: paymentMethod,
    reference: optional(text(paymentReferenceLengthMax)),
    /** The sum of the balances that the cashier saw. */
    balance: optional(signed),
    /** Marks the lots as collected if nothing is left to pay. */
    collects: flag,
  },
  {
    ...tenderOptions,
    /** The partner who pays this shared bill. */
    paidBy: added(id<SubjectId>()),
  },
).as({
  run(context, command) {
    return withStaffBook(context, command, (book) => {
      const invoices = listPayable(book, command.payerId)
      for (const { acts, lines } of invoices) context.searched(acts.length + lines.length)
      const { paidBy, ...tender } = command
      const partner = paidBy !== undefined &&
        resolveParty(book, command.payerId).hasPartner(paidBy) && { paidBy }
      const reply = takeTender(context, book, invoices, { ...tender, kind: 'payment', ...partner })
      if (
        reply.ok &&
        !('isRepeat' in reply) &&
        command.collects &&
        invoices.every(({ balance, writtenOff }) => balance + writtenOff <= 0)
      )
        for (const invoice of invoices)
          writeCollection(context, book, invoice, listCollectable(book, invoice), true, command.subject)
      return reply
    })
  },
})
