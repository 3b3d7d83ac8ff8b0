/** The fields and replies that the commands for appeals, items and pledges share. */
import { count, flag, id, optional, type VariantOf } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../core/domain.ts'
import { recordId } from '../ids.ts'

/** The donor or buyer. Default: the sender of the command. */
export const giver = { paddle: optional(count), bidderId: optional(id<SubjectId>()), again: flag }

/** The id of an appeal, an item or a pledge. `isRepeat`: it is an earlier pledge, and nothing was added. */
export const givingRecord = accepted('giving_record', 336, { id: recordId, isRepeat: flag })

declare module '../../../core/domain.ts' {
  interface ReplyTypes {
    readonly giving_record: VariantOf<typeof givingRecord>
  }
}
