/**
 * What a guest list says about a person for one sale. It is kept in the buyer's record, so that an erasure removes it.
 *
 * Source: docs/internals/spec.md BUYER8.
 */
import { id, optional, record, text, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { dropEmpty } from './contact.ts'

/** A record keeps the seats of this many sales, and forgets the oldest. */
const seatsMax = 20

const seatShape = {
  /** Absent for a list that an operator imported without a sale. */
  saleId: optional(id<SaleId>()),
  table: optional(text(1_000)),
  party: optional(text(1_000)),
  notes: optional(text(1_000)),
}
export const seatCodec = record('seat', seatShape)
/** A merged person has the notes of up to 32 records. */
export const storedNotesMax = 33_000
export const storedSeatCodec = record('seat', { ...seatShape, notes: optional(text(storedNotesMax)) })
export type Seat = ValueOf<typeof seatCodec>

/** An absent field stays as it is, and an empty text clears it. */
export function changeSeat(seats: readonly Seat[], change: Seat): Seat[] {
  const before = seats.find(({ saleId }) => saleId === change.saleId)
  return [...seats.filter((seat) => seat !== before), dropEmpty<Seat>({ ...before, ...change })].slice(
    -seatsMax,
  )
}
