/**
 * Stages the rows of an incoming snapshot on disk and installs them.
 *
 *   rows ──► incoming area ──► one commit: log replaced, "installing" ──► rows that differ copied or removed
 *   (small commits)            └─ the commit point                  ──► one commit: checkpoint, "installing" removed
 *
 * The old state is untouched until the "installing" marker is committed. From then on the whole new state
 * stays in the incoming area until its checkpoint commits. After a crash the node therefore starts either
 * from the old state or, through `finishInstall`, from the new one.
 *
 * Installation deletes the old log first and the blocks that the sender has removed last. An event block
 * never replaces one with more events, and blocks from an interrupted transfer are reused by the next.
 *
 * Source: docs/internals/raft.md, duty 4.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { newConfState } from '../raft/index.ts'
import { type CheckpointPosition, writeOfCheckpoint } from './checkpoint.ts'
import { eventsInBlock } from './history.ts'
import {
  beginOfStrays,
  corrupt,
  decodeBytes,
  encodeBytes,
  entryRange,
  incomingEventRange,
  incomingKeyOf,
  incomingRange,
  incomingRowRange,
  installingKey,
  isEventKey,
  keyAfter,
  keyOfIncoming,
  rowRange,
  stagedRange,
  straysKey,
  straysRange,
} from './layout.ts'
import { pack, unpack } from './pack.ts'
import { pagesOf } from './pages.ts'
import type { Store, StoreRange, StoreReader, StoreRow, StoreWrite } from './store.ts'

const installingVersion = 1

/** Yields to the event loop. No pause is needed at startup. */
type Pause = () => Promise<void>
const noPause: Pause = () => Promise.resolve()

/** Deletes the staged state rows of an earlier snapshot. Its event blocks are kept for reuse. */
export function clearIncomingRows(store: Store, groupId: GroupId): Promise<void> {
  return clear(store, incomingRowRange(groupId))
}

/** Deletes everything staged by an earlier snapshot. */
export function clearIncoming(store: Store, groupId: GroupId): Promise<void> {
  return clear(store, incomingRange(groupId))
}

/** Stages rows of a snapshot. Throws StoreError `corrupt` if one is damaged or has a foreign key. */
export async function storeIncoming(
  store: Store,
  groupId: GroupId,
  rows: readonly StoreRow[],
): Promise<void> {
  const writes = rows.map(({ key, value }): StoreWrite => {
    const incoming = incomingKeyOf(groupId, key)
    if (incoming === undefined) throw corrupt('row of a snapshot', 'it belongs to something else')
    decodeBytes(key, value, 'row of a snapshot')
    return { key: incoming, value }
  })
  await store.commit(writes)
}

/** Forgets which blocks an earlier snapshot would have removed. */
export function clearStrays(store: Store, groupId: GroupId): Promise<void> {
  return clear(store, straysRange(groupId))
}

/** Records ranges of blocks to delete when the snapshot is installed. */
export async function noteStrays(
  store: Store,
  groupId: GroupId,
  ranges: readonly StoreRange[],
): Promise<void> {
  if (ranges.length === 0) return
  await store.commit(
    ranges.map(({ from, to }) => {
      const key = straysKey(groupId, from)
      return { key, value: encodeBytes(key, to) }
    }),
  )
}

/** The "installing" marker. Commit it together with a log that starts after `position`. */
export function writeOfInstalling(groupId: GroupId, position: CheckpointPosition): StoreWrite {
  const key = installingKey(groupId)
  const { index, term, confState, stateHash } = position
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } = confState
  const conf = [voters, learners, votersOutgoing, learnersNext, autoLeave]
  return { key, value: encodeBytes(key, pack([installingVersion, index, term, conf, stateHash])) }
}

/** Completes an installation, including one interrupted by a crash. Does nothing if none is pending. */
export async function finishInstall(store: Store, groupId: GroupId, pause = noPause): Promise<void> {
  const position = readInstalling(store, groupId)
  if (position === undefined) return
  // The log now starts after the snapshot, so the earlier entries are never read again.
  await clear(store, entryRange(groupId, 0, position.index + 1), pause)
  await commitAll(store, changedRows(store, groupId), pause)
  await clear(store, stagedRange(groupId, 0), pause)
  await commitAll(store, arrivedEvents(store, groupId), pause)
  for (const page of pagesOf(store, straysRange(groupId)))
    for (const { key, value } of page)
      await clear(store, { from: beginOfStrays(key), to: decodeBytes(key, value, 'range of blocks') }, pause)
  await store.commit([
    writeOfCheckpoint(groupId, position),
    { key: installingKey(groupId), value: undefined },
  ])
  await clear(store, straysRange(groupId), pause)
  await clear(store, incomingRange(groupId), pause)
}

/** Yields the writes that turn the state's rows into the received ones. Unchanged rows are not rewritten. */
function* changedRows(store: StoreReader, groupId: GroupId): Generator<readonly StoreWrite[]> {
  const own = rowRange(groupId)
  let { from } = own
  for (const page of pagesOf(store, incomingRowRange(groupId))) {
    const came = page.map(({ key, value }) => ({ key: keyOfIncoming(key), value }))
    const to = keyAfter((came.at(-1) as StoreRow).key)
    yield* changesBetween(store, { from, to }, came)
    from = to
  }
  yield* changesBetween(store, { from, to: own.to }, [])
}

/** Yields the writes that leave a range with exactly `rows`, which must be sorted by key. */
function* changesBetween(
  store: StoreReader,
  range: StoreRange,
  rows: readonly StoreRow[],
): Generator<readonly StoreWrite[]> {
  let at = 0
  for (const page of pagesOf(store, range)) {
    const writes: StoreWrite[] = []
    for (const { key, value } of page) {
      let row = rows[at]
      for (; row !== undefined && Buffer.compare(row.key, key) < 0; row = rows[++at]) writes.push(row)
      if (row === undefined || Buffer.compare(row.key, key) > 0) writes.push({ key, value: undefined })
      else if (Buffer.compare(rows[at++]?.value as Uint8Array, value) !== 0) writes.push(row)
    }
    yield writes
  }
  if (at < rows.length) yield rows.slice(at)
}

function* arrivedEvents(store: StoreReader, groupId: GroupId): Generator<readonly StoreWrite[]> {
  for (const page of pagesOf(store, incomingEventRange(groupId))) {
    const blocks = page.map(({ key, value }) => ({ key: keyOfIncoming(key), value }))
    yield blocks.filter((block) => !isBehind(store, groupId, block))
  }
}

/** Whether a staged block has fewer events than the stored one, as a leftover of an old transfer can. */
function isBehind(reader: StoreReader, groupId: GroupId, { key, value }: StoreRow): boolean {
  if (!isEventKey(groupId, key)) return false
  const own = reader.get(key)
  return own !== undefined && eventsInBlock(key, own) > eventsInBlock(key, value)
}

function readInstalling(reader: StoreReader, groupId: GroupId): CheckpointPosition | undefined {
  const key = installingKey(groupId)
  const value = reader.get(key)
  if (value === undefined) return undefined
  const fields = unpack(decodeBytes(key, value, 'note of an installation'))
  if (!Array.isArray(fields) || fields[0] !== installingVersion || fields.length !== 5) {
    throw corrupt('note of an installation', 'its version is unknown')
  }
  const [, index, term, conf, stateHash] = fields as [
    number,
    number,
    number,
    [number[], number[], number[], number[], boolean],
    string,
  ]
  const [voters, learners, votersOutgoing, learnersNext, autoLeave] = conf
  const confState = { ...newConfState(voters, learners), votersOutgoing, learnersNext, autoLeave }
  return { index, term, confState, stateHash }
}

function clear(store: Store, range: StoreRange, pause = noPause): Promise<void> {
  return commitAll(store, removals(store, range), pause)
}

function* removals(store: StoreReader, range: StoreRange): Generator<readonly StoreWrite[]> {
  for (const page of pagesOf(store, range)) yield page.map(({ key }) => ({ key, value: undefined }))
}

/** Page commits in flight at a time. The store combines them into one or two transactions. */
const pagesAtOnce = 8

/** Commits the pages in order, yielding after each. Rejects with the error of the first commit that fails. */
async function commitAll(store: Store, pages: Iterable<readonly StoreWrite[]>, pause: Pause): Promise<void> {
  let underWay: Promise<void>[] = []
  let count = 0
  for (const page of pages) {
    if (page.length > 0) {
      const commit = store.commit(page)
      // Avoids an unhandled rejection. The commit is awaited below, possibly after it has failed.
      commit.catch(() => undefined)
      underWay.push(commit)
    }
    if (++count % pagesAtOnce === 0) {
      await Promise.all(underWay)
      underWay = []
    }
    await pause()
  }
  await Promise.all(underWay)
}
