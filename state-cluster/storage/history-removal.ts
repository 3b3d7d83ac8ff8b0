/**
 * Takes streams out of the history, whole or from their beginning on.
 *
 * Leaves to the caller what is to go. Each write removes one block, so that what is gone half way stays gone.
 *
 * Invariant: an event after the given position stays. A block that has such an event stays whole, until that one goes too:
 * readers are not shown what is before it.
 * Source: docs/reference/spec.md ARCHIVE5, ARCHIVE6.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { endsBy } from './history.ts'
import { eventBlockRange, type StreamId, streamRange } from './layout.ts'
import { pagesOf } from './pages.ts'
import type { StoreReader, StoreWrite } from './store.ts'

export function* removalOfStream(
  reader: StoreReader,
  groupId: GroupId,
  stream: StreamId,
): Generator<StoreWrite> {
  for (const page of pagesOf(reader, streamRange(groupId, stream)))
    for (const { key } of page) yield { key, value: undefined }
}

/** Of a stream whose events do not know their places. Throws StoreError `corrupt`. */
export function* removalUpTo(
  reader: StoreReader,
  groupId: GroupId,
  stream: StreamId,
  position: number,
): Generator<StoreWrite> {
  for (const page of pagesOf(reader, eventBlockRange(groupId, stream, 0, position + 1)))
    for (const row of page) if (endsBy(row, position)) yield { key: row.key, value: undefined }
}
