/** Which messages follow a change of a balance or a statement, and who gets a receipt. */
import { expect, it, vi } from 'vitest'
import { EntryContext } from '../../apply-context.ts'
import type { Reply } from '../../core/domain.ts'
import { featureNumberOf, knownFeatures } from '../../core/features.ts'
import { CardRoom } from '../../testing/cards.ts'
import { consignor } from '../../testing/consignors.ts'
import { lot, saleId } from '../../testing/room.ts'

const billingKinds = ['INVOICE', 'OFFER', 'RECEIPT', 'STATEMENT']
const payout = { kind: 'payout', method: 'transfer', reference: '', overpays: true }

/** Runs `act`, and lists the billing mail that it queues as kind, recipient and subject matter. */
function listMail(act: () => unknown): string[] {
  const queue = vi.spyOn(EntryContext.prototype, 'queue')
  act()
  const entries = queue.mock.calls.map(([entry]) => entry).filter(({ kind }) => billingKinds.includes(kind))
  queue.mockRestore()
  return entries.map(({ auctionId, kind, recipient }) => `${kind} ${recipient} ${auctionId}`)
}

function must(reply: Reply): void {
  expect(reply).toMatchObject({ ok: true })
}

function sendInvoice(room: CardRoom, payerId: string) {
  const invoice = room.invoice(payerId)
  must(room.onBook('note_sent', { invoiceIds: [invoice.id] }))
  return invoice
}

function openWithCouple(): CardRoom {
  const room = new CardRoom()
  room.sell('1', 'ann')
  room.enter('bob')
  must(room.onBook('link_paddles', { bidderId: 'bob', intoId: 'ann' }))
  return room
}

it('INVOICE17: a new invoice is mailed on issue only if it continues one that its payer holds', () => {
  const room = new CardRoom()
  const sold = [room.sell('1', 'ann'), room.sell('2', 'bob')]
  sendInvoice(room, 'ann')
  room.invoice('bob')
  for (const { id: purchaseId } of sold)
    must(room.onBook('correct_purchase', { purchaseId, price: 900, reason: 'Misheard' }))

  const mail = listMail(() => room.issue(['bob', 'ann']))
  expect(mail).toEqual([`INVOICE ann ${room.invoices().at(-1)?.id}`])
  room.sell('3', 'ann')
  expect(listMail(() => room.issue(['ann']))).toEqual([])
  room.check()
})

it('INVOICE17: a lot that is corrected away from a buyer and back has its new invoice mailed', () => {
  const room = new CardRoom()
  let purchaseId = room.sell('1', 'ann').id
  room.enter('bob')
  sendInvoice(room, 'ann')
  for (const bidderId of ['bob', 'ann']) {
    must(room.onBook('correct_purchase', { purchaseId, bidderId, reason: 'Wrong paddle' }))
    purchaseId = room.book().purchases.at(-1)?.id ?? ''
  }

  const mail = listMail(() => room.issue(['ann']))
  expect(mail).toEqual([`INVOICE ann ${room.invoices().at(-1)?.id}`])
  room.check()
})

it('INVOICE17: an invoice goes out again when the credit note of another one pays it', () => {
  const room = new CardRoom()
  room.sell('1', 'ann')
  const first = sendInvoice(room, 'ann')
  room.pay(first, first.total)
  room.sell('2', 'ann')
  const second = sendInvoice(room, 'ann')

  expect(listMail(() => room.credit(first, { amount: 300 }))).toEqual([
    `INVOICE ann ${first.id}`,
    `INVOICE ann ${second.id}`,
  ])
  expect(listMail(() => room.pay(second, 100))).toEqual([`RECEIPT ann ${saleId}`])
  expect(
    listMail(() =>
      must(room.onBook('write_off_invoice', { invoiceId: second.id, isWrittenOff: true, reason: 'Gone' })),
    ),
  ).toEqual([])
  room.check()
})

it('INVOICE17: a promised refund is corrected once when a later purchase uses it up', () => {
  const room = new CardRoom()
  room.sell('1', 'ann')
  const invoice = sendInvoice(room, 'ann')
  room.pay(invoice, invoice.total)
  room.credit(invoice, { amount: 300 })

  expect(listMail(() => room.sell('2', 'ann'))).toEqual([`INVOICE ann ${invoice.id}`])
  room.group.restart()
  expect(listMail(() => room.sell('3', 'ann'))).toEqual([])
  room.check()
})

it('INVOICE17: a payer is told when staff decide to ask again for money that left at Stripe', () => {
  const room = new CardRoom()
  room.sell('1', 'ann')
  const invoice = sendInvoice(room, 'ann')
  room.paid(room.charge(invoice, { kind: 'checkout' }), 'pi_1')

  expect(listMail(() => room.returned('pi_1', 're_1', 'succeeded', 400))).toEqual([`RECEIPT ann ${saleId}`])
  expect(listMail(() => must(room.resolve('dismiss')))).toEqual([`INVOICE ann ${invoice.id}`])
  room.check()
})

it('INVOICE17: a statement follows payouts, waits for the settlement with hammers, and goes only to the consignor concerned', () => {
  const room = new CardRoom()
  function sell(number: string): void {
    room.lot(number, { openingBid: 1_000 })
    const edit = {
      auctionId: lot(number),
      operator: false,
      patch: {},
      private: [['consignor', 'cleo']],
    } as const
    room.ask({ type: 'edit_auction', ...room.by('sam'), ...edit })
    room.enter('ann')
    room.accept('ann', 1_000, 'max', lot(number))
    room.manage('close_auction', 'sam', lot(number))
  }
  for (const consignorId of ['cleo', 'dora'])
    room.ask({ type: 'set_consignor', consignor: consignor(consignorId) })
  sell('1')
  for (const consignorId of ['cleo', 'dora']) must(room.onBook('note_sent', { invoiceIds: [], consignorId }))
  const toCleo = [`STATEMENT cleo ${saleId}`]

  expect(listMail(() => sell('2'))).toEqual([])
  const settle = () =>
    must(
      room.onBook('settle_statement', { consignorId: 'cleo', salt: '0123456789abcdef'.repeat(2), by: 'sam' }),
    )
  expect(listMail(settle)).toEqual(toCleo)
  expect(listMail(settle)).toEqual([])
  expect(
    listMail(() => must(room.onBook('record_payout', { ...payout, consignorId: 'cleo', amount: 500 }))),
  ).toEqual(toCleo)
  expect(listMail(() => sell('3'))).toEqual(toCleo)
  room.check()
})

it('LETTER1: a partner who pays by card gets the receipt, and that of its refund', () => {
  const room = openWithCouple()
  const invoice = room.invoice('ann')
  const page = room.charge(invoice, { kind: 'checkout', by: 'bob' })
  room.report(page, 'open', { pageId: 'cs_1' })
  expect(room.charge(invoice, { kind: 'checkout' }).outcome).toBe('in_progress')
  const toBoth = [`RECEIPT ann ${saleId}`, `RECEIPT bob ${saleId}`]

  expect(listMail(() => room.paid(page, 'pi_1'))).toEqual(toBoth)
  expect(listMail(() => room.returned('pi_1', 're_1', 'succeeded', 400))).toEqual(toBoth)
  room.check()
})

it('LETTER1: a partner who did not pay gets no receipt', () => {
  const room = openWithCouple()
  const page = room.charge(room.invoice('ann'), { kind: 'checkout' })
  expect(listMail(() => room.paid(page, 'pi_1'))).toEqual([`RECEIPT ann ${saleId}`])
})

it('LETTER1: the account of a joined paddle gets the receipt when it pays', () => {
  const room = new CardRoom()
  room.sell('1', 'ann')
  room.enter('bob')
  must(room.onBook('link_paddles', { bidderId: 'bob', intoId: 'ann', isMerge: true }))
  const page = room.charge(room.invoice('ann'), { kind: 'checkout', by: 'bob' })
  expect(listMail(() => room.paid(page, 'pi_1'))).toContain(`RECEIPT bob ${saleId}`)
})

it.each([
  ['failed', []],
  ['succeeded', [`RECEIPT ann ${saleId}`]],
])('LETTER1: a card refund is told only once the provider has accepted it (%s)', (status, wanted) => {
  const room = new CardRoom()
  room.sell('1', 'ann')
  const invoice = room.invoice('ann')
  room.paid(room.charge(invoice, { kind: 'checkout' }), 'pi_1')
  room.credit(invoice, { amount: 300 })

  const mail = listMail(() => {
    const refundId = room.refund('pi_1', 'first').record?.id
    expect(refundId).toBeDefined()
    room.returned('pi_1', 're_1', status, 300, { refundId })
  })
  expect(mail).toEqual(wanted)
  room.check()
})

it('RESALE5: the recipient of an offer is told once when staff or the winner’s payment withdraw it', () => {
  const room = new CardRoom()
  const { id: replaces } = room.sell('1', 'ann')
  const invoice = room.invoice('ann')
  function offerTo(bidderId: string): string {
    room.enter(bidderId)
    const terms = { auctionId: lot('1'), bidderId, price: 800, expiresInMs: 3_600_000, replaces }
    return (room.onBook('offer_lot', terms) as { offerId: string }).offerId
  }
  const toBob = offerTo('bob')
  const toCy = offerTo('cy')

  expect(listMail(() => must(room.onBook('withdraw_offer', { offerId: toCy })))).toEqual([`OFFER cy ${toCy}`])
  expect(listMail(() => room.pay(invoice, invoice.total))).toEqual([
    `OFFER bob ${toBob}`,
    `RECEIPT ann ${saleId}`,
  ])
  room.group.restart()
  expect(listMail(() => room.sell('2', 'dee'))).toEqual([])
  room.check()
})

it('INVOICE17: a statement that was sent before anything was sold goes out again when it changes', () => {
  const room = new CardRoom()
  room.ask({ type: 'set_consignor', consignor: consignor('cleo') })
  must(room.onBook('note_sent', { invoiceIds: [], consignorId: 'cleo' }))
  must(
    room.ask({ type: 'edit_sale', ...room.by('sam'), operator: false, saleId, patch: { currency: 'CHF' } }),
  )

  const expense = { consignorId: 'cleo', description: 'Transport', amount: 700 }
  expect(listMail(() => must(room.onBook('add_expense', expense)))).toEqual([`STATEMENT cleo ${saleId}`])
})

it.each([true, false])(
  'CARD14: a won dispute is told also if the withheld credit goes on to another lot (held_lots: %s)',
  (isOn) => {
    const room = new CardRoom()
    if (!isOn) room.state.group.features = knownFeatures.filter((one) => one !== featureNumberOf('held_lots'))
    const { id: purchaseId } = room.sell('1', 'ann', 1_000)
    const invoice = sendInvoice(room, 'ann')
    room.paid(room.charge(invoice, { kind: 'checkout' }), 'pi_1')
    room.returned('pi_1', 'dp_1', 'open', 1_000)
    must(room.onBook('cancel_purchase', { purchaseId, reason: 'A mistake' }))
    room.sell('2', 'ann', 2_000)

    const win = () => room.returned('pi_1', 'dp_1', 'won', 1_000)
    expect(listMail(win)).toEqual(isOn ? [`INVOICE ann ${invoice.id}`] : [])
    expect(listMail(win)).toEqual([])
  },
)
