/**
 * The commands of card payments, and their replies.
 *
 * All but `resolve_problem` come from servers and services, which have checked who asks. Each of them can be repeated.
 */
import {
  added,
  count,
  flag,
  id,
  integer,
  mark,
  optional,
  text,
  type VariantOf,
  variant,
  word,
} from '../../../../../lib/wire/codec.ts'
import { providerIdLengthMax, providerReasonLengthMax } from '../../../../../protocol/billing/card-terms.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../core/domain.ts'
import { bookCommand } from '../book-commands.ts'
import { bookId, recordId } from '../ids.ts'
import { paymentMethod, provider, signed } from '../invoices/events.ts'
import { attemptKind, reportedCodes, resolutionAction, returnCodes } from './events.ts'
import { packedLotsLength } from './lots.ts'
import { savedCard } from './rows.ts'
import { attemptView, providerPaymentView, returnView } from './view.ts'

const person = id<SubjectId>()
const positive = integer(1)
const reference = text(providerIdLengthMax)
const reason = optional(text(providerReasonLengthMax))
const target = { invoiceId: optional(recordId), purchaseId: optional(recordId) }

export const beginCharge = variant('begin_charge', 304, {
  bookId,
  ...target,
  provider,
  kind: attemptKind,
  /** The caller has reported the provider's earlier payments for this book. */
  hasLooked: flag,
  by: optional(person),
  /** Asks for all of the payer's open invoices. The excess on this invoice then moves to the others as credit. */
  isWholeBill: added(mark),
})

export const recordAttempt = variant('record_attempt', 305, {
  bookId,
  attemptId: recordId,
  status: word(reportedCodes),
  reference: optional(reference),
  pageId: optional(reference),
  reason,
  payByMs: optional(count),
})

export const recordProviderPayment = variant('record_provider_payment', 306, {
  bookId,
  payerId: person,
  ...target,
  attemptId: optional(recordId),
  lots: text(packedLotsLength),
  provider,
  method: paymentMethod,
  reference,
  amount: positive,
  currency: text(3),
  by: optional(person),
  livemode: added(flag),
})

/** `payment` is the id of a provider payment, the id of its record on an invoice, or the provider's reference. */
export const beginRefund = variant('begin_refund', 307, {
  bookId,
  payment: reference,
  /** Default: what no purchase needs. */
  amount: optional(positive),
  /** The balance that the cashier saw. */
  balance: optional(signed),
  request: text(512),
  reason,
  by: optional(person),
})

export const recordReturn = variant('record_return', 308, {
  bookId,
  payment: reference,
  refundId: optional(recordId),
  reference: optional(reference),
  amount: positive,
  status: word(returnCodes),
  reason,
  dueAtMs: optional(count),
})

/** Without a card, it forgets the saved one. */
export const saveCard = variant('save_card', 309, {
  bookId,
  payerId: person,
  card: optional(savedCard),
  /** The card cannot be charged, so a paddle that needs a card waits for another. */
  asksAgain: added(mark),
})

export const resolveProblem = bookCommand('resolve_problem', 310, {
  problemId: recordId,
  action: resolutionAction,
  invoiceId: optional(recordId),
  note: reason,
})

export const chargeDecided = accepted('charge_decided', 304, {
  outcome: word({
    begun: 1,
    resumed: 2,
    in_progress: 3,
    paid: 4,
    void: 5,
    parked: 6,
    no_consent: 7,
    no_card: 8,
    taken_back: 9,
    look_first: 10,
    not_found: 11,
  }),
  attempt: optional(attemptView),
})

export const providerPaymentKept = accepted('provider_payment_kept', 305, {
  isNew: flag,
  payment: providerPaymentView,
})

export const returnDecided = accepted('return_decided', 306, {
  outcome: word({ recorded: 1, repeated: 2, not_found: 3, too_much: 4, nothing: 5, balance_changed: 6 }),
  record: optional(returnView),
})

export type BeginCharge = VariantOf<typeof beginCharge>
export type RecordAttempt = VariantOf<typeof recordAttempt>
export type RecordProviderPayment = VariantOf<typeof recordProviderPayment>
export type BeginRefund = VariantOf<typeof beginRefund>
export type RecordReturn = VariantOf<typeof recordReturn>
export type SaveCard = VariantOf<typeof saveCard>
export type ResolveProblem = VariantOf<typeof resolveProblem>
export type ChargeDecided = VariantOf<typeof chargeDecided>
export type ReturnDecided = VariantOf<typeof returnDecided>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly begin_charge: BeginCharge
    readonly record_attempt: RecordAttempt
    readonly record_provider_payment: RecordProviderPayment
    readonly begin_refund: BeginRefund
    readonly record_return: RecordReturn
    readonly save_card: SaveCard
    readonly resolve_problem: ResolveProblem
  }
  interface ReplyTypes {
    readonly charge_decided: ChargeDecided
    readonly provider_payment_kept: VariantOf<typeof providerPaymentKept>
    readonly return_decided: ReturnDecided
  }
}
