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
import { unpack } from '../storage/pack.ts'
import { type Store, StoreError } from '../storage/store.ts'
import { findSafeTime } from './cuts.ts'
import { type LogBatch, listStamps } from './log-batch.ts'

/**
 * Batches may overlap each other and the snapshot. Rejects with StoreError `corrupt` at a gap, or if a state hash differs
 * from the one that the writer saw. Resolves with the time at which it stopped, if it left entries out to keep work whole.
 */
export async function replayLog(
  store: Store,
  states: ReadonlyMap<GroupId, AppliedState>,
  log: AsyncIterable<LogBatch> | Iterable<LogBatch>,
  untilMs: number = Number.POSITIVE_INFINITY,
): Promise<number | undefined> {
  const finished = new Set<GroupId>()
  async function apply(batches: readonly LogBatch[], toMs: number): Promise<void> {
    for (const batch of batches) {
      const applied = states.get(batch.groupId)
      if (applied === undefined) throw new StoreError('corrupt', `the snapshot has no group ${batch.groupId}`)
      if (finished.has(batch.groupId)) continue
      if (!applyBatch(applied, batch, toMs)) finished.add(batch.groupId)
      if (applied.unsavedCount >= defaultReplicaSettings.checkpointRows)
        await applied.checkpoint(() => undefined)
    }
  }
  const isPast = (batch: LogBatch, ms: number, upToMs = Number.POSITIVE_INFINITY): boolean =>
    Number.isFinite(ms) && listStamps(batch).some((one = 0) => one > ms && one <= upToMs)
  // The batches since the last safe cut. Once they reach past `untilMs`, the rest of the log is read but not kept.
  const pending: LogBatch[] = []
  for await (const batch of log) {
    if (states.size === 1) await apply([batch], untilMs)
    else if (pending.at(-1)?.endsCut !== true) {
      pending.push(batch)
      if (batch.endsCut && !pending.some((one) => isPast(one, untilMs)))
        await apply(pending.splice(0), untilMs)
    }
  }
  const safeMs = findSafeTime(pending, untilMs)
  await apply(pending, safeMs)
  for (const [groupId, applied] of states) {
    await applied.checkpoint(() => undefined)
    await store.commit(writesOfNewLog(groupId, applied.position))
  }
  return pending.some((one) => isPast(one, safeMs, untilMs)) ? safeMs : undefined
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
