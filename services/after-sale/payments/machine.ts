/**
 * The state machine of the payments service, which charges the buyer and refunds undelivered orders.
 *
 *   new ─OrderCreated→ taking ─done→ taken ─PreparationFailed, OrderUnprepared→ refunding ─done→ refunded
 *                        └─refused→ refused
 *
 * An order whose lot staff have released unpaid reaches `taken` too, with PaymentDeferred.
 * Every payment ends in a delivery or a refund. A refused refund parks the order for an operator, and so does
 * OrderRecalled before its refund.
 */
import { defineMachine } from '../kit/machine.ts'

const refund = {
  new: 'early',
  taking: 'early',
  taken: { to: 'refunding' },
} as const

const recalled =
  'the sale was undone, but the lot was delivered. Get the lot back or settle with the buyer, then retry to refund what is due'

export const payments = defineMachine({
  name: 'payments',
  hears: {
    OrderCreated: { new: { to: 'taking' } },
    // A charge that has not begun is stopped. A payment is refunded once the lot is back in stock.
    OrderWithdrawn: {
      new: 'early',
      taking: { to: 'taking' },
      taken: 'ignored',
      refused: 'ignored',
      refunding: 'ignored',
      refunded: 'ignored',
    },
    OrderRecalled: { ...refund, taken: { to: 'refunding', parks: recalled } },
    PreparationFailed: refund,
    OrderUnprepared: refund,
  },
  settled: ['taken', 'refused', 'refunded'],
  tasks: {
    taking: {
      done: { to: 'taken', says: 'PaymentTaken' },
      deferred: { to: 'taken', says: 'PaymentDeferred' },
      refused: { to: 'refused', says: 'PaymentRefused' },
    },
    refunding: { done: { to: 'refunded', says: 'PaymentRefunded' } },
  },
})
