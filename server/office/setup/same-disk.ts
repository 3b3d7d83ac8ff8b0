/** Tells whether a backup folder is on the device that holds the data. */
import { stat } from 'node:fs/promises'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { withDeadline } from '../../../lib/runtime/services.ts'

const deadlineMs = 3_000

/** The check returns false for a bucket, and for a folder that is missing or does not respond. */
export function createSameDiskCheck(dataDir: string, clock: Clock): (location: string) => Promise<boolean> {
  // Callers share a comparison, so that a hung mount blocks only one of the threads that also sync the log.
  const pending = new Map<string, Promise<boolean>>()
  const compare = async (folder: string): Promise<boolean> =>
    (await stat(folder)).dev === (await stat(dataDir)).dev
  return (location) => {
    const work = pending.getOrInsertComputed(location, () =>
      compare(location).finally(() => pending.delete(location)),
    )
    return withDeadline({ work, deadlineMs, what: 'comparing disks', clock }).catch(() => false)
  }
}
