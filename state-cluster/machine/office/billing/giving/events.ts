/**
 * The events that describe what a sale asks for. The pledges themselves are extra lines (invoices/events.ts).
 *
 * They are appended without the book's header, because a draft can still change its currency or be deleted.
 */
import {
  added,
  count,
  flag,
  id,
  integer,
  list,
  optional,
  record,
  text,
  type VariantOf,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import {
  appealLevelsMax,
  givingTextLengthMax,
  givingTitleLengthMax,
  itemUnitsMax,
} from '../../../../../protocol/office/billing/giving-terms.ts'
import type { ByType } from '../../../core/command.ts'
import { onlyStaff } from '../concerns.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'

const title = text(givingTitleLengthMax)
const description = optional(text(givingTextLengthMax))
const by = id<SubjectId>()

/** An absent field stays as it is. A goal of 0 is no goal. */
export const settingsShape = { donations: optional(flag), goal: optional(count) }

export const appealShape = {
  title,
  description,
  levels: list(record('level', { amount: integer(1), label: optional(title) }), appealLevelsMax),
  goal: optional(integer(1)),
  open: flag,
}

export const itemShape = {
  title,
  description,
  price: integer(1),
  value: optional(count),
  taxable: flag,
  stock: optional(integer(0, itemUnitsMax)),
  open: flag,
}

/** The most units that one guest can order. */
export const perPerson = added(integer(1, itemUnitsMax))

export const givingSet = bookEvent('giving_set', 336, { by, ...settingsShape }).concerns(onlyStaff)
export const appealSet = bookEvent('appeal_set', 337, { id: recordId, by, ...appealShape }).concerns(
  onlyStaff,
)
export const saleItemSet = bookEvent('sale_item_set', 338, {
  id: recordId,
  by,
  ...itemShape,
  perPerson,
}).concerns(onlyStaff)
/** An appeal or an item is removed. */
export const offeringRemoved = bookEvent('offering_removed', 339, { id: recordId, by }).concerns(onlyStaff)
/** A draft is deleted. Its id is free again, and a new sale with that id must start empty. */
export const givingCleared = bookEvent('giving_cleared', 340, {}).concerns(onlyStaff)

export type AppealSet = VariantOf<typeof appealSet>
export type SaleItemSet = VariantOf<typeof saleItemSet>

export const givingEvents = [givingSet, appealSet, saleItemSet, offeringRemoved, givingCleared] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof givingEvents> {}
}
