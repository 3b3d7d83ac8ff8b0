/** The HTTP routes for bids. They propose the same commands as the bid frames of a socket. */

import { assert } from '../../../lib/runtime/assert.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { isShortOfAskingBid } from '../../../protocol/auctions/formats.ts'
import type { Cluster } from '../../../state-cluster/engine.ts'
import { ClusterError, reads } from '../../../state-cluster/engine.ts'
import type { Arrivals } from '../arrivals.ts'
import { subjectOf } from '../auth/caller.ts'
import type { ClientLimits } from '../auth/client-limits.ts'
import { chargeForOldLot } from '../auth/old-lot-bids.ts'
import { type BidRequest, buildBidCommand, type LoweringRequest } from '../frames/bid-commands.ts'
import { isSealedBid, wireStanding } from '../frames/frames.ts'
import { jsonAnswer, rejectionAnswer } from '../http/answers.ts'
import { identityOf, proposeCounted, refusalNow, requestOf } from '../http/call-parts.ts'
import type { Call, Handlers, Outcome } from '../http/route.ts'
import type { Backlog } from '../limits/backlog.ts'
import type { ServerMetrics } from '../metrics.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { listOwnBids } from './auction-lists.ts'
import { withAuction } from './routes.ts'

export interface BidContext {
  readonly clientLimits: ClientLimits
  readonly arrivals: Arrivals
  readonly backlog: Backlog
  readonly clock: Clock
  readonly cluster: Cluster
  readonly metrics: ServerMetrics
  readonly bidChanged: (subject: string, auctionId: BidRequest['auctionId']) => void
}

export function bidHandlers(context: BidContext) {
  /** For the routes that name their auction in the path. */
  const bidOnPath = (
    call: Call,
    complete: (base: Pick<BidRequest, 'auctionId' | 'requestId' | 'ageMs'>) => BidRequest | LoweringRequest,
  ): Outcome =>
    withAuction(call, (auctionId) => bid(context, call, complete({ ...requestOf(call), auctionId })))

  return {
    listOwnBids,
    placeBid: (call, body) => bid(context, call, { ...body, ...requestOf(call), type: 'place_bid' }),
    buyNow: (call, body) => bidOnPath(call, (base) => ({ ...body, ...base, type: 'buy_now' })),
    withdrawBid: (call, body) => bidOnPath(call, (base) => ({ ...body, ...base, type: 'withdraw_bid' })),
    lowerMaximum: (call, body) => bidOnPath(call, (base) => ({ ...body, ...base, type: 'lower_maximum' })),
    commitBid: (call, body) => bidOnPath(call, (base) => ({ ...body, ...base, type: 'commit_bid' })),
    revealBid: (call, body) => bidOnPath(call, (base) => ({ ...body, ...base, type: 'reveal_bid' })),
  } satisfies Partial<Handlers>
}

/** Proposes a bid of any kind, and turns the state machine's reply into the response. */
async function bid(
  context: BidContext,
  call: Call,
  request: BidRequest | LoweringRequest,
): Promise<HttpAnswer> {
  const { arrivals, clock, cluster, metrics } = context
  const { auctionId } = request

  const identity = identityOf(call)
  const refusal = refusalNow(context, identity)
  if (refusal !== undefined) {
    context.backlog.noteRefusal(identity, request)
    return refusal
  }

  const sinceMs = clock.monotonicMs()
  const command = buildBidCommand(request, subjectOf(identity), arrivals)
  const reply = await proposeCounted(context, cluster.groupOf(auctionId), command, call.span).catch(
    (error: unknown) => {
      if (error instanceof ClusterError && error.code === 'overloaded')
        context.backlog.noteFullQueue(identity, request)
      throw error
    },
  )
  chargeForOldLot(context, identity, reply)

  // Sealed bids are not counted, because the metrics would reveal how many there are.
  if (!isSealedBid(reply) && request.type !== 'lower_maximum') {
    metrics.bids.add(1, { outcome: reply.ok ? 'accepted' : reply.code })
    metrics.bidSeconds.observe((clock.monotonicMs() - sinceMs) / 1000)
  }

  if (!reply.ok) {
    const view = isShortOfAskingBid(reply.code)
      ? await call.cluster.read(reads.auction, { auctionId })
      : undefined
    return rejectionAnswer(reply, { bidCount: view?.bidCount })
  }

  assert(reply.type === 'bid', 'the reply to a bid is a bid')
  context.bidChanged(subjectOf(identity), auctionId)
  return jsonAnswer(201, {
    type: 'bid_accepted',
    requestId: call.requestId,
    auctionId,
    seq: reply.seq,
    price: reply.price,
    askingBid: reply.askingBid,
    you: wireStanding(reply.you),
  })
}
