/**
 * Follows each bid until it is accepted or not placed, on whichever page the bidder is, and across a reload.
 *
 * A prompt response is left to the page that sent the bid. A bid whose response was lost is looked up and never sent
 * again, because the bidder may no longer want it. Source: docs/internals/spec.md ROOM7.
 */
import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { ClientError, isEnded, ProblemError } from '../../core/index.ts'
import type { SessionEvents } from '../../core/session-types.ts'
import { bidAgainWords, hasTimeAgain } from '../auction/bid-words.ts'
import { shareRunningBids } from '../auction/running-bids.ts'
import { type App, sentenceFor, watchForStaleReads } from '../base/app.ts'
import { sessionStore } from '../base/storage.ts'
import { sentenceOf } from '../base/words.ts'

const slowMs = 3_000
/** A bid from an abandoned socket can arrive until the server has dropped that socket. */
const inTransitMs = 60_000

export interface SentBid {
  readonly auctionId: AuctionId
  readonly title: string | undefined
  /** The amount or the commitment. Absent for a purchase at a set price. */
  readonly offer: number | string | undefined
  readonly status: 'sending' | 'unconfirmed' | 'accepted' | 'not_placed'
  readonly reason?: string
}

function isPlaced({ offer }: Pick<SentBid, 'offer'>, { schedule, you }: AuctionView): boolean {
  if (offer === undefined || schedule !== undefined) return you?.status === 'won'
  return [you?.maxBid, you?.commitment, ...(you?.bids ?? []).map(({ amount }) => amount)].includes(offer)
}

export class SentBids {
  /** The latest bid on each lot, if it was slow or failed. */
  readonly shown = signal<readonly SentBid[]>([])
  readonly #app: App
  readonly #storageKey: string
  readonly #unsettled = new Map<AuctionId, SentBid>()
  /** Ends the watch on each lot that refused a bid as too late. */
  readonly #lateWatches = new Map<AuctionId, () => void>()
  readonly #ends: readonly (() => void)[]

  constructor(app: App) {
    this.#app = app
    this.#storageKey = `martillo.sending:${app.identity?.id}`
    const running = shareRunningBids(app)
    this.#ends = [
      app.session.on('bid', (bid) => void this.#follow(bid)),
      running.value.auctions.subscribe((auctions) => this.#dismissBeaten(auctions)),
      () => running.release(0),
    ]
    for (const bid of JSON.parse(sessionStore.getItem(this.#storageKey) ?? '[]') as SentBid[]) {
      this.#unsettled.set(bid.auctionId, bid)
      void this.#lookUp(bid)
    }
  }

  dismiss(id: AuctionId): void {
    this.shown.value = this.shown.peek().filter(({ auctionId }) => auctionId !== id)
  }

  stop(): void {
    for (const end of this.#ends) end()
    for (const stop of this.#lateWatches.values()) stop()
    this.#unsettled.clear()
  }

  /** The notice of an accepted bid looks like a lead, so it must not outlast one. */
  #dismissBeaten(auctions: ReadonlyMap<AuctionId, AuctionView>): void {
    for (const bid of this.shown.peek()) {
      const auction = auctions.get(bid.auctionId)
      if (bid.status === 'accepted' && auction?.you?.status === 'outbid' && isPlaced(bid, auction))
        this.dismiss(bid.auctionId)
    }
  }

  #isLatest(bid: SentBid): boolean {
    return this.#unsettled.get(bid.auctionId) === bid
  }

  #show(bid: SentBid): void {
    this.dismiss(bid.auctionId)
    this.shown.value = [...this.shown.peek(), bid]
  }

  #save(): void {
    sessionStore.setItem(this.#storageKey, JSON.stringify([...this.#unsettled.values()]))
  }

  /** Without a result, the page shows the outcome. */
  #settle(bid: SentBid, result?: Pick<SentBid, 'status' | 'reason'>): void {
    if (!this.#isLatest(bid)) return
    this.#unsettled.delete(bid.auctionId)
    this.#save()
    if (result === undefined) this.dismiss(bid.auctionId)
    else this.#show({ ...bid, ...result })
  }

  async #follow({ auction, frame, outcome }: SessionEvents['bid']): Promise<void> {
    if (frame.type === 'withdraw_bid' || frame.type === 'reveal_bid') return
    const offer =
      frame.type === 'place_bid' ? frame.amount : frame.type === 'commit_bid' ? frame.commitment : undefined
    const bid: SentBid = {
      auctionId: frame.auctionId,
      title: auction?.title,
      offer,
      status: 'sending',
    }
    const page = location.hash
    this.#lateWatches.get(bid.auctionId)?.()
    this.dismiss(bid.auctionId)
    this.#unsettled.set(bid.auctionId, bid)
    this.#save()
    const showSending = (): unknown => this.#isLatest(bid) && this.#show(bid)
    const timer = setTimeout(showSending, slowMs)
    window.addEventListener('hashchange', showSending)
    try {
      const answer = await outcome
      const isTooLate =
        this.#isLatest(bid) && answer.type === 'bid_rejected' && answer.code === 'auction_closed'
      if (location.hash === page && !this.shown.peek().includes(bid)) this.#settle(bid)
      else if (answer.type === 'bid_accepted') this.#settle(bid, { status: 'accepted' })
      else this.#settle(bid, { status: 'not_placed', reason: sentenceOf(answer.code) })
      if (isTooLate) this.#watchForExtension(bid, auction?.closesAt)
    } catch (error) {
      if (error instanceof ClientError && error.code === 'outcome_unknown') await this.#lookUp(bid)
      else this.#settle(bid, { status: 'not_placed', reason: sentenceFor(error) })
    } finally {
      clearTimeout(timer)
      window.removeEventListener('hashchange', showSending)
    }
  }

  /** A failure can extend a lot just after it has refused a bid. Source: docs/internals/spec.md TAP7. */
  #watchForExtension(bid: SentBid, missedClose = 0): void {
    const { session } = this.#app
    const lot = session.lot(bid.auctionId)
    let isInvited = false
    const look = (): void => {
      const { auction } = lot.getSnapshot()
      if (auction === undefined) return
      if (isEnded(auction)) {
        if (isInvited) this.dismiss(bid.auctionId)
        this.#lateWatches.get(bid.auctionId)?.()
      } else if (
        !isInvited &&
        auction.closesAt > missedClose &&
        hasTimeAgain(auction, session.serverNowMs())
      ) {
        isInvited = true
        this.#show({ ...bid, title: auction.title, status: 'not_placed', reason: bidAgainWords })
      }
    }

    const unsubscribe = lot.subscribe(look)
    this.#lateWatches.set(bid.auctionId, () => {
      this.#lateWatches.delete(bid.auctionId)
      unsubscribe()
    })
    look()
  }

  async #lookUp(bid: SentBid): Promise<void> {
    const { http, session } = this.#app
    if (this.#isLatest(bid)) this.#show({ ...bid, status: 'unconfirmed' })

    // The session may have sent the bid again just before it gave up, or before the reload.
    const lastSentMs = Date.now()
    while (this.#isLatest(bid)) {
      const isLate = Date.now() - lastSentMs > inTransitMs
      const mayBeStale = watchForStaleReads()
      try {
        const auction = await http.auction(bid.auctionId)
        // The site is back, so the session need not wait for the end of its backoff.
        if (session.state.name === 'reconnecting') session.networkChanged(true)
        if (isPlaced(bid, auction)) this.#settle(bid, { status: 'accepted' })
        else if (isLate && !mayBeStale()) this.#settle(bid, { status: 'not_placed' })
      } catch (error) {
        const reason = sentenceFor(error)
        if (error instanceof ProblemError && error.problem.status === 404)
          this.#settle(bid, { status: 'not_placed', reason })
      }
      await new Promise((resolve) => setTimeout(resolve, slowMs))
    }
  }
}
