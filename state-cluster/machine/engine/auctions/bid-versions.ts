/** The stored and transmitted forms of the versions that a bid is bound to. binding.ts has the rules. */
import { added, count, mark, type RecordOf, record, type ValueOf } from '../../../../lib/wire/codec.ts'

/** A version that is absent is 1. */
export const versionFields = { version: added(count), conditionsVersion: added(count) }
export type Versions = RecordOf<typeof versionFields>

/** What a bid says that its bidder saw. A multiplier that is absent is 1. */
export const seenTerms = record('versions', { ...versionFields, multiplier: added(count) })
export type SeenTerms = ValueOf<typeof seenTerms>

/** The versions of a bidder's last bid. `isVoid`: a later edit removed that bid. */
export const binding = record('binding', { ...versionFields, isVoid: added(mark) })
export type Binding = ValueOf<typeof binding>

/** What was corrected after a bidder's bid. Only that bidder sees it. */
export const corrected = record('corrected', {
  /** The version of the lot's latest correction, if the bid is older. */
  version: added(count),
  /** The current version of the conditions, if the bid is older. */
  conditionsVersion: added(count),
  mayWithdraw: added(mark),
  isVoid: added(mark),
})
export type Corrected = ValueOf<typeof corrected>

/** Copies only the version numbers. */
export function pickVersions({ conditionsVersion, version }: Versions = {}): Versions {
  return { ...(version && { version }), ...(conditionsVersion && { conditionsVersion }) }
}
