/** Finds the features of a group that has not started yet, without applying its log. */
import { decodeEntry } from '../machine/index.ts'
import type { DiskLog } from '../storage/disk-log.ts'
import { unpack } from '../storage/pack.ts'
import type { AppliedState } from './applied-state.ts'
import { machineDataOf } from './members.ts'

const batchBytes = 1024 * 1024

/** Returns `undefined` for a new group, to which no release has written. A switch counts even if it is not committed yet. */
export function listStoredFeatures(
  { appliedIndex, state }: AppliedState,
  log: DiskLog,
): number[] | undefined {
  const features = [...state.group.features]
  let isNew = state.group.lastAtMs === 0

  for (let index = appliedIndex + 1; index <= log.lastIndex();) {
    const entries = log.entries(index, log.lastIndex() + 1, batchBytes)
    index += entries.length
    for (const data of entries.map(machineDataOf).filter(({ length }) => length > 0)) {
      isNew = false
      for (const command of decodeEntry(unpack(data)).commands)
        if (command.type === 'configure_house') features.push(...command.features)
    }
  }
  return isNew ? undefined : features
}
