/**
 * Audits webhooks: each notification reached only its recipients, signed, and under a single id.
 *
 * Duplicates with the same id are allowed, because delivery is at least once. Of a buyer's bid and outbid
 * notifications for an auction, only the last is required, because later ones replace earlier ones. The
 * expected notifications are derived from the public history alone.
 *
 * Source: docs/reference/protocol.md, notifications; docs/internals/spec.md OUTBOX1, OUTBOX6, OUTBOX7.
 */
import type { AuditedAuction, Find, Post } from './record.ts'

export function auditNotifications(
  auctions: readonly AuditedAuction[],
  posts: readonly Post[],
  find: Find,
): void {
  const came = new Map<string, string[]>()
  for (const { recipient, id, kind, auctionId, seq, isSigned } of posts) {
    if (!isSigned) find('webhook not signed', auctionId ?? '', `${id} to ${recipient}`)
    const fact = factOf(recipient, kind, auctionId, seq)
    came.getOrInsert(fact, []).push(id)
  }
  for (const [fact, ids] of came)
    if (new Set(ids).size > 1) find('notification repeated', '', `${fact} came as ${ids.join(' and ')}`)
  const byAuction = Map.groupBy(posts, ({ auctionId }) => auctionId)
  for (const { id, history, view } of auctions) {
    const expected = new Set<string>()
    /** The last notification for each kind and alias, which must have arrived. */
    const last = new Map<string, string>()
    const add = (alias: string, kind: string, seq: number): void => {
      const recipient = aliases.get(alias)
      if (recipient === undefined) return
      expected.add(factOf(recipient, kind, id, seq))
      last.set(`${kind} ${alias}`, factOf(recipient, kind, id, seq))
    }
    const aliases = new Map<string, string>()
    for (const row of history) for (const { bidder } of row.own) aliases.set(row.bidder, bidder)
    let before: string | undefined
    for (const { seq, bidder, highBidder } of history) {
      add(bidder, 'NEW_BID', seq)
      if (before !== undefined && before !== highBidder) add(before, 'OUTBID', seq)
      if (bidder !== highBidder) add(bidder, 'OUTBID', seq)
      before = highBidder
    }
    if (view.status === 'sold' || view.status === 'passed')
      for (const alias of aliases.keys())
        add(alias, alias === view.winner ? 'WON_AUCTION' : 'END_OF_AUCTION', view.seq)
    for (const fact of last.values()) if (!came.has(fact)) find('notification missing', id, fact)
    for (const { recipient, kind, seq } of byAuction.get(id) ?? []) {
      if (kind === 'NEW_AUCTION') continue
      const fact = factOf(recipient, kind, id, seq)
      if (!expected.has(fact)) find('notification not expected', id, fact)
    }
  }
}

function factOf(
  recipient: string,
  kind: string,
  auctionId: string | undefined,
  seq: number | undefined,
): string {
  return `${kind} of ${auctionId} at ${seq} to ${recipient}`
}
