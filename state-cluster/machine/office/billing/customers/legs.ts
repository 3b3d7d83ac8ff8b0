/**
 * The legs of transfers: their commands, their events, and what a book remembers of them.
 *
 * A transfer is one payment or one set-off that spans several invoices or statements. Each leg changes one side of one
 * customer's position in one book. Source: docs/internals/spec.md CUSTOMER4 to CUSTOMER6.
 */
import { added, count, flag, id, mark, type VariantOf, word } from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { CommandOf } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'
import { onlyStaff } from '../concerns.ts'
import { bookEvent } from '../events.ts'

export const side = word({ invoices: 1, statement: 2 })
export const ofLeg = { transferId: id(), leg: count, by: id<SubjectId>() }

/** A refusal is recorded too, so that a second copy of the command cannot succeed after the transfer was given up. */
export const legDecided = bookEvent('leg_decided', 720, {
  ...ofLeg,
  isPosted: flag,
  /** This many of the next events are the leg's payments, refunds or payout. */
  records: count,
  /** A later leg sends the receipt, or none is due. */
  isSilent: added(mark),
}).concerns(onlyStaff)

export type PostLeg = CommandOf<'post_leg'>
type UndoLeg = CommandOf<'undo_leg'>

declare module '../../../core/domain.ts' {
  interface BookEventTypes {
    readonly leg_decided: VariantOf<typeof legDecided>
  }
}

type MoneyEvent = Extract<Book['events'][number], { type: 'payment_recorded' | 'payout_recorded' }>

interface Leg {
  readonly decided: VariantOf<typeof legDecided>
  readonly records: MoneyEvent[]
}

const nameLeg = ({ leg, transferId }: Pick<UndoLeg, 'transferId' | 'leg'>): string => `${transferId} ${leg}`

const part: BookPart<{ byName: Map<string, Leg>; byRecord: Map<string, Leg>; last?: Leg }> = {
  create: () => ({ byName: new Map(), byRecord: new Map() }),
  fold(legs, event) {
    const { last } = legs
    if (event.type === 'leg_decided') {
      legs.last = { decided: event, records: [] }
      legs.byName.set(nameLeg(event), legs.last)
    } else if (
      last !== undefined &&
      last.records.length < last.decided.records &&
      event.type !== 'invoice_written_off'
    ) {
      last.records.push(event as MoneyEvent)
      legs.byRecord.set((event as MoneyEvent).id, last)
    }
  },
}

export const findLeg = (book: Book, named: PostLeg | UndoLeg): Leg | undefined =>
  book.part(part).byName.get(nameLeg(named))

/** The leg that wrote a payment, a refund or a payout. */
export const findLegOfRecord = (book: Book, recordId: string): Leg['decided'] | undefined =>
  book.part(part).byRecord.get(recordId)?.decided
