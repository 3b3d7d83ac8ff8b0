/**
 * Lets staff carry out a step that has no provider, or whose order is parked.
 *
 * A mark is committed as the provider's reply would be, so the events that follow are the same.
 * Source: docs/internals/spec.md AFTER30.
 */
import { z } from 'zod'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { MarkOutcome, SaleOrderBody, StaffMark } from '../../protocol/office/after-sale.ts'
import { paymentMethods } from '../../protocol/office/billing/invoice-terms.ts'
import {
  type AwaitedMark,
  findAwaitedMark,
  hasEvent,
  holdReasons,
} from '../../protocol/office/order-marks.ts'
import { measureAsked, type OrderAccounting, type Standing } from './books/books.ts'
import { findObstacle, notePacking, readStandingOf } from './books/gate.ts'
import { hasHeard } from './books/replies.ts'
import { creditStep } from './kit/party.ts'
import type { Service } from './kit/service.ts'
import { type OrderRow, readOrders } from './kit/tables.ts'
import { reportPayment } from './payments/reports.ts'
import type { Facts } from './schema/events.ts'

export const serviceOfStep = { payment: 'payments', packing: 'distribution', delivery: 'delivery' } as const

/** For each mark: the state in which a service waits for it, and the event that follows. */
const tasks = {
  paid: { state: 'taking', event: 'PaymentTaken', step: 'payment' },
  packed: { state: 'preparing', event: 'OrderPrepared', step: 'packing' },
  delivered: { state: 'delivering', event: 'OrderDelivered', step: 'delivery' },
  returned: { state: 'unpreparing', event: 'OrderUnprepared', step: undefined },
  refunded: { state: 'refunding', event: 'PaymentRefunded', step: undefined },
} as const

const failures = { payment: 'PaymentRefused', packing: 'PreparationFailed', delivery: 'DeliveryFailed' }

/** How long a mark waits for events that are still travelling between the services. */
const travelMs = 3_000
const pollMs = 50

const text = z.string().regex(/^[^\0]{1,256}$/)
export const taskAnswer = z.object({
  id: text,
  state: text,
  by: text,
  isDone: z.boolean(),
  reason: text.exactOptional(),
  trackingNumber: text.exactOptional(),
  method: z.enum(paymentMethods).exactOptional(),
  expectedAmount: z.number().exactOptional(),
  sendAgain: z.boolean().exactOptional(),
})
type TaskAnswer = z.infer<typeof taskAnswer>
type TaskOutcome = 'committed' | 'has_provider' | 'on_invoice' | 'not_waiting' | { readonly conflict: string }

function listFacts({
  by,
  id,
  isDone,
  method = 'transfer',
  reason,
  state,
  trackingNumber,
}: TaskAnswer): Facts {
  if (!isDone) return { reason: reason ?? 'marked as failed by staff' }
  return {
    ...creditStep(state, 'staff'),
    ...(state === 'taking' && { paymentId: `staff-${id}`, paymentMethod: method, markedBy: by }),
    ...(state === 'refunding' && { refundId: `staff-${id}` }),
    ...(state === 'delivering' && trackingNumber !== undefined && { trackingNumber }),
  }
}

/** Why the books do not let staff mark this task as done. */
function findConflict({ facts, state }: OrderRow, standing: Standing): string | undefined {
  if (state === 'preparing' || state === 'delivering') {
    const obstacle = facts.isAsked ? undefined : findObstacle(facts, standing)
    return obstacle && `the lot may not leave, because ${obstacle}`
  }
  if (state !== 'taking' || !('purchaseId' in standing)) return undefined
  const { hold = 'unpaid', status } = standing
  if (status === 'void') return 'the purchase was voided'
  if (status === 'due' && measureAsked(standing) === 0)
    return 'a deposit or credit covers the lot, so issue its invoice'
  return hold === 'unpaid' || hold === 'unmatched'
    ? undefined
    : `${holdReasons[hold]}: record a payment on the invoice`
}

/** A mark records whatever the books say, so it must not stand for more or less than staff have confirmed. */
function checkAmount({ expectedAmount, state }: TaskAnswer, standing: Standing): string | undefined {
  if (expectedAmount === undefined || !('purchaseId' in standing)) return undefined
  const current = { taking: measureAsked(standing), refunding: standing.spare }[state] ?? expectedAmount
  return current === expectedAmount ? undefined : 'the amount has changed, so open the order again'
}

/** A lot that was sold again must not go on while an earlier buyer may still have it. */
async function checkEarlierBuyers(
  service: Service,
  { facts, state }: OrderRow,
  books: OrderAccounting | undefined,
): Promise<string | undefined> {
  const ids = facts.order?.earlierOrderIds?.split(' ')
  if (state !== 'taking' || ids === undefined) return undefined

  for (const earlier of await readOrders(service.reader, ids)) {
    if (earlier.state === 'refused' || earlier.state === 'refunded') continue
    const standing = await readStandingOf(books, earlier, true)
    if (hasHeard(earlier, 'OrderRecalled') || (standing.status === 'void' && standing.isHandedOver))
      return `the lot left under order ${earlier.orderId}, so settle that order first`
  }
  return undefined
}

/** A mark follows a corrected purchase, and `paid` means that the rest is paid. */
function listBookFacts(state: string, standing: Standing): Facts {
  if (!('purchaseId' in standing) || (state !== 'taking' && state !== 'preparing')) return {}
  const { amendment } = standing
  return {
    ...(amendment && { amendment }),
    ...(state === 'taking' && { paidAmount: measureAsked(standing) }),
  }
}

/** The books learn it first, so that payments finds it there before it could void the purchase. Resolves with any objection. */
async function sendAgain(
  books: OrderAccounting | undefined,
  { by, id: orderId, state }: TaskAnswer,
  standing: Standing,
): Promise<string | undefined> {
  if (state !== 'delivering' && state !== 'unpreparing')
    return 'only a lot whose delivery has failed can be sent again'
  if (!('purchaseId' in standing)) return 'the order has no purchase, so it cannot be sent again'
  const isRecorded = await books?.repeatShipment({ purchaseId: standing.purchaseId, orderId, by })
  return isRecorded ? undefined : 'the purchase was voided, or the lot is lost or collected'
}

/** Runs in the service that has the task. */
export async function answerTask(
  service: Service,
  answer: TaskAnswer,
  books: OrderAccounting | undefined,
): Promise<TaskOutcome> {
  const { id: orderId, isDone, state } = answer
  const [row] = await readOrders(service.reader, [orderId])
  if (row?.state !== state) return 'not_waiting'
  if (state === 'refunding' && row.facts.isPaidElsewhere === true) return 'on_invoice'

  const standing = await readStandingOf(books, row, true)
  const conflict = findConflict(row, standing)
  if (isDone && conflict !== undefined) return { conflict }
  // A provider that is still being asked might carry out the step a second time.
  const { waitsFor } = row.facts
  const refusesAddress = !isDone && 'purchaseId' in standing && standing.changedAddress !== undefined
  const isHeldBack =
    conflict === undefined
      ? refusesAddress && waitsFor === 'address'
      : waitsFor === 'clearance' || waitsFor === 'address'
  if (!service.isForStaff(row) && row.parked === null && !isHeldBack) return 'has_provider'

  const objection =
    isDone && (checkAmount(answer, standing) ?? (await checkEarlierBuyers(service, row, books)))
  if (objection) return { conflict: objection }

  const hindrance = answer.sendAgain && (await sendAgain(books, answer, standing))
  if (hindrance) return { conflict: hindrance }
  if (isDone && state === 'preparing' && !row.facts.isAsked)
    await notePacking(books, standing, row.facts.readyFor)

  // A delivery that is parked has the carrier's reason, which stands unless staff give their own.
  const carriersReason = state === 'delivering' && row.parked !== null ? row.facts.reason : undefined
  const explained = { ...(carriersReason && { reason: carriersReason }), ...answer }
  const facts = { ...listFacts(explained), ...(isDone && listBookFacts(state, standing)) }
  await service.answer({ orderId, state, answer: isDone ? 'done' : 'refused', facts })
  if (books !== undefined && facts.paidAmount) await reportMarked(service, books, orderId, standing)
  return 'committed'
}

/** The payment would be reported shortly anyway, but staff may mark the next step before that. */
async function reportMarked(
  service: Service,
  books: OrderAccounting,
  orderId: string,
  standing: Standing,
): Promise<void> {
  const [row] = await readOrders(service.reader, [orderId])
  if (row?.facts.markedBy !== undefined) await reportPayment({ books, provider: undefined }, row, standing)
}

/** Whether the order already shows this mark. A step that somebody else carried out does not count. */
function isMarked(order: SaleOrderBody, { status, step }: StaffMark): boolean {
  if (status === 'failed')
    return (step === undefined ? Object.values(failures) : [failures[step]]).some((one) =>
      hasEvent(order, one),
    )
  const task = tasks[status]
  return hasEvent(order, task.event) && (task.step === undefined || order.providers?.[task.step] === 'staff')
}

/** A repeated mark changes nothing, so it must not seem to have recorded other details. */
function findDroppedDetail(
  order: SaleOrderBody,
  { sendAgain, status, trackingNumber }: StaffMark,
): string | undefined {
  if (sendAgain && order.sentAgainAs === undefined)
    return 'the order was already marked without sending it again'
  if (status !== 'delivered' || trackingNumber === undefined || trackingNumber === order.trackingNumber)
    return undefined
  const known =
    order.trackingNumber === undefined
      ? 'without a tracking number'
      : `with the tracking number ${order.trackingNumber}`
  return `the order is already delivered ${known}, so ${trackingNumber} was not recorded`
}

function fits(awaited: AwaitedMark, { status, step = awaited.step }: StaffMark): boolean {
  return status === 'failed' ? awaited.canFail && step === awaited.step : status === awaited.mark
}

function describeRefusal(outcome: TaskOutcome, { step }: AwaitedMark): string | undefined {
  if (outcome === 'has_provider')
    return `a provider handles the ${step}, so it can be marked only if the order is parked`
  if (outcome === 'on_invoice') return 'the buyer paid the invoice, so record the refund there'
  return typeof outcome === 'object' ? outcome.conflict : undefined
}

interface Services {
  readOrder(id: string): Promise<SaleOrderBody | undefined>
  answerTask(service: (typeof serviceOfStep)[AwaitedMark['step']], answer: TaskAnswer): Promise<TaskOutcome>
}

/** Resolves with the order once it shows the mark, or after `travelMs`. Repeating a mark changes nothing. */
export async function markOrder(
  services: Services,
  clock: Clock,
  mark: StaffMark,
): Promise<MarkOutcome | undefined> {
  const { status, step: _, addressVersion: _version, ...details } = mark
  const untilMs = clock.monotonicMs() + travelMs
  let wanted = mark
  let isCommitted = false
  for (; ; await sleep(clock, pollMs)) {
    const order = await services.readOrder(mark.id)
    if (order === undefined) return undefined
    // After a bounce or a higher price, another mark would look like a repeat and record nothing.
    if (!isCommitted && status === 'paid' && order.state !== 'created' && order.due)
      return { conflict: 'the order is past its payment step, so record the payment on the invoice' }
    if (isMarked(order, wanted)) {
      const conflict = findDroppedDetail(order, {
        ...mark,
        sendAgain: mark.sendAgain === true && !isCommitted,
      })
      return conflict === undefined ? { order } : { conflict }
    }
    const awaited = findAwaitedMark(order)
    if (awaited === undefined)
      return { conflict: `the order is already ${order.collected ? 'collected' : order.state}` }
    if (!fits(awaited, wanted)) return { conflict: `the order is waiting to be ${awaited.mark}` }
    // If the order moves on meanwhile, `failed` must not hit the next step.
    wanted = { ...mark, step: awaited.step }
    if (!isCommitted) {
      const answer = { ...details, state: tasks[awaited.mark].state, isDone: status !== 'failed' }
      const outcome = await services.answerTask(serviceOfStep[awaited.step], answer)
      const conflict = describeRefusal(outcome, awaited)
      if (conflict !== undefined) return { conflict }
      isCommitted = outcome === 'committed'
    }
    if (clock.monotonicMs() < untilMs) continue
    return isCommitted ? { order } : { conflict: `the ${awaited.step} is not due yet: try again shortly` }
  }
}
