/**
 * Encodes and decodes log entries. An entry is a batch of commands with the leader's timestamp.
 *
 * Entries are the only way to change the replicated state.
 *
 * Invariant: `decodeEntry(encodeEntry(entry))` equals `entry`, except that −0 becomes 0. Data that does not fit throws
 * `CodecError`; half a command is never returned.
 * Source: ARCHITECTURE.md "The life of a bid"; docs/internals/spec.md ENTRY1, ENTRY5, REQUEST9.
 */
import { corrupt, count, list, type Plain, record, type ValueOf } from '../../lib/wire/codec.ts'
import type { Command } from './core/domain.ts'
import { laneCodec } from './core/group.ts'
import { type Park, park } from './engine/incidents/incidents.ts'
import { commandCodec } from './tables.ts'

/** One Raft entry. `atMs` never decreases from entry to entry, except after a `shift_clock`. */
export interface MachineEntry {
  /** Format of the entry's commands; this version writes 1. */
  readonly version: number
  readonly atMs: number
  readonly commands: readonly Command[]
  /** Set if the entry may be cut short by the work limit. If absent, all its commands run. */
  readonly bounded?: Bounded
  /** Jobs that are parked before anything else runs. Only the remedy for a failed entry has any. */
  readonly parks?: readonly Park[]
}

/** The lane of an entry that may be cut short, and the number of cuts in that lane known to the leader. */
export const entryBounded = record('bounded', { lane: laneCodec, cuts: count })
export type Bounded = ValueOf<typeof entryBounded>

/** An entry as the log holds it; a command is `[code, field …]`. `entryAges`, `entryBounded` and parks follow where there are any. */
export type EntryTuple = readonly [version: number, atMs: number, commands: readonly Plain[], ...Plain[]]

const commands = list(commandCodec)
const parks = list(park)

/** How long ago the commands with the indexes `from` to `to - 1` were first sent, by their sender's monotonic clock. */
export const entryAges = list(record('age', { from: count, to: count, ageMs: count }))

export function encodeEntry(entry: MachineEntry): EntryTuple {
  const { version, atMs, bounded } = entry
  const encoded = entry.commands.map(encodeCommand)
  const tuple: EntryTuple =
    bounded === undefined
      ? [version, atMs, encoded]
      : [version, atMs, encoded, [], entryBounded.encode(bounded)]
  return entry.parks?.reduce(addPark, tuple) ?? tuple
}

export function addPark(entry: EntryTuple, one: Park): EntryTuple {
  const [version, atMs, encoded, ages = [], bounded = null, earlier = []] = entry
  return [version, atMs, encoded, ages, bounded, parks.encode([...parks.decode(earlier), one])]
}

/** Throws `CodecError`. The version is not checked here: `apply` does that. */
export function decodeEntry(value: unknown): MachineEntry {
  if (!Array.isArray(value) || value.length < 3 || value.length > 6)
    return corrupt('entry: not a tuple of 3 to 6')
  const version = count.decode(value[0])
  const atMs = count.decode(value[1])
  const fresh = commands.decode(value[2])
  const all = value.length === 3 ? fresh : aged(fresh, entryAges.decode(value[3]))
  if (value.length < 5) return { version, atMs, commands: all }
  if (value.length < 6) return { version, atMs, commands: all, bounded: entryBounded.decode(value[4]) }
  const bounded = value[4] === null ? {} : { bounded: entryBounded.decode(value[4]) }
  return { version, atMs, commands: all, ...bounded, parks: parks.decode(value[5]) }
}

/** Adds the time spent between server and leader to the age that each request's sender reported. */
function aged(all: readonly Command[], ages: ValueOf<typeof entryAges>): readonly Command[] {
  if (ages.length === 0) return all
  const result = [...all]
  for (const { from, to, ageMs } of ages) {
    if (to > result.length) corrupt('entry: an age of commands that are not there')
    for (let at = from; at < to; at++) {
      const command = result[at] as Command
      if (!('requestId' in command)) continue
      result[at] = { ...command, ageMs: Math.min(Number.MAX_SAFE_INTEGER, (command.ageMs ?? 0) + ageMs) }
    }
  }
  return result
}

export function encodeCommand(command: Command): readonly Plain[] {
  return commandCodec.encode(command) as readonly Plain[]
}

/** Throws `CodecError`. */
export function decodeCommand(value: unknown): Command {
  return commandCodec.decode(value)
}
