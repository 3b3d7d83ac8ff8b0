import { type MockInstance, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../state-cluster/index.ts'

/** Spies on every read of a real node. Its short reads would go around a spy on `read`, so they are off until the test ends. */
export function spyOnReads(cluster: Cluster): MockInstance<Cluster['read']> {
  const shortcut = cluster.tryRead && vi.spyOn(cluster, 'tryRead').mockReturnValue(undefined)
  onTestFinished(() => shortcut?.mockRestore())
  return vi.spyOn(cluster, 'read')
}
