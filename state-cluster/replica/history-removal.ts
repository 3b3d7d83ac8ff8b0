/**
 * Takes off the disk what the group has removed of its history.
 *
 *   ended   auction ─► accounts of its bidders ─► its events ─► its rows, but for a trace ─► out of `ended`
 *           auction …                                                                 up to the removed position
 *
 * The state decides what is removed (machine, retention/), and nobody reads it from then on. This follows in pieces, one at
 * a time; checkpointing.ts says when.
 * Invariant: nothing goes that the last durable checkpoint does not count as removed, so a replica that starts from there
 * finds all that it needs. What a crash cuts off is made again: an auction leaves `ended` after all else. The cost is that
 * of what is removed, however much stays.
 * Source: docs/reference/spec.md ARCHIVE5, ARCHIVE6.
 */
import type { AuctionId, GroupId } from '../../protocol/ids.ts'
import { removalOf, streamCodes } from '../machine/index.ts'
import { removalOfStream, removalUpTo } from '../storage/history-removal.ts'
import type { StoreReader, StoreWrite } from '../storage/store.ts'
import type { AppliedState } from './applied-state.ts'

const ended = { kind: streamCodes.ended, key: '' }
/** Auctions that are looked up together: a block of the history. */
const endedAtOnce = 32

export class HistoryRemoval {
  readonly #store: StoreReader
  readonly #groupId: GroupId
  /** As it is now: a snapshot replaces it, with the history. */
  readonly #applied: () => AppliedState
  #of: AppliedState | undefined
  /** What is under way, in steps that each belong into one commit. */
  #steps: Iterator<readonly StoreWrite[]> | undefined
  /** All that is removed up to here is off the disk, or will be after the steps. */
  #upTo = 0

  constructor(store: StoreReader, groupId: GroupId, applied: () => AppliedState) {
    this.#store = store
    this.#groupId = groupId
    this.#applied = applied
  }

  /** Whether something is left that may go. */
  get isDue(): boolean {
    return (
      this.#applied() !== this.#of || this.#steps !== undefined || this.#applied().removableTo > this.#upTo
    )
  }

  /**
   * The writes of the next piece, about `rowsMax`, to be committed before anything else is written to the history.
   * `undefined`: nothing is left. Throws StoreError `corrupt`.
   */
  next(rowsMax: number): readonly StoreWrite[] | undefined {
    const applied = this.#applied()
    if (applied !== this.#of) {
      this.#of = applied
      this.#steps = undefined
      this.#upTo = 0
    }
    if (this.#steps === undefined) {
      if (applied.removableTo <= this.#upTo) return undefined
      this.#upTo = applied.removableTo
      this.#steps = this.#removing(applied, this.#upTo)
    }
    const piece: StoreWrite[] = []
    for (let steps = 0; steps < rowsMax && piece.length < rowsMax; steps++) {
      const step = this.#steps.next()
      if (step.done === true) {
        this.#steps = undefined
        break
      }
      piece.push(...step.value)
    }
    return piece
  }

  *#removing(applied: AppliedState, upTo: number): Generator<readonly StoreWrite[]> {
    for (let after = 0; ; ) {
      const page = applied.history.after(ended, { after, upTo, limit: endedAtOnce })
      for (const { event, position } of page) {
        if (event.type === 'auction_ended') yield* this.#removingAuction(applied, event.auctionId, upTo)
        after = position
      }
      if (page.length === 0) return
      yield [...removalUpTo(this.#store, this.#groupId, ended, after)]
    }
  }

  *#removingAuction(applied: AppliedState, id: AuctionId, upTo: number): Generator<readonly StoreWrite[]> {
    const removal = removalOf(applied, id, upTo)
    if (removal === undefined) {
      yield []
      return
    }
    const { accounts, archive, streams, trace } = removal
    for (const account of accounts) yield [...removalUpTo(this.#store, this.#groupId, account, upTo)]
    for (const stream of streams)
      for (const write of removalOfStream(this.#store, this.#groupId, stream)) yield [write]
    yield [...removalOfStream(this.#store, this.#groupId, archive), applied.history.writeOf(trace)]
  }
}
