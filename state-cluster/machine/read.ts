/**
 * Reads of the applied state, as the cluster answers them to servers, monitors and tools.
 *
 * A domain lists its own in `reads`. Whether the answer comes from this process or from another one is left to the
 * callers, and so is how fresh it must be.
 *
 * Invariant: a read never changes the state, and sees it at one moment. A code keeps its meaning.
 * Source: docs/spec.md LINK1, LINK2.
 */

import type { AuctionId, GroupId } from '../../protocol/ids.ts'
import { type Codec, integer } from '../../wire/codec.ts'
import type { PublicEvent } from './domain.ts'
import type { LedgerReader } from './domains/ledger/view.ts'
import type { PlacedEvent, StreamId } from './events.ts'
import type { State } from './state.ts'

/** How much one answer may have. */
export const readLimit = integer(0, 100_000)

/** What one group has applied. */
export interface ReadSource {
  readonly state: State
  /** Absent until the ledger is opened. */
  readonly ledger?: LedgerReader | undefined
  /** Public events of an auction with from ≤ seq < to, which must have happened. */
  events(auctionId: AuctionId, from: number, to: number): readonly PublicEvent[]
  /** The position of an event of an auction, which must have happened. */
  positionOf(auctionId: AuctionId, seq: number): number
  /** Events of a stream after a position, in order, at most `limit`. */
  eventsAfter(stream: StreamId, position: number, limit: number): readonly PlacedEvent[]
}

/** The groups whose state an answer depends on. */
export type ReadScope = { readonly auctionId: AuctionId } | { readonly groupId: GroupId } | 'first' | 'all'

export interface Read<Args, Answer> {
  readonly code: number
  readonly args: Codec<Args>
  /** An answer of `undefined` means that there is nothing of this name. */
  readonly answer: Codec<Answer>
  scope(args: Args): ReadScope
  /** `sources`: those of the scope, in order of their groups. */
  run(sources: readonly ReadSource[], args: Args): Answer
  /** The same read with a smaller limit, if the answer may be shorter. */
  shrink?(args: Args): Args
}

interface GroupRead<Args, Answer> {
  readonly code: number
  readonly args: Codec<Args>
  readonly answer: Codec<Answer>
  scope(args: NoInfer<Args>): Exclude<ReadScope, 'all'>
  run(source: ReadSource, args: NoInfer<Args>): NoInfer<Answer>
}

/** A read of one group: that of an auction, that of a number, or the first one. */
export function readOfGroup<Args, Answer>(read: GroupRead<Args, Answer>): Read<Args, Answer> {
  return { ...read, run: ([source], args) => read.run(source as ReadSource, args) }
}
