/**
 * Commands on a consignor's statement. Each also replies sale_not_found, or state_changed for an unknown consignor.
 *
 * | command | replies | events |
 * |---|---|---|
 * | add_expense | done · terms_invalid · limit_exceeded | expense_added |
 * | remove_expense | done | expense_removed, unless it is gone |
 * | record_payout | payout · terms_invalid · reference_used · over_balance · limit_exceeded | payout_recorded, unless it is a repeat |
 * | undo_payout | done · state_changed (it is gone) · terms_invalid (it is part of a transfer) · limit_exceeded | payout_undone |
 * | write_off_statement | done · balance_changed · state_changed (nothing is owed, or nothing is written off) | statement_written_off |
 * | settle_statement | done · terms_invalid | statement_numbered, once; statement_settled, unless the statement is the recorded one |
 *
 * Source: docs/internals/spec.md CONSIGN4 to CONSIGN6.
 */

import { added, count, flag, id, mark, number, optional, text } from '../../../../../lib/wire/codec.ts'
import { isNonce } from '../../../../../protocol/auctions/commitments.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { commitToStatement } from '../../../../../protocol/ledger/statement.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { isTaxRate } from '../../../../../protocol/sales/charges.ts'
import { declareCommand } from '../../../core/command.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { countShownTax } from '../../../engine/auctions/sales/charge-classes.ts'
import type { Book } from '../book.ts'
import { declareBookCommand, withBook, withStaffBook } from '../book-commands.ts'
import { findLegOfRecord } from '../customers/legs.ts'
import { bookId, recordId } from '../ids.ts'
import { received, signed } from '../invoices/events.ts'
import { numbersStatements, takeNumber } from '../invoices/series.ts'
import { measureExpenseCapacity, taxExpense } from '../tax/expense-tax.ts'
import {
  buildCommitted,
  type ConsignorAccount,
  consignorId,
  expenseAdded,
  expenseFields,
  expenseRemoved,
  findAccount,
  listAccounts,
  payoutFields,
  payoutRecorded,
  payoutUndone,
  statementNumbered,
  statementSettled,
  statementWrittenOff,
} from './accounts.ts'

const done = { ok: true, type: 'done' } as const

function inAccount(
  { state }: ApplyContext,
  { consignorId }: { readonly consignorId: SubjectId },
  use: (book: Book, account: ConsignorAccount) => Reply,
): (book: Book) => Reply {
  return (book) =>
    state.consignors.get(consignorId) === undefined
      ? refuse('state_changed')
      : use(book, findAccount(book, consignorId))
}

const addExpenseCommand = declareBookCommand(
  'add_expense',
  290,
  { consignorId, ...expenseFields },
  { taxBasisPoints: added(number) },
).as({
  run(context, command) {
    const { amount, consignorId, description, subject: by, taxBasisPoints } = command
    const { books, limits } = context.state
    return withStaffBook(
      context,
      command,
      inAccount(context, command, (book, account) => {
        if (!isTaxRate(taxBasisPoints ?? 0)) return refuse('terms_invalid')
        const tax = taxExpense(book, amount, taxBasisPoints)
        if (amount === 0 || amount > measureExpenseCapacity(account) - countShownTax(tax))
          return refuse('terms_invalid')
        if (account.expenses.size >= limits.statementEntriesMax) return refuse('limit_exceeded')
        book.write(context, expenseAdded, {
          id: books.newId(book, 'e'),
          consignorId,
          by,
          description,
          amount,
          ...(tax && { tax }),
          ...(taxBasisPoints !== undefined && { hasOwnRate: true }),
        })
        return done
      }),
    )
  },
})

const removeExpenseCommand = declareBookCommand('remove_expense', 291, {
  consignorId,
  expenseId: recordId,
}).as({
  run(context, command) {
    const { expenseId: id, subject: by } = command
    return withStaffBook(
      context,
      command,
      inAccount(context, command, (book, { expenses }) => {
        const expense = expenses.get(id)
        if (expense !== undefined) book.write(context, expenseRemoved, { ...expense, by })
        return done
      }),
    )
  },
})

export const canRepay = ({ creditCapacity, paidOut }: ConsignorAccount, amount: number): boolean =>
  amount - Math.max(0, paidOut) <= creditCapacity

/** With `again`, it counts even if an earlier payout has the same reference. */
const recordPayoutCommand = declareBookCommand(
  'record_payout',
  292,
  { consignorId, ...payoutFields },
  {
    again: added(mark),
    received: added(received),
    /** A payout counts even if it is more than is due. The rest is then the consignor's debt. */
    overpays: added(mark),
  },
).as({
  run(context, command) {
    const { amount, consignorId, kind, method, overpays, received, reference, subject: by } = command
    const { books, limits } = context.state
    return withStaffBook(
      context,
      command,
      inAccount(context, command, (book, account) => {
        const { balance, debt, payouts } = account
        if (amount === 0) return refuse('terms_invalid')
        const earlier =
          reference === '' || command.again ? undefined : payouts.find((one) => one.reference === reference)
        if (earlier !== undefined) {
          const isRepeat = earlier.amount === amount && earlier.method === method && earlier.kind === kind
          return isRepeat ? { ok: true, type: 'payout', payoutId: earlier.id } : refuse('reference_used')
        }
        const most = kind === 'repayment' ? debt : overpays ? measureExpenseCapacity(account) : balance
        if (amount > most) return refuse('over_balance')
        const isFull = kind === 'repayment' && !canRepay(account, amount)
        if (isFull || payouts.length >= limits.statementEntriesMax) return refuse('limit_exceeded')
        const id = books.newId(book, 'y')
        book.write(
          context,
          payoutRecorded,
          compact({ id, consignorId, by, kind, amount, method, reference, received }),
        )
        return { ok: true, type: 'payout', payoutId: id }
      }),
    )
  },
})

/** The balance must stay an exact number even if every lot is returned. */
export function canUndoPayout(
  { expenseTotal, paidOut, sold, tax }: ConsignorAccount,
  { amount, kind }: ConsignorAccount['payouts'][number],
): boolean {
  return amount <= amountMax - (kind === 'payout' ? sold - paidOut : expenseTotal + tax + paidOut)
}

const undoPayoutCommand = declareBookCommand('undo_payout', 294, {
  consignorId,
  payoutId: recordId,
  reason: text(512),
}).as({
  run(context, command) {
    const { payoutId, reason, subject: by } = command
    return withStaffBook(
      context,
      command,
      inAccount(context, command, (book, account) => {
        const payout = account.payouts.find(({ id }) => id === payoutId)
        if (payout === undefined) return refuse('state_changed')
        if (findLegOfRecord(book, payoutId) !== undefined) return refuse('terms_invalid')
        if (!canUndoPayout(account, payout)) return refuse('limit_exceeded')
        book.write(context, payoutUndone, { ...payout, by, reason })
        return done
      }),
    )
  },
})

const writeOffStatementCommand = declareBookCommand('write_off_statement', 295, {
  consignorId,
  /** False makes it a debt again. */
  isWrittenOff: flag,
  reason: text(512),
  /** The balance that the sender saw. */
  balance: optional(signed),
}).as({
  run(context, command) {
    const { consignorId, isWrittenOff, reason, subject: by } = command
    return withStaffBook(
      context,
      command,
      inAccount(context, command, (book, { balance, writtenOff }) => {
        if ((command.balance ?? balance) !== balance) return refuse('balance_changed')
        if ((isWrittenOff ? -balance : writtenOff) <= 0) return refuse('state_changed')
        book.write(context, statementWrittenOff, {
          consignorId,
          amount: isWrittenOff ? -balance : -writtenOff,
          reason,
          by,
        })
        return done
      }),
    )
  },
})

/** Call this at the end of a log entry. A write-off never exceeds its debt, whatever has lowered that debt. */
export function trimWriteOffs(context: ApplyContext): void {
  const { books } = context.state
  for (const id of new Set(books.written.map(({ bookId }) => bookId))) {
    const book = books.getAny(id)
    for (const { consignorId, debt, writtenOff } of book.hasConsignorWriteOffs ? listAccounts(book) : [])
      if (writtenOff > debt)
        book.write(context, statementWrittenOff, {
          consignorId,
          amount: debt - writtenOff,
          reason: 'No longer owed',
        })
  }
}

/** The server picks `salt` at random, and has checked that `by` is staff and that the lots have ended. */
const settleStatementCommand = declareCommand('settle_statement', 293, {
  bookId,
  consignorId,
  salt: text(64),
  by: id<SubjectId>(),
  /** The Raft group, whose series gives the statement its number. Absent: it gets none. */
  groupId: added(count),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { by, consignorId, groupId, salt } = command
    if (!isNonce(salt)) return refuse('terms_invalid')
    return withBook(
      context,
      command,
      inAccount(context, command, (book, account) => {
        const statement = buildCommitted(book, account)
        const { settlement } = account
        context.searched(statement.lots.length)
        if (groupId !== undefined && account.number === undefined && numbersStatements(book))
          book.write(context, statementNumbered, {
            consignorId,
            ...takeNumber(context.state, 'statements', groupId),
          })
        if (
          settlement === undefined ||
          settlement.commitment !== commitToStatement(settlement.salt, statement)
        )
          book.write(context, statementSettled, {
            consignorId,
            salt,
            commitment: commitToStatement(salt, statement),
            by,
          })
        return done
      }),
    )
  },
})

export const statementCommands = [
  addExpenseCommand,
  removeExpenseCommand,
  recordPayoutCommand,
  undoPayoutCommand,
  settleStatementCommand,
  writeOffStatementCommand,
] as const
