/** The commands for appeals, fixed-price items and pledges. The file that runs a command lists its replies and events. */
import { count, flag, id, integer, optional, type VariantOf } from '../../../../../lib/wire/codec.ts'
import { itemUnitsMax } from '../../../../../protocol/billing/giving-terms.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../core/domain.ts'
import { bookCommand } from '../book-commands.ts'
import { recordId } from '../ids.ts'
import { appealShape, itemShape, perPerson, settingsShape } from './events.ts'

export const setGiving = bookCommand('set_giving', 336, settingsShape)
/** These two commands create a new record if `id` is absent. */
export const setAppeal = bookCommand('set_appeal', 337, { id: optional(recordId), ...appealShape })
export const setSaleItem = bookCommand(
  'set_sale_item',
  338,
  { id: optional(recordId), ...itemShape },
  { perPerson },
)
export const removeOffering = bookCommand('remove_offering', 339, { id: recordId })

/** The donor or buyer. Default: the sender of the command. */
const giver = { paddle: optional(count), bidderId: optional(id<SubjectId>()), again: flag }

export const donate = bookCommand('donate', 340, {
  ...giver,
  amount: integer(1),
  appealId: optional(recordId),
})
export const orderItem = bookCommand('order_item', 341, {
  ...giver,
  itemId: recordId,
  quantity: integer(1, itemUnitsMax),
  /** The unit price that the buyer saw. */
  price: optional(count),
})
export const cancelPledge = bookCommand('cancel_pledge', 342, { id: recordId })

/** The id of an appeal, an item or a pledge. `isRepeat`: it is an earlier pledge, and nothing was added. */
export const givingRecord = accepted('giving_record', 336, { id: recordId, isRepeat: flag })

export type SetGiving = VariantOf<typeof setGiving>
export type SetAppeal = VariantOf<typeof setAppeal>
export type SetSaleItem = VariantOf<typeof setSaleItem>
export type RemoveOffering = VariantOf<typeof removeOffering>
export type Donate = VariantOf<typeof donate>
export type OrderItem = VariantOf<typeof orderItem>
export type CancelPledge = VariantOf<typeof cancelPledge>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly set_giving: SetGiving
    readonly set_appeal: SetAppeal
    readonly set_sale_item: SetSaleItem
    readonly remove_offering: RemoveOffering
    readonly donate: Donate
    readonly order_item: OrderItem
    readonly cancel_pledge: CancelPledge
  }
  interface ReplyTypes {
    readonly giving_record: VariantOf<typeof givingRecord>
  }
}
