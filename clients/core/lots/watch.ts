/**
 * The state of one watched auction: its view, its last event, and what to request after a gap.
 *
 * Listeners get a snapshot first, then events with consecutive `seq` numbers and no duplicates. After a gap,
 * a `resync` or a reconnect, the session subscribes again from the last event. If the server cannot resume
 * from there, it sends a new snapshot. A snapshot from another timeline (after a restore) replaces the view,
 * whatever its `seq`. Every view has the reader's standing, which `own-standing.ts` keeps. To read that again, the session
 * subscribes quietly: listeners hear only of a difference, and the view stays current unless the response is late.
 *
 *   asking ──subscribed──▶ live ──gap, resync──▶ asking          (a new socket: asking)
 *          ──resumed────▶
 */

import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { RecentActivity } from '../../../protocol/auctions/bid-entry.ts'
import { type AuctionId, timelineOf } from '../../../protocol/ids.ts'
import type { FrameErrorCode } from '../../../protocol/socket/frame-errors.ts'
import type {
  PrivateEventFrame,
  PublicEventFrame,
  ServerFrameOf,
} from '../../../protocol/socket/server-frames.ts'
import { lastOf } from '../../../protocol/values/built-ins.ts'
import { type Notify, visitEach } from '../listeners.ts'
import { applyEvent, isEnded, outdatesView } from './auction-state.ts'
import { OwnStanding } from './own-standing.ts'

/** The events that a watch listener receives. `auction` is the updated view. */
export type WatchEvent =
  /**
   * The first event of a watch. It is sent again, with `missed` set, if the server did not replay missed
   * events. With `isRefresh`, the reader's standing or the lot's result has changed without an event.
   */
  | {
      readonly type: 'snapshot'
      readonly auction: AuctionView
      readonly missed: boolean
      readonly isRefresh?: true
      /** The latest bids and the count of watchers, if a watcher asked for them and the server sent them. */
      readonly recent?: RecentActivity
    }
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
const ownEventsMax = 256

export interface Since {
  readonly epoch: number
  readonly seq: number
}

export interface Watcher {
  readonly listener: WatchListener
  readonly onCurrent: CurrentListener | undefined
  /** Gets the standing from a bid's response at once, where others get it with the bid's event. */
  readonly isEager?: true
  readonly wantsRecent?: boolean
}

type Extra = { readonly recent: RecentActivity } | undefined

/** Compares JSON values, whatever the order of their fields. */
function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  const entries = Object.entries(a)
  return (
    entries.length === Object.keys(b).length &&
    entries.every(([name, value]) => isSame(value, b[name as never]))
  )
}

export class Watch {
  readonly auctionId: AuctionId
  readonly #notify: Notify
  readonly #watchers = new Set<Watcher>()
  /** Watchers that start with the next snapshot. */
  readonly #joining = new Set<Watcher>()
  #view: AuctionView | undefined
  #own = new OwnStanding()
  /** The last event that the listener saw. */
  #last: Since | undefined
  #isAsking = true
  /** Whether the `subscribe` in flight serves only to read the standing. */
  #isQuiet = false
  /** Whether that `subscribe` has stopped the events for too long. */
  #isLate = false
  #isSnapshotDue = false
  /** Whether an event has left out a change of the view, which the next quiet `subscribe` must read. */
  #isViewInDoubt = false
  /** Whether frames are arriving from the server. */
  #isLive = true
  /** The `seq` that the view must reach to be current, taken from the response to `subscribe`. */
  #dueSeq = 0
  /** What the watchers were last told. */
  #wasCurrent = true
  /** How many snapshots in a row no leader has confirmed. */
  unconfirmedCount = 0
  /** Whether events were left out since the last `subscribe` was sent. */
  hasGap = false
  /** The private events at each recent `seq`, for dropping duplicates. */
  readonly #ownEvents = new Map<number, PrivateEventFrame[]>()

  constructor(auctionId: AuctionId, notify: Notify) {
    this.auctionId = auctionId
    this.#notify = notify
  }

  /** Adds a watcher. If there is a view already, the watcher immediately gets it as a snapshot. */
  add(watcher: Watcher, extra?: Extra): void {
    this.#watchers.add(watcher)
    if (this.#view === undefined) return
    this.#notify(watcher.listener, { type: 'snapshot', auction: this.#view, missed: false, ...extra })
    if (!this.#wasCurrent) this.#notify(watcher.onCurrent, false)
  }

  addAtNextSnapshot(watcher: Watcher): void {
    this.#joining.add(watcher)
  }

  #admitJoining(extra: Extra): void {
    for (const watcher of this.#joining) {
      this.#joining.delete(watcher)
      this.add(watcher, extra)
    }
  }

  /** Removes a watcher; `true` when none is left. */
  remove(watcher: Watcher): boolean {
    this.#watchers.delete(watcher)
    this.#joining.delete(watcher)
    return this.#watchers.size + this.#joining.size === 0
  }

  #tell(event: WatchEvent, isEarly = false): void {
    visitEach(this.#watchers, ({ isEager, listener }) => {
      if (isEager || !isEarly) this.#notify(listener, event)
    })
  }

  /** The latest view. Undefined until the first snapshot. */
  get view(): AuctionView | undefined {
    return this.#view
  }

  get #hasEnded(): boolean {
    return this.#view !== undefined && isEnded(this.#view)
  }

  /** The position from which the next `subscribe` resumes. Undefined if a snapshot is needed. */
  get since(): Since | undefined {
    // Only a snapshot has the result of an ended lot, which staff can correct without an event.
    const needsResult = this.#isQuiet && (this.#hasEnded || this.#isViewInDoubt)
    const needsSnapshot = this.#isSnapshotDue || this.#joining.size > 0 || this.unconfirmedCount > 0
    return needsSnapshot || needsResult ? undefined : this.#last
  }

  /** Whether the watch is waiting for a response to `subscribe`. */
  get isAsking(): boolean {
    return this.#isAsking
  }

  get wantsRecent(): boolean {
    return !this.#isQuiet && [...this.#watchers, ...this.#joining].some(({ wantsRecent }) => wantsRecent)
  }

  get isQuiet(): boolean {
    return this.#isQuiet
  }

  /** Whether a quiet `subscribe` should be sent, to read the standing or the result again. */
  get needsRefresh(): boolean {
    return (this.#own.isInDoubt || this.#isViewInDoubt) && !this.#isAsking && this.#view !== undefined
  }

  get isCurrent(): boolean {
    const isAnswered = !this.#isAsking || (this.#isQuiet && !this.hasGap && !this.#isLate)
    const reached = this.#last?.seq ?? -1
    return this.#isLive && isAnswered && this.unconfirmedCount === 0 && reached >= this.#dueSeq
  }

  /** Call when a `subscribe` is sent, or has to be sent on the next socket. */
  asked(isQuiet = false): void {
    this.hasGap = false
    this.#isAsking = true
    this.#isQuiet = isQuiet
    this.#isLate = false
    this.#own.needsRead = false
    this.#judge()
  }

  /** Call when a quiet `subscribe` has waited too long. The server sends no events until it responds. */
  noteLate(): void {
    this.#isLate = true
    this.#judge()
  }

  /** Records whether frames are arriving from the server. */
  setLive(isLive: boolean): void {
    this.#isLive = isLive
    this.#judge()
  }

  #judge(): void {
    const { isCurrent } = this
    // Before the first view there is nothing that could be out of date.
    if (this.#view === undefined || isCurrent === this.#wasCurrent) return
    this.#wasCurrent = isCurrent
    visitEach(this.#watchers, ({ onCurrent }) => this.#notify(onCurrent, isCurrent))
  }

  /** `isUnasked`: a transport that polls has found a change. */
  subscribed(frame: ServerFrameOf<'subscribed'>, isUnasked = false): void {
    const extra = frame.recent && { recent: frame.recent }
    const isOther = this.#isOther(frame)
    const missed = this.#last !== undefined && (frame.seq > this.#last.seq || isOther)
    const isRepeat = frame.possiblyStale && this.unconfirmedCount > 0 && !missed
    const isNews = this.#last === undefined || frame.seq >= this.#last.seq || isOther
    const isRefresh = (this.#isQuiet || isUnasked) && !missed
    this.unconfirmedCount = frame.possiblyStale ? this.unconfirmedCount + 1 : 0
    this.#isAsking = false
    this.#isQuiet = false
    this.#isSnapshotDue = false
    this.#dueSeq = 0
    if (isOther) {
      this.#ownEvents.clear()
      this.#own = new OwnStanding()
    }

    if (isNews) this.#isViewInDoubt = false
    if (isNews && !isRepeat) {
      this.#own.onSnapshot(frame.auction)
      this.#last = { epoch: frame.epoch, seq: frame.seq }
      if (isRefresh) this.#refreshView(frame.auction)
      else {
        this.#view = this.#own.addTo(frame.auction)
        this.#tell({ type: 'snapshot', auction: this.#view, missed, ...extra })
      }
    }
    this.#judge()
    this.#admitJoining(extra)
  }

  /** Adds the latest standing to a view that has no new event, and tells the watchers if that changes anything. */
  #refreshView(view = this.#view, isEarly = false): void {
    const auction = view && this.#own.addTo(view)
    if (auction === undefined || isSame(auction, this.#view)) return
    this.#view = auction
    this.#tell({ type: 'snapshot', auction, missed: false, isRefresh: true }, isEarly)
  }

  /**
   * Whether the epoch is from another timeline. After a restore or recovery, the server may lack events that
   * this watch has seen.
   */
  #isOther({ epoch }: Since): boolean {
    return this.#last !== undefined && timelineOf(epoch) !== timelineOf(this.#last.epoch)
  }

  /** The server is about to replay the missed events. They go up to at least `youSeq`. */
  resumed({ seq, you, youSeq = seq }: Pick<ServerFrameOf<'resumed'>, 'seq' | 'you' | 'youSeq'>): void {
    const view = this.#view
    if (!this.#isQuiet || this.#isLate) this.#dueSeq = youSeq
    this.#isAsking = false
    this.#isQuiet = false
    this.#isSnapshotDue = false

    if (view !== undefined) {
      // A server says nothing of a bidder who has no bid.
      this.#own.onRead(you ?? (view.you && { status: 'none' }), youSeq, view)
      this.#own.needsRead ||= this.#hasEnded
      this.#showStanding(youSeq)
    }
    this.#judge()
  }

  /** A standing from after the view waits for its event, which is on its way. */
  #showStanding(seq: number): void {
    if (seq <= (this.#last?.seq ?? -1)) this.#refreshView()
  }

  /** The bidder may read a store as soon as the bid's promise resolves, so this standing does not wait for its event. */
  accepted(frame: ServerFrameOf<'bid_accepted'>): void {
    if (this.#view === undefined) this.#own.onRefresh(undefined)
    else this.#own.onAccepted(frame, this.#view)
    this.#refreshView(this.#view, frame.seq > (this.#last?.seq ?? 0))
  }

  /** Takes a private event, and returns whether it is new. The server may replay some on resuming. */
  heard(frame: PrivateEventFrame): boolean {
    const { seq, serverTime, type } = frame
    // The server never replays these types, and several of them may share a `seq`.
    const isLiveOnly = type === 'ranked' || type === 'offer_made' || type === 'terms_corrected'
    const earlier = isLiveOnly ? [] : (this.#ownEvents.get(seq) ?? [])
    if (!earlier.some((one) => one.type === type && one.serverTime === serverTime)) {
      this.#own.onPrivate(frame, this.#view)
      this.#showStanding(seq)
    }

    // A corrected result has the `seq` of the close, so its type tells it from the one before.
    if (lastOf(earlier)?.type === type) return false
    if (!isLiveOnly) this.#ownEvents.set(seq, [...earlier, frame].slice(-ownEventsMax))
    if (this.#ownEvents.size > ownEventsMax) this.#ownEvents.delete(Math.min(...this.#ownEvents.keys()))
    return true
  }

  refresh({ seq }: ServerFrameOf<'refresh'>): void {
    this.#own.onRefresh(seq)
  }

  refused(code: FrameErrorCode, message: string): void {
    for (const watcher of this.#joining) this.#watchers.add(watcher)
    this.#tell({ type: 'refused', code, message })
  }

  /**
   * Applies an event. Returns true if `subscribe` must be sent again, because events are missing or the
   * bidder's standing is out of date. `isTold`: the server sends `refresh` frames.
   */
  event(frame: PublicEventFrame, isTold: boolean): boolean {
    const before = this.#view
    if (this.#last === undefined || before === undefined || frame.seq <= this.#last.seq) return false
    if (frame.seq > this.#last.seq + 1) return this.#noteGap(frame.seq - this.#last.seq)

    const after = applyEvent(before, frame)
    this.#last = { epoch: frame.epoch, seq: frame.seq }
    this.#own.onEvent(frame, before, after, isTold)
    if (outdatesView(before, frame)) this.#isViewInDoubt = true
    this.#view = this.#own.addTo(after)
    this.#tell({ type: 'event', auction: this.#view, event: frame })
    this.#judge()

    // A retraction can give the lead back or remove the reader's bid, so the view is not current until a snapshot says which.
    const mayLeadAgain = frame.type === 'bid_retracted' && (before.you?.status ?? 'none') !== 'none'
    if (mayLeadAgain) this.#isSnapshotDue = true
    return mayLeadAgain && !this.#isAsking
  }

  /** Handles the server's notice that it skipped events. Returns true if `subscribe` must be sent again. */
  resync(frame: ServerFrameOf<'resync'>): boolean {
    if (this.#last === undefined || frame.current <= this.#last.seq) return false
    return this.#noteGap(frame.current - this.#last.seq)
  }

  #noteGap(count: number): boolean {
    this.hasGap = true
    this.#isSnapshotDue = count > replayMax
    this.#judge()
    return !this.#isAsking
  }
}
