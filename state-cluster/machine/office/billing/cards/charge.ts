/**
 * begin_charge and record_attempt: the record that keeps anybody from asking for the same money twice.
 *
 * | command | replies | events |
 * |---|---|---|
 * | begin_charge | charge_decided | attempt_recorded, document_sent |
 * | record_attempt | done | attempt_recorded, document_sent |
 *
 * Source: docs/internals/spec.md CARD1 to CARD3, CARD8.
 */

import { added, count, flag, mark, optional, word } from '../../../../../lib/wire/codec.ts'
import { type SubjectId, timelineOf } from '../../../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../../../protocol/money.ts'
import { payWithinMs } from '../../../../../protocol/office/billing/card-terms.ts'
import { isPractice } from '../../../../../protocol/sales/practice.ts'
import { declareCommand } from '../../../core/command.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, CommandOf } from '../../../core/domain.ts'
import { type Book, isLive, type Purchase } from '../book.ts'
import { withAnyBook } from '../book-commands.ts'
import { bookId, recordId } from '../ids.ts'
import { provider } from '../invoices/events.ts'
import { type Invoice, invoicesOf, listPooledInvoices } from '../invoices/invoice.ts'
import { mailInvoices } from '../sent-documents.ts'
import { type BillingParty, resolveParty } from '../shared-bills.ts'
import { type ChargeDecided, person, positive, reason, reference, target } from './commands.ts'
import { dueFor, findParking, lotOf } from './cover.ts'
import { type AttemptRecorded, attemptKind, attemptRecorded, reportedCodes } from './events.ts'
import { type Attempt, cardsOf, hasLeft, isUndecided, type Payment } from './records.ts'
import { invoiceFor, purchasesFor, viewAttempt } from './views.ts'
import { mayBePaid, measureAsked } from './waiting.ts'
import { listHolders } from './whereabouts.ts'

type BeginCharge = CommandOf<'begin_charge'>

/** A resumption is written at most this often, so that retries do not fill the book. */
const resumeEveryMs = 60_000

interface Debt {
  readonly payerId: SubjectId
  readonly amount: Amount
  readonly invoice: Invoice | undefined
  /** Includes void purchases. */
  readonly purchases: readonly Purchase[]
}

const beginChargeCommand = declareCommand('begin_charge', 304, {
  bookId,
  ...target,
  provider,
  kind: attemptKind,
  /** The caller has reported the provider's earlier payments for this book. */
  hasLooked: flag,
  by: optional(person),
  /** Asks for all of the payer's open invoices. The excess on this invoice then moves to the others as credit. */
  isWholeBill: added(mark),
  /** Asks for no more than this. */
  part: added(positive),
}).as({
  mayRepeat: true,
  run(context, command) {
    return withAnyBook(context, command, (book) => {
      const { attempt, outcome } = decide(context, book, command)
      if (attempt !== undefined && !book.hasOnePosition) notePartner(context, book, attempt, command)
      return {
        ok: true,
        type: 'charge_decided',
        outcome,
        ...(attempt && { attempt: viewAttempt(book, attempt) }),
      }
    })
  },
})

/** Before `one_position`, partners share one payment page, so a partner who is sent to it may be the one who pays. */
function notePartner(context: ApplyContext, book: Book, attempt: Attempt, { by, kind }: BeginCharge): void {
  const { last } = attempt
  const isSharedPage = kind === 'checkout' && last.kind === 'checkout' && last.status !== 'pending'
  if (!context.state.group.has('one_answer') || !isSharedPage || by === undefined || by === last.by) return
  if (resolveParty(book, last.payerId).hasPartner(by)) updateAttempt(context, book, attempt, { by })
}

/** The invoices on one bill: those of the payer's party, as far as credit moves between them. */
export const listBilledInvoices = (book: Book, party: BillingParty): Invoice[] =>
  listPooledInvoices(book, party.personId).filter(({ issued }) => party.has(issued.payerId))

/** A payer may choose to pay a written-off debt on a payment page. A saved card is never charged for it. */
const measurePayable = (book: Book, invoice: Invoice, kind: BeginCharge['kind']): Amount =>
  measureAsked(book, invoice) + (kind === 'checkout' && book.hasOnePosition ? invoice.writtenOff : 0)

const listOpenInvoices = (book: Book, payerId: SubjectId, kind: BeginCharge['kind']): Invoice[] =>
  listBilledInvoices(book, resolveParty(book, payerId)).filter(
    (invoice) => invoice.issued.payeeId === undefined && measurePayable(book, invoice, kind) > 0,
  )

export const sumOpenInvoices = (book: Book, payerId: SubjectId, kind: BeginCharge['kind']): Amount =>
  listOpenInvoices(book, payerId, kind).reduce(
    (sum, invoice) => addCapped(sum, measurePayable(book, invoice, kind)),
    0,
  )

function findDebt(
  book: Book,
  command: BeginCharge,
): Debt | 'not_found' | 'void' | 'paid' | 'parked' | 'taken_back' {
  const invoice = invoiceFor(book, command)
  const purchase = book.purchase(command.purchaseId ?? '')
  const payerId = (purchase ?? invoice?.issued)?.payerId
  if (payerId === undefined || isPractice(book.id)) return 'not_found'
  if (purchase ? !isLive(purchase) : invoice?.isVoid) return 'void'
  const amount = purchase ? dueFor(book, purchase) : measurePayable(book, invoice as Invoice, command.kind)
  if (amount === 0 && purchase === undefined && invoice !== undefined && invoice.balance > 0)
    return mayBePaid(book, payerId, invoice.lines) ? 'parked' : 'taken_back'
  const isLost = invoicesOf(book).lost.has(purchase?.id ?? '')
  if (amount <= 0 && (isLost || (invoice?.writtenOff ?? 0) > 0)) return 'parked'
  if (amount > 0 && command.isWholeBill) {
    const purchases = listOpenInvoices(book, payerId, command.kind).flatMap(({ id }) =>
      purchasesFor(book, { invoiceId: id }),
    )
    return { payerId, amount: sumOpenInvoices(book, payerId, command.kind), invoice, purchases }
  }
  return amount > 0 ? { payerId, amount, invoice, purchases: purchasesFor(book, command) } : 'paid'
}

function decide(
  context: ApplyContext,
  book: Book,
  command: BeginCharge,
): { readonly outcome: ChargeDecided['outcome']; readonly attempt?: Attempt } {
  const { by, hasLooked, isWholeBill, kind, provider, purchaseId } = command
  const { atMs, state } = context
  const debt = findDebt(book, command)
  if (typeof debt === 'string') return { outcome: debt }
  const { invoice, payerId, purchases } = debt
  const amount = Math.min(debt.amount, command.part ?? debt.amount)
  const isPart = amount < debt.amount || undefined
  const { attempts = [], payments = [] } = cardsOf(book).byPayer.get(payerId) ?? {}
  context.searched(attempts.length + payments.length + book.purchasesOf(payerId).length)
  const live = purchases.filter(isLive)
  if (findParking(book, live) !== undefined) return { outcome: 'parked' }
  if (provider === 'stripe' && !hasLooked && timelineOf(state.house.timelineEpoch) !== 0)
    return { outcome: 'look_first' }

  const target = purchaseId === undefined ? { invoiceId: invoice?.id } : { purchaseId }
  const isSameTarget = ({ last }: Attempt): boolean =>
    last.purchaseId === target.purchaseId && last.invoiceId === target.invoiceId
  const beside = listOtherParts(attempts, by, debt.amount - amount)
  const rivals = [
    ...findRivals(book, attempts, debt, purchaseId === undefined),
    ...attempts.filter((one) => isUndecided(one) && (isWholeBill || one.last.isWholeBill)),
  ].filter((one) => !beside.includes(one))
  const own = rivals.find(isSameTarget)
  if (own !== undefined && canResume(book, own.last, command, amount)) {
    if (atMs - own.last.atMs >= resumeEveryMs) updateAttempt(context, book, own, {})
    return { outcome: 'resumed', attempt: own }
  }
  const rival = own ?? rivals[0]
  if (rival !== undefined) return { outcome: 'in_progress', attempt: rival }

  const lots = new Set(live.map(lotOf))
  if (payments.some((one) => isBeingRefunded(one) && !one.lots.isDisjointFrom(lots)))
    return { outcome: 'in_progress' }
  if (kind === 'charge' && payments.some((one) => wasTakenBack(book, one, debt)))
    return { outcome: 'taken_back' }

  // A buyer who saves a card for a sale agrees to charges of that card, which only Stripe invoices use.
  const usesSavedCard = provider === 'stripe' && purchaseId === undefined
  const hasCard = usesSavedCard && state.cardPayers.cardOf(book.id, payerId) !== undefined
  const hasConsent = hasCard || (live.length > 0 && live.every((one) => one.hasConsent))
  const isAllowed = kind === 'checkout' || (hasConsent && (hasCard || !usesSavedCard))
  const status = isAllowed ? 'begun' : hasConsent ? 'no_card' : 'no_consent'
  if (status !== 'begun' && attempts.findLast(isSameTarget)?.last.status === status)
    return { outcome: status }
  const id = state.books.newId(book, 'c')
  const payByMs = isAllowed ? undefined : findDeadline(context, attempts, target)
  const fields = { id, payerId, provider, kind, status, amount, currency: book.header.currency } as const
  book.append(context, attemptRecorded, {
    ...fields,
    ...compact({ ...target, by, payByMs, isWholeBill, isPart }),
  })
  if (status === 'no_card' && invoice !== undefined) mailInvoice(context, book, invoice)
  return isAllowed
    ? { outcome: 'begun', attempt: cardsOf(book).attempts.get(id) as Attempt }
    : { outcome: status }
}

function canResume(
  book: Book,
  last: AttemptRecorded,
  { by, kind, provider }: BeginCharge,
  amount: Amount,
): boolean {
  // Two people never share a payment page, because whoever opened it is recorded as the payer.
  if (book.hasOnePosition && kind === 'checkout' && last.by !== by) return false
  return last.status === 'begun' && last.kind === kind && last.provider === provider && last.amount === amount
}

/** The parts that other people are paying now, if together they fit into `rest`. Their pages can then stay open. */
function listOtherParts(attempts: readonly Attempt[], by: SubjectId | undefined, rest: Amount): Attempt[] {
  const parts = attempts.filter((one) => isUndecided(one) && one.last.isPart && one.last.by !== by)
  return parts.reduce((sum, { last }) => addCapped(sum, last.amount), 0) <= rest ? parts : []
}

/** The undecided attempts that may pay this debt: those for one of its lots, and those that leave too little of its invoice. */
function findRivals(
  book: Book,
  attempts: readonly Attempt[],
  debt: Debt,
  isWholeInvoice: boolean,
): Attempt[] {
  const { amount, invoice, purchases } = debt
  const lots = new Set(purchases.map(lotOf))
  const undecided = attempts.filter(isUndecided)
  const onInvoice = undecided.filter(
    ({ last }) => invoice !== undefined && invoiceFor(book, last) === invoice,
  )
  const claimed = onInvoice.reduce((sum, { last }) => sum + last.amount, amount)
  const onLots = undecided.filter(({ last }) => purchasesFor(book, last).some((one) => lots.has(lotOf(one))))
  return isWholeInvoice || claimed > (invoice?.balance ?? amount) ? [...onLots, ...onInvoice] : onLots
}

const isBeingRefunded = ({ returns }: Payment): boolean =>
  returns.some(({ last }) => last.status === 'requested')

/**
 * Whether a refund or dispute took back a payment for this debt. A later sale of the same lot is a new debt,
 * and does not count.
 */
function wasTakenBack(book: Book, payment: Payment, { invoice, purchases }: Debt): boolean {
  const { invoiceId, lots, recorded, returns } = payment
  const isForInvoice =
    (recorded.purchaseId === undefined && invoiceId !== undefined && invoiceId === invoice?.id) ||
    (book.isTraced && listHolders(book, payment).some(([holder]) => holder === invoice))
  return returns.some(
    ({ begunAtMs, last }) =>
      last.wasOwed &&
      hasLeft(last.status) &&
      (isForInvoice ||
        purchases.some((one) => isLive(one) && lots.has(lotOf(one)) && one.soldAtMs <= begunAtMs)),
  )
}

/** Returns the deadline for paying after a card problem. A retry does not extend it. */
function findDeadline(
  { atMs }: ApplyContext,
  attempts: readonly Attempt[],
  {
    invoiceId,
    purchaseId,
  }: { readonly invoiceId?: string | undefined; readonly purchaseId?: string | undefined },
): number {
  const earlier = attempts.find(
    ({ last }) =>
      last.payByMs !== undefined && last.invoiceId === invoiceId && last.purchaseId === purchaseId,
  )
  return earlier?.last.payByMs ?? atMs + payWithinMs
}

export function updateAttempt(
  context: ApplyContext,
  book: Book,
  { last }: Attempt,
  change: Partial<AttemptRecorded>,
): void {
  book.append(context, attemptRecorded, { ...last, ...change })
  cardsOf(book)
}

/** The invoice's e-mail is written at delivery, so it then states the card problem, the deadline and the link. */
function mailInvoice(context: ApplyContext, book: Book, { id, issued }: Invoice): void {
  mailInvoices(context, book, new Map([[id, issued.payerId]]))
}

const recordAttemptCommand = declareCommand('record_attempt', 305, {
  bookId,
  attemptId: recordId,
  status: word(reportedCodes),
  reference: optional(reference),
  pageId: optional(reference),
  reason,
  payByMs: optional(count),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { attemptId, pageId, reason, reference, status } = command
    return withAnyBook(context, command, (book) => {
      const { attempts, byPayer } = cardsOf(book)
      const attempt = attempts.get(attemptId)
      const done = { ok: true, type: 'done' } as const
      if (attempt === undefined) return done
      const { last } = attempt
      // An attempt that was given up may turn out to be alive, and must then keep others out again.
      const isRevived = last.status === 'cancelled' && status === 'pending' && last.reference === undefined
      if (!isUndecided(attempt) && !isRevived) return done
      const isProblem = status === 'declined' || status === 'needs_buyer' || status === 'no_card'
      const payByMs =
        command.payByMs ??
        (isProblem ? findDeadline(context, byPayer.get(last.payerId)?.attempts ?? [], last) : undefined)
      const change = compact({ status, pageId, reason, reference, payByMs })
      const isNews = Object.entries(change).some(
        ([name, value]) => last[name as keyof typeof change] !== value,
      )
      if (isNews) updateAttempt(context, book, attempt, change)
      const invoice = invoiceFor(book, last)
      // Another provider's refusal is final, so there is nothing to ask of the buyer.
      if (isProblem && last.provider === 'stripe' && invoice !== undefined && invoice.balance > 0)
        mailInvoice(context, book, invoice)
      return done
    })
  },
})

export const chargeCommands = [beginChargeCommand, recordAttemptCommand] as const
