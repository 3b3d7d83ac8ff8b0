/**
 * Applies backed-up log entries to a restored snapshot, without Raft.
 *
 * The result is a checkpoint with an empty log after it, exactly as if the snapshot had been taken at the last entry.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { decodeEntry } from '../machine/index.ts'
import type { Entry } from '../raft/index.ts'
import { type AppliedState, StateHashError } from '../replica/applied-state.ts'
import { defaultReplicaSettings } from '../replica/settings.ts'
import { writesOfNewLog } from '../storage/disk-log.ts'
import { pack, unpack } from '../storage/pack.ts'
import { type Store, StoreError } from '../storage/store.ts'

/** Consecutive committed entries of one group. */
export interface LogBatch {
  readonly groupId: GroupId
  readonly firstIndex: number
  /** `data` is what the state machine applies; it is empty for an entry that concerns Raft alone. */
  readonly entries: readonly (readonly [term: number, data: Uint8Array])[]
  /** The state's hash after the last entry, if the writer knew it. */
  readonly stateHash?: string
}

export const encodeLogBatches = (batches: readonly LogBatch[]): Uint8Array =>
  pack(batches.map((one) => [one.groupId, one.firstIndex, one.entries, one.stateHash ?? null]))

/** The caller has checked the integrity of the bytes. */
export function decodeLogBatches(bytes: Uint8Array): readonly LogBatch[] {
  const tuples = unpack(bytes) as [GroupId, number, LogBatch['entries'], string | null][]
  return tuples.map(([groupId, firstIndex, entries, stateHash]) => ({
    groupId,
    firstIndex,
    entries,
    ...(stateHash !== null && { stateHash }),
  }))
}

/** The timestamp of each entry. Raft's own entries have none. */
export function listStamps({ entries }: LogBatch): (number | undefined)[] {
  return entries.map(([, data]) => (data.length === 0 ? undefined : decodeEntry(unpack(data)).atMs))
}

/**
 * Batches may overlap each other and the snapshot. Rejects with StoreError `corrupt` at a gap, or if a state hash differs
 * from the one that the writer saw.
 */
export async function replayLog(
  store: Store,
  states: ReadonlyMap<GroupId, AppliedState>,
  log: AsyncIterable<LogBatch>,
  untilMs: number = Number.POSITIVE_INFINITY,
): Promise<void> {
  const finished = new Set<GroupId>()
  for await (const batch of log) {
    const applied = states.get(batch.groupId)
    if (applied === undefined) throw new StoreError('corrupt', `the snapshot has no group ${batch.groupId}`)
    if (finished.has(batch.groupId)) continue
    if (!applyBatch(applied, batch, untilMs)) finished.add(batch.groupId)
    if (applied.unsavedCount >= defaultReplicaSettings.checkpointRows)
      await applied.checkpoint(() => undefined)
  }
  for (const [groupId, applied] of states) {
    await applied.checkpoint(() => undefined)
    await store.commit(writesOfNewLog(groupId, applied.position))
  }
}

/** Returns false when it reaches an entry after `untilMs`. */
function applyBatch(applied: AppliedState, batch: LogBatch, untilMs: number): boolean {
  const { entries, firstIndex, groupId, stateHash } = batch
  if (firstIndex > applied.appliedIndex + 1) {
    const missing = `${applied.appliedIndex + 1} to ${firstIndex - 1}`
    throw new StoreError('corrupt', `log entries ${missing} of group ${groupId} are missing`)
  }
  for (const [offset, [term, data]] of entries.entries()) {
    const entry: Entry = { type: 'EntryNormal', index: firstIndex + offset, term, data }
    if (entry.index <= applied.appliedIndex) continue
    if (data.length === 0) applied.pass(entry)
    else if (Number.isFinite(untilMs) && decodeEntry(unpack(data)).atMs > untilMs) return false
    else applied.apply(entry)
    applied.gather()
  }
  const isAtEnd = applied.appliedIndex === firstIndex + entries.length - 1
  if (isAtEnd && stateHash !== undefined && stateHash !== applied.hash())
    throw new StateHashError(`the log of group ${groupId} does not continue this snapshot`)
  return true
}
