import { expect, it } from 'vitest'
import { noCharges } from '../../../../../protocol/sales/charges.ts'
import { InvoiceRoom } from '../../../testing/invoices.ts'

const reason = 'A slip'
const taxed = { charges: { ...noCharges, taxBasisPoints: 1_000 } }

function correct(room: InvoiceRoom, change: object) {
  const reply = room.onBook('correct_purchase', { purchaseId: room.live()[0]?.id, reason, ...change })
  expect(reply.ok).toBe(true)
}

it('INVOICE10: a discount and a credited amount survive corrections of the price and of the tax', () => {
  const room = new InvoiceRoom(taxed)
  room.sell('1', 'ann')
  room.addLine('ann', 'discount', 100, true)
  room.credit(room.invoice('ann'), { amount: 55 })
  correct(room, { price: 800 })
  expect(room.invoice('ann').lines).toMatchObject([
    { total: 880 },
    { kind: 'discount', price: -150, tax: -15, total: -165 },
  ])
  room.onBook('set_tax_exempt', { bidderId: 'ann', isExempt: true })
  expect(room.invoice('ann').total).toBe(650)
  correct(room, { price: 90 })
  expect(room.invoice('ann').lines).toMatchObject([{ total: 90 }, { total: -90 }])
})

it('INVOICE10: a discount stays with its lot, and another buyer does not get it', () => {
  const room = new InvoiceRoom()
  room.sell('1', 'ann')
  room.sell('2', 'ann', 500)
  room.enter('bob')
  room.addLine('ann', 'discount', 100)
  room.issue(['ann'])
  correct(room, { price: 800 })
  correct(room, { bidderId: 'bob' })
  room.issue(['ann', 'bob'])
  expect(room.invoices().map(({ balance }) => balance)).toEqual([0, 700, 500])
})

it("RESALE8: a merge brings the old paddle's payments, deposit, extra lines and collection with it", () => {
  const room = new InvoiceRoom({ deposit: { least: 1, multiple: 10 } })
  room.enter('ann', 'ann2')
  room.deposit('ann', 'received', 1, 'd1')
  room.deposit('ann2', 'received', 300, 'd2')
  room.sell('1', 'ann2')
  room.addLine('ann2', 'discount', 100)
  const old = room.invoice('ann2')
  room.pay(old, 600)
  room.onBook('record_collection', { invoiceId: old.id, isCollected: true })
  room.deposit('ann2', 'received', 40, 'd3')
  room.addLine('ann2', 'shipping', 50)
  for (const _ of [1, 2]) expect(room.onBook('merge_paddles', { from: 2, into: 1, reason }).ok).toBe(true)
  expect([room.paddle('ann')?.deposit, room.paddle('ann2')?.deposit]).toEqual([41, 300])
  room.check()
  const merged = room.invoice('ann')
  expect(merged).toMatchObject({ total: 950, balance: 9 })
  expect(merged.payments).toMatchObject([
    { method: 'credit', amount: 900 },
    { method: 'deposit', amount: 41 },
  ])
  expect(merged.lines[0]?.collectedAt).toBeDefined()
  expect(room.invoices()[0]).toMatchObject({ balance: 0, status: 'credited' })
})

it('RESALE1: a corrected fair market value reaches a new invoice, which the earlier payment settles', () => {
  const room = new InvoiceRoom(taxed)
  room.sell('1', 'ann')
  room.pay(room.invoice('ann'), 1_100)
  expect(room.onBook('correct_value', { purchaseId: room.live()[0]?.id, value: 400, reason }).ok).toBe(true)
  expect(room.invoice('ann').lines).toMatchObject([{ total: 1_100, value: 400 }])
  expect(room.invoices().map(({ balance }) => balance)).toEqual([0, 0])
})
