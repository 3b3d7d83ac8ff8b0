/** Checks for work that waits for an operator, which `martillo doctor` and the top of the office also show. */
import type { ReadinessCheck } from '../../protocol/operating/readiness.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'

export interface WorkCheck extends Omit<ReadinessCheck, 'name'> {
  readonly name: 'incident' | 'unfinished'
}

/** Younger work is most likely still running. */
const stuckAfterMs = 60_000

/** Rejects with `ClusterError`. */
export async function checkStuckWork(
  cluster: Pick<Cluster, 'groups' | 'read'>,
  auctionTimeMs: number,
): Promise<WorkCheck[]> {
  const incidents = await Promise.all(
    cluster.groups.map((groupId) => cluster.read(reads.incidents, { groupId })),
  )
  const isHeld = incidents.flat().some((incident) => incident.isHeld)
  const intents = await cluster.read(reads.openIntents, {})
  // Work from an earlier release has no start time, so only the alarm's own delay applies to it.
  const isStuck = intents.some(({ startedAtMs = 0 }) => auctionTimeMs - startedAtMs >= stuckAfterMs)

  return [
    toCheck(
      'incident',
      isHeld,
      'a bug has stopped a lot, a job or a kind of request until you press Resume in the office',
    ),
    toCheck(
      'unfinished',
      isStuck,
      'work across sales has not finished. If it cannot, press Abandon in the office',
    ),
  ]
}

function toCheck(name: WorkCheck['name'], isFault: boolean, advice: string): WorkCheck {
  if (isFault) return { name, state: 'fault', code: 'work_stuck', text: advice, detail: '' }
  return { name, state: 'well', code: 'work_done', text: 'nothing is waiting for you', detail: '' }
}
