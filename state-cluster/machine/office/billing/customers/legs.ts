/**
 * The legs of transfers: their commands, their events, and what a book remembers of them.
 *
 * A transfer is one payment or one set-off that spans several invoices or statements. Each leg changes one side of one
 * customer's position in one book. Source: docs/reference/spec.md CUSTOMER4 to CUSTOMER6.
 */
import {
  count,
  flag,
  id,
  integer,
  optional,
  text,
  type VariantOf,
  variant,
  word,
} from '../../../../../lib/wire/codec.ts'
import {
  invoiceTextLengthMax,
  paymentReferenceLengthMax,
} from '../../../../../protocol/billing/invoice-terms.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Book, BookPart } from '../book.ts'
import { bookEvent } from '../events.ts'
import { bookId } from '../ids.ts'
import { received, signed } from '../invoices/events.ts'

export const side = word({ invoices: 1, statement: 2 })
const ofLeg = { transferId: id(), leg: count, by: id<SubjectId>() }

/** The server has checked the permissions of `by`. */
export const postLeg = variant('post_leg', 720, {
  bookId,
  ...ofLeg,
  personId: id<SubjectId>(),
  side,
  /** `pay` lowers what the customer owes, and `draw` lowers what they are owed. */
  direction: word({ pay: 1, draw: 2 }),
  amount: integer(1),
  method: word({ cash: 1, cheque: 2, transfer: 3, card: 4, set_off: 5 }),
  reference: optional(text(paymentReferenceLengthMax)),
  received: optional(received),
  /** What the customer owed on this side when the transfer was planned. */
  balance: optional(signed),
})

export const undoLeg = variant('undo_leg', 721, {
  bookId,
  ...ofLeg,
  cause: word({ mistake: 1, bounced: 2 }),
  reason: text(invoiceTextLengthMax),
})

/** A refusal is recorded too, so that a second copy of the command cannot succeed after the transfer was given up. */
export const legDecided = bookEvent('leg_decided', 720, {
  ...ofLeg,
  isPosted: flag,
  /** This many of the next events are the leg's payments, refunds or payout. */
  records: count,
})

export type PostLeg = VariantOf<typeof postLeg>
export type UndoLeg = VariantOf<typeof undoLeg>

declare module '../../../core/domain.ts' {
  interface CommandTypes {
    readonly post_leg: PostLeg
    readonly undo_leg: UndoLeg
  }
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
    } else if (last !== undefined && last.records.length < last.decided.records) {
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
