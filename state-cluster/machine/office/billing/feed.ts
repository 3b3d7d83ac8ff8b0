/**
 * Reads the events of all books of a group in the order in which they happened, and finds the books of a person.
 *
 * Source: docs/internals/spec.md PURCHASE5.
 */

import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import type { ApplyContext, BookEvent, DomainState, StreamEvent } from '../../core/domain.ts'
import type { BookId } from './ids.ts'

export interface FeedPage {
  readonly events: readonly { readonly position: number; readonly event: BookEvent }[]
  /** Pass it as `after` to continue. It means nothing in another timeline. */
  readonly next: number
  readonly isEnd: boolean
}

/** Up to `limit` events after a position. With `types`, the page may be shorter without being the last. */
export function readFeed(
  { group, past }: DomainState,
  after: number,
  limit: number,
  types?: readonly string[],
): FeedPage {
  const events: FeedPage['events'][number][] = []
  const pageOf = (next: number, isEnd: boolean): FeedPage => ({
    events: types === undefined ? events : events.filter(({ event }) => types.includes(event.type)),
    next,
    isEnd,
  })
  let next = after
  for (;;) {
    const pointers = past.eventsAfter('billingFeed', '', next, Math.min(64, limit + 1))
    if (pointers.length === 0) return pageOf(group.eventsMade, true)
    for (const { event, position } of pointers) {
      const runs = event.type === 'books_changed' ? event.runs : []
      let end = position - 1 - runs.reduce((sum, [, length]) => sum + length, 0)
      for (const [bookId, length] of runs) {
        next = Math.max(next, end)
        end += length
        if (end <= next) continue
        const wanted = Math.min(end - next, limit - events.length)
        events.push(...(past.eventsAfter('billing', bookId, next, wanted) as FeedPage['events']))
        next += wanted
        if (events.length >= limit) return pageOf(next, false)
      }
      next = position
    }
  }
}

/** The position from which the feed has every event at or after a time. After a clock shift that is the beginning. */
export function findFeedStart({ group, past }: DomainState, fromMs: number): number {
  let low = 0
  let high = group.shifts === 0 ? group.eventsMade : 0
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    const [pointer] = past.eventsAfter('billingFeed', '', middle, 1)
    if (pointer === undefined || pointer.event.atMs >= fromMs) high = middle
    else low = pointer.position
  }
  return low
}

export const isDeletedPractice = ({ sales }: DomainState, bookId: BookId): boolean =>
  isPractice(bookId) && sales.get(bookId as SaleId) === undefined

/** The books that name a person, oldest first. `next` is present if there may be more. */
export function readBooksOf(
  state: DomainState,
  personId: SubjectId,
  after: number,
  limit: number,
): { readonly bookIds: readonly BookId[]; readonly next?: number } {
  const placed = state.past.eventsAfter('booksOf', personId, after, limit)
  const bookIds = placed.flatMap(({ event }) =>
    event.type === 'book_joined' && !isDeletedPractice(state, event.bookId) ? [event.bookId] : [],
  )
  const last = placed.length === limit ? placed.at(-1) : undefined
  return { bookIds, ...(last && { next: last.position }) }
}

/** Publishes in the stream `sales`, which after-sale services and exports follow. A practice sale stays out of it. */
export function publishToSales(context: ApplyContext, bookId: string, event: StreamEvent): void {
  if (!isPractice(bookId)) context.publish(event)
}
