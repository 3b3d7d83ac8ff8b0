/**
 * The deployment-wide commands, with their fields and stable codes.
 *
 * A released code never changes its meaning, and a new field is appended with `added`.
 *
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
import { endpointLengthMax } from '../../../../protocol/limits.ts'
import type { IncrementsByCurrency, IncrementTable } from '../../../../protocol/money.ts'
import { refusedRequest } from '../../core/requested.ts'
import { actFields, sender } from './acts.ts'
import { increments } from './increments.ts'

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

/** Deployment-wide settings. They are in the log because `apply` depends on them. */
export const houseSettings = record('settings', {
  /** After an outage, an affected auction has at least this much time left. Default: 5000. */
  outageExtensionMinMs: number,
  /** A longer gap between an owner's heartbeats counts as an outage. Default: 2000. */
  outageThresholdMs: number,
  /** Default increment tables by currency, for new auctions that specify none. */
  increments: optional(incrementsByCurrency),
  /** Auctions are archived this long after they end. Default: 30 days. */
  archiveAfterMs: added(number),
  /** An auction's history is removed this long after it ends. Default: never. */
  historyForMs: added(number),
  organisationName: added(text(120)),
  /** An IANA name. The server validates it, because replicas may have different time zone databases. Absent: UTC. */
  timeZone: added(text(64)),
  /** Contact details that a bidder must give to register. Absent: none. */
  requiredContact: added(list(word({ email: 1, phone: 2, postalAddress: 3 }), 3)),
  /** The organisation's details on invoices and statements. */
  address: added(text(1_000)),
  taxId: added(text(64)),
  contactEmail: added(text(320)),
  paymentInstructions: added(text(1_000)),
  /** The address of a picture. */
  logo: added(text(endpointLengthMax)),
  /** As `#rrggbb`. */
  colour: added(text(7)),
  /** The server applies it to new sales that name none. */
  currency: added(text(3)),
  organisationKind: added(word({ charity: 1, saleroom: 2 })),
  paperSize: added(word({ a4: 1, letter: 2 })),
  receiptWording: added(text(1_000)),
  /** The days from an invoice's issue to its due date. */
  paymentDays: added(count),
})
export type HouseSettings = ValueOf<typeof houseSettings>

export const configureHouse = variant('configure_house', 16, {
  settings: houseSettings,
  /** Numbers of features to switch on; those already on stay on. */
  features: list(count),
  /** A precondition: the command is rejected unless the current `settingsVersion` is this one. */
  expected: optional(text(64)),
  by: optional(sender),
})

/**
 * Sets cluster time, so that an operator can correct timestamps that are far from the true time. This is the
 * only command that can move timestamps backwards.
 */
export const shiftClock = variant('shift_clock', 17, {
  /** The new cluster time (epoch ms). It is absolute, so that repeating the command does not shift twice. */
  toMs: number,
  by: optional(sender),
})

/** Safe to repeat, except that a repeat may also revoke tokens issued in between. */
export const revokeTokens = variant('revoke_tokens', 18, {
  /** If absent, the tokens of all subjects are revoked. */
  subject: optional(id<SubjectId>()),
  /** Revokes tokens issued up to this time (epoch ms). Default and maximum: the entry's timestamp. */
  untilMs: optional(count),
  by: optional(sender),
})

/**
 * Starts a new timeline after a restore or recovery. The leader proposes this command before any other.
 * Repeating it has no effect.
 */
export const beginTimeline = variant('begin_timeline', 19, {
  /** A random id, picked when the data folder was created. */
  timeline: id(),
  /** Set only for the first group, so that exactly one audit event is published. */
  isAct: added(mark),
})

/** Records an audit event for something that was done outside the log. */
export const noteAct = variant('note_act', 20, actFields)

/** The leader logs this in place of a command that not every replica can apply. It is safe to repeat. */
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

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly configure_house: ConfigureHouse
    readonly shift_clock: ShiftClock
    readonly revoke_tokens: RevokeTokens
    readonly begin_timeline: BeginTimeline
    readonly note_act: NoteAct
    readonly refuse_command: RefuseCommand
  }
}
