/** Turns the cluster's feeds into the activity that keeps the after-sale services awake. Heartbeats are in no feed. */
import { Activity } from '../../lib/runtime/activity.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Cluster } from '../../state-cluster/index.ts'

export function followCluster(cluster: Cluster, clock: Clock): { activity: Activity; close(): void } {
  const activity = new Activity(clock)
  const note = (): void => activity.note()
  const ends = cluster.groups.map((groupId) => cluster.subscribe(groupId, note, note))
  return {
    activity,
    close() {
      for (const end of ends) end()
    },
  }
}
