/**
 * Orders: makes an order of a sale, and knows how far it is.
 *
 *   new ─SaleMade→ created ─PaymentTaken→ paid ─OrderPrepared→ prepared ─OrderDelivered→ delivered
 *                     │                     └─PreparationFailed─┐  └─DeliveryFailed─┐
 *                     │                                         └→ returning ←──────┘ (OrderUnprepared)
 *                     └─PaymentRefused→ cancelled ←─PaymentRefunded─┘
 *
 * The events of three services come here, each on its own way. Invariant: one that overtook another waits for it.
 */
import { defineMachine } from '../kit/machine.ts'

/** Before the order is paid, nothing of it can be withdrawn that payments do not meet on the way. */
const withdrawn = 'OrderWithdrawn'

export const orders = defineMachine({
  name: 'orders',
  hears: {
    SaleMade: { new: { to: 'created', says: 'OrderCreated' } },
    SaleUndone: {
      created: { to: 'created', says: withdrawn },
      paid: { to: 'paid', says: withdrawn },
      prepared: { to: 'prepared', says: withdrawn },
      delivered: 'ignored',
      returning: 'ignored',
      cancelled: 'ignored',
    },
    PaymentTaken: { created: { to: 'paid' } },
    PaymentRefused: { created: { to: 'cancelled', says: 'OrderCancelled' } },
    OrderPrepared: { created: 'early', paid: { to: 'prepared' } },
    PreparationFailed: { created: 'early', paid: { to: 'returning' } },
    OrderDelivered: { created: 'early', paid: 'early', prepared: { to: 'delivered' } },
    DeliveryFailed: { created: 'early', paid: 'early', prepared: { to: 'returning' } },
    OrderUnprepared: {
      created: 'early',
      paid: 'early',
      prepared: 'early',
      returning: { to: 'returning' },
      // The refund that followed from it was heard of first.
      cancelled: 'ignored',
    },
    PaymentRefunded: {
      created: 'early',
      paid: 'early',
      prepared: 'early',
      returning: { to: 'cancelled', says: 'OrderCancelled' },
    },
  },
  settled: ['delivered', 'cancelled'],
  tasks: {},
})
