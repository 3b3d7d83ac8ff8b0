/**
 * Builds the response to a bid frame from the outcome of its command.
 *
 * A rejected bid gets `bid_rejected`. An `error` frame means that no decision is known.
 * Source: docs/reference/websocket.md.
 */

import { assert } from '../../../lib/runtime/assert.ts'
import type { ClientFrameOf } from '../../../protocol/socket/client-frames.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import type { BidType } from '../frames/bid-commands.ts'
import { acceptedFrame, isSealedBid, rejectedFrame } from '../frames/frames.ts'
import { faultMessage, faultOf, forgotten } from '../http/answers.ts'
import type { Answer, CommandContext } from './commands.ts'
import { refuse } from './refuse.ts'

export type BidFrame = ClientFrameOf<BidType>

export function bidAnswer({ backlog, clock, metrics }: CommandContext): Answer<BidFrame> {
  return ({ frame, session, sinceMs }, outcome) => {
    const { id, requestId, auctionId } = frame

    // The cluster returned an error code instead of the state machine's reply.
    if (typeof outcome === 'string') {
      if (outcome === 'overloaded' && session.identity !== undefined)
        backlog.noteFullQueue(session.identity, frame)
      const code = faultOf(outcome)
      metrics.bids.add(1, { outcome: code })
      refuse(session, id, { code, message: faultMessage(outcome) })
      return
    }

    if (outcome.ok) {
      assert(outcome.type === 'bid', 'the reply to a bid is a bid')
      session.send(encodeServerFrame(acceptedFrame(id, requestId, outcome)))
    } else if (outcome.code === 'outcome_unknown') {
      refuse(session, id, { code: outcome.code, message: forgotten, final: true })
    } else {
      session.send(encodeServerFrame(rejectedFrame(id, requestId, auctionId, outcome)))
    }

    // Sealed bids are not counted, because the metrics would reveal how many there are.
    if (isSealedBid(outcome)) return
    metrics.bids.add(1, { outcome: outcome.ok ? 'accepted' : outcome.code })
    metrics.bidSeconds.observe((clock.monotonicMs() - sinceMs) / 1000)
  }
}
