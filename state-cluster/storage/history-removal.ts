/**
 * Builds the writes that delete a stream from the history, either entirely or up to a position.
 *
 * Each write deletes one block, so an interrupted deletion keeps its progress. A block with any event after
 * the position is kept whole. Readers are not shown the removed events in it.
 *
 * Source: docs/internals/spec.md ARCHIVE5, ARCHIVE6.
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

/** Only for streams without sequence numbers (see `hasPlaces`). Throws StoreError `corrupt`. */
export function* removalUpTo(
  reader: StoreReader,
  groupId: GroupId,
  stream: StreamId,
  position: number,
): Generator<StoreWrite> {
  for (const page of pagesOf(reader, eventBlockRange(groupId, stream, 0, position + 1)))
    for (const row of page) if (endsBy(row, position)) yield { key: row.key, value: undefined }
}
