/**
 * Delivery: hands what is packed to a carrier.
 *
 *   new ─OrderPrepared→ delivering ─done→ delivered
 *    │                      └─refused→ failed
 *    └─OrderWithdrawn→ withdrawn ─OrderPrepared→ failed
 *
 * Invariant: what the carrier has is not called back: a withdrawal that comes then is too late, and the order is delivered.
 */
import { defineMachine } from '../kit/machine.ts'

export const delivery = defineMachine({
  name: 'delivery',
  hears: {
    OrderPrepared: {
      new: { to: 'delivering' },
      withdrawn: { to: 'failed', says: 'DeliveryFailed' },
    },
    OrderWithdrawn: {
      new: { to: 'withdrawn' },
      delivering: 'ignored',
      delivered: 'ignored',
      failed: 'ignored',
    },
  },
  settled: ['delivered', 'failed'],
  tasks: {
    delivering: {
      done: { to: 'delivered', says: 'OrderDelivered' },
      refused: { to: 'failed', says: 'DeliveryFailed' },
    },
  },
})
