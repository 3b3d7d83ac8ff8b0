/**
 * Writes a node's backup as a byte stream, and restores a new data folder from one.
 *
 *   | "martillo backup 1\n" | record … |      record: | length u32 | crc32 u32 | MessagePack tuple |
 *   ["head", cluster id, groups, taken at ms]
 *   for each group:  ["group", group, index, term, state hash]  ["rows", [key, value, key, value …]] …
 *   with several groups:  ["log", entries] …
 *   ["end", rows]
 *
 * A backup holds one checkpoint of each group, which includes everything applied when the backup was
 * requested. The groups' checkpoints are of different moments, so the entries up to a safe cut follow them.
 * A restore fails unless the state has the hash recorded in the backup. The restored cluster must
 * have a new name and gets its own timeline, so that no process mistakes it for the original.
 *
 * Source: docs/internals/spec.md BACKUP1, BACKUP2, TIMELINE4.
 */

import { crc32 } from '../../lib/runtime/checksum.ts'
import { inTimeline, nameIdOf, undecided } from '../../lib/wire/cluster-id.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { groupsOf } from '../groups.ts'
import { countOverdueLots, type OverdueLots, stats } from '../machine/index.ts'
import { migrateBackupRecords } from '../migration/index.ts'
import { newConfState } from '../raft/index.ts'
import { AppliedState } from '../replica/applied-state.ts'
import { type CheckpointPosition, readCheckpoint, writeOfCheckpoint } from '../storage/checkpoint.ts'
import { openData } from '../storage/data-folder.ts'
import { writesOfNewLog } from '../storage/disk-log.ts'
import { lockFolder } from '../storage/folder-lock.ts'
import { removalsAfter } from '../storage/history-end.ts'
import { corrupt, decodeBytes, incomingKeyOf } from '../storage/layout.ts'
import { type Members, writeOfMembers } from '../storage/member-record.ts'
import { newIncarnation, readMeta, writeOfMeta } from '../storage/meta.ts'
import { pack, unpack } from '../storage/pack.ts'
import { snapshotPages } from '../storage/snapshot-rows.ts'
import { type Store, StoreError, type StoreRow, type StoreWrite } from '../storage/store.ts'
import type { ReplicaHost } from './host.ts'
import { decodeLogBatches, encodeLogBatches, endInCut, type LogBatch } from './log-batch.ts'
import { replayLog } from './log-replay.ts'

const formatName = 'martillo backup '
const magic = Buffer.from(`${formatName}1\n`)
/** Format 2 belongs to version 0.1.0, which is migrated. The next new format is 3. */
const oldMagic = Buffer.from(`${formatName}2\n`)
const recordHeadBytes = 8
const recordBytesMax = 64 * 2 ** 20

export interface BackupView {
  readonly view: ReturnType<ReplicaHost['view']>
  /** The entries from the view's checkpoints to a safe cut. */
  readonly tail: readonly LogBatch[]
}

export async function* backupOf(
  host: ReplicaHost,
  open: () => Promise<BackupView>,
): AsyncGenerator<Uint8Array> {
  const { tail, view } = await open()
  const pause = () => new Promise<void>((resolve) => host.timing.afterTurn(resolve))
  try {
    const { clusterId, groupCount } = host.meta
    yield magic
    yield record(['head', clusterId, groupCount, host.timing.clock.nowMs()])
    let rowCount = 0
    for (const groupId of host.groups) {
      const position = readCheckpoint(view, groupId)
      if (position === undefined) throw corrupt('checkpoint', 'it is not there')
      yield record(['group', groupId, position.index, position.term, position.stateHash])
      for await (const page of snapshotPages(view, groupId, pause)) {
        rowCount += page.length
        yield record(['rows', page.flatMap(({ key, value }) => [key, value])])
        // A fast reader must not keep the event loop from bids.
        await pause()
      }
    }
    for (const batch of tail) yield record(['log', encodeLogBatches([batch])])
    yield record(['end', rowCount])
  } finally {
    view.close()
  }
}

function record(fields: readonly unknown[]): Uint8Array {
  const body = pack(fields)
  const head = Buffer.alloc(recordHeadBytes)
  head.writeUInt32BE(body.length, 0)
  head.writeUInt32BE(crc32(body), 4)
  return Buffer.concat([head, body])
}

export interface RestoreOptions {
  /** Must be empty or not exist. */
  readonly dataDir: string
  readonly nodeId: number
  /** The id derived from the new cluster's name. It must differ from the original cluster's. */
  readonly clusterId: string
  /** All members of the new cluster; each is restored from the same backup. Empty: a single node. */
  readonly members: Members
  readonly nowMs: number
  /** Log entries to apply on top of the backup. It is read after the backup has been read to its end. */
  readonly log?: AsyncIterable<LogBatch>
  /** Entries with a later timestamp are left out. */
  readonly untilMs?: number
}

export interface Restored {
  /** The id of the cluster that the backup is of. */
  readonly sourceId: string
  readonly takenAtMs: number
  /** Set if entries after this time were left out, because work across groups was under way. */
  readonly cutAtMs?: number
  /** Timestamp of the last command in the restored state. */
  readonly lastEntryAtMs: number
  readonly auctions: number
  readonly buyers: number
  readonly overdueLots: OverdueLots
  readonly rowCount: number
  readonly groups: readonly {
    readonly groupId: GroupId
    readonly index: number
    readonly stateHash: string
  }[]
}

/** Creates a data folder from a backup. Rejects with StoreError, and a partly written folder is unusable. */
export async function restoreBackup(
  source: AsyncIterable<Uint8Array>,
  options: RestoreOptions,
): Promise<Restored> {
  const lock = await lockFolder(options.dataDir, { nowMs: options.nowMs })
  let store: Store | undefined
  try {
    store = await openData(options.dataDir)
    if (store.stats().entryCount > 0) {
      const owner = readMeta(store)?.clusterId ?? 'an unfinished restore'
      throw new StoreError(
        'foreign_data',
        `${options.dataDir} is not empty (${owner}): restore into a new folder`,
      )
    }
    return await restoreInto(store, source, options)
  } finally {
    await store?.close()
    await lock.release()
  }
}

async function restoreInto(
  store: Store,
  source: AsyncIterable<Uint8Array>,
  options: RestoreOptions,
): Promise<Restored> {
  const { head, positions, rowCount, tail } = await storeRows(store, source, options)
  const { groupCount, sourceId, takenAtMs } = head
  const groups = groupsOf(groupCount).map((groupId) => {
    const position = positions.get(groupId)
    if (position === undefined) throw corrupt('backup', `group ${groupId} is missing`)
    return { groupId, position }
  })
  await store.commit(writesOfFolder(groups, groupCount, options))
  const { afterTurn } = systemTiming
  const states = new Map<GroupId, AppliedState>()
  for (const { groupId } of groups) {
    // Loads the state, which compares its hash.
    const load = () => AppliedState.open({ store, groupId, afterTurn })
    const applied = await load()
    let isTrimmed = false
    for (const writes of removalsAfter(store, groupId, applied.state.group.eventsMade)) {
      await store.commit(writes)
      isTrimmed = true
    }
    // A replay appends to the history and the ledger, so these must not remember the blocks that were just cut.
    states.set(groupId, isTrimmed && (tail.length > 0 || options.log !== undefined) ? await load() : applied)
  }
  if (tail.length > 0) await replayLog(store, states, endInCut(tail))
  const cutAtMs = options.log && (await replayLog(store, states, options.log, options.untilMs))
  const all = [...states.values()].map(({ state }) => ({ ...stats(state), atMs: state.group.lastAtMs }))
  return {
    sourceId,
    takenAtMs,
    ...(cutAtMs !== undefined && { cutAtMs }),
    lastEntryAtMs: Math.max(...all.map(({ atMs }) => atMs)),
    auctions: all.reduce((sum, { auctions }) => sum + auctions, 0),
    buyers: all.reduce((sum, { buyers }) => sum + buyers, 0),
    overdueLots: countOverdueLots(
      [...states.values()].map(({ state }) => state),
      options.nowMs,
    ),
    rowCount,
    groups: [...states].map(([groupId, one]) => ({
      groupId,
      index: one.appliedIndex,
      stateHash: one.hash(),
    })),
  }
}

interface GroupOfBackup {
  readonly groupId: GroupId
  readonly position: CheckpointPosition
}

/** The writes that complete a restored folder: empty logs, checkpoint records, members and identity. */
function writesOfFolder(
  groups: readonly GroupOfBackup[],
  groupCount: number,
  { clusterId, nodeId, members }: RestoreOptions,
): StoreWrite[] {
  const isFounding = members.size > 1
  const incarnation = newIncarnation()
  // With several members, the timeline is derived later from all their incarnations (TIMELINE4).
  const ofTimeline = isFounding ? undecided(clusterId) : inTimeline(clusterId, incarnation)
  return [
    ...groups.flatMap(({ groupId, position }) => [
      ...writesOfNewLog(groupId, position),
      writeOfCheckpoint(groupId, position),
      writeOfMembers(groupId, members),
    ]),
    writeOfMeta({ clusterId: ofTimeline, nodeId, groupCount, incarnation, isFounding }),
  ]
}

interface StoredRows {
  readonly head: { readonly groupCount: number; readonly sourceId: string; readonly takenAtMs: number }
  readonly tail: readonly LogBatch[]
  readonly positions: ReadonlyMap<GroupId, CheckpointPosition>
  readonly rowCount: number
}

/** Stores every row of a backup and returns its metadata. Throws StoreError if the backup is incomplete. */
async function storeRows(
  store: Store,
  source: AsyncIterable<Uint8Array>,
  { clusterId, dataDir, nodeId, members }: RestoreOptions,
): Promise<StoredRows> {
  const confState = newConfState(members.size === 0 ? [nodeId] : [...members.keys()].sort((a, b) => a - b))
  const positions = new Map<GroupId, CheckpointPosition>()
  const tail: LogBatch[] = []
  let head: StoredRows['head'] | undefined
  let groupId = 0 as GroupId
  let rowCount = 0
  let isWhole = false
  for await (const [kind, ...fields] of readCurrentRecords(source, dataDir)) {
    if (kind === 'head') head = headOf(fields, clusterId)
    else if (kind === 'group') {
      const [id, index, term, stateHash] = fields as [GroupId, number, number, string]
      groupId = id
      positions.set(id, { index, term, stateHash, confState })
    } else if (kind === 'rows') {
      const rows = checkedRows(groupId, fields)
      rowCount += rows.length
      await store.commit(rows)
    } else if (kind === 'log') tail.push(...decodeLogBatches(fields[0] as Uint8Array))
    else if (kind === 'end') isWhole = fields[0] === rowCount
  }
  if (head === undefined || !isWhole) throw corrupt('backup', 'it is incomplete')
  if (rowCount === 0) throw emptyBackup()
  return { head, positions, rowCount, tail }
}

const emptyBackup = (): StoreError =>
  new StoreError('corrupt', 'the backup is empty: it was taken from a node that had no data')

/** Reads a backup to its end without storing it. Rejects with StoreError if it is damaged, cut off or empty. */
export async function checkBackup(source: AsyncIterable<Uint8Array>): Promise<void> {
  let rowCount = 0
  let isWhole = false
  for await (const [kind, first] of recordsOf(source)) {
    if (kind === 'rows') rowCount += (first as readonly unknown[]).length / 2
    isWhole = kind === 'end' && first === rowCount
  }
  if (!isWhole) throw corrupt('backup', 'it is incomplete')
  if (rowCount === 0) throw emptyBackup()
}

function headOf(fields: readonly unknown[], clusterId: string): StoredRows['head'] {
  const [ofCluster, groupCount, takenAtMs] = fields as [string, number, number]
  if (nameIdOf(ofCluster) === clusterId) {
    const text = 'a restored cluster needs another name than the original cluster'
    throw new StoreError('foreign_data', text)
  }
  return { groupCount, sourceId: ofCluster, takenAtMs }
}

/** Decodes a record's rows and verifies their group and checksums. */
function checkedRows(groupId: GroupId, fields: readonly unknown[]): StoreRow[] {
  const [flat] = fields as [Uint8Array[]]
  const rows = Array.from({ length: flat.length / 2 }, (_, at) => ({
    key: flat[at * 2] as Uint8Array,
    value: flat[at * 2 + 1] as Uint8Array,
  }))
  for (const { key, value } of rows) {
    if (incomingKeyOf(groupId, key) === undefined) throw corrupt('backup', 'a row belongs to something else')
    decodeBytes(key, value, 'row of the backup')
  }
  return rows
}

/** Throws StoreError `corrupt` if this is not a backup, or `foreign_data` if its format is unknown. */
function checkMagic(bytes: Buffer): void {
  if (bytes.equals(magic) || bytes.equals(oldMagic)) return
  const text = bytes.toString('latin1')
  if (!text.startsWith(formatName)) throw corrupt('backup', 'this is none')
  const format = text.slice(formatName.length).trim()
  throw new StoreError(
    'foreign_data',
    `the backup has format ${format}, this version reads 1: use the version that wrote it`,
  )
}

/** The records of a backup in the current format, migrated if version 0.1.0 wrote it. */
async function* readCurrentRecords(
  source: AsyncIterable<Uint8Array>,
  dataDir: string,
): AsyncGenerator<readonly unknown[]> {
  const records = recordsOf(source)
  for await (const one of records) {
    if (one[0] === 'old format') yield* migrateBackupRecords(records, dataDir)
    else yield one
  }
}

/**
 * Yields a stream's records after verifying their checksums. A 0.1.0 backup yields `['old format']` first.
 */
async function* recordsOf(source: AsyncIterable<Uint8Array>): AsyncGenerator<readonly unknown[]> {
  let buffered = Buffer.alloc(0)
  let isBegun = false
  for await (const chunk of source) {
    buffered = Buffer.concat([buffered, chunk])
    if (!isBegun) {
      if (buffered.length < magic.length) continue
      checkMagic(buffered.subarray(0, magic.length))
      if (buffered.subarray(0, magic.length).equals(oldMagic)) yield ['old format']
      buffered = buffered.subarray(magic.length)
      isBegun = true
    }
    while (buffered.length >= recordHeadBytes) {
      const length = buffered.readUInt32BE(0)
      if (length > recordBytesMax) throw corrupt('backup', 'a record is too long')
      const end = recordHeadBytes + length
      if (buffered.length < end) break
      const body = buffered.subarray(recordHeadBytes, end)
      if (crc32(body) !== buffered.readUInt32BE(4)) throw corrupt('backup', 'a checksum does not match')
      const fields = unpack(Uint8Array.from(body))
      if (!Array.isArray(fields)) throw corrupt('backup', 'a record is not a list')
      yield fields
      buffered = buffered.subarray(end)
    }
  }
  if (buffered.length > 0 || !isBegun) throw corrupt('backup', 'it is cut off')
}
