/**
 * Gives an archived auction its bidders. Those of a large auction are decoded on demand, because a bid or a view needs
 * only the leader, the winner and the caller.
 *
 * Source: docs/internals/spec.md ARCHIVE3.
 */
import { corrupt, type Plain } from '../../../../lib/wire/codec.ts'
import { biddersPerEvent } from './archive-events.ts'
import type { Auction, Bidder } from './auction.ts'
import type { Interned } from './interned.ts'
import { bidderOf } from './rows.ts'

/** Returns a function that finds a bidder by alias. `rows` are in order of alias. */
export function attachBidders(
  interned: Interned,
  auction: Auction,
  rows: readonly (readonly Plain[])[],
): (alias: number) => Bidder {
  const decoded = new Map<number, Bidder>()
  const decodeBidder = (alias: number): Bidder => {
    const row = rows[alias - 1] ?? corrupt('auction: an alias without a bidder')
    const bidder = decoded.get(alias) ?? bidderOf(interned, auction, alias, row)
    decoded.set(alias, bidder)
    return bidder
  }

  // A withdrawn lot can return to memory, where it must be an ordinary auction.
  if (rows.length <= biddersPerEvent || auction.status === 'cancelled') {
    for (let alias = 1; alias <= rows.length; alias++) auction.addBidder(decodeBidder(alias))
    return decodeBidder
  }

  let all: readonly Bidder[] | undefined
  const decodeAll = (): readonly Bidder[] => {
    all ??= rows.map((_, at) => decodeBidder(at + 1))
    return all
  }
  Object.defineProperties(auction, { bidders: { get: decodeAll }, bidderCount: { value: rows.length } })

  let aliases: ReadonlyMap<Plain | undefined, number> | undefined
  auction.bidderOf = (id) => {
    // A row begins with the bidder's id.
    aliases ??= new Map(rows.map((row, at) => [row[0], at + 1]))
    const alias = aliases.get(id)
    return alias === undefined ? undefined : decodeBidder(alias)
  }
  return decodeBidder
}
