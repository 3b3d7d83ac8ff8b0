/**
 * What the house has decided: settings, revoked tokens, and which timeline this is.
 *
 * Leaves the checks of a change to the commands.
 *
 * Invariant: there is one row, from the first change on.
 * Source: docs/reference/spec.md HOUSE1, HOUSE7, TIMELINE1.
 */

import { count, id, list, type Plain, pair, record, text, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../changes.ts'
import { type HouseSettings, houseSettings } from './commands.ts'

export const houseKind = 16

/** Subjects, each with the moment (epoch ms) until which its tokens were issued that count no more. */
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

/** An auction that ended longer ago is archived, unless the house has a time of its own. */
export const archiveAfterMsDefault = 30 * 86_400_000

export class House extends Stored {
  settings: HouseSettings = defaultSettings
  /** Tokens issued until then count no more; 0: none was revoked so. */
  revokedAllMs = 0
  /** The same of single subjects, by subject; only moments after `revokedAllMs`. */
  revoked: ValueOf<typeof revokedSubjects> = []
  /** Which timeline this is, drawn by the restore or recovery that began it; empty in the first one. */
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
