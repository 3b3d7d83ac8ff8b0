/** The keys of entries and streams (core/keys.ts). Source: docs/internals/spec.md FRESH2. */
import type { StreamEvent, StreamKinds } from './core/domain.ts'
import { keyOfEvent } from './core/events.ts'
import { type Key, keys, type TouchedKeys } from './core/keys.ts'
import { streamKindOf, streamRulesOf } from './core/streams.ts'
import type { State } from './state.ts'

/** An entry that touches more keys than this reports `keys.everything` instead. */
const keysPerEntry = 10_000

function reportEvent(touched: TouchedKeys, event: StreamEvent): void {
  if (event.type === 'auction_cancelled') touched.add(keys.withdrawals)

  const { audience } = streamRulesOf(event)
  // These events come with a change to a row or a book, which reports them.
  if (audience === 'all' || audience === 'house') return

  const key = keyOfEvent(event)
  touched.add(audience === 'subject' ? keys.bidsOf(key) : keys.stream(streamKindOf(event), key))
  if (event.type === 'won') touched.add(keys.winsOf(key))
  if (event.type === 'lost') touched.add(keys.lossesOf(key))

  if (event.type !== 'act_done') return
  // The name of a lot, a record or a paddle starts with the id of its sale.
  for (const id of [event.home, event.object?.split(/[:/]/)[0]]) if (id) touched.add(keys.acts(id))
}

/** The keys that the last applied entry touched. `events` are that entry's. */
export function listTouchedKeys({ changes }: State, events: readonly StreamEvent[]): Key[] {
  const touched = changes.collectKeys()
  for (const event of events) reportEvent(touched, event)
  return touched.size > keysPerEntry ? [keys.everything] : [...touched]
}

/** The keys of which an entry touches at least one when it adds to this stream. */
export function listStreamKeys(kind: keyof StreamKinds, key: string): Key[] {
  switch (kind) {
    case 'account':
      return [keys.bidsOf(key)]
    case 'auction':
    case 'dossier':
      return [keys.lot(key)]
    case 'book':
      return [keys.exchange]
    case 'house':
    case 'sale':
    case 'sales':
    case 'transfer':
      return [keys.stream(kind, key)]
    default:
      return [keys.auctions, keys.books, keys.sales, keys.stream('house', '')]
  }
}
