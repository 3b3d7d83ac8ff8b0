import { describe, expect, it } from 'vitest'
import type { AuctionId, GroupId } from '../../../../../protocol/ids.ts'
import type { BookEvent } from '../../../core/domain.ts'
import { saleId } from '../../../testing/room.ts'
import { type Lot, reason, Warehouse } from '../../../testing/warehouse.ts'
import type { Book } from '../book.ts'
import { Lineages } from './lineages.ts'
import { handoverReads } from './reads.ts'
import { StaffHolds } from './staff-holds.ts'

function bounce(room: Warehouse): void {
  const invoice = room.invoices().at(-1)
  const paymentId = invoice?.payments.at(-1)?.id
  const undo = { invoiceId: invoice?.id, paymentId, cause: 'bounced', reason, uncollects: false }
  expect(room.onBook('undo_payment', undo)).toMatchObject({ ok: true })
}

function payByCheque(room: Warehouse): void {
  const invoice = room.invoice('ann')
  room.pay(invoice, invoice.balance, { method: 'cheque' })
}

const findLastSold = (room: Warehouse): Lot => (room.state.books.get(saleId) as Book).purchases.at(-1) as Lot

it('the read of one lot does not list the other lots of an invoice that was paid by card', () => {
  const room = new Warehouse()
  const lot = room.sell('1', 'ann')
  room.sell('2', 'ann')
  const charge = room.charge(room.invoice('ann'), { kind: 'checkout' })
  room.paid(charge, 'pi_1')
  expect(charge.attempt?.lots).toBe('1,2')
  expect(room.readLot(lot)?.attempts).toMatchObject([{ id: charge.attempt?.id, lots: '' }])
})

describe("AFTER39 a buyer's trouble", () => {
  it("an open dispute holds all of the buyer's lots, and nobody else's, until it is won", () => {
    const room = new Warehouse()
    const lots = [room.sellPaid('1'), room.sellPaid('2')] as const
    const other = room.sell('3', 'bob')
    room.paid(room.charge(other), 'pi_3')
    room.dispute('1', lots[0])
    expect(room.listRefusals(...lots, other)).toEqual(['disputed', 'disputed', 'free'])

    room.invoice('ann')
    room.dispute('1', lots[0], 'won')
    expect(room.listRefusals(...lots)).toEqual(['free', 'free'])
  })

  it.each([
    ['ann', 'lost', 2],
    ['ann', 'open', 0],
    ['bob', 'lost', 0],
  ])("a purchase by %s beside Ann's %s dispute has %i lots read again", (buyer, status, count) => {
    const room = new Warehouse()
    const lot = room.sellPaid('1')
    room.dispute('1', lot)
    if (status === 'lost') room.dispute('1', lot, status)
    const readChanges = (after: number) =>
      handoverReads.changedLots.run([room.group.source], { groupId: 0 as GroupId, after })
    const { next } = readChanges(0)

    room.sell('2', buyer)
    expect(readChanges(next).lotIds).toHaveLength(count)
  })

  it.each([
    [true, 'disputed'],
    [false, 'free'],
  ])('other money does not end an open dispute (kept_results: %s)', (isOn, refusal) => {
    const room = new Warehouse()
    room.switchFeature('kept_results', isOn)
    const lot = room.sellPaid('1')
    const invoice = room.invoice('ann')
    room.dispute('1', lot)
    room.paid({}, 'pi_again', { invoiceId: invoice.id, payerId: 'ann', amount: lot.total, lots: '1' })
    expect(room.listRefusals(lot)).toEqual([refusal])

    room.release(lot)
    expect(room.listRefusals(lot)).toEqual(['free'])
  })

  it('a dispute follows the partner who paid through an unlink, until its debt is paid', () => {
    const room = new Warehouse()
    room.enter('ann', 'bob')
    room.onBook('link_paddles', { bidderId: 'bob', intoId: 'ann' })
    const shared = room.sell('1', 'bob')
    const invoice = room.invoice('ann')
    room.paid(room.charge(invoice, { kind: 'checkout', by: 'bob' }), 'pi_1')
    room.dispute('1', shared)
    expect(room.onBook('unlink_paddle', { bidderId: 'bob' })).toMatchObject({ ok: true })

    const own = room.sell('2', 'bob')
    room.pay(room.invoice('bob'), own.total)
    expect(room.listRefusals(shared, own)).toEqual(['disputed', 'disputed'])

    room.release(own)
    expect(room.listRefusals(own)).toEqual(['free'])
    room.dispute('1', shared, 'lost')
    expect(room.listRefusals(own)).toEqual(['disputed'])
    room.pay(invoice, shared.total)
    expect(room.listRefusals(shared, own)).toEqual(['free', 'free'])
  })

  it('a lost dispute holds them until its debt is paid, and a later win does not revive it', () => {
    const room = new Warehouse()
    const first = room.sellPaid('1')
    const invoice = room.invoice('ann')
    const second = room.sellPaid('2')
    room.dispute('1', first, 'lost')
    expect(room.listRefusals(first, second)).toEqual(['unpaid', 'disputed'])

    room.pay(invoice, first.total)
    expect(room.listRefusals(first, second, room.sell('3', 'ann'))).toEqual(['free', 'free', 'unpaid'])
  })

  it('unpaid shipping holds earlier and later lots, on any invoice, until it is paid', () => {
    const room = new Warehouse()
    const first = room.sellPaid('1')
    room.invoice('ann')
    room.addLine('ann', 'donation', 100)
    expect(room.listRefusals(first)).toEqual(['free'])

    room.addLine('ann', 'shipping', 400)
    const second = room.sellPaid('2')
    expect(room.listRefusals(first, second)).toEqual(['shipping', 'shipping'])
    const invoice = room.invoice('ann')
    expect(room.listRefusals(first, second)).toEqual(['shipping', 'shipping'])
    room.pay(invoice, 500)
    expect(room.listRefusals(first, second)).toEqual(['free', 'free'])
  })
})

describe('AFTER40 a release', () => {
  it('is refused if the holds or the amount are not those that it names', () => {
    const room = new Warehouse()
    const lot = room.sell('1', 'ann')
    room.addLine('ann', 'shipping', 400)
    const release = (seen: object) =>
      room.onBook('release_purchase', { purchaseId: lot.id, isReleased: true, ...seen })

    expect(release({ holds: ['unpaid'] })).toMatchObject({ code: 'balance_changed' })
    expect(release({ amount: lot.total })).toMatchObject({ code: 'balance_changed' })
    expect(room.listRefusals(lot)).toEqual(['unpaid'])
    expect(release({ holds: ['shipping', 'unpaid'], amount: lot.total + 400 })).toMatchObject({ ok: true })
    expect(room.listRefusals(lot)).toEqual(['free'])
  })

  it("covers all of one buyer's lots in one command, and counts their shared trouble once", () => {
    const room = new Warehouse()
    const lots = [room.sellPaid('1'), room.sellPaid('2')] as const
    const other = room.sell('3', 'bob')
    room.dispute('1', lots[0])
    const wanted = { bookId: saleId, purchaseId: lots[1].id, isForAllLots: true } as const
    expect(handoverReads.releasePlan.run([room.group.source], wanted)).toMatchObject({
      holds: ['disputed'],
      amount: lots[0].total,
      lots: [{ purchaseId: lots[1].id }, { purchaseId: lots[0].id }],
    })

    const release = { purchaseId: lots[1].id, isReleased: true }
    expect(room.onBook('release_purchase', { ...release, otherIds: [other.id] })).toMatchObject({
      code: 'terms_invalid',
    })
    room.onBook('release_purchase', { ...release, isForAllLots: true })
    expect(room.listRefusals(...lots, other)).toEqual(['free', 'free', 'unpaid'])
  })

  it('covers a dispute in another sale only until that is lost', () => {
    const room = new Warehouse()
    const { id: purchaseId } = room.sellPaid('1')
    const open = { key: 'r1 open', amount: 500, isLost: false }
    const read = (dispute: typeof open) =>
      handoverReads.soldLot.run([room.group.source], {
        bookId: saleId,
        purchaseId,
        withPosition: false,
        farDisputes: [dispute],
      })
    expect(read(open)?.refusal).toBe('disputed')

    room.onBook('release_purchase', { purchaseId, isReleased: true, farDisputes: [open] })
    expect(read(open)?.refusal).toBeUndefined()
    expect(read({ ...open, key: 'r1 lost', isLost: true })).toMatchObject({
      refusal: 'disputed',
      lateDebt: 'disputed',
    })
  })
})

describe.each([true, false])('AFTER40 a release that was given with lasting_holds: %s', (wasOn) => {
  function release(room: Warehouse, lot: Lot): void {
    room.switchFeature('lasting_holds', wasOn)
    room.release(lot)
    room.switchFeature('lasting_holds', true)
    expect(room.listRefusals(lot)).toEqual(['free'])
  }

  it('outlasts an invoice, a lower price and a further win, but not a higher price or shipping', () => {
    const room = new Warehouse()
    const lot = room.sell('1', 'ann', 2_000)
    release(room, lot)
    room.invoice('ann')
    room.correct(lot, 1_900)
    const lowered = findLastSold(room)
    room.sell('2', 'ann')
    expect(room.listRefusals(lot)).toEqual(['free'])

    room.correct(lowered, 2_100)
    expect(room.readLot(lot)).toMatchObject({ refusal: 'unpaid', isReleased: false, lateDebt: 'unpaid' })
    room.release(findLastSold(room))
    room.addLine('ann', 'shipping', 400)
    expect(room.listRefusals(lot)).toEqual(['shipping'])
  })

  it('does not cover the same amount after it was paid and has bounced', () => {
    const room = new Warehouse()
    const lot = room.sell('1', 'ann')
    release(room, lot)
    payByCheque(room)
    bounce(room)
    expect(room.listRefusals(lot)).toEqual(['unpaid'])
  })

  it('does not cover shipping after it was paid and has bounced', () => {
    const room = new Warehouse()
    const lot = room.sellPaid('1')
    room.invoice('ann')
    room.addLine('ann', 'shipping', 400)
    release(room, lot)
    payByCheque(room)
    bounce(room)
    expect(room.listRefusals(lot)).toEqual(['shipping'])
  })

  it('does not cover the loss of its dispute, also for a lot that has left', () => {
    const room = new Warehouse()
    const lots = [room.sellPaid('1'), room.sellPaid('2')] as const
    room.dispute('1', lots[0])
    for (const lot of lots) release(room, lot)
    room.tell('record_shipment', { purchaseId: lots[1].id, status: 'delivered' })

    room.dispute('1', lots[0], 'lost')
    expect(room.listRefusals(lots[0])).toEqual(['unpaid'])
    expect(room.readLot(lots[1])).toMatchObject({ refusal: 'handed_over', lateDebt: 'disputed' })
  })
})

describe('AFTER41 a hold by staff', () => {
  it.each([true, false])(
    'outlasts a new buyer and a release, until it is lifted (given with lasting_holds: %s)',
    (wasOn) => {
      const room = new Warehouse()
      room.sell('2', 'bob')
      const lot = room.sell('1', 'ann')
      room.switchFeature('lasting_holds', wasOn)
      room.hold(lot)
      expect(room.onBook('correct_purchase', { purchaseId: lot.id, bidderId: 'bob', reason })).toMatchObject({
        ok: true,
      })
      room.switchFeature('lasting_holds', true)

      const corrected = findLastSold(room)
      room.release(corrected)
      expect(room.readLot(corrected)).toMatchObject({ refusal: 'staff', holdReason: reason })
      room.hold(corrected, false)
      expect(room.listRefusals(corrected)).toEqual(['free'])
    },
  )

  it('that came from another sale follows a renumbered draft, and leaves its former number free', () => {
    const holds = new StaffHolds(new Lineages(() => expect.unreachable()), () => expect.unreachable())
    const receipt = { type: 'lot_received', moveId: 'm1', from: 'old:1' }
    holds.fold({ ...receipt, lotId: 'new:1', holdReason: reason } as BookEvent)
    holds.fold({ ...receipt, lotId: 'new:7' } as BookEvent)
    expect(['new:1', 'new:7'].map((id) => holds.find(id as AuctionId)?.reason)).toEqual([undefined, reason])
  })

  it('is too late once the provider has been asked for a pick-up, which the desk can still hand over', () => {
    const room = new Warehouse()
    const lot = room.sellPaid('1')
    const { id: invoiceId } = room.invoice('ann')
    room.tell('record_shipment', { purchaseId: lot.id, status: 'pick_up_asked' })
    expect(room.hold(lot)).toMatchObject({ code: 'state_changed' })

    room.onBook('record_collection', { invoiceId, isCollected: true })
    expect(room.listRefusals(lot)).toEqual(['handed_over'])
  })
})
