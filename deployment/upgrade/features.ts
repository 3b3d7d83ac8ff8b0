/** Reads which numbered features the groups have, waits for the floor, and switches the newer ones on. */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'
import {
  type Cluster,
  ClusterError,
  floorFeatures,
  knownFeatures,
  reads,
  settingsVersion,
} from '../../state-cluster/index.ts'

const floorPollMs = 250
/** A new leader needs a moment to switch the floor on, so a wait is logged only after this many polls. */
const quietPolls = 8

/** `partly`: a switch has reached some groups, so the previous release can no longer open the data. */
export type SwitchState = 'off' | 'partly' | 'on'

type Groups = Pick<Cluster, 'groups' | 'read'>

async function readFeatures(cluster: Groups): Promise<readonly (readonly number[])[]> {
  const views = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.house, { groupId })))
  return views.map(({ features }) => features)
}

function judgeSwitch(byGroup: readonly (readonly number[])[], wanted: readonly number[]): SwitchState {
  const isOn = byGroup.map((features) => wanted.every((feature) => features.includes(feature)))
  if (!isOn.includes(false)) return 'on'
  return isOn.includes(true) ? 'partly' : 'off'
}

/** Rejects with `ClusterError`. */
export async function readSwitchState(
  cluster: Groups,
  wanted: readonly number[] = knownFeatures,
): Promise<SwitchState> {
  return judgeSwitch(await readFeatures(cluster), wanted)
}

/** Switches every feature on, group by group. A group whose settings change meanwhile is left for the next call. */
export async function switchFeaturesOn(cluster: Groups & Pick<Cluster, 'propose'>): Promise<void> {
  for (const groupId of cluster.groups) {
    const { features, settings } = await cluster.read(reads.house, { groupId })
    if (judgeSwitch([features], knownFeatures) === 'on') continue
    const expected = settingsVersion(settings)
    await cluster.propose(groupId, { type: 'configure_house', settings, features: knownFeatures, expected })
  }
}

/**
 * Waits while a group is seen to lack the floor, which lasts as long as a node of the previous release leads it.
 * A cluster that cannot be read, or has yet to begin, is not waited for: processes must be able to start in any order.
 */
export async function waitForFloor(
  cluster: Groups & Pick<Cluster, 'status'>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  stopping?: AbortSignal,
): Promise<void> {
  let lacksFloor = false
  for (let polls = 0; stopping?.aborted !== true; polls++) {
    try {
      const byGroup = await readFeatures(cluster)
      const hasBegun = cluster.status().ready || byGroup.some((features) => features.length > 0)
      lacksFloor = hasBegun && judgeSwitch(byGroup, floorFeatures) !== 'on'
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
    }
    if (!lacksFloor) return

    if (polls === quietPolls)
      logger.warn('waiting_for_features', {
        reason: `this release needs every feature of ${oldestPeer.release}, and some are off`,
        remedy: `run \`martillo house configure --upgrade\` against a server of ${oldestPeer.release}, or upgrade every state node`,
      })
    await sleep(clock, floorPollMs, stopping)
  }
}
