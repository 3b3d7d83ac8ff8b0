/** Law 14. It compares the orders with the books, and with what the warehouse and the carrier were asked to do. */

import type { Json } from '../steps.ts'
import type { Act } from '../stories/stage.ts'
import type { View } from '../stories/view.ts'
import { isLive, listNew, type Scene } from './episode.ts'
import {
  confirmsAddress,
  type Holds,
  hasAnyCause,
  hasCause,
  hasMoved,
  holdKinds,
  isDebtReleased,
  isReleaseFresh,
  judgeHolds,
} from './holds.ts'
import { describeOrder, findParked, isActive, judgePayment, listLineage, listOrdered } from './order-facts.ts'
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
  const { acts, after, before } = scene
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
  if (isDebtReleased(scene, purchase, 'after') || (earlier && isDebtReleased(scene, earlier, 'before')))
    return yield exempt(rule, 'staff released this debt')

  const payments = [judgePayment(after, purchase), earlier && judgePayment(before, earlier)]
  if (payments.includes('partly') && !payments.includes('paid'))
    yield exempt(rule, 'its bill is partly paid or credited')
  else yield check(rule, payments.includes('paid'), describeOrder(order))
}

const rulesByHold: Readonly<Record<keyof Holds, string>> = {
  disputed: 'a lot whose payment is disputed stays',
  shipping: 'a lot whose shipping is unpaid stays',
  staff: 'a lot that staff hold stays',
  address: 'a lot whose address has changed stays',
}

const isInHouse = (order: Json): boolean =>
  ['paid', 'released', 'prepared'].includes(order.state) && !order.withCarrier

/** A lot that was held at both ends of the episode has not been sent, and its order says that it is held. */
function* checkHolds(scene: Scene, order: Json): Generator<Verdict> {
  const { before } = scene
  const earlier = before.findOrder(order.id)
  const now = judgeHolds(scene, order)
  const detail = describeOrder(order)
  for (const hold of holdKinds) {
    if (now[hold] && isInHouse(order))
      yield check('a held order says so', order.hold !== undefined, `${hold}: ${detail}`)
    if (order.hold === hold)
      yield check('an order names only a hold that it has', hasCause(scene, order, hold), detail)
  }
  if (before.findPurchase(earlier?.purchaseId) === undefined || !isInHouse(earlier)) return

  const was = judgeHolds(scene, earlier, 'before')
  const isSent = listSent(scene).includes(order)
  for (const hold of holdKinds) if (was[hold] && now[hold]) yield check(rulesByHold[hold], !isSent, detail)

  // `judgeHolds` follows only releases, lifts, confirmations and causes.
  const ended = holdKinds.find(
    (hold) => earlier.hold === hold && order.hold === undefined && !order.collected,
  )
  if (ended !== undefined)
    yield check(
      'a hold ends only by a release, a lift or the end of its cause',
      !now[ended],
      `${ended}: ${detail}`,
    )
}

function* checkParcels(scene: Scene): Generator<Verdict> {
  const { after, before } = scene
  const findPurchase = ({ orderId }: Json): Json => after.findPurchase(after.findOrder(orderId)?.purchaseId)
  for (const parcel of listNew(before.providerCalls, listParcels(after))) {
    const purchase = findPurchase(parcel)
    const lineage = listLineage(scene, purchase)
    const count = listParcels(after).filter((one) => lineage.includes(findPurchase(one)?.id)).length
    yield check('the carrier gets a lot once', count === 1, `it got ${parcel.order.auctionId} ${count} times`)

    const packing = after.providerCalls.find(
      ({ orderId, want }) => orderId === parcel.orderId && want === 'preparing',
    )
    if (packing !== undefined && ![...scene.past, scene].some((one) => confirmsAddress(one, parcel.orderId)))
      yield check(
        'a parcel goes to the address that was packed',
        (packing as Json).delivery.address === parcel.delivery.address,
        `${parcel.orderId} was packed for ${JSON.stringify(packing.delivery)}, and went to ${JSON.stringify(parcel.delivery)}`,
      )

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
  const isKept = hasCause(scene, order, 'staff') || hasMoved(scene, order)
  const isPaidAndFree = payment === 'paid' && !hasAnyCause(scene, order)
  const isRefused = after.providerCalls.some(
    ({ answer, orderId, want }) => orderId === order.id && want === 'delivering' && answer === 'refused',
  )
  if (isRefused && order.state === 'prepared')
    yield check("a carrier's refusal waits for staff", isParked || order.hold !== undefined, detail)
  else if (isPaidAndFree || (payment !== 'partly' && !isKept && isReleaseFresh(scene, purchase))) {
    if (hasRival) yield exempt(rule, 'an undone order of the lot has not ended')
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
    !isDebtReleased(scene, purchase, 'after') &&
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
    yield* checkHolds(scene, order)
    yield* checkProgress(scene, order, purchase)
  }

  const { answers } = stage.deployment.services.providers
  // A retry would carry the new address, so it waits until staff have confirmed that.
  for (const { answer, id, orderId, want } of after.providerCalls)
    if (
      want === 'delivering' &&
      answers.get(want) !== 'pending' &&
      after.findOrder(orderId)?.hold !== 'address'
    )
      yield check(
        'a request to the carrier is followed to its end',
        answer !== 'pending',
        `${id} is not repeated`,
      )
}
