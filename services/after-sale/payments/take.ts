/**
 * Decides whether an order may be charged, charges it, and reports the outcome to the books.
 *
 * A request that may have reached the provider is always followed to its end, even if the purchase was voided or paid meanwhile.
 * Source: docs/internals/spec.md AFTER24 to AFTER26.
 */
import { isInDoubt, isLost, planRetry } from '../../../lib/stripe/recovery.ts'
import type { Attempt, PurchaseState } from '../books/books.ts'
import { hasHeard, parkForBooks, parkOnce, unknown, waitFor } from '../books/replies.ts'
import type { Reply } from '../kit/party.ts'
import type { OrderRow } from '../kit/tables.ts'
import type { Amendment, Facts, Order } from '../schema/events.ts'
import type { ChargeOutcome, PaymentProvider } from './provider.ts'
import { parkIfHandedOver, type Task } from './task.ts'

/** The time that an earlier order's withdrawal gets to arrive. */
const withdrawalMs = 60_000

const refuse = (reason: string): Reply => ({ answer: 'refused', reason })
const onInvoice: Facts = { isInBooks: true, isPaidElsewhere: true }
const paidElsewhere: Reply = { answer: 'done', facts: onInvoice }

export async function takePayment(task: Task): Promise<Reply> {
  const { books, order, orderId, provider } = task
  // The sender of a command cannot consent for the buyer.
  if (order.commandId !== undefined) return waitFor('payment')
  const standing = await books.readStanding({ orderId, order })
  if (standing.status === 'later') return waitFor('books')
  if (standing.status === 'off') return await takeWithoutBooks(task)
  if (standing.status === 'missing') return await takeWithoutPurchase(task)
  const { attempt } = standing
  // An attempt that succeeded is this order's own payment, whose result a crash kept out of the service's database.
  if (provider !== undefined && attempt?.provider === provider.name)
    if (['begun', 'pending', 'succeeded'].includes(attempt.status))
      return await withTerms(task, attempt.amendment, (amended) =>
        resume(amended, provider, standing, attempt),
      )

  const earlier = await followUnbookedCharge(task, standing)
  return earlier ?? (await withTerms(task, standing.amendment, (amended) => decide(amended, standing)))
}

/** Runs a step under corrected terms. The order keeps them if the step moves it on. */
async function withTerms(
  task: Task,
  amendment: Amendment | undefined,
  run: (task: Task) => Promise<Reply>,
): Promise<Reply> {
  if (amendment === undefined) return await run(task)
  const { request } = task
  const order = { ...task.order, ...amendment }
  const reply = await run({ ...task, order, request: { ...request, facts: { ...request.facts, order } } })
  const movesOn = reply.answer === 'done' || reply.answer === 'deferred'
  return movesOn ? { ...reply, facts: { ...reply.facts, amendment } } : reply
}

/** For an order that has no request in flight. */
async function decide(task: Task, standing: PurchaseState): Promise<Reply> {
  const { order, provider, request } = task
  const { status } = standing
  if (status === 'void') {
    // Money that was paid in another way must still go back, and only a paid order can be refunded.
    if (standing.isRefundDue === true && hasHeard(request, 'OrderWithdrawn')) return paidElsewhere
    if (standing.isRefundDue === true) return unknown
    return parkIfHandedOver(task, standing) ?? refuse('the purchase was voided')
  }
  if (standing.payerId !== order.buyerId)
    return (
      parkOnce(
        task,
        'payer',
        `${standing.payerId} pays for this lot, not ${order.buyerId}. Retry to cancel the order, and use the invoice`,
      ) ?? refuse('the order named the wrong payer')
    )
  const hindrance = await checkEarlierOrders(task)
  if (hindrance !== undefined) return hindrance
  if (status === 'paid') return paidElsewhere
  if (standing.mayLeave) return { answer: 'deferred', facts: onInvoice }
  if (status === 'parked') return standing.hold === 'unmatched' ? parkSecondSale() : waitFor('clearance')
  // An earlier order of the same lot and person has been paid, so any difference is for the invoice.
  if (provider === undefined || standing.wasPaidEarlier) return waitFor('payment')
  return await charge(task, provider, standing)
}

const parkSecondSale = (): Reply =>
  parkForBooks(
    'this lot already has a payment that the books cannot match to its purchase. Settle it under payment problems',
  )

/** An order from before the books may have been sent to the provider without a record. */
async function followUnbookedCharge(task: Task, standing: PurchaseState): Promise<Reply | undefined> {
  const { order, provider, request } = task
  if (order.purchaseId !== undefined || provider === undefined || standing.attempt !== undefined)
    return undefined
  if (provider.cards !== undefined) {
    const found = await provider.cards.findCharge(request)
    return found?.status === 'paid' || found?.status === 'pending'
      ? await conclude(task, provider, found)
      : undefined
  }
  // The same key is used again, so an ordinary charge is safe.
  if (standing.status === 'due' && standing.hasConsent && standing.payerId === order.buyerId) return undefined
  return parkOnce(
    task,
    'unbooked',
    'the provider was asked before the upgrade, and this buyer must not be charged now. Check there that no money was taken, then retry',
  )
}

/** Keeps a lot that is sold again from being paid for or sent out twice. */
async function checkEarlierOrders(task: Task): Promise<Reply | undefined> {
  const ids = task.order.earlierOrderIds?.split(' ') ?? []
  if (ids.length === 0) return undefined
  const rows = await task.readOrders(ids)
  const isLate = task.clock.nowMs() - task.order.soldAtMs > withdrawalMs
  if (rows.length < ids.length && !isLate) return unknown
  for (const row of rows) {
    if (row.state === 'refused' || row.state === 'refunded') continue
    const fate = await findFate(task, row)
    if (fate === 'live') continue
    if (fate === 'void' && isEnding(row)) return waitFor('earlier_order')
    if (fate === 'void' && !isLate) return unknown
    const had = row.state === 'taking' ? 'may have been charged' : 'was paid'
    const when = fate === 'void' ? 'before it was sold again' : 'before a restore'
    const parked = parkOnce(
      task,
      row.orderId,
      `this lot ${had} under order ${row.orderId} ${when}. Settle that order, then retry to go on with this one`,
    )
    if (parked !== undefined) return parked
  }
  return undefined
}

/** An order that is parked for an undone sale hears of the withdrawal only after its retry. */
const isEnding = (row: OrderRow): boolean =>
  hasHeard(row, 'OrderWithdrawn') ||
  hasHeard(row, 'OrderRecalled') ||
  row.facts.parkedFor?.includes('collected') === true

async function findFate(
  { books, order, timeline }: Task,
  row: OrderRow,
): Promise<'live' | 'void' | 'forgotten'> {
  const earlier = row.facts.order as Order
  const standing = await books.readStanding({ orderId: row.orderId, order: earlier })
  const { status } = standing
  // Such an order holds nothing up. The order that replaced it answers for the lot.
  if ('purchaseId' in standing && standing.isDeliveryUndone) return 'live'
  if (status === 'void' || hasHeard(row, 'OrderWithdrawn')) return 'void'
  if (status !== 'off' && status !== 'missing') return 'live'
  if (timeline !== '') return 'forgotten'
  return earlier.buyerId === order.buyerId ? 'void' : 'live'
}

async function charge(task: Task, provider: PaymentProvider, standing: PurchaseState): Promise<Reply> {
  const { books, clock, order, request } = task
  const { attempt: last, purchaseId } = standing
  const { cards } = provider
  const problem = cards && (isCardProblem(last?.status) ? last?.status : request.facts.waitsFor)
  const payByMs = last?.payByMs ?? request.facts.payByMs
  const keepWaiting = (): Reply =>
    payByMs !== undefined && clock.nowMs() > payByMs
      ? refuse('the card could not be charged, and the buyer did not pay in time')
      : waitFor(problem === 'no_card' ? 'no_card' : 'buyer', payByMs === undefined ? {} : { payByMs })
  // A card that has failed is not tried again. The buyer pays the invoice, or staff charge it.
  if (problem === 'declined' || problem === 'needs_buyer' || problem === 'buyer') return keepWaiting()
  const card = standing.hasConsent ? await cards?.findCard(order, standing.card) : undefined
  if (problem === 'no_card' && card === undefined) return keepWaiting()

  const begin = (hasLooked: boolean) =>
    books.beginCharge({ purchaseId, provider: provider.name, hasLooked, part: standing.due })
  let decision = await begin(false)
  if (decision.outcome === 'look_first') {
    if ((await cards?.searchAfterRestore(order, task.timeline, books)) === false) return waitFor('bank')
    decision = await begin(true)
  }
  const { attempt, outcome } = decision
  if (outcome === 'no_consent') return waitFor('consent')
  const isRetry = attempt !== undefined && attempt.id === last?.id && isInDoubt(attempt)
  if ((outcome === 'in_progress' && !isRetry) || outcome === 'taken_back') return waitFor('payment')
  // Any other outcome means that the purchase has just changed, which the next try sees.
  if (attempt === undefined) return unknown
  return await conclude(task, provider, await provider.charge(request, { ...attempt, card }), attempt)
}

const isCardProblem = (status: string | undefined): boolean =>
  status === 'declined' || status === 'needs_buyer' || status === 'no_card'

/** Finds the outcome of an attempt that may have reached the provider. */
async function resume(
  task: Task,
  provider: PaymentProvider,
  standing: PurchaseState,
  attempt: Attempt,
): Promise<Reply> {
  const { books, clock, request } = task
  // A generic provider can only be asked again. If it takes money for a void purchase, the refund follows.
  if (provider.cards === undefined)
    return await conclude(task, provider, await provider.charge(request, attempt), attempt)
  const nowMs = clock.nowMs()
  const found = await provider.cards.findCharge(request, attempt)
  if (found !== undefined) return await conclude(task, provider, found, attempt)
  const plan = planRetry(attempt, nowMs)
  const isSameDebt = attempt.purchaseId === standing.purchaseId && attempt.amount === standing.due
  if (plan === 'send' && standing.status === 'due' && isSameDebt)
    return await charge(task, provider, standing)
  // The next try begins a new attempt if the purchase is still due.
  if (isLost(attempt, nowMs)) await books.recordAttempt({ attemptId: attempt.id, status: 'cancelled' })
  return plan === 'wait' ? waitFor('bank') : unknown
}

/** What an order keeps of its payment. */
function describePaid({ livemode, reference }: ChargeOutcome, paidAmount: number): Facts {
  return {
    ...(reference && { paymentId: reference }),
    ...(livemode !== undefined && { paymentMode: livemode ? 'live' : 'test' }),
    paidAmount,
  }
}

async function conclude(
  task: Task,
  provider: PaymentProvider,
  outcome: ChargeOutcome,
  attempt?: Attempt,
): Promise<Reply> {
  const { books, order, orderId } = task
  const { amount = attempt?.amount ?? order.total, livemode, reason, reference, status } = outcome
  if (status === 'unknown') return unknown
  if (status === 'in_doubt') {
    // The wait for a new key counts from the first error.
    if (attempt !== undefined && !isInDoubt(attempt))
      await books.recordAttempt({ attemptId: attempt.id, status: 'pending', reason })
    return waitFor('bank')
  }
  if (status === 'paid') {
    await books.recordPayment({
      orderId,
      order,
      provider: provider.name,
      reference,
      amount,
      livemode,
      attemptId: attempt?.id,
    })
    return {
      answer: 'done',
      facts: { ...describePaid(outcome, amount), isInBooks: true },
    }
  }
  if (attempt !== undefined) await books.recordAttempt({ attemptId: attempt.id, status, reference, reason })
  if (status === 'pending') return waitFor('bank')
  if (provider.cards === undefined) return refuse(reason ?? status)
  return waitFor(status === 'no_card' ? 'no_card' : 'buyer')
}

/** The books have no purchase for the order: a restore has forgotten it, or it was a second chance of release 0.3.0. */
async function takeWithoutPurchase(task: Task): Promise<Reply> {
  const { order, provider, timeline } = task
  if (timeline === '' && order.purchaseId === undefined) return await takeWithoutBooks(task)
  const reason = 'the sale is not in the restored state'
  const parked =
    provider &&
    parkOnce(
      task,
      'forgotten',
      `${reason}. Check with the provider that no money was taken, then retry to cancel the order`,
    )
  return parked ?? refuse(reason)
}

/** Works as release 0.3.0 did. The payment is reported once the books take reports (reports.ts). */
async function takeWithoutBooks(task: Task): Promise<Reply> {
  const { order, provider, request } = task
  if (provider === undefined)
    return hasHeard(request, 'OrderWithdrawn') ? refuse('the sale was undone') : waitFor('payment')
  const hindrance = await checkEarlierOrders(task)
  if (hindrance !== undefined) return hindrance
  const outcome =
    (await provider.cards?.findCharge(request)) ??
    (await provider.charge(request, { amount: order.total, card: await provider.cards?.findCard(order) }))
  const { amount = order.total, reason, status } = outcome
  if (status === 'paid') return { answer: 'done', facts: describePaid(outcome, amount) }
  // There is no invoice that the buyer could pay instead, so a decline is final.
  return status === 'declined' ? refuse(reason ?? status) : unknown
}
