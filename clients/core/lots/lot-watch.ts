/**
 * One lot as a store for user interfaces: an immutable snapshot, and a subscription to its changes. It fits React's
 * `useSyncExternalStore` as it is.
 *
 * Source: spec CLIENT52.
 */

import type { AuctionView, LotOutcome } from '../../../protocol/auctions/auction-view.ts'
import type { FrameErrorCode } from '../../../protocol/socket/frame-errors.ts'
import type { ClientError } from '../errors.ts'
import { type Notify, visitEach } from '../listeners.ts'
import { Opaque } from '../opaque.ts'
import type { WatchEvent, Watcher } from './watch.ts'

/**
 * Where the reader stands. `bid` is a sealed or absentee bid, which neither leads nor trails yet. `outbid` stays after a
 * close that another bidder has won.
 */
export type LotStanding = 'none' | 'bid' | 'leading' | LotOutcome['type']

export interface LotSnapshot {
  /** Undefined until the server has answered. */
  readonly auction: AuctionView | undefined
  readonly standing: LotStanding
  /** How the lot has ended for the reader. */
  readonly outcome: LotOutcome | undefined
  /** False while the rest may be out of date. Do not show a lead then. */
  readonly isLive: boolean
  /** Why the server has refused the watch, for example `auction_not_found`. */
  readonly refusal: { readonly code: FrameErrorCode; readonly message: string } | undefined
  /** Why the session has closed by itself, such as a refused token, or why it cannot connect or fetch a token. */
  readonly error?: ClientError | undefined
}

const unloaded: LotSnapshot = Object.freeze({
  auction: undefined,
  standing: 'none',
  outcome: undefined,
  isLive: false,
  refusal: undefined,
})

/** Sums up a view's `you` and `outcome` in one word. */
export function findStanding({ outcome, you }: AuctionView): LotStanding {
  if (outcome !== undefined) return outcome.type
  if (you === undefined) return 'none'
  if (you.status === 'none') return (you.maxBid ?? you.commitment ?? you.bids) === undefined ? 'none' : 'bid'
  return you.status === 'winning' ? 'leading' : you.status === 'lost' ? 'outbid' : you.status
}

type StartWatch = (watcher: Watcher) => () => void

export class LotWatch extends Opaque {
  readonly #start: StartWatch
  readonly #isCurrent: () => boolean
  readonly #notify: Notify
  readonly #subscribers = new Set<{ readonly onChange: () => void }>()
  #snapshot = unloaded
  #stop: (() => void) | undefined

  /** Use `session.lot`. */
  constructor(start: StartWatch, isCurrent: () => boolean, notify: Notify) {
    super()
    this.#start = start
    this.#isCurrent = isCurrent
    this.#notify = notify
  }

  get hasSubscribers(): boolean {
    return this.#subscribers.size > 0
  }

  /** Returns the same object until something changes. */
  readonly getSnapshot = (): LotSnapshot => this.#snapshot

  /** The snapshot before anything has loaded. React needs it to render on a server, and to hydrate that HTML. */
  readonly getServerSnapshot = (): LotSnapshot => unloaded

  /** Calls `onChange` after each change, until the returned function is called. The lot is watched while it has a subscriber. */
  readonly subscribe = (onChange: () => void): (() => void) => {
    const subscriber = { onChange }
    if (this.#subscribers.add(subscriber).size === 1)
      this.#stop = this.#start({
        listener: (event) => this.#take(event),
        onCurrent: () => this.#isCurrent() === this.#snapshot.isLive || this.#update({}),
        isEager: true,
      })

    return () => {
      if (!this.#subscribers.delete(subscriber) || this.hasSubscribers) return
      this.#stop?.()
      const { error } = this.#snapshot
      this.#snapshot = unloaded
      this.setError(error)
    }
  }

  /** For the session's use. */
  setError(error: ClientError | undefined): void {
    if (error !== this.#snapshot.error) this.#update({ error })
  }

  #take(event: WatchEvent): void {
    if (event.type === 'refused') this.#update({ refusal: { code: event.code, message: event.message } })
    else {
      const { auction } = event
      this.#update({ auction, standing: findStanding(auction), outcome: auction.outcome, refusal: undefined })
    }
  }

  #update(changes: Partial<LotSnapshot>): void {
    this.#snapshot = Object.freeze({ ...this.#snapshot, ...changes, isLive: this.#isCurrent() })
    visitEach(this.#subscribers, ({ onChange }) => this.#notify(onChange, undefined))
  }
}
