/**
 * Reads a group's checkpoint as pages of rows, for a lagging follower or a backup.
 *
 * The state's rows come first, then the history. They are read from a view, so concurrent writes do not
 * affect them. Each value is verified and keeps its checksum, so that the receiver can verify it again.
 * Events may be ahead of the checkpoint, which is safe because replaying the log produces the same events.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { compareNames, stagedPieces } from './checkpoint.ts'
import {
  decodeBytes,
  encodeBytes,
  eventsRange,
  keyAfter,
  type NamedRow,
  nameOfRowKey,
  rowKey,
  rowRange,
} from './layout.ts'
import { pageRows, pagesOf } from './pages.ts'
import { inOrderByTurns } from './staged-order.ts'
import type { StoreReader, StoreRow } from './store.ts'

/** State and history, for a backup. Rejects with StoreError `corrupt`. */
export async function* snapshotPages(
  reader: StoreReader,
  groupId: GroupId,
  pause: () => Promise<void>,
): AsyncGenerator<readonly StoreRow[]> {
  yield* statePages(reader, groupId, { pause })
  for (const page of pagesOf(reader, eventsRange(groupId))) {
    for (const { key, value } of page) decodeBytes(key, value, 'block of events')
    yield page
  }
}

/**
 * Yields the state's rows in key order, starting after the key `after` if it is given. Rejects with
 * StoreError `corrupt`.
 */
export async function* statePages(
  reader: StoreReader,
  groupId: GroupId,
  { after, pause }: { readonly after?: Uint8Array | undefined; readonly pause: () => Promise<void> },
): AsyncGenerator<readonly StoreRow[]> {
  const isDue = ([name]: NamedRow): boolean =>
    after === undefined || Buffer.compare(rowKey(groupId, name), after) > 0
  const staged = (await inOrderByTurns(stagedPieces(reader, groupId), pause)).filter(isDue)
  let at = 0
  const stagedRow = ([name, bytes]: NamedRow): StoreRow[] => {
    const key = rowKey(groupId, name)
    return bytes === undefined ? [] : [{ key, value: encodeBytes(key, bytes) }]
  }
  const range = rowRange(groupId)
  const from = after === undefined ? range.from : keyAfter(after)
  for (const page of pagesOf(reader, { ...range, from })) {
    const merged: StoreRow[] = []
    for (const row of page) {
      const name = nameOfRowKey(row.key)
      while (at < staged.length && compareNames((staged[at] as NamedRow)[0], name) < 0)
        merged.push(...stagedRow(staged[at++] as NamedRow))
      const over = staged[at]
      if (over !== undefined && compareNames(over[0], name) === 0) {
        merged.push(...stagedRow(over))
        at += 1
      } else {
        decodeBytes(row.key, row.value, 'row of the state')
        merged.push(row)
      }
    }
    yield merged
  }
  for (; at < staged.length; at += pageRows) yield staged.slice(at, at + pageRows).flatMap(stagedRow)
}
