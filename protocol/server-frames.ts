/**
 * The registry of server frames: one entry a type, its schema is its definition. Invariant: a frame has the
 * fields of its schema and no other, so that nothing secret leaves by accident (`serverFrameFault` says so in
 * tests and in the simulator); public events are the same bytes for everybody. How values become bytes:
 * `encode.ts`. Source: docs/reference/protocol.md, "WebSocket", spec WIRE10 to WIRE19.
 */
import { z } from 'zod'
import { allocations, auctionStatus, auctionView, reserveStatus, standing } from './auction-view.ts'
import type { FrameId } from './client-frames.ts'
import { accountEvents, bookEvents, bookFrames } from './exchange.ts'
import { batchAnswers } from './exchange-answers.ts'
import {
  amount,
  auctionId,
  count,
  firstFault,
  instantMs,
  priceSchedule,
  quantity,
  rejectionCode,
  requestId,
  saleId,
  subjectId,
} from './fields.ts'
import { type FrameErrorCode, frameErrors } from './frame-errors.ts'
import { ignoredFields } from './ignored-fields.ts'

export const protocolVersion = 1

/** A `reader` reads what its subject may read, an `auditor` the whole journal. Neither changes anything. */
export const roles = ['bidder', 'seller', 'operator', 'reader', 'auditor'] as const
export type Role = (typeof roles)[number]

/** What becomes of a deposit. */
export const depositKinds = ['received', 'refunded', 'forfeited'] as const

const replyTo: z.ZodType<FrameId> = z.union([z.string(), z.int()])
/** The fields of every reply to a frame that changes something. */
const writeReply = { replyTo, ignoredFields: ignoredFields.exactOptional() }
const frameErrorCode = z.enum(Object.keys(frameErrors) as [FrameErrorCode, ...FrameErrorCode[]])

/** Every event of an auction: `serverTime` in epoch ms, `seq` 1, 2, 3 … without a gap over its public events. */
const event = { auctionId, seq: count, epoch: count, serverTime: instantMs }

/** For one bidder; `seq` is that of the public event that caused it, so these leave no gap in the public ones. */
const privateEvent = { ...event, price: amount, askingBid: amount.exactOptional(), you: standing }

/** Where the price falls by the clock, and this event starts, stops or moves it. */
const schedule = priceSchedule.exactOptional()

export const publicEvents = {
  bid_placed: z
    .strictObject({
      type: z.literal('bid_placed'),
      ...event,
      price: amount,
      askingBid: amount,
      bidCount: count,
      highBidder: z.string(),
      bidder: z.string(),
      reserve: reserveStatus,
    })
    .describe(
      '`highBidder` leads after this bid; `bidder` is who made it (another one, when outbid at once)',
    ),
  auction_opened: z.strictObject({
    type: z.literal('auction_opened'),
    ...event,
    closesAt: instantMs,
    schedule,
  }),
  auction_extended: z.strictObject({
    type: z.literal('auction_extended'),
    ...event,
    closesAt: instantMs,
    reason: z.enum(['soft_close', 'outage', 'operator']),
    schedule,
  }),
  auction_paused: z.strictObject({ type: z.literal('auction_paused'), ...event, schedule }),
  auction_resumed: z.strictObject({
    type: z.literal('auction_resumed'),
    ...event,
    closesAt: instantMs,
    schedule,
  }),
  bids_opened: z
    .strictObject({
      type: z.literal('bids_opened'),
      ...event,
      bidCount: count,
      reserve: reserveStatus,
      unrevealed: count
        .exactOptional()
        .describe('Where bids were commitments: how many were not revealed, and the sum of their deposits'),
      forfeited: amount.exactOptional(),
    })
    .describe('At the close of sealed bids: there were so many'),
  reveal_started: z
    .strictObject({ type: z.literal('reveal_started'), ...event, closesAt: instantMs })
    .describe('It takes no new bids; bidders reveal their commitments until `closesAt`'),
  auction_sold: z.strictObject({
    type: z.literal('auction_sold'),
    ...event,
    hammerPrice: amount,
    winner: z.string(),
    allocations: allocations.exactOptional(),
  }),
  bid_retracted: z
    .strictObject({
      type: z.literal('bid_retracted'),
      ...event,
      price: amount.exactOptional(),
      askingBid: amount,
      bidCount: count,
      highBidder: z.string().exactOptional(),
      bidder: z.string(),
      reserve: reserveStatus,
      buyNow: amount.exactOptional(),
    })
    .describe('Of a lot: the last bid does not count any more. Without a `price` there is no bid now'),
  asking_bid_set: z
    .strictObject({ type: z.literal('asking_bid_set'), ...event, askingBid: amount })
    .describe('Of a lot: the auctioneer asks for this amount, until the next bid'),
  lot_reopened: z
    .strictObject({
      type: z.literal('lot_reopened'),
      ...event,
      closesAt: instantMs,
      askingBid: amount,
      buyNow: amount.exactOptional(),
    })
    .describe('Of a lot: its end does not count any more. It is open with the bids that it had'),
  auction_passed: z.strictObject({ type: z.literal('auction_passed'), ...event }),
  auction_cancelled: z.strictObject({ type: z.literal('auction_cancelled'), ...event }),
}

export const privateEvents = {
  outbid: z.strictObject({ type: z.literal('outbid'), ...privateEvent }),
  won: z
    .strictObject({
      type: z.literal('won'),
      ...privateEvent,
      quantity: quantity.exactOptional(),
      total: amount.exactOptional(),
    })
    .describe('Of many units: `quantity` of them, for `total`'),
  lost: z.strictObject({ type: z.literal('lost'), ...privateEvent }),
  reveal_due: z
    .strictObject({ type: z.literal('reveal_due'), ...event, closesAt: instantMs })
    .describe(
      'Bids are closed, and that of this bidder is a commitment: it has until `closesAt` to reveal it',
    ),
  ranked: z
    .strictObject({ type: z.literal('ranked'), ...event, you: standing })
    .describe('Where bidders see their rank alone: that of this bidder has changed'),
  offer_made: z
    .strictObject({
      type: z.literal('offer_made'),
      ...event,
      bidder: z.string(),
      price: amount,
      rank: count,
    })
    .describe('To the seller of such an auction: `bidder` offers `price`, which is the bid in place `rank`'),
  leading: z
    .strictObject({ type: z.literal('leading'), ...privateEvent })
    .describe('To the bidder who leads a lot that is open again; the others are `outbid`'),
}

/** Only in the stream of a sale, which anybody may read. `lot` is its number. */
const saleEvents = {
  lot_changed: z.strictObject({
    type: z.literal('lot_changed'),
    saleId,
    serverTime: instantMs,
    lot: z.string(),
    seq: count.describe('That of the event of the lot which says so'),
    status: auctionStatus,
    hammerPrice: amount.exactOptional(),
  }),
  announced: z
    .strictObject({
      type: z.literal('announced'),
      saleId,
      serverTime: instantMs,
      lot: z.string(),
      kind: z.enum(['fair_warning', 'note']),
      text: z.string(),
    })
    .describe('What the auctioneer says to all'),
}

/** Only in streams that operators read. */
const operatorEvents = {
  sale_made: z
    .strictObject({
      type: z.literal('sale_made'),
      ...event,
      sellerId: subjectId,
      winnerId: subjectId,
      currency: z.string(),
      hammerPrice: amount,
      quantity: quantity.exactOptional(),
    })
    .describe('For what follows a sale; `seq` is that of `auction_sold`'),
  sale_undone: z
    .strictObject({
      type: z.literal('sale_undone'),
      ...event,
      sellerId: subjectId,
      winnerId: subjectId,
      currency: z.string(),
      hammerPrice: amount,
    })
    .describe(
      'The last `sale_made` of this lot does not count: it is open again. `seq` is that of `lot_reopened`',
    ),
  deposit_forfeited: z
    .strictObject({
      type: z.literal('deposit_forfeited'),
      ...event,
      sellerId: subjectId,
      payerId: subjectId,
      currency: z.string(),
      deposit: amount,
    })
    .describe(
      "For what follows a sale: `payerId` did not reveal its bid. `seq` is that of the auction's last event",
    ),
  deposit_recorded: z
    .strictObject({
      type: z.literal('deposit_recorded'),
      saleId,
      serverTime: instantMs,
      bidderId: subjectId,
      kind: z.enum(depositKinds),
      currency: z.string(),
      amount,
      reference: z.string(),
    })
    .describe(
      'For what follows a sale: what a bidder paid, got back, or forfeited. `reference` is that of who moved the money',
    ),
  act_done: z
    .strictObject({
      type: z.literal('act_done'),
      serverTime: instantMs,
      act: z.string(),
      object: z.string().exactOptional(),
      actor: subjectId.exactOptional(),
      role: z.enum(['operator', 'seller', 'house']),
      requestId: requestId.exactOptional(),
      reason: z.string().exactOptional(),
    })
    .describe(
      'Who did what. `object` is an auction, a subject or a node; without an `actor` it was the house itself',
    ),
  history_removed: z
    .strictObject({
      type: z.literal('history_removed'),
      serverTime: instantMs,
      auctions: count,
      endedFrom: instantMs.exactOptional().describe('Absent: since the beginning'),
      endedUntil: instantMs,
      positions: z
        .tuple([count, count])
        .describe('Of the first and the last event in the history of the group'),
    })
    .describe(
      'The history of auctions that ended in this time (epoch ms) is gone, with what was private to bidders by then',
    ),
}

/** What was in the stream before, up to this moment (epoch ms), is removed by age. */
const removedUntil = instantMs.exactOptional()

const streamEvents = {
  ...publicEvents,
  ...privateEvents,
  ...saleEvents,
  ...operatorEvents,
  ...bookEvents,
  ...accountEvents,
}
export const streamEvent = z.discriminatedUnion(
  'type',
  Object.values(streamEvents) as [
    (typeof streamEvents)[keyof typeof streamEvents],
    ...(typeof streamEvents)[keyof typeof streamEvents][],
  ],
)
/** An event as readers of streams get it. */
export type StreamEventBody = z.infer<typeof streamEvent>

export const streamEventTypes = Object.keys(streamEvents) as readonly StreamEventBody['type'][]

export const serverFrames = {
  hello: z
    .strictObject({
      type: z.literal('hello'),
      version: z.literal(protocolVersion),
      sessionId: z.string(),
      serverTime: instantMs,
      heartbeatMs: count,
      you: z.strictObject({ id: subjectId, roles: z.array(z.enum(roles)) }).exactOptional(),
    })
    .describe('The first frame of every session. `you` is there when a token was taken'),
  subscribed: z
    .strictObject({
      type: z.literal('subscribed'),
      replyTo,
      auction: auctionView,
      epoch: count,
      seq: count,
    })
    .describe('A snapshot: events from `seq + 1` on follow'),
  resumed: z
    .strictObject({
      type: z.literal('resumed'),
      replyTo,
      auctionId,
      epoch: count,
      seq: count,
      you: standing.exactOptional(),
      youSeq: count.exactOptional(),
    })
    .describe(
      '`since` is honoured: `epoch` and `seq` repeat it, and as after a snapshot the events from `seq + 1` on follow. A bidder gets its standing, which counts every event up to `youSeq`, and again its private frames from `seq` on',
    ),
  unsubscribed: z.strictObject({ type: z.literal('unsubscribed'), replyTo, auctionId }),
  bid_accepted: z.strictObject({
    type: z.literal('bid_accepted'),
    ...writeReply,
    requestId,
    auctionId,
    seq: count,
    price: amount,
    askingBid: amount,
    you: standing,
  }),
  bid_rejected: z.strictObject({
    type: z.literal('bid_rejected'),
    ...writeReply,
    requestId,
    auctionId,
    code: rejectionCode,
    askingBid: amount.exactOptional(),
    closesAt: instantMs.exactOptional(),
  }),
  time: z
    .strictObject({
      type: z.literal('time'),
      replyTo,
      t0: z.number(),
      t1: z.number(),
      t2: z.number(),
      spreadMs: count
        .exactOptional()
        .describe(
          'Of a server with many sessions: if this one is lost, come back at a random moment within so long',
        ),
    })
    .describe(
      "`t0` of the question; `t1` when it came in, `t2` when this left, by the server's clock (epoch ms)",
    ),
  error: z.strictObject({
    type: z.literal('error'),
    replyTo: replyTo.exactOptional(),
    code: frameErrorCode,
    message: z.string(),
    retryAfterMs: count.exactOptional().describe('Pause before the same can succeed, where that is known'),
    final: z.literal(true).exactOptional().describe('The same frame, sent again, gets the same answer'),
  }),

  ...publicEvents,

  resync: z
    .strictObject({ type: z.literal('resync'), ...event, expected: count, current: count })
    .describe('Events `expected` to `current` will not come: subscribe again. `seq` equals `current`'),

  ...privateEvents,

  stream_subscribed: z
    .strictObject({
      type: z.literal('stream_subscribed'),
      replyTo,
      stream: z.string(),
      cursor: z.string(),
      removedUntil,
    })
    .describe('Events after `cursor` follow, as `stream_event`'),
  stream_unsubscribed: z.strictObject({
    type: z.literal('stream_unsubscribed'),
    replyTo,
    stream: z.string(),
  }),
  stream_event: z
    .strictObject({
      type: z.literal('stream_event'),
      stream: z.string(),
      cursor: z.string(),
      event: streamEvent,
      removedUntil,
    })
    .describe('`since: cursor` continues after this event, at any server'),

  order_placed: z
    .strictObject({
      type: z.literal('order_placed'),
      ...writeReply,
      bookId: z.string(),
      session: count,
      number: count,
      orderId: count,
      left: count,
      repeated: z.literal(true).exactOptional(),
    })
    .describe(
      'The order or replacement is accepted: what rests of it now, under this id. `repeated`: its number was used before, and nothing was done; the stream `account` has what became of it',
    ),
  order_rejected: z
    .strictObject({ type: z.literal('order_rejected'), ...writeReply, code: rejectionCode })
    .describe('A rule refused the request, whichever it was'),
  orders_cancelled: z.strictObject({ type: z.literal('orders_cancelled'), ...writeReply, count }),
  orders_batched: z
    .strictObject({
      type: z.literal('orders_batched'),
      ...writeReply,
      bookId: z.string(),
      session: count,
      answers: batchAnswers,
    })
    .describe('An answer for each request of a batch, in their order'),
  session_opened: z
    .strictObject({
      type: z.literal('session_opened'),
      ...writeReply,
      marketId: z.string(),
      session: count,
      last: count,
    })
    .describe('`last`: the highest number that was used in it'),
  book_subscribed: z
    .strictObject({
      type: z.literal('book_subscribed'),
      replyTo,
      bookId: z.string(),
      depth: count,
    })
    .describe('A `book_snapshot` follows, then `book_changed`'),
  book_unsubscribed: z.strictObject({ type: z.literal('book_unsubscribed'), replyTo, bookId: z.string() }),
  ...bookFrames,

  drain: z
    .strictObject({ type: z.literal('drain'), graceMs: count })
    .describe('The server stops after `graceMs`; close 1012 follows'),
} as const

export type ServerFrameType = keyof typeof serverFrames
export type ServerFrameOf<Type extends ServerFrameType> = z.infer<(typeof serverFrames)[Type]>
export type ServerFrame = { [Type in ServerFrameType]: ServerFrameOf<Type> }[ServerFrameType]

/** Public events: they count in `seq`, each is one more than the one before. */
export type PublicEventType = keyof typeof publicEvents
export type PublicEventFrame = ServerFrameOf<PublicEventType>

export type PrivateEventType = keyof typeof privateEvents
export type PrivateEventFrame = ServerFrameOf<PrivateEventType>

/** Why a value is not a server frame of this version (a field too many is a fault too), or `undefined`. */
export function serverFrameFault(value: unknown): string | undefined {
  const type = (value as { readonly type?: unknown } | null)?.type
  if (typeof type !== 'string' || !Object.hasOwn(serverFrames, type))
    return 'type is not that of a server frame'
  const read = serverFrames[type as ServerFrameType].safeParse(value)
  return read.success ? undefined : `${type}: ${firstFault(read.error).message}`
}
