/**
 * Finds a payer's payment problems, and runs resolve_problem. A problem is not stored: it follows from the book, so it ends when
 * its cause ends.
 *
 * Replies: done · sale_not_found · state_changed (there is no such problem) · terms_invalid (the action does not fit) ·
 * invoice_not_found. Events: problem_resolved, and those of the action. Source: docs/internals/spec.md CARD7, CARD8.
 */

import { optional } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ResolutionAction } from '../../../../../protocol/office/billing/card-terms.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, BookEvent, CommandOf, DomainState, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { type Book, isLive } from '../book.ts'
import { declareBookCommand, withAnyBook } from '../book-commands.ts'
import { isMarketplaceBook } from '../consignors/platform-fee.ts'
import { recordId } from '../ids.ts'
import { type Invoice, invoicesOf } from '../invoices/invoice.ts'
import { findInvoicePosition, findPosition } from '../invoices/position.ts'
import { planCredit } from '../invoices/reductions.ts'
import { formatNumber } from '../invoices/series.ts'
import { settleAccount, writeCreditNote } from '../invoices/settle.ts'
import { refuseFull } from '../invoices/with-invoice.ts'
import { holderIn } from '../view.ts'
import { updateAttempt } from './charge.ts'
import { reason } from './commands.ts'
import { livePurchasesOf, mayBeFor, spareOf } from './cover.ts'
import { type AttemptRecorded, problemResolved, resolutionAction } from './events.ts'
import { writeReturn } from './give-back.ts'
import { applyPrepayments, putOnInvoice } from './pay.ts'
import { cardsOf, heldOf, isUndecided, type Payment, type Return } from './records.ts'
import type { PaymentProblemView } from './view.ts'
import { cardStatusOf, findOverpayment, invoiceFor, isStillOwed, latestAttempts, viewAbout } from './views.ts'
import { findUnexplained } from './waiting.ts'
import { listHolders, measureRefundable } from './whereabouts.ts'

type ResolveProblem = CommandOf<'resolve_problem'>

type Problem = Omit<PaymentProblemView, 'paddle' | 'disclosure' | 'invoiceNumber'>

const returning = ({ recorded }: Payment): ResolutionAction[] =>
  recorded.provider === 'stripe' ? ['refund', 'refunded', 'dismiss'] : ['refunded', 'dismiss']

/** A guest who never saved a card simply has an unpaid invoice. A card that Stripe could not find has a reason. */
const hasNoSavedCard = ({ provider, purchaseId, reason, status }: AttemptRecorded): boolean =>
  (status === 'no_card' || status === 'no_consent') &&
  provider === 'stripe' &&
  (purchaseId ?? reason) === undefined

/** The part of a held payment that its own lots do not need, nor the other lines of the invoice that it will go on. */
function measureUnneeded(book: Book, payment: Payment): number {
  const { id, payerId } = payment.recorded
  const spare = spareOf(book, payment)
  if (spare === 0 || !book.hasPositions) return spare
  return Math.min(spare, findPosition(book, payerId).refunds.get(id) ?? spare)
}

/** The bank may yet take the whole payment back, and Stripe refunds none of it meanwhile. */
const isDisputed = (book: Book, { returns }: Payment): boolean =>
  book.hasPositions && returns.some(({ last }) => last.status === 'open')

/** Yields a payer's payment problems, including those that staff have dismissed. */
function* findAll(book: Book, payerId: SubjectId): Iterable<Problem> {
  const { attempts = [], payments = [] } = cardsOf(book).byPayer.get(payerId) ?? {}
  const latest = new Set(latestAttempts(attempts))
  for (const attempt of attempts) {
    const { last } = attempt
    const isStuck = isUndecided(attempt) && (last.kind === 'charge' || last.status === 'pending')
    if (!isStuck && !(latest.has(attempt) && isStillOwed(book, last))) continue
    if (book.isTraced && hasNoSavedCard(last)) continue
    const details = compact({
      invoiceId: invoiceFor(book, last)?.id,
      reason: last.reason,
      payByMs: last.payByMs,
    })
    yield {
      ...viewAbout(last, attempt.begunAtMs),
      ...details,
      kind: cardStatusOf(last),
      actions: ['dismiss'],
    }
  }
  const pages = attempts.filter(({ last }) => last.kind === 'checkout' && last.status !== 'begun')
  for (const { begunAtMs, last } of new Map(pages.map((one) => [one.last.invoiceId, one])).values()) {
    const { pageId, reason, reference, status } = last
    // Servers give a reason for a page that never opened only with the feature `outside_checks`.
    const hasFailed = status === 'cancelled' && reason !== undefined && (pageId ?? reference) === undefined
    if (hasFailed && isStillOwed(book, last))
      yield {
        ...viewAbout(last, begunAtMs),
        ...compact({ invoiceId: invoiceFor(book, last)?.id, reason }),
        kind: 'page_failed',
        actions: ['dismiss'],
      }
  }
  for (const payment of payments) {
    const { isUnmatched, recorded, returns } = payment
    const amount = heldOf(payment) > 0 ? measureUnneeded(book, payment) : 0
    if (amount > 0 && (isUnmatched || !isDisputed(book, payment))) {
      const isParking = isUnmatched && book.purchases.some((one) => isLive(one) && mayBeFor(payment, one))
      const lots = [...payment.lots].filter((lot) => lot !== '=' && lot !== '*')
      yield {
        ...viewAbout(recorded, recorded.atMs),
        ...compact({ amount, lots: lots.length > 0 ? lots.slice(0, 100) : undefined }),
        kind: isParking ? 'parked' : isUnmatched ? 'unmatched' : 'overpaid',
        actions:
          isUnmatched || amount === payment.net ? ['apply', ...returning(payment)] : returning(payment),
      }
    }
    for (const returned of returns) yield* findOfReturn(book, returned)
  }
  for (const invoice of invoicesOf(book).byPayer.get(payerId)?.invoices ?? []) {
    const { amount, payment } = findOverpayment(book, invoice) ?? {}
    if (payment === undefined || amount === undefined || isDisputed(book, payment)) continue
    const about = {
      ...viewAbout(payment.recorded, payment.recorded.atMs),
      id: invoice.id,
      invoiceId: invoice.id,
    }
    yield { ...about, payerId, amount, kind: 'overpaid', actions: returning(payment) }
  }
  yield* findOutsideRefunds(book, payerId)
}

/** Returns `undefined` if the invoice has too little left to credit, as when the refund was for a lot that is already cancelled. */
const planRefundCredit = (invoice: Invoice, amount: number): ReturnType<typeof planCredit> =>
  amount > invoice.total - invoice.credited ? undefined : planCredit(invoice, amount)

/** One problem for each refund, however many invoices it has opened. It leads to the first of them. */
function findOutsideRefunds(book: Book, payerId: SubjectId): Iterable<Problem> {
  if (!cardsOf(book).hasOutsideRefunds) return []
  const invoices = invoicesOf(book).byPayer.get(payerId)?.invoices ?? []
  const debts = [
    ...invoices.map((invoice) => ({ invoice, unexplained: findUnexplained(book, invoice) })),
    ...findPosition(book, payerId).uninvoiced.map(({ unexplained }) => ({ invoice: undefined, unexplained })),
  ]
  const found = new Map<Return, Problem>()
  for (const { invoice, unexplained } of debts)
    for (const [refund, amount] of unexplained) {
      const { begunAtMs, last, payment } = refund
      const earlier = found.get(refund)
      const invoiceId = earlier?.invoiceId ?? invoice?.id
      const canCredit =
        invoice !== undefined &&
        planRefundCredit(invoice, amount) !== undefined &&
        earlier?.actions.includes('credit') !== false
      found.set(refund, {
        ...viewAbout(compact({ ...last, invoiceId, reference: payment.recorded.reference }), begunAtMs),
        payerId,
        amount: Math.min(last.amount, (earlier?.amount ?? 0) + amount),
        kind: 'outside_refund',
        actions: canCredit ? ['credit', 'dismiss'] : ['dismiss'],
      })
    }
  return found.values()
}

/** Money that was paid on one invoice may have moved to another, as after a reissue. */
function findReturnInvoice(book: Book, { last, payment }: Return): string | undefined {
  const { byId, payments } = invoicesOf(book)
  const taken = payments.findLast(({ kind, source }) => kind === 'refund' && source === last.id)
  const holder = listHolders(book, payment).find(([, held]) => held > 0)?.[0]
  return (byId.get(taken?.invoiceId ?? '') ?? holder ?? byId.get(payment.invoiceId ?? ''))?.findLatest().id
}

function findOfReturn(book: Book, returned: Return): Problem[] {
  const { begunAtMs, last, payment } = returned
  const { dueAtMs: payByMs, reason, status } = last
  if (status === 'succeeded' || status === 'pending' || status === 'won') return []
  const invoiceId = book.hasPositions ? findReturnInvoice(book, returned) : payment.invoiceId
  const about = {
    ...viewAbout(last, begunAtMs),
    ...compact({ reason, payByMs, invoiceId, reference: payment.recorded.reference }),
  }
  if (status === 'open' || status === 'lost') return [{ ...about, kind: 'dispute', actions: ['dismiss'] }]
  if (status === 'requested') return [{ ...about, kind: 'refund_pending', actions: ['refunded', 'dismiss'] }]
  const invoice = invoicesOf(book).byId.get(payment.invoiceId ?? '')
  const invoices = book.isTraced ? listHolders(book, payment).map(([one]) => one) : invoice ? [invoice] : []
  const wasRetried =
    payment.returns.findLast((one) => one.last.kind === 'refund') !== returned ||
    invoices.some(({ acts, undone }) =>
      acts.some(
        (act) =>
          act.type === 'payment_recorded' &&
          !undone.has(act.id) &&
          act.kind === 'refund' &&
          !act.source &&
          act.method !== 'credit' &&
          act.atMs > last.atMs,
      ),
    )
  const due = wasRetried || isDisputed(book, payment) ? 0 : measureStillDue(book, returned)
  // The payment may be gone since, as after a lost dispute.
  const amount = book.hasTimedSales ? Math.min(due, measureRefundable(book, payment)) : due
  return amount === 0 ? [] : [{ ...about, amount, kind: 'refund_failed', actions: returning(payment) }]
}

/** The money of a failed refund may have paid for something else since. Staff who chose to refund money that was owed still mean to. */
function measureStillDue(book: Book, { last, payment }: Return): number {
  if (!book.hasPositions || (last.wasOwed && !last.isOutside)) return last.amount
  const due =
    payment.invoiceId === undefined
      ? measureUnneeded(book, payment)
      : listHolders(book, payment).reduce(
          (sum, [invoice, held]) => sum + Math.min(held, findInvoicePosition(book, invoice).toRefund),
          0,
        )
  return Math.min(last.amount, due)
}

/** A dismissed problem comes back if its amount grows. A dismissed attempt that was undecided has been cancelled. */
function* findProblems(book: Book, payerId: SubjectId): Iterable<Problem> {
  const { dismissals } = cardsOf(book)
  for (const problem of findAll(book, payerId))
    if (problem.kind === 'pending' || problem.amount > (dismissals.get(problem.id)?.amount ?? 0))
      yield problem
}

/** In a marketplace, a credit note would leave the seller the whole price. */
const listAllowed = (state: DomainState, book: Book, { actions }: Problem): ResolutionAction[] =>
  actions.filter((action) => action !== 'credit' || !isMarketplaceBook(state, book))

export function viewProblems(state: DomainState, book: Book, payerId: SubjectId): PaymentProblemView[] {
  return [...findProblems(book, payerId)].map((problem) => {
    const invoice = invoicesOf(book).byId.get(problem.invoiceId ?? '')
    const livemode = cardsOf(book).byReference.get(problem.reference ?? '')?.[0]?.recorded.livemode
    return {
      ...problem,
      actions: listAllowed(state, book, problem),
      ...compact({ livemode }),
      ...holderIn(book, payerId),
      ...(invoice && { invoiceNumber: formatNumber(invoice.issued) }),
    }
  })
}

function needsWatching(book: Book, payerId: SubjectId): boolean {
  const { attempts = [], payments = [] } = cardsOf(book).byPayer.get(payerId) ?? {}
  return (
    attempts.some(isUndecided) ||
    payments.some(({ returns }) =>
      returns.some(({ last }) => last.status === 'pending' || last.status === 'requested'),
    ) ||
    !findProblems(book, payerId)[Symbol.iterator]().next().done
  )
}

/** Marks the payers who need attention after the events of an entry, and unmarks the others. */
export function watchPayers({ books, cardPayers }: DomainState, events: readonly BookEvent[]): void {
  const seen = new Set<string>()
  for (const event of events) {
    const book = books.getAny(event.bookId)
    if (!book.hasProviderEvents) continue
    const { payerId } =
      event.type === 'purchase_voided'
        ? (book.purchase(event.purchaseId) ?? {})
        : (event as { payerId?: SubjectId })
    if (event.type === 'prepayment_moved')
      cardPayers.set(book.id, event.fromId, { isWatched: needsWatching(book, event.fromId) })
    const key = `${book.id}/${payerId}`
    if (payerId === undefined || seen.has(key)) continue
    seen.add(key)
    // What one account buys changes the refund that is due to an account that was merged with it.
    const family = book.hasPositions ? invoicesOf(book).byPayer.get(payerId)?.family : undefined
    for (const one of family ?? [{ payerId }])
      cardPayers.set(book.id, one.payerId, { isWatched: needsWatching(book, one.payerId) })
  }
}

function findProblem(book: Book, id: string): Problem | undefined {
  const { attempts, payments, returns } = cardsOf(book)
  const { payerId } =
    (attempts.get(id) ?? returns.get(id))?.last ??
    payments.get(id)?.recorded ??
    invoicesOf(book).byId.get(id)?.issued ??
    {}
  if (payerId === undefined) return undefined
  // After a merge or a link, the debt that a refund opened is on another account.
  const family = returns.get(id)?.last.isOutside ? invoicesOf(book).byPayer.get(payerId)?.family : undefined
  return (family ?? [{ payerId }])
    .flatMap((account) => [...findProblems(book, account.payerId)])
    .find((one) => one.id === id)
}

export const resolveProblemCommand = declareBookCommand('resolve_problem', 310, {
  problemId: recordId,
  action: resolutionAction,
  invoiceId: optional(recordId),
  note: reason,
}).as({
  run(context, command) {
    const { action, note: reason, operator, problemId: id, subject: by } = command
    return withAnyBook(context, command, (book) => {
      if (!operator && !context.state.books.get(book.id)?.hasStaff(command)) return refuse('sale_not_found')
      const problem = findProblem(book, id)
      if (problem === undefined) return refuse('state_changed')
      if (!listAllowed(context.state, book, problem).includes(action)) return refuse('terms_invalid')
      const { amount, currency, invoiceId, payerId, provider, purchaseId } = problem
      const about = { id, payerId, provider, currency, amount, invoiceId, purchaseId }
      const note = (): void => {
        book.append(context, problemResolved, compact({ ...about, action, reason, by }))
        cardsOf(book)
      }
      const { attempts, byInvoice, payments, returns } = cardsOf(book)
      const attempt = attempts.get(id)
      const returned = returns.get(id)
      if (action === 'apply') return apply(context, book, payments.get(id) as Payment, command, note)
      if (action === 'credit') return creditRefund(context, book, problem, command, note)
      if (attempt !== undefined && isUndecided(attempt))
        updateAttempt(context, book, attempt, { status: 'cancelled' })
      else if (returned?.last.status === 'requested') {
        const status = action === 'refunded' ? 'succeeded' : 'failed'
        writeReturn(context, book, returned.payment, returned, { amount, status })
      } else if (action !== 'dismiss') {
        const invoice = invoicesOf(book).byId.get(id)
        const overpaid = book.isTraced
          ? invoice && findOverpayment(book, invoice)?.payment
          : byInvoice.get(id)?.findLast(({ net }) => net > 0)
        const payment = returned?.payment ?? payments.get(id) ?? overpaid
        const most = payment && book.isTraced ? measureRefundable(book, payment) : (payment?.net ?? 0)
        if (payment === undefined || most <= 0) return refuse('terms_invalid')
        const status = action === 'refund' ? 'requested' : 'succeeded'
        writeReturn(
          context,
          book,
          payment,
          undefined,
          { amount: Math.min(amount, most), status, by },
          invoice,
        )
      }
      note()
      // A deposit may now pay what was waiting.
      if (book.hasPositions && action === 'dismiss') settleAccount(context, book, payerId)
      return { ok: true, type: 'done' }
    })
  },
})

/** Issues a credit note on each invoice that a refund from outside has opened. */
function creditRefund(
  context: ApplyContext,
  book: Book,
  { id, payerId }: Problem,
  { note: reason = 'Refunded to the card', subject: by }: ResolveProblem,
  note: () => void,
): Reply {
  const refund = cardsOf(book).returns.get(id) as Return
  const credits = []
  for (const invoice of invoicesOf(book).byPayer.get(payerId)?.invoices ?? []) {
    const amount = findUnexplained(book, invoice).get(refund)
    if (amount === undefined) continue
    const reductions = planRefundCredit(invoice, amount)
    if (reductions === undefined) return refuse('terms_invalid')
    const refusal = refuseFull(invoice)
    if (refusal !== undefined) return refusal
    credits.push({ invoice, amount, reductions })
  }

  note()
  for (const { invoice, ...credit } of credits)
    writeCreditNote(context, book, invoice, { ...credit, reason, by, positions: [] })
  settleAccount(context, book, payerId)
  return { ok: true, type: 'done' }
}

function apply(
  context: ApplyContext,
  book: Book,
  payment: Payment,
  { invoiceId }: ResolveProblem,
  note: () => void,
): Reply {
  const { currency, payerId } = payment.recorded
  const { byId, byPayer } = invoicesOf(book)
  const hasLot =
    invoiceId === undefined &&
    !payment.lots.has('*') &&
    payment.lots.size > 0 &&
    livePurchasesOf(book, payerId).some((one) => one.currency === currency && mayBeFor(payment, one))
  const invoice =
    invoiceId === undefined
      ? byPayer.get(payerId)?.invoices.find(({ balance }) => balance > 0)
      : byId.get(invoiceId)
  if (!hasLot && invoice?.issued.currency !== currency) return refuse('invoice_not_found')
  note()
  if (hasLot) applyPrepayments(context, book, payerId)
  else if (invoice !== undefined) {
    putOnInvoice(context, book, payment, invoice)
    settleAccount(context, book, invoice.issued.payerId)
  }
  return { ok: true, type: 'done' }
}
