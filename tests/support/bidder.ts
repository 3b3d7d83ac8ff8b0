/**
 * Bidders and watchers for the end-to-end tests. They reach the server only through the public client in
 * clients/core, and record what they receive so that a test can compare it with the server's state
 * afterwards.
 */
import { randomUUID } from 'node:crypto'
import { WebSocket } from 'ws'
import {
  type Clock,
  HouseHttp,
  jsonCodec,
  Session,
  type Transport,
  type WebSocketClass,
  webSocketTransport,
} from '../../clients/core/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { msgpackCodec } from './msgpack-codec.ts'

const clock: Clock = systemClock

/** Creates an HTTP client. Set `unreachableRepeatsMax` to retry in tests that kill the server. */
export function houseHttp(url: string, token?: string, unreachableRepeatsMax = 0): HouseHttp {
  return new HouseHttp({
    url,
    ...(token === undefined ? {} : { token: () => token }),
    fetch,
    clock,
    random: Math.random,
    newId: randomUUID,
    unreachableRepeatsMax,
  })
}

export const transport = webSocketTransport(WebSocket as unknown as WebSocketClass, clock)

/** Opens a session that reconnects within milliseconds and keeps retrying its bids for minutes. */
export function openSession(
  url: string,
  token: string,
  codec: 'json' | 'msgpack',
  others: { readonly otherUrls?: readonly string[]; readonly transport?: Transport } = {},
): Session {
  return new Session({
    url,
    token: () => token,
    transport,
    batches: true,
    ...others,
    clock,
    random: Math.random,
    newId: randomUUID,
    codec: codec === 'json' ? jsonCodec : msgpackCodec,
    backoff: { baseMs: 10, topMs: 200 },
    bidPatienceMs: 240_000,
  })
}

/**
 * Records the `seq` numbers that one watcher received. `gaps` counts missed events, and `repeats` duplicates.
 */
export class SeqRecorder {
  readonly seen: number[] = []
  gaps = 0
  repeats = 0
  snapshots = 0

  watch(session: Session, auctionId: AuctionId): void {
    session.watch(auctionId, (update) => {
      if (update.type === 'snapshot') {
        this.snapshots += 1
        if (update.missed) this.gaps += 1
        if (this.seen.length === 0) this.seen.push(update.auction.seq)
        return
      }
      if (update.type !== 'event') throw new Error(`the house refused to be watched: ${update.code}`)
      const last = this.seen.at(-1) ?? 0
      if (update.event.seq <= last) this.repeats += 1
      else if (update.event.seq !== last + 1) this.gaps += 1
      this.seen.push(update.event.seq)
    })
  }
}
