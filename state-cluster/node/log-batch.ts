/** The form in which a backup holds log entries. */
import type { GroupId } from '../../protocol/ids.ts'
import { decodeEntry } from '../machine/index.ts'
import { pack, unpack } from '../storage/pack.ts'

/** Consecutive committed entries of one group. */
export interface LogBatch {
  readonly groupId: GroupId
  readonly firstIndex: number
  /** `data` is what the state machine applies; it is empty for an entry that concerns Raft alone. */
  readonly entries: readonly (readonly [term: number, data: Uint8Array])[]
  /** The state's hash after the last entry, if the writer knew it. */
  readonly stateHash?: string
  /** With this batch, the groups have reached a safe cut (cuts.ts). It is not encoded. */
  readonly endsCut?: boolean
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

/** Marks the batches as reaching a safe cut. */
export const endInCut = (batches: readonly LogBatch[]): LogBatch[] =>
  batches.map((batch, at) => ({ ...batch, endsCut: at === batches.length - 1 }))
