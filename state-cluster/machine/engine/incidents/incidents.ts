/**
 * The open incidents of a group: commands that the state machine could not apply. They are few, so they share one row.
 *
 *   set_aside ──► held ──► resumed ──► closed (forgotten)
 *                  └─────────────────────┘
 *
 * While an incident is held, commands of its type on its lot or sale are refused. Once it is resumed, only the same command
 * from the same sender is refused. A job is parked while its incident is held.
 *
 * The same failure on several lots of a sale has one record for each lot, and all of them have the incident's id.
 *
 * Source: docs/internals/spec.md INCIDENT3, INCIDENT4.
 */
import {
  added,
  count,
  flag,
  id,
  list,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import type { Job } from '../../core/domain.ts'
import type { Group } from '../../core/group.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { lane } from '../../core/plain.ts'

export const incidentsKind = 17
/** Beyond this many, the oldest incident is forgotten, preferably a resumed one. */
export const incidentsMax = 200
export const causeLengthMax = 200

/** Identifies a command well enough to recognise it, and others like it, without keeping its content. */
export const commandTraits = {
  /** The type of the command. */
  command: text(64),
  sender: optional(id<SubjectId>()),
  auctionId: optional(id<AuctionId>()),
  /** The sale, book or market of a command that names no existing auction. */
  scopeId: optional(id()),
  digestA: lane,
  digestB: lane,
}
const traits = record('traits', commandTraits)
export type CommandTraits = ValueOf<typeof traits>

const incident = record('incident', {
  id: id(),
  atMs: count,
  /** The broken rule, or the kind of error. It contains no amounts. */
  cause: text(causeLengthMax),
  ...commandTraits,
  isHeld: flag,
  /** When the lot's pause began. Ending that pause resumes the incident. */
  pausedAtMs: optional(count),
  /** The lot was opened without its absentee bids, which are placed when it resumes. */
  defersBids: flag,
  /** `command` names a parked job. */
  isJob: added(flag),
})
export type Incident = ValueOf<typeof incident>

/** Parks a job, under this incident id. */
export const park = record('park', {
  id: id(),
  cause: text(causeLengthMax),
  name: text(64),
  scopeId: optional(id()),
})
export type Park = ValueOf<typeof park>

/** key: incidents */
const row = record('incidents', { open: list(incident) })

export class Incidents extends Stored {
  /** Oldest first. */
  open: readonly Incident[] = []

  isParked(group: Pick<Group, 'has'>, { name, scopeId }: Job): boolean {
    const holds = (one: Incident): boolean => one.isHeld && one.command === name && one.scopeId === scopeId
    return this.open.some(holds) && group.has('agreed_incidents')
  }

  /** Whether the lot's absentee bids still wait because its opening failed. */
  defersBidsOf(auctionId: AuctionId, pausedAtMs: number): boolean {
    return this.open.some(
      (one) => one.defersBids && one.auctionId === auctionId && one.pausedAtMs === pausedAtMs,
    )
  }

  /** Whether an incident, and not staff, has paused the lot. */
  holdsLot(lot: { readonly id: AuctionId; readonly pausedAtMs: number | undefined }): boolean {
    return this.open.some(
      ({ auctionId, isHeld, pausedAtMs }) =>
        isHeld && auctionId === lot.id && (pausedAtMs === undefined || pausedAtMs === lot.pausedAtMs),
    )
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.incidents)
  }

  rowKind(): number {
    return incidentsKind
  }

  rowKey(): string {
    return 'incidents'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}
