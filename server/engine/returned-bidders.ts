/**
 * Finds which lost bidders are connected to this server now. An open socket is no proof, because a dead network closes none.
 *
 * It runs in each heartbeat while a group misses bidders, and adds nothing to a bid or a connection.
 * Source: docs/internals/spec.md FAIR16.
 */
import { type Caller, findHash, isBidder, type Person } from './visitors.ts'

export interface BidderSocket {
  readonly identity: Caller
  readonly isOpen: boolean
  /** When the client last sent anything (monotonic ms). */
  readonly heardMs: number
  /** True from a ping until anything arrives. */
  readonly isPinged: boolean
  ping(): void
}

/** The socket of a lost bidder is pinged after this much silence. */
const pingAfterMs = 1_000
/** A longer silence means that the bidder is missing again. Heartbeats, which send the pings, can be a second apart. */
const silentMs = 3_000

/** Times are monotonic ms. */
export interface MissingBidders {
  readonly hashes: ReadonlySet<number>
  readonly lostMs: number
  readonly nowMs: number
}

/** Returns the hashes of the missing bidders whose sockets are answering, and pings the quiet ones for the next call. */
export function probeSockets(sockets: Iterable<BidderSocket>, missing: MissingBidders): number[] {
  const { lostMs, nowMs } = missing
  const answering: number[] = []
  for (const socket of sockets) {
    const { heardMs, identity, isOpen, isPinged } = socket
    if (identity === undefined || !isOpen || !isBidder(identity)) continue
    const hash = findHash(identity)
    if (!missing.hashes.has(hash)) continue

    if (heardMs > Math.max(lostMs, nowMs - silentMs)) answering.push(hash)
    if (!isPinged && heardMs <= Math.max(lostMs, nowMs - pingAfterMs)) socket.ping()
  }
  return answering
}

/** Returns the hashes of the missing bidders who have polled since the loss. */
export function listPolling(
  polls: Iterable<{ readonly person: Person; readonly polledMs: number }>,
  missing: MissingBidders,
): number[] {
  return [...polls]
    .filter(({ person, polledMs }) => polledMs > missing.lostMs && isBidder(person))
    .map(({ person }) => findHash(person))
    .filter((hash) => missing.hashes.has(hash))
}
