/**
 * The row of deployment-wide state: settings, revoked tokens and the current timeline.
 *
 * The row exists from the first change on.
 *
 * Source: docs/internals/spec.md HOUSE1, HOUSE7, TIMELINE1.
 */

import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  type Plain,
  pair,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { type HouseSettings, houseSettings } from './commands.ts'

export const houseKind = 16

/** Pairs of a subject and the time (epoch ms) up to which its issued tokens are revoked. */
export const revokedSubjects = list(pair(id<SubjectId>(), count))

/** What a sign-out ends besides the subject's sessions: what they handed out, their unused links, or nothing. */
export const signOutKind = word({ revocation: 1, devices: 2, role: 3 })

/** The end of all tokens that existed at that moment, whichever clock dated them. Without a subject, it is everybody's. */
export const signOuts = list(
  record('sign-out', {
    subject: optional(id<SubjectId>()),
    kind: signOutKind,
    atMs: count,
    /** Rises from one sign-out to the next, also when cluster time is set back. */
    serial: count,
  }),
)

/** The roles besides `operator` that no user of a site has. */
export const houseRole = word({ auditor: 1, bookkeeper: 2, backend: 3 })

/** Pairs of a subject and such a role, for which the subject has had a token. */
export const roleHolders = list(pair(id<SubjectId>(), houseRole))

/** earlier-sellers.ts keeps these facts. */
export const earlierSellersShape = {
  /** Without a fee, a listing from before the feature `own_sales` has the powers of staff until then. */
  trustedUntilMs: count,
  /** The operators who have acted since. Unlike the house's `operatorIds`, they limit no token. */
  operatorIds: list(id<SubjectId>()),
  /** The identity provider's sellers were declared to be staff. */
  isProviderStaff: optional(mark),
}
const earlierSellers = record('earlier sellers', earlierSellersShape)

/** key: house */
const row = record('house', {
  settings: houseSettings,
  revokedAllMs: count,
  revoked: revokedSubjects,
  timeline: text(128),
  timelineEpoch: count,
  signOuts: added(signOuts),
  restoredOutboxPosition: added(count),
  operatorIds: added(list(id<SubjectId>())),
  earlierSellers: added(earlierSellers),
  roleHolders: added(roleHolders),
})

const defaultSettings: HouseSettings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }

/** The default time from an auction's end until it is archived. */
export const archiveAfterMsDefault = 30 * 86_400_000

export class House extends Stored {
  settings: HouseSettings = defaultSettings
  /** All tokens issued up to this time are revoked; 0 if there has been no such revocation. */
  revokedAllMs = 0
  /** Revocations of single subjects that are later than `revokedAllMs`, sorted by subject. */
  revoked: ValueOf<typeof revokedSubjects> = []
  /** In order of their serial numbers. Absent until the first one. */
  declare signOuts?: ValueOf<typeof signOuts>
  /** The random id from the latest restore or recovery. Empty in the original timeline. */
  timeline = ''
  /** No epoch of this timeline is below it. */
  timelineEpoch = 0
  /** The last outbox position of the previous timeline. Needs the feature `interest_notices`. */
  declare restoredOutboxPosition?: number
  /** The subjects that have had an operator's token, the oldest first. Needs the feature `independent_sellers`. */
  declare operatorIds?: readonly SubjectId[]
  /** Absent in a group that has had the feature `own_sales` from its start. */
  declare earlierSellers?: ValueOf<typeof earlierSellers>
  /** The oldest first. Needs the feature `site_backends`. */
  declare roleHolders?: ValueOf<typeof roleHolders>

  get archiveAfterMs(): number {
    return this.settings.archiveAfterMs ?? archiveAfterMsDefault
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.everything)
  }

  rowKind(): number {
    return houseKind
  }

  rowKey(): string {
    return 'house'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
