/**
 * Keeps the lots in which the reader has bid, with the standing that the server has stated for each.
 *
 * The running ones come from the session's board, or without one from a live read. Both lag in a crowd, so
 * the session's own frames update them in the meantime. The ended ones are a live read of `readOwnLots`.
 */

import { isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionsBody } from '../../../protocol/http/http-answers.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { PrivateEventFrame } from '../../../protocol/socket/server-frames.ts'
import type { HouseHttp } from '../http/http.ts'
import type { LiveStore } from '../live/live-store.ts'
import type { Session } from '../session.ts'
import type { BidOutcome } from '../session-types.ts'
import { isEnded } from './auction-state.ts'
import { pickWrittenBid } from './own-standing.ts'
import { readOwnLots } from './read-own-lots.ts'

const hourMs = 3_600_000
const recentMs = 7 * 24 * hourMs
const recentWinsMax = 50

type Lots = ReadonlyMap<AuctionId, AuctionView>

interface Client {
  readonly session: Session
  readonly live: LiveStore
}

export class OwnLots {
  /** False until the first list of running lots has arrived. */
  isListed = false
  /** Set while the listener hears that a lot has left the list because it was sold. */
  isSelling = false
  readonly #client: Client
  readonly #onRunning: (running: Lots) => void
  #running: Lots = new Map()
  #ends: readonly (() => void)[] = []
  /** The `seq` at which each lot ended, so that a list from before its end does not bring it back. */
  readonly #endSeqs = new Map<AuctionId, number>()
  #stopReading: (() => void) | undefined
  #recentFromMs: number | undefined

  constructor(client: Client, onRunning: (running: Lots) => void) {
    this.#client = client
    this.#onRunning = onRunning
  }

  /** All callers share one live read. It exists before a sale closes, so the close starts no new one. */
  readonly readRecentWins = (http: HouseHttp): Promise<AuctionsBody> => {
    // A whole hour keeps the request the same across a reload, so the server can tell that nothing has changed.
    this.#recentFromMs ??= Math.floor((this.#client.session.serverNowMs() - recentMs) / hourMs) * hourMs
    return readOwnLots(http, { status: 'won', from: this.#recentFromMs, limit: recentWinsMax })
  }

  /** Follows the running lots. The session must be a bidder's. */
  start(): void {
    const { live, session } = this.#client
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
          () => live.sync(),
        ),
      ),
    ]
  }

  /** Gets undefined while no board lists the reader's lots. */
  readonly takeFromBoard = (lots: readonly AuctionView[] | undefined): void => {
    if (lots === undefined) {
      this.#stopReading ??= this.#followList()
      return
    }

    this.#stopReading?.()
    this.#stopReading = undefined
    this.#onList(lots)
  }

  stop(): void {
    for (const end of this.#ends) end()
  }

  #followList(): () => void {
    const query = this.#client.live.query(readOwnLots, { waitsForSocket: true })
    let taken: AuctionsBody | undefined
    return query.subscribe(() => {
      const { data } = query.getSnapshot()
      if (data !== undefined && data !== taken) this.#onList(data.auctions)
      taken = data
    })
  }

  #publish(running: Lots): void {
    this.#running = running
    this.#onRunning(running)
  }

  #onList(listed: readonly AuctionView[]): void {
    const before = this.#running
    const running = listed.filter(({ id, seq }) => seq >= (this.#endSeqs.get(id) ?? 0))
    this.isListed = true
    this.#publish(
      new Map(
        running.map((one) => {
          const known = before.get(one.id)
          return [one.id, known !== undefined && known.seq > one.seq ? known : one]
        }),
      ),
    )
  }

  #set(auction: AuctionView): void {
    this.#publish(new Map(this.#running).set(auction.id, auction))
  }

  #remove(id: AuctionId, seq: number, isSold: boolean): void {
    this.#endSeqs.set(id, seq)
    this.isSelling = isSold
    const auctions = new Map(this.#running)
    if (seq >= (auctions.get(id)?.seq ?? 0) && auctions.delete(id)) this.#publish(auctions)
    this.isSelling = false
  }

  /** A resumed watch replays old events, so each is compared with the `seq` that is known. */
  #onPrivate(event: PrivateEventFrame): void {
    if (event.type === 'won' || event.type === 'lost')
      this.#remove(event.auctionId, event.seq, event.type === 'won')
    const known = this.#running.get(event.auctionId)
    if (event.type !== 'outbid' || known === undefined || !isBiddingOpen(known) || event.seq <= known.seq)
      return

    const { askingBid = known.askingBid, price, seq, you } = event
    this.#set({ ...known, askingBid, price, seq, you: { ...known.you, ...you } })
  }

  #onOutcome(outcome: BidOutcome, watched: AuctionView | undefined): void {
    const known = this.#running.get(outcome.auctionId) ?? watched
    if (outcome.type === 'bid_rejected') {
      // The refusal may show that the page has old terms or an old paddle.
      if (outcome.code !== 'bid_too_low') void this.#client.live.sync()
    } else if (known === undefined || !['winning', 'outbid'].includes(outcome.you.status))
      void this.#client.live.sync()
    else if (outcome.seq >= known.seq) {
      const { askingBid, price, seq, you } = outcome
      this.#set({
        ...known,
        askingBid,
        price,
        seq,
        you: { ...you, ...pickWrittenBid(known.you) },
      })
    }
  }
}
