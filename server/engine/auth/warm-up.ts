/**
 * Does at startup the work that would otherwise happen on first use: compiling schemas and using the signing
 * key.
 *
 * When a server dies, all its clients reconnect together to another server, which may have just started. The
 * first of them must not wait for this work. It has no effect that a client can see.
 * Source: docs/internals/spec.md FLOW12.
 */

import type { AuctionId, RequestId, SubjectId } from '../../../protocol/ids.ts'
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import { decodeClientBinary, decodeClientText } from '../../../protocol/socket/decode.ts'
import { writeJson } from '../../../protocol/socket/json.ts'
import { writeMsgpack } from '../../../protocol/socket/msgpack.ts'
import type { Tokens } from './auth.ts'

const auctionId = 'warm-up' as AuctionId
const requestId = 'warm-up' as RequestId
const order = { bookId: 'm:b', session: 0, number: 1 }

export const sampleFrames: { readonly [Type in ClientFrame['type']]: Extract<ClientFrame, { type: Type }> } =
  {
    subscribe: { type: 'subscribe', id: 1, auctionId, since: { epoch: 1, seq: 1 } },
    board: { type: 'board', id: 1, lots: [auctionId] },
    batch: { type: 'batch', id: 1, frames: [{ type: 'read', id: 2, path: '/bids' }] },
    end_read: { type: 'end_read', id: 2, readId: 1 },
    sync_reads: { type: 'sync_reads', id: 1 },
    read: { type: 'read', id: 1, path: '/bids' },
    unsubscribe: { type: 'unsubscribe', id: 1, auctionId },
    subscribe_stream: { type: 'subscribe_stream', id: 1, stream: 'account', since: '1-1' },
    unsubscribe_stream: { type: 'unsubscribe_stream', id: 1, stream: 'account' },
    place_bid: { type: 'place_bid', id: 1, auctionId, amount: 1, kind: 'max', requestId },
    buy_now: { type: 'buy_now', id: 1, auctionId, requestId },
    withdraw_bid: { type: 'withdraw_bid', id: 1, auctionId, requestId },
    place_order: {
      type: 'place_order',
      id: 1,
      ...order,
      side: 'buy',
      quantity: 1,
      price: 1,
      timeInForce: 'gtc',
    },
    replace_order: { type: 'replace_order', id: 1, ...order, order: 1, price: 1, quantity: 1 },
    cancel_order: { type: 'cancel_order', id: 1, ...order },
    cancel_orders: { type: 'cancel_orders', id: 1, marketId: 'm', session: 0, upTo: 1 },
    batch_orders: {
      type: 'batch_orders',
      id: 1,
      bookId: 'm:b',
      session: 0,
      requests: [
        { type: 'place_order', number: 1, side: 'buy', quantity: 1, price: 1 },
        { type: 'cancel_order', number: 1 },
      ],
    },
    open_session: { type: 'open_session', id: 1, marketId: 'm', session: 0 },
    resume: { type: 'resume', id: 1, auctions: [] },
    listen: { type: 'listen', id: 1, topic: 'giving/s' },
    unlisten: { type: 'unlisten', id: 1, topic: 'giving/s' },
    subscribe_book: { type: 'subscribe_book', id: 1, bookId: 'm:b', depth: 10 },
    unsubscribe_book: { type: 'unsubscribe_book', id: 1, bookId: 'm:b' },
    commit_bid: { type: 'commit_bid', id: 1, auctionId, commitment: '0'.repeat(64), requestId },
    reveal_bid: { type: 'reveal_bid', id: 1, auctionId, amount: 1, nonce: '0'.repeat(32), requestId },
    sync_time: { type: 'sync_time', id: 1, t0: 1 },
  }

export async function warmUp(tokens: Tokens): Promise<void> {
  for (const frame of Object.values(sampleFrames)) {
    decodeClientText(writeJson(frame))
    decodeClientBinary(writeMsgpack(frame))
  }
  const { token } = await tokens.issue('warm-up' as SubjectId, [], 60)
  await tokens.verify(token)
}
