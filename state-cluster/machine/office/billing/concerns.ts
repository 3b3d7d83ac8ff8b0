/**
 * Whom the events of books concern. It decides which keys they touch, and so whose open pages are updated.
 *
 * A declaration is neither stored nor hashed, so it can be corrected without a numbered feature.
 * Source: docs/internals/spec.md ROOM8.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { BookEvent } from '../../core/domain.ts'

/** Every event concerns the staff of its book. `Field` names the event's fields, each of which holds an id or a list of ids. */
export interface Concerns<Field extends string = string> {
  /** The people whose purchases, offers, pledges, invoices or statements it changes. */
  readonly people?: readonly Field[]
  /** The invoices, purchases and offers that it changes. It concerns their parties too. */
  readonly records?: readonly Field[]
  /** It only issues, sends or pays an invoice, and so changes nothing that anybody holds. */
  readonly isCheckout?: true
  /** It changes the paddles of its people, and of those whose bill they join or leave. */
  readonly changesPaddles?: true
}

/** For an event that changes nothing of any one buyer or consignor. */
export const onlyStaff: Concerns<never> = {}

/** One event, reduced to whom it concerns. */
export interface BookChange extends Pick<Concerns, 'isCheckout' | 'changesPaddles'> {
  readonly bookId: string
  readonly personIds: readonly SubjectId[]
  readonly recordIds: readonly string[]
}

const byType = new Map<string, Concerns>()

/** For `bookEvent`. */
export function registerConcerns(type: string, concerns: Concerns): void {
  byType.set(type, concerns)
}

/** The people and records that the event itself names. changes.ts adds those that only the book knows. */
export function describeChange(event: BookEvent): BookChange {
  const { people = [], records = [], ...marks } = byType.get(event.type) as Concerns
  const values = event as unknown as Readonly<Record<string, string | readonly string[] | undefined>>
  const listIds = (fields: readonly string[]) => fields.flatMap((field) => values[field] ?? [])

  return {
    bookId: event.bookId,
    personIds: listIds(people) as SubjectId[],
    recordIds: listIds(records),
    ...marks,
  }
}
