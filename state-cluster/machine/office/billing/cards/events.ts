/** The events that card payments add to a book. Each names its payer and its provider, so a reader of the feed needs no other. */
import {
  added,
  count,
  flag,
  id,
  mark,
  optional,
  text,
  type VariantOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ByType } from '../../../core/command.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'
import { paymentMethod, provider, signed } from '../invoices/events.ts'

/** `charge` takes money while the buyer is absent. `checkout` is a page on which the buyer pays. */
export const attemptKind = word({ charge: 1, checkout: 2 })
export const reportedCodes = { open: 2, pending: 3, declined: 4, needs_buyer: 5, no_card: 6, cancelled: 8 }
export const attemptStatus = word({ begun: 1, ...reportedCodes, no_consent: 7, succeeded: 9 })
export const returnKind = word({ refund: 1, dispute: 2 })
export const returnCodes = { pending: 2, succeeded: 3, failed: 4, open: 5, won: 6, lost: 7 }
export const returnStatus = word({ requested: 1, ...returnCodes })
export const resolutionAction = word({ apply: 1, refund: 2, refunded: 3, dismiss: 4, credit: 5 })

const about = {
  id: recordId,
  payerId: id<SubjectId>(),
  provider,
  currency: text(3),
  amount: count,
  invoiceId: optional(recordId),
  purchaseId: optional(recordId),
  /** The provider's id of the payment, refund or dispute. */
  reference: optional(text()),
  by: optional(id<SubjectId>()),
}

/** Written when an attempt begins, and again whenever it changes. */
export const attemptRecorded = bookEvent('attempt_recorded', 304, {
  ...about,
  kind: attemptKind,
  status: attemptStatus,
  /** The provider's id of the Checkout page. */
  pageId: optional(text()),
  reason: optional(text()),
  payByMs: optional(count),
  isWholeBill: added(mark),
  /** The payer chose to pay less than is owed. */
  isPart: added(mark),
}).concerns({ people: ['payerId'], records: ['invoiceId'], isCheckout: true })

export const providerPaymentRecorded = bookEvent('provider_payment_recorded', 305, {
  ...about,
  method: paymentMethod,
  /** The lots that it was for (lots.ts). */
  lots: text(),
  /** The book does not have the sale that it was for, so it waits for a person. */
  isUnmatched: flag,
  /** A cashier has recorded the same payment by hand: the id of that record. The money is not counted again. */
  adopts: optional(recordId),
  /** False for a payment in Stripe's test mode. Absent for other providers, and before `payment_modes`. */
  livemode: added(flag),
}).concerns({ people: ['payerId'], records: ['invoiceId'], isCheckout: true })

/** A refund or a dispute. Written again whenever its status changes. */
export const returnRecorded = bookEvent('return_recorded', 306, {
  ...about,
  kind: returnKind,
  paymentId: recordId,
  method: paymentMethod,
  status: returnStatus,
  /** The money that left with this event. Negative if it came back. */
  moved: signed,
  /** It took back money that the payer still owed. */
  wasOwed: optional(mark),
  reason: optional(text()),
  dueAtMs: optional(count),
  /** Recognises a repeat of the request that began the refund. */
  request: optional(text()),
  /** As in its payment. */
  livemode: added(flag),
  /** Stripe reported a refund that this book did not ask for. Absent before `one_answer`. */
  isOutside: added(mark),
}).concerns({ people: ['payerId'], records: ['invoiceId'] })

/** `id` is that of the problem's attempt, payment, refund, dispute or invoice. */
export const problemResolved = bookEvent('problem_resolved', 307, {
  ...about,
  action: resolutionAction,
  reason: optional(text()),
}).concerns({ people: ['payerId'], records: ['invoiceId'] })

/** A merge or a link has given the lot of a prepayment to `payerId`, and the money goes with it. */
export const prepaymentMoved = bookEvent('prepayment_moved', 308, {
  paymentId: recordId,
  fromId: id<SubjectId>(),
  payerId: id<SubjectId>(),
}).concerns({ people: ['fromId', 'payerId'] })

export type AttemptRecorded = VariantOf<typeof attemptRecorded>
export type ProviderPaymentRecorded = VariantOf<typeof providerPaymentRecorded>
export type ReturnRecorded = VariantOf<typeof returnRecorded>
export type ProblemResolved = VariantOf<typeof problemResolved>

export const cardEvents = [
  attemptRecorded,
  providerPaymentRecorded,
  returnRecorded,
  problemResolved,
  prepaymentMoved,
] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof cardEvents> {}
}
