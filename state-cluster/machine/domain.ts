/**
 * The interface of a domain: what one folder in domains/ adds to the machine.
 *
 * The trunk (entries, requests, changes, hash, outbox, restore) joins the domains of domains/registry.ts and names none
 * of them. A domain declares its types by `declare module`, as members of the interfaces below.
 *
 * Invariant: a domain's codes are within its own range, and a released code keeps its meaning for ever.
 * Source: docs/internals/design.md "Domains"; docs/reference/spec.md ENTRY1.
 */

import { type Plain, type RecordOf, record, type Shape, type Variant } from '../../lib/wire/codec.ts'
import type { AuctionId, ServerId, SubjectId } from '../../protocol/ids.ts'
import type { Changes, Row, Stored } from './changes.ts'
import type { FeatureName } from './features.ts'
import type { Group, Lane } from './group.ts'
import type { Limits } from './limits.ts'
import type { Lanes } from './plain.ts'
import type { RefusedRequest } from './requested.ts'

// ── Types that domains add to ────────────────────────────────────────────────────────────────────────────

/** Commands by type. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface CommandTypes {}
/** Accepted replies by type. */
export interface ReplyTypes {
  /** The command was carried out, and there is nothing more to say. */
  readonly done: { readonly ok: true; readonly type: 'done' }
}
/** Kinds of streams. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface StreamKinds {}
/** Events of auctions that all may see, by type. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface PublicEventTypes {}
/** Events of auctions for one subject, by type. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface PrivateEventTypes {}
/** Events for operators, by type. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface OperatorEventTypes {}
/** Events that anybody may read in their stream, and that belong to no single auction, by type. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface OpenEventTypes {}
/** Events of books and of those who trade in them, by type. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface ExchangeEventTypes {}
/** Rejections by code. */
export interface RejectionTypes {
  readonly duplicate_request_differs: true
  readonly limit_exceeded: true
  readonly outcome_unknown: true
  readonly stale_epoch: true
  readonly state_changed: true
  readonly terms_invalid: true
}
/** Kinds of outbox entries. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface OutboxKinds {}
/** What the state has of each domain. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface StateParts {}

export type Command = CommandTypes[keyof CommandTypes]
export type PublicEvent = PublicEventTypes[keyof PublicEventTypes]
export type PrivateEvent = PrivateEventTypes[keyof PrivateEventTypes]
/** Any event: each belongs to one stream. */
export type StreamEvent =
  | PublicEvent
  | PrivateEvent
  | OperatorEventTypes[keyof OperatorEventTypes]
  | OpenEventTypes[keyof OpenEventTypes]
  | ExchangeEventTypes[keyof ExchangeEventTypes]
export type RejectionCode = keyof RejectionTypes
export type OutboxKind = keyof OutboxKinds

/** A lawful refusal, with the facts that the sender needs where they apply. */
export interface Rejected {
  readonly ok: false
  readonly code: RejectionCode
  readonly askingBid?: number
  readonly closesAt?: number
  readonly seq?: number
  /** Of `outcome_unknown`: there was no time to look, and a repeat may be decided (ARCHIVE9). */
  readonly isBusy?: true
}

export type Accepted = ReplyTypes[keyof ReplyTypes]
export type Reply = Accepted | Rejected

/** An accepted reply of a type, with the fields of `shape`. */
export function accepted<Type extends string, S extends Shape>(
  type: Type,
  code: number,
  shape: S,
): Variant<{ readonly ok: true; readonly type: Type } & RecordOf<S>> {
  const fields = record(type, shape)
  return {
    type,
    code,
    fields: {
      ...(fields as Variant<{ readonly ok: true; readonly type: Type } & RecordOf<S>>['fields']),
      take: (tuple, from) => fields.take(tuple, from, { ok: true, type }) as never,
    },
  }
}

// ── What commands work on ────────────────────────────────────────────────────────────────────────────────

/** One thing to publish, as it waits for its owner. */
export interface OutboxFacts {
  readonly owner: ServerId
  readonly kind: OutboxKind
  readonly atMs: number
  readonly auctionId: AuctionId | undefined
  readonly seq: number | undefined
  readonly recipient: SubjectId | undefined
  readonly price: number | undefined
  /** The trace context of the request that caused it, where that is followed. */
  readonly trace?: string | undefined
}

/** What domains need of the outbox (outbox.ts). */
export interface OutboxPort {
  lengthOf(owner: ServerId): number
  /** The stamp of the entry that waits for longest; `Infinity` where none does. */
  oldestMs(): number
  /** Whether only the latest of a recipient and auction is wanted. */
  isReplaceable(kind: OutboxKind): boolean
  acknowledge(owner: ServerId, positions: readonly number[]): void
  move(from: ServerId, limit: number, to: (entry: OutboxFacts) => ServerId | undefined): number
}

/** Events that earlier entries published (past.ts). */
export interface PastPort {
  /** All of one stream, in order. */
  eventsOf(kind: keyof StreamKinds, key: string): readonly StreamEvent[]
  /** The first stream of a kind whose key is not before `from`. For reads alone: replicas may differ in empty ones. */
  keyFrom(kind: keyof StreamKinds, from: string): string | undefined
}

/** The state as domains see it; state.ts has the rest of the trunk. */
export interface DomainState extends StateParts {
  readonly limits: Limits
  readonly past: PastPort
  readonly changes: Changes
  readonly group: Group
  readonly outbox: OutboxPort
}

/** What one entry works on and produces. */
export interface ApplyContext {
  readonly state: DomainState
  /** The entry's stamp, or what a `shift_clock` made of it. */
  readonly atMs: number
  /** Events of this entry, in order of happening. */
  readonly events: readonly StreamEvent[]
  publish(event: StreamEvent): void
  /** Notes that so many items were looked at. It counts against the bound of the entry, as events do. */
  searched(items: number): void
  /** An outbox entry, for its owner to publish. */
  queue(facts: OutboxFacts): void
  /** What the next command puts into the outbox has this trace context. */
  followNext(trace: string): void
  /** Notes how many outbox entries got another owner. */
  moved(outboxEntries: number): void
  /** Notes that the server owns more than before. */
  gain(serverId: ServerId): void
  /** House time is another from here on; every domain moves what it counts by it. */
  shiftTo(toMs: number): void
  /** The highest epoch or token of all domains. */
  highestEpoch(): number
  /** Every domain begins anew at `firstEpoch`. */
  beginTimeline(firstEpoch: number): void
  /** Refuses a request that is not known, now and whenever a copy of it comes; a known one gets its reply. */
  refuseRequest(request: RefusedRequest): Reply
}

// ── What a domain is made of ─────────────────────────────────────────────────────────────────────────────

/** How many codes of each table a domain has, from its first one. */
export const codesPerDomain = 16

export interface Domain {
  readonly name: string
  readonly firstCode: number
  readonly commands: readonly CommandDefinition[]
  readonly replies: readonly Variant<Accepted>[]
  readonly streams?: Readonly<Partial<Record<keyof StreamKinds, StreamRules>>>
  /** By the kind of stream that they belong to, which another domain may have. */
  readonly events?: Readonly<Partial<Record<keyof StreamKinds, readonly Variant<StreamEvent>[]>>>
  readonly rejections?: Readonly<Record<string, Rejection>>
  readonly outboxKinds?: Readonly<Record<string, OutboxKindRules>>
  /** Its part of a new state, which has the parts of the domains before it already. */
  parts(state: DomainState): Partial<StateParts>
  /** Its rows, in a fixed order. */
  rows(state: DomainState): Iterable<Stored>
  /** Takes the saved rows of its kinds; `kinds` are their codes. */
  readonly rowKinds: readonly number[]
  loader(state: DomainState): RowLoader
  /** Before the commands of each entry. `silentMs`: since the stamp of the one before. */
  beginEntry?(context: ApplyContext, silentMs: number): void
  /** At the end of each entry. */
  endEntry?(context: ApplyContext): void
  /** House time was `fromMs`, and is `context.atMs` from now on. */
  shiftClock?(context: ApplyContext, fromMs: number): void
  /** The highest epoch or token that it has given out. */
  highestEpoch?(state: DomainState): number
  /** The house is another one from now on: no epoch or token that it had counts any more, all begin at `firstEpoch`. */
  beginTimeline?(context: ApplyContext, firstEpoch: number): void
  /** What is wrong in its part of the state, in words; for the simulator and tests. O(state). */
  violations?(state: DomainState): string[]
}

export interface CommandDefinition<C extends Command = Command> extends Variant<C> {
  /** Carries out one command. Its file's header lists replies and events. */
  run(context: ApplyContext, command: C): Reply
  /** Whether `apply` can compute it in this build; a leader refuses any other. Absent: always. */
  isComputable?(command: C): boolean
  /** The feature that brought this command, or a field that it has: until it is on, older replicas may have to apply it. */
  feature?(command: C): FeatureName | undefined
  /** For commands with a request id, which count once however often they are proposed. */
  readonly request?: RequestRules<C>
  /** Of a command without a request id: proposed again, it does no harm. Absent: it is proposed once, alone in its batch. */
  readonly mayRepeat?: true
  /** Absent: 0. */
  readonly lane?: Lane
}

/** A command that has a request id. */
export type RequestedCommand = Extract<Command, { readonly requestId: unknown }>

/**
 * What the rows know of the last accepted request: it is answered from there for ever, whatever the memory of requests
 * has forgotten.
 */
export interface RequestRules<C> {
  /** What makes a repeat the same request, as plain data: neither its sender nor the server that it came by. */
  content(command: C): Plain
  /** Only its own subject writes the row that remembers the request. */
  readonly isOwnRow: boolean
  /** The reply of the last accepted request in its row, if this is it. */
  lastReply(context: ApplyContext, command: C, key: Lanes): Reply | undefined
  /** Writes an accepted request into its row. */
  noteLast(state: DomainState, command: C, key: Lanes, reply: Accepted): void
  /** Whether the rows show that this request was never accepted. */
  wasNeverAccepted(state: DomainState, command: C): boolean
  /** Whether what it would make is there: then it makes nothing, and says so, however often it comes. */
  isMade?(state: DomainState, command: C): boolean
}

/** A kind of stream: an ordered list of events for each key. */
export interface StreamRules {
  readonly code: number
  /** The field of its events that has the key. Absent: there is one stream, and its key is empty. */
  readonly key?: 'auctionId' | 'bidderId' | 'bookId' | 'page' | 'saleId' | 'trailId' | 'transferId'
  /**
   * Who may read it: anybody (`all`: its events have a `seq` and go to all who watch the auction; `readers`: they are read in
   * the stream alone), the subject that is its key, or operators alone. `house`: the machine itself, from the history
   * (past.ts). Such events come at the end of an entry, and no server gets them.
   */
  readonly audience: 'all' | 'readers' | 'subject' | 'operators' | 'house'
  /** Events after which hardly any others come. */
  readonly lastEvents?: readonly StreamEvent['type'][]
}

export interface Rejection {
  readonly code: number
  /**
   * Whether a late copy of the same request could be accepted: then the refusal is remembered (REQUEST7). A feature: it is
   * remembered once that is on.
   */
  readonly mayTurn: boolean | FeatureName
}

export interface OutboxKindRules {
  readonly code: number
  /** Only the latest of a recipient and subject is wanted; they repeat with each bid. */
  readonly isReplaceable: boolean
  /** It is counted, and not queued, while the outbox is full. */
  readonly isDroppable: boolean
}

export interface RowLoader {
  /**
   * Takes one row. `false`: it needs another one that was not read yet, and comes again with `isLast` after all rows, in
   * order of kinds. Throws `CodecError`.
   */
  load(row: Row, isLast: boolean): boolean
  /** Puts together what the rows gave, in steps of about one row each. */
  finish(): Iterable<void>
}
