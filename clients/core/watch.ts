/**
 * The state of one watched auction: its view, its last event, and what to request after a gap.
 *
 * Listeners get a snapshot first, then events with consecutive `seq` numbers and no duplicates. After a gap,
 * a `resync` or a reconnect, the session subscribes again from the last event. If the server cannot resume
 * from there, it sends a new snapshot. A snapshot from another timeline (after a restore) replaces the view,
 * whatever its `seq`.
 *
 *   asking ──subscribed──▶ live ──gap, resync──▶ asking          (a new socket: asking)
 *          ──resumed────▶
 */
import type { AuctionView } from '../../protocol/auction-view.ts'
import type { FrameErrorCode } from '../../protocol/frame-errors.ts'
import { type AuctionId, timelineOf } from '../../protocol/ids.ts'
import type { PublicEventFrame, ServerFrameOf } from '../../protocol/server-frames.ts'
import { applyEvent } from './auction-state.ts'

/** The events that a watch listener receives. `auction` is the updated view. */
export type WatchEvent =
  /**
   * The first event of a watch. It is sent again, with `missed` set, if the server did not replay missed
   * events.
   */
  | { readonly type: 'snapshot'; readonly auction: AuctionView; readonly missed: boolean }
  | { readonly type: 'event'; readonly auction: AuctionView; readonly event: PublicEventFrame }
  /** The server refused the watch. No more events follow. */
  | { readonly type: 'refused'; readonly code: FrameErrorCode; readonly message: string }

export type WatchListener = (event: WatchEvent) => void

/**
 * Called with false when the view may be out of date, and with true when it has caught up. The first view
 * counts as current, unless a call with false follows it immediately.
 */
export type CurrentListener = (isCurrent: boolean) => void

/** If more events than this were missed, a snapshot is requested instead, because it is smaller. */
const replayMax = 500

/** The server replays at most this many private events, so older ones need not be remembered. */
const ownSeqsMax = 256

export interface Since {
  readonly epoch: number
  readonly seq: number
}

export class Watch {
  readonly auctionId: AuctionId
  readonly #listeners = new Map<WatchListener, CurrentListener | undefined>()
  /** Listeners that start with the next snapshot. */
  readonly #joining = new Map<WatchListener, CurrentListener | undefined>()
  #view: AuctionView | undefined
  /** The last event that the listener saw. */
  #last: Since | undefined
  #isAsking = true
  #isSnapshotDue = false
  /** Whether frames are arriving from the server. */
  #isLive = true
  /** The `seq` that the view must reach to be current, taken from the response to `subscribe`. */
  #dueSeq = 0
  #isCurrent = true
  /** How many snapshots in a row no leader has confirmed. */
  unconfirmedCount = 0
  /** Whether events were left out since the last `subscribe` was sent. */
  hasGap = false
  /** The type of the last private event at each recent `seq`, for dropping duplicates. */
  readonly #ownSeqs = new Map<number, string>()

  constructor(auctionId: AuctionId) {
    this.auctionId = auctionId
  }

  /** Adds a listener. If there is a view already, the listener immediately gets it as a snapshot. */
  add(listener: WatchListener, onCurrent?: CurrentListener): void {
    this.#listeners.set(listener, onCurrent)
    if (this.#view === undefined) return
    listener({ type: 'snapshot', auction: this.#view, missed: false })
    if (!this.#isCurrent) onCurrent?.(false)
  }

  /** Adds a listener that needs the bidder's current standing, which events do not keep up to date. */
  addAtNextSnapshot(listener: WatchListener, onCurrent?: CurrentListener): void {
    this.#joining.set(listener, onCurrent)
  }

  #admitJoining(): void {
    for (const [listener, onCurrent] of this.#joining) {
      this.#joining.delete(listener)
      this.add(listener, onCurrent)
    }
  }

  /** Removes a listener; `true` when none is left. */
  remove(listener: WatchListener): boolean {
    this.#listeners.delete(listener)
    this.#joining.delete(listener)
    return this.#listeners.size + this.#joining.size === 0
  }

  #tell(event: WatchEvent): void {
    for (const listener of [...this.#listeners.keys()]) listener(event)
  }

  /** The latest view. Undefined until the first snapshot. */
  get view(): AuctionView | undefined {
    return this.#view
  }

  /** The position from which the next `subscribe` resumes. Undefined if a snapshot is needed. */
  get since(): Since | undefined {
    const needsSnapshot = this.#isSnapshotDue || this.#joining.size > 0 || this.unconfirmedCount > 0
    return needsSnapshot ? undefined : this.#last
  }

  /** Whether the watch is waiting for a response to `subscribe`. */
  get isAsking(): boolean {
    return this.#isAsking
  }

  /** Call when a `subscribe` is sent, or has to be sent on the next socket. */
  asked(): void {
    this.hasGap = false
    this.#isAsking = true
    this.#judge()
  }

  /** Records whether frames are arriving from the server. */
  setLive(isLive: boolean): void {
    this.#isLive = isLive
    this.#judge()
  }

  #judge(): void {
    const reached = this.#last?.seq ?? -1
    const isCurrent =
      this.#isLive && !this.#isAsking && this.unconfirmedCount === 0 && reached >= this.#dueSeq
    // Before the first view there is nothing that could be out of date.
    if (this.#view === undefined || isCurrent === this.#isCurrent) return
    this.#isCurrent = isCurrent
    for (const onCurrent of [...this.#listeners.values()]) onCurrent?.(isCurrent)
  }

  subscribed(frame: ServerFrameOf<'subscribed'>): void {
    const missed = this.#last !== undefined && (frame.seq > this.#last.seq || this.#isOther(frame))
    const isRepeat = frame.possiblyStale && this.unconfirmedCount > 0 && !missed
    const isNews = this.#last === undefined || frame.seq >= this.#last.seq || this.#isOther(frame)
    this.unconfirmedCount = frame.possiblyStale ? this.unconfirmedCount + 1 : 0
    this.#isAsking = false
    this.#isSnapshotDue = false
    if (this.#isOther(frame)) this.#ownSeqs.clear()
    if (isNews && !isRepeat) {
      this.#view = frame.auction
      this.#last = { epoch: frame.epoch, seq: frame.seq }
      this.#tell({ type: 'snapshot', auction: frame.auction, missed })
    }
    this.#dueSeq = 0
    this.#judge()
    this.#admitJoining()
  }

  /**
   * Whether the epoch is from another timeline. After a restore or recovery, the server may lack events that
   * this watch has seen.
   */
  #isOther({ epoch }: Since): boolean {
    return this.#last !== undefined && timelineOf(epoch) !== timelineOf(this.#last.epoch)
  }

  /** The server is about to replay the missed events. They go up to at least `youSeq`. */
  resumed({ seq, youSeq = seq }: Pick<ServerFrameOf<'resumed'>, 'seq' | 'youSeq'>): void {
    this.#isAsking = false
    this.#isSnapshotDue = false
    this.#dueSeq = youSeq
    this.#judge()
  }

  /**
   * Whether a private event is new. The server may replay some on resuming. A corrected result has the `seq`
   * of the close, so its type tells it from the earlier one.
   */
  isNewOwn({ seq, type }: { readonly seq: number; readonly type: string }): boolean {
    if (this.#ownSeqs.get(seq) === type) return false
    this.#ownSeqs.set(seq, type)
    if (this.#ownSeqs.size > ownSeqsMax) this.#ownSeqs.delete(Math.min(...this.#ownSeqs.keys()))
    return true
  }

  refused(code: FrameErrorCode, message: string): void {
    for (const listener of this.#joining.keys()) listener({ type: 'refused', code, message })
    this.#tell({ type: 'refused', code, message })
  }

  /**
   * Applies an event. Returns true if `subscribe` must be sent again, because events are missing or the
   * bidder's standing is out of date.
   */
  event(frame: PublicEventFrame): boolean {
    if (this.#last === undefined || this.#view === undefined) return false
    if (frame.seq <= this.#last.seq) return false
    if (frame.seq > this.#last.seq + 1) {
      this.hasGap = true
      this.#isSnapshotDue = frame.seq - this.#last.seq > replayMax
      return !this.#isAsking
    }
    this.#last = { epoch: frame.epoch, seq: frame.seq }
    this.#view = applyEvent(this.#view, frame)
    this.#tell({ type: 'event', auction: this.#view, event: frame })
    this.#judge()
    // No private event announces who leads after a retraction, so a bidder needs a snapshot to learn their
    // standing.
    const mayLeadAgain = frame.type === 'bid_retracted' && (this.#view.you?.status ?? 'none') !== 'none'
    if (mayLeadAgain) this.#isSnapshotDue = true
    return mayLeadAgain && !this.#isAsking
  }

  /** Handles the server's notice that it skipped events. Returns true if `subscribe` must be sent again. */
  resync(frame: ServerFrameOf<'resync'>): boolean {
    if (this.#last === undefined || frame.current <= this.#last.seq) return false
    this.hasGap = true
    this.#isSnapshotDue = frame.current - this.#last.seq > replayMax
    return !this.#isAsking
  }
}
