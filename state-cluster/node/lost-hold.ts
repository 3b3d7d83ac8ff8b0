/**
 * Refuses a start that would end the way back which the operator has asked for. This release switches the floor of features on
 * before anything else, and no release before `oldestPeer` can open the data after that.
 *
 * Source: docs/internals/spec.md COMPAT19.
 */
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'
import type { Replica } from '../replica/replica.ts'

/** The last feature of each release before `oldestPeer`. A patch release brings none. */
export const lastFeatures: ReadonlyMap<string, number> = new Map([
  ['0.1', 0],
  ['0.2', 0],
  ['0.3', 10],
  ['0.4', 16],
  ['0.5', 25],
  ['0.6', 31],
  ['0.7', 35],
  ['0.8', 38],
  ['0.9', 41],
  ['0.10', 45],
  ['0.11', 49],
  ['0.12', 54],
])

class LostHoldError extends Error {
  override readonly name = 'LostHoldError'
  readonly code = 'hold_not_kept'
  readonly retryable = false
}

/** A hold whose release can no longer open the data has been forgotten, and is harmless. So is one on a new folder. */
export function refuseLostHold(
  hold: string | undefined,
  replicas: readonly Pick<Replica, 'listStoredFeatures'>[],
): void {
  const lastFeature = hold === undefined ? undefined : lastFeatures.get(hold.replace(/\.\d+$/, ''))
  if (lastFeature === undefined) return

  const byGroup = replicas.map((replica) => replica.listStoredFeatures()).filter((one) => one !== undefined)
  if (byGroup.length === 0 || byGroup.flat().some((feature) => feature > lastFeature)) return

  throw new LostHoldError(
    `HOLD_MARTILLO_UPGRADE keeps the way back to ${hold}, which can still open this data. This release needs every feature of ` +
      `${oldestPeer.release}, and would end that. To keep the way back, run the release that you ran before. To give it up, ` +
      'take a backup and remove the setting',
  )
}
