/**
 * Explains why an auction cannot be read: it does not exist, or its history was removed.
 *
 * Routes report this as a problem, and sockets as an error frame. Source: docs/internals/spec.md ARCHIVE6.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../state-cluster/engine.ts'
import { problemAnswer } from '../http/answers.ts'
import type { HttpAnswer } from '../transport/socket.ts'

export interface Missing {
  readonly code: 'auction_not_found' | 'book_not_found' | 'history_removed' | 'sale_not_found'
  readonly message: string
}

/** Call after a read has found no auction. Rejects with `ClusterError`. */
export async function missingAuction(cluster: Pick<Cluster, 'read'>, auctionId: AuctionId): Promise<Missing> {
  const endedAtMs = await cluster.read(reads.removedAuction, { auctionId })
  if (endedAtMs === undefined) return { code: 'auction_not_found', message: 'there is no such auction' }
  const message = `the auction ended at ${new Date(endedAtMs).toISOString()}, and its history was removed since`
  return { code: 'history_removed', message }
}

export function missingAnswer({ code, message }: Missing): HttpAnswer {
  return code === 'history_removed' ? problemAnswer(code, { detail: message }) : problemAnswer(code)
}
