/**
 * Finds where a restore to a given time ends if a clock was once ahead and has been set back.
 *
 * Such a log has entries with later timestamps before entries with earlier ones, and its objects' names stay ahead until the
 * clock catches up. So the restore ends after the last entry at or before the chosen time, not at the first one after it.
 */
import { type LogBatch, listStamps } from '../../state-cluster/index.ts'
import { overlapMs, type TimedObject } from './layout.ts'

export interface RestorePoint {
  /** The chosen time, as the names of the segments count it. */
  readonly nameMs: number
  /** The last log index to restore, for each Raft group. */
  readonly indexes: ReadonlyMap<number, number>
}

/** While the clock is behind the latest name, each object is named one millisecond after the one before it. */
export function hasNamesAhead(objects: readonly TimedObject[], atMs: number, nowMs: number): boolean {
  const times = new Set(objects.map((one) => one.atMs))
  const isAhead = (ms: number): boolean => ms > nowMs + overlapMs || (times.has(ms - 1) && times.has(ms - 2))
  return [...times].some((ms) => ms > atMs && isAhead(ms))
}

export async function findRestorePoint(
  segments: AsyncIterable<readonly [TimedObject, readonly LogBatch[]]>,
  atMs: number,
): Promise<RestorePoint> {
  const indexes = new Map<number, number>()
  let nameMs = atMs
  for await (const [segment, batches] of segments)
    for (const batch of batches) {
      const stamps = listStamps(batch)
      const last = stamps.findLastIndex((ms) => ms !== undefined && ms <= atMs)
      if (last === -1) continue
      indexes.set(batch.groupId, Math.max(indexes.get(batch.groupId) ?? 0, batch.firstIndex + last))
      // A segment that goes on past the chosen time is read, but its orders and keys are left out.
      nameMs = Math.max(nameMs, last === stamps.length - 1 ? segment.atMs : segment.atMs - 0.5)
    }
  return { nameMs, indexes }
}

export async function* cutLog(
  log: AsyncIterable<LogBatch>,
  { indexes }: RestorePoint,
): AsyncGenerator<LogBatch> {
  let isWhole = true
  for await (const batch of log) {
    const { entries, firstIndex, groupId } = batch
    const count = (indexes.get(groupId) ?? 0) - firstIndex + 1
    isWhole &&= count >= entries.length
    if (count >= entries.length) yield isWhole ? batch : { ...batch, endsCut: false }
    else if (count > 0) yield { groupId, firstIndex, entries: entries.slice(0, count) }
  }
}
