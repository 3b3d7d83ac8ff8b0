/** The keys that one feature of the office reports and another's topics follow. No id has a space, so no two kinds collide. */

/** An audit event is about this sale, standalone auction or person, or about a lot, paddle or record of that sale. */
export const actKey = (id: string): string => `act ${id}`

/** An audit event concerns this person, such as the payer of the invoice that it is about. */
export const personKey = (personId: string): string => `person ${personId}`

/** One of this person's paddles has changed. */
export const paddlesKey = (personId: string): string => `paddles ${personId}`

/** The book of this sale or standalone auction has a new event. */
export const bookKey = (bookId: string): string => `book ${bookId}`

/** This person's purchases, offers, pledges or statements have changed. */
export const holdingsKey = (personId: string): string => `holdings ${personId}`
