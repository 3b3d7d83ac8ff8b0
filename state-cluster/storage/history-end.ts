/**
 * Ends the history of a group at a position.
 *
 * For a restored state, which goes on without its log. Events get to the disk before the checkpoint that names them
 * counts, and a backup has both as they were at one moment. A log would give the same events again; without one others
 * follow, so these must go. Leaves the position to the caller, who knows the state.
 *
 * Invariant: all events up to the position stay. It reads the last blocks of each stream alone.
 * Source: docs/reference/spec.md BACKUP2.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { blockUpTo } from './history.ts'
import { eventsRange, streamOfBlockKey, streamRange } from './layout.ts'
import { pageRows } from './pages.ts'
import type { StoreReader, StoreWrite } from './store.ts'

/** The writes that remove the events after a position, in pages. Throws StoreError `corrupt`. */
export function* removalsAfter(
  reader: StoreReader,
  groupId: GroupId,
  position: number,
): Generator<readonly StoreWrite[]> {
  const all = eventsRange(groupId)
  let writes: StoreWrite[] = []
  for (let { from } = all; ; ) {
    const [first] = [...reader.range({ ...all, from, limit: 1 })]
    if (first === undefined) break
    const range = streamRange(groupId, streamOfBlockKey(first.key))
    for (let { to } = range; ; ) {
      const [last] = [...reader.range({ ...range, to, reverse: true, limit: 1 })]
      if (last === undefined) break
      const value = blockUpTo(last.key, last.value, position)
      if (value !== last.value) writes.push({ key: last.key, value })
      if (value !== undefined) break
      to = last.key
    }
    from = range.to
    if (writes.length < pageRows) continue
    yield writes
    writes = []
  }
  if (writes.length > 0) yield writes
}
