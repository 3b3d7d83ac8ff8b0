/** The observer's own reading of what holds a lot although it is paid: a dispute, unpaid shipping, or staff. */
import { sumBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { type Bill, findBill, sumCredit, sumInvoice } from './bills.ts'
import { type Episode, isCarried, listPayments, type Scene, sumNet } from './episode.ts'
import { findLastAct, isReleased, listLineage } from './order-facts.ts'

/** `maybe`: the product chooses which lots and lines the bill's money pays for. */
type Certainty = 'yes' | 'maybe' | 'no'

export type Holds = Readonly<Record<'disputed' | 'shipping' | 'staff', Certainty>>

const listRows = (view: View, { family, saleId }: Bill): Json[] =>
  view.findSale(saleId)?.buyers.filter(({ bidderId }) => family.includes(bidderId)) ?? []

/** Nothing on the bill was corrected, reduced or paid with other money than its own payments. */
function isPlain(view: View, bill: Bill): boolean {
  const lines = [...bill.invoices, ...listRows(view, bill).map(({ uninvoiced }) => uninvoiced)].flatMap(
    (one) => one.lines,
  )
  return (
    bill.family.length === 1 &&
    bill.deposit + sumCredit(bill) === 0 &&
    bill.invoices.every(({ creditNotes }) => creditNotes.length === 0) &&
    lines.every(({ total }) => total >= 0) &&
    !listPayments(bill.invoices).some((one) => isCarried(one) || one.kind === 'refund')
  )
}

/** The open and lost disputes whose money may have reached the bill. A partner's card can pay it too. */
function listDisputes(view: View, bill: Bill): Json[] {
  const shownIds = bill.invoices.flatMap(({ disputes = [] }) => disputes).map(({ reference }) => reference)
  const isOfBill = ({ id, metadata }: Json): boolean =>
    shownIds.includes(id) ||
    (metadata.book_id === bill.saleId &&
      bill.family.some((one) => view.shareBill(bill.saleId, one, metadata.buyer_id)))
  return view.disputes.filter((one) => one.status !== 'won' && isOfBill(one))
}

function judgeDispute(view: View, bill: Bill, purchase: Json): Certainty {
  const open = listDisputes(view, bill).filter(({ status }) => status === 'needs_response')
  if (open.length === 0) return 'no'
  if (!isPlain(view, bill) || bill.net < 0 || purchase.replaces !== undefined) return 'maybe'
  if (open.some(({ metadata }) => metadata.purchase_id === purchase.id)) return 'yes'

  // A charge that names a purchase has paid for that one alone.
  if (open.every(({ metadata }) => view.findPurchase(metadata.purchase_id)?.status === 'live')) return 'no'
  const money =
    sumNet(listPayments(bill.invoices)) + sumBy(listRows(view, bill), ({ prepaid = 0 }) => prepaid)
  return money - sumBy(open, ({ amount }) => amount) < purchase.total && bill.net === 0 ? 'yes' : 'maybe'
}

const hasShipping = ({ lines }: Json): boolean =>
  lines.some(({ credited, kind, total }: Json) => kind === 'shipping' && !credited && total > 0)

function judgeShipping(view: View, bill: Bill, purchase: Json): Certainty {
  const unpaid = bill.invoices.filter((invoice) => hasShipping(invoice) && sumInvoice(invoice) > 0)
  const coming = listRows(view, bill).find(({ uninvoiced }) => hasShipping(uninvoiced))?.uninvoiced
  if (unpaid.length === 0 && coming === undefined) return 'no'
  if (!isPlain(view, bill) || purchase.replaces !== undefined) return 'maybe'
  if (unpaid.some(({ id }) => id === purchase.invoiceId)) return 'yes'

  const isComingOwed = coming !== undefined && bill.net > sumBy(bill.invoices, sumInvoice)
  return isComingOwed && coming.purchases.every(({ id }: Json) => id === purchase.id) ? 'yes' : 'maybe'
}

function isHeldByStaff(scene: Scene, purchase: Json, episodes: readonly Episode[]): boolean {
  const { act } = findLastAct(listLineage(scene, purchase), 'hold', episodes) ?? {}
  return act !== undefined && act.body.held !== false
}

/** Whether a dispute has begun since the lot's last release, which then may not cover it. */
function isOvertaken(scene: Scene, view: View, purchase: Json, episodes: readonly Episode[]): boolean {
  const bill = findBill(view, purchase)
  const { episode } = findLastAct(listLineage(scene, purchase), 'release', episodes) ?? {}
  if (bill === undefined || episode === undefined) return false
  return listDisputes(view, bill).some(({ id }) => !episode.before.disputes.some((one) => one.id === id))
}

/** What holds the lot at one end of the episode, after any release. */
export function judgeHolds(scene: Scene, purchase: Json, end: 'before' | 'after' = 'after'): Holds {
  const view = scene[end]
  const episodes = end === 'before' ? scene.past : [...scene.past, scene]
  const staff = isHeldByStaff(scene, purchase, episodes) ? 'yes' : 'no'
  const bill = findBill(view, purchase)
  if (bill === undefined) return { disputed: 'no', shipping: 'no', staff }

  const disputed = judgeDispute(view, bill, purchase)
  const shipping = judgeShipping(view, bill, purchase)
  if (!isReleased(scene, purchase, episodes)) return { disputed, shipping, staff }
  if (!isOvertaken(scene, view, purchase, episodes)) return { disputed: 'no', shipping: 'no', staff }

  // The later dispute may be that of another lot, or may be lost by now.
  const isOnlyDispute = listDisputes(view, bill).length === 1
  return {
    disputed: disputed === 'yes' && isOnlyDispute ? 'yes' : 'maybe',
    shipping: shipping === 'no' ? 'no' : 'maybe',
    staff,
  }
}

/** Such a release does not cover a payment that bounces later. */
export function mayBeReleasedForShipping(scene: Scene, purchase: Json): boolean {
  const lineage = listLineage(scene, purchase)
  const view = findLastAct(lineage, 'release', [...scene.past, scene])?.episode.before
  if (view === undefined) return false

  const released = lineage.map((id) => view.findPurchase(id)).find((one) => one?.status === 'live')
  const bill = released && findBill(view, released)
  return bill !== undefined && judgeShipping(view, bill, released) !== 'no'
}

export const mayBeHeld = (holds: Holds): boolean => Object.values(holds).some((one) => one !== 'no')
