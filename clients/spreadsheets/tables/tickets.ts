/** Keeps the buyer of a ticket apart from its attendee, so that the buyer's address never signs in as someone else. */
import { isSamePhone, orderedNameKey } from '../../../protocol/office/same-guest.ts'

/** An unknown detail is empty. */
export type Holder = Readonly<Record<'name' | 'email' | 'phone', string>>

export class Tickets {
  readonly #attendees: Set<string>
  readonly #buyers = new Set<string>()
  /** The buyers who have taken one of their own tickets, by name and address. */
  readonly #seated = new Set<string>()
  readonly #named: ReadonlySet<string>

  /** `attendees` are the names on all tickets of the list. */
  constructor(attendees: readonly string[]) {
    this.#named = new Set(attendees.map(orderedNameKey))
    this.#attendees = new Set(this.#named)
  }

  /** A buyer takes one ticket. Any other that has no name, or the buyer's again, is for a guest of the buyer. */
  findHolder(attendee: Holder, buyer: Holder): Holder {
    if (buyer.name === '') return attendee
    this.#buyers.add(buyer.name)
    const key = orderedNameKey(buyer.name)
    const seat = `${key} ${buyer.email.toLowerCase()}`
    const email = attendee.email.toLowerCase() === buyer.email.toLowerCase() ? '' : attendee.email
    const phone = isSamePhone(attendee.phone, buyer.phone) ? '' : attendee.phone
    const hasBuyersName = orderedNameKey(attendee.name) === key
    if (attendee.name !== '' && !hasBuyersName) return { name: attendee.name, email, phone }
    if (this.#seated.has(seat) || (!hasBuyersName && (this.#named.has(key) || email !== '')))
      return { name: `Guest of ${buyer.name}`, email, phone }
    this.#seated.add(seat)
    this.#attendees.add(key)
    return { name: buyer.name, email: email || buyer.email, phone: phone || buyer.phone }
  }

  isAbsent(name: string): boolean {
    return name !== '' && !this.#attendees.has(orderedNameKey(name))
  }

  listAbsentBuyers(): string[] {
    return [...this.#buyers].filter((name) => this.isAbsent(name))
  }
}
