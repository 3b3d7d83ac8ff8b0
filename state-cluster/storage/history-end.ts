/**
 * Truncates a group's history at a position, for a restored state that continues without its log.
 *
 * Events reach the disk before their checkpoint commits, so a backup can contain events that are ahead of its
 * state. Replaying the log would produce the same events again. Without the log, different events will
 * follow, so the extra ones must be deleted. Only the last blocks of each stream are read.
 *
 * Source: docs/internals/spec.md BACKUP2.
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
  for (let { from } = all; ;) {
    const [first] = [...reader.range({ ...all, from, limit: 1 })]
    if (first === undefined) break
    const range = streamRange(groupId, streamOfBlockKey(first.key))
    for (let { to } = range; ;) {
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
