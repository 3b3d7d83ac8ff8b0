import { expect, it, vi } from 'vitest'
import { Random } from '../../../../../lib/runtime/random.ts'
import { lineParts } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { taxBases } from '../../../../../protocol/sales/charges.ts'
import { EntryContext } from '../../../apply-context.ts'
import type { Reply } from '../../../core/domain.ts'
import { consignor } from '../../../testing/consignors.ts'
import { InvoiceRoom } from '../../../testing/invoices.ts'
import { saleId } from '../../../testing/room.ts'
import { givingOf } from '../giving/giving.ts'
import { invoicesOf } from './invoice.ts'
import { invoiceReads } from './reads.ts'

const reason = 'A slip'
const people = ['ann', 'bob']
const sum = (amounts: readonly number[]): number => amounts.reduce((all, one) => all + one, 0)

function accept(reply: Reply): string {
  expect(reply).toMatchObject({ ok: true })
  return (reply as { id: string }).id
}

const pay = (room: InvoiceRoom, payerId: string, amount: number): string =>
  accept(
    room.onBook('pay_account', { payerId, amount, method: 'cheque', collects: false, keepsCredit: true }),
  )

function undo(room: InvoiceRoom, paymentId: string, how: object): void {
  const invoiceId = invoicesOf(room.book()).tenders.get(paymentId)?.[0]?.invoiceId
  accept(room.onBook('undo_payment', { invoiceId, paymentId, reason, uncollects: false, ...how }))
}

const reissue = (room: InvoiceRoom, invoiceId: string | undefined): string =>
  accept(room.onBook('reissue_invoice', { invoiceId, reason, recipient: { name: 'Ltd' }, keepMs: 1e6 }))

/** Plays a checkout. With `errs`, the same checkout also has mistakes, some of which are corrected only at the end. */
function playCheckout(seed: number, errs: boolean) {
  const random = new Random(seed)
  const slips = new Random(seed + 1e6)
  const premium = [{ from: 0, basisPoints: 2_250 }]
  const room = new InvoiceRoom({
    charges: { premium, taxBasisPoints: 887.5, taxOn: random.pick(taxBases), feePerLot: 90 },
  })
  const corrections: (() => void)[] = []
  for (const payerId of people) room.sell(String(90 + people.indexOf(payerId)), payerId)
  for (let lot = 1; lot <= 6; lot++) {
    const [payerId = '', otherId = ''] = random.chance(0.5) ? people : people.toReversed()
    const slip = () => errs && slips.chance(0.4)
    const { auctionId, price } = room.sell(String(lot), payerId, 1_000 + random.below(9_000))
    const locate = () => {
      const lineId = room.live().find((one) => one.auctionId === auctionId)?.id ?? ''
      return { lineId, invoiceId: invoicesOf(room.book()).placements.get(lineId)?.invoice.id }
    }
    const reduce = (from: Random) => ({
      ...locate(),
      reason,
      amount: 1 + from.below(30),
      part: from.pick(lineParts),
    })
    const discount = { payerId, kind: 'discount', description: reason, isTaxable: true }
    if (random.chance(0.5)) accept(room.onBook('add_invoice_line', { ...discount, ...reduce(random) }))
    if (random.chance(0.5)) accept(room.addLine(payerId, 'donation', 500))
    room.issue(people)
    if (random.chance(0.5)) accept(room.onBook('issue_credit_note', reduce(random)))

    const amount = 1 + random.below(15_000)
    if (slip()) {
      const id = pay(room, otherId, amount)
      corrections.push(() => undo(room, id, { cause: 'moved', toPayerId: payerId, keepsCredit: true }))
    } else pay(room, payerId, amount)
    if (slip()) {
      const id = pay(room, payerId, 10 * amount)
      corrections.push(() => undo(room, id, { cause: slips.pick(['mistake', 'bounced']) }))
    }
    if (slip()) reissue(room, locate().invoiceId)
    for (const typed of slip() ? [10 * price, price] : []) {
      accept(room.onBook('correct_purchase', { purchaseId: locate().lineId, price: typed, reason }))
      if (typed === price || slip()) room.issue(people)
    }
    if (random.chance(0.3)) {
      if (slip()) accept(room.onBook('issue_credit_note', reduce(slips)))
      accept(room.onBook('cancel_purchase', { purchaseId: locate().lineId, reason }))
    }
    if (slip()) corrections.shift()?.()
  }
  for (const correct of corrections) correct()
  room.check()
  return summarise(room)
}

function summarise(room: InvoiceRoom) {
  const { takings } = invoiceReads.takings.run([room.group.source], {
    bookId: saleId,
    after: 0,
    fromMs: 0,
    toMs: 2 ** 50,
  })
  return {
    winners: room.live().map(({ auctionId, bidderId, total }) => [auctionId, bidderId, total]),
    accounts: invoicesOf(room.book()).accounts.map(({ invoices }) => ({
      owed: sum(invoices.map(({ balance }) => Math.max(0, balance))),
      credit: sum(invoices.map(({ balance }) => Math.max(0, -balance))),
      tax: sum(invoices.map(({ tax }) => tax)),
    })),
    donated: givingOf(room.book()).totals.donation.amount,
    till: sum(takings.map(({ amount, method }) => (method === 'cheque' ? amount : 0))),
  }
}

it('INVOICE12 to INVOICE16: mistakes and their corrections leave the same winners, balances, tax and till as none', () => {
  for (let seed = 1; seed <= Number(process.env['MARTILLO_CASES'] ?? 25); seed++)
    expect(playCheckout(seed, true), `seed ${seed}`).toEqual(playCheckout(seed, false))
}, 120_000)

it('INVOICE17: a corrected invoice or statement goes out again, but only to those who were sent it', () => {
  const room = new InvoiceRoom()
  for (const [at, payerId] of people.entries()) room.sell(String(at + 1), payerId)
  const ann = room.invoice('ann')
  const bob = room.invoice('bob')
  room.ask({ type: 'set_consignor', consignor: consignor('cleo') })
  room.onBook('note_sent', { invoiceIds: [ann.id], consignorId: 'cleo' })
  room.check()
  const queue = vi.spyOn(EntryContext.prototype, 'queue')
  for (const invoice of [ann, bob]) room.credit(invoice, { amount: 10 })
  const reissued = reissue(room, ann.id)
  for (const cause of ['mistake', 'bounced']) undo(room, pay(room, 'bob', 100), { cause })
  room.onBook('add_expense', { consignorId: 'cleo', description: 'Framing', amount: 10 })
  expect(queue.mock.calls.map(([{ auctionId, kind, recipient }]) => [kind, recipient, auctionId])).toEqual([
    ['INVOICE', 'ann', ann.id],
    ['INVOICE', 'ann', reissued],
    ['RECEIPT', 'bob', saleId],
    ['INVOICE', 'bob', bob.id],
    ['RECEIPT', 'bob', saleId],
    ['INVOICE', 'bob', bob.id],
    ['STATEMENT', 'cleo', saleId],
  ])
  queue.mockRestore()
})

it('INVOICE17: an invoice that only a bounced payment sent goes out again after a reissue', () => {
  const room = new InvoiceRoom()
  room.sell('1', 'bob')
  const { id } = room.invoice('bob')
  undo(room, pay(room, 'bob', 100), { cause: 'bounced' })
  const queue = vi.spyOn(EntryContext.prototype, 'queue')
  const reissued = reissue(room, id)
  expect(queue.mock.calls.map(([{ auctionId, kind }]) => [kind, auctionId])).toEqual([['INVOICE', reissued]])
  queue.mockRestore()
  room.check()
})

it("INVOICE17: a payer is told when a merge uses their credit, or a joined paddle's payment pays their invoice", () => {
  const room = new InvoiceRoom()
  room.sell('1', 'ann', 1_000)
  room.sell('2', 'bob', 1_000)
  const ann = room.invoice('ann')
  const bob = room.invoice('bob')
  room.pay(ann, 100, { kind: 'refund', overpays: true })
  room.pay(bob, bob.total + 500, { keepsCredit: true })
  const queue = vi.spyOn(EntryContext.prototype, 'queue')
  const from = ann.paddle
  const into = bob.paddle
  room.onBook('merge_paddles', { from, into, reason: 'One person' })
  expect(queue.mock.calls.map(([entry]) => entry)).toContainEqual(
    expect.objectContaining({ kind: 'INVOICE', recipient: 'bob', auctionId: bob.id }),
  )
  const joined = room.invoice('bob')
  queue.mockClear()
  room.pay(ann, 100, { keepsCredit: true })
  expect(queue.mock.calls.map(([{ auctionId, kind, recipient }]) => [kind, recipient, auctionId])).toEqual([
    ['INVOICE', 'bob', joined.id],
    ['RECEIPT', 'ann', saleId],
  ])
  queue.mockRestore()
  room.check()
})
