/**
 * The core of the state machine: applies one committed log entry to the state.
 *
 * It runs the commands in order and deduplicates retried requests. Each command's rules are in a file under
 * engine/ or office/, whose header lists its replies, events and outbox entries.
 *
 * Invariant: the result depends on the state, the entry and what earlier entries published (past.ts), so replicas that
 * applied the same entries are equal.
 * Source: docs/internals/spec.md ENTRY1–ENTRY3, ENTRY5, REQUEST1, REQUEST2, REQUEST5–REQUEST8; docs/internals/design.md "Two pure cores and one shell".
 */

import type { ServerId } from '../../protocol/ids.ts'
import { EntryContext, type TracedEvent } from './apply-context.ts'
import type { MachineEntry } from './commands.ts'
import { fail } from './core/assert.ts'
import type {
  Command,
  CommandDefinition,
  Rejected,
  Reply,
  RequestedCommand,
  RequestRules,
  StreamEvent,
} from './core/domain.ts'
import { stampMsMax } from './core/limits.ts'
import { hashPlain, type Lanes } from './core/plain.ts'
import { refuse } from './core/refuse.ts'
import { paceArchive } from './engine/auctions/archive-pace.ts'
import { parkJob } from './engine/incidents/set-aside.ts'
import { refuseSuspended } from './engine/incidents/suspensions.ts'
import { domains } from './registry.ts'
import { digestOf, idHash } from './request-memory.ts'
import { digestCommand } from './stand-in.ts'
import type { State } from './state.ts'
import { definitionOf, mayTurn } from './tables.ts'

/** The entry version that this build writes, and the only one that it reads. */
export const entryVersion = 1

/** An entry forgets at most this many expired requests, and two more for each command. */
const expiryPerEntry = 64

// The office begins an entry first and ends it last, so its books are open whenever the engine calls it.
const atBeginOfEntry = domains.flatMap(({ beginEntry }) => beginEntry ?? []).reverse()
const atEndOfEntry = domains.flatMap(({ endEntry }) => endEntry ?? [])

/**
 * Applies one entry, mutating `state`. Replies are in command order, and events in the order of publication.
 * Throws `InvariantError` for an unknown version, feature or command, or for a timestamp earlier than the
 * last one. The state must not be used after that.
 */
export function apply(state: State, entry: MachineEntry): Applied {
  const { atMs } = entry
  const { group } = state
  if (entry.version !== entryVersion) fail('the entry version is known', { version: entry.version })
  if (!Number.isSafeInteger(atMs) || atMs < group.lastAtMs || atMs > stampMsMax)
    fail('the stamps of entries never fall and are dates', { atMs, lastAtMs: group.lastAtMs })

  const silentMs = atMs - group.lastAtMs
  group.lastAtMs = atMs
  state.changes.beginEntry()

  const context = new EntryContext(state, atMs)
  try {
    return runEntry(context, entry, silentMs)
  } catch (error) {
    const { conducting, job, jobs, position } = context
    state.failedAt = { position, conducting, job, jobs }
    throw error
  }
}

function runEntry(context: EntryContext, entry: MachineEntry, silentMs: number): Applied {
  const { state } = context
  const { group } = state

  if (entry.parks !== undefined) for (const park of entry.parks) parkJob(context, park)
  for (const beginEntry of atBeginOfEntry) beginEntry(context, silentMs, entry.commands)

  const replies = answerInOrder(context, entry)

  // The remaining work belongs to the entry, not to its last command.
  context.position = undefined
  context.beginCommand()
  state.requests.expire(context.atMs, expiryPerEntry + 2 * replies.length)
  state.refusals.expire(context.atMs, expiryPerEntry + 2 * replies.length)
  for (const endEntry of atEndOfEntry) endEntry(context)

  const { events, gained, outboxCount, traced, traces } = context
  const firstPosition = group.eventsMade + 1
  group.eventsMade += events.length
  state.changes.touch(group)
  state.changes.endEntry()
  return { replies, events, firstPosition, outboxCount, gained, traces, traced }
}

/**
 * Runs commands until the entry has used its work budget, then cuts the entry short. The leader proposes the
 * remaining commands again. Entries that it proposed in the same lane before it learned of the cut run
 * nothing, so commands keep their order.
 */
function answerInOrder(context: EntryContext, { bounded, commands }: MachineEntry): readonly Reply[] {
  const { group, limits } = context.state
  const replies: Reply[] = []
  if (bounded !== undefined && bounded.cuts < group.cutsIn(bounded.lane)) return replies

  let last: Command | undefined
  /**
   * The work done before the current subject's commands. They get their own budget, so that other clients'
   * work does not cut a batch of orders.
   */
  let workBefore = 0
  for (const command of commands) {
    const { work } = context
    const follows = last !== undefined && isOfOneSubject(last, command)
    const isDone = last !== undefined && work - (follows ? workBefore : 0) >= limits.workPerEntryMax
    if (isDone && bounded !== undefined) {
      group.noteCut(bounded.lane)
      break
    }

    if (!follows) workBefore = work
    last = command

    context.position = replies.length
    context.beginCommand()
    replies.push(answer(context, command))
  }
  return replies
}

function isOfOneSubject(one: Command, other: Command): boolean {
  return 'subject' in one && 'subject' in other && one.subject === other.subject
}

/** Commands with a request id are deduplicated. The others carry an epoch, or are harmless to repeat. */
function answer(context: EntryContext, command: Command): Reply {
  const definition = definitionOf(command.type) ?? fail('the command is known', { type: command.type })
  const { request: rules } = definition
  if (rules === undefined) return run(context, command, definition)
  return answerOnce(context, command as RequestedCommand, definition, rules)
}

/** Runs a command, unless an incident holds it back. */
function run(context: EntryContext, command: Command, definition: CommandDefinition): Reply {
  if (context.state.incidents.open.length === 0) return definition.run(context, command)
  return refuseSuspended(context, command, digestCommand) ?? definition.run(context, command)
}

function answerOnce(
  context: EntryContext,
  command: RequestedCommand,
  definition: CommandDefinition,
  rules: RequestRules<Command>,
): Reply {
  const { atMs, state } = context
  const { requests, refusals } = state
  const { subject, requestId } = command
  const id = idHash(requestId)
  const digest = digestOf(definition, rules, command)

  // A retry gets its original reply: from the request memory, or else from the row that the request changed.
  const known = context.knownReply(command, id.a, digest) ?? paceArchive(context, command)
  if (known !== undefined) return known
  const key = keyOf(command, rules, digest, id)
  const last = rules.lastReply(context, command, key)
  if (last !== undefined) return last

  // A request that may already have run must not run again.
  if (mayBeForgotten(context, command, rules)) return refuse('outcome_unknown')

  const reply = run(context, command, definition)
  if (reply.ok) {
    rules.noteLast(state, command, key, reply)
    requests.remember({ subject, requestId, digest, atMs, reply })
  } else if (mayBeAcceptedLater(state, rules, reply))
    refusals.remember({ subject, requestId, digest, atMs, reply })
  return reply
}

/** Whether a late copy of a refused request could be accepted, so that its refusal must be remembered. */
function mayBeAcceptedLater({ group }: State, { isOwnRow }: RequestRules<Command>, reply: Rejected): boolean {
  // Whether a field of an edit is valid depends on the other terms, which may change.
  if (mayTurn(reply.code, group) || reply.field !== undefined) return true
  // Any obstacle to a bid can go: a draft is published, or a bidder is no longer related to the seller.
  return isOwnRow && reply.code !== 'terms_invalid' && group.has('final_refusals')
}

/**
 * The key that a row stores for a request: a hash of its id, its content and, in shared rows, its subject.
 */
function keyOf(
  command: RequestedCommand,
  { isOwnRow }: RequestRules<Command>,
  digest: Lanes,
  idLanes: Lanes,
): Lanes {
  const id = isOwnRow ? idLanes : hashPlain(0, [command.subject, command.requestId])
  return { a: (digest.a + Math.imul(id.a, 0x85ebca6b)) | 0, b: (digest.b + Math.imul(id.b, 0xc2b2ae35)) | 0 }
}

/**
 * Whether an unknown request may have been answered and then forgotten. That holds for a retry that is old
 * enough to have been evicted, unless the rows prove that it was never accepted. That proof is not enough
 * where a rejection may have been forgotten, because a rejected request must not succeed later.
 */
function mayBeForgotten(
  { atMs, state }: EntryContext,
  command: RequestedCommand,
  rules: RequestRules<Command>,
): boolean {
  const { ageMs = 0, subject } = command
  if (ageMs === 0) return false

  const { group, refusals, requests } = state
  const sentMs = atMs - ageMs
  const mayHaveBeenRefused =
    refusals.mayHaveExpired(sentMs, atMs) ||
    (group.has('final_refusals') && refusals.mayHaveEvicted(subject, sentMs))
  if (mayHaveBeenRefused) return rules.isMade?.(state, command) !== true

  return requests.mayHaveEvicted(subject, sentMs) && !rules.wasNeverAccepted(state, command)
}

/** The result of applying one entry. */
export interface Applied {
  /** One reply for each command that ran, in order. The leader proposes the rest again (ENTRY5). */
  readonly replies: readonly Reply[]
  /** The events have consecutive positions in the group's history, starting at `firstPosition`. */
  readonly events: readonly StreamEvent[]
  readonly firstPosition: number
  /** How many outbox entries this entry put in the outbox, or moved to another server's part of it. */
  readonly outboxCount: number
  /** Servers that own more auctions or outbox entries after this entry; mostly none. */
  readonly gained: readonly ServerId[]
  /** The trace contexts of traced requests; usually none. */
  readonly traces: readonly string[]
  /** The events that those requests caused. */
  readonly traced?: readonly TracedEvent[] | undefined
}
