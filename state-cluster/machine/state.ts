/**
 * The replicated state of one group: all that `apply` reads and writes.
 *
 * This file defines the core's part, and the domains add theirs. Indexes, heaps and queues are derived from
 * the rows. Data that has left memory is in the history (past.ts).
 *
 * Invariant: two states built from the same entries, or restored from the same rows, behave the same for ever and have
 * equal hashes.
 * Source: docs/internals/spec.md HASH1, HASH2, HOUSE3, ARCHIVE3.
 */
import type { AuctionId } from '../../protocol/ids.ts'
import { Changes, type Row, type RowChange, type Stored } from './core/changes.ts'
import type { Job, StateParts } from './core/domain.ts'
import { Group } from './core/group.ts'
import { type Limits, limits as productionLimits } from './core/limits.ts'
import { office } from './office/index.ts'
import { Outbox } from './outbox.ts'
import { Past } from './past.ts'
import { domains } from './registry.ts'
import { RequestMemory } from './request-memory.ts'

interface Trunk {
  readonly limits: Limits
  readonly changes: Changes
  readonly group: Group
  /** Accepted requests, for deduplication. */
  readonly requests: RequestMemory
  /** Rejected requests whose retry could otherwise succeed. */
  readonly refusals: RequestMemory
  readonly outbox: Outbox
  readonly past: Past
  /** Set when `apply` has thrown. The rest of the state must not be used then. */
  failedAt?: FailurePlace
}

/** What `apply` was doing when it threw. */
export interface FailurePlace {
  /** The position of the command in its entry. `undefined` before the first command and after the last. */
  readonly position?: number | undefined
  readonly conducting?: AuctionId | undefined
  /** The job whose step threw, and all jobs that had run in the entry. */
  readonly job?: Job | undefined
  readonly jobs?: readonly Job[]
}

export interface State extends Trunk, StateParts {}

/** A state in which nothing has happened and no row exists. All replicas of a group need the same limits. */
export function emptyState(limits: Limits = productionLimits): State {
  const changes = new Changes()
  const group = new Group()
  const trunk: Trunk = {
    limits,
    changes,
    group,
    requests: new RequestMemory(changes, group, limits),
    refusals: new RequestMemory(changes, group, limits, 'refusals'),
    outbox: new Outbox(changes, group, limits),
    past: new Past(),
  }
  const state = { ...trunk, office } as State
  for (const domain of domains) Object.assign(state, domain.parts?.(state))
  return state
}

/**
 * Rows that have changed since they were last taken (or since `restore`), each once, at most `limit`; a value of
 * `undefined`: deleted.
 */
export function takeDirty(state: State, limit?: number): RowChange[] {
  return state.changes.take(limit)
}

/** Takes the changed rows that are unlikely to change again soon. They use less memory once saved. */
export function takeFinished(state: State): RowChange[] {
  return state.changes.takeFinished()
}

/** How many rows `takeDirty` would give. O(1). */
export function dirtyCount(state: State): number {
  return state.changes.count
}

/**
 * 16 hexadecimal digits: states with equal rows have equal ones, whatever their history. Costs O(rows changed
 * since the last call of this or of `takeDirty`).
 */
export function stateHash(state: State): string {
  return state.changes.hash()
}

/** All rows in canonical order: the group's, those of each domain, then blocks of requests and outbox entries. */
export function* rows(state: State): Generator<Row> {
  for (const object of storedObjects(state)) yield rowOf(object)
}

/** The objects that are these rows. */
export function* storedObjects(state: State): Generator<Stored> {
  if (state.group.flags !== 0) yield state.group
  for (const domain of domains) yield* domain.rows?.(state) ?? []
  yield* state.requests.blocks()
  yield* state.refusals.blocks()
  yield* state.outbox.blocks()
}

function rowOf(object: Stored): Row {
  return { kind: object.rowKind(), key: object.rowKey(), value: object.rowValue() }
}
