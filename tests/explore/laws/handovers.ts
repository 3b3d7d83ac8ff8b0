/** Law 14. It compares the orders with the books, and with what the warehouse and the carrier were asked to do. */

import type { Json } from '../steps.ts'
import type { Act } from '../stories/stage.ts'
import type { View } from '../stories/view.ts'
import { isLive, listNew, type Scene } from './episode.ts'
import { type Holds, judgeHolds, mayBeHeld, mayBeReleasedForShipping } from './holds.ts'
import {
  describeOrder,
  findParked,
  isActive,
  isReleased,
  judgePayment,
  listLineage,
  listOrdered,
} from './order-facts.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

const hasEvent = (order: Json, wanted: string): boolean =>
  order?.path.some(({ event }: Json) => event === wanted) === true

const listParcels = ({ providerCalls }: View): Json[] =>
  providerCalls.filter(({ answer, want }) => want === 'delivering' && answer !== 'refused')

/** The orders that a provider was first asked to pack or deliver in this episode, or that staff have marked so. */
function listSent({ acts, after, before }: Scene): Json[] {
  const asked = listNew(before.providerCalls, after.providerCalls).filter(
    ({ want }) => want === 'preparing' || want === 'delivering',
  )
  // One request can mark several orders, and its response lists those that took the mark.
  const isNamed = ({ path, response }: Act, orderId: string): boolean =>
    path.includes(orderId) || response?.orders?.some(({ id }: Json) => id === orderId) === true
  const isMarked = (order: Json, status: string, event: string): boolean =>
    acts.some((act) => act.body.status === status && isNamed(act, order.id)) &&
    !hasEvent(before.findOrder(order.id), event)
  return after.orders.filter(
    (order) =>
      asked.some(({ orderId }) => orderId === order.id) ||
      isMarked(order, 'packed', 'OrderPrepared') ||
      isMarked(order, 'delivered', 'OrderDelivered'),
  )
}

/** The books may have allowed it at either end of the episode. */
function* checkPermission(scene: Scene, order: Json): Generator<Verdict> {
  const { acts, after, before, past } = scene
  const earlier = before.findPurchase(before.findOrder(order.id)?.purchaseId)
  const purchase = after.findPurchase(order.purchaseId)
  const wasCollected =
    earlier?.collectedAt !== undefined && acts.every(({ body }) => body.collected !== false)
  yield check(
    'a collected or voided lot is not sent',
    !wasCollected && earlier?.status !== 'void',
    describeOrder(order),
  )

  const rule = 'an unpaid lot is not sent'
  if (purchase === undefined || !isLive(purchase)) return yield exempt(rule, 'its sale has been undone since')
  if (isReleased(scene, purchase) || isReleased(scene, purchase, past))
    return yield exempt(rule, 'staff released it')

  const payments = [judgePayment(after, purchase), earlier && judgePayment(before, earlier)]
  if (payments.includes('partly') && !payments.includes('paid'))
    yield exempt(rule, 'its bill is partly paid or credited')
  else yield check(rule, payments.includes('paid'), describeOrder(order))
}

const rulesByHold: readonly (readonly [keyof Holds, string])[] = [
  ['disputed', 'a lot whose payment is disputed stays'],
  ['shipping', 'a lot whose shipping is unpaid stays'],
  ['staff', 'a lot that staff hold stays'],
]

/** A lot that was held at both ends of the episode has not been sent, and its order says that it is held. */
function* checkHolds(scene: Scene, order: Json, purchase: Json): Generator<Verdict> {
  const { before } = scene
  const earlier = before.findOrder(order.id)
  const earlierPurchase = before.findPurchase(earlier?.purchaseId)
  const isInHouse = (one: Json): boolean =>
    ['paid', 'released', 'prepared'].includes(one.state) && !one.withCarrier
  if (earlierPurchase === undefined || !isInHouse(earlier)) return

  const was = judgeHolds(scene, earlierPurchase, 'before')
  const now = judgeHolds(scene, purchase)
  const isSent = listSent(scene).includes(order)
  for (const [hold, rule] of rulesByHold) {
    if (was[hold] === 'yes' && now[hold] === 'yes') yield check(rule, !isSent, describeOrder(order))
    else if (isSent && was[hold] !== 'no' && now[hold] !== 'no')
      yield exempt(rule, 'the money on its bill may be for other lots')

    if (now[hold] === 'yes' && isInHouse(order))
      yield check('a held order says so', order.hold !== undefined, `${hold}: ${describeOrder(order)}`)
    if (order.hold === hold)
      yield check('an order names only a hold that it has', now[hold] !== 'no', describeOrder(order))
  }
}

function* checkParcels(scene: Scene): Generator<Verdict> {
  const { after, before } = scene
  const findPurchase = ({ orderId }: Json): Json => after.findPurchase(after.findOrder(orderId)?.purchaseId)
  for (const parcel of listNew(before.providerCalls, listParcels(after))) {
    const purchase = findPurchase(parcel)
    const lineage = listLineage(scene, purchase)
    const count = listParcels(after).filter((one) => lineage.includes(findPurchase(one)?.id)).length
    yield check('the carrier gets a lot once', count === 1, `it got ${parcel.order.auctionId} ${count} times`)

    const rule = "a parcel goes to its buyer's address"
    const addresses = [before, after].map(({ people }) => people[purchase?.payerId]?.postalAddress)
    if (after.people[purchase?.payerId] === undefined) yield exempt(rule, 'the buyer has asked for erasure')
    else
      yield check(
        rule,
        addresses.includes(parcel.delivery.address),
        `${purchase.id} went to ${JSON.stringify(parcel.delivery)}`,
      )
  }
}

/** The states in which an order may rest although its lot may leave, because staff or a slow provider must act. */
function listRestingStates({ stage }: Scene): string[] {
  const { orderMode, services } = stage.deployment
  const isSlow = (want: string): boolean =>
    orderMode === 'staff' || services.providers.answers.get(want) === 'pending'
  return [
    'delivered',
    ...(isSlow('preparing') ? ['paid', 'released'] : []),
    ...(isSlow('delivering') ? ['prepared'] : []),
  ]
}

function* checkProgress(scene: Scene, order: Json, purchase: Json): Generator<Verdict> {
  const { after, before } = scene
  const payment = judgePayment(after, purchase)
  const detail = `${purchase.id} is ${payment}, and ${describeOrder(order)}`
  const isParked = findParked(after, order.id) !== undefined

  const rule = 'a lot that may leave goes on by itself'
  const hasRival = after.orders.some(
    (one) => one.auctionId === order.auctionId && one.state !== 'cancelled' && hasEvent(one, 'SaleUndone'),
  )
  const holds = judgeHolds(scene, purchase)
  const isReleasedUnpaid = isReleased(scene, purchase) && !mayBeReleasedForShipping(scene, purchase)
  const isCleared = payment === 'paid' || (payment === 'unpaid' && isReleasedUnpaid)
  if (isCleared && !Object.values(holds).includes('yes')) {
    if (hasRival) yield exempt(rule, 'an undone order of the lot has not ended')
    else if (mayBeHeld(holds)) yield exempt(rule, 'a dispute or shipping on its bill may be for it')
    else yield check(rule, listRestingStates(scene).includes(order.state), detail)
  }

  const isCollected = purchase.collectedAt !== undefined
  if (purchase.invoiceId !== undefined)
    yield check(
      'an order is delivered exactly if its invoice shows the lot as handed over',
      isCollected === (order.state === 'delivered'),
      `collected: ${isCollected}. ${detail}`,
    )

  const earlier = before.findOrder(order.id)
  const hadLeft =
    hasEvent(earlier, 'OrderDelivered') || listParcels(before).some(({ orderId }) => orderId === order.id)
  if (
    hadLeft &&
    payment === 'unpaid' &&
    !isReleased(scene, purchase) &&
    judgePayment(before, before.findPurchase(earlier.purchaseId)) === 'paid'
  )
    yield check('staff are told if a lot that has left is unpaid again', isParked, detail)
}

function* checkOrders({ after }: Scene): Generator<Verdict> {
  for (const purchase of after.purchases) {
    const orders = after.orders.filter(({ purchaseId }) => purchaseId === purchase.id)
    const detail = `${purchase.id} is ${purchase.status}, and has: ${orders.map(describeOrder).join('; ')}`
    if (isLive(purchase))
      yield check(
        'a purchase has one order',
        orders.length > 0 && orders.filter(isActive).length <= 1,
        detail,
      )
    else if (orders.length > 0)
      yield check(
        'an undone sale withdraws its order',
        orders.every((order) => !isActive(order) || hasEvent(order, 'SaleUndone')),
        detail,
      )
  }
}

export function* lotLeavesOnce(scene: Scene): Generator<Verdict> {
  const { after, stage } = scene
  if (stage.deployment.orderMode === undefined) return

  yield* checkOrders(scene)
  yield* checkParcels(scene)
  for (const order of listSent(scene)) yield* checkPermission(scene, order)
  for (const { order, purchase } of listOrdered(after)) {
    yield* checkHolds(scene, order, purchase)
    yield* checkProgress(scene, order, purchase)
  }

  const { answers } = stage.deployment.services.providers
  for (const { answer, id, want } of after.providerCalls)
    if (want === 'delivering' && answers.get(want) !== 'pending')
      yield check(
        'a request to the carrier is followed to its end',
        answer !== 'pending',
        `${id} is not repeated`,
      )
}
