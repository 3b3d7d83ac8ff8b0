/**
 * set_giving, set_appeal, set_sale_item and remove_offering: staff say what a sale asks for, also while it is a draft.
 *
 * Replies: done · giving_record · sale_not_found · terms_invalid (`id`: no such appeal or item) · limit_exceeded ·
 * state_changed (`stock`: more is sold already; `pledges`: it cannot be removed). Events: those of events.ts.
 * Source: docs/internals/spec.md GIVE1.
 */

import { optional } from '../../../../../lib/wire/codec.ts'
import { appealsMax, saleItemsMax } from '../../../../../protocol/office/billing/giving-terms.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import { declareBookCommand } from '../book-commands.ts'
import { recordId } from '../ids.ts'
import { refuseField } from '../resale/purchase-checks.ts'
import {
  appealSet,
  appealShape,
  givingSet,
  itemShape,
  offeringRemoved,
  perPerson,
  saleItemSet,
  settingsShape,
} from './events.ts'
import { givingOf } from './giving.ts'
import { withGivingBook } from './with-giving-book.ts'

const setGivingCommand = declareBookCommand('set_giving', 336, settingsShape).inBook(
  withGivingBook('staff'),
  {
    run(context, book, command) {
      book.append(context, givingSet, { ...command, by: command.subject })
      return { ok: true, type: 'done' }
    },
  },
)

/** These two commands create a new record if `id` is absent. */
const setAppealCommand = declareBookCommand('set_appeal', 337, {
  id: optional(recordId),
  ...appealShape,
}).inBook(withGivingBook('staff'), {
  run(context, book, command) {
    const { appeals } = givingOf(book)
    if (command.id === undefined && appeals.size >= appealsMax) return refuse('limit_exceeded')
    if (command.id !== undefined && !appeals.has(command.id)) return refuseField('id')
    const id = command.id ?? context.state.books.newId(book, 'a')
    const levels = [...command.levels].sort((one, other) => other.amount - one.amount)
    book.append(context, appealSet, { ...command, id, levels, by: command.subject })
    return { ok: true, type: 'giving_record', id, isRepeat: false }
  },
})

/** Earlier orders keep their price. */
const setSaleItemCommand = declareBookCommand(
  'set_sale_item',
  338,
  { id: optional(recordId), ...itemShape },
  { perPerson },
).inBook(withGivingBook('staff'), {
  run(context, book, command) {
    const giving = givingOf(book)
    if (command.id === undefined && giving.items.size >= saleItemsMax) return refuse('limit_exceeded')
    if (command.id !== undefined && !giving.items.has(command.id)) return refuseField('id')
    if (command.stock !== undefined && command.stock < giving.tallyOf(command.id ?? '').count)
      return refuseState('stock')
    const id = command.id ?? context.state.books.newId(book, 'f')
    book.append(context, saleItemSet, { ...command, id, by: command.subject })
    return { ok: true, type: 'giving_record', id, isRepeat: false }
  },
})

const removeOfferingCommand = declareBookCommand('remove_offering', 339, { id: recordId }).inBook(
  withGivingBook('staff'),
  {
    run(context, book, { id, subject }) {
      const giving = givingOf(book)
      if (!giving.appeals.has(id) && !giving.items.has(id)) return refuseField('id')
      if (giving.tallyOf(id).count > 0) return refuseState('pledges')
      book.append(context, offeringRemoved, { id, by: subject })
      return { ok: true, type: 'done' }
    },
  },
)

export const offeringCommands = [
  setGivingCommand,
  setAppealCommand,
  setSaleItemCommand,
  removeOfferingCommand,
] as const
