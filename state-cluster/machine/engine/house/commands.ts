/**
 * The deployment-wide settings, as commands carry them.
 *
 * A released code never changes its meaning, and a new field is appended with `added`.
 *
 * Source: docs/internals/spec.md ENTRY1, HOUSE1 to HOUSE9, COMPAT8.
 */

import {
  added,
  type Codec,
  corrupt,
  count,
  list,
  mapped,
  number,
  optional,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import { endpointLengthMax } from '../../../../protocol/limits.ts'
import type { IncrementsByCurrency, IncrementTable } from '../../../../protocol/money.ts'
import type { CommandOf } from '../../core/domain.ts'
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
  /** No lot closes for this long after a server with clients has failed. 0 keeps deadlines hard. Default: 30000. */
  recoveryMs: added(number),
  /** Contact details for every public page. */
  publicContact: added(text(500)),
})
export type HouseSettings = ValueOf<typeof houseSettings>

export type ConfigureHouse = CommandOf<'configure_house'>
export type ShiftClock = CommandOf<'shift_clock'>
