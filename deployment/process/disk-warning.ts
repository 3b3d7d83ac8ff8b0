/** Logs a warning while the data folder's disk is low on space, long before writes are refused. */
import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'
import { measureFreeSpace } from '../../lib/runtime/free-space.ts'
import type { Logger } from '../../lib/runtime/logger.ts'

const lookMs = 60_000
const repeatMs = 3_600_000

export function warnOfLowDisk(folder: string, clock: Clock, logger: Logger): CancelTimer {
  let cancel = clock.setTimer(lookMs, look)
  function look(): void {
    const space = measureFreeSpace(folder)
    if (space?.isLow)
      logger.warn('disk_low', {
        folder,
        freeBytes: space.bytes,
        remedy:
          'free some space: when the disk is nearly full, a single server exits, and a node of a cluster stops',
      })
    cancel = clock.setTimer(space?.isLow ? repeatMs : lookMs, look)
  }
  return () => cancel()
}
