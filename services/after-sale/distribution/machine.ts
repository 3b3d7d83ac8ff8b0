/**
 * Distribution: packs what is paid for, and takes back what could not be delivered.
 *
 *   new ─PaymentTaken→ preparing ─done→ prepared ─DeliveryFailed→ unpreparing ─done→ unprepared
 *    │                     └─refused→ failed
 *    └─OrderWithdrawn→ withdrawn ─PaymentTaken→ failed
 *
 * Invariant: an order that was withdrawn before its payment came is turned around here; a later withdrawal meets it at the
 * delivery.
 */
import { defineMachine } from '../kit/machine.ts'

const packed = 'ignored'

export const distribution = defineMachine({
  name: 'distribution',
  hears: {
    PaymentTaken: {
      new: { to: 'preparing' },
      withdrawn: { to: 'failed', says: 'PreparationFailed' },
    },
    OrderWithdrawn: {
      new: { to: 'withdrawn' },
      preparing: packed,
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
