/**
 * The state machine of the payments service, which charges the buyer and refunds undelivered orders.
 *
 *   new ─OrderCreated→ taking ─done→ taken ─PreparationFailed, OrderUnprepared→ refunding ─done→ refunded
 *                        └─refused→ refused
 *
 * Every payment ends in a delivery or a refund. A refused refund parks the order for an operator.
 */
import { defineMachine } from '../kit/machine.ts'

const refund = {
  new: 'early',
  taking: 'early',
  taken: { to: 'refunding' },
} as const

export const payments = defineMachine({
  name: 'payments',
  hears: {
    OrderCreated: { new: { to: 'taking' } },
    PreparationFailed: refund,
    OrderUnprepared: refund,
  },
  settled: ['taken', 'refused', 'refunded'],
  tasks: {
    taking: {
      done: { to: 'taken', says: 'PaymentTaken' },
      refused: { to: 'refused', says: 'PaymentRefused' },
    },
    refunding: { done: { to: 'refunded', says: 'PaymentRefunded' } },
  },
})
