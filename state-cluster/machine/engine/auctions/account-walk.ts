/** Reads a person's private events backwards, across all their ids and all groups, one block at a time. */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState, StreamEvent } from '../../core/domain.ts'
import type { PlacedEvent } from '../../core/events.ts'
import type { ReadSource } from '../../core/read.ts'

const blockEvents = 64

interface Range {
  readonly personIds: readonly SubjectId[]
  /** The walk may end at the first event before this time (epoch ms). */
  readonly fromMs: number
  /** The `cursor` of an earlier walk, or empty to start with the latest event. */
  readonly before: readonly number[]
}

interface Step extends PlacedEvent {
  readonly state: DomainState
}

/**
 * A cancellation sends its bidders no event, so the walk supplies a `lost` at the position of the auction's end.
 * It can do so until the auction is archived.
 */
function listCancellations({ auctions }: DomainState, personIds: readonly SubjectId[]): PlacedEvent[] {
  return personIds.flatMap((bidderId) =>
    auctions.cancelledByBidder.after(bidderId, 0, Number.MAX_SAFE_INTEGER).flatMap((ordinal) => {
      const auction = auctions.at(ordinal)
      if (auction === undefined) return []
      const { endedAtMs: atMs, endedPosition: position, epoch, id: auctionId, seq } = auction
      return { position, event: { type: 'lost', auctionId, seq, epoch, atMs, bidderId, price: 0 } }
    }),
  )
}

function* readBackwards(
  state: DomainState,
  { fromMs, personIds }: Range,
  before: number,
): Generator<Step, undefined> {
  const cancellations = listCancellations(state, personIds)
  for (let upTo = before - 1; upTo > 0;) {
    const block = personIds
      .flatMap((personId) => state.past.lastEvents('account', personId, blockEvents, upTo))
      .concat(cancellations.filter(({ position }) => position <= upTo))
      .sort((one, other) => other.position - one.position)
      .slice(0, blockEvents)

    for (const { event, position } of block) {
      // After a shift of the clock, timestamps are not in order.
      const isTooEarly = event.atMs < fromMs && state.group.shifts === 0
      if (isTooEarly || position <= state.retention.removed.position) return
      yield { event, position, state }
      upTo = position - 1
    }
    if (block.length < blockEvents) return
  }
}

export class AccountWalk {
  readonly #range: Range
  readonly #groups: readonly {
    readonly state: DomainState
    readonly rest: Iterator<Step, undefined>
    next: Step | undefined
  }[]

  constructor(sources: readonly ReadSource[], range: Range) {
    this.#range = range
    this.#groups = sources.map(({ state }, at) => {
      const rest = readBackwards(state, range, range.before[at] ?? Number.POSITIVE_INFINITY)
      return { state, rest, next: rest.next().value }
    })
  }

  /** For each group, the position below which a later walk continues. That walk starts with the event of `peek`. */
  get cursor(): number[] {
    return this.#groups.map(({ next }) => (next === undefined ? 0 : next.position + 1))
  }

  /** The latest event that has not been passed. */
  peek(): Step | undefined {
    let latest: Step | undefined
    for (const { next } of this.#groups)
      if (next !== undefined && (latest === undefined || next.event.atMs > latest.event.atMs)) latest = next
    return latest
  }

  /** Passes one event, and returns the next. */
  advance(): Step | undefined {
    const passed = this.peek()
    for (const group of this.#groups) if (group.next === passed) group.next = group.rest.next().value
    return this.peek()
  }

  /** The last `limit` events of each stream that earlier walks have passed, in the groups that they left unfinished. */
  listPassed(limit: number): StreamEvent[] {
    const { before, personIds } = this.#range
    return this.#groups.flatMap(({ state }, at) => {
      const position = before[at] ?? 0
      if (position <= state.retention.removed.position) return []
      return personIds
        .flatMap((personId) => state.past.eventsAfter('account', personId, position - 1, limit))
        .concat(listCancellations(state, personIds).filter((one) => one.position >= position))
        .map(({ event }) => event)
    })
  }
}
