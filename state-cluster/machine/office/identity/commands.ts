/** The replies to the commands that prove, merge and erase records of people. */
import { id, list, optional, type VariantOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { accepted } from '../../core/domain.ts'

/** The people who have the address, the oldest claim first. Both fields are empty if the code is wrong. */
export const addressProved = accepted('address_proved', 512, {
  buyerIds: list(id<SubjectId>()),
  staffId: optional(id<SubjectId>()),
})

declare module '../../core/domain.ts' {
  interface ReplyTypes {
    readonly address_proved: VariantOf<typeof addressProved>
  }
}
