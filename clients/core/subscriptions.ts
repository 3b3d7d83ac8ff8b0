/**
 * A session's auction watches, and the `subscribe` frames that restore them on every new socket.
 *
 * Watches are subscribed at a rate of at most `subscribesMax` per `turnMs`, because thousands of frames at
 * once would delay bids and exceed the server's per-socket limit. `watch.ts` keeps each auction's events in
 * order. Source: spec CLIENT10 to CLIENT12, CLIENT18.
 */

import type { AuctionView } from '../../protocol/auction-view.ts'
import type { ClientFrame } from '../../protocol/client-frames.ts'
import { isRetried } from '../../protocol/frame-errors.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { resumedAuctionsMax } from '../../protocol/limits.ts'
import type { PrivateEventFrame, PublicEventFrame, ServerFrameOf } from '../../protocol/server-frames.ts'
import type { Random } from './ports.ts'
import { type CurrentListener, type Since, Watch, type WatchListener } from './watch.ts'

const subscribesMax = 16
const turnMs = 40
/**
 * The limit on `subscribe` frames in flight. An overloaded server closes sockets that have more than 64
 * waiting (LOAD7).
 */
const unansweredMax = 48
/** The base delay before a refused `subscribe` is retried, if the server gives no `retryAfterMs`. */
const repeatMs = 500
/** The longest base delay before a snapshot that no leader confirmed is requested again. */
const confirmMsMax = 4_000
/** A lot is about to close from this long before its deadline. */
const nearCloseMs = 30_000

export interface SubscriptionsOptions {
  readonly random: Random
  readonly nextFrameId: () => number
  readonly isOpen: () => boolean
  /** Sends a frame. Returns false if no socket is open. */
  readonly send: (frame: ClientFrame) => boolean
  /** Starts a timer that is cancelled when the socket closes. */
  readonly later: (delayMs: number, fire: () => void) => void
}

export class Subscriptions {
  readonly #options: SubscriptionsOptions
  readonly #watches = new Map<AuctionId, Watch>()
  /** Watches that are not yet subscribed on this socket. */
  readonly #waiting = new Set<Watch>()
  /** How many more frames may be sent in the current `turnMs` interval. */
  #left = subscribesMax
  /** Subscriptions that are waiting for a response on this socket, by frame id. */
  readonly #unanswered = new Map<number, AuctionId>()
  #isLive = false
  /** The `resume` frame in flight, with the ids of its entries. */
  #resuming: { readonly id: number; readonly entries: readonly number[] } | undefined

  constructor(options: SubscriptionsOptions) {
    this.#options = options
  }

  /** Watches an auction until the returned function is called. */
  watch(
    auctionId: AuctionId,
    listener: WatchListener,
    onCurrent?: CurrentListener,
    isFresh = false,
  ): () => void {
    let watch = this.#watches.get(auctionId)
    if (watch === undefined) {
      watch = new Watch(auctionId)
      watch.setLive(this.#isLive)
      this.#watches.set(auctionId, watch)
      watch.add(listener, onCurrent)
      this.#enqueue(watch)
    } else if (isFresh && watch.view !== undefined) {
      watch.addAtNextSnapshot(listener, onCurrent)
      this.#enqueue(watch)
    } else watch.add(listener, onCurrent)
    const watched = watch
    return () => {
      if (!watched.remove(listener) || this.#watches.get(auctionId) !== watched) return
      this.#watches.delete(auctionId)
      this.#options.send({ type: 'unsubscribe', id: this.#options.nextFrameId(), auctionId })
    }
  }

  viewOf(auctionId: AuctionId): AuctionView | undefined {
    return this.#watches.get(auctionId)?.view
  }

  /** Whether a watched lot is about to close, or is on the block in a live sale, where it can close at any moment. */
  hasLotNearClose(serverNowMs: number): boolean {
    return [...this.#watches.values()].some(
      ({ view }) => view?.status === 'open' && (view.live || view.closesAt - serverNowMs <= nearCloseMs),
    )
  }

  /** Subscribes every watch on a socket that has just opened, starting with the lots that close first. */
  resume(inOneFrame = false): void {
    const closesAt = ({ view }: Watch): number => (view?.status === 'open' ? view.closesAt : Number.MAX_VALUE)
    const watches = [...this.#watches.values()].sort((a, b) => closesAt(a) - closesAt(b))
    const known = watches.filter(({ since }) => since !== undefined).slice(0, resumedAuctionsMax)
    const together = inOneFrame && known.length > 1 ? known : []
    if (together.length > 0) this.#resumeTogether(together)
    for (const watch of watches) if (!together.includes(watch)) this.#enqueue(watch)
  }

  #resumeTogether(watches: readonly Watch[]): void {
    const { nextFrameId, send } = this.#options
    const auctions = watches.map(({ auctionId, since }) => ({
      id: nextFrameId(),
      auctionId,
      since: since as Since,
    }))
    for (const { auctionId, id } of auctions) this.#unanswered.set(id, auctionId)
    this.#resuming = { id: nextFrameId(), entries: auctions.map(({ id }) => id) }
    send({ type: 'resume', id: this.#resuming.id, auctions })
  }

  /** Settles the entries of `resume` that got no response of their own. After a refusal, each is subscribed by itself. */
  onAllResumed(isRefused = false): void {
    for (const id of this.#resuming?.entries ?? []) {
      const watch = this.#answered(id)
      if (watch === undefined) continue
      const { hasGap, since } = watch
      if (isRefused || hasGap || since === undefined) this.#enqueue(watch)
      else watch.resumed(since)
    }
    this.#resuming = undefined
  }

  /** Clears the state of a lost socket. The session has already cancelled its timers. */
  reset(): void {
    this.#unanswered.clear()
    this.#waiting.clear()
    this.#left = subscribesMax
    for (const watch of this.#watches.values()) watch.asked()
  }

  /** Tells every watch whether frames are arriving from a server that is not cut off. */
  setLive(isLive: boolean): void {
    this.#isLive = isLive
    for (const watch of this.#watches.values()) {
      watch.setLive(isLive)
      this.#confirm(watch)
    }
  }

  /** Ends all watches. */
  clear(): void {
    this.#watches.clear()
  }

  onSubscribed(frame: ServerFrameOf<'subscribed'>): void {
    const watch = this.#answered(frame.replyTo)
    watch?.subscribed(frame)
    if (watch === undefined || watch.unconfirmedCount === 0) return

    const { later, random } = this.#options
    const stepMs = Math.min(confirmMsMax, repeatMs * watch.unconfirmedCount)
    later(stepMs * (1 + random()), () => this.#confirm(watch))
  }

  /** Requests another snapshot if no leader confirmed the last one. A server that is cut off is not asked. */
  #confirm(watch: Watch): void {
    if (this.#isLive && watch.unconfirmedCount > 0 && !watch.isAsking) this.#enqueue(watch)
  }

  onResumed(frame: ServerFrameOf<'resumed'>): void {
    this.#answered(frame.replyTo)?.resumed(frame)
  }

  /**
   * Whether a private event is new. Only watched auctions need the check, because only their events are
   * replayed.
   */
  isNewOwn(frame: PrivateEventFrame): boolean {
    // The server never replays these types, and several of them may share a `seq`.
    if (frame.type === 'ranked' || frame.type === 'offer_made' || frame.type === 'terms_corrected')
      return true
    return this.#watches.get(frame.auctionId)?.isNewOwn(frame) ?? true
  }

  onEvent(frame: PublicEventFrame): void {
    const watch = this.#watches.get(frame.auctionId)
    if (watch?.event(frame) === true) this.#subscribe(watch)
  }

  onResync(frame: ServerFrameOf<'resync'>): void {
    const watch = this.#watches.get(frame.auctionId)
    if (watch?.resync(frame) === true) this.#subscribe(watch)
  }

  /** Handles an error response to `subscribe`. Returns false if the error belongs to another request. */
  onError(error: ServerFrameOf<'error'>): boolean {
    if (this.#resuming !== undefined && error.replyTo === this.#resuming.id) {
      this.onAllResumed(true)
      return true
    }
    const watch = this.#answered(error.replyTo)
    if (watch === undefined) return false
    if (isRetried(error.code)) {
      const delayMs = error.retryAfterMs ?? Math.round(repeatMs * (1 + this.#options.random()))
      this.#options.later(delayMs, () => {
        if (this.#watches.get(watch.auctionId) === watch) this.#subscribe(watch)
      })
    } else {
      this.#watches.delete(watch.auctionId)
      watch.refused(error.code, error.message)
    }
    return true
  }

  #enqueue(watch: Watch): void {
    if (!this.#options.isOpen()) return
    this.#waiting.add(watch)
    this.#subscribeWaiting()
  }

  /**
   * Subscribes as many waiting watches as the limits allow. The first frame of an interval starts the timer
   * for the next interval.
   */
  #subscribeWaiting(): void {
    for (const watch of this.#waiting) {
      if (this.#left === 0 || this.#unanswered.size >= unansweredMax) return
      this.#waiting.delete(watch)
      if (this.#watches.get(watch.auctionId) !== watch) continue
      this.#left -= 1
      this.#subscribe(watch)
      if (this.#left !== subscribesMax - 1) continue
      this.#options.later(turnMs, () => {
        this.#left = subscribesMax
        this.#subscribeWaiting()
      })
    }
  }

  #subscribe(watch: Watch): void {
    watch.asked()
    const id = this.#options.nextFrameId()
    const { auctionId, since } = watch
    const frame = { type: 'subscribe', id, auctionId } as const
    if (this.#options.send(since === undefined ? frame : { ...frame, since }))
      this.#unanswered.set(id, auctionId)
  }

  /** Marks a `subscribe` as answered, sends any that were waiting, and returns the watch. */
  #answered(replyTo: unknown): Watch | undefined {
    const auctionId = this.#unanswered.get(replyTo as number)
    if (auctionId === undefined) return undefined
    this.#unanswered.delete(replyTo as number)
    this.#subscribeWaiting()
    return this.#watches.get(auctionId)
  }
}
