/**
 * Numbered features: changes of behaviour that a committed entry switches on.
 *
 * The result of `apply` must never change for entries that are already in a log. So new behaviour gets a
 * number (feature-numbers.ts), and the old code runs until a committed `configure_house` switches that number
 * on for good. A new group starts with all the features of its build.
 *
 * The features of the last release are the floor. A leader switches them on before any other command, so only
 * `apply` asks about them, for old logs. Servers switch the newer ones on when every process knows them.
 *
 * Invariant: a replica that meets an unknown number exits, because it cannot compute the same state as the
 * others.
 * Source: docs/internals/spec.md HOUSE2, HOUSE3; CONTRIBUTING.md.
 */
import { oldestPeer } from '../../../lib/wire/oldest-peer.ts'
import { InvariantError } from './assert.ts'
import { featureNumbers } from './feature-numbers.ts'

export type FeatureName = keyof typeof featureNumbers

/** The whole numbers from 0 to `Last`. */
type UpTo<Last extends number, Lower extends number[] = []> = Lower['length'] extends Last
  ? Lower[number] | Last
  : UpTo<Last, [...Lower, Lower['length']]>

/** A feature above the floor, which may still be off. Code outside `apply` can ask only about these. */
export type NewFeatureName = {
  [Name in FeatureName]: (typeof featureNumbers)[Name] extends UpTo<typeof oldestPeer.feature> ? never : Name
}[FeatureName]

const table: Readonly<Record<string, number>> = featureNumbers
const names: ReadonlyMap<number, string> = new Map(
  Object.entries(table).map(([name, number]) => [number, name]),
)

/** In rising order. */
export const knownFeatures: readonly number[] = Object.values(table).sort((x, y) => x - y)

/** The features that are always on, in rising order. */
export const floorFeatures: readonly number[] = knownFeatures.filter((one) => one <= oldestPeer.feature)

/** `undefined`: this build does not know the name. */
export function featureNumberOf(name: FeatureName): number | undefined {
  return table[name]
}

/** The feature's name, or the number as text where this build does not know it. */
export function featureNameOf(feature: number): string {
  return names.get(feature) ?? `feature_${feature}`
}

/** Thrown for a feature of a newer release. The message tells the operator to upgrade. */
export class FeatureUnknownError extends InvariantError {
  readonly code = 'feature_unknown'

  constructor(feature: number) {
    super('this cluster uses a feature of a newer version: upgrade this node', { feature })
  }
}

/** Throws for a feature that is on and not known here: the outcome would differ from that of other replicas. */
export function requireKnown(features: readonly number[]): void {
  for (const feature of features) if (!knownFeatures.includes(feature)) throw new FeatureUnknownError(feature)
}
