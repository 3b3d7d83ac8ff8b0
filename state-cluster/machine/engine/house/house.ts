/**
 * The row of deployment-wide state: settings, revoked tokens and the current timeline.
 *
 * The row exists from the first change on.
 *
 * Source: docs/reference/spec.md HOUSE1, HOUSE7, TIMELINE1.
 */

import { count, id, list, type Plain, pair, record, text, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import { type HouseSettings, houseSettings } from './commands.ts'

export const houseKind = 16

/** Pairs of a subject and the time (epoch ms) up to which its issued tokens are revoked. */
export const revokedSubjects = list(pair(id<SubjectId>(), count))

/** key: house */
const row = record('house', {
  settings: houseSettings,
  revokedAllMs: count,
  revoked: revokedSubjects,
  timeline: text(128),
  timelineEpoch: count,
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
  /** The random id from the latest restore or recovery. Empty in the original timeline. */
  timeline = ''
  /** No epoch of this timeline is below it. */
  timelineEpoch = 0

  get archiveAfterMs(): number {
    return this.settings.archiveAfterMs ?? archiveAfterMsDefault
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
