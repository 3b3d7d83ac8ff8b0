/** Checks for routes that need a feature above the floor, which is off until an upgrade has finished. */
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import { type Cluster, featureNameOf, type NewFeatureName, reads } from '../../../state-cluster/engine.ts'
import { firstGroup } from './revoked.ts'

export async function isFeatureOn(
  cluster: Pick<Cluster, 'groups' | 'read'>,
  name: NewFeatureName,
  groupId = firstGroup(cluster),
): Promise<boolean> {
  const { features } = await cluster.read(reads.house, { groupId })
  return features.some((feature) => featureNameOf(feature) === name)
}

const recheckMs = 1_000

/** Follows one feature for callers that cannot wait for a read. It reads each group until the feature is on there. */
export class FeatureWatch {
  readonly #cluster: Pick<Cluster, 'groups' | 'read'>
  readonly #clock: Clock
  readonly #name: NewFeatureName
  readonly #groupsOn = new Set<GroupId>()
  readonly #timers = new Map<GroupId, CancelTimer>()
  #isStopped = false

  constructor(cluster: Pick<Cluster, 'groups' | 'read'>, clock: Clock, name: NewFeatureName) {
    this.#cluster = cluster
    this.#clock = clock
    this.#name = name
  }

  /** It may be false for a second after the switch, but is never true before it. */
  isOn(groupId: GroupId): boolean {
    return this.#groupsOn.has(groupId)
  }

  start(): void {
    for (const groupId of this.#cluster.groups) void this.#check(groupId)
  }

  stop(): void {
    this.#isStopped = true
    for (const cancel of this.#timers.values()) cancel()
  }

  async #check(groupId: GroupId): Promise<void> {
    // A group that cannot be read yet is tried again, like one whose feature is off.
    const isOn = await isFeatureOn(this.#cluster, this.#name, groupId).catch(() => false)
    if (this.#isStopped) return

    if (isOn) this.#groupsOn.add(groupId)
    else
      this.#timers.set(
        groupId,
        this.#clock.setTimer(recheckMs, () => void this.#check(groupId)),
      )
  }
}
