/** The constants and enumerations of card payments. This file does not import zod, so pages and the state machine can load it. */

/** Who reported a payment. `http` is the generic provider, and `staff` is a person who marked an order as paid. */
export const paymentProviders = ['stripe', 'http', 'simulated', 'staff'] as const
export type PaymentProvider = (typeof paymentProviders)[number]

/** Why a card has not paid an invoice. */
export const cardStatuses = ['pending', 'declined', 'needs_buyer', 'no_card', 'no_consent'] as const
export type CardStatus = (typeof cardStatuses)[number]

export const refundStatuses = ['pending', 'succeeded', 'failed'] as const
export const disputeStatuses = ['open', 'won', 'lost'] as const

export const paymentProblemKinds = [
  ...cardStatuses,
  'overpaid',
  'unmatched',
  'refund_pending',
  'refund_failed',
  'dispute',
  'parked',
  'page_failed',
  'outside_refund',
] as const
export type PaymentProblemKind = (typeof paymentProblemKinds)[number]

/**
 * - `apply`: counts a payment towards an invoice, or towards its payer's purchases of the same lots.
 * - `refund`: asks Stripe to return the money.
 * - `refunded`: records that the money was returned in another way.
 * - `dismiss`: takes the problem off the list. A parked sale, or one with a stuck charge, can then be charged. After a refund
 *   from outside, the buyer is asked for the money again.
 * - `credit`: issues a credit note for a refund from outside, so that the buyer keeps the money.
 */
export const resolutionActions = ['apply', 'refund', 'refunded', 'dismiss', 'credit'] as const
export type ResolutionAction = (typeof resolutionActions)[number]

/** How long a buyer has to pay after a card problem, unless the charger sets another deadline. */
export const payWithinMs = 7 * 86_400_000
/** Payment problems in one response. */
export const paymentProblemsMax = 2000
/** Characters in a provider's id of a payment, a refund, a customer or a card. */
export const providerIdLengthMax = 255
/** Characters that are kept of a provider's reason, and of a note on a payment problem. */
export const providerReasonLengthMax = 500
