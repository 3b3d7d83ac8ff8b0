/**
 * Tells whether a command may be repeated, and what the log has of it.
 *
 * `apply` ends a replica at a command that it does not know, because going on would let it differ from the others. In
 * the log such a command would end the replica again at every start. So a command, or a field of one, that a feature
 * brought is applied only while that feature is on: then no replica is of an older build. Until then the log has its
 * refusal, so that all leaders answer it alike. Leaves rejections by the state to `apply`, and the bytes to the replica.
 *
 * Invariant: a command that may not be repeated has no request id, and is not one that changes nothing the second time.
 * Source: docs/reference/spec.md HOUSE2, LINK6, STORE18, COMPAT7, COMPAT8.
 */
import { isIdText } from '../../lib/wire/codec.ts'
import type { Command, RequestedCommand } from './domain.ts'
import type { Group, Lane } from './group.ts'
import { digestOf } from './request-memory.ts'
import type { RefusedRequest } from './requested.ts'
import { definitionOf } from './tables.ts'

/** Whether it counts once however often it is proposed. Those that do not travel alone. */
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

/** What the log has in the place of a command that not every replica can apply. */
export function refusalOf(command: Command): Command {
  const definition = definitionOf(command.type)
  if (definition?.request === undefined) return refusal(undefined)
  const { subject, requestId } = command as RequestedCommand
  const { a: digestA, b: digestB } = digestOf(definition, definition.request, command)
  return refusal({ subject, requestId, digestA, digestB })
}

/** The same for a command that only a newer version knows. Two ids at its beginning are taken for those of a request. */
export function refusalOfNewer(tuple: unknown): Command {
  const [, subject, requestId] = tuple as readonly unknown[]
  const isRequest = isIdText(subject) && isIdText(requestId)
  return refusal(isRequest ? ({ subject, requestId, digestA: 0, digestB: 0 } as RefusedRequest) : undefined)
}

function refusal(request: RefusedRequest | undefined): Command {
  return { type: 'refuse_command', ...(request !== undefined && { request }) }
}
