import { expect, test } from 'vitest'
import type { Command } from '../../../core/domain.ts'
import { ConsignedRoom } from '../../../testing/kept-results.ts'
import { lot, saleId } from '../../../testing/room.ts'
import type { Purchase } from '../book.ts'

const reason = 'A slip'
type Work = (room: ConsignedRoom, sold: Purchase) => unknown

const cancel: Work = (room, { id }) => room.onBook('cancel_purchase', { purchaseId: id, reason })
const offer = (room: ConsignedRoom, { auctionId, id }: Purchase, more: object = {}) =>
  room.onBook('offer_lot', {
    auctionId,
    bidderId: 'bob',
    price: 900,
    expiresInMs: 60_000,
    replaces: id,
    ...more,
  })

const laterWork: readonly (readonly [string, Work])[] = [
  [
    'collected',
    (room) => room.onBook('record_collection', { invoiceId: room.invoice('ann').id, isCollected: true }),
  ],
  ['shipping', (room, { id }) => room.onBook('record_shipment', { purchaseId: id, status: 'with_carrier' })],
  ['discounted', (room) => room.credit(room.invoice('ann'), { amount: 500 })],
  [
    'written_off',
    (room) =>
      room.onBook('write_off_invoice', { invoiceId: room.invoice('ann').id, isWrittenOff: true, reason }),
  ],
  ['cancelled', cancel],
  ['corrected', (room, sold) => room.correct(sold, { price: 99_000 })],
  ['corrected', (room, sold) => room.correct(sold, { bidderId: 'bob' })],
  ['resold', (room, sold) => offer(room, sold, { isAccepted: true })],
  ['offered', offer],
  [
    'settled',
    (room) => room.onBook('settle_statement', { consignorId: 'mary', salt: 'a'.repeat(32), by: 'sam' }),
  ],
]

/** Ann has just won Mary's lot. */
function sell(room = new ConsignedRoom()) {
  room.setConsignor('mary')
  room.consign('1', 'mary')
  room.enter('bob')
  return { room, sold: room.hammer('1') }
}

const undoClose = (room: ConsignedRoom) =>
  room.ask({
    type: 'control_sale',
    ...room.by('sam'),
    operator: false,
    saleId,
    action: 'reopen',
    spanMs: 60_000,
    endedWithinMs: 60_000,
  } as Command)

test.each(laterWork)(
  'RESALE11: a result that is %s reopens only by itself, and only if staff name that',
  (kind, work) => {
    const { room, sold } = sell()
    work(room, sold)

    expect(undoClose(room)).toMatchObject({ changed: 0, skippedCount: 1 })
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ code: 'state_changed', field: kind })
    expect(room.clerk('reopen_lot', '1', { override: ['lost'] })).toMatchObject({ field: kind })
    expect(room.clerk('reopen_lot', '1', { override: [kind] })).toMatchObject({ ok: true })
    expect(room.live()).toEqual([])

    // The next result starts untouched.
    room.pass(100).manage('close_auction', 'sam', lot('1'))
    expect(undoClose(room)).toMatchObject({ changed: 1 })
    room.check()
  },
)

test('RESALE11: an invoice and a tax exemption leave a result untouched', () => {
  const charges = { premium: [], taxBasisPoints: 800, taxOn: 'both', feePerLot: 0 } as const
  const { room, sold } = sell(new ConsignedRoom({ charges }))
  room.onBook('set_tax_exempt', { bidderId: 'ann', isExempt: true })
  expect(room.live()).toMatchObject([{ replaces: sold.id }])
  room.invoice('ann')

  expect(undoClose(room)).toMatchObject({ changed: 1 })
})

test('CLERK7, RESALE11: the exception for the latest hammer covers a payment, and nothing else', () => {
  const { room } = sell()
  const invoice = room.invoice('ann')
  room.pay(invoice, 100)
  expect(undoClose(room)).toMatchObject({ changed: 0, skippedCount: 1 })

  room.onBook('record_collection', { invoiceId: invoice.id, isCollected: true })
  expect(room.clerk('reopen_lot', '1')).toMatchObject({ field: 'collected' })
  room.onBook('record_collection', { invoiceId: invoice.id, isCollected: false })
  expect(room.clerk('reopen_lot', '1')).toMatchObject({ ok: true })
})

test('RESALE11: before the feature, a cancelled result reopens as it did', () => {
  const { room, sold } = sell(new ConsignedRoom().dropKeptResults())
  cancel(room, sold)
  expect(undoClose(room)).toMatchObject({ changed: 1 })
})
