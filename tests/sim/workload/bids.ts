/** Bids at, near and far from the amounts that matter, mostly near a close. */

import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import { factsOfFormat } from '../../../protocol/auctions/formats.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { type ModelLot, takesAbsentee } from '../model-lot.ts'
import { pickLot } from './auctions.ts'
import { bidderId, type ClientCommand, type SimClients } from './clients.ts'

export function sendBid(clients: SimClients, lot = pickLot(clients)): void {
  const random = clients.random
  if (lot === undefined) return
  const subject = bidderId(random.below(clients.context.options.bidders))
  if (!clients.mayRequest(subject)) return
  const requestId = clients.nextRequestId()
  const auctionId = lot.id as AuctionId
  if (lot.hidden !== undefined && commitOrReveal(clients, lot, { subject, requestId, auctionId })) return
  // Some bids come from an older client, which does not name the multiplier.
  const { multiplier } = lot.terms
  const seen = multiplier !== undefined && random.chance(0.9) && { seen: { multiplier } }
  if (random.chance(0.03)) {
    const type =
      lot.twin.isSealed === true || takesAbsentee(lot) || lot.correctedIn ? 'withdraw_bid' : 'buy_now'
    // In a multi-unit auction, sometimes withdraw only one bid.
    const one = type === 'withdraw_bid' && lot.units?.bidsOf(subject)[0]?.price
    const price = typeof one === 'number' && random.chance(0.5) ? { amount: one } : {}
    clients.submit(subject, {
      type,
      subject,
      requestId,
      auctionId,
      ...price,
      ...(type === 'buy_now' && seen),
    })
    return
  }
  const kind = random.chance(0.25) ? 'exact' : 'max'
  // Absentee bids often repeat an amount, the bidder's own or a rival's, so that ties are tested.
  const isRepeat = lot.left.size > 0 && random.chance(0.3)
  const amount = isRepeat ? random.pick([...lot.left.values()]) : pickAmount(clients, lot)
  if (lot.isLot && amount % 5 === 0 && lowerMaximum(clients, lot, amount)) return
  const quantity = lot.units === undefined ? {} : { quantity: random.below(20) }
  clients.submit(subject, {
    type: 'place_bid',
    subject,
    requestId,
    auctionId,
    amount,
    kind,
    ...quantity,
    ...seen,
  })
}

/** Many bids for one auction at the same time. */
export function sendRush(clients: SimClients): void {
  const lot = pickLot(clients)
  for (let bids = 10 + clients.random.below(40); bids > 0; bids--) sendBid(clients, lot)
}

/** Bids on a lot that is not open yet. */
export function bidAhead(clients: SimClients): void {
  const awaited = clients.lots.flatMap((id) => clients.findLot(id) ?? []).filter(takesAbsentee)
  if (awaited.length > 0) sendBid(clients, clients.random.pick(awaited))
}

/** The leader lowers their maximum. By the time that it arrives, they may no longer lead. */
function lowerMaximum(clients: SimClients, lot: ModelLot, drawn: number): boolean {
  const { price = 0 } = lot
  const best = lot.twin.highBid(lot)
  if (best === undefined || best.max <= price || drawn < 0) return false
  const subject = best.bidder as SubjectId
  if (!clients.mayRequest(subject)) return false

  const amount = price + (drawn % (best.max - price + 1))
  clients.submit(
    subject,
    {
      type: 'lower_maximum',
      subject,
      requestId: clients.nextRequestId(),
      auctionId: lot.id as AuctionId,
      amount,
    },
    (reply) => {
      if (reply?.ok) clients.context.counts.add('maximums.lowered')
    },
  )
  return true
}

/**
 * In a commit-and-reveal auction, commits to a bid or reveals it after the close, sometimes at the wrong
 * time or with the wrong amount. One bidder never reveals. Returns false if the caller should send
 * something else.
 */
function commitOrReveal(
  clients: SimClients,
  lot: ModelLot,
  base: Pick<ClientCommand & { auctionId: AuctionId }, 'auctionId' | 'requestId' | 'subject'>,
): boolean {
  const random = clients.random
  const { auctionId, subject: bidder } = base
  const { committed } = clients.context.groupOf(lot.id).auditor
  const kept = committed.get(lot.hidden?.of.get(bidder) ?? '')
  const isTime = lot.hidden?.isRevealing === true
  if (kept !== undefined && random.chance(isTime ? 0.9 : 0.02)) {
    if (bidder === bidderId(0)) return true
    const [, , amount, nonce] = JSON.parse(kept) as [string, string, number, string]
    clients.submit(bidder, {
      type: 'reveal_bid',
      ...base,
      amount: amount + (random.chance(0.1) ? 1 : 0),
      nonce,
    })
    return true
  }
  if (random.chance(0.1)) return false
  const amount = Math.max(0, Math.min(1_000_000, pickAmount(clients, lot)))
  const nonce = clients.operations.toString(16).padStart(32, '0')
  const commitment = commitmentOf({ auctionId, bidder, amount, nonce })
  committed.set(commitment, JSON.stringify([auctionId, bidder, amount, nonce]))
  clients.submit(bidder, { type: 'commit_bid', ...base, commitment })
  return true
}

export function pickAmount(clients: SimClients, lot: ModelLot): number {
  const random = clients.random
  const asking = lot.twin.askingBid(lot)
  const highest = lot.twin.highBid(lot)?.max ?? asking
  const base = random.pick([asking, asking, asking, highest, lot.terms.reserve ?? asking])
  const roll = random.unit()
  const onward = factsOfFormat(lot.terms.format).direction === 'rising' ? 1 : -1
  if (roll < 0.5) return base + onward * random.below(400)
  if (roll < 0.8) return base + random.below(3) - 1
  if (roll < 0.97) return base + onward * random.below(4_000)
  return random.pick([0, 1, -5, 2 ** 53, 1_000_000])
}
