import { describe, expect, it, vi } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { payWithinMs } from '../../../../../protocol/office/billing/card-terms.ts'
import { EntryContext } from '../../../apply-context.ts'
import { CardRoom } from '../../../testing/cards.ts'
import { lot, saleId } from '../../../testing/room.ts'
import { invoiceReads } from '../invoices/reads.ts'
import { writePurchase } from '../purchases.ts'
import { purchaseView } from '../view.ts'
import { packLots } from './lots.ts'

/** Ann has a saved card, and an invoice of 1,000 for lot 1. */
function invoiced() {
  const room = new CardRoom()
  const purchase = room.sell('1', 'ann')
  room.saveCard('ann')
  return { room, purchase, invoice: room.invoice('ann') }
}

const listProblems = (room: CardRoom) => room.problems().map(({ amount, kind }) => `${kind} ${amount}`)
const restore = (room: CardRoom) => room.ask({ type: 'begin_timeline', timeline: 'restored' })
const looked = { hasLooked: true }

function sellAgain(room: CardRoom) {
  room.clerk('reopen_lot', '1')
  room.manage('close_auction', 'sam', lot('1'))
  return room.live().at(-1) as { id: string }
}

function admit(room: CardRoom, bidderId: string, status: string) {
  room.ask({ type: 'admit_bidder', ...room.by('sam'), operator: false, saleId, bidderId, status } as never)
}

describe('attempts', () => {
  it('CARD1: a second caller, or the same one days after a crash, gets the same attempt', () => {
    const { invoice, room } = invoiced()
    const first = room.charge(invoice)
    expect(first).toMatchObject({ outcome: 'begun', attempt: { amount: 1_000, lots: '1' } })
    room.pass(3 * 86_400_000).check()
    const { atMs, id } = first.attempt as { atMs: number; id: string }
    expect(room.charge(invoice)).toMatchObject({ outcome: 'resumed', attempt: { id, atMs } })
    room.paid(first, 'pi_1')
    expect(room.charge(invoice).outcome).toBe('paid')
    expect(room.problems()).toEqual([])
  })

  it('CARD1: an undecided attempt keeps out other providers, pages and amounts', () => {
    const { invoice, purchase, room } = invoiced()
    const page = room.charge(invoice, { kind: 'checkout' })
    room.report(page, 'open', { pageId: 'cs_1' })
    expect(room.charge(invoice)).toMatchObject({ outcome: 'in_progress', attempt: { pageId: 'cs_1' } })
    expect(room.charge(purchase, { provider: 'http' }).outcome).toBe('in_progress')
    room.report(page, 'cancelled')
    expect(room.charge(invoice).outcome).toBe('begun')
    room.pay(invoice, 100)
    expect(room.charge(invoice).outcome).toBe('in_progress')
  })

  it('CARD1: two lots of a buyer can be charged together, but not beyond their invoice', () => {
    const room = new CardRoom()
    const [one, two, three] = ['1', '2', '3'].map((number) => room.sell(number, 'ann')) as never[]
    room.pay(room.invoice('ann'), 500)
    const outcomes = [one, two, three].map((purchase) => room.charge(purchase as never).outcome)
    expect(outcomes).toEqual(['begun', 'begun', 'in_progress'])
  })

  it('CARD2: nobody is charged for a floor bid on a paddle that they did not ask for', () => {
    const room = new CardRoom()
    room.lot('1', { openingBid: 1_000 })
    admit(room, 'eve', 'approved')
    room.clerk('place_floor_bid', '1', { amount: 1_000, paddle: 1 })
    room.manage('close_auction', 'sam', lot('1'))
    expect(room.charge(room.live()[0] as never, { provider: 'http' }).outcome).toBe('no_consent')
    const invoice = room.invoice('eve')
    expect(room.charge(invoice).outcome).toBe('no_consent')
    expect(room.invoices()[0]?.card?.status).toBe('no_consent')
    expect(room.charge(invoice, { kind: 'checkout' }).outcome).toBe('begun')
  })

  it('CARD3: a card problem leaves the invoice open with one deadline, until it is paid in any way', () => {
    const room = new CardRoom()
    room.sell('1', 'ann')
    const invoice = room.invoice('ann')
    expect(room.charge(invoice).outcome).toBe('no_card')
    expect(room.problems()).toEqual([])
    const payBy = room.atMs + payWithinMs
    room.pass(5_000).saveCard('ann')
    const attempt = room.charge(invoice)
    room.report(attempt, 'declined', { reason: 'Expired card' })
    room.report(attempt, 'pending')
    expect(room.invoices()[0]).toMatchObject({
      status: 'open',
      card: { status: 'declined', reason: 'Expired card', payBy },
    })
    expect(listProblems(room)).toEqual(['declined 1000'])
    room.pay(invoice, 1_000)
    expect([room.invoices()[0]?.card, room.problems()]).toEqual([undefined, []])
    room.check()
  })

  it('INVOICE17: an invoice that only a card problem sent goes out again after a correction', () => {
    const { invoice, room } = invoiced()
    room.report(room.charge(invoice), 'declined')
    const queue = vi.spyOn(EntryContext.prototype, 'queue')
    room.onBook('reissue_invoice', {
      invoiceId: invoice.id,
      reason: 'Name',
      recipient: { name: 'Ltd' },
      keepMs: 1e6,
    })
    const mailed = queue.mock.calls.map(([{ auctionId, kind }]) => [kind, auctionId])
    queue.mockRestore()
    expect(mailed).toEqual([['INVOICE', room.invoices().find(({ id }) => id !== invoice.id)?.id]])
    room.check()
  })
})

describe('provider payments', () => {
  it('CARD4: money counts once, and is kept even if a cashier was quicker', () => {
    const { invoice, room } = invoiced()
    const attempt = room.charge(invoice)
    room.pay(invoice, 1_000)
    expect(room.paid(attempt, 'pi_1')).toMatchObject({ isNew: true })
    expect(room.paid(attempt, 'pi_1')).toMatchObject({ isNew: false })
    expect(room.invoices()[0]).toMatchObject({ paid: 2_000, overpaid: 1_000, status: 'refund_due' })
    expect(listProblems(room)).toEqual(['overpaid 1000'])
    room.resolve('refunded')
    expect([room.invoices()[0]?.status, room.problems()]).toEqual(['paid', []])
  })

  it("CARD4: a payment that a cashier entered under the provider's id is not counted again", () => {
    const { invoice, room } = invoiced()
    const attempt = room.charge(invoice)
    room.pay(invoice, 1_000, { method: 'card', reference: 'pi_1' })
    room.paid(attempt, 'pi_1')
    expect(room.invoices()[0]).toMatchObject({ paid: 1_000, payments: [{ provider: 'stripe' }] })
    expect(room.problems()).toEqual([])
  })

  it('CARD4: a payment in another currency, or for an unknown sale, is unmatched', () => {
    const { invoice, room } = invoiced()
    room.paid({}, 'pi_1', { payerId: 'ann', invoiceId: invoice.id, amount: 5, currency: 'JPY' })
    room.paid({}, 'pi_2', { payerId: 'ann', bookId: 'tomorrow', amount: 7 })
    room.check()
    expect(room.invoices()[0]?.paid).toBe(0)
    expect(room.problems().map(({ amount }) => amount)).toEqual([5, 7])
    expect(room.resolve('apply', { invoiceId: invoice.id })).toMatchObject({ code: 'invoice_not_found' })
    expect(room.state.books.has('tomorrow')).toBe(false)
  })

  it('CARD5: a prepayment counts before the deposit, and in the till once', () => {
    const room = new CardRoom({ deposit: { least: 100, multiple: 1_000 } })
    room.enter('ann')
    room.deposit('ann', 'received', 700, 'd1')
    const purchase = room.sell('1', 'ann')
    room.sell('2', 'ann', 500)
    room.paid(room.charge(purchase), 'pi_1')
    expect(room.standingOf(purchase)).toMatchObject({ status: 'paid', due: 0 })
    expect(room.live().map((one) => purchaseView(room.book(), one).prepaid)).toEqual([true, undefined])
    const { payments, status } = room.invoice('ann')
    expect([status, ...payments.map(({ amount, method }) => `${method} ${amount}`)]).toEqual([
      'paid',
      'card 1000',
      'deposit 500',
    ])
    const all = { bookId: saleId, fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, after: 0 }
    const { takings } = invoiceReads.takings.run([room.group.source], all)
    expect(takings.filter(({ method }) => method === 'card')).toHaveLength(1)
  })

  it.each([false, true])(
    'CARD5: a lot sold again to its buyer is not charged again (invoiced: %s)',
    (isInvoiced) => {
      const room = new CardRoom()
      const attempt = room.charge(room.sell('1', 'ann'))
      if (isInvoiced) room.invoice('ann')
      const again = sellAgain(room)
      expect(room.charge(again).outcome).toBe('in_progress')
      room.paid(attempt, 'pi_1')
      expect(room.charge(again).outcome).toBe('paid')
      expect(room.refund('pi_1', 'void').outcome).toBe('nothing')
      expect(room.problems()).toEqual([])
      expect(room.invoice('ann').status).toBe('paid')
      room.check()
    },
  )

  describe('a prepayment whose lot is voided before it is invoiced', () => {
    const nothing = { toAsk: 0, toRefund: 0, writtenOff: 0, waiting: 0 }

    function voidPrepaidLot(): CardRoom {
      const room = new CardRoom()
      room.paid(room.charge(room.sell('1', 'ann')), 'pi_1')
      room.clerk('reopen_lot', '1')
      return room
    }

    /** The rows of the checkout list. */
    function readCheckout({ group: { source } }: CardRoom) {
      const wanted = { bookId: saleId, withOpen: true, after: 0, limit: 10 }
      const { payerIds } = invoiceReads.waitingPayers.run([source], wanted)
      const accounts = invoiceReads.payerAccounts.run([source], { bookId: saleId, payerIds })
      return accounts.map(({ position, unapplied }) => ({ position, unapplied }))
    }

    it('INVOICE22: is due back in the position, as its problem says, until it is refunded', () => {
      const room = voidPrepaidLot()
      expect(listProblems(room)).toEqual(['overpaid 1000'])
      expect(readCheckout(room)).toEqual([{ position: { ...nothing, toRefund: 1_000 }, unapplied: 1_000 }])

      room.returned('pi_1', 're_1', 'succeeded', 400)
      expect(listProblems(room)).toEqual(['overpaid 600'])
      expect(readCheckout(room)).toEqual([{ position: { ...nothing, toRefund: 600 }, unapplied: 600 }])

      room.returned('pi_1', 're_2', 'succeeded', 600)
      expect(readCheckout(room)).toEqual([])
      room.check()
    })

    it('INVOICE22: pays for the same lot again', () => {
      const room = voidPrepaidLot()
      room.manage('close_auction', 'sam', lot('1'))
      expect(readCheckout(room)).toEqual([{ position: nothing }])
    })

    it('INVOICE22: hides no other debt, before or after its invoice', () => {
      const room = voidPrepaidLot()
      room.sell('2', 'ann')
      const owing = [{ position: { ...nothing, toAsk: 1_000 }, unapplied: 1_000 }]
      expect(readCheckout(room)).toEqual(owing)
      room.invoice('ann')
      expect(readCheckout(room)).toEqual(owing)
    })

    it('CARD14: is withheld while the payment is disputed', () => {
      const room = voidPrepaidLot()
      room.returned('pi_1', 'dp_1', 'open', 1_000)
      expect(readCheckout(room)).toEqual([{ position: { ...nothing, withheld: 1_000 }, unapplied: 1_000 }])
    })
  })

  it('CARD5: a refund that has begun is not counted for the next sale, which waits for its outcome', () => {
    const room = new CardRoom()
    room.paid(room.charge(room.sell('1', 'ann')), 'pi_1')
    room.clerk('reopen_lot', '1')
    expect(listProblems(room)).toEqual(['overpaid 1000'])
    const refundId = room.refund('pi_1', 'void').record?.id
    room.manage('close_auction', 'sam', lot('1'))
    const again = room.live()[0] as never
    expect(room.charge(again).outcome).toBe('in_progress')
    room.returned('pi_1', 're_1', 'succeeded', 1_000, { refundId })
    expect(room.charge(again)).toMatchObject({ outcome: 'begun', attempt: { amount: 1_000 } })
  })
})

it('CARD5: an order that an earlier release was paid for can be recorded for its derived purchase', () => {
  const room = new CardRoom()
  room.enter('ann')
  const context = { atMs: 0, state: room.state, searched: () => undefined } as never
  const facts = {
    auctionId: lot('7') as AuctionId,
    title: '',
    value: undefined,
    fee: undefined,
    isReverse: false,
    seq: 3,
    epoch: 1,
  }
  const sold = {
    lot: facts,
    via: 'derived',
    bidderId: 'ann' as SubjectId,
    price: 1_000,
    hasConsent: true,
  } as const
  const derived = writePurchase(context, room.book(), sold, {
    charges: undefined,
    seq: 3,
    epoch: 1,
    soldAtMs: 0,
  })
  room.paid({}, 'old', { provider: 'http', payerId: 'ann', lots: '7', amount: 1_250 })
  expect([room.standingOf(derived)?.status, room.problems()]).toEqual(['paid', []])
})

describe('refunds and disputes', () => {
  it('CARD6: a refund counts from its request until it fails, whatever the order of the reports', () => {
    const { invoice, room } = invoiced()
    room.paid(room.charge(invoice), 'pi_1')
    room.credit(invoice, { amount: 300 })
    const refundId = room.refund('pi_1', 'a', { amount: 300 }).record?.id
    expect(room.refund('pi_1', 'a', { amount: 300 })).toMatchObject({ outcome: 'repeated' })
    expect(room.refund('pi_1', 'b', { amount: 701 }).outcome).toBe('too_much')
    expect(room.invoices()[0]).toMatchObject({ balance: 0, payments: [{}, { status: 'pending' }] })
    for (const status of ['failed', 'succeeded', 'pending', 'failed'])
      room.returned('pi_1', 're_1', status, 300, { refundId })
    expect(room.invoices()[0]).toMatchObject({
      paid: 1_000,
      refunded: 0,
      balance: -300,
      payments: [{ status: 'succeeded' }, { status: 'failed', reference: 're_1' }],
    })
    expect(listProblems(room)).toEqual(['refund_failed 300', 'overpaid 300'])
    room.resolve('refund')
    expect(listProblems(room)).toEqual(['refund_pending 300'])
    room.check()
  })

  it('CARD6: money that was refunded in the dashboard or lost in a dispute is not charged again', () => {
    const { invoice, room } = invoiced()
    room.paid(room.charge(invoice), 'pi_1')
    room.returned('pi_1', 'dp_1', 'open', 1_000, { reason: 'fraudulent' })
    expect(room.invoices()[0]).toMatchObject({ balance: 0, disputes: [{ status: 'open' }] })
    room.resolve('dismiss')
    room.returned('pi_1', 'dp_1', 'lost', 1_000)
    expect([room.invoices()[0]?.balance, room.charge(invoice).outcome]).toEqual([1_000, 'taken_back'])
    expect(listProblems(room)).toEqual(['dispute 1000'])
    room.returned('pi_1', 'dp_1', 'won', 1_000)
    room.returned('pi_1', 're_1', 'succeeded', 200)
    expect([room.invoices()[0]?.balance, room.charge(invoice).outcome]).toEqual([200, 'taken_back'])
    expect(listProblems(room)).toEqual(['outside_refund 200'])
    room.resolve('dismiss')
    expect(room.charge(invoice).outcome).toBe('taken_back')
    expect(room.charge(invoice, { kind: 'checkout' }).outcome).toBe('begun')
  })

  it('CARD6: a refund of money that has moved to another invoice opens that invoice again', () => {
    const { invoice, room } = invoiced()
    room.paid(room.charge(invoice), 'pi_1')
    sellAgain(room)
    room.invoice('ann')
    room.returned('pi_1', 're_1', 'succeeded', 1_000)
    expect(room.invoices().map(({ balance }) => balance)).toEqual([0, 1_000])
    expect(room.charge(room.invoices()[1] as never).outcome).toBe('taken_back')
  })

  it('CARD7: only staff resolve a problem, with an action that fits; dismissing frees a stuck charge', () => {
    const { invoice, room } = invoiced()
    const stuck = room.charge(invoice)
    const problemId = stuck.attempt?.id
    expect(room.onBook('resolve_problem', { problemId, action: 'dismiss' }, 'ann').ok).toBe(false)
    expect(room.resolve('apply')).toMatchObject({ code: 'terms_invalid' })
    room.resolve('dismiss')
    expect(room.onBook('resolve_problem', { problemId, action: 'dismiss' })).toMatchObject({
      code: 'state_changed',
    })
    room.paid(room.charge(invoice), 'pi_2')
    room.paid(stuck, 'pi_1')
    expect(listProblems(room)).toEqual(['overpaid 1000'])
  })
})

describe('after a restore', () => {
  const forgotten = { payerId: 'ann', invoiceId: `${saleId}:i90`, lots: '1', amount: 1_000 }

  it('CARD8: a payment for a sale that the backup has pays it, though its invoice is forgotten', () => {
    const room = new CardRoom()
    const purchase = room.sell('1', 'ann')
    restore(room)
    expect(room.charge(purchase).outcome).toBe('look_first')
    room.paid({}, 'pi_1', forgotten)
    expect([room.charge(purchase, looked).outcome, room.invoice('ann').status]).toEqual(['paid', 'paid'])
  })

  it.each([
    ['ann', 'apply', 'paid'],
    ['bob', 'refunded', 'begun'],
    ['bob', 'dismiss', 'begun'],
  ])('CARD8: a second sale to %s is parked until staff choose %s', (buyer, action, outcome) => {
    const room = new CardRoom()
    restore(room)
    room.paid({}, 'pi_1', forgotten)
    expect(listProblems(room)).toEqual(['unmatched 1000'])
    const purchase = room.sell('1', buyer)
    expect(room.charge(room.sell('2', 'ann'), looked).outcome).toBe('begun')
    expect(room.charge(purchase, looked).outcome).toBe('parked')
    expect(room.charge(room.invoice(buyer), { ...looked, kind: 'checkout' }).outcome).toBe('parked')
    const problemId = room.problems().find(({ kind }) => kind === 'parked')?.id
    room.check()
    room.resolve(action, { problemId })
    expect(room.charge(purchase, looked).outcome).toBe(outcome)
  })

  it('CARD8: a list of lots that is too long says so', () => {
    const lots = Array.from({ length: 5_000 }, (_, at) => lot(String(at + 1)) as AuctionId)
    expect(packLots(saleId, lots)).toMatch(/^1,2,.{9000,9993}\d,\*$/)
  })
})

it('CARD10: a revoked card makes its paddle wait for another, unless staff approve every paddle', () => {
  for (const needsApproval of [false, true]) {
    const room = new CardRoom({ requiresCard: true, needsApproval })
    const statusOf = () => room.book().paddleOf('ann' as SubjectId)?.status
    room.enter('ann')
    room.saveCard('ann')
    if (needsApproval) admit(room, 'ann', 'approved')
    room.tell('save_card', { payerId: 'ann', asksAgain: true })
    room.check()
    expect(statusOf()).toBe(needsApproval ? 'approved' : 'waiting')
    room.saveCard('ann')
    expect(statusOf()).toBe('approved')
  }
})

it('CARD9: a saved card approves a paddle that waits for one, but not one that staff hold back', () => {
  const room = new CardRoom({ requiresCard: true })
  const statusOf = (id: string) => room.book().paddleOf(id as SubjectId)?.status
  room.enter('ann', 'bob', 'cy')
  admit(room, 'bob', 'waiting')
  room.check()
  for (const id of ['ann', 'bob', 'nobody']) room.saveCard(id)
  expect(['ann', 'bob', 'cy'].map(statusOf)).toEqual(['approved', 'waiting', 'waiting'])
  expect(JSON.stringify(room.book().events)).not.toContain('4242')
  room.ask({ type: 'remove_sale', ...room.by('sam'), operator: false, saleId })
  expect([...room.state.cardPayers.rows()]).toEqual([])
})
