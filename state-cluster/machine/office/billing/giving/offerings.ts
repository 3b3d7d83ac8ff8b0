/**
 * set_giving, set_appeal, set_sale_item and remove_offering: staff say what a sale asks for, also while it is a draft.
 *
 * Replies: done · giving_record · sale_not_found · terms_invalid (`id`: no such appeal or item) · limit_exceeded ·
 * state_changed (`stock`: more is sold already; `pledges`: it cannot be removed). Events: those of events.ts.
 * Source: docs/reference/spec.md GIVE1.
 */
import { appealsMax, saleItemsMax } from '../../../../../protocol/billing/giving-terms.ts'
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import { refuse, refuseState } from '../../../core/refuse.ts'
import type { Book } from '../book.ts'
import { refuseField } from '../resale/admission.ts'
import type { RemoveOffering, SetAppeal, SetGiving, SetSaleItem } from './commands.ts'
import { appealSet, givingSet, offeringRemoved, saleItemSet } from './events.ts'
import { givingOf } from './giving.ts'

export function setGiving(context: ApplyContext, book: Book, command: SetGiving): Reply {
  book.append(context, givingSet, { ...command, by: command.subject })
  return { ok: true, type: 'done' }
}

export function setAppeal(context: ApplyContext, book: Book, command: SetAppeal): Reply {
  const { appeals } = givingOf(book)
  if (command.id === undefined && appeals.size >= appealsMax) return refuse('limit_exceeded')
  if (command.id !== undefined && !appeals.has(command.id)) return refuseField('id')
  const id = command.id ?? context.state.books.newId(book, 'a')
  const levels = [...command.levels].sort((one, other) => other.amount - one.amount)
  book.append(context, appealSet, { ...command, id, levels, by: command.subject })
  return { ok: true, type: 'giving_record', id, isRepeat: false }
}

/** Earlier orders keep their price. */
export function setSaleItem(context: ApplyContext, book: Book, command: SetSaleItem): Reply {
  const giving = givingOf(book)
  if (command.id === undefined && giving.items.size >= saleItemsMax) return refuse('limit_exceeded')
  if (command.id !== undefined && !giving.items.has(command.id)) return refuseField('id')
  if (command.stock !== undefined && command.stock < giving.tallyOf(command.id ?? '').count)
    return refuseState('stock')
  const id = command.id ?? context.state.books.newId(book, 'f')
  book.append(context, saleItemSet, { ...command, id, by: command.subject })
  return { ok: true, type: 'giving_record', id, isRepeat: false }
}

export function removeOffering(context: ApplyContext, book: Book, { id, subject }: RemoveOffering): Reply {
  const giving = givingOf(book)
  if (!giving.appeals.has(id) && !giving.items.has(id)) return refuseField('id')
  if (giving.tallyOf(id).count > 0) return refuseState('pledges')
  book.append(context, offeringRemoved, { id, by: subject })
  return { ok: true, type: 'done' }
}
