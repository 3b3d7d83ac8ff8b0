/**
 * Tells watchers to read an auction again, when their standing or its result has changed in a way that its events do not show.
 *
 * A public event does not say whose bid it is, a sealed bid or a raised maximum has none, and nor has a corrected purchase.
 * A frame about a bid goes only to that bidder's own sockets. Source: docs/reference/websocket.md, "Standing"; spec CLIENT51.
 */

import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import { type Cluster, type FeedBatch, isPublic, keys, reads } from '../../../state-cluster/engine.ts'
import type { SocketSession } from './socket-session.ts'

interface Sockets {
  isAnyWatching(): boolean
  readonly standingChanged: ((subject: string, auctionId?: AuctionId) => void) | undefined
  ofBidder(subject: string): Iterable<SocketSession> | undefined
  ofAuction(auctionId: AuctionId): Iterable<{ readonly session: SocketSession }> | undefined
}

const paddlesPrefix = keys.paddlesOf('')
const cutsPrefix = keys.cutsOf('')

/** The people whose paddles an entry has changed. They include a former partner, whom the paddle no longer names. */
const listPaddleHolders = (touched: FeedBatch['keys']): string[] =>
  touched.filter((key) => key.startsWith(paddlesPrefix)).map((key) => key.slice(paddlesPrefix.length))

function sendRefresh(session: SocketSession, auctionId: AuctionId, seq?: number): void {
  if (session.wantsRefresh && session.subscriptions.has(auctionId))
    session.send(encodeServerFrame({ type: 'refresh', auctionId, ...(seq !== undefined && { seq }) }))
}

export class Refreshes {
  readonly #cluster: Pick<Cluster, 'read'>
  readonly #sockets: Sockets

  constructor(cluster: Pick<Cluster, 'read'>, sockets: Sockets) {
    this.#cluster = cluster
    this.#sockets = sockets
  }

  /** Call when this server has accepted or removed a bid. `from` has its response. No other server learns of a bid that has no event. */
  afterBid(subject: string, auctionId: AuctionId, from?: SocketSession): void {
    this.#sockets.standingChanged?.(subject, auctionId)
    for (const session of this.#sockets.ofBidder(subject) ?? [])
      if (session !== from) sendRefresh(session, auctionId)
  }

  deliver({ events, keys: touched }: FeedBatch): void {
    let lastPublicId: AuctionId | undefined
    for (const event of events) {
      if (isPublic(event)) lastPublicId = event.auctionId
      if (event.type === 'bid_placed')
        for (const session of this.#sockets.ofBidder(event.secret.bidderId) ?? [])
          sendRefresh(session, event.auctionId, event.seq)
      // An audit event names a paddle as `SALE/NUMBER`, and does not name the lot of a hidden bid.
      const paddle = event.type === 'act_done' && /^([^:/]+)\/([1-9]\d{0,8})$/.exec(event.object ?? '')
      if (paddle) void this.afterPaddle(paddle[1] as SaleId, Number(paddle[2]), listPaddleHolders(touched))

      // The purchases of a close or a reopening follow its public event, which shows the result.
      if ((event.type === 'sale_made' || event.type === 'sale_undone') && event.auctionId !== lastPublicId)
        for (const { session } of this.#sockets.ofAuction(event.auctionId) ?? [])
          sendRefresh(session, event.auctionId)
    }

    for (const key of touched) if (key.startsWith(cutsPrefix)) this.#afterCut(key.slice(cutsPrefix.length))
  }

  /** A spending limit has cut one of the bidder's maximums. That has no event, so the lot is unknown. */
  #afterCut(bidderId: string): void {
    this.#sockets.standingChanged?.(bidderId)
    for (const session of this.#sockets.ofBidder(bidderId) ?? [])
      for (const auctionId of session.subscriptions.keys()) sendRefresh(session, auctionId)
  }

  /** Call when staff may have entered, moved or removed a paddle's bids. */
  async afterPaddle(saleId: SaleId, paddle: number, otherIds: readonly string[] = []): Promise<void> {
    if (!this.#sockets.isAnyWatching()) return

    // Clients also read their hidden bids at regular times, so a failed look-up is only a delay.
    const holders = await this.#cluster
      .read(reads.paddles, { saleId, after: paddle - 1, limit: 1 })
      .catch(() => [])
    // People whose paddles are linked or joined share one standing.
    const partyIds = (holders ?? []).flatMap(({ bidderId, partnerIds = [] }) => [bidderId, ...partnerIds])
    const bidderIds = new Set([...partyIds, ...otherIds])
    for (const bidderId of bidderIds) this.#sockets.standingChanged?.(bidderId)
    for (const bidderId of bidderIds)
      for (const session of this.#sockets.ofBidder(bidderId) ?? [])
        for (const auctionId of session.subscriptions.keys())
          if (lotOfId(auctionId)?.saleId === saleId) sendRefresh(session, auctionId)
  }
}
