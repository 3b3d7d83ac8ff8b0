/**
 * The last resort when a majority is permanently lost: turns one folder into a single-node cluster.
 *
 * Everything in this folder is kept, even entries that were never acknowledged. Entries that only other nodes
 * had are lost. The cluster gets a new name and its own timeline, so that old nodes and servers do not
 * mistake it for the original. Two folders recovered under the same name also refuse each other.
 *
 * Source: docs/internals/spec.md MEMBER5, TIMELINE4.
 */

import { inTimeline, nameIdOf } from '../../lib/wire/cluster-id.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { groupsOf } from '../groups.ts'
import { countOverdueLots, type OverdueLots, type State } from '../machine/index.ts'
import { openMigrated } from '../migration/index.ts'
import { EMPTY_BYTES, type Entry, newConfState } from '../raft/index.ts'
import { AppliedState } from '../replica/applied-state.ts'
import { replayUpTo } from '../replica/containment.ts'
import { defaultReplicaSettings } from '../replica/settings.ts'
import { readCheckpoint, writeOfConfState } from '../storage/checkpoint.ts'
import { DiskLog } from '../storage/disk-log.ts'
import { lockFolder } from '../storage/folder-lock.ts'
import { finishInstall } from '../storage/incoming-snapshot.ts'
import {
  commitBeside,
  corrupt,
  decodeEntry,
  encodeEntry,
  entryRange,
  failedEntryKey,
} from '../storage/layout.ts'
import { writeOfMembers } from '../storage/member-record.ts'
import { newIncarnation, readMeta, writeOfMeta } from '../storage/meta.ts'
import { pagesOf } from '../storage/pages.ts'
import { type Store, StoreError, type StoreWrite } from '../storage/store.ts'

export interface RecoverOptions {
  readonly dataDir: string
  /** The id derived from the cluster's new name. */
  readonly clusterId: string
  readonly nowMs: number
}

export interface Recovered {
  readonly nodeId: number
  /** `undefined` if the log cannot be replayed. The next start reports why. */
  readonly overdueLots: OverdueLots | undefined
  readonly groups: readonly {
    readonly groupId: GroupId
    /** The last entry in this folder. Anything acknowledged after it is lost. */
    readonly lastIndex: number
    readonly lastTerm: number
  }[]
}

const indexEnd = 2 ** 48 - 1

/** Rejects with StoreError. The folder must not be in use. */
export async function recoverFolder({ dataDir, clusterId, nowMs }: RecoverOptions): Promise<Recovered> {
  const lock = await lockFolder(dataDir, { nowMs })
  let store: Store | undefined
  try {
    store = await openMigrated(dataDir, { leavesCluster: true })
    const meta = readMeta(store)
    if (meta === undefined) throw new StoreError('foreign_data', `${dataDir} holds nothing to recover`)
    if (nameIdOf(meta.clusterId) === clusterId) {
      throw new StoreError('foreign_data', 'a recovered cluster needs another name than it had before')
    }
    const { nodeId, groupCount } = meta
    const incarnation = newIncarnation()
    const ofTimeline = inTimeline(clusterId, incarnation)
    // A single node has no other founders to wait for.
    const writes: StoreWrite[] = [
      writeOfMeta({ clusterId: ofTimeline, nodeId, groupCount, incarnation, isFounding: false }),
    ]
    const groups: Recovered['groups'][number][] = []
    for (const groupId of groupsOf(groupCount)) {
      await finishInstall(store, groupId)
      const checkpoint = readCheckpoint(store, groupId)
      if (checkpoint === undefined) throw corrupt('checkpoint', 'it is not there')
      let { index: lastIndex, term: lastTerm } = checkpoint
      for (const page of pagesOf(store, entryRange(groupId, 0, indexEnd))) {
        for (const { key, value } of page) {
          const entry = decodeEntry(key, value)
          lastIndex = Math.max(lastIndex, entry.index)
          lastTerm = Math.max(lastTerm, entry.term)
          // Old membership changes no longer apply, so they become empty entries.
          if (entry.type === 'EntryNormal') continue
          const empty: Entry = { ...entry, type: 'EntryNormal', data: EMPTY_BYTES }
          writes.push({ key, value: encodeEntry(key, empty, commitBeside(value)) })
        }
      }
      writes.push(
        writeOfConfState(store, groupId, newConfState([nodeId])),
        writeOfMembers(groupId, new Map()),
        // The mark proves nothing about the members that are left behind, which may have applied the entry.
        { key: failedEntryKey(groupId), value: undefined },
      )
      groups.push({ groupId, lastIndex, lastTerm })
    }
    await store.commit(writes)

    // The folder is recovered by now, so a failure to count must not fail the command.
    const states = await replayGroups(store, groupCount).catch(() => undefined)
    return { nodeId, groups, overdueLots: states && countOverdueLots(states, nowMs) }
  } finally {
    await store?.close()
    await lock.release()
  }
}

/** The state of each group at the end of its log. Writes nothing. */
async function replayGroups(store: Store, groupCount: number): Promise<State[]> {
  const { logKeptBytesMax: keptBytesMax, logTailBytesMax: tailBytesMax } = defaultReplicaSettings
  const states: State[] = []
  for (const groupId of groupsOf(groupCount)) {
    const load = { store, groupId, afterTurn: setImmediate }
    const applied = await AppliedState.open(load)
    const checkpoint = applied.position
    const log = DiskLog.open({ reader: store, groupId, checkpoint, keptBytesMax, tailBytesMax })
    await replayUpTo({ ...load, log, confState: checkpoint.confState }, applied, log.lastIndex())
    states.push(applied.state)
  }
  return states
}
