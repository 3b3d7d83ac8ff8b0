/**
 * Test helpers that create sessions on fake sockets, and auctions for them to watch. No rate limit ends these
 * sessions.
 */

import { TokenBucket } from '../../lib/runtime/token-bucket.ts'
import type { AuctionId, GroupId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { jsonSubprotocol } from '../../protocol/socket/subprotocols.ts'
import { SocketSession } from '../engine/ws/socket-session.ts'
import type { FakeSocket } from './fake-carrier.ts'
import type { MemoryCluster } from './memory-cluster.ts'

/** A session of JSON frames that is attached to the socket. */
export function sessionOn(
  socket: FakeSocket,
  options: ConstructorParameters<typeof SocketSession>[1],
): SocketSession {
  const bucket = new TokenBucket({ perSecond: 1, burst: 1 }, 0)
  const session = new SocketSession(
    {
      id: 's',
      subprotocol: jsonSubprotocol,
      address: '127.0.0.1',
      holder: { key: 'a', isExempt: false },
      nowMs: 0,
      frames: bucket,
      strikes: bucket,
    },
    options,
  )
  session.attach(socket)
  return session
}

/** Opens a long-running auction that accepts any higher bid. */
export async function openAuction(cluster: MemoryCluster, name: string): Promise<AuctionId> {
  const auctionId = name as AuctionId
  await cluster.propose(0 as GroupId, {
    type: 'create_auction',
    subject: 'seller' as SubjectId,
    requestId: name as RequestId,
    auctionId,
    serverId: 'server-1' as ServerId,
    terms: {
      title: 'x',
      tags: [],
      format: 'english',
      currency: 'USD',
      openingBid: 1,
      durationMs: 1_000_000,
      increments: [{ from: 0, step: 1 }],
    },
  })
  return auctionId
}
