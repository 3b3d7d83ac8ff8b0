/**
 * The running auctions in which the reader has bid, with their standing.
 *
 * The list comes from the session's board, or without one from a live read. Both lag in a crowd, so
 * the session's own frames update it in the meantime.
 */
import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionsBody } from '../../../protocol/http/http-answers.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { PrivateEventFrame } from '../../../protocol/socket/server-frames.ts'
import { type BidOutcome, type HouseHttp, isEnded } from '../../core/index.ts'
import { allPages } from '../base/all-pages.ts'
import type { LotApp } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { type Share, share } from '../base/shared.ts'

async function readRunningBids(http: HouseHttp): Promise<readonly AuctionView[]> {
  const pages = await allPages<string, AuctionsBody>((query) => http.ownBids(query))
  return pages.flatMap(({ auctions }) => auctions.filter(({ id }) => isShownHere(id)))
}

export class RunningBids {
  readonly auctions = signal<ReadonlyMap<AuctionId, AuctionView>>(new Map())
  /** False until the first list has arrived. */
  readonly isListed = signal(false)
  /** Set while listeners hear that a lot has left the list because it was sold. */
  isSelling = false
  readonly #app: LotApp
  readonly #ends: readonly (() => void)[] = []
  /** The `seq` at which each lot ended, so that a list from before its end does not bring it back. */
  readonly #endSeqs = new Map<AuctionId, number>()
  #stopReading: (() => void) | undefined

  constructor(app: LotApp) {
    const { identity, session } = app
    this.#app = app
    if (!identity?.roles.includes('bidder')) return

    this.takeFromBoard(undefined)
    this.#ends = [
      () => this.#stopReading?.(),
      // After a restore, a lot may run again with a lower `seq`.
      session.on('hello', () => this.#endSeqs.clear()),
      session.on('private', (event) => this.#onPrivate(event)),
      session.on(
        'view',
        ({ auction }) => isEnded(auction) && this.#remove(auction.id, auction.seq, auction.status === 'sold'),
      ),
      session.on('bid', ({ auction, outcome }) =>
        outcome.then(
          (one) => this.#onOutcome(one, auction),
          () => app.live.sync(),
        ),
      ),
    ]
  }

  /** Gets undefined while no board lists the reader's lots. */
  readonly takeFromBoard = (lots: readonly AuctionView[] | undefined): void => {
    if (lots === undefined) {
      this.#stopReading ??= followLive(this.#app, readRunningBids, (listed) => this.#onList(listed))
      return
    }

    this.#stopReading?.()
    this.#stopReading = undefined
    this.#onList(lots.filter(({ id }) => isShownHere(id)))
  }

  leave(): void {
    for (const end of this.#ends) end()
  }

  #onList(listed: readonly AuctionView[]): void {
    const before = this.auctions.peek()
    const running = listed.filter(({ id, seq }) => seq >= (this.#endSeqs.get(id) ?? 0))
    this.auctions.value = new Map(
      running.map((one) => {
        const known = before.get(one.id)
        return [one.id, known !== undefined && known.seq > one.seq ? known : one]
      }),
    )
    this.isListed.value = true
  }

  #set(auction: AuctionView): void {
    this.auctions.value = new Map(this.auctions.peek()).set(auction.id, auction)
  }

  #remove(id: AuctionId, seq: number, isSold: boolean): void {
    this.#endSeqs.set(id, seq)
    this.isSelling = isSold
    const auctions = new Map(this.auctions.peek())
    if (seq >= (auctions.get(id)?.seq ?? 0) && auctions.delete(id)) this.auctions.value = auctions
    this.isSelling = false
  }

  /** A resumed watch replays old events, so each is compared with the `seq` that is known. */
  #onPrivate(event: PrivateEventFrame): void {
    if (event.type === 'won' || event.type === 'lost')
      this.#remove(event.auctionId, event.seq, event.type === 'won')
    const known = this.auctions.peek().get(event.auctionId)
    if (event.type !== 'outbid' || known?.status !== 'open' || event.seq <= known.seq) return

    const { askingBid = known.askingBid, price, seq, you } = event
    this.#set({ ...known, askingBid, price, seq, you: { ...known.you, ...you } })
  }

  #onOutcome(outcome: BidOutcome, watched: AuctionView | undefined): void {
    const known = this.auctions.peek().get(outcome.auctionId) ?? watched
    if (outcome.type === 'bid_rejected') {
      // The refusal may show that the page has old terms or an old paddle.
      if (outcome.code !== 'bid_too_low') void this.#app.live.sync()
    } else if (known === undefined || !['winning', 'outbid'].includes(outcome.you.status))
      void this.#app.live.sync()
    else if (outcome.seq >= known.seq) {
      const { askingBid, price, seq, you } = outcome
      this.#set({ ...known, askingBid, price, seq, you })
    }
  }
}

export const shareRunningBids = (app: LotApp): Share<RunningBids> =>
  share(app.session, 'bids', () => new RunningBids(app))
