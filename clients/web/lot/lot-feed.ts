/**
 * Keeps one auction's state up to date for the components that show it.
 *
 * Events become actions for the reducer in `lot-model.ts`, and each new state is published in a signal.
 */
import { signal } from '@preact/signals'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { AuctionId } from '../../../protocol/ids.ts'
import { viewAt, type WatchEvent } from '../../core/index.ts'
import { CardLoader } from '../auction/card-loader.ts'
import { emptyLot, isStale, type LotAction, type LotState, lotReducer } from '../auction/lot-model.ts'
import type { LotApp } from '../base/app.ts'
import { staleMark } from '../base/stale-mark.ts'
import { throttled } from '../base/throttle.ts'
import { LotRequests } from './lot-requests.ts'

const idleMs = 1_000

/** Only the history says which bids are the reader's, if the first came from another device or through a clerk. */
const hasBidElsewhere = (before: LotState, { you }: LotState): boolean =>
  before.auction !== undefined &&
  before.pending === undefined &&
  before.outcome?.type !== 'bid_accepted' &&
  before.you.status === 'none' &&
  you.status !== 'none'

export class LotFeed {
  /** The state on the screen. During a flood of bids it changes ten times per second. */
  readonly state = signal<LotState>(emptyLot)
  /** The count of watchers that came with the snapshot. */
  readonly watchers = signal<number | undefined>(undefined)
  readonly app: LotApp
  readonly auctionId: AuctionId
  readonly requests: LotRequests
  readonly #isOpen = signal(false)
  readonly #publishSoon = throttled(() => this.#publish())
  readonly #history = new CardLoader(() => this.requests.loadHistory())
  #latest: LotState = emptyLot
  #hasLeft = false

  constructor(app: LotApp, auctionId: AuctionId) {
    this.app = app
    this.auctionId = auctionId
    this.requests = new LotRequests(app, auctionId, {
      state: () => this.#latest,
      dispatch: (action) => this.#dispatch(action),
      hasLeft: () => this.#hasLeft,
    })
  }

  /** Whether a bid can be sent, and the screen shows what it would be a bid against. */
  get isConnected(): boolean {
    return this.#isOpen.value && !isStale(this.state.value)
  }

  /** Starts watching the auction. Returns a function that stops it. */
  start(): () => void {
    const { session, ticker } = this.app
    const lot = session.lot(this.auctionId)
    let heardMs = session.serverNowMs()
    const mark = staleMark({
      stale: () => this.#dispatch({ type: 'stale', sinceMs: heardMs }),
      current: () => this.#dispatch({ type: 'current' }),
    })
    this.#isOpen.value = session.state.name === 'open'
    const ends = [
      session.watch(
        this.auctionId,
        (event) => this.#onWatchEvent(event),
        (isCurrent) => {
          if (!isCurrent) heardMs = session.serverNowMs() - session.silentMs
          mark.setCurrent(isCurrent)
        },
        { fresh: true, recent: true },
      ),
      lot.subscribe(() => {
        const you = lot.getSnapshot().auction?.you
        if (you !== undefined && you !== this.#latest.you) this.#dispatch({ type: 'standing', you })
      }),
      session.on('state', ({ name }) => {
        this.#isOpen.value = name === 'open'
      }),
      ticker.add((nowMs) => this.#fall(nowMs)),
    ]
    return () => {
      this.#hasLeft = true
      this.#history.stop()
      mark.leave()
      for (const end of ends) end()
    }
  }

  #onWatchEvent(event: WatchEvent): void {
    if (event.type === 'refused') this.#dispatch({ type: 'refused', code: event.code })
    else if (event.type === 'event')
      this.#dispatch({ type: 'event', auction: event.auction, event: event.event })
    else {
      const { auction, isRefresh, recent } = event
      this.watchers.value = recent?.watchers ?? this.watchers.peek()
      this.#dispatch({ type: 'snapshot', auction })
      if (!isRefresh && !(recent && this.requests.takeRecent(recent))) this.#history.request()
    }
  }

  #dispatch(action: LotAction): void {
    const before = this.#latest
    this.#latest = lotReducer(before, action)
    if (hasBidElsewhere(before, this.#latest)) this.#history.request()

    // Bids can arrive by the hundred, so they are throttled. A change in the reader's standing is not.
    const isBid = action.type === 'event' && action.event.type === 'bid_placed'
    if (isBid && this.#latest.you.status === this.state.peek().you.status) this.#publishSoon()
    else this.#publish()
  }

  #publish(): void {
    if (this.#hasLeft) return
    const { auction } = this.#latest
    if (auction?.schedule !== undefined) this.app.ticker.refresh()
    this.state.value = this.#latest
  }

  /** Updates a price that falls with the clock, and returns the milliseconds until its next step. */
  #fall(nowMs: number): number {
    const { auction } = this.#latest
    if (auction === undefined) return idleMs
    const { view, nextMs } = viewAt(auction, nowMs)
    if (view !== auction) {
      this.#latest = { ...this.#latest, auction: view }
      this.state.value = this.#latest
    }
    return nextMs
  }
}

/** Watches an auction, with its bids and the reader's standing, while the component is mounted. */
export function useLotFeed(app: LotApp, auctionId: AuctionId): LotFeed {
  const feed = useMemo(() => new LotFeed(app, auctionId), [app.session, auctionId])
  useLayoutEffect(() => feed.start(), [feed])
  return feed
}
