/**
 * Sends snapshots of one group from the leader to followers whose logs end before the leader's begins.
 *
 * A transfer sends one checkpoint, read from one store view. After an interruption, the view and the log
 * after it are kept for a while so that the transfer can resume. snapshot-arrival.ts is the receiving side.
 *
 * Source: docs/internals/raft.md, the caller's duties 5, 9 and 12; docs/internals/spec.md SNAP1 to SNAP7.
 */

import { TransportError } from '../../lib/wire/errors.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { PeerTransport, SnapshotQuestion, SnapshotSource } from '../peers/peer-transport.ts'
import type { Message } from '../raft/index.ts'
import { type CheckpointPosition, readCheckpoint } from '../storage/checkpoint.ts'
import { encodeOffer, offersOf, wantedPages } from '../storage/history-offer.ts'
import { corrupt } from '../storage/layout.ts'
import type { Members } from '../storage/member-record.ts'
import { statePages } from '../storage/snapshot-rows.ts'
import { type Store, StoreError, type StoreView } from '../storage/store.ts'
import type { SentSnapshot } from './log-keeping.ts'
import type { RareEvent, SnapshotReason } from './rare-events.ts'
import { snapshotOf } from './snapshot-head.ts'
import { encodeQuestion, type Question } from './snapshot-questions.ts'

export interface SnapshotTransferOptions {
  readonly store: Pick<Store, 'view'>
  readonly groupId: GroupId
  readonly transport: Pick<PeerTransport, 'sendSnapshot'>
  readonly members: () => Members
  /** The current first index of the log. */
  readonly firstIndex: () => number
  /** How long an interrupted transfer can be resumed. */
  readonly resumeTicks: number
  /** Delay before a member that refused a snapshot is offered one again. */
  readonly refusedTicks: number
  /** Yields to the event loop. */
  readonly pause: () => Promise<void>
  /** Whether a member holds nothing yet. */
  readonly isNew: (nodeId: number) => boolean
  readonly note: (event: RareEvent) => void
  /** Reports the result of a transfer. */
  readonly sent: (nodeId: number, isStored: boolean) => void
  /** Called when the local disk has failed or its data is damaged. */
  readonly failed: (error: StoreError) => void
}

/** A checkpoint that is being sent, or that is kept so that an interrupted transfer can resume. */
interface Sending {
  readonly view: StoreView
  readonly position: CheckpointPosition
  /** Number of transfers that are reading the view. */
  readerCount: number
  /** After an interruption, the tick until which the view is kept. */
  untilTick: number | undefined
  /** Whether the receiver has accepted the transfer. */
  isAccepted: boolean
}

/** The cause of a failed transfer. */
interface Break {
  readonly error: unknown
  /** Set if the local data turned out to be damaged. */
  readonly damage: StoreError | undefined
}

export class SnapshotTransfer {
  readonly #options: SnapshotTransferOptions
  /** By member, the last snapshot for it that did not fail. */
  readonly #sentTo = new Map<number, SentSnapshot>()
  /** Members whose last transfer broke. */
  readonly #broken = new Set<number>()
  readonly #sendings = new Map<number, Sending>()
  /** Members that refused a snapshot, with the tick at which to try again. */
  readonly #refusedUntil = new Map<number, number>()
  /** Members that have stored a snapshot, with the tick until which they may still be installing it. */
  readonly #installsUntil = new Map<number, number>()
  #tick = 0
  #isOver = false

  constructor(options: SnapshotTransferOptions) {
    this.#options = options
  }

  /** The current or last snapshot sent to a member, or `undefined` if there was none or it failed. */
  sentTo(nodeId: number): SentSnapshot | undefined {
    return this.#sentTo.get(nodeId)
  }

  /**
   * Streams a checkpoint to `message.to`. Resumes an interrupted transfer, or else sends the newest
   * checkpoint, which may be newer than the one in the message.
   */
  send(message: Message): void {
    const { groupId, transport, members, note } = this.#options
    const { to } = message
    if ((this.#installsUntil.get(to) ?? 0) > this.#tick) {
      this.#wait(to)
      return
    }
    const sending = this.#keptFor(to) ?? this.#newest()
    sending.untilTick = undefined
    sending.readerCount += 1
    this.#sendings.set(to, sending)
    const { position } = sending
    const { index } = position
    this.#sentTo.set(to, { index, isUnderWay: true })
    this.#refusedUntil.delete(to)
    const snapshot = snapshotOf({ position, members: members() })
    let isAccepted = false
    const source = this.#source(sending, () => {
      if (!isAccepted) note({ type: 'snapshot_sent', to, index, reason: this.#reasonOf(to) })
      isAccepted = true
      sending.isAccepted = true
    })
    transport.sendSnapshot(groupId, { ...message, snapshot }, source.pages()).then(
      () => this.#arrived(to, sending),
      (error: unknown) => {
        if (error instanceof TransportError && error.code === 'snapshot_refused') this.#refused(to, sending)
        else this.#brokeOff(to, sending, { error, damage: source.damage() })
      },
    )
  }

  /** Call this on election. Snapshots sent in an earlier term say nothing about what members need now. */
  elected(): void {
    for (const [to, { isUnderWay }] of this.#sentTo) if (!isUnderWay) this.#sentTo.delete(to)
  }

  #newest(): Sending {
    const { store, groupId } = this.#options
    const view = store.view()
    const position = readCheckpoint(view, groupId)
    if (position === undefined) throw corrupt('checkpoint', 'it is not there')
    return { view, position, readerCount: 0, untilTick: undefined, isAccepted: false }
  }

  /**
   * Returns the interrupted transfer to this member, if the log still has the entries after its checkpoint.
   */
  #keptFor(to: number): Sending | undefined {
    const kept = this.#sendings.get(to)
    if (kept === undefined || kept.position.index >= this.#options.firstIndex() - 1) return kept
    this.#drop(to, kept)
    return undefined
  }

  /** Produces the history that the receiver lacks, then the state rows that it lacks. */
  #source(
    { view }: Sending,
    answered: () => void,
  ): { pages: () => SnapshotSource; damage: () => StoreError | undefined } {
    const { groupId, pause } = this.#options
    let damage: StoreError | undefined
    let answer: Uint8Array = new Uint8Array()
    const asked = (question: Question): SnapshotQuestion => ({
      question: encodeQuestion(question),
      answered: (bytes) => {
        answer = bytes
        answered()
      },
    })
    const goOnAfter = () => (answer.length === 0 ? undefined : answer)
    async function* pages() {
      try {
        yield asked('history')
        for await (const offer of offersOf(view, groupId, { after: goOnAfter(), pause })) {
          yield asked({ offer: encodeOffer(offer) })
          yield* wantedPages(view, groupId, { offer, wants: answer })
        }
        yield asked('rows')
        yield* statePages(view, groupId, { after: goOnAfter(), pause })
      } catch (error) {
        if (error instanceof StoreError) damage = error
        throw error
      }
    }
    return { pages, damage: () => damage }
  }

  #arrived(to: number, sending: Sending): void {
    this.#readNoMore(to, sending, false)
    this.#sentTo.set(to, { index: sending.position.index, isUnderWay: false })
    this.#broken.delete(to)
    this.#installsUntil.set(to, this.#tick + this.#options.refusedTicks)
    this.#options.sent(to, true)
  }

  /**
   * Postpones a snapshot that a stale rejection may have triggered. The next response shows if it is needed.
   */
  #wait(to: number): void {
    const stored = this.#sentTo.get(to)
    this.#sentTo.set(to, { index: stored?.index ?? this.#options.firstIndex() - 1, isUnderWay: true })
    this.#refusedUntil.set(to, this.#tick + this.#options.refusedTicks)
  }

  /**
   * The member is receiving or installing another snapshot, such as a former leader's. Keep the whole log for
   * it and try again later, when it may no longer need a snapshot.
   */
  #refused(to: number, sending: Sending): void {
    this.#readNoMore(to, sending, sending.isAccepted)
    this.#sentTo.set(to, { index: this.#options.firstIndex() - 1, isUnderWay: true })
    this.#refusedUntil.set(to, this.#tick + this.#options.refusedTicks)
  }

  /** Keeps the checkpoint and the log after it for a while, so that the next transfer can resume. */
  #brokeOff(to: number, sending: Sending, { error, damage }: Break): void {
    const { note, sent, failed } = this.#options
    this.#readNoMore(to, sending, true)
    this.#broken.add(to)
    note({ type: 'snapshot_broken', to, index: sending.position.index, cause: causeOf(error) })
    if (damage !== undefined) failed(damage)
    else sent(to, false)
  }

  /** Abandons expired interrupted transfers, and lets Raft retry the members that refused a snapshot. */
  expire(tick: number): void {
    this.#tick = tick
    for (const [to, until] of this.#installsUntil) if (until <= tick) this.#installsUntil.delete(to)
    for (const [to, until] of this.#refusedUntil) {
      if (until > tick) continue
      this.#refusedUntil.delete(to)
      const sent = this.#sentTo.get(to)
      if (sent !== undefined) this.#sentTo.set(to, { ...sent, isUnderWay: false })
      this.#options.sent(to, false)
    }
    for (const [to, sending] of this.#sendings) {
      if (sending.untilTick === undefined || sending.untilTick > tick || sending.readerCount > 0) continue
      this.#drop(to, sending)
      this.#sentTo.delete(to)
    }
  }

  /** Drops all transfers because the replica is stopping. */
  end(): void {
    this.#isOver = true
    for (const [to, sending] of this.#sendings) this.#drop(to, sending)
  }

  /**
   * Releases a transfer's hold on the view. A resumable view is kept, unless another transfer completed it.
   */
  #readNoMore(to: number, sending: Sending, mayGoOn: boolean): void {
    sending.readerCount -= 1
    if (mayGoOn && !this.#isOver && this.#sendings.get(to) === sending) {
      sending.untilTick = this.#tick + this.#options.resumeTicks
    } else this.#drop(to, sending)
  }

  /** The view is closed once nobody reads it. */
  #drop(to: number, sending: Sending): void {
    if (this.#sendings.get(to) === sending) this.#sendings.delete(to)
    if (sending.readerCount === 0) sending.view.close()
  }

  #reasonOf(nodeId: number): SnapshotReason {
    if (this.#broken.has(nodeId)) return 'broken'
    return this.#options.isNew(nodeId) ? 'new_member' : 'compacted'
  }
}

function causeOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
