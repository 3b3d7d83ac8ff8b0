/**
 * Deletes from disk the history that the state machine has marked as removed.
 *
 *   ended   auction ─► accounts of its bidders ─► its events ─► its rows, but for a trace ─► out of `ended`
 *           auction …                                                                 up to the removed position
 *
 * The state machine's retention rules decide what is removed, and nothing reads it afterwards. This class
 * deletes it in chunks, scheduled by checkpointing.ts. It deletes only what the last durable checkpoint
 * counts as removed, so a restart finds everything it needs. An auction leaves the `ended` stream last, so a
 * deletion interrupted by a crash is redone. The cost depends on what is removed, not on what remains.
 *
 * Source: docs/internals/spec.md ARCHIVE5, ARCHIVE6.
 */
import type { AuctionId, GroupId } from '../../protocol/ids.ts'
import { removalOf, streamCodes } from '../machine/index.ts'
import { removalOfStream, removalUpTo } from '../storage/history-removal.ts'
import type { StoreReader, StoreWrite } from '../storage/store.ts'
import type { AppliedState } from './applied-state.ts'

const ended = { kind: streamCodes.ended, key: '' }
/** Auctions looked up together. They fill one history block. */
const endedAtOnce = 32

export class HistoryRemoval {
  readonly #store: StoreReader
  readonly #groupId: GroupId
  /** A getter, because installing a snapshot replaces the state and its history. */
  readonly #applied: () => AppliedState
  #of: AppliedState | undefined
  /** The deletion in progress. The writes of one step must go into the same commit. */
  #steps: Iterator<readonly StoreWrite[]> | undefined
  /** History removed up to this position is deleted, or will be once `#steps` finishes. */
  #upTo = 0

  constructor(store: StoreReader, groupId: GroupId, applied: () => AppliedState) {
    this.#store = store
    this.#groupId = groupId
    this.#applied = applied
  }

  /** Whether anything may be left to delete. */
  get isDue(): boolean {
    return (
      this.#applied() !== this.#of || this.#steps !== undefined || this.#applied().removableTo > this.#upTo
    )
  }

  /**
   * Returns the next chunk of about `rowsMax` writes, or `undefined` if nothing is left. Commit them before
   * any other write to the history. Throws StoreError `corrupt`.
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
    for (let after = 0; ;) {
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
