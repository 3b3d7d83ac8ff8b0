/** What staff, the bank, the warehouse and the carrier do to an after-sale order. */
import type { ProviderAnswer } from '../order-providers.ts'
import type { Json } from '../steps.ts'
import type { Play } from './stage.ts'

function findNextMark({ path, state }: Json): string {
  if (state === 'created') return 'paid'
  if (state === 'paid' || state === 'released') return 'packed'
  if (state === 'prepared') return 'delivered'
  const events = path.map(({ event }: Json) => event)
  return events.includes('DeliveryFailed') && !events.includes('OrderUnprepared') ? 'returned' : 'refunded'
}

/** The provider keeps this answer during the following moves. */
const setAnswer =
  (want: string, answer: ProviderAnswer): Play =>
  async (stage, { name }) => {
    const { orderMode, services } = stage.deployment
    const { answers } = services.providers
    if (orderMode === 'staff' || (answers.get(want) ?? 'done') === answer) return
    answers.set(want, answer)
    stage.note(undefined, name, '(a provider)')
  }

const recordCollection =
  (collected: boolean): Play =>
  async (stage, move, view) => {
    const { id, invoiceId } = stage.drawValues(move, view).purchase ?? {}
    if (invoiceId === undefined) return
    const path = `/invoices/${encodeURIComponent(invoiceId)}/collection`
    await stage.act('olga', 'recordCollection', path, { purchaseIds: [id], collected })
  }

export const orderPlays = {
  /** Staff try the next step, whatever the books say. */
  async markNextStep(stage, move, view) {
    const order = stage.drawValues(move, view).findOrder()
    if (order === undefined) return
    const { addressVersion } = order
    const status = addressVersion === undefined ? findNextMark(order) : 'packed'
    const method = status === 'paid' ? 'cheque' : undefined
    await stage.act('olga', 'markOrder', `/after-sale/orders/${order.id}/mark`, {
      status,
      method,
      addressVersion,
    })
  },

  /** Nobody was at home, and the buyer still wants the lot. */
  async sendAgain(stage, move, view) {
    const order = stage.drawValues(move, view).findOrder()
    if (order === undefined) return
    const status = order.state === 'prepared' ? 'failed' : 'returned'
    await stage.act('olga', 'markOrder', `/after-sale/orders/${order.id}/mark`, { status, sendAgain: true })
  },

  async releaseAllLots(stage, move, view) {
    const { purchase } = stage.drawValues(move, view)
    if (purchase === undefined) return
    await stage.act('olga', 'releasePurchase', `/purchases/${encodeURIComponent(purchase.id)}/release`, {
      allLots: true,
    })
  },

  async moveHouse(stage, move, view) {
    const order = stage.drawValues(move, view).findOrder()
    if (order === undefined) return
    await stage.act('olga', 'changeBuyer', `/buyers/${order.buyerId}`, {
      postalAddress: `${move.seed} Later Street`,
    })
  },

  /** Staff pack or deliver all of a buyer's lots together, also those that are unpaid or held. */
  async markParcel(stage, move, view) {
    const order = stage.drawValues(move, view).findOrder()
    if (order === undefined) return
    const orderIds = view.orders.filter(({ buyerId }) => buyerId === order.buyerId).map(({ id }) => id)
    const status = order.state === 'prepared' ? 'delivered' : 'packed'
    await stage.act('olga', 'markOrders', '/after-sale/mark', { orderIds, status })
  },

  async bounceCheque(stage, move, view) {
    const { id, payments = [] } = stage.drawValues(move, view).invoice ?? {}
    const cheque = payments.findLast(({ kind, method }: Json) => kind === 'payment' && method === 'cheque')
    if (cheque === undefined) return
    const path = `/invoices/${encodeURIComponent(id)}/payments/${encodeURIComponent(cheque.id)}/undo`
    await stage.act('olga', 'undoPayment', path, { reason: 'Returned by the bank', bounced: true })
  },

  /** The price was $10 too high, or too low. */
  async correctPrice(stage, move, view) {
    const { purchase, random } = stage.drawValues(move, view)
    if (purchase === undefined) return
    const body = { price: purchase.price + random.pick([-1_000, 1_000]), reason: 'Misheard', ...move.fixed }
    await stage.act(
      'olga',
      'correctPurchase',
      `/purchases/${encodeURIComponent(purchase.id)}/correction`,
      body,
    )
  },

  collectLot: recordCollection(true),
  undoCollection: recordCollection(false),
  delayPacking: setAnswer('preparing', 'pending'),
  resumePacking: setAnswer('preparing', 'done'),
  delayDelivery: setAnswer('delivering', 'pending'),
  refuseDelivery: setAnswer('delivering', 'refused'),
  resumeDelivery: setAnswer('delivering', 'done'),
} satisfies Record<string, Play>
