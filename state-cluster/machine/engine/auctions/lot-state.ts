/**
 * The extra state of an auction that is a lot of a sale: the auctioneer's asking bid, and an undo record for
 * the last bid.
 *
 * `last` holds the values that `recordBid` overwrote. sales/auctioneer.ts restores them to retract the bid.
 *
 * Source: docs/internals/spec.md CLERK2, CLERK4.
 */
import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  record,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { BidSource } from '../../../../protocol/sales/sale-modes.ts'
import { binding } from './bid-versions.ts'

export const bidSource = word<BidSource>({ online: 1, absentee: 2, room: 3, telephone: 4 })
export const writtenKind = word({ written: 1, telephone: 2 })

/** A bid that a clerk entered. It is kept apart from the bidder's own maximum, so that neither reveals the other. */
const writtenBid = record('written bid', {
  kind: writtenKind,
  /** Absent: a telephone call is booked, and nothing is bid automatically. */
  amount: optional(count),
  /** Its arrival order among the lot's absentee bids. */
  order: count,
  by: id<SubjectId>(),
  atMs: count,
  /**
   * Set while the bid waits for the call beside advance bids. `placed` is an earlier, lower amount of it that already runs.
   * Needs the feature `waiting_book`.
   */
  waiting: added(record('waiting bid', { placed: optional(count) })),
})

/** After the public event `afterSeq`, a leader lowered their maximum to `amount`. Needs the feature `timed_sales`. */
export const lowering = record('lowered maximum', { afterSeq: count, amount: count })
export type Lowering = ValueOf<typeof lowering>

/** After the public event `afterSeq`, the leader's limit took their maximum as low as `amount`, and then up to `restoredTo`. */
export const limitChangeShape = { afterSeq: count, amount: count, restoredTo: optional(count) }
const limitChange = record('change by a limit', limitChangeShape)
export type LimitChange = ValueOf<typeof limitChange>

/** The extra state of a bidder on a lot. Needs the feature `sale_day`. */
export const lotBidder = record('bidder on a lot', {
  /** The code of the public name (events.ts), if that is not the alias. */
  name: optional(count),
  written: optional(writtenBid),
  /** The cut that the bidder's limit made at the call. Written with the feature `waiting_book`, until `counted_book`. */
  capped: added(lowering),
  /** A bid of theirs has counted in full between two rungs. This field and those below need the feature `counted_book`. */
  hasBidInFull: added(mark),
  /** Oldest first. Present, but perhaps empty, once their maximum has been measured against a limit. */
  limitChanges: added(list(limitChange)),
  /** The limit has cut the maximum of their bid `maxSeq`, and may restore it as far as `from`. */
  cut: added(record('cut maximum', { from: count, amount: count, maxSeq: count })),
  /** The amount for which a sealed, absentee or written bid counted, because the limit left no more. */
  cappedBid: added(count),
  /** The bidder got an outbid notice because their limit keeps this row's written bid from passing the price. */
  isToldUncovered: added(mark),
})
export type LotBidder = ValueOf<typeof lotBidder>

/** The state from before a buyer was named at the hammer or on paper. Reopening the lot restores it. */
const namedBuyer = record('named buyer', {
  /** The buyer's own bid on the lot. */
  maxBid: count,
  maxSeq: count,
  order: count,
  name: optional(count),
  price: optional(count),
  /** The alias of the leader. */
  highBidder: optional(count),
  onPaper: optional(mark),
  /** When the lot was due to open, if it was sold before that. Needs the feature `waiting_book`. */
  opensAtMs: added(count),
})

const lastBid = record('last bid', {
  /** The alias of the bidder who placed the bid. */
  alias: count,
  /** The bidder's previous maximum and its `seq`. A `maxSeq` of 0 means that it had no standing bid. */
  maxBid: count,
  maxSeq: count,
  price: optional(count),
  /** The alias of the previous leader. */
  highBidder: optional(count),
  /** How many lots of the sale had opened by then. */
  opened: added(count),
  /** The lot's `floorLeads` before this bid. */
  floorLeads: added(flag),
  /** The versions of the bidder's previous bid. */
  binding: added(binding),
  /** The lot's `source` before this bid. */
  source: added(bidSource),
})

export const lotState = record('lot', {
  /** Set by the auctioneer, until the next bid. */
  askingBid: optional(count),
  /** Counts undone bids and reopenings. Above 0, the rows no longer show every accepted request. */
  retractions: count,
  last: optional(lastBid),
  /** Counts the absentee bids left before the lot opens. */
  left: added(count),
  /** The leading bid is a floor bid, so the leader has no hidden maximum. Needs the feature `first_run_fixes`. */
  floorLeads: added(flag),
  /** Where the leading bid came from, unless `floorLeads` tells. This field and those below need the feature `sale_day`. */
  source: added(bidSource),
  named: added(namedBuyer),
  soldBelowReserve: added(mark),
})
/** Immutable: every change replaces the whole object. */
export type LotState = ValueOf<typeof lotState>

export const newLot: LotState = { retractions: 0 }
