/**
 * The fields and replies that the commands on a lot that has ended share.
 *
 * Source: docs/internals/spec.md RESALE1 to RESALE9.
 */
import { count, id, list, optional, text, type VariantOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../core/domain.ts'
import { reasonLengthMax } from '../../../engine/house/acts.ts'
import { recordId } from '../ids.ts'

export const reason = text(reasonLengthMax)
/** A buyer, by id or by paddle number. */
export const buyer = { bidderId: optional(id<SubjectId>()), paddle: optional(count) }

export const purchasesChanged = accepted('purchases_changed', 272, {
  voided: list(recordId),
  created: list(recordId),
})
export const offerChanged = accepted('offer', 273, { offerId: recordId })

declare module '../../../core/domain.ts' {
  interface ReplyTypes {
    readonly purchases_changed: VariantOf<typeof purchasesChanged>
    readonly offer: VariantOf<typeof offerChanged>
  }
}
