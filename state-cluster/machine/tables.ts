/**
 * Merges the tables of all domains, with lookup by type and by code.
 *
 * Log entries, rows, the history and links between processes all use these codes for commands, replies,
 * events, rejections and kinds of outbox entries.
 *
 * Invariant: a code means one thing in its table, and is in the range of its domain.
 * Source: docs/reference/spec.md ENTRY1; domain.ts.
 */
import {
  added,
  type Codec,
  count,
  mark,
  optional,
  record,
  text,
  type UnionCodec,
  union,
  type Variant,
  word,
} from '../../lib/wire/codec.ts'
import {
  type Accepted,
  accepted,
  type BookEvent,
  type Command,
  type CommandDefinition,
  codesPerDomain,
  type Domain,
  type OutboxKind,
  type OutboxKindRules,
  type PrivateEvent,
  type PublicEvent,
  type Rejected,
  type Rejection,
  type RejectionCode,
  type Reply,
  type StreamEvent,
  type StreamKinds,
  type StreamRules,
} from './core/domain.ts'
import type { Group } from './core/group.ts'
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

function inRange({ firstCode, name }: Domain, codes: readonly number[]): void {
  const wrong = codes.find((code) => code < firstCode || code >= firstCode + codesPerDomain)
  if (wrong !== undefined) throw new Error(`code ${wrong} is not in the range of ${name}`)
}

function joined<V extends Variant>(pick: (domain: Domain) => readonly V[]): readonly V[] {
  return domains.flatMap((domain) => {
    const variants = pick(domain)
    inRange(
      domain,
      variants.map(({ code }) => code),
    )
    return variants
  })
}

function joinedByName<T extends { readonly code: number }>(
  pick: (domain: Domain) => Readonly<Record<string, T>>,
): ReadonlyMap<string, T> {
  const all = new Map<string, T>()
  for (const domain of domains) {
    const table = pick(domain)
    inRange(
      domain,
      Object.values(table).map(({ code }) => code),
    )
    for (const [name, one] of Object.entries(table)) all.set(name, one)
  }
  return all
}

const codesOf = <Name extends string>(table: ReadonlyMap<string, { readonly code: number }>): Codec<Name> =>
  word<Name>(Object.fromEntries([...table].map(([name, { code }]) => [name, code])) as Record<Name, number>)

const commands = joined<CommandDefinition>((domain) => domain.commands)
const definitions = new Map<string, CommandDefinition>(commands.map((one) => [one.type, one]))
const rejectionRules = new Map([
  ...Object.entries(rejections),
  ...joinedByName((domain) => domain.rejections ?? {}),
])
export const outboxKinds = joinedByName<OutboxKindRules>((domain) => domain.outboxKinds ?? {})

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
  ...joined<Variant<Accepted>>((domain) => domain.replies),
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

const streams = joinedByName<StreamRules>((domain) => domain.streams ?? {})

// Storage keys have one byte for the kind of a row or stream.
for (const kinds of [
  domains.flatMap(({ rowKinds }) => rowKinds),
  [...streams.values()].map(({ code }) => code),
]) {
  const wrong = kinds.find((kind, at) => kind > 255 || kinds.indexOf(kind) < at)
  if (wrong !== undefined) throw new Error(`kind ${wrong} of a row or stream is taken, or above 255`)
}

const events = new Map<string, readonly Variant<StreamEvent>[]>()
for (const name of streams.keys())
  events.set(
    name,
    joined((domain) => eventsIn(domain, name)),
  )

function eventsIn({ events = {} }: Domain, stream: string): readonly Variant<StreamEvent>[] {
  return (events as Readonly<Record<string, readonly Variant<StreamEvent>[]>>)[stream] ?? []
}

export const eventCodec: UnionCodec<StreamEvent> = union<StreamEvent>('event', [...events.values()].flat())

const rulesByType = new Map<string, StreamRules>()
const kindByType = new Map<string, string>()
const rulesByEventCode: (StreamRules | undefined)[] = []
for (const [name, variants] of events)
  for (const { code, type } of variants) {
    const rules = streams.get(name) as StreamRules
    rulesByType.set(type, rules)
    kindByType.set(type, name)
    rulesByEventCode[code] = rules
  }

/** The kind of stream that an event belongs to. */
export function streamKindOf(event: StreamEvent): keyof StreamKinds {
  return kindByType.get(event.type) as keyof StreamKinds
}

/** The rules of the event's kind of stream. */
export function streamRulesOf(event: StreamEvent): StreamRules {
  return rulesByType.get(event.type) as StreamRules
}

/** The kind of stream that the tuple of an event belongs to; `undefined`: it is none of this build. */
export function streamRulesOfTuple(tuple: unknown): StreamRules | undefined {
  const code: unknown = Array.isArray(tuple) ? tuple[0] : undefined
  return typeof code === 'number' ? rulesByEventCode[code] : undefined
}

/** The codes of the kinds of streams. */
export const streamCodes = Object.fromEntries(
  [...streams].map(([name, { code }]) => [name, code]),
) as Readonly<Record<keyof StreamKinds, number>>

const rulesByStreamCode = new Map([...streams.values()].map((rules) => [rules.code, rules]))

/** The rules of a kind of stream, by its code. */
export function rulesOfStream(code: number): StreamRules | undefined {
  return rulesByStreamCode.get(code)
}

/** Whether it is an event of an auction that all may see. Nothing else decides this. */
export function isPublic(event: StreamEvent): event is PublicEvent {
  return streamRulesOf(event).audience === 'all' && 'auctionId' in event
}

/** Whether it is an event of an auction for one subject. */
export function isPrivate(event: StreamEvent): event is PrivateEvent {
  return streamRulesOf(event).audience === 'subject' && 'auctionId' in event
}

/** Whether it is an event of a book of purchases and invoices. */
export function isBillingEvent(event: StreamEvent): event is BookEvent {
  return streamKindOf(event) === 'billing'
}

/** Rejections by code, for the pages that list them. */
export const rejectionCodes = [...rejectionRules.keys()] as readonly RejectionCode[]
