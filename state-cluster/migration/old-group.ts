/**
 * Reads one Raft group of version 0.1.0: loads its checkpoint, and replays the log with that version's own rules.
 *
 * Keys, checksums and the checkpoint record are laid out as they are today. Rows, events and log entries are not.
 */
import type { GroupId } from '../../protocol/ids.ts'
import type { PublicEvent } from '../machine/index.ts'
import { type CheckpointPosition, loadRows, readCheckpoint } from '../storage/checkpoint.ts'
import { corrupt, decodeBytes, entryKey, entryRange, partsOfRowName } from '../storage/layout.ts'
import { unpack } from '../storage/pack.ts'
import { pagesOf } from '../storage/pages.ts'
import type { StoreReader } from '../storage/store.ts'
import * as old from './build-0.1.0.js'

export interface LogEnd {
  readonly index: number
  readonly term: number
}

export interface OldGroup extends LogEnd {
  readonly rows: () => Iterable<old.OldRow>
  readonly history: old.History
}

interface OldLogEntry extends LogEnd {
  /** Empty for membership changes and for the entry that starts a leader's term. */
  readonly commands: Uint8Array
}

const indexMax = 2 ** 48 - 1
/** An entry is `type:u8 term:u48 data…`. Type 0 carries commands. */
const entryHeadBytes = 7
const privateEventTypes: ReadonlySet<string> = new Set(['outbid', 'won', 'lost'])

/**
 * The group as of the end of its log. A sole voter commits every entry on its disk at its next start, so the stored
 * commit index, which may lag behind acknowledged entries, is not used. Throws StoreError `corrupt`.
 */
export function readOldGroup(reader: StoreReader, groupId: GroupId): OldGroup {
  const checkpoint = requireCheckpoint(reader, groupId)
  const state = old.restore(readRows(reader, groupId))
  const hash = old.stateHash(state)
  if (hash !== checkpoint.stateHash)
    throw corrupt('checkpoint', `its state has the hash ${hash} instead of ${checkpoint.stateHash}`)
  const history = new old.History(reader, groupId, {
    encode: old.encodeHistory,
    decode: (tuple, auctionId) => old.decodeHistory(auctionId, tuple),
  })
  let end: LogEnd = checkpoint
  for (const entry of readLog(reader, groupId, checkpoint.index + 1)) {
    end = entry
    if (entry.commands.length === 0) continue
    for (const event of old.apply(state, old.decodeEntry(unpack(entry.commands))).events)
      if (!privateEventTypes.has(event.type)) history.add(event as PublicEvent)
  }
  return { index: end.index, term: end.term, history, rows: () => old.rows(state) }
}

/** The last entry of the group's log, without loading the state. */
export function readLogEnd(reader: StoreReader, groupId: GroupId): LogEnd {
  let end: LogEnd = requireCheckpoint(reader, groupId)
  for (const entry of readLog(reader, groupId, end.index + 1)) end = entry
  return end
}

export function requireCheckpoint(reader: StoreReader, groupId: GroupId): CheckpointPosition {
  const checkpoint = readCheckpoint(reader, groupId)
  if (checkpoint === undefined) throw corrupt('checkpoint', 'it is not there')
  return checkpoint
}

function* readRows(reader: StoreReader, groupId: GroupId): Generator<old.OldRow> {
  const kinds = new Map(Object.entries(old.rowKindCodes).map(([kind, code]) => [code, kind]))
  for (const [name, bytes] of loadRows(reader, groupId)) {
    const [code, key] = partsOfRowName(name)
    const kind = kinds.get(code) as old.OldRow['kind'] | undefined
    if (kind === undefined) throw corrupt('row of the state', `its kind ${code} is unknown`)
    yield { kind, key, value: unpack(bytes) as unknown[] }
  }
}

function* readLog(reader: StoreReader, groupId: GroupId, from: number): Generator<OldLogEntry> {
  let index = from
  for (const page of pagesOf(reader, entryRange(groupId, from, indexMax))) {
    for (const { key, value } of page) {
      const what = `log entry ${index}`
      if (Buffer.compare(key, entryKey(groupId, index)) !== 0) throw corrupt(what, 'it is not there')
      const bytes = Buffer.from(decodeBytes(key, value, what))
      const commands = bytes.subarray(bytes[0] === 0 ? entryHeadBytes : bytes.length)
      yield { index, term: bytes.readUIntBE(1, 6), commands }
      index += 1
    }
  }
}
