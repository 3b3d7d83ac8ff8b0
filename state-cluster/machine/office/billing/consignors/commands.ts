/** The fields and wire codes of the commands on consignors. index.ts lists the files that implement them. */
import {
  added,
  count,
  id,
  mark,
  number,
  optional,
  text,
  type VariantOf,
  variant,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { accepted } from '../../../core/domain.ts'
import { bookCommand } from '../book-commands.ts'
import { bookId, recordId } from '../ids.ts'
import { consignorId, expenseFields, payoutFields } from './accounts.ts'
import { consignorRecord } from './register.ts'

/** `isCopy`: the first group has already accepted this version. */
export const setConsignor = variant('set_consignor', 288, {
  consignor: consignorRecord,
  isCopy: optional(mark),
})
export const linkConsignors = variant('link_consignors', 289, { bookId, reprice: optional(consignorId) })
export const addExpense = bookCommand(
  'add_expense',
  290,
  { consignorId, ...expenseFields },
  { taxBasisPoints: added(number) },
)
export const removeExpense = bookCommand('remove_expense', 291, { consignorId, expenseId: recordId })
/** With `again`, it counts even if an earlier payout has the same reference. */
export const recordPayout = bookCommand(
  'record_payout',
  292,
  { consignorId, ...payoutFields },
  { again: added(mark) },
)
export const undoPayout = bookCommand('undo_payout', 294, {
  consignorId,
  payoutId: recordId,
  reason: text(512),
})
/** The server picks `salt` at random, and has checked that `by` is staff and that the lots have ended. */
export const settleStatement = variant('settle_statement', 293, {
  bookId,
  consignorId,
  salt: text(64),
  by: id<SubjectId>(),
  /** The Raft group, whose series gives the statement its number. Absent: it gets none. */
  groupId: added(count),
})

export const partlyLinked = accepted('consignors_partly_linked', 288, {})
export const payoutAccepted = accepted('payout', 289, { payoutId: recordId })

export type SetConsignor = VariantOf<typeof setConsignor>
export type LinkConsignors = VariantOf<typeof linkConsignors>
export type AddExpense = VariantOf<typeof addExpense>
export type RemoveExpense = VariantOf<typeof removeExpense>
export type RecordPayout = VariantOf<typeof recordPayout>
export type UndoPayout = VariantOf<typeof undoPayout>
export type SettleStatement = VariantOf<typeof settleStatement>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly set_consignor: SetConsignor
    readonly link_consignors: LinkConsignors
    readonly add_expense: AddExpense
    readonly remove_expense: RemoveExpense
    readonly record_payout: RecordPayout
    readonly undo_payout: UndoPayout
    readonly settle_statement: SettleStatement
  }
  interface ReplyTypes {
    readonly consignors_partly_linked: VariantOf<typeof partlyLinked>
    readonly payout: VariantOf<typeof payoutAccepted>
  }
  interface RejectionTypes {
    readonly consignor_exists: true
  }
}
