/** The replies and rejections of the commands on consignors. */
import type { VariantOf } from '../../../../../lib/wire/codec.ts'
import { accepted } from '../../../core/domain.ts'
import { recordId } from '../ids.ts'

export const partlyLinked = accepted('consignors_partly_linked', 288, {})
export const payoutAccepted = accepted('payout', 289, { payoutId: recordId })

declare module '../../../core/domain.ts' {
  interface ReplyTypes {
    readonly consignors_partly_linked: VariantOf<typeof partlyLinked>
    readonly payout: VariantOf<typeof payoutAccepted>
  }
  interface RejectionTypes {
    readonly consignor_exists: true
  }
}
