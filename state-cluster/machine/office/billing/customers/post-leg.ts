/**
 * post_leg and undo_leg. Both are safe to repeat.
 *
 * | command | replies | events |
 * |---|---|---|
 * | post_leg | done · sale_not_found · balance_changed | leg_decided, payment_recorded, payout_recorded |
 * | undo_leg | done · sale_not_found · limit_exceeded | leg_decided, payment_undone, payout_undone, payment_recorded |
 *
 * Source: docs/internals/spec.md CUSTOMER4 to CUSTOMER6.
 */

import { added, id, integer, mark, optional, text, word } from '../../../../../lib/wire/codec.ts'
import type { RequestId, SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import {
  invoiceTextLengthMax,
  paymentReferenceLengthMax,
} from '../../../../../protocol/office/billing/invoice-terms.ts'
import { declareCommand } from '../../../core/command.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { withBook } from '../book-commands.ts'
import { findAccount, payoutRecorded, payoutUndone } from '../consignors/accounts.ts'
import { canRepay, canUndoPayout } from '../consignors/statements.ts'
import { bookId, recordId } from '../ids.ts'
import { received, signed } from '../invoices/events.ts'
import { fundsOf } from '../invoices/funds.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { settleAccount } from '../invoices/settle.ts'
import { listPayable, splitPayment, writeTender } from '../invoices/tenders.ts'
import { canUndoPayments, takeBackPayments } from '../invoices/undo.ts'
import { findLeg, legDecided, ofLeg, type PostLeg, side } from './legs.ts'
import { isInAccounts } from './position.ts'

const done: Reply = { ok: true, type: 'done' }

/** The server has checked the permissions of `by`. */
const postLegCommand = declareCommand('post_leg', 720, {
  bookId,
  ...ofLeg,
  personId: id<SubjectId>(),
  side,
  /** `pay` lowers what the customer owes, and `draw` lowers what they are owed. */
  direction: word({ pay: 1, draw: 2 }),
  amount: integer(1),
  method: word({ cash: 1, cheque: 2, transfer: 3, card: 4, set_off: 5 }),
  reference: optional(text(paymentReferenceLengthMax)),
  received: optional(received),
  /** What the customer owed on this side when the transfer was planned. */
  balance: optional(signed),
  /** The payment in this book whose money the leg draws, or brings back. */
  origin: added(recordId),
  isSilent: added(mark),
}).as({
  mayRepeat: true,
  run(context, command) {
    return withBook(context, command, (book) => {
      if (!isInAccounts(context.state, book)) return refuse('sale_not_found')
      const post = command.side === 'invoices' ? postToInvoices : postToStatement
      if (findLeg(book, command) === undefined) post(context, book, command)
      return findLeg(book, command)?.decided.isPosted ? done : refuse('balance_changed')
    })
  },
})

function decide(
  context: ApplyContext,
  book: Book,
  { by, isSilent, leg, transferId }: PostLeg,
  records: number,
): void {
  book.write(context, legDecided, compact({ transferId, leg, by, isPosted: records > 0, records, isSilent }))
}

/** Takes credit from the overpaid invoices, oldest first. Empty if they have too little. */
function splitCredit(invoices: readonly Invoice[], amount: number): ReadonlyMap<Invoice, number> {
  const split = new Map<Invoice, number>()
  let rest = amount
  for (const invoice of invoices) {
    const part = Math.min(rest, -invoice.balance)
    if (part <= 0) continue
    split.set(invoice, part)
    rest -= part
  }
  return rest === 0 ? split : new Map()
}

/** Money that comes back from another sale goes to the invoice that it left. */
function splitReturned(book: Book, originId: string, amount: number): ReadonlyMap<Invoice, number> {
  const origin = fundsOf(book).origins.get(originId)
  const fund = [...(origin?.funds.values() ?? [])].findLast(({ returned }) => returned > 0)
  const invoice = invoicesOf(book).byId.get(fund?.invoiceId ?? '')
  const fits = invoice !== undefined && amount <= Math.min(origin?.away ?? 0, amountMax - invoice.paid)
  return new Map(fits ? [[invoice, amount]] : [])
}

function postToInvoices(context: ApplyContext, book: Book, command: PostLeg): void {
  const { amount, by, direction, method, origin, personId, received, reference, transferId } = command
  const invoices = listPayable(book, personId)
  const owed = invoices.reduce((sum, { balance }) => sum + balance, 0)
  const planned =
    direction === 'draw'
      ? splitCredit(invoices, amount)
      : origin === undefined
        ? splitPayment(book, invoices, amount, true)
        : splitReturned(book, origin, amount)
  const split = 'ok' in planned || (command.balance ?? owed) !== owed ? new Map<Invoice, number>() : planned
  decide(context, book, command, split.size)
  if (split.size === 0) return
  const kind = direction === 'pay' ? ('payment' as const) : ('refund' as const)
  writeTender(
    context,
    book,
    split,
    compact({ kind, method, reference, received, by, origin, request: transferId as RequestId }),
  )
  settleAccount(context, book, personId)
}

function postToStatement(context: ApplyContext, book: Book, command: PostLeg): void {
  const { amount, by, direction, method, personId: consignorId, received, reference = '' } = command
  const { books, limits } = context.state
  const account = findAccount(book, consignorId)
  const { balance, payouts } = account
  const isPossible =
    (direction === 'draw' ? amount <= balance : amount <= -balance && canRepay(account, amount)) &&
    (command.balance ?? -balance) === -balance &&
    payouts.length < limits.statementEntriesMax
  decide(context, book, command, Number(isPossible))
  if (!isPossible) return
  const kind = direction === 'draw' ? 'payout' : 'repayment'
  const id = books.newId(book, 'y')
  book.write(context, payoutRecorded, {
    id,
    consignorId,
    by,
    kind,
    amount,
    method,
    reference,
    ...(received && { received }),
  })
}

const undoLegCommand = declareCommand('undo_leg', 721, {
  bookId,
  ...ofLeg,
  cause: word({ mistake: 1, bounced: 2 }),
  reason: text(invoiceTextLengthMax),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { by, cause, leg, reason, transferId } = command
    return withBook(context, command, (book) => {
      // A server may still be sending the leg of a transfer that staff have abandoned.
      if (
        findLeg(book, command) === undefined &&
        isInAccounts(context.state, book) &&
        context.state.group.has('agreed_incidents')
      )
        book.write(context, legDecided, { transferId, leg, by, isPosted: false, records: 0 })
      const records = findLeg(book, command)?.records ?? []
      const [first] = records
      if (first?.type === 'payout_recorded') {
        const account = findAccount(book, first.consignorId)
        if (!account.payouts.some(({ id }) => id === first.id)) return done
        if (!canUndoPayout(account, first)) return refuse('limit_exceeded')
        book.write(context, payoutUndone, { ...first, by, reason })
      } else if (first !== undefined && !invoicesOf(book).byId.get(first.invoiceId)?.undone.has(first.id)) {
        if (!canUndoPayments(book, first.payerId)) return refuse('limit_exceeded')
        takeBackPayments(
          context,
          book,
          records.filter((one) => one.type === 'payment_recorded'),
          { by, cause, reason },
        )
        settleAccount(context, book, first.payerId)
      }
      return done
    })
  },
})

export const postLegCommands = [postLegCommand, undoLegCommand] as const
