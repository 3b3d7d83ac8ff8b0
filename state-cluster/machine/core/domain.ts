/**
 * The interface of a domain: what one folder in engine/ or office/ adds to the machine.
 *
 * The core (entries, requests, changes, hash, outbox, restore) combines the domains listed in
 * ../registry.ts. A domain adds its types to the interfaces below with `declare module`.
 *
 * Invariant: a domain's codes are within its own range, and a released code keeps its meaning for ever.
 * Source: docs/internals/design.md "Domains"; docs/internals/spec.md ENTRY1.
 */

import { type Plain, type RecordOf, record, type Shape, type Variant } from '../../../lib/wire/codec.ts'
import type { AuctionId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import type { Changes, Row, Stored } from './changes.ts'
import type { FeatureName, NewFeatureName } from './features.ts'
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
  /** The command succeeded and has no result. */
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
/** Events of the books in which purchases, invoices and payments are recorded, by type. */
// biome-ignore lint/suspicious/noEmptyInterface: domains add the members
export interface BookEventTypes {}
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
export type CommandOf<Type extends keyof CommandTypes> = CommandTypes[Type]
export type PublicEvent = PublicEventTypes[keyof PublicEventTypes]
export type PrivateEvent = PrivateEventTypes[keyof PrivateEventTypes]
export type BookEvent = BookEventTypes[keyof BookEventTypes]
/** Any event: each belongs to one stream. */
export type StreamEvent =
  | PublicEvent
  | PrivateEvent
  | OperatorEventTypes[keyof OperatorEventTypes]
  | OpenEventTypes[keyof OpenEventTypes]
  | ExchangeEventTypes[keyof ExchangeEventTypes]
  | BookEvent
export type RejectionCode = keyof RejectionTypes
export type OutboxKind = keyof OutboxKinds

/** A rejection of a command, with any details that help the sender to react. */
export interface Rejected {
  readonly ok: false
  readonly code: RejectionCode
  readonly askingBid?: number
  readonly closesAt?: number
  readonly seq?: number
  /** With `outcome_unknown`: the archive was too busy to check, so a retry may get a result (ARCHIVE9). */
  readonly isBusy?: true
  /** The field that made an edit fail, by its name in the protocol. */
  readonly field?: string
  /** With `set_aside`: the incident that holds the command back. */
  readonly incident?: string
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

/** A notification that waits in the outbox for its owning server to publish it. */
export interface OutboxFacts {
  readonly owner: ServerId
  readonly kind: OutboxKind
  readonly atMs: number
  readonly auctionId: AuctionId | undefined
  readonly seq: number | undefined
  readonly recipient: SubjectId | undefined
  readonly price: number | undefined
  /** The trace context of the request that caused the notification, if that request is traced. */
  readonly trace?: string | undefined
  /** An operator asked for this message. Needs the feature `recorded_messages`. */
  readonly isByOperator?: true | undefined
}

/** What domains need of the outbox (outbox.ts). */
export interface OutboxPort {
  lengthOf(owner: ServerId): number
  /** The number of waiting entries of a kind. */
  countOf(kind: OutboxKind): number
  listOwners(): readonly ServerId[]
  /** The timestamp of the oldest waiting entry, or `Infinity` if there is none. */
  oldestMs(): number
  /** Whether a newer entry of this kind replaces one for the same recipient and auction. */
  isReplaceable(kind: OutboxKind): boolean
  acknowledge(owner: ServerId, positions: readonly number[]): void
  move(from: ServerId, limit: number, to: (entry: OutboxFacts) => ServerId | undefined): number
}

/** Events that earlier entries published (past.ts). */
export interface PastPort {
  /** All events of one stream, in order. */
  eventsOf(kind: keyof StreamKinds, key: string): readonly StreamEvent[]
  /** At most `limit` events of one stream after a position, in order. */
  eventsAfter(
    kind: keyof StreamKinds,
    key: string,
    position: number,
    limit: number,
  ): readonly { readonly position: number; readonly event: StreamEvent }[]
  /** The last `limit` events of a stream, in order, up to a position. */
  lastEvents(
    kind: keyof StreamKinds,
    key: string,
    limit: number,
    upTo?: number,
  ): ReturnType<PastPort['eventsAfter']>
  /** The first stream key at or after `from`. Use it only in reads: replicas may differ in empty streams. */
  keyFrom(kind: keyof StreamKinds, from: string): string | undefined
}

/** The state as domains see it. state.ts adds the parts that only the core uses. */
export interface DomainState extends StateParts {
  readonly limits: Limits
  readonly past: PastPort
  readonly changes: Changes
  readonly group: Group
  readonly outbox: OutboxPort
}

/** Background work that runs in steps within other entries. It is parked like a command is set aside. */
export interface Job {
  /** If a command can take a step of the job too, this is its type, so that one incident holds back both. */
  readonly name: string
  /** The sale or order book that it works on. */
  readonly scopeId?: string
}

/** What one entry works on and produces. */
export interface ApplyContext {
  readonly state: DomainState
  /** The entry's timestamp, or the new time after a `shift_clock`. */
  readonly atMs: number
  /** Events of this entry, in order of happening. */
  readonly events: readonly StreamEvent[]
  /** The auction that a heartbeat is working on. If the heartbeat throws, this one is paused. */
  conducting: AuctionId | undefined
  /**
   * Runs a step of a job, or returns `undefined` if the job is parked. All work that the entry's commands did not ask for goes
   * through here, so that a bug in it costs only that job.
   */
  runJob<Result>(job: Job, step: () => Result): Result | undefined
  publish(event: StreamEvent): void
  /** Counts scanned items towards the entry's work limit, to which events count too. */
  searched(items: number): void
  /** An outbox entry, for its owner to publish. */
  queue(facts: OutboxFacts): void
  /** Attaches this trace context to the next command's events and outbox entries. */
  followNext(trace: string): void
  /** Notes how many outbox entries got another owner. */
  moved(outboxEntries: number): void
  /** Notes that the server owns more than before. */
  gain(serverId: ServerId): void
  /** Sets cluster time to `toMs`, and lets every domain adjust its deadlines and timestamps. */
  shiftTo(toMs: number): void
  /** The highest epoch or token of all domains. */
  highestEpoch(): number
  /** Restarts every domain's epochs at `firstEpoch`. */
  beginTimeline(firstEpoch: number): void
  /**
   * Rejects a new request, by default with `terms_invalid`, and remembers that for its retries. A known request gets its
   * original reply.
   */
  refuseRequest(request: RefusedRequest, reply?: Rejected): Reply
}

// ── What a domain is made of ─────────────────────────────────────────────────────────────────────────────

/**
 * The size of a domain's range of codes in each table, starting at its `firstCode`. Kinds of rows and streams are stored in one
 * byte, so a domain above 255 has no streams of its own, and takes free row kinds from a lower range.
 */
export const codesPerDomain = 16

export interface Domain {
  readonly name: string
  readonly firstCode: number
  readonly commands?: readonly CommandDefinition[]
  readonly replies?: readonly Variant<Accepted>[]
  readonly streams?: Readonly<Partial<Record<keyof StreamKinds, StreamRules>>>
  /** The domain's events by kind of stream. The stream may belong to another domain. */
  readonly events?: Readonly<Partial<Record<keyof StreamKinds, readonly Variant<StreamEvent>[]>>>
  readonly rejections?: Readonly<Record<string, Rejection>>
  readonly outboxKinds?: Readonly<Record<string, OutboxKindRules>>
  /** Creates the domain's part of a new state, which already has the parts of earlier domains. */
  parts?(state: DomainState): Partial<StateParts>
  /** Its rows, in a fixed order. */
  rows?(state: DomainState): Iterable<Stored>
  /** The codes of the row kinds that `loader` receives. */
  readonly rowKinds?: readonly number[]
  loader?(state: DomainState): RowLoader
  /** Runs before each entry's commands. Here and in `endEntry`, background work uses `runJob`. `silentMs` is the time since the previous entry. */
  beginEntry?(context: ApplyContext, silentMs: number, commands: readonly Command[]): void
  /** At the end of each entry. */
  endEntry?(context: ApplyContext): void
  /** Runs when cluster time jumps from `fromMs` to `context.atMs`. Auctions that a domain adds to `settled` keep their close. */
  shiftClock?(context: ApplyContext, fromMs: number, settled: Set<AuctionId>): void
  /** The highest epoch or lease token that the domain has issued. */
  highestEpoch?(state: DomainState): number
  /** Runs after a restore or recovery. Invalidates all epochs and tokens; new ones start at `firstEpoch`. */
  beginTimeline?(context: ApplyContext, firstEpoch: number): void
  /** Describes the broken invariants in the domain's state, for the simulator and tests. O(state). */
  violations?(state: DomainState): string[]
}

export interface CommandDefinition<C extends { readonly type: string } = Command> extends Variant<C> {
  /** Carries out one command. Its file's header lists replies and events. */
  run(context: ApplyContext, command: C): Reply
  /** Whether `apply` can compute it in this build; a leader refuses any other. Absent: always. */
  isComputable?(command: C): boolean
  /** The feature that introduced this command or one of its fields. The command is refused until it is on. */
  feature?(command: C): NewFeatureName | undefined
  /** The deduplication rules of a command that has a request id. */
  readonly request?: RequestRules<C>
  /**
   * Marks a command without a request id as safe to retry. Otherwise it is proposed once, in its own batch.
   */
  readonly mayRepeat?: true
  /** Absent: 0. */
  readonly lane?: Lane
}

/** A command that has a request id. */
export type RequestedCommand = Extract<Command, { readonly requestId: unknown }>

/**
 * A command's deduplication rules. A row can remember its last accepted request, so that a retry gets the
 * original reply even after `RequestMemory` has forgotten it.
 */
export interface RequestRules<C> {
  /** The fields that must match for a retry to be the same request. Excludes the sender and the server. */
  content(command: C): Plain
  /** Whether only the request's subject writes the row that remembers the request. */
  readonly isOwnRow: boolean
  /** Returns the original reply if this request is the last one that its row accepted. */
  lastReply(context: ApplyContext, command: C, key: Lanes): Reply | undefined
  /** Writes an accepted request into its row. */
  noteLast(state: DomainState, command: C, key: Lanes, reply: Accepted): void
  /** Whether the rows show that this request was never accepted. */
  wasNeverAccepted(state: DomainState, command: C): boolean
  /** Whether the object that the command creates already exists, which makes running it again harmless. */
  isMade?(state: DomainState, command: C): boolean
}

/** A kind of stream: an ordered list of events for each key. */
export interface StreamRules {
  readonly code: number
  /** The field of its events that has the key. Absent: there is one stream, and its key is empty. */
  readonly key?: 'auctionId' | 'bidderId' | 'bookId' | 'page' | 'saleId' | 'trailId' | 'transferId'
  /**
   * Who may read the stream:
   * - `all`: anybody. The events have a `seq` and are pushed to everybody who watches the auction.
   * - `readers`: anybody, but only by reading the stream.
   * - `subject`: the subject whose id is the stream's key.
   * - `operators`: operators only.
   * - `house`: internal, read from the history (past.ts). These events come last in an entry and are not sent
   * in the feed to servers.
   */
  readonly audience: 'all' | 'readers' | 'subject' | 'operators' | 'house'
  /** Events after which the stream is unlikely to grow. */
  readonly lastEvents?: readonly StreamEvent['type'][]
}

export interface Rejection {
  readonly code: number
  /**
   * Whether a late copy of the rejected request could be accepted. If so, the rejection is remembered
   * (REQUEST7). A feature name means that it is remembered once that feature is on.
   */
  readonly mayTurn: boolean | FeatureName
}

export interface OutboxKindRules {
  readonly code: number
  /** A newer entry replaces a waiting one for the same recipient and auction. Used for per-bid notices. */
  readonly isReplaceable: boolean
  /** While the outbox is full, entries of this kind are counted and dropped. */
  readonly isDroppable: boolean
  /** Entries of this kind neither wait for other entries about their auction, nor make them wait. */
  readonly isUnordered?: true
}

export interface RowLoader {
  /**
   * Loads one row. Returns `false` if it depends on a row that has not been read; it is then offered again
   * with `isLast`, after all other rows and in order of kind. Throws `CodecError`.
   */
  load(row: Row, isLast: boolean): boolean
  /** Assembles the loaded rows, yielding after about each row. */
  finish(): Iterable<void>
}
