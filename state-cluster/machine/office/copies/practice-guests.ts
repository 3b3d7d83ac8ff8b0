/**
 * copy_guests gives a practice sale its own copies of people's records. discard_guests deletes them again.
 *
 * Replies: done · terms_invalid (an id is not a practice guest's) · limit_exceeded. Events and outbox entries: none.
 * Source: docs/internals/spec.md COPY5.
 */
import { id, list, optional, record } from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import { saleId } from './commands.ts'

const done: Reply = { ok: true, type: 'done' }
const person = id<SubjectId>()

/** A copy that exists stays as it is, and an original that is unknown or erased gets none. */
const copyGuestsCommand = declareCommand('copy_guests', 681, {
  /** The sale whose seats are copied. */
  from: saleId,
  guests: list(record('copied guest', { fromId: person, id: person }), 1_000),
}).as({
  mayRepeat: true,
  run(context, { from, guests }) {
    const { buyers, limits } = context.state
    if (guests.some((one) => findRehearsalOf(one.id) === undefined)) return refuse('terms_invalid')
    const missing = guests.filter((one) => buyers.get(one.id) === undefined)
    if (buyers.size + missing.length > limits.buyersMax - limits.buyersReserved)
      return refuse('limit_exceeded')
    context.searched(guests.length)
    for (const guest of missing) {
      const original = buyers.getPresent(guest.fromId)
      if (original !== undefined && buyers.get(guest.id) === undefined)
        copyGuest(context, original, guest.id, from)
    }
    return done
  },
})

function copyGuest(
  { atMs, state: { buyers } }: ApplyContext,
  original: Buyer,
  copyId: SubjectId,
  from: SaleId,
): void {
  const { addedBy, contact = {}, name, seats } = original
  const copy = buyers.add(copyId, { name, interests: [], endpoint: undefined }, atMs)
  copy.addedBy = addedBy
  copy.copyOf = findRehearsalOf(original.id) === undefined ? original.id : original.copyOf
  buyers.changeContact(copy, contact)
  buyers.setMailOptOut(copy, contact.mailOptOut === true)
  if (contact.emailStatus === 'unverified') buyers.keep(copy)
  else buyers.vouch(copy)
  const seat = seats?.find((one) => one.saleId === from)
  if (seat !== undefined) buyers.seat(copy, { ...seat, saleId: findRehearsalOf(copyId) as SaleId })
}

/** Also deletes the names on their invoices, which no law asks anybody to keep. Every group gets this command. */
const discardGuestsCommand = declareCommand('discard_guests', 682, {
  saleId,
  /** Absent: all of the sale's guests. */
  guestId: optional(person),
}).as({
  mayRepeat: true,
  run(context, { guestId, saleId }) {
    const { buyers, recipients, sales } = context.state
    const isChosen = (one: SubjectId): boolean => findRehearsalOf(one) === saleId && (guestId ?? one) === one
    const records = buyers.listByPrefix(saleId)
    const paddles = sales.get(saleId)?.paddles ?? []
    context.searched(records.length + paddles.length)
    for (const buyer of records) if (isChosen(buyer.id) && buyer.merged === undefined) buyers.discard(buyer)
    for (const { bidderId } of paddles) if (isChosen(bidderId)) recipients.deleteOf(bidderId)
    return done
  },
})

export const practiceGuestCommands = [copyGuestsCommand, discardGuestsCommand] as const
