/**
 * begin_refund and record_return: refunds and disputes of provider payments.
 *
 * Both reply return_decided. Events: return_recorded, and payment_recorded if the payment is on an invoice.
 * Source: docs/internals/spec.md CARD6.
 */

import { added, count, optional, text, word } from '../../../../../lib/wire/codec.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { declareCommand } from '../../../core/command.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import type { Book } from '../book.ts'
import { withAnyBook } from '../book-commands.ts'
import { bookId, recordId } from '../ids.ts'
import { signed } from '../invoices/events.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { recallCredit, settleAccount, writePayment } from '../invoices/settle.ts'
import { person, positive, type ReturnDecided, reason, reference } from './commands.ts'
import { spareOf } from './cover.ts'
import { type ReturnRecorded, returnCodes, returnRecorded } from './events.ts'
import { applyPrepayments } from './pay.ts'
import { cardsOf, hasLeft, type Payment, type Return } from './records.ts'
import { viewReturn } from './views.ts'
import { measureRefundable, splitReturn } from './whereabouts.ts'

const decided = (outcome: ReturnDecided['outcome'], record?: Return): Reply => ({
  ok: true,
  type: 'return_decided',
  outcome,
  ...(record && { record: viewReturn(record) }),
})

function findPayment(book: Book, name: string): Payment | undefined {
  const { byReference, payments } = cardsOf(book)
  return payments.get(name) ?? byReference.get(name)?.[0]
}

const invoiceOfPayment = (book: Book, { invoiceId }: Payment): Invoice | undefined =>
  invoicesOf(book).byId.get(invoiceId ?? '')

/** `payment` is the id of a provider payment, the id of its record on an invoice, or the provider's reference. */
const beginRefundCommand = declareCommand('begin_refund', 307, {
  bookId,
  payment: reference,
  /** Default: what no purchase needs. */
  amount: optional(positive),
  /** The balance that the cashier saw. */
  balance: optional(signed),
  request: text(512),
  reason,
  by: optional(person),
  /** The invoice that the cashier has open. Default: the one that the payment was made for. */
  invoiceId: added(recordId),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { balance, by, reason, request } = command
    return withAnyBook(context, command, (book) => {
      const payment = findPayment(book, command.payment)
      if (payment === undefined) return decided('not_found')
      const known = payment.returns.find(({ last }) => last.request === request)
      if (known !== undefined) return decided('repeated', known)
      const named = invoicesOf(book).byId.get(command.invoiceId ?? '')
      const invoice = named ?? invoiceOfPayment(book, payment)
      if (balance !== undefined && balance !== invoice?.balance) return decided('balance_changed')
      const amount = command.amount ?? spareOf(book, payment)
      if (amount === 0) return decided('nothing')
      // Before `traced_money`, only a reissued invoice takes back the money that it has passed on.
      const held = book.isTraced
        ? measureRefundable(book, payment)
        : invoice && invoice.held + (invoice.replacedBy?.held ?? 0)
      if (amount > Math.min(payment.net, held ?? amount)) return decided('too_much')
      const refund = compact({ amount, status: 'requested', request, reason, by })
      return decided('recorded', writeReturn(context, book, payment, undefined, refund, named))
    })
  },
})

/** Reports arrive in any order, so a status never goes back to an earlier one. */
const order = { requested: 0, pending: 1, succeeded: 2, failed: 3, open: 1, lost: 2, won: 3 } as const
const kindOf = (status: ReturnRecorded['status']): ReturnRecorded['kind'] =>
  status === 'open' || status === 'won' || status === 'lost' ? 'dispute' : 'refund'

const recordReturnCommand = declareCommand('record_return', 308, {
  bookId,
  payment: reference,
  refundId: optional(recordId),
  reference: optional(reference),
  amount: positive,
  status: word(returnCodes),
  reason,
  dueAtMs: optional(count),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { amount, dueAtMs, reason, reference, refundId, status } = command
    return withAnyBook(context, command, (book) => {
      const payment = findPayment(book, command.payment)
      if (payment === undefined) return decided('not_found')
      const ofKind = payment.returns.filter(({ last }) => last.kind === kindOf(status))
      // A request that was given up, and that the provider carried out after all, is a further refund.
      const isRequest = ({ last }: Return): boolean =>
        last.id === refundId &&
        (reference === undefined ||
          (last.reference === undefined && (last.status !== 'failed' || status === 'failed')))
      const known =
        ofKind.find(({ last }) => reference !== undefined && last.reference === reference) ??
        ofKind.find(isRequest)
      if (known === undefined && reference === undefined) return decided('not_found')
      // A dispute that has ended in an unknown way stays open, with a reason that says so.
      const hasNewReason =
        context.state.group.has('outside_checks') &&
        status === 'open' &&
        known?.last.status === 'open' &&
        reason !== undefined &&
        reason !== known.last.reason
      if (known !== undefined && order[status] <= order[known.last.status] && !hasNewReason)
        return decided('repeated', known)
      const isOutside =
        book.hasPositions &&
        known === undefined &&
        kindOf(status) === 'refund' &&
        payment.recorded.provider === 'stripe'
      const change = compact({
        amount: known?.last.amount ?? amount,
        status,
        reference,
        reason,
        dueAtMs,
        isOutside: isOutside ? true : undefined,
      })
      return decided('recorded', writeReturn(context, book, payment, known, change))
    })
  },
})

type Change = Pick<ReturnRecorded, 'amount' | 'status'> &
  Partial<ReturnRecorded> & {
    /** The payment never happened, so the payer's card may still be charged for the debt. */
    readonly isUndo?: true
  }

/** The money comes off `preferred` before other invoices that hold it. */
export function writeReturn(
  context: ApplyContext,
  book: Book,
  payment: Payment,
  known: Return | undefined,
  { isUndo, ...change }: Change,
  preferred?: Invoice,
): Return {
  const { amount, status } = change
  const { currency, id: paymentId, livemode, method, payerId, provider, purchaseId } = payment.recorded
  const moved = (hasLeft(status) ? amount : 0) - (known && hasLeft(known.last.status) ? amount : 0)
  const first = known?.last ?? {
    ...compact({ payerId, provider, currency, method, paymentId, purchaseId, livemode }),
    ...(!isUndo && amount > spareOf(book, payment) && { wasOwed: true as const }),
    id: context.state.books.newId(book, 'r'),
    kind: kindOf(status),
  }
  const fields = { ...first, ...compact({ invoiceId: payment.invoiceId }), ...change, moved }
  const { by, id: source, reason } = book.append(context, returnRecorded, fields)
  const returned = cardsOf(book).returns.get(source) as Return
  const invoice = invoiceOfPayment(book, payment)
  if (invoice === undefined) applyPrepayments(context, book, payerId)
  else if (book.isTraced) {
    if (moved !== 0) putReturnOnInvoices(context, book, returned, invoice, preferred)
  } else if (moved !== 0 && amount <= amountMax - largestSumRaisedBy(invoice, moved)) {
    if (moved > 0) recallCredit(context, book, invoice, amount - invoice.held)
    const undoes = moved < 0 && returned.isOnInvoice ? true : undefined
    const kind = moved > 0 ? 'refund' : 'payment'
    // Buyers see the reason for a refund on their invoice, but not the provider's words.
    const shown = by !== undefined && moved > 0 ? reason : undefined
    writePayment(context, book, invoice, compact({ kind, amount, method, source, undoes, by, reason: shown }))
    settleAccount(context, book, invoice.issued.payerId)
    cardsOf(book)
  }
  return returned
}

/** Takes a refund or a lost dispute off the invoices that hold the payment's money, or gives a failed one back to them. */
function putReturnOnInvoices(
  context: ApplyContext,
  book: Book,
  returned: Return,
  first: Invoice,
  preferred?: Invoice,
): void {
  const { amount: whole, by, id: source, method, moved } = returned.last
  const { byId, payments } = invoicesOf(book)
  const undoes = moved < 0 && returned.isOnInvoice ? true : undefined
  const listTaken = () =>
    payments
      .filter((one) => one.source === source && one.kind === 'refund')
      .map(({ amount, invoiceId }) => [byId.get(invoiceId) as Invoice, amount] as const)
  const split =
    moved > 0
      ? [...splitReturn(book, returned, first, preferred)]
      : undoes
        ? listTaken()
        : [[first, whole] as const]
  const kind = moved > 0 ? 'refund' : 'payment'
  // Buyers see the reason for a refund on their invoice, but not the provider's words.
  const reason = by !== undefined && moved > 0 ? returned.last.reason : undefined
  let partOf: string | undefined
  for (const [invoice, amount] of split) {
    if (amount > amountMax - largestSumRaisedBy(invoice, moved)) continue
    const { id } = writePayment(
      context,
      book,
      invoice,
      compact({ kind, amount, method, source, undoes, by, reason, partOf }),
    )
    partOf ??= id
  }
  for (const [{ issued }] of split) settleAccount(context, book, issued.payerId)
  cardsOf(book)
}

/** A refund raises the refunded sum and the balance, and a failed refund raises the money held. All must stay exact. */
function largestSumRaisedBy({ balance, held, refunded }: Invoice, moved: number): number {
  return moved > 0 ? Math.max(refunded, balance) : held
}

export const giveBackCommands = [beginRefundCommand, recordReturnCommand] as const
