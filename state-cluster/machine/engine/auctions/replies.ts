/**
 * The replies to accepted auction commands, with stable codes. No reply reveals another bidder's maximum.
 *
 * Source: docs/internals/spec.md REQUEST1, AUCTION4.
 */

import {
  added,
  count,
  id,
  optional,
  record,
  spelled,
  text,
  type Variant,
  type VariantOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import { accepted } from '../../core/domain.ts'
import { bidderStatus, bidderStatusCodes, type Standing } from './events.ts'

export interface BidAccepted {
  readonly ok: true
  readonly type: 'bid'
  readonly auctionId: AuctionId
  readonly seq: number
  readonly price: Amount
  readonly askingBid: Amount
  readonly you: Standing
}

const bidFields = record('bid', {
  auctionId: id<AuctionId>(),
  seq: count,
  price: count,
  askingBid: count,
  status: bidderStatus,
  maxBid: optional(count),
  commitment: added(text(64)),
})

const bidCode = 64

/** This reply is on the hot path, so it is encoded by hand. */
export const bidAccepted: Variant<BidAccepted> = {
  type: 'bid',
  code: bidCode,
  fields: spelled<BidAccepted>('bid', {
    encode({ askingBid, auctionId, price, seq, you }, code = bidCode) {
      const { commitment, maxBid, status } = you
      const tuple = [code, auctionId, seq, price, askingBid, bidderStatusCodes[status], maxBid ?? null]
      return commitment === undefined ? tuple : [...tuple, commitment]
    },
    take(tuple, from) {
      const { auctionId, seq, price, askingBid, status, maxBid, commitment } = bidFields.take(tuple, from)
      const you =
        commitment !== undefined
          ? { status, commitment }
          : maxBid === undefined
            ? { status }
            : { status, maxBid }
      return { ok: true, type: 'bid', auctionId, seq, price, askingBid, you }
    },
  }),
}

/** An auction was created or managed; `seq` is that of its last event. The view has the rest. */
export const auctionChanged = accepted('auction', 65, { auctionId: id<AuctionId>(), seq: count })
export type AuctionChanged = VariantOf<typeof auctionChanged>

declare module '../../core/domain.ts' {
  interface ReplyTypes {
    readonly bid: BidAccepted
    readonly auction: AuctionChanged
  }
}
