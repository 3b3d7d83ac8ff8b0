/** The observer's own reading of an order's purchase. It uses invoices and the story's acts, and never an order's account of them. */
import { sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { Act } from '../stories/stage.ts'
import type { View } from '../stories/view.ts'
import { findBill, sumCredit, sumInvoice } from './bills.ts'
import { type Episode, isLive, listPayments, type Scene, sumNet } from './episode.ts'

/** The order is neither cancelled nor on its way back. */
export const isActive = ({ state }: Json): boolean => state !== 'cancelled' && state !== 'returning'

/** The active orders of live purchases. */
export function listOrdered(view: View): { readonly order: Json; readonly purchase: Json }[] {
  return view.orders.filter(isActive).flatMap((order) => {
    const purchase = view.findPurchase(order.purchaseId)
    return purchase !== undefined && isLive(purchase) ? { order, purchase } : []
  })
}

/** The purchase that this one has replaced for the same person, if any. A merge or a link keeps the person. */
export function findPredecessor(scene: Scene, purchase: Json): Json {
  const old = scene.after.findPurchase(purchase?.replaces)
  const then = [...scene.past, scene].find(({ after }) => after.findPurchase(purchase?.id))
  if (old === undefined || then === undefined || old.auctionId !== purchase.auctionId) return undefined
  if (then.before.findPurchase(old.id)?.status === 'void') return undefined

  const isJoin = then.acts.some(({ name }) => /^(merge|link|unlink)/.test(name))
  return isJoin || then.after.resolve(old.bidderId) === then.after.resolve(purchase.bidderId)
    ? old
    : undefined
}

/** The ids of a purchase and of its predecessors, which all stand for one sale of one object. */
export const listLineage = (scene: Scene, purchase: Json): string[] =>
  purchase === undefined ? [] : [purchase.id, ...listLineage(scene, findPredecessor(scene, purchase))]

export interface PastAct {
  readonly act: Act
  readonly episode: Episode
}

export const listActs = (episodes: readonly Episode[], name: string): PastAct[] =>
  episodes.flatMap((episode) =>
    episode.acts.filter((act) => act.name === name).map((act) => ({ act, episode })),
  )

/** The latest release of the lot, unless staff have taken it back. One request can release several lots. */
export function findRelease(scene: Scene, purchase: Json, episodes: readonly Episode[]): PastAct | undefined {
  const lineage = listLineage(scene, purchase)
  const last = listActs(episodes, 'releasePurchase').findLast(({ act }) =>
    act.response.lots.some(({ purchaseId }: Json) => lineage.includes(purchaseId)),
  )
  return last?.act.body.released === false ? undefined : last
}

/** Whether staff have released the lot on purpose, and have not taken that back. It may not cover all that has happened since. */
export const isReleased = (scene: Scene, purchase: Json): boolean =>
  findRelease(scene, purchase, [...scene.past, scene]) !== undefined

/** `partly`: the bill has some money or credit, and the product chooses the lots that it pays for. */
export function judgePayment(view: View, purchase: Json): 'paid' | 'partly' | 'unpaid' {
  const bill = findBill(view, purchase)
  if (bill === undefined || purchase.lost) return 'partly'

  const invoice = view.findInvoice(purchase.invoiceId)
  if (invoice === undefined) {
    const buyers =
      view.findSale(bill.saleId)?.buyers.filter(({ bidderId }) => bill.family.includes(bidderId)) ?? []
    const discounts = buyers.flatMap(({ uninvoiced }) => uninvoiced.lines).filter(({ total }) => total < 0)
    const held =
      sumCredit(bill) + sumBy(buyers, ({ prepaid = 0 }) => prepaid) - sumBy(discounts, ({ total }) => total)
    if (held + bill.deposit < purchase.total) return 'unpaid'
    // Credit from another lot may still be refunded, so it pays for this one only on an invoice.
    const isOwnMoney =
      purchase.prepaid || (purchase.replaces !== undefined && bill.corrected >= purchase.total)
    return isOwnMoney && bill.net <= 0 && discounts.length === 0 ? 'paid' : 'partly'
  }

  const held = sumNet(listPayments([invoice]))
  const isReduced = invoice.creditNotes.length > 0 || invoice.lines.some(({ total }: Json) => total < 0)
  if (sumInvoice(invoice) <= 0) return isReduced ? 'partly' : 'paid'
  return held + sumCredit(bill) < (isReduced ? 1 : purchase.total) ? 'unpaid' : 'partly'
}

export const findParked = ({ parked }: View, orderId: string): Json =>
  parked.find(({ id, reason }) => id === orderId && reason !== undefined)

export const describeOrder = ({ auctionId, hold, id, path, state }: Json): string =>
  `the order ${id} of ${auctionId} is ${state}${hold ? ` (${hold})` : ''} after ${path.map(({ event }: Json) => event)}`
