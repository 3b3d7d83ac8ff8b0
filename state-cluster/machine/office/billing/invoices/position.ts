/**
 * A payer's position in one book: what to ask for, what to refund, what is written off, and what waits for staff or a bank.
 *
 * Every document, list, button and card charge takes its amount from here. The position looks ahead to the next invoice, and uses
 * money in the same order as issue.ts: prepayments, then credit, then the deposit. So issuing an invoice changes no position.
 * Source: docs/internals/spec.md INVOICE22.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import {
  addPositions,
  describeDisputes,
  type InvoicePosition,
  noPosition,
  type Position,
  sumNextInvoice,
  sumPositions,
} from '../../../../../protocol/office/billing/position-terms.ts'
import type { Book } from '../book.ts'
import { listPrepaid, listUnapplied } from '../cards/cover.ts'
import { cardsOf, type Payment } from '../cards/records.ts'
import {
  findUnexplainedAhead,
  mayBePaid,
  measureWaiting,
  sumUnexplained,
  type Unexplained,
} from '../cards/waiting.ts'
import { locateDisputes } from '../cards/whereabouts.ts'
import type { BillingParty } from '../shared-bills.ts'
import { listPredecessors } from './inherit.ts'
import { type Account, freeDepositOf, type Invoice, invoicesOf, type Line } from './invoice.ts'

/** What is on no invoice yet, for one payee. */
interface Uninvoiced extends Position {
  /** The supplier of a reverse auction. */
  readonly payeeId: SubjectId | undefined
  readonly unexplained: Unexplained
}

export interface PayerPosition extends Position {
  readonly uninvoiced: readonly Uninvoiced[]
  /** For each prepayment, by id, and for each overpaid invoice of the payer and of merged accounts: what goes back. */
  readonly refunds: ReadonlyMap<string, Amount>
}

/** By the id of an invoice or a prepayment. */
type Disputes = ReadonlyMap<string, Pick<Position, 'withheld' | 'disputed'>>

interface Outlook extends Pick<PayerPosition, 'refunds' | 'uninvoiced'> {
  /** What the next invoice will take from the payer's deposit. */
  readonly depositNeeded: Amount
  readonly disputes: Disputes
  /** Whether the payer or a merged account owes anything, invoiced or not. */
  readonly hasDebt: boolean
}

/** Money that the next invoices may use. */
interface Credit {
  readonly id: string
  readonly payeeId: SubjectId | undefined
  left: Amount
}

/** Pays as much of `debt` as the credits allow, and returns the rest. One supplier's credit never pays another's invoice. */
function spend(credits: readonly Credit[], payeeId: SubjectId | undefined, debt: Amount): Amount {
  let rest = debt
  for (const credit of credits) {
    const part = credit.payeeId === payeeId ? Math.min(rest, credit.left) : 0
    credit.left -= part
    rest -= part
  }
  return rest
}

/** The lines of the account's next invoice for each payee. */
function listNextInvoices({ lines, purchases }: Account): Map<SubjectId | undefined, Line[]> {
  const next = new Map<SubjectId | undefined, Line[]>()
  for (const [payeeId, lots] of purchases) next.set(payeeId, [...lots.values()])
  if (lines.size > 0) next.set(undefined, [...(next.get(undefined) ?? []), ...lines.values()])
  return next
}

/** Divides what the next invoice will leave unpaid. Corrected lines stay written off, or go on waiting. */
function divideUnpaid(book: Book, payerId: SubjectId, lines: readonly Line[], unpaid: Amount) {
  let writtenOff = 0
  if (unpaid > 0 && invoicesOf(book).writtenOff.size > 0)
    for (const [old, total] of listPredecessors(book, lines))
      writtenOff = Math.min(unpaid, writtenOff + Math.min(old.passedOn, total))

  const owed = unpaid - writtenOff
  const unexplained = findUnexplainedAhead(book, payerId, lines, owed)
  const waiting = mayBePaid(book, payerId, lines) ? owed : sumUnexplained(unexplained)
  return { toAsk: owed - waiting, toRefund: 0, writtenOff, waiting, unexplained }
}

/**
 * Takes out of the credits what the open disputes may need, so that nobody gets the same money from both the house and the bank.
 * `ids` are the invoices and prepayments among which these credits move.
 */
function withhold(book: Book, credits: readonly Credit[], ids: readonly string[]): Disputes {
  const located = locateDisputes(book)
  if (located.size === 0) return new Map()
  const before = new Map(credits.map(({ id, left }) => [id, left]))

  // A lost dispute takes its own invoice's credit first, and then that of the others.
  const uncovered = new Map<string, Amount>()
  for (const id of ids) {
    const own = credits.filter((credit) => credit.id === id)
    uncovered.set(id, spend(own, undefined, located.get(id) ?? 0))
  }
  for (const [id, rest] of uncovered) uncovered.set(id, spend(credits, undefined, rest))

  const withheld = new Map(credits.map(({ id, left }) => [id, (before.get(id) ?? 0) - left]))
  return new Map([...uncovered].map(([id, rest]) => [id, describeDisputes(withheld.get(id) ?? 0, rest)]))
}

function shareInvoice(book: Book, invoice: Invoice, outlook: Outlook | undefined): InvoicePosition {
  const { balance, id, writtenOff } = invoice
  const toRefund = outlook?.refunds.get(id) ?? 0
  const dispute = outlook?.disputes.get(id)
  const waiting = measureWaiting(book, invoice)
  const carried = Math.max(0, -balance) - toRefund - (dispute?.withheld ?? 0)
  return { toAsk: Math.max(0, balance) - waiting, toRefund, writtenOff, waiting, carried, ...dispute }
}

/** Credit moves freely between merged accounts, so they are worked out together. */
function lookAhead(book: Book, payerId: SubjectId): Outlook {
  const family = invoicesOf(book).byPayer.get(payerId)?.family ?? []
  const credits = family
    .flatMap(({ invoices }) => invoices.filter(({ balance }) => balance < 0))
    .sort((one, other) => one.place - other.place)
    .map(({ balance, id, issued }): Credit => ({ id, payeeId: issued.payeeId, left: -balance }))
  const prepaid = new Map<SubjectId, Credit[]>()
  const uninvoiced: Uninvoiced[] = []
  let depositNeeded = 0
  let hasDebt = family.some(({ invoices }) => invoices.some(({ balance }) => balance > 0))

  for (const account of family) {
    const prepayments = listPrepaid(book, account.payerId).map(
      ({ net, recorded }): Credit => ({ id: recorded.id, payeeId: undefined, left: net }),
    )
    prepaid.set(account.payerId, prepayments)
    const free = freeDepositOf(book, account.payerId)
    const deposit: Credit = { id: '', payeeId: undefined, left: free }
    for (const [payeeId, lines] of listNextInvoices(account)) {
      const unpaid = spend([...prepayments, ...credits, deposit], payeeId, sumNextInvoice(lines))
      hasDebt ||= unpaid > 0
      if (account.payerId === payerId)
        uninvoiced.push({ payeeId, ...divideUnpaid(book, payerId, lines, unpaid) })
    }
    if (account.payerId === payerId) depositNeeded = free - deposit.left
  }

  const allPrepaid = [...prepaid.values()].flat()
  const ids = [...allPrepaid, ...family.flatMap(({ invoices }) => invoices)].map(({ id }) => id)
  const disputes = withhold(book, [...allPrepaid, ...credits], ids)
  const refunds = new Map([...(prepaid.get(payerId) ?? []), ...credits].map(({ id, left }) => [id, left]))
  return { depositNeeded, disputes, hasDebt, refunds, uninvoiced }
}

/** A payment for a lot that was voided before it was invoiced goes back, unless the bank may take it. */
function shareUnapplied(book: Book, { net, recorded }: Payment): Position {
  const withheld = Math.min(net, locateDisputes(book).get(recorded.id) ?? 0)
  return { ...noPosition, toRefund: net - withheld, ...describeDisputes(withheld, 0) }
}

export function findPosition(book: Book, payerId: SubjectId): PayerPosition {
  const { byId, byPayer } = invoicesOf(book)
  const outlook = lookAhead(book, payerId)
  const { disputes, hasDebt, refunds, uninvoiced } = outlook
  let position = sumPositions(uninvoiced)
  for (const invoice of byPayer.get(payerId)?.invoices ?? [])
    position = addPositions(position, shareInvoice(book, invoice, outlook))
  for (const [id, toRefund] of refunds)
    if (!byId.has(id)) position = addPositions(position, { ...noPosition, toRefund, ...disputes.get(id) })

  // Beside a debt, staff choose between applying and refunding that money, so no refund is promised.
  for (const payment of hasDebt ? [] : listUnapplied(book, payerId))
    position = addPositions(position, shareUnapplied(book, payment))
  return { refunds, uninvoiced, ...position }
}

/** The part of a deposit that no debt of the payer needs, and no open dispute. deposits/due.ts says when it goes back. */
export function findSpareDeposit(book: Book, payerId: SubjectId): Amount {
  const free = freeDepositOf(book, payerId)
  if (free === 0) return 0
  const { disputed = 0, toAsk, waiting, writtenOff } = findPosition(book, payerId)
  return Math.max(0, free - lookAhead(book, payerId).depositNeeded - toAsk - waiting - writtenOff - disputed)
}

/** One invoice's share of its payer's position. Only credit and disputes depend on the rest of the account. */
export function findInvoicePosition(book: Book, invoice: Invoice): InvoicePosition {
  const needsOutlook = invoice.balance < 0 || cardsOf(book).openDisputes.size > 0
  return shareInvoice(book, invoice, needsOutlook ? lookAhead(book, invoice.issued.payerId) : undefined)
}

/** The position of one bill: that of the payer's party, as far as credit moves between its members. */
export function findBillPosition(book: Book, party: BillingParty): Position {
  const family = invoicesOf(book).byPayer.get(party.personId)?.family ?? []
  const billed = family.filter((account) => party.has(account.payerId))
  return sumPositions(billed.map((account) => findPosition(book, account.payerId)))
}

/** What the next invoice of the auction house itself will ask for. */
export const findNextPosition = ({ uninvoiced }: PayerPosition): Position =>
  uninvoiced.find(({ payeeId }) => payeeId === undefined) ?? noPosition
