/**
 * The commands of the house as a whole: their fields and stable codes.
 *
 * Leaves the rules to the files of the commands, which index.ts lists.
 *
 * Invariant: a released code keeps its meaning for ever, and a new field is `added` at the end.
 * Source: docs/reference/spec.md ENTRY1, HOUSE1 to HOUSE9, COMPAT8.
 */

import {
  added,
  type Codec,
  corrupt,
  count,
  id,
  list,
  mapped,
  mark,
  number,
  optional,
  record,
  text,
  type ValueOf,
  type VariantOf,
  variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { IncrementsByCurrency, IncrementTable } from '../../../../protocol/money.ts'
import { refusedRequest } from '../../requested.ts'
import { increments } from '../auctions/commands.ts'
import { actFields, sender } from './acts.ts'

/** Tables by currency, each once and in order, so that equal tables are equal rows. */
const incrementsByCurrency: Codec<IncrementsByCurrency> = mapped(
  list(record('increments', { currency: text(3), table: increments })),
  {
    to: (tables: IncrementsByCurrency) =>
      Object.entries(tables).map(([currency, table]) => ({ currency, table })),
    from(tables) {
      const isInOrder = tables.every(
        ({ currency }, at) => at === 0 || currency > (tables[at - 1]?.currency ?? ''),
      )
      if (tables.length === 0 || !isInOrder || tables.some(({ currency }) => !/^[A-Z]{3}$/.test(currency)))
        return corrupt('not by currency, in order')
      return Object.fromEntries(
        tables.map(({ currency, table }): [string, IncrementTable] => [currency, table]),
      )
    },
  },
)

/** Settings of the house that `apply` depends on, so they are in the log. */
export const houseSettings = record('settings', {
  /** An affected auction is extended by at least this. Default 5000. */
  outageExtensionMinMs: number,
  /** A conductor's silence longer than this counts as an outage. Default 2000. */
  outageThresholdMs: number,
  /** Tables by currency, for new auctions that bring none; absent where there is none. */
  increments: optional(incrementsByCurrency),
  /** An auction that ended longer ago is archived. Absent: 30 days. */
  archiveAfterMs: added(number),
  /** The history of an auction that ended longer ago is removed. Absent: none is. */
  historyForMs: added(number),
  organisationName: added(text(120)),
  /** An IANA name. The server validates it, because replicas may have different time zone databases. Absent: UTC. */
  timeZone: added(text(64)),
  /** Contact details that a bidder must give to register. Absent: none. */
  requiredContact: added(list(word({ email: 1, phone: 2, postalAddress: 3 }), 3)),
})
export type HouseSettings = ValueOf<typeof houseSettings>

export const configureHouse = variant('configure_house', 16, {
  settings: houseSettings,
  /** Numbers of features to switch on; those already on stay on. */
  features: list(count),
  /** The version of the settings for which it is meant (`settingsVersion`); with any other nothing is done. */
  expected: optional(text(64)),
  by: optional(sender),
})

/**
 * House time is another from this entry on: an operator's way out where stamps are far from true time. Only this command
 * lets stamps fall.
 */
export const shiftClock = variant('shift_clock', 17, {
  /** The new house time (epoch ms), so that a repetition does not shift again. */
  toMs: number,
  by: optional(sender),
})

/** Repeated, it has the same effect, but for tokens that were issued in between. */
export const revokeTokens = variant('revoke_tokens', 18, {
  /** Absent: of every subject. */
  subject: optional(id<SubjectId>()),
  /** Epoch ms; absent or later: the stamp of the entry. Tokens issued until then count no more. */
  untilMs: optional(count),
  by: optional(sender),
})

/**
 * The house was restored or recovered: from here on it is another than the one whose state it has. The leader proposes
 * it before everything else. Repeated, it has no effect.
 */
export const beginTimeline = variant('begin_timeline', 19, {
  /** Drawn at random when the folder was made. */
  timeline: id(),
  /** In the first group alone: the house begins it in every group, and that is one act. */
  isAct: added(mark),
})

/** Keeps what was done outside the log. */
export const noteAct = variant('note_act', 20, actFields)

/**
 * What the log has in the place of a command that not every replica can apply. The leader puts it there. Repeated, it has
 * the same effect.
 */
export const refuseCommand = variant('refuse_command', 21, {
  /** Absent: the command had no request id. */
  request: optional(refusedRequest),
})

export type ConfigureHouse = VariantOf<typeof configureHouse>
export type ShiftClock = VariantOf<typeof shiftClock>
export type RevokeTokens = VariantOf<typeof revokeTokens>
export type BeginTimeline = VariantOf<typeof beginTimeline>
export type NoteAct = VariantOf<typeof noteAct>
export type RefuseCommand = VariantOf<typeof refuseCommand>

declare module '../../domain.ts' {
  interface CommandTypes {
    readonly configure_house: ConfigureHouse
    readonly shift_clock: ShiftClock
    readonly revoke_tokens: RevokeTokens
    readonly begin_timeline: BeginTimeline
    readonly note_act: NoteAct
    readonly refuse_command: RefuseCommand
  }
}
