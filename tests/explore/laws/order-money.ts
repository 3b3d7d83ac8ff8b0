/** Laws 1 to 5 for after-sale orders. */

import { isEqual, sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { checkWithin, findBill, formatRange, listChangedBills, sumInvoice } from './bills.ts'
import { isCarried, isLive, listAttempts, listNew, listPayments, type Scene, sumNet } from './episode.ts'
import { hasAnyCause } from './holds.ts'
import {
  describeOrder,
  findParked,
  findPredecessor,
  isActive,
  isReleased,
  judgePayment,
  listLineage,
  listOrdered,
} from './order-facts.ts'
import { findBalance, visitAs } from './reading.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

const listDone = ({ providerCalls }: View, wanted: string): Json[] =>
  providerCalls.filter(({ answer, want }) => want === wanted && answer === 'done')

/** Law 1. `booksMatchWorld` compares the books with the payment provider. */
export function* orderIsPaidOnce(scene: Scene): Generator<Verdict> {
  const { acts, after, stripe } = scene
  const chargedIds = [
    ...listDone(after, 'taking').map(({ order }) => order.purchaseId),
    ...stripe.charges.map(({ metadata }) => metadata.purchase_id),
  ]
  for (const { order, purchase } of listOrdered(after)) {
    const lineage = listLineage(scene, purchase)
    const count = chargedIds.filter((id) => lineage.includes(id)).length
    if (count > 0)
      yield check(
        'a provider charges once for a lot',
        count === 1,
        `${count} charges: ${describeOrder(order)}`,
      )

    const isMarked = acts.some(({ body, path }) => body.status === 'paid' && path.includes(order.id))
    if (isMarked && scene.before.findOrder(order.id)?.state === 'created')
      yield check(
        'a payment that staff mark is in the books',
        judgePayment(after, purchase) !== 'unpaid',
        describeOrder(order),
      )
  }
}

/** The orders from before the episode whose purchase it has replaced for the same person. */
function listCorrected(scene: Scene): { readonly earlier: Json; readonly purchase: Json }[] {
  const { after, before } = scene
  return listNew(before.purchases, after.purchases)
    .filter(isLive)
    .flatMap((purchase) => {
      const old = findPredecessor(scene, purchase)
      const earlier = before.orders.find((order) => isActive(order) && order.purchaseId === old?.id)
      return earlier === undefined ? [] : { earlier, purchase }
    })
}

const sumRefunded = (view: View): number =>
  sumBy(listDone(view, 'refunding'), ({ order }) => order.total) -
  sumNet(listPayments(view.invoices).filter((one) => one.kind === 'refund' && !isCarried(one)))

/** Law 2. */
export function* orderKeepsItsMoney(scene: Scene): Generator<Verdict> {
  const { after, before, struck } = scene
  // A correction can free a lot, whose delivery then fails.
  const hasFailed = listNew(before.providerCalls, after.providerCalls).some(
    ({ answer }) => answer === 'refused',
  )
  for (const { earlier } of hasFailed ? [] : listCorrected(scene))
    yield check(
      'a correction alone refunds nothing',
      sumRefunded(after) === sumRefunded(before),
      describeOrder(after.findOrder(earlier.id)),
    )

  for (const { actor, body, code, path } of struck ? [] : listAttempts(scene, 'undoPayment')) {
    const [, , invoiceId, , paymentId] = decodeURIComponent(path).split('/')
    const { payments = [], refunded } = before.findInvoice(invoiceId) ?? {}
    const { method, provider } = payments.find(({ id }: Json) => id === paymentId) ?? {}
    if (actor === 'olga' && body.bounced && method === 'cheque' && provider === 'staff' && refunded === 0)
      yield check(
        'a cheque that was marked on an order can bounce',
        code === undefined,
        `${path} got ${code}`,
      )
  }
}

/** Law 3. */
export function* orderSurvivesCorrection(scene: Scene): Generator<Verdict> {
  for (const { earlier, purchase } of listCorrected(scene)) {
    const order = scene.after.findOrder(earlier.id)
    const keepsSteps =
      isEqual(order.path.slice(0, earlier.path.length), earlier.path) &&
      (earlier.state !== 'delivered' || order.state === 'delivered')
    yield check(
      'a replacement for the same person keeps the order and its steps',
      order.purchaseId === purchase.id && keepsSteps,
      `${purchase.id} replaces ${earlier.purchaseId}, and ${describeOrder(order)}`,
    )
  }
}

/** Law 4. */
export async function* orderShowsTheBooks(scene: Scene): AsyncGenerator<Verdict> {
  const { after, unexplained } = scene
  const changed = listChangedBills(scene)
  for (const { order, purchase } of listOrdered(after)) {
    const ordered = [order.hammerPrice, order.premium, order.fee, order.tax, order.total, order.quantity]
    const booked = [
      purchase.price,
      purchase.premium,
      purchase.fee,
      purchase.tax,
      purchase.total,
      purchase.quantity,
    ]
    yield check(
      'an order has the amounts of its purchase',
      isEqual(ordered, booked),
      `${purchase.id} has [${booked}], and its order [${ordered}]`,
    )

    const bill = changed.find(
      ({ family, saleId }) => saleId === purchase.saleId && family.includes(purchase.payerId),
    )
    if (bill === undefined) continue
    const rule = "an order's page asks for what the payer owes"
    if (bill.invoices.some((one) => one.bidderId !== purchase.payerId && sumInvoice(one) !== 0)) {
      yield exempt(rule, 'joined records have separate invoices')
      continue
    }

    const due = unexplained.findDue({ ...bill, writtenOff: 0 })
    yield* await visitAs(scene, after.resolve(purchase.payerId), `order/${order.id}`, ({ text }) =>
      checkWithin(
        rule,
        findBalance(text) ?? 0,
        due,
        `${purchase.payerId} owes ${formatRange(due)}, and reads: ${text}`,
      ),
    )
  }
}

/** Law 5. */
export function* paidOrderIsPaid(scene: Scene): Generator<Verdict> {
  const { after, before } = scene
  const isTaken = (order: Json): boolean => order?.path.some(({ event }: Json) => event === 'PaymentTaken')
  for (const { order, purchase } of listOrdered(after)) {
    const payment = judgePayment(after, purchase)
    const detail = `${purchase.id} is ${payment}, and ${describeOrder(order)}`
    if (isTaken(order) && !isTaken(before.findOrder(order.id)))
      yield check('only money makes an order paid', payment !== 'unpaid', detail)

    const isWaiting = ['paid', 'prepared'].includes(order.state) && !order.withCarrier
    // Law 14 judges the holds of a lot that is paid.
    const isClear = payment === 'unpaid' || (payment === 'paid' && !hasAnyCause(scene, order))
    if (isWaiting && isClear && !isReleased(scene, purchase))
      yield check(
        'an order says that it is held exactly if its money has gone',
        (order.hold !== undefined) === (payment === 'unpaid'),
        detail,
      )
    if (order.hold === 'written_off' && purchase.invoiceId !== undefined)
      yield check(
        'an order blames a write-off only if there is one',
        Boolean(findBill(after, purchase)?.writtenOff),
        detail,
      )

    const { reason } = findParked(after, order.id) ?? {}
    if (reason !== undefined)
      yield check('a parked order blames no restore that never was', !reason.includes('restore'), reason)
  }
}
