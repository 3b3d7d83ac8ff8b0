/**
 * The state machine of the delivery service, which hands packed orders to a carrier.
 *
 *   new ─OrderPrepared→ delivering ─done→ delivered
 *    │                      └─refused→ failed
 *    └─OrderWithdrawn→ withdrawn ─OrderPrepared→ failed
 *
 * A carrier's refusal reaches this table only if there is no sale to keep. Otherwise the order is parked until staff mark it (books/carrier-refusal.ts).
 * A parcel is never recalled from the carrier. A withdrawal fails the order only if the carrier has not been asked (books/gate.ts).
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
      delivering: { to: 'delivering' },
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
