/**
 * Receives the rows of a leader's snapshot and stages them until they can be installed.
 *
 *   none ──receive──► arriving ──finish──► arrived ──done──► none
 *                        └──abort──► none, with the rows so far kept for the same snapshot
 *
 * Staged rows do not touch live data, and rows of different snapshots are never mixed. After an interrupted
 * transfer the rows are kept, so the next transfer of the same state resumes after them, even in the middle
 * of the history. A restart discards the staged rows. History blocks are kept in every case.
 *
 * Source: docs/internals/spec.md SNAP2, SNAP6, SNAP7.
 */

import { TransportError } from '../../lib/wire/errors.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { SnapshotSink } from '../peers/peer-transport.ts'
import type { Snapshot } from '../raft/index.ts'
import { lastOfferedIn, straysIn, wantsOf } from '../storage/history-offer.ts'
import { clearIncomingRows, clearStrays, noteStrays, storeIncoming } from '../storage/incoming-snapshot.ts'
import { isEventKey } from '../storage/layout.ts'
import { type Store, StoreError, type StoreRow } from '../storage/store.ts'
import { headOf } from './snapshot-head.ts'
import { decodeQuestion } from './snapshot-questions.ts'

export interface SnapshotArrivalOptions {
  readonly store: Store
  readonly groupId: GroupId
  /** Yields to the event loop. */
  readonly pause: () => Promise<void>
  /** The disk failed. */
  readonly failed: (error: StoreError) => void
}

/** Describes the contents of the staging area. */
interface Partial {
  /** Identifies the snapshot by index, term and state hash. */
  readonly identity: string
  /** The last stream whose history is complete here, encoded as in history-offer.ts. */
  lastStream: Uint8Array | undefined
  /** The key of the last state row received. */
  lastKey: Uint8Array | undefined
}

export class SnapshotArrival {
  readonly #options: SnapshotArrivalOptions
  #stage: 'none' | 'arriving' | 'arrived' = 'none'
  #partial: Partial | undefined
  #lastWork: Promise<void> = Promise.resolve()

  constructor(options: SnapshotArrivalOptions) {
    this.#options = options
  }

  /** Whether the rows of a MsgSnap are here. */
  get hasArrived(): boolean {
    return this.#stage === 'arrived'
  }

  /**
   * Returns a sink for this snapshot's rows, or `undefined` while an earlier snapshot is still being handled.
   * Throws TransportError `malformed` if the snapshot's header is unreadable.
   */
  receive(snapshot: Snapshot): SnapshotSink | undefined {
    if (this.#stage !== 'none') return undefined
    const { store, groupId, pause } = this.#options
    const identity = identityOf(snapshot)
    this.#stage = 'arriving'
    let isOver = false
    /** The last stream in the sender's latest history offer. Its blocks may not have arrived yet. */
    let offeredLast: Uint8Array | undefined
    /** Clears the staging area unless it holds rows of this same snapshot. */
    const prepared = async (): Promise<Partial> => {
      if (this.#partial?.identity === identity) return this.#partial
      this.#partial = undefined
      await clearIncomingRows(store, groupId)
      await clearStrays(store, groupId)
      this.#partial = { identity, lastStream: undefined, lastKey: undefined }
      return this.#partial
    }
    return {
      write: (rows) =>
        this.#inTurn(async () => {
          if (isOver) return
          const partial = await prepared()
          await storeIncoming(store, groupId, rows)
          partial.lastKey = lastStateKey(groupId, rows) ?? partial.lastKey
        }),
      answer: (question) =>
        this.#inTurn(async () => {
          const asked = decodeQuestion(question)
          const partial = await prepared()
          // All blocks sent before this request have been stored, so the previous offer is complete.
          partial.lastStream = offeredLast ?? partial.lastStream
          const after = partial.lastStream
          if (asked === 'history') return after ?? new Uint8Array()
          if (asked === 'rows') {
            await noteStrays(store, groupId, await straysIn(store, groupId, { after, pause }))
            return partial.lastKey ?? new Uint8Array()
          }
          const { offer } = asked
          await noteStrays(store, groupId, await straysIn(store, groupId, { after, offer, pause }))
          offeredLast = lastOfferedIn(offer)
          return await wantsOf(store, groupId, { offer, pause })
        }),
      finish: () =>
        this.#inTurn(async () => {
          await prepared()
          this.#stage = 'arrived'
        }),
      abort: () => {
        isOver = true
        this.#stage = 'none'
      },
    }
  }

  /** Call this when the staged snapshot has been installed or discarded, so that another can be received. */
  done(): void {
    this.#stage = 'none'
    this.#partial = undefined
  }

  /**
   * Serializes work on the staging area, across transfers too: pending work of an aborted transfer must not
   * run after the next one has cleared the area. A disk failure is reported to the replica and the sender.
   */
  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#lastWork.then(work)
    this.#lastWork = done.then(
      () => undefined,
      () => undefined,
    )
    try {
      return await done
    } catch (error) {
      // Rows that arrived damaged fail only the transfer, not this replica.
      if (error instanceof StoreError && error.code !== 'corrupt') this.#options.failed(error)
      throw error
    }
  }
}

/** An unreadable header came from a peer, so it is a transport error and not local corruption. */
function identityOf(snapshot: Snapshot): string {
  try {
    const { index, term, stateHash } = headOf(snapshot).position
    return `${index} ${term} ${stateHash}`
  } catch (cause) {
    throw new TransportError('malformed', 'the head of a snapshot cannot be read', { cause })
  }
}

function lastStateKey(groupId: GroupId, rows: readonly StoreRow[]): Uint8Array | undefined {
  // Copy the key, because the transport owns the rows' memory.
  return rows.findLast(({ key }) => !isEventKey(groupId, key))?.key.slice()
}
