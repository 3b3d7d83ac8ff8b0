import { describe, expect, it } from 'vitest'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { featureNumbers } from '../../../core/feature-numbers.ts'
import { saleId } from '../../../testing/room.ts'
import { type Lot, reason, Warehouse } from '../../../testing/warehouse.ts'
import { invoiceReads } from '../invoices/reads.ts'

function openWarehouse(): Warehouse {
  const room = new Warehouse()
  room.switchFeature('lasting_holds', false)
  return room
}

describe('before lasting_holds, a dispute', () => {
  it('holds only the lot that its payment paid for, before and after the invoice, until it is won', () => {
    const room = openWarehouse()
    const lots = [room.sellPaid('1'), room.sellPaid('2'), room.sell('3', 'ann')] as const
    room.dispute('1', lots[0])
    expect(room.listRefusals(...lots)).toEqual(['disputed', 'free', 'unpaid'])
    expect(room.readLot(lots[0])).not.toHaveProperty('hold')

    const invoice = room.invoice('ann')
    room.pay(invoice, invoice.balance)
    expect(room.listRefusals(...lots)).toEqual(['disputed', 'free', 'free'])

    room.dispute('1', lots[0], 'won')
    expect(room.listRefusals(...lots)).toEqual(['free', 'free', 'free'])
  })

  it("of an invoice's payment spares the lots that were paid alone or on another invoice", () => {
    const room = openWarehouse()
    const earlier = room.sell('1', 'ann')
    room.pay(room.invoice('ann'), earlier.total)
    const alone = room.sellPaid('2')
    const rest = room.sell('3', 'ann')
    room.paid(room.charge(room.invoice('ann'), { kind: 'checkout' }), 'pi_3')

    room.dispute('3', rest)
    expect(room.listRefusals(earlier, alone, rest)).toEqual(['free', 'free', 'disputed'])
  })

  it('follows its lot through a correction, and spares a new lot on the next invoice', () => {
    const room = openWarehouse()
    const lot = room.sell('1', 'ann', 2_000)
    room.paid(room.charge(room.invoice('ann'), { kind: 'checkout' }), 'pi_1')
    room.dispute('1', lot)
    room.correct(lot, 2_100)
    expect(room.listRefusals(lot)).toEqual(['disputed'])

    const later = room.sell('2', 'ann')
    const invoice = room.invoice('ann')
    room.pay(invoice, invoice.balance)
    expect(room.listRefusals(lot, later)).toEqual(['disputed', 'free'])
  })

  it('holds nothing once the buyer has paid again', () => {
    const room = openWarehouse()
    const lot = room.sellPaid('1')
    const invoice = room.invoice('ann')
    room.dispute('1', lot)
    room.paid({}, 'pi_again', { invoiceId: invoice.id, payerId: 'ann', amount: lot.total, lots: '1' })
    expect(room.listRefusals(lot)).toEqual(['free'])
  })

  it('overtakes an earlier release, also when it is lost, and yields to a later one', () => {
    const room = openWarehouse()
    const lot = room.sell('1', 'ann')
    room.release(lot)
    room.paid(room.charge(room.invoice('ann'), { kind: 'checkout' }), 'pi_1')
    room.dispute('1', lot)
    expect(room.readLot(lot)).toMatchObject({ refusal: 'disputed', isReleased: false })
    expect(room.invoices()[0]?.lines[0]).not.toHaveProperty('handover')

    room.dispute('1', lot, 'lost')
    expect(room.listRefusals(lot)).toEqual(['unpaid'])
    room.release(lot)
    expect(room.listRefusals(lot)).toEqual(['free'])
  })
})

describe('before lasting_holds, unpaid shipping', () => {
  it('holds a paid lot from when it is added until the invoice is paid', () => {
    const room = openWarehouse()
    const lot = room.sellPaid('1')
    room.addLine('ann', 'donation', 100)
    expect(room.listRefusals(lot)).toEqual(['free'])
    room.addLine('ann', 'shipping', 400)
    expect(room.listRefusals(lot)).toEqual(['shipping'])

    const invoice = room.invoice('ann')
    expect(invoice.heldLots).toEqual([{ purchaseId: lot.id, hold: 'shipping' }])
    room.pay(invoice, 500)
    expect(room.listRefusals(lot)).toEqual(['free'])
  })

  it('on an invoice of its own holds the earlier lots, until they are released or it is credited', () => {
    const room = openWarehouse()
    const lots = [room.sellPaid('1'), room.sellPaid('2')] as const
    room.invoice('ann')
    room.addLine('ann', 'shipping', 400)
    const freight = room.invoice('ann')
    room.release(lots[0])
    room.pass(1_000)
    expect(room.listRefusals(...lots, room.sellPaid('3'))).toEqual(['free', 'shipping', 'free'])

    room.credit(freight, { lineIds: freight.lines.map(({ id }) => id) })
    expect(room.listRefusals(...lots)).toEqual(['free', 'free'])
  })

  it('is all that its release covers, so a bounced cheque holds the lot again', () => {
    const room = openWarehouse()
    const lot = room.sell('1', 'ann')
    const invoice = room.invoice('ann')
    room.pay(invoice, invoice.balance, { method: 'cheque' })
    room.addLine('ann', 'shipping', 400)
    room.release(lot)
    expect(room.listRefusals(lot)).toEqual(['free'])

    const paymentId = room.invoices()[0]?.payments[0]?.id
    room.onBook('undo_payment', {
      invoiceId: invoice.id,
      paymentId,
      cause: 'bounced',
      reason,
      uncollects: false,
    })
    expect(room.listRefusals(lot)).toEqual(['unpaid'])
    room.release(lot)
    expect(room.listRefusals(lot)).toEqual(['free'])
  })

  it("does not hold the lots of the buyer's other invoice", () => {
    const room = openWarehouse()
    const first = room.sellPaid('1')
    room.invoice('ann')
    const second = room.sellPaid('2')
    room.addLine('ann', 'shipping', 400)
    expect(room.listRefusals(first, second)).toEqual(['free', 'shipping'])
    room.invoice('ann')
    expect(room.listRefusals(first, second)).toEqual(['free', 'shipping'])
  })
})

describe('before lasting_holds, a hold by staff', () => {
  it('outlasts a release and a correction, and ends when it is lifted', () => {
    const room = openWarehouse()
    const lot = room.sell('1', 'ann', 2_000)
    room.hold(lot)
    room.release(lot)
    room.correct(lot, 2_100)
    const latest = room.readLot(lot)?.purchases.at(-1) as Lot
    const wanted = { bookId: saleId, payerIds: ['ann' as SubjectId] }
    expect(invoiceReads.payerAccounts.run([room.group.source], wanted)[0]?.heldLots).toEqual([
      { purchaseId: latest.id, hold: 'staff', holdReason: reason },
    ])

    expect(room.hold(lot, false)).toMatchObject({ code: 'state_changed' })
    room.hold(latest, false)
    expect(room.listRefusals(lot)).toEqual(['free'])
  })

  it('needs a reason, and is refused once the carrier has been asked', () => {
    const room = openWarehouse()
    const lot = room.sellPaid('1')
    const purchaseId = lot.id
    expect(room.onBook('hold_purchase', { purchaseId, isHeld: true })).toMatchObject({
      code: 'terms_invalid',
    })
    room.tell('record_shipment', { purchaseId, status: 'with_carrier' })
    expect(room.hold(lot)).toMatchObject({ code: 'state_changed' })
  })
})

it('disputes and shipping hold nothing until the feature is on', () => {
  const room = openWarehouse()
  const lot = room.sellPaid('1')
  room.dispute('1', lot)
  room.addLine('ann', 'shipping', 400)

  const { group } = room.state
  group.features = group.features.filter((feature) => feature !== featureNumbers.held_lots)
  expect(room.listRefusals(lot)).toEqual(['free'])
})
