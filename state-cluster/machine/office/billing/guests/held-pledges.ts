/**
 * Pledges that wait for staff. They are on no bill and in no total, and take no stock.
 *
 *   waiting ── approve_pledge ──► an ordinary pledge with the same id
 *      └────── cancel_pledge ───► declined
 *
 * Source: docs/internals/spec.md GUEST4.
 */
import { count, id, optional, text, type VariantOf, word } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { findPlausibleAmount } from '../../../../../protocol/sales/guest-terms.ts'
import type { ByType } from '../../../core/command.ts'
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import { join } from '../../../engine/auctions/sales/joining.ts'
import type { Paddle } from '../../../engine/auctions/sales/sales.ts'
import type { Book, BookPart } from '../book.ts'
import { bookEvent } from '../events.ts'
import { givingOf } from '../giving/giving.ts'
import type { NewLine } from '../giving/lines.ts'
import { recordId } from '../ids.ts'

/** One guest can neither fill the staff's list, nor fill the book by pledging and cancelling. */
const waitingPerGuestMax = 3
const heldPerGuestMax = 50

const about = { id: recordId, payerId: id<SubjectId>(), by: id<SubjectId>() }

export const pledgeHeld = bookEvent('pledge_held', 577, {
  ...about,
  kind: word({ donation: 1, item: 2 }),
  description: text(),
  price: count,
  tax: count,
  total: count,
  offeringId: optional(recordId),
  quantity: optional(count),
  value: optional(count),
}).concerns({ people: ['payerId'] })
export const pledgeDeclined = bookEvent('pledge_declined', 578, about).concerns({ people: ['payerId'] })
export type HeldPledge = VariantOf<typeof pledgeHeld>

export const heldPledgeEvents = [pledgeHeld, pledgeDeclined] as const

declare module '../../../core/domain.ts' {
  interface BookEventTypes extends ByType<typeof heldPledgeEvents> {}
}

interface HeldPledges {
  /** Every pledge that was ever held. */
  readonly byId: Map<string, HeldPledge>
  readonly byPayer: Map<SubjectId, HeldPledge[]>
  readonly waiting: Map<string, HeldPledge>
}

const part: BookPart<HeldPledges> = {
  create: () => ({ byId: new Map(), byPayer: new Map(), waiting: new Map() }),
  fold({ byId, byPayer, waiting }, event) {
    if (event.type === 'pledge_declined' || event.type === 'invoice_line_added') waiting.delete(event.id)
    if (event.type !== 'pledge_held') return
    byId.set(event.id, event)
    waiting.set(event.id, event)
    byPayer.set(event.payerId, [...(byPayer.get(event.payerId) ?? []), event])
  },
}

export const heldPledgesOf = (book: Book): HeldPledges => book.part(part)

/** Whether a guest's own pledges would add up to too much. Pledges that staff entered or approved do not count. */
export function isImplausible(
  book: Book,
  { bidderId, limit = 0, party, sale }: Paddle,
  { offeringId = '', price }: NewLine,
): boolean {
  const { appeals, byPayer, items } = givingOf(book)
  const sum = (byPayer.get(bidderId) ?? [])
    .filter(({ line, status }) => status === 'live' && party.some((one) => one.bidderId === line.by))
    .reduce((all, { line }) => all + line.price, price)
  const offered = appeals.get(offeringId)?.levels[0]?.amount ?? items.get(offeringId)?.price ?? 0
  return sum > Math.max(findPlausibleAmount(sale.terms), limit, offered)
}

export function holdPledge(
  context: ApplyContext,
  book: Book,
  giver: Paddle,
  line: NewLine,
  again: boolean,
): Reply {
  const { bidderId: payerId } = giver
  const { byPayer, waiting } = heldPledgesOf(book)
  const all = byPayer.get(payerId) ?? []
  const open = all.filter(({ id }) => waiting.has(id))
  const same = open.find(({ offeringId, price }) => offeringId === line.offeringId && price === line.price)
  if (same !== undefined && !again) return { ok: true, type: 'giving_record', id: same.id, isRepeat: true }
  if (open.length >= waitingPerGuestMax || all.length >= heldPerGuestMax)
    return { ok: false, code: 'limit_exceeded', field: 'held' }
  join(context.state, giver)
  const id = context.state.books.newId(book, 'l')
  book.write(context, pledgeHeld, {
    ...line,
    kind: line.kind === 'item' ? 'item' : 'donation',
    id,
    payerId,
    by: line.by ?? payerId,
  })
  return { ok: true, type: 'giving_record', id, isRepeat: false }
}
