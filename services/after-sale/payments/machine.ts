/**
 * Payments: takes what a lot costs, and refunds what is not delivered.
 *
 *   new ─OrderCreated→ taking ─done→ taken ─PreparationFailed, OrderUnprepared→ refunding ─done→ refunded
 *                        └─refused→ refused
 *
 * Invariant: money that is taken ends delivered or refunded. A refund that is refused is for a person.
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
