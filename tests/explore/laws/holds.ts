/**
 * The observer's own reading of what holds a lot although it is paid: its buyer's disputes and shipping, staff, or a new address.
 * It also judges how far a release reaches.
 */
import { dropWhile, isEqual, partition, sumBy, uniqBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { type Bill, findBill, listBills, nameBill, sumInvoice } from './bills.ts'
import { type Episode, isLive, listPayments, type Scene } from './episode.ts'
import { findRelease, judgePayment, listActs, listLineage } from './order-facts.ts'

export type Holds = Readonly<Record<'disputed' | 'shipping' | 'staff' | 'address', boolean>>

type End = 'before' | 'after'

const listEpisodes = (scene: Scene, end: End): readonly Episode[] =>
  end === 'before' ? scene.past : [...scene.past, scene]

const listRows = (view: View, { family, saleId }: Bill): Json[] =>
  view.findSale(saleId)?.buyers.filter(({ bidderId }) => family.includes(bidderId)) ?? []

/** The bills of one buyer in one sale. Linked people are one buyer. */
function listBuyerBills(view: View, { payerId, saleId }: Json): Bill[] {
  const own = findBill(view, { payerId, saleId })
  if (own === undefined) return []
  const isPartner = (bill: Bill): boolean =>
    bill.saleId === saleId &&
    bill.family.some((one) => own.family.some((other) => view.shareBill(saleId, one, other)))
  return uniqBy([own, ...listBills(view).filter(isPartner)], nameBill)
}

const showsDispute = ({ disputes = [] }: Json, { id }: Json): boolean =>
  disputes.some(({ reference }: Json) => reference === id)

/** The open and lost disputes of the bill's payments. Until a payment is on an invoice, only Stripe shows whose it is. */
function listDisputes(view: View, bill: Bill): Json[] {
  const isOfBill = (dispute: Json): boolean =>
    view.invoices.some((invoice) => showsDispute(invoice, dispute))
      ? bill.invoices.some((invoice) => showsDispute(invoice, dispute))
      : dispute.metadata.book_id === bill.saleId && bill.family.includes(dispute.metadata.buyer_id)
  return view.disputes.filter((one) => one.status !== 'won' && isOfBill(one))
}

/** Whether an invoice or a lot that the lost payment had paid is unpaid now. */
function hasLeftDebt(view: View, bill: Bill, dispute: Json): boolean {
  const invoices = bill.invoices.filter((invoice) => showsDispute(invoice, dispute))
  if (invoices.some((invoice) => sumInvoice(invoice) > 0)) return true

  const lotIds = [
    ...invoices.flatMap(({ lines }) => lines).map(({ auctionId }) => auctionId),
    view.findPurchase(dispute.metadata.purchase_id)?.auctionId,
  ]
  const isOwed = (one: Json): boolean =>
    one.invoiceId === undefined ? !one.prepaid : sumInvoice(view.findInvoice(one.invoiceId)) > 0
  return view.purchases.some(
    (one) =>
      isLive(one) && lotIds.includes(one.auctionId) && bill.family.includes(one.payerId) && isOwed(one),
  )
}

/** The open disputes, and the lost ones whose debt is unpaid. */
function listUnsettled(view: View, bill: Bill): Json[] {
  const [lost, open] = partition(listDisputes(view, bill), ({ status }) => status === 'lost')
  const unpaid = lost.filter((one) => bill.net > 0 && hasLeftDebt(view, bill, one))
  return [...open, ...unpaid]
}

/** The unsettled disputes of the payments that this bill's people made for a partner, from whom they may be unlinked by now. */
function listDisputesAsPartner(view: View, { family, saleId }: Bill): Json[] {
  const isOwn = ({ paidBy, reference }: Json, { paymentId }: Json): boolean =>
    reference === paymentId && family.includes(paidBy)
  return listBills(view)
    .filter((other) => other.saleId === saleId && !other.family.some((one) => family.includes(one)))
    .flatMap((other) => {
      const payments = listPayments(other.invoices)
      return listUnsettled(view, other).filter((one) => payments.some((payment) => isOwn(payment, one)))
    })
}

/** The unsettled disputes in other sales whose payment a set-off has brought to this bill. */
function listFarDisputes(view: View, bill: Bill): Json[] {
  const hasSetOff = (invoices: readonly Json[], kind: string): boolean =>
    listPayments(invoices).some((one) => one.method === 'set_off' && one.kind === kind)
  if (!hasSetOff(bill.invoices, 'payment')) return []

  const isSource = (other: Bill): boolean =>
    other.saleId !== bill.saleId && other.family.some((one) => bill.family.includes(view.resolve(one)))
  const hasGone = (invoice: Json, { paymentId }: Json): boolean =>
    hasSetOff([invoice], 'refund') &&
    invoice.funds?.some((fund: Json) => fund.reference === paymentId && fund.returned > 0)
  return listBills(view)
    .filter(isSource)
    .flatMap((other) =>
      listUnsettled(view, other).filter((one) => other.invoices.some((invoice) => hasGone(invoice, one))),
    )
}

/** The lost disputes that have undone a set-off to or from this bill, while an invoice that it had paid is unpaid. */
function listRecalledDisputes(view: View, bill: Bill): Json[] {
  const wasRecalled = ({ undonePayments = [] }: Json, kind: string): boolean =>
    undonePayments.some(
      (one: Json) =>
        one.method === 'set_off' && one.kind === kind && one.undone.reason.includes('taken back'),
    )
  const invoices = listBills(view)
    .filter(({ family }) =>
      family.some((one) => bill.family.some((own) => view.resolve(own) === view.resolve(one))),
    )
    .flatMap((one) => one.invoices)
  const unpaid = invoices.filter((invoice) => wasRecalled(invoice, 'payment') && sumInvoice(invoice) > 0)
  const drawn = invoices.filter((invoice) => wasRecalled(invoice, 'refund'))
  if (unpaid.length === 0 || ![...unpaid, ...drawn].some((invoice) => bill.invoices.includes(invoice)))
    return []

  return view.disputes.filter(
    (one) => one.status === 'lost' && drawn.some((invoice) => showsDispute(invoice, one)),
  )
}

const listShipping = ({ lines }: Json): Json[] =>
  lines.filter(
    ({ credited, kind, remaining, total }: Json) =>
      kind === 'shipping' && !credited && (remaining?.total ?? total) > 0,
  )

function listUnpaidShipping(view: View, bill: Bill): Json[] {
  const unpaid = bill.invoices.filter((invoice) => sumInvoice(invoice) > 0)
  const isComingOwed = bill.net - sumBy(unpaid, sumInvoice) - bill.deposit > 0
  const coming = isComingOwed ? listRows(view, bill).map(({ uninvoiced }) => uninvoiced) : []
  return [...unpaid, ...coming].flatMap(listShipping)
}

/** Names each cause of the two holds that a buyer's trouble puts on all their lots. */
function listCauses(view: View, purchase: Json): Record<'disputed' | 'shipping', string[]> {
  const bills = listBuyerBills(view, purchase)
  const disputes = bills.flatMap((bill) => [
    ...listUnsettled(view, bill),
    ...listDisputesAsPartner(view, bill),
    ...listFarDisputes(view, bill),
    ...listRecalledDisputes(view, bill),
  ])
  return {
    disputed: disputes.map(({ id, status }) => `${id} ${status}`),
    shipping: bills.flatMap((bill) => listUnpaidShipping(view, bill)).map(({ total }) => String(total)),
  }
}

/** The lot of another sale that a move or a copy made into this one. A moved lot keeps the kind that its title begins with. */
function findMove(lotId: string, episodes: readonly Episode[]) {
  const nameKind = ({ title }: Json): string => title.split(' ')[0]
  const move = [...listActs(episodes, 'moveLots'), ...listActs(episodes, 'copySale')].find(
    ({ episode: { after, before } }) =>
      before.findLot(lotId) === undefined && after.findLot(lotId) !== undefined,
  )
  if (move === undefined) return undefined

  const { act, episode } = move
  const lot = episode.after.findLot(lotId)
  const [, , saleId = ''] = decodeURIComponent(act.path).split('/')
  const { lots = [], purchases = [] } = episode.before.findSale(saleId) ?? {}
  const isUnsold = ({ id }: Json): boolean => !purchases.some((one) => one.auctionId === id && isLive(one))
  const alike = lots.filter((one) => nameKind(one) === nameKind(lot) && isUnsold(one))
  const earlier = alike.find(({ id }) => id.split(':')[1] === lotId.split(':')[1]) ?? alike[0]
  return earlier && { earlierId: earlier.id as string, episode }
}

/** A hold belongs to the lot, and goes with it when it is listed again or moved. */
function isHeldByStaff(scene: Scene, lotId: string, episodes: readonly Episode[]): boolean {
  const last = listActs(episodes, 'holdPurchase').findLast(
    ({ act }) => scene.after.findPurchase(act.response.purchaseId)?.auctionId === lotId,
  )
  if (last !== undefined) return last.act.body.held !== false

  const move = findMove(lotId, episodes)
  if (move !== undefined)
    return isHeldByStaff(scene, move.earlierId, episodes.slice(0, episodes.indexOf(move.episode)))

  const relisting = listActs(episodes, 'relistAuction').find(({ act }) => act.response.id === lotId)
  const [, , earlierId] = decodeURIComponent(relisting?.act.path ?? '').split('/')
  return (
    relisting !== undefined &&
    isHeldByStaff(scene, earlierId ?? '', episodes.slice(0, episodes.indexOf(relisting.episode)))
  )
}

const hasEvent = (order: Json, wanted: string): boolean =>
  order?.path.some(({ event }: Json) => event === wanted) === true

export const confirmsAddress = ({ acts }: Episode, orderId: string): boolean =>
  acts.some(({ body, path }) => body.addressVersion !== undefined && path.includes(orderId))

const isPacked = (view: View, orderId: string): boolean =>
  hasEvent(view.findOrder(orderId), 'OrderPrepared') ||
  view.providerCalls.some((call) => call.orderId === orderId && call.want === 'preparing')

/** The views since the order's packing began, or since staff last confirmed its address. */
function listPackedViews(orderId: string, episodes: readonly Episode[]): View[] {
  // Staff can print a slip as soon as the order waits for them.
  const isReady = (view: View): boolean => {
    const order = view.findOrder(orderId)
    return order?.waitsForStaff === true && order.waitsFor === 'packing'
  }
  const begun = episodes.findIndex(({ after }) => isPacked(after, orderId) || isReady(after))
  const confirmed = episodes.findLastIndex((one) => confirmsAddress(one, orderId))
  return begun < 0 ? [] : episodes.slice(Math.max(begun, confirmed)).map(({ after }) => after)
}

/** The addresses of the order's buyer in those views. */
function listAddresses(
  orderId: string,
  episodes: readonly Episode[],
): { buyerId: string; address: string | undefined }[] {
  const entries = listPackedViews(orderId, episodes).flatMap((view) => {
    const buyerId = view.findOrder(orderId)?.buyerId
    const person = view.people[buyerId]
    // An erasure keeps the address for the parcel.
    return person === undefined ? [] : { view, buyerId, address: person.postalAddress }
  })
  // A first address needs no confirmation if it comes before the mark.
  return dropWhile(entries, ({ address, view }) => address === undefined && !isPacked(view, orderId)).map(
    ({ address, buyerId }) => ({ buyerId, address }),
  )
}

/** Whether the order has had more than one address or buyer's record since it was packed. An erased buyer's record counts too. */
export function hasMoved(scene: Scene, { id }: Json): boolean {
  const episodes = listEpisodes(scene, 'after')
  const buyerIds = listPackedViews(id, episodes)
    .filter((view) => isPacked(view, id))
    .flatMap((view) => view.findOrder(id)?.buyerId ?? [])
  const hasOtherAddress = listAddresses(id, episodes).some((one, _, [first]) => !isEqual(one, first))
  return hasOtherAddress || new Set(buyerIds).size > 1
}

/** The lot's purchase at one moment. */
const findLiveAt = (scene: Scene, view: View, purchase: Json): Json =>
  listLineage(scene, purchase)
    .map((id) => view.findPurchase(id))
    .find((one) => one !== undefined && isLive(one))

/** What holds the order's lot at one end of the episode. A release lifts only the causes that there were when staff gave it. */
export function judgeHolds(scene: Scene, order: Json, end: End = 'after'): Holds {
  const episodes = listEpisodes(scene, end)
  const purchase = scene[end].findPurchase(order.purchaseId)
  const causes = listCauses(scene[end], purchase)

  const view = findRelease(scene, purchase, episodes)?.episode.before
  const seen = view && findLiveAt(scene, view, purchase)
  const released = view && seen ? listCauses(view, seen) : { disputed: [], shipping: [] }
  const addresses = order.state === 'prepared' ? listAddresses(order.id, episodes) : []
  return {
    disputed: causes.disputed.some((one) => !released.disputed.includes(one)),
    shipping: sumBy(causes.shipping, Number) > sumBy(released.shipping, Number),
    staff: isHeldByStaff(scene, purchase.auctionId, episodes),
    address: addresses[0]?.address !== addresses.at(-1)?.address,
  }
}

/** Like `judgeHolds`, but whatever staff have released. */
export function hasCause(scene: Scene, order: Json, hold: keyof Holds): boolean {
  if (hold === 'address') return hasMoved(scene, order)
  if (hold === 'staff') return judgeHolds(scene, order).staff
  return listCauses(scene.after, scene.after.findPurchase(order.purchaseId))[hold].length > 0
}

/** Whether the lot's present debt is one that staff have released: it was unpaid then, has been ever since, and costs no more. */
export function isDebtReleased(scene: Scene, purchase: Json, end: End): boolean {
  const episodes = listEpisodes(scene, end)
  const release = findRelease(scene, purchase, episodes)
  if (release === undefined) return false

  const views = [
    release.episode.before,
    ...episodes.slice(episodes.indexOf(release.episode)).map(({ after }) => after),
  ]
  const states = views
    .map((view) => ({ view, lot: findLiveAt(scene, view, purchase) }))
    .filter(({ lot }) => lot !== undefined)
  return (
    purchase.total <= states[0]?.lot.total &&
    states.every(({ lot, view }) => judgePayment(view, lot) !== 'paid')
  )
}

/** Whether nothing has happened to the buyer's bills since the lot's release, so that it certainly covers all their trouble. */
export function isReleaseFresh(scene: Scene, purchase: Json): boolean {
  const episodes = listEpisodes(scene, 'after')
  const release = findRelease(scene, purchase, episodes)
  if (release === undefined) return false

  const describe = (view: View) => ({
    causes: listCauses(view, purchase),
    bills: listBuyerBills(view, purchase).map(({ family, invoices, net, writtenOff }) => ({
      family,
      net,
      writtenOff,
      creditNotes: sumBy(invoices, ({ creditNotes }) => creditNotes.length),
    })),
  })
  const then = describe(release.episode.before)
  return episodes
    .slice(episodes.indexOf(release.episode))
    .every(({ after }) => isEqual(describe(after), then))
}

export const holdKinds = ['disputed', 'shipping', 'staff', 'address'] as const

export const hasAnyCause = (scene: Scene, order: Json): boolean =>
  holdKinds.some((hold) => hasCause(scene, order, hold))
