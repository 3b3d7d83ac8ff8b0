/**
 * Compares the order in which bids arrived with the order in which they were applied.
 *
 * It uses only the public fields of proven events. Rejected bids are not in the journal, so they are not
 * included.
 * Source: docs/internals/spec.md LEDGER12.
 */
import type { LedgerEvent } from './entry.ts'

interface ArrivedBid {
  readonly seq: number
  readonly serverId: string
  /** In cluster time, as epoch ms. */
  readonly arrivedAt: number
  readonly stampedAt: number
  readonly clockErrorMs: number
}

export interface Fairness {
  /** The bids with a recorded arrival, in the order in which they were applied. */
  readonly bids: readonly ArrivedBid[]
  /** Each entry says that bid `seq` arrived `byMs` before bid `behind`, but was applied after it. */
  readonly inversions: readonly { readonly seq: number; readonly behind: number; readonly byMs: number }[]
  readonly servers: readonly {
    readonly serverId: string
    readonly bids: number
    readonly waitMsMedian: number
    readonly waitMsMax: number
    /** The largest difference between the server's clock and cluster time. */
    readonly clockErrorMsMax: number
  }[]
}

/** `events` must be those of one auction, in order. */
export function fairnessOf(events: readonly LedgerEvent[]): Fairness {
  const bids = events.flatMap(({ arrival, atMs, seq }): ArrivedBid[] => {
    if (arrival === undefined) return []
    const { clockErrorMs, serverId, waitMs } = Object(arrival)
    return [{ seq: Number(seq), serverId, arrivedAt: atMs - waitMs, stampedAt: atMs, clockErrorMs }]
  })
  const inversions: Fairness['inversions'][number][] = []
  let latest: ArrivedBid | undefined
  for (const bid of bids) {
    if (latest === undefined || bid.arrivedAt >= latest.arrivedAt) latest = bid
    else inversions.push({ seq: bid.seq, behind: latest.seq, byMs: latest.arrivedAt - bid.arrivedAt })
  }
  const servers = [...new Set(bids.map(({ serverId }) => serverId))].sort().map((serverId) => {
    const own = bids.filter((bid) => bid.serverId === serverId)
    const waits = own.map(({ arrivedAt, stampedAt }) => stampedAt - arrivedAt).sort((a, b) => a - b)
    return {
      serverId,
      bids: own.length,
      waitMsMedian: waits[(waits.length - 1) >> 1] ?? 0,
      waitMsMax: waits.at(-1) ?? 0,
      clockErrorMsMax: own.reduce((most, bid) => Math.max(most, Math.abs(bid.clockErrorMs)), 0),
    }
  })
  return { bids, inversions, servers }
}
