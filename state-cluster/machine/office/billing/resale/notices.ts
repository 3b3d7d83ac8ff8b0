/** Queues the notices about a lot whose result has changed. Source: docs/reference/spec.md UNDO6. */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { ApplyContext, OutboxKind } from '../../../core/domain.ts'
import type { Auction } from '../../../engine/auctions/auction.ts'
import type { Purchase } from '../book.ts'

/** Queues a notification about an ended auction, whose owner may have left the cluster since. */
export function queueNotice(
  context: ApplyContext,
  kind: OutboxKind,
  auction: Auction,
  recipient: SubjectId,
  { about = auction.id, price }: { readonly about?: string; readonly price?: number },
): void {
  const { atMs, state } = context
  const owner = state.servers.ownerFor(auction.owner.id, atMs)?.id
  const auctionId = about as Auction['id']
  const seq = about === auction.id ? auction.seq : undefined
  if (owner !== undefined) context.queue({ owner, kind, atMs, auctionId, seq, recipient, price })
}

/** Corrects the e-mail that told a buyer of their win. */
export function correctWinNotice(
  context: ApplyContext,
  kind: 'WIN_UNDONE' | 'WIN_REPRICED',
  { auctionId, bidderId, price }: Purchase,
): void {
  const { auctions, group } = context.state
  const auction = group.has('corrections') ? auctions.get(auctionId) : undefined
  if (auction !== undefined) queueNotice(context, kind, auction, bidderId, { price })
}
