import { describe, expect, it } from 'vitest'
import { CardRoom } from '../../../testing/cards.ts'
import { saleId } from '../../../testing/room.ts'
import { handoverReads } from './reads.ts'

const reason = 'Only simulated'

function sellDelivered(provider: string, beforeDelivery: (room: CardRoom) => void = () => undefined) {
  const room = new CardRoom()
  const purchase = room.sell('1', 'ann')
  const { id: purchaseId } = purchase
  room.paid(room.charge(purchase, { provider }), 'pay-1', { provider })
  beforeDelivery(room)
  const deliver = () => room.tell('record_shipment', { purchaseId, status: 'delivered' })
  deliver()

  return {
    room,
    purchase,
    deliver,
    undo: (more: object = { deliveredBy: 'order-1' }) =>
      expect(room.onBook('undo_simulation', { purchaseId, reason, ...more })).toMatchObject({ ok: true }),
    read: () =>
      handoverReads.soldLot.run([room.group.source], { bookId: saleId, purchaseId, withPosition: false }),
  }
}

describe('AFTER37 undo_simulation', () => {
  it('makes an uninvoiced lot unpaid and undelivered, and lets a card be charged for it', () => {
    const { purchase, read, room, undo } = sellDelivered('simulated')
    undo()

    expect(read()).toMatchObject({ due: purchase.total, isHandedOver: false, attempts: [] })
    expect(room.charge(purchase).outcome).toBe('begun')
    expect(room.invoice('ann')).toMatchObject({ balance: purchase.total, paid: 0, payments: [] })
  })

  it('takes the payment and the collection off an invoice, once', () => {
    const { purchase, read, room, undo } = sellDelivered('simulated', (one) => one.invoice('ann'))
    undo()
    undo()

    expect(read()).toMatchObject({ due: purchase.total, isHandedOver: false, undoneOrderIds: ['order-1'] })
    expect(room.problems()).toEqual([])
  })

  it('follows a payment through a corrected price', () => {
    const { purchase, read, room, undo } = sellDelivered('simulated', (one) => one.invoice('ann'))
    room.onBook('correct_purchase', { purchaseId: purchase.id, price: 2 * purchase.price, reason })
    const { total } = room.invoice('ann')
    undo()

    expect(read()).toMatchObject({ due: total, isHandedOver: false })
    expect(read()?.purchases).toHaveLength(2)
  })

  it('keeps a real payment', () => {
    const { read, undo } = sellDelivered('http')
    undo()
    expect(read()).toMatchObject({ due: 0, isHandedOver: false })
  })

  it('keeps a real delivery, also one that follows the undo', () => {
    const { deliver, purchase, read, undo } = sellDelivered('simulated')
    undo({})
    expect(read()).toMatchObject({ due: purchase.total, handover: 'delivered' })

    undo()
    deliver()
    undo()
    expect(read()).toMatchObject({ handover: 'delivered' })
  })

  it('keeps a collection at the desk', () => {
    const { purchase, read, undo } = sellDelivered('simulated', (room) => {
      const { id: invoiceId } = room.invoice('ann')
      room.pass(1_000)
      room.onBook('record_collection', { invoiceId, isCollected: true })
    })
    undo()
    expect(read()).toMatchObject({ due: purchase.total, isHandedOver: true })
  })
})
