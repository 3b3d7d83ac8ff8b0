import { expect, it } from 'vitest'
import { Random } from '../../../../../lib/runtime/random.ts'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { featureNumberOf, knownFeatures } from '../../../core/features.ts'
import { CardRoom } from '../../../testing/cards.ts'
import { consignor } from '../../../testing/consignors.ts'
import { lot, saleId } from '../../../testing/room.ts'
import type { Purchase } from '../book.ts'
import { findPaymentState } from '../cards/cover.ts'
import { cardsOf } from '../cards/records.ts'
import { findAccount } from '../consignors/accounts.ts'
import { findInvoicing } from './follow.ts'
import { fundsOf, listFunds } from './funds.ts'
import { invoicesOf } from './invoice.ts'
import type { InvoiceView } from './view.ts'

const reason = 'A slip'
const charges = {
  premium: [{ from: 0, basisPoints: 2_000 }],
  taxBasisPoints: 1_000,
  taxOn: 'both',
  feePerLot: 0,
} as const
const sum = (amounts: readonly number[]): number => amounts.reduce((all, one) => all + one, 0)

const payByCard = (room: CardRoom, invoice: InvoiceView, reference: string) =>
  room.paid(room.charge(invoice, { kind: 'checkout' }), reference)

function correctPrice(room: CardRoom, price: number, payerId = 'ann'): InvoiceView {
  room.onBook('correct_purchase', { purchaseId: room.live().at(-1)?.id, price, reason })
  return room.invoice(payerId)
}

const writeOff = (room: CardRoom, { id }: InvoiceView, isWrittenOff = true) =>
  room.onBook('write_off_invoice', { invoiceId: id, isWrittenOff, reason })

it('INVOICE18: card money that corrections have moved goes back to its card, and only through the provider', () => {
  const room = new CardRoom()
  room.sell('1', 'ann', 1_000)
  payByCard(room, room.invoice('ann'), 'pi_1')
  correctPrice(room, 999)
  const last = correctPrice(room, 900)
  room.credit(last, { amount: 400 })
  expect(room.pay(last, 400, { kind: 'refund', method: 'card' })).toMatchObject({
    ok: false,
    field: 'provider',
  })
  expect(room.refund('pi_1', 'too much', { amount: 1_001 }).outcome).toBe('too_much')
  const { record } = room.refund('pi_1', 'all', { invoiceId: last.id })
  expect(record?.amount).toBe(500)
  expect(room.invoices().map(({ balance }) => balance)).toEqual([0, 0, 0])
  room.returned('pi_1', 're_1', 'failed', 500, { refundId: record?.id })
  expect(room.invoices().map(({ balance }) => balance)).toEqual([0, -100, -400])
})

it('INVOICE7: a refund from a paid invoice uses up the credit on another, so that it is not refunded twice', () => {
  const room = new CardRoom()
  const [first, second] = ['1', '2'].map((number) => {
    room.sell(number, 'ann', 1_000)
    const invoice = room.invoice('ann')
    room.pay(invoice, 1_000)
    return invoice
  }) as [InvoiceView, InvoiceView]
  room.credit(first, { amount: 400 })
  room.pay(second, 300, { kind: 'refund' })
  expect(room.invoices().map(({ balance }) => balance)).toEqual([-100, 0])
})

it.each([false, true])(
  'INVOICE19: a corrected lot stays collected, also before its new invoice (lost: %s)',
  (isLost) => {
    const room = new CardRoom()
    room.sell('1', 'ann', 1_000)
    const { id: invoiceId } = room.invoice('ann')
    const purchaseId = room.live()[0]?.id
    room.onBook('record_collection', { invoiceId, isCollected: true })
    if (isLost) room.onBook('issue_credit_note', { invoiceId, reason, lineId: purchaseId, isLost })
    const readCollection = () => findInvoicing(room.book(), room.live()[0] as Purchase).collectedAtMs
    const atMs = readCollection()
    expect(atMs).toBeDefined()
    expect(room.onBook('correct_purchase', { purchaseId, price: 900, reason }).ok).toBe(true)
    expect(readCollection()).toBe(atMs)
    room.invoice('ann')
    expect(readCollection()).toBe(atMs)
  },
)

it('INVOICE18: a book from before the feature keeps its balances, and its moved credit goes back to the right card', () => {
  const room = new CardRoom()
  room.state.group.features = knownFeatures.filter((one) => one !== featureNumberOf('traced_money'))
  room.sell('1', 'ann', 1_000)
  payByCard(room, room.invoice('ann'), 'pi_1')
  room.sell('2', 'ann', 700)
  payByCard(room, room.invoice('ann'), 'pi_2')
  const last = correctPrice(room, 600)
  room.credit(last, { amount: 200 })
  expect(room.pay(last, 50, { kind: 'refund', method: 'card' }).ok).toBe(true)
  const readBalances = () => room.invoices().map(({ balance }) => balance)
  expect(readBalances()).toEqual([0, -100, -150])
  room.ask({ type: 'configure_house', settings: room.state.house.settings, features: knownFeatures })
  room.restart()
  expect(readBalances()).toEqual([0, -100, -150])
  expect(room.invoices()[2]).toMatchObject({
    funds: [{ reference: 'pi_2', amount: 550 }],
    payments: [{}, { unsent: true }],
  })
  expect(room.refund('pi_2', 'all', { invoiceId: last.id }).record?.amount).toBe(250)
  expect(readBalances()).toEqual([0, 0, 0])
})

it('INVOICE18: money that was given back in cash cannot also go back to the card', () => {
  const room = new CardRoom()
  room.sell('1', 'ann', 1_000)
  const invoice = room.invoice('ann')
  room.pay(invoice, 300)
  payByCard(room, invoice, 'pi_1')
  room.pay(invoice, 500, { kind: 'refund' })
  expect(room.invoices()[0]?.funds).toMatchObject([
    { method: 'cash', amount: 0 },
    { method: 'card', amount: 500, refundable: 500 },
  ])
})

it.each([1, 2, 3, 4, 5, 6])(
  'INVOICE18: after random corrections, each invoice and each card has exactly its money (seed %i)',
  (seed) => {
    const room = new CardRoom({ charges })
    const random = new Random(seed)
    const people = ['ann', 'bob']
    for (const [at, payerId] of [...people, ...people].entries()) room.sell(String(at + 1), payerId)
    room.issue(people)
    for (let step = 0; step < 80; step++) {
      const invoice = random.pick([...room.invoices()])
      const invoiceId = invoice.id
      const amount = 1 + random.below(900)
      const card = `pi_${random.below(step + 1)}`
      const paymentId = invoice.payments[random.below(invoice.payments.length + 1)]?.id ?? ''
      const acts = [
        () => room.paid({}, `pi_${step}`, { payerId: invoice.bidderId, invoiceId, amount }),
        () => room.pay(invoice, amount, { method: 'cheque', keepsCredit: true }),
        () => room.pay(invoice, amount, { kind: 'refund' }),
        () => room.credit(invoice, { amount }),
        () => room.refund(invoice.funds?.[0]?.paymentId ?? card, `r${step}`, { amount, invoiceId }),
        () => room.returned(card, `re_${card}`, random.pick(['pending', 'failed']), 100),
        () =>
          room.onBook('undo_payment', { invoiceId, paymentId, cause: 'bounced', reason, uncollects: false }),
        () =>
          room.onBook('correct_purchase', {
            purchaseId: random.pick(room.live()).id,
            price: amount + 500,
            reason,
          }),
        () => room.onBook('reissue_invoice', { invoiceId, reason, recipient: { name: 'Ltd' }, keepMs: 1e6 }),
        () => writeOff(room, invoice, random.chance(0.7)),
        () => step > 50 && room.onBook('merge_paddles', { from: 1, into: 2, reason }),
      ]
      random.pick(acts)()
      room.issue(people)
      const book = room.book()
      for (const { balance, held, id, writtenOff } of invoicesOf(book).all) {
        expect(sum(listFunds(book, id).map((fund) => fund.held))).toBe(held)
        expect(writtenOff === 0 || (writtenOff > 0 && balance >= 0)).toBe(true)
      }
      for (const { net, recorded } of cardsOf(book).payments.values()) {
        const funds = [...(fundsOf(book).origins.get(recorded.id)?.funds.values() ?? [])]
        expect(sum(funds.map(({ held }) => held))).toBeLessThanOrEqual(net)
        expect(sum(funds.map(({ held, returned }) => held + returned))).toBe(recorded.amount)
      }
    }
  },
)

it('INVOICE19: a merge changes no amount, and a later correction keeps the premium, the exemption and the due date', () => {
  const room = new CardRoom({ charges })
  room.enter('ann', 'bob')
  room.onBook('set_tax_exempt', { bidderId: 'ann', isExempt: true })
  room.sell('1', 'ann')
  const { auctionId } = room.sell('2', 'ann')
  room.onBook('set_buyer_premium', { auctionId, bidderId: 'ann', basisPoints: 3_000 })
  room.onBook('donate', { amount: 70, again: false }, 'ann')
  const first = room.invoice('ann')
  room.pass(10 * 86_400_000).onBook('merge_paddles', { from: 1, into: 2, reason })
  expect(room.invoices()[0]?.creditNotes).toHaveLength(1)
  expect(room.invoice('bob')).toMatchObject({ total: first.total, dueAt: first.issuedAt })
  expect(correctPrice(room, 500, 'bob')).toMatchObject({ total: 650, dueAt: first.issuedAt })
})

it('INVOICE19: a correction that names an account which has joined the buyer keeps the premium', () => {
  const room = new CardRoom({ charges })
  room.enter('ann', 'bob')
  const { auctionId } = room.sell('1', 'ann')
  room.onBook('set_buyer_premium', { auctionId, bidderId: 'ann', basisPoints: 3_000 })
  expect(room.onBook('link_paddles', { bidderId: 'bob', intoId: 'ann' }).ok).toBe(true)

  const purchaseId = room.live()[0]?.id
  expect(room.onBook('correct_purchase', { purchaseId, bidderId: 'bob', price: 500, reason }).ok).toBe(true)
  expect(room.live()).toMatchObject([{ bidderId: 'ann', price: 500, premium: 150 }])
})

it('a merge announces the moved win to a paddle that was once linked', () => {
  const room = new CardRoom()
  room.enter('ann', 'bob')
  expect(room.onBook('link_paddles', { bidderId: 'bob', intoId: 'ann' }).ok).toBe(true)
  expect(room.onBook('unlink_paddle', { bidderId: 'bob' }).ok).toBe(true)
  room.sell('1', 'bob')

  room.onBook('merge_paddles', { from: 2, into: 1, reason })
  expect(room.outbox()).toContainEqual(expect.objectContaining({ kind: 'WON_AUCTION', recipient: 'ann' }))
})

it('INVOICE19: a lot that goes to another buyer is a new debt', () => {
  const room = new CardRoom()
  room.enter('bob')
  const { id: purchaseId } = room.sell('1', 'ann')
  writeOff(room, room.invoice('ann'))
  room.onBook('correct_purchase', { purchaseId, bidderId: 'bob', reason })
  const { dueAt, status } = room.invoice('bob')
  expect([room.invoices()[0]?.status, status, dueAt]).toEqual(['credited', 'open', undefined])
})

it('INVOICE20: a written-off debt is not paid, follows its correction, and comes back as far as money arrives', () => {
  const room = new CardRoom()
  room.sell('1', 'ann', 1_000)
  writeOff(room, room.invoice('ann'))
  const invoice = correctPrice(room, 900)
  const [purchase] = room.live() as [ReturnType<CardRoom['sell']>]
  expect(invoice).toMatchObject({ status: 'written_off', balance: 0, writtenOff: 900, credited: 0 })
  expect([findPaymentState(room.book(), purchase), room.standingOf(purchase)?.status]).toEqual([
    'written_off',
    'parked',
  ])
  expect(room.pay(invoice, 901)).toMatchObject({ code: 'over_balance' })
  room.onBook('pay_account', { payerId: 'ann', amount: 300, method: 'cash', collects: true })
  expect(room.invoices()[1]).toMatchObject({ balance: 0, writtenOff: 600, paid: 300 })
  expect(room.invoices()[1]?.lines[0]?.collectedAt).toBeUndefined()
  writeOff(room, invoice, false)
  expect(room.invoices()[1]).toMatchObject({ status: 'part_paid', balance: 600 })
  expect(writeOff(room, invoice, false)).toMatchObject({ code: 'state_changed' })
})

it('INVOICE20: undoing a refund that was written off leaves nothing to refund', () => {
  const room = new CardRoom()
  room.sell('1', 'ann', 1_000)
  const invoice = room.invoice('ann')
  const { id: paymentId } = room.pay(invoice, 300, { kind: 'refund', overpays: true }) as { id: string }
  writeOff(room, invoice)
  room.onBook('undo_payment', {
    invoiceId: invoice.id,
    paymentId,
    cause: 'mistake',
    reason,
    uncollects: false,
  })
  expect(room.invoices()).toMatchObject([{ status: 'written_off', balance: 0, writtenOff: 1_000 }])
})

function sellForCleo(room: CardRoom, number: string): void {
  room.lot(number, { openingBid: 1_000 })
  const edit = {
    auctionId: lot(number) as AuctionId,
    operator: false,
    patch: {},
    private: [['consignor', 'Cleo']],
  } as const
  room.ask({ type: 'edit_auction', ...room.by('sam'), ...edit })
  room.enter('ann')
  room.accept('ann', 1_000, 'max', lot(number))
  room.manage('close_auction', 'sam', lot(number))
}

function consign(): CardRoom {
  const room = new CardRoom({ charges })
  room.ask({ type: 'set_consignor', consignor: consignor('cleo', { names: ['Cleo'], terms: { bands: [] } }) })
  sellForCleo(room, '1')
  return room
}

it('INVOICE21: a lost lot is credited in full, also after a correction, and its consignor stays owed', () => {
  const room = consign()
  const { id: invoiceId, lines } = room.invoice('ann')
  room.onBook('issue_credit_note', { invoiceId, reason, lineId: lines[0]?.id, isLost: true })
  const collect = { invoiceId, purchaseIds: [lines[0]?.id], isCollected: true }
  expect(room.onBook('record_collection', collect)).toMatchObject({ code: 'state_changed' })
  expect(correctPrice(room, 1_500)).toMatchObject({ total: 0, lines: [{ lost: true }, { kind: 'discount' }] })
  expect(findAccount(room.book(), 'cleo' as never).balance).toBe(1_500)
})

it('CONSIGN8: a payout above the balance is a debt, whose write-off shrinks with it', () => {
  const room = consign()
  const payout = { consignorId: 'cleo', kind: 'payout', method: 'transfer', reference: '', amount: 1_700 }
  const read = () => {
    const { balance, writtenOff } = findAccount(room.book(saleId), 'cleo' as never)
    return [balance, writtenOff]
  }
  expect(room.onBook('record_payout', payout)).toMatchObject({ code: 'over_balance' })
  const { payoutId } = room.onBook('record_payout', { ...payout, overpays: true }) as { payoutId: string }
  room.onBook('write_off_statement', { consignorId: 'cleo', isWrittenOff: true, reason })
  expect(read()).toEqual([0, 700])
  room.onBook('record_payout', { ...payout, kind: 'repayment', amount: 200 })
  expect(read()).toEqual([0, 500])
  room.onBook('undo_payout', { consignorId: 'cleo', payoutId, reason })
  expect(read()).toEqual([1_200, 0])
})

it('a replacement that an earlier credit covers is credited, not paid', () => {
  const room = new CardRoom()
  room.sell('1', 'ann', 1_000)
  room.credit(room.invoice('ann'), { amount: 600 })
  expect(correctPrice(room, 400)).toMatchObject({ total: 0, balance: 0, status: 'credited' })
})

it("after a repayment, no sale takes a consignor's balance past the largest amount", () => {
  const room = consign()
  room.onBook('add_expense', { consignorId: 'cleo', description: 'Storage', amount: amountMax })
  const read = () => findAccount(room.book(saleId), 'cleo' as never)
  const repayment = { consignorId: 'cleo', kind: 'repayment', method: 'cash', reference: '' }
  expect(room.onBook('record_payout', { ...repayment, amount: read().debt - 1_000 })).toMatchObject({
    ok: true,
  })
  sellForCleo(room, '2')
  expect(read().sold).toBe(2_000)
  sellForCleo(room, '3')
  expect(read().sold).toBe(2_000)
})
