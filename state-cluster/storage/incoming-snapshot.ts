/**
 * A snapshot that is being received, from its first row to the installed state.
 *
 *   rows ──► incoming area ──► one commit: log replaced, "installing" ──► rows that differ copied or removed
 *   (bounded commits)          └─ from here it counts               ──► one commit: checkpoint, "installing" removed
 *
 * Blocks of events replace none that has more; those that came of a transfer that broke serve the next. Those that the
 * sender has removed go in the end. What remains of the old log goes first, in as many commits as it takes.
 * Invariant: until the commit that says "installing", the old state is untouched; from then on the new one is
 * whole in the incoming area until its checkpoint counts, so that a crash at any point is followed by a start from
 * before or, through `finishInstall`, from after. The replica decides when. Source: docs/internals/raft.md, duty 4.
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

/** Lets other work of the process go on. At a start there is none. */
type Pause = () => Promise<void>
const noPause: Pause = () => Promise.resolve()

/** Removes the rows that came of an earlier snapshot that was not installed. Its events may serve the next. */
export function clearIncomingRows(store: Store, groupId: GroupId): Promise<void> {
  return clear(store, incomingRowRange(groupId))
}

/** Removes whatever came of an earlier snapshot that was not installed. */
export function clearIncoming(store: Store, groupId: GroupId): Promise<void> {
  return clear(store, incomingRange(groupId))
}

/** Stores some rows of a snapshot. Throws StoreError `corrupt` where one is damaged or belongs elsewhere. */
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

/** Notes ranges of blocks that the snapshot removes once it is installed. */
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

/** What makes the incoming rows count, together with a log that begins after `position`. */
export function writeOfInstalling(groupId: GroupId, position: CheckpointPosition): StoreWrite {
  const key = installingKey(groupId)
  const { index, term, confState, stateHash } = position
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } = confState
  const conf = [voters, learners, votersOutgoing, learnersNext, autoLeave]
  return { key, value: encodeBytes(key, pack([installingVersion, index, term, conf, stateHash])) }
}

/** Brings an installation to its end, also one that a crash has cut off; does nothing where there is none. */
export async function finishInstall(store: Store, groupId: GroupId, pause = noPause): Promise<void> {
  const position = readInstalling(store, groupId)
  if (position === undefined) return
  // The log begins after the snapshot: what was before is read no more.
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

/** What makes the rows of the state those that came. A follower has most of them already: those stay. */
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

/** The writes after which a range has exactly these rows. Both are in order of key. */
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

/** Whether a block of events has fewer than the one in its place: it came of a transfer that broke long ago. */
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

/** Pages whose commits are under way at a time: a store makes one transaction or two of them. */
const pagesAtOnce = 8

/**
 * Commits each page of writes, in order, and pauses after each: some milliseconds. Rejects with what the first commit
 * rejects with that fails.
 */
async function commitAll(store: Store, pages: Iterable<readonly StoreWrite[]>, pause: Pause): Promise<void> {
  let underWay: Promise<void>[] = []
  let count = 0
  for (const page of pages) {
    if (page.length > 0) {
      const commit = store.commit(page)
      // It is awaited below, which may be after it has failed.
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
