/**
 * The state machine of the orders service, which creates an order for each sale and tracks its progress.
 *
 *   new ─SaleMade→ created ─PaymentTaken→ paid ─OrderPrepared→ prepared ─OrderDelivered→ delivered
 *                     │                     └─PreparationFailed─┐  └─DeliveryFailed─┐
 *                     │                                         └→ returning ←──────┘ (OrderUnprepared)
 *                     └─PaymentRefused→ cancelled ←─PaymentRefunded─┘
 *
 * A collected order keeps its state here, so that it can resume, and is shown as delivered (progress.ts).
 * A refused command gets a row in the state `rejected`, which is no order, so that it is answered only once.
 * Events from the three other services arrive on separate channels. An event that overtakes an earlier one is
 * deferred until the earlier one arrives.
 */
import { defineMachine } from '../kit/machine.ts'
import type { EventType } from '../schema/events.ts'

/** Payments stops a charge that has not begun. Otherwise distribution or delivery fails the order, which leads to a refund. */
const withdrawn = 'OrderWithdrawn'
/** The buyer has the lot, so payments parks the order for an operator. */
const recall = { to: 'delivered', says: 'OrderRecalled' } as const

/** For news from the books, which leaves the order at its step. Nobody is told about an order that is cancelled. */
const stay = (says: EventType) =>
  ({
    created: { to: 'created', says },
    paid: { to: 'paid', says },
    prepared: { to: 'prepared', says },
    delivered: { to: 'delivered', says },
    returning: { to: 'returning', says },
    cancelled: { to: 'cancelled' },
  }) as const

export const orders = defineMachine({
  name: 'orders',
  hears: {
    SaleMade: { new: { to: 'created', says: 'OrderCreated' } },
    CommandRejected: { new: { to: 'rejected', says: 'OrderRejected' } },
    SaleReplaced: stay('OrderAmended'),
    LotCollected: stay('OrderCollected'),
    CollectionUndone: stay('OrderResumed'),
    DeliveryUndone: { delivered: { to: 'cancelled', says: 'OrderCancelled' } },
    SaleUndone: {
      created: { to: 'created', says: withdrawn },
      paid: { to: 'paid', says: withdrawn },
      prepared: { to: 'prepared', says: withdrawn },
      delivered: recall,
      returning: 'ignored',
      cancelled: 'ignored',
    },
    PaymentTaken: { created: { to: 'paid' } },
    PaymentDeferred: { created: { to: 'paid' } },
    PaymentRefused: { created: { to: 'cancelled', says: 'OrderCancelled' } },
    OrderPrepared: { created: 'early', paid: { to: 'prepared' } },
    PreparationFailed: { created: 'early', paid: { to: 'returning' } },
    OrderDelivered: {
      created: 'early',
      paid: 'early',
      prepared: { after: 'SaleUndone', use: recall, otherwise: { to: 'delivered' } },
    },
    DeliveryFailed: { created: 'early', paid: 'early', prepared: { to: 'returning' } },
    OrderUnprepared: {
      created: 'early',
      paid: 'early',
      prepared: 'early',
      returning: { to: 'returning' },
      // The refund that this event caused arrived first.
      cancelled: 'ignored',
    },
    PaymentRefunded: {
      created: 'early',
      paid: 'early',
      prepared: 'early',
      returning: { to: 'cancelled', says: 'OrderCancelled' },
      delivered: { to: 'cancelled', says: 'OrderCancelled' },
      // The order was recalled, and then its simulated delivery was undone.
      cancelled: 'ignored',
    },
  },
  settled: ['delivered', 'cancelled', 'rejected'],
  tasks: {},
})
