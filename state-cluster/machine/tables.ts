/**
 * Merges the tables of all domains, with lookup by type and by code.
 *
 * Log entries, rows, the history and links between processes all use these codes for commands, replies,
 * events, rejections and kinds of outbox entries.
 *
 * Invariant: a code means one thing in its table, and is in the range of its domain.
 * Source: docs/internals/spec.md ENTRY1; domain.ts.
 */
import {
  added,
  type Codec,
  count,
  mark,
  optional,
  record,
  text,
  union,
  type Variant,
  word,
} from '../../lib/wire/codec.ts'
import { joinByName, joinVariants, requireByteKinds } from './core/codes.ts'
import {
  type Accepted,
  accepted,
  type Command,
  type CommandDefinition,
  type OutboxKind,
  type OutboxKindRules,
  type Rejected,
  type Rejection,
  type RejectionCode,
  type Reply,
} from './core/domain.ts'
import type { Group } from './core/group.ts'
import { registerStreams } from './core/streams.ts'
import { domains } from './registry.ts'

/** The core's own rejections. */
const rejections: Readonly<Record<string, Rejection>> = {
  // Remembering these would not help a retry.
  duplicate_request_differs: { code: 0, mayTurn: false },
  stale_epoch: { code: 1, mayTurn: false },
  /** The first attempt of this retry may have been accepted, so it was not run again. */
  outcome_unknown: { code: 2, mayTurn: false },
  // This rejection depends only on the request.
  terms_invalid: { code: 3, mayTurn: false },
  // A retry may succeed once other clients have changed the state.
  limit_exceeded: { code: 4, mayTurn: true },
  state_changed: { code: 5, mayTurn: true },
}

const codesOf = <Name extends string>(table: ReadonlyMap<string, { readonly code: number }>): Codec<Name> =>
  word<Name>(Object.fromEntries([...table].map(([name, { code }]) => [name, code])) as Record<Name, number>)

const commands = joinVariants<CommandDefinition>(domains, (domain) => domain.commands)
const definitions = new Map<string, CommandDefinition>(commands.map((one) => [one.type, one]))
const rejectionRules = new Map([
  ...Object.entries(rejections),
  ...joinByName(domains, (domain) => domain.rejections),
])
export const outboxKinds = joinByName<OutboxKindRules>(domains, (domain) => domain.outboxKinds)

/** The stable codes of commands. */
export const commandCodes = Object.fromEntries(commands.map(({ code, type }) => [type, code])) as Readonly<
  Record<Command['type'], number>
>

/** `undefined`: this build has no such command. */
export function definitionOf(type: string): CommandDefinition | undefined {
  return definitions.get(type)
}

/** Whether a late copy of a request that was rejected with this code could be accepted. */
export function mayTurn(code: RejectionCode, group: Pick<Group, 'has'>): boolean {
  const rule = rejectionRules.get(code)?.mayTurn ?? false
  return typeof rule === 'boolean' ? rule : group.has(rule)
}

export const commandCodec: Codec<Command> = union('command', commands)

/** The reply code that marks a rejection. */
const refusedCode = 1
const rejected = record('rejection', {
  code: codesOf<RejectionCode>(rejectionRules),
  askingBid: optional(count),
  closesAt: optional(count),
  seq: optional(count),
  isBusy: added(mark),
  field: added(text(64)),
  incident: added(text(64)),
})
const acceptedCodec = union('reply', [
  accepted('done', 0, {}),
  ...joinVariants<Variant<Accepted>>(domains, (domain) => domain.replies),
])

/** A rejection is `[1, code, askingBid, closesAt, seq, isBusy, field, incident]`, and an accepted reply is `[code, …]`. */
export const replyCodec: Codec<Reply> = {
  encode(reply) {
    return reply.ok ? acceptedCodec.encode(reply) : rejected.encode(reply, refusedCode)
  },
  decode(value) {
    if (!Array.isArray(value) || value[0] !== refusedCode) return acceptedCodec.decode(value)
    return rejected.take(value, 1, { ok: false }) as Rejected
  },
}

export const outboxKindCodec: Codec<OutboxKind> = codesOf(outboxKinds)

requireByteKinds(domains.flatMap(({ rowKinds = [] }) => rowKinds))
registerStreams(domains)

/** Rejections by code, for the pages that list them. */
export const rejectionCodes = [...rejectionRules.keys()] as readonly RejectionCode[]
