/**
 * The `house` domain holds deployment-wide state: settings, features, cluster time, token revocations and
 * timelines. Each group has its own copy, in one row. The first group also holds the record that members share.
 *
 * Source: docs/internals/spec.md HOUSE1 to HOUSE9, TIME8, TIMELINE1.
 */

import type { ByType } from '../../core/command.ts'
import type { ApplyContext, Domain } from '../../core/domain.ts'
import { actDone } from './acts.ts'
import { beginTimelineCommand } from './begin-timeline.ts'
import { configureHouseCommand } from './configure-house.ts'
import { noteOwnSellerCommand } from './earlier-sellers.ts'
import { House, houseKind } from './house.ts'
import { noteActCommand } from './note-act.ts'
import { refuseCommandCommand } from './refuse-command.ts'
import { revokeTokensCommand } from './revoke-tokens.ts'
import { SharedRecordRow, sharedRecordKind, writeSharedRecordCommand } from './shared-record.ts'
import { shiftClockCommand } from './shift-clock.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StreamKinds {
    /** Audit events. */
    readonly house: true
  }
  interface StateParts {
    readonly house: House
    readonly sharedRecord: SharedRecordRow
  }
}

const commands = [
  configureHouseCommand,
  shiftClockCommand,
  revokeTokensCommand,
  beginTimelineCommand,
  noteActCommand,
  refuseCommandCommand,
  writeSharedRecordCommand,
  noteOwnSellerCommand,
] as const

export const house: Domain = {
  name: 'house',
  firstCode: 16,
  commands,
  streams: { house: { code: 16, audience: 'operators' } },
  events: { house: [actDone] },
  parts: () => ({ house: new House(), sharedRecord: new SharedRecordRow() }),
  rowKinds: [houseKind, sharedRecordKind],
  *rows(state) {
    if (state.house.flags !== 0) yield state.house
    if (state.sharedRecord.version > 0) yield state.sharedRecord
  },
  loader: ({ changes, house, sharedRecord }) => ({
    load({ kind, value }) {
      const row = kind === houseKind ? house : sharedRecord
      row.load(value)
      changes.load(row)
      return true
    },
    finish: () => [],
  }),
  shiftClock,
}

/** Clamps revocation times. A revocation dated in the future would reject tokens not yet issued. */
function shiftClock({ atMs: toMs, state }: ApplyContext): void {
  const { changes, house } = state
  house.revokedAllMs = Math.min(house.revokedAllMs, toMs)
  house.revoked = house.revoked.map(([subject, untilMs]) => [subject, Math.min(untilMs, toMs)])
  if (house.signOuts)
    house.signOuts = house.signOuts.map((one) => ({ ...one, atMs: Math.min(one.atMs, toMs) }))
  changes.touch(house)
}
