/** What a bid may do, by where it comes from. Source: docs/internals/spec.md BID14, CLERK3, LIVE14. */
import { type Amount, rungAtOrBelow } from '../../../../protocol/money.ts'
import type { DomainState } from '../../core/domain.ts'
import type { Auction } from './auction.ts'
import type { BidKind } from './commands.ts'
import type { BidPlaced } from './events.ts'

export interface BidOrigin {
  /** How `bid_placed` labels a bid that staff entered. */
  readonly via: BidPlaced['via']
  /** Whether staff entered the amount, so that it counts in full between two rungs of a ladder. */
  readonly isByStaff: boolean
  /** Whether it may bid on a lot that takes bids only from the room. */
  readonly reachesRoom: boolean
  /** Whether a maximum on a lot that has not opened is left as an absentee bid. */
  readonly mayWait: boolean
  /** Whether the auctioneer has taken this very amount, so that it is not rounded to the ladder. */
  isCalled(isLiveLot: boolean, kind: BidKind): boolean
  /** Whether it has to reach only the opening bid, because no asking bid was known when it was left. */
  readonly opensLot: boolean
  /**
   * How it meets the bidder's own hidden amount, which staff must not learn by trial. It is `refused` at every amount, or the
   * hidden amount is `ignored`, or the sender is the bidder, to whom it is `known`.
   */
  readonly hiddenAmount: 'known' | 'refused' | 'ignored'
  /** What counts against the paddle's limit. An absentee bid was capped at the limit before. */
  readonly limited: 'maximum' | 'amount' | 'nothing'
}

const online: BidOrigin = {
  via: undefined,
  isByStaff: false,
  reachesRoom: false,
  mayWait: true,
  isCalled: () => false,
  opensLot: false,
  hiddenAmount: 'known',
  limited: 'maximum',
}

const floor = {
  ...online,
  isByStaff: true,
  reachesRoom: true,
  isCalled: (isLiveLot: boolean) => isLiveLot,
  hiddenAmount: 'refused',
} as const

const absentee = { ...online, reachesRoom: true, opensLot: true, limited: 'nothing' } as const

export const bidOrigins = {
  bidder: online,
  /** A clerk, for a bidder in the room. */
  room: { ...floor, via: 'room' },
  /** A clerk, for a bidder on the telephone. */
  telephone: { ...floor, via: 'telephone' },
  /** A clerk, who executes a written bid. */
  book: {
    ...online,
    via: 'book',
    isByStaff: true,
    reachesRoom: true,
    mayWait: false,
    isCalled: (isLiveLot, kind) => isLiveLot || kind === 'exact',
    hiddenAmount: 'ignored',
    limited: 'amount',
  },
  /** The server, for an absentee bidder, as the lot opens. */
  absentee,
  /** The server, from the book, as the lot opens. Other bidders cannot tell it from an absentee bid. */
  written: { ...absentee, isByStaff: true },
} as const satisfies Readonly<Record<string, BidOrigin>>

/** Whether this amount, entered by staff, lies between two rungs and counts in full there. */
export function countsBetweenRungs({ group }: DomainState, { terms }: Auction, amount: Amount): boolean {
  return terms.bidsOnLadder && rungAtOrBelow(terms.increments, amount) !== amount && group.has('counted_book')
}
