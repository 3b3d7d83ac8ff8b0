/** Keeps a process with a link from starting its work before every group has the floor of features. */
import { deadlines, loadDeadlineMs } from '../../deployment/process/settings.ts'
import { waitForFloor } from '../../deployment/upgrade/features.ts'
import type { Service } from '../../lib/runtime/services.ts'

export function floorService(...parts: Parameters<typeof waitForFloor>): Service<void> {
  return {
    ...deadlines,
    name: 'floor',
    startDeadlineMs: loadDeadlineMs,
    start: () => waitForFloor(...parts),
    stop: async () => undefined,
  }
}
