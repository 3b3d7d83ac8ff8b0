/**
 * Audits a sale from outside: its catalogue, one hammer per lot, and what each bidder could owe at every
 * moment.
 *
 * A bidder's exposure is recomputed from the events of all lots, in log order, and from the maximums in the
 * bidders' own history. The server's totals are then compared with these.
 *
 * Source: docs/internals/spec.md SALE2, SALE4, SALE5, PADDLE3, PADDLE4.
 */
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import type { AuditedAuction, AuditedSale, Find } from './record.ts'

/** For each auction, the bidder behind each alias. */
type Aliases = ReadonlyMap<string, ReadonlyMap<string, string>>

export function auditSale(
  sale: AuditedSale,
  auctions: readonly AuditedAuction[],
  aliasesOf: Aliases,
  find: Find,
): Readonly<Record<string, number>> {
  const { catalogue, cursors, id, listed } = sale
  if (listed.join() !== catalogue.join()) find('catalogue out of order', id, `${listed}, not ${catalogue}`)
  if (cursors.followed.join() !== cursors.read.join())
    find('event missed', id, `${cursors.followed.length} events of ${cursors.read.length} were followed`)
  const lots = new Map(auctions.map((auction) => [auction.id, auction]))
  const hammers = stepsOf(sale, lots, find)
  const { owed, closestPercent } = exposuresOf(sale, lots, aliasesOf, find)
  paddlesOf(sale, owed, find)
  return {
    lots: catalogue.length,
    hammers,
    softCloses: sale.events.filter(
      (event) => event.type === 'auction_extended' && event.reason === 'soft_close',
    ).length,
    closestToLimitPercent: closestPercent,
  }
}

/**
 * Checks that the sale's stream reports each lot's opening and end exactly once. Returns the number of lots
 * sold.
 */
function stepsOf(
  { catalogue, events, id }: AuditedSale,
  lots: ReadonlyMap<string, AuditedAuction>,
  find: Find,
): number {
  const steps = new Map<string, string[]>()
  for (const event of events) {
    if (event.type !== 'lot_changed') continue
    const { hammerPrice, lot, status } = event
    const lotId = `${id}:${lot}`
    steps.getOrInsert(lotId, []).push(`${status} ${hammerPrice ?? ''}`.trim())
  }
  let hammers = 0
  for (const lotId of catalogue) {
    const view = lots.get(lotId)?.view
    const end = `${view?.status} ${view?.hammerPrice ?? ''}`.trim()
    const seen = steps.get(lotId)?.join()
    if (seen !== `open,${end}`) find('sale differs from its lots', lotId, `${seen}, and the lot is ${end}`)
    hammers += +(view?.status === 'sold')
  }
  return hammers
}

interface Claim {
  readonly bidder: string
  readonly amount: number
}

/** Returns the lot's leader or winner after this event, if any, and the most that they may have to pay. */
function claimAfter(
  event: StreamEventBody,
  aliases: ReadonlyMap<string, string>,
  maxima: ReadonlyMap<string, number>,
): Claim | undefined {
  if (event.type === 'bid_placed') {
    const bidder = aliases.get(event.highBidder) ?? event.highBidder
    return { bidder, amount: maxima.get(bidder) ?? event.price }
  }
  return event.type === 'auction_sold'
    ? { bidder: aliases.get(event.winner) ?? event.winner, amount: event.hammerPrice }
    : undefined
}

const moves = new Set(['bid_placed', 'auction_sold', 'auction_passed', 'auction_cancelled'])

/** Checks each bidder's exposure against their limit after every event. Returns the final totals. */
function exposuresOf(
  { events, limits }: AuditedSale,
  lots: ReadonlyMap<string, AuditedAuction>,
  aliasesOf: Aliases,
  find: Find,
): { readonly owed: ReadonlyMap<string, number>; readonly closestPercent: number } {
  const owed = new Map<string, number>()
  const claims = new Map<string, Claim | undefined>()
  const maximaOf = new Map<string, Map<string, number>>()
  const ownRows = new Map(
    [...lots].map(([id, { history }]) => [id, new Map(history.map(({ own, seq }) => [seq, own[0]]))]),
  )
  let closestPercent = 0
  const add = (claim: Claim | undefined, sign: 1 | -1): void => {
    if (claim !== undefined) owed.set(claim.bidder, (owed.get(claim.bidder) ?? 0) + sign * claim.amount)
  }
  for (const event of events) {
    if (!moves.has(event.type) || !('auctionId' in event)) continue
    const { auctionId, seq } = event
    const maxima = maximaOf.getOrInsertComputed(auctionId, () => new Map())
    const row = ownRows.get(auctionId)?.get(seq)
    if (row !== undefined) maxima.set(row.bidder, Math.max(row.amount, maxima.get(row.bidder) ?? 0))
    add(claims.get(auctionId), -1)
    const claim = claimAfter(event, aliasesOf.get(auctionId) ?? new Map(), maxima)
    claims.set(auctionId, claim)
    add(claim, 1)
    if (claim === undefined) continue
    const sum = owed.get(claim.bidder) ?? 0
    const limit = limits.get(claim.bidder) ?? 0
    closestPercent = Math.max(closestPercent, Math.floor((100 * sum) / limit))
    if (sum > limit)
      find('owes more than its limit', auctionId, `${claim.bidder} at ${seq}: ${sum} of ${limit}`)
  }
  return { owed, closestPercent }
}

/** Once all lots are over, a bidder owes what it has won. */
function paddlesOf(
  { id, limits, paddles }: AuditedSale,
  owed: ReadonlyMap<string, number>,
  find: Find,
): void {
  if (paddles.length !== limits.size) find('paddle wrong', id, `${paddles.length} of ${limits.size}`)
  for (const { bidderId, exposure, limit, openLots, won } of paddles) {
    const sum = owed.get(bidderId) ?? 0
    const isRight = won === sum && exposure === sum && openLots.length === 0 && limit === limits.get(bidderId)
    if (!isRight)
      find(
        'paddle wrong',
        id,
        `${bidderId} has won ${won} and owes ${exposure} of ${limit}, ${openLots.length} lots open; it won ${sum}`,
      )
  }
}
