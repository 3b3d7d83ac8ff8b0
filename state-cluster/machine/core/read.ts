/**
 * The interface of reads, which query the applied state for servers, monitors and tools.
 *
 * Each domain lists its reads in its own reads.ts. The caller decides which replica serves a read and how
 * fresh the result must be.
 *
 * Invariant: a read sees the state at one moment and never changes it. A released code keeps its meaning.
 * Source: docs/internals/spec.md LINK1, LINK2.
 */

import { type Codec, integer } from '../../../lib/wire/codec.ts'
import type { AuctionId, GroupId } from '../../../protocol/ids.ts'
import type { DomainState, PublicEvent } from './domain.ts'
import type { PlacedEvent, StreamId } from './events.ts'
import type { Key } from './keys.ts'

/** The codec of a read's `limit` argument. */
export const readLimit = integer(0, 100_000)

/** A read has an argument that is out of range. Only that read fails, and a retry does not help. */
export class ReadRefusedError extends Error {
  override readonly name = 'ReadRefusedError'
  readonly code = 'read_refused'
  readonly retryable = false
}

/**
 * Throws `ReadRefusedError` unless the events with from ≤ seq < to have happened in an auction whose last event is `lastSeq`.
 * Storage reports a missing event as corruption, so it must be asked only for events that exist.
 */
export function requireEvents(auctionId: AuctionId, lastSeq: number, from: number, to: number): void {
  if (Number.isInteger(from) && from >= 1 && to <= lastSeq + 1) return
  throw new ReadRefusedError(
    `auction ${auctionId} has ${lastSeq} events, but ${from} to ${to - 1} were requested`,
  )
}

/** What one group has applied. */
export interface ReadSource {
  readonly state: DomainState
  /** Public events of an auction with from ≤ seq < to. Throws `ReadRefusedError` if one has not happened. */
  events(auctionId: AuctionId, from: number, to: number): readonly PublicEvent[]
  /** The position of an event of an auction. Throws `ReadRefusedError` if it has not happened. */
  positionOf(auctionId: AuctionId, seq: number): number
  /** Events of a stream after a position, in order, at most `limit`. */
  eventsAfter(stream: StreamId, position: number, limit: number): readonly PlacedEvent[]
}

/** The groups that a read needs. */
export type ReadScope = { readonly auctionId: AuctionId } | { readonly groupId: GroupId } | 'first' | 'all'

/** Says when a read's result can change, so that every operation that uses the read is live. */
interface Dependent<Args, Answer> {
  /** The keys (keys.ts) besides `keys.everything`. A list, and a read that found nothing, must notice a new row. */
  dependsOn(args: Args, answer: Answer): readonly Key[]
  /** Further keys, each of which counts only if the caller uses that field of the result, or of an item in a list. */
  fieldKeys?(args: Args): Readonly<Record<string, Key>>
  /** How long the result holds, if time alone can change it. */
  validForMs?(args: Args, answer: Answer): number | undefined
}

export interface Read<Args, Answer> extends Dependent<Args, Answer> {
  readonly code: number
  readonly args: Codec<Args>
  /** A result of `undefined` means "not found". */
  readonly answer: Codec<Answer>
  scope(args: Args): ReadScope
  /** `sources`: those of the scope, in order of their groups. */
  run(sources: readonly ReadSource[], args: Args): Answer
  /** Part of a long scan: it goes to a follower if one can answer. */
  readonly isBulk?: true
  /** The same read with a smaller limit, if the answer may be shorter. */
  shrink?(args: Args): Args
}

interface GroupRead<Args, Answer> extends Dependent<NoInfer<Args>, NoInfer<Answer>> {
  readonly code: number
  readonly args: Codec<Args>
  readonly answer: Codec<Answer>
  scope(args: NoInfer<Args>): Exclude<ReadScope, 'all'>
  run(source: ReadSource, args: NoInfer<Args>): NoInfer<Answer>
}

/** Defines a read of a single group: an auction's group, a numbered group, or the first one. */
export function readOfGroup<Args, Answer>(read: GroupRead<Args, Answer>): Read<Args, Answer> {
  return { ...read, run: ([source], args) => read.run(source as ReadSource, args) }
}
