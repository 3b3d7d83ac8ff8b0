/**
 * The fields and replies that the commands of card payments share.
 *
 * All but `resolve_problem` come from servers and services, which have checked who asks. Each of them can be repeated.
 */
import { flag, id, integer, optional, text, type VariantOf, word } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import {
  providerIdLengthMax,
  providerReasonLengthMax,
} from '../../../../../protocol/office/billing/card-terms.ts'
import { accepted } from '../../../core/domain.ts'
import { recordId } from '../ids.ts'
import { attemptView, providerPaymentView, returnView } from './view.ts'

export const person = id<SubjectId>()
export const positive = integer(1)
export const reference = text(providerIdLengthMax)
export const reason = optional(text(providerReasonLengthMax))
export const target = { invoiceId: optional(recordId), purchaseId: optional(recordId) }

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

export type ChargeDecided = VariantOf<typeof chargeDecided>
export type ReturnDecided = VariantOf<typeof returnDecided>

declare module '../../../core/domain.ts' {
  interface ReplyTypes {
    readonly charge_decided: ChargeDecided
    readonly provider_payment_kept: VariantOf<typeof providerPaymentKept>
    readonly return_decided: ReturnDecided
  }
}
