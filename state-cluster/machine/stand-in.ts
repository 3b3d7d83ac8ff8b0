/**
 * Builds the `set_aside` command that stands in for a command that threw, and the record that parks a job.
 *
 * Source: docs/internals/spec.md INCIDENT2, INCIDENT5.
 */
import type { AuctionId } from '../../protocol/ids.ts'
import { encodeCommand } from './commands.ts'
import { InvariantError } from './core/assert.ts'
import type { Command, CommandDefinition, CommandOf, Job } from './core/domain.ts'
import { hashPlain, type Lanes } from './core/plain.ts'
import { causeLengthMax, type Park } from './engine/incidents/incidents.ts'
import { describeCommand } from './engine/incidents/suspensions.ts'
import { digestOf } from './request-memory.ts'
import { definitionOf } from './tables.ts'

type SetAside = CommandOf<'set_aside'>

/** A group cannot work without these commands, so refusing one would hide an outage instead of ending it. */
const essential: ReadonlySet<Command['type']> = new Set([
  'begin_timeline',
  'open_ledger',
  'enlist_server',
  'release_server',
  'acknowledge_positions',
  'acquire_monitor_lease',
  'reassign',
])

/** Hashes a command's content, without the request id and age that differ between two attempts. */
export function digestCommand(command: Command): Lanes {
  const definition = definitionOf(command.type) as CommandDefinition
  return definition.request === undefined
    ? hashPlain(definition.code, encodeCommand(command))
    : digestOf(definition, definition.request, command)
}

export interface FailedCommand {
  readonly incident: string
  readonly command: Command
  readonly error: unknown
  /** The auction that a heartbeat was working on. */
  readonly conducting: AuctionId | undefined
}

/** Returns `undefined` if the command cannot be set aside. For a `set_aside` that failed, returns one that does less. */
export function buildStandIn({ command, conducting, error, incident }: FailedCommand): SetAside | undefined {
  if (command.type === 'set_aside')
    return command.pauses && command.command !== 'conduct' ? { ...command, pauses: false } : undefined
  if (essential.has(command.type) || (command.type === 'conduct' && conducting === undefined))
    return undefined
  return {
    type: 'set_aside',
    id: incident,
    cause: describeCause(error).slice(0, causeLengthMax),
    ...describeCommand(command, digestCommand(command)),
    ...(command.type === 'conduct' && conducting !== undefined && { auctionId: conducting }),
    ...('requestId' in command && { request: command.requestId }),
    pauses: true,
    original: encodeCommand(command),
  }
}

export function buildPark(incident: string, job: Job, error: unknown): Park {
  return { id: incident, cause: describeCause(error).slice(0, causeLengthMax), ...job }
}

/** Leaves out the error's message, which may contain hidden amounts and differs between versions of Node. */
function describeCause(error: unknown): string {
  if (error instanceof InvariantError) return `broken invariant: ${error.rule}`
  return error instanceof Error ? error.name : 'unknown error'
}
