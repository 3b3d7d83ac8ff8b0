/** The read of a book's events, from which servers build the accounts export. Source: docs/internals/spec.md PURCHASE5. */
import { type Codec, count, integer, list, record } from '../../../../lib/wire/codec.ts'
import { placedEvent } from '../../core/events.ts'
import { listBookKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import type { FeedPage } from './feed.ts'
import { bookId, ofBook } from './ids.ts'

/** Up to `limit` events after the position `after`, in order. It reads the disk, so the book need not be in memory. */
export const bookEvents = readOfGroup({
  code: 255,
  args: record('events of a book', { bookId, after: count, limit: integer(1, 2_048) }),
  answer: list(placedEvent) as Codec<FeedPage['events']>,
  scope: ofBook,
  dependsOn: ({ bookId }) => listBookKeys(bookId),
  run: ({ state }, { after, bookId, limit }) =>
    state.past.eventsAfter('billing', bookId, after, limit) as FeedPage['events'],
})
