import { describe, expect, it } from 'vitest'
import { amountMax } from '../../../../../protocol/money.ts'
import { noCharges } from '../../../../../protocol/sales/charges.ts'
import { InvoiceRoom } from '../../../testing/invoices.ts'
import { lot, saleId } from '../../../testing/room.ts'

const taxed = { charges: { ...noCharges, taxBasisPoints: 1_000 } }
const withDeposits = { deposit: { least: 100, multiple: 1_000 } }
const refused = (code: string) => ({ ok: false, code })

describe('invoices', () => {
  it('INVOICE1: each purchase is invoiced once, and a later one gets a further invoice', () => {
    const room = new InvoiceRoom(taxed)
    room.sell('1', 'ann')
    room.sell('2', 'bob', 500)
    room.sell('3', 'ann', 2_000)
    room.issue(['ann', 'bob', 'nobody'])
    expect(room.issue(['ann', 'bob'])).toMatchObject({ invoices: [], payersDone: 2 })
    room.sell('4', 'bob', 700)
    room.clerk('reopen_lot', '4')
    room.sell('5', 'ann', 100)
    room.check()
    room.issue(['ann', 'bob'])
    expect(
      room.invoices().map(({ bidderId, lines, total }) => [bidderId, lines.map((one) => one.lot), total]),
    ).toEqual([
      ['ann', ['1', '3'], 3_300],
      ['bob', ['2'], 550],
      ['ann', ['5'], 110],
    ])
  })

  it('INVOICE1: a sum beyond the largest amount is split into two invoices', () => {
    const room = new InvoiceRoom()
    room.sell('1', 'ann', amountMax - 10)
    room.addLine('ann', 'donation', 11)
    room.addLine('ann', 'shipping', 10)
    room.issue(['ann'])
    const [large, small] = room.invoices()
    expect([large?.total, small?.total]).toEqual([amountMax, 11])
    room.pay(large as never, amountMax)
    room.pay(large as never, 5, { kind: 'refund' })
    expect(room.pay(large as never, 5)).toEqual(refused('limit_exceeded'))
  })

  it('INVOICE1: one command does limited work, and says how far it got', () => {
    const room = new InvoiceRoom()
    const payers = Array.from({ length: 100 }, (_, at) => `p${at}`)
    room.enter(...payers)
    for (const payer of payers) for (let line = 0; line < 12; line++) room.addLine(payer, 'donation', 1)
    expect(room.issue(payers)).toMatchObject({ payersDone: 50 })
    expect(room.issue(payers.slice(50))).toMatchObject({ payersDone: 50 })
    expect(room.issue(payers)).toMatchObject({ invoices: [] })
  })

  it('INVOICE2: numbers have no gaps, and each group and each restore has its own series', () => {
    const room = new InvoiceRoom()
    room.sell('1', 'ann')
    room.credit(room.invoice('ann'), { amount: 1 })
    room.check()
    room.sell('2', 'ann')
    room.issue(['ann'], { groupId: 2 })
    room.ask({ type: 'begin_timeline', timeline: 'restored' })
    room.addLine('ann', 'donation', 5)
    room.credit(room.invoice('ann'), { amount: 1 })
    expect(
      room
        .invoices()
        .flatMap(({ creditNotes, number }) => [number, ...creditNotes.map((note) => note.number)]),
    ).toEqual([
      'INV-000001',
      'CN-000001',
      'INV-G2-000002',
      expect.stringMatching(/^INV-R[\dA-Z]+-000001$/),
      expect.stringMatching(/^CN-R[\dA-Z]+-000001$/),
    ])
  })

  it('INVOICE3: extra lines join the next invoice, whose total is never negative', () => {
    const room = new InvoiceRoom(taxed)
    room.sell('1', 'ann')
    expect(room.addLine('zoe', 'donation', 5)).toEqual(refused('not_admitted'))
    expect(room.addLine('ann', 'discount', 1_101)).toEqual(refused('over_balance'))
    room.addLine('ann', 'discount', 500, true)
    room.addLine('ann', 'shipping', 105, true)
    room.clerk('reopen_lot', '1')
    expect(room.invoice('ann')).toMatchObject({ total: 116, lines: [{ kind: 'shipping', tax: 11 }] })
    room.manage('close_auction', 'sam', lot('1'))
    const { lines, total } = room.invoice('ann')
    expect([total, lines[1]]).toMatchObject([550, { price: -500, tax: -50 }])
    expect(room.onBook('remove_invoice_line', { lineId: lines[1]?.id })).toEqual(refused('state_changed'))
  })

  it('INVOICE4: a payment stays within the balance, and a refund within what was paid', () => {
    const room = new InvoiceRoom()
    room.sell('1', 'ann')
    const invoice = room.invoice('ann')
    expect(room.pay(invoice, 1_001)).toEqual(refused('over_balance'))
    room.pay(invoice, 400, { balance: 1_000 })
    expect(room.pay(invoice, 400, { balance: 1_000 })).toEqual(refused('balance_changed'))
    expect(room.pay(invoice, 401, { kind: 'refund' })).toEqual(refused('over_balance'))
    room.pay(invoice, 400, { kind: 'refund' })
    expect(room.invoices()).toMatchObject([{ paid: 400, refunded: 400, balance: 1_000, status: 'open' }])
  })

  it('INVOICE5: an identical payment counts once, and so does one that is the payer’s deposit', () => {
    const room = new InvoiceRoom(withDeposits)
    room.enter('ann', 'bob')
    room.deposit('ann', 'received', 100, 'wire-a')
    room.deposit('bob', 'received', 100, 'wire-b')
    room.sell('1', 'ann')
    room.sell('2', 'bob')
    const ann = room.invoice('ann')
    const bob = room.invoice('bob')
    const first = room.pay(ann, 900, { reference: 'r' })
    room.check()
    expect(room.pay(ann, 900, { reference: 'r', balance: 900 })).toEqual({ ...first, isRepeat: true })
    expect(room.deposit('ann', 'received', 1, 'r')).toMatchObject({ code: 'exists_already' })
    expect(room.deposit('bob', 'received', 1, 'r').ok).toBe(true)
    expect(room.pay(bob, 1, { reference: 'r' })).toMatchObject({ code: 'reference_used' })
    expect(room.pay(ann, 1, { kind: 'refund', reference: 'r' }).ok).toBe(true)
  })

  it('INVOICE5: a payment without a reference counts once after its request is forgotten', () => {
    const room = new InvoiceRoom()
    room.sell('1', 'ann')
    const invoice = room.invoice('ann')
    const first = room.pay(invoice, 100, { requestId: 'till-1' })
    room.pass(7 * 86_400_000).issue([])
    expect(room.pay(invoice, 100, { requestId: 'till-1' })).toEqual({ ...first, isRepeat: true })
    expect(room.invoices()).toMatchObject([{ paid: 100 }])
  })

  it("INVOICE6: crediting a lot's line voids its purchase, and credits never exceed the total", () => {
    const room = new InvoiceRoom(taxed)
    const { id } = room.sell('1', 'ann')
    room.addLine('ann', 'discount', 100)
    const invoice = room.invoice('ann')
    expect(room.credit(invoice, { lineIds: [invoice.lines[1]?.id ?? ''] })).toEqual(refused('terms_invalid'))
    expect(room.credit(invoice, { amount: 1_001 })).toEqual(refused('over_balance'))
    room.credit(invoice, { amount: 250 })
    room.credit(invoice, { lineIds: [id, id] })
    expect(room.credit(invoice, { lineIds: [id] })).toEqual(refused('state_changed'))
    expect(room.live()).toEqual([])
    const notes = [
      { total: 250, lines: [{ price: 225, tax: 25 }] },
      { total: 750, lines: [{ total: 1_100 }, { price: -325, tax: -25 }] },
    ]
    expect(room.invoices()).toMatchObject([
      { total: 1_000, credited: 1_000, status: 'credited', creditNotes: notes },
    ])
  })

  it('CLERK7, UNDO6: an earlier lot can be reopened until it is paid for, and its buyer is told', () => {
    const room = new InvoiceRoom()
    room.sell('1', 'ann')
    room.pay(room.invoice('ann'), 1_000)
    for (const number of ['2', '3']) room.sell(number, 'ann')
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ code: 'state_changed', field: 'paid' })
    expect(room.clerk('reopen_lot', '2')).toMatchObject({ ok: true })
    expect(room.outbox().filter(({ kind }) => kind === 'WIN_UNDONE')).toMatchObject([
      { auctionId: lot('2'), recipient: 'ann' },
    ])
  })

  it('INVOICE6, INVOICE7: money for a hammer that is undone is due back, or pays the next invoice', () => {
    const room = new InvoiceRoom()
    room.sell('1', 'ann')
    room.pay(room.invoice('ann'), 1_000)
    room.clerk('reopen_lot', '1')
    expect(room.invoices()).toMatchObject([{ total: 1_000, balance: -1_000, status: 'refund_due' }])
    room.manage('close_auction', 'sam', lot('1'))
    room.issue(['ann'])
    room.check()
    expect(room.invoices()).toMatchObject([
      { balance: 0, status: 'credited', payments: [{}, { kind: 'refund', method: 'credit' }] },
      {
        balance: 0,
        status: 'paid',
        payments: [{ amount: 1_000, method: 'credit', reference: 'INV-000001' }],
      },
    ])
  })

  it('INVOICE7: a deposit counts once, also when it comes late or its sale is removed', () => {
    const room = new InvoiceRoom(withDeposits)
    room.enter('ann')
    room.deposit('ann', 'received', 600, 'd1')
    room.sell('1', 'ann')
    expect(room.invoice('ann')).toMatchObject({ paid: 600, status: 'part_paid' })
    room.deposit('ann', 'received', 700, 'd2')
    expect(room.deposit('ann', 'refunded', 301, 'd3')).toEqual(refused('deposit_short'))
    room.deposit('ann', 'refunded', 100, 'd4')
    room.sell('2', 'ann')
    room.ask({ type: 'remove_sale', ...room.by('sam'), operator: false, saleId })
    room.check()
    room.issue(['ann'])
    expect(room.invoices().map(({ paid }) => paid)).toEqual([1_000, 200])
  })

  it('INVOICE8: collection can be taken back, and a void lot is not handed over', () => {
    const room = new InvoiceRoom()
    const one = room.sell('1', 'ann')
    const two = room.sell('2', 'ann')
    const { id: invoiceId } = room.invoice('ann')
    const collect = (more: object) =>
      room.onBook('record_collection', { invoiceId, isCollected: true, ...more })
    const marks = () => room.invoices()[0]?.lines.map(({ collectedAt }) => collectedAt !== undefined)
    room.clerk('reopen_lot', '2')
    expect(collect({ purchaseIds: [two.id] })).toEqual(refused('state_changed'))
    expect(collect({ purchaseIds: ['other'] })).toEqual(refused('terms_invalid'))
    collect({})
    expect(marks()).toEqual([true, false])
    collect({ purchaseIds: [one.id], isCollected: false })
    expect(marks()).toEqual([false, false])
  })

  it('INVOICE9: the recipient is fixed at issue, is in no event, and is deleted after its period', () => {
    const room = new InvoiceRoom()
    room.sell('1', 'ann')
    room.issue(['ann'], { keepMs: 1_000 })
    room.sell('2', 'ann')
    room.issue([], { payers: [{ payerId: 'ann', recipient: { name: 'Ann Moved' } }] })
    room.check()
    expect(room.invoices().map(({ recipient }) => recipient?.name)).toEqual(['ANN', 'Ann Moved'])
    expect(JSON.stringify(room.book().events)).not.toMatch(/ANN|Moved/)
    room.pass(1_000).issue([])
    room.check()
    expect(room.invoices().map(({ recipient }) => recipient?.name)).toEqual([undefined, 'Ann Moved'])
  })
})
