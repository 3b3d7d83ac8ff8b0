/**
 * Where a restore of several groups may end.
 *
 * Work that spans groups is driven by an intent in the first group, and each of its steps can be repeated. So a set of log
 * positions is a safe cut if it has the intent of every step in it, and every step that its intents count as done.
 * Source: docs/internals/spec.md BACKUP12.
 */
import { decodeEntry } from '../machine/index.ts'
import { unpack } from '../storage/pack.ts'
import type { LogBatch } from './log-batch.ts'
import { listStamps } from './log-batch.ts'

/** More than the clocks of two leaders are expected to differ. */
const skewMs = 2_000

/** The timestamps of the entries that begin, advance or finish an intent. */
export function listIntentStamps(batches: readonly LogBatch[]): number[] {
  return batches
    .flatMap(({ entries, groupId }) => (groupId === 0 ? entries : []))
    .flatMap(([, data]) => (data.length === 0 ? [] : [decodeEntry(unpack(data))]))
    .filter(({ commands }) => commands.some(({ type }) => type === 'save_intent'))
    .map(({ atMs }) => atMs)
}

/** The latest time, up to `untilMs`, at which the batches that follow a safe cut can be cut by their timestamps. */
export function findSafeTime(batches: readonly LogBatch[], untilMs: number): number {
  const stamps = listIntentStamps(batches)
  if (batches.at(-1)?.endsCut === true)
    return stamps.reduceRight((time, ms) => (Math.abs(ms - time) <= skewMs ? ms - skewMs - 1 : time), untilMs)
  // Any group may lack entries here. If the first one does, they may begin an intent.
  const last = batches.findLast(({ groupId }) => groupId === 0)
  const knownMs = last?.stateHash === undefined && last && listStamps(last).findLast((ms) => ms !== undefined)
  return Math.min(untilMs, (stamps[0] ?? (knownMs || Number.POSITIVE_INFINITY)) - skewMs - 1)
}
