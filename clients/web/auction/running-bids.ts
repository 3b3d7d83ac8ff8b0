/**
 * The running auctions in which the reader has bid, with their standing. They are read once per socket, and then follow
 * the session's frames. Anything unusual, such as a correction, has them read again.
 */

import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionsBody } from '../../../protocol/http/http-answers.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { PrivateEventFrame } from '../../../protocol/socket/server-frames.ts'
import { type BidOutcome, isEnded } from '../../core/index.ts'
import type { SessionEvents } from '../../core/session-types.ts'
import { allPages } from '../base/all-pages.ts'
import type { LotApp } from '../base/app.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { Rereading } from '../base/rereading.ts'
import { type Share, share } from '../base/shared.ts'
import { markOf } from './own-mark.ts'

export class RunningBids {
  readonly auctions = signal<ReadonlyMap<AuctionId, AuctionView>>(new Map())
  readonly #app: LotApp
  readonly #reading = new Rereading(() => this.#read())
  readonly #ends: readonly (() => void)[] = []
  /** Counts changes of standing, because a read during which one arrived may be older than it. */
  #changes = 0
  /** How many of the reader's bids on this socket are accounted for. */
  #bidCount = 0

  constructor(app: LotApp) {
    const { identity, session } = app
    this.#app = app
    if (!identity?.roles.includes('bidder')) return
    const { request, stop } = this.#reading
    this.#ends = [
      stop,
      session.on('state', ({ name }) => (name === 'open' ? request() : name === 'closed' && stop())),
      session.on('private', (event) => this.#onPrivate(event)),
      session.listen('bids', identity.id, (count) => this.#onBidCount(count ?? 0)),
      session.on('view', (view) => this.#onView(view)),
      session.on(
        'bid',
        ({ auction, outcome }) => void outcome.then((one) => this.#onOutcome(one, auction), request),
      ),
    ]
    if (session.state.name === 'open') request()
  }

  leave(): void {
    for (const end of this.#ends) end()
  }

  #set(id: AuctionId, auction: AuctionView | undefined): void {
    const auctions = new Map(this.auctions.peek())
    if (auctions.get(id)?.you?.status !== auction?.you?.status) this.#changes += 1
    if (auction === undefined) auctions.delete(id)
    else auctions.set(id, auction)
    this.auctions.value = auctions
  }

  #onPrivate(event: PrivateEventFrame): void {
    const known = this.auctions.peek().get(event.auctionId)
    // A resumed watch replays old events.
    if (event.type !== 'terms_corrected' && event.seq < (known?.seq ?? 0)) {
      if ('you' in event && event.you.status !== known?.you?.status) this.#reading.request()
    } else if (event.type === 'won' || event.type === 'lost') this.#set(event.auctionId, undefined)
    else if (event.type === 'outbid' && known?.status === 'open' && event.askingBid !== undefined) {
      const { askingBid, price, seq, you } = event
      this.#set(known.id, { ...known, askingBid, price, seq, you: { ...known.you, ...you } })
    } else this.#reading.request()
  }

  #onView({ auction, event }: SessionEvents['view']): void {
    const known = this.auctions.peek().get(auction.id)
    if (auction.seq < (known?.seq ?? 0)) return
    if (
      isEnded(auction) ||
      (event === undefined && markOf(auction).status === 'none' && !auction.you?.corrected)
    ) {
      if (known !== undefined) this.#set(auction.id, undefined)
    } else if (event === undefined) this.#set(auction.id, auction)
    else if (known?.you !== undefined) {
      this.#set(auction.id, { ...auction, you: known.you })
      if (event.type !== 'bid_placed' && event.type !== 'auction_extended') this.#reading.request()
    }
  }

  /** A bid from another device, or through a clerk, has no private event. */
  #onBidCount(count: number): void {
    if (count > this.#bidCount) this.#reading.request()
    this.#bidCount = count
  }

  #onOutcome(outcome: BidOutcome, watched: AuctionView | undefined): void {
    const known = this.auctions.peek().get(outcome.auctionId) ?? watched
    if (outcome.type === 'bid_rejected' && outcome.code === 'bid_too_low' && watched !== undefined) return
    if (
      outcome.type === 'bid_rejected' ||
      known === undefined ||
      known.seq > outcome.seq ||
      !['winning', 'outbid'].includes(outcome.you.status)
    )
      this.#reading.request()
    else {
      const { askingBid, price, seq, you } = outcome
      if (known.you?.status !== 'winning') this.#bidCount += 1
      this.#set(known.id, { ...known, askingBid, price, seq, you })
    }
  }

  async #read(): Promise<void> {
    const changes = this.#changes
    const pages = await allPages<string, AuctionsBody>((query) => this.#app.http.ownBids(query))
    const before = this.auctions.peek()
    const read = pages.flatMap(({ auctions }) => auctions.filter(({ id }) => isShownHere(id)))
    if (changes !== this.#changes || read.some(({ id, seq }) => seq < (before.get(id)?.seq ?? 0)))
      this.#reading.request()
    this.auctions.value = new Map(
      read.map((one) => [one.id, { ...one, item: before.get(one.id)?.item ?? null }]),
    )
  }
}

export const shareRunningBids = (app: LotApp): Share<RunningBids> =>
  share(app.session, 'bids', () => new RunningBids(app))
