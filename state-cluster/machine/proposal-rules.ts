/**
 * Decides whether a command is safe to retry, and whether it may enter the log.
 *
 * `apply` stops a replica on an unknown command, because continuing would make it diverge from the others,
 * and the logged command would stop it again at every restart. So a command or field that a feature
 * introduced is applied only once that feature is on, when no older replica remains. Until then the leader
 * logs a refusal in its place, so that every later leader gives the same response.
 *
 * Source: docs/internals/spec.md HOUSE2, LINK6, STORE18, COMPAT7, COMPAT8.
 */
import { isIdText } from '../../lib/wire/codec.ts'
import type { Command, RequestedCommand } from './core/domain.ts'
import type { Group, Lane } from './core/group.ts'
import type { RefusedRequest } from './core/requested.ts'
import { digestOf } from './request-memory.ts'
import { definitionOf } from './tables.ts'

/** Whether proposing the command twice is harmless. Any other command is sent in a batch of its own. */
export function mayRepeat(command: Command): boolean {
  const definition = definitionOf(command.type)
  return definition?.request !== undefined || definition?.mayRepeat === true
}

export function laneOf(command: Command): Lane {
  return definitionOf(command.type)?.lane ?? 0
}

/** Whether every replica can apply it. */
export function isApplicable(command: Command, group: Pick<Group, 'has'>): boolean {
  const definition = definitionOf(command.type)
  const feature = definition?.feature?.(command)
  return definition?.isComputable?.(command) !== false && (feature === undefined || group.has(feature))
}

/** The `refuse_command` that is logged in place of a command that not every replica can apply. */
export function refusalOf(command: Command): Command {
  const definition = definitionOf(command.type)
  if (definition?.request === undefined) return refusal(undefined)
  const { subject, requestId } = command as RequestedCommand
  const { a: digestA, b: digestB } = digestOf(definition, definition.request, command)
  return refusal({ subject, requestId, digestA, digestB })
}

/** Like `refusalOf`, for a newer release's command. Two leading ids are taken as subject and request id. */
export function refusalOfNewer(tuple: unknown): Command {
  const [, subject, requestId] = tuple as readonly unknown[]
  const isRequest = isIdText(subject) && isIdText(requestId)
  return refusal(isRequest ? ({ subject, requestId, digestA: 0, digestB: 0 } as RefusedRequest) : undefined)
}

function refusal(request: RefusedRequest | undefined): Command {
  return { type: 'refuse_command', ...(request !== undefined && { request }) }
}
