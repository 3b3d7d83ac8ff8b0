/**
 * The state machine of the distribution service, which packs paid orders and restocks undeliverable ones.
 *
 *   new ─PaymentTaken→ preparing ─done→ prepared ─DeliveryFailed→ unpreparing ─done→ unprepared
 *    │                     └─refused→ failed
 *    └─OrderWithdrawn→ withdrawn ─PaymentTaken→ failed
 *
 * If an order is withdrawn before the warehouse is asked, this service starts the compensation. A later
 * withdrawal is handled by the delivery service.
 */
import { defineMachine } from '../kit/machine.ts'

const packed = 'ignored'
const begin = {
  new: { to: 'preparing' },
  withdrawn: { to: 'failed', says: 'PreparationFailed' },
} as const

export const distribution = defineMachine({
  name: 'distribution',
  hears: {
    PaymentTaken: begin,
    PaymentDeferred: begin,
    OrderWithdrawn: {
      new: { to: 'withdrawn' },
      preparing: { to: 'preparing' },
      prepared: packed,
      failed: packed,
      unpreparing: packed,
      unprepared: packed,
    },
    DeliveryFailed: { new: 'early', preparing: 'early', prepared: { to: 'unpreparing' } },
  },
  settled: ['prepared', 'failed', 'unprepared'],
  tasks: {
    preparing: {
      done: { to: 'prepared', says: 'OrderPrepared' },
      refused: { to: 'failed', says: 'PreparationFailed' },
    },
    unpreparing: { done: { to: 'unprepared', says: 'OrderUnprepared' } },
  },
})
