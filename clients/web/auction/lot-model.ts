/**
 * The reducer for an auction's page. It holds the public view, the bid history and the reader's standing.
 *
 * Each snapshot, event, response or page of history produces the next state, which `lot-page.tsx` shows. The
 * history holds each bid once, ordered by `seq`. The standing comes from the session's watch as it is.
 */

import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import { dropRetracted, explainRepricing } from '../../../protocol/auctions/retractions.ts'
import type { BidEntry } from '../../../protocol/http/http-answers.ts'
import { timelineOf } from '../../../protocol/ids.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { PublicEventFrame, ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { BidKind } from '../../../protocol/values/fields.ts'
import { type BidOutcome, isEnded } from '../../core/index.ts'
import type { HistoryLine } from '../../core/lots/bid-history.ts'

type BidPlaced = ServerFrameOf<'bid_placed'>

/** The most bids to keep. The oldest are dropped first. */
export const historyMax = 2_000

export interface HistoryBid {
  readonly seq: number
  readonly atMs: number
  /** The bidder's alias. */
  readonly bidder: string
  readonly price: Amount
  readonly highBidder: string
  readonly bidCount?: number
  readonly source?: NonNullable<BidEntry['source']>
  readonly retracted?: true
  readonly repricedBy?: NonNullable<BidEntry['repricedBy']>
  /** Somebody else placed it under an alias of the reader's, as happens after two paddles are swapped. */
  readonly isNamesake?: true
}

export interface PendingBid {
  /** Absent for buy now. */
  readonly amount?: Amount
  readonly kind: BidKind
}

export interface LotState {
  /** Absent until the first snapshot. */
  readonly auction?: AuctionView
  readonly history: readonly HistoryBid[]
  /** Whether bids older than those in `history` can be loaded. */
  readonly hasEarlier: boolean
  /** The server has deleted the bid history since the page was opened. */
  readonly isRemoved?: true
  readonly you: Standing
  /** The reader's own alias, once a bid of its own was seen. */
  readonly alias?: string
  /** The aliases on the reader's own bids. They outlast a link or a new paddle number. */
  readonly usedAliases?: readonly string[]
  readonly pending?: PendingBid
  /** The outcome of the last bid sent from this page. */
  readonly outcome?: BidOutcome
  /** The error code, if the server refused the watch. */
  readonly refused?: string
  /** The server time since which the view may be out of date. Absent while it is current. */
  readonly staleSinceMs?: number
}

export type LotAction =
  | { readonly type: 'snapshot'; readonly auction: AuctionView }
  | { readonly type: 'event'; readonly auction: AuctionView; readonly event: PublicEventFrame }
  /** The reader's standing has changed. This can arrive before the public event that caused it. */
  | { readonly type: 'standing'; readonly you: Standing }
  | { readonly type: 'history'; readonly bids: readonly BidEntry[]; readonly hasEarlier?: boolean }
  | { readonly type: 'history_removed' }
  | { readonly type: 'bid_sent'; readonly bid: PendingBid }
  | { readonly type: 'bid_answered'; readonly outcome: BidOutcome }
  /** The bid has no outcome, because the network failed or the server refused the frame. */
  | { readonly type: 'bid_failed' }
  | { readonly type: 'refused'; readonly code: string }
  | { readonly type: 'stale'; readonly sinceMs: number }
  | { readonly type: 'current' }

export const emptyLot: LotState = { history: [], hasEarlier: false, you: { status: 'none' } }

export function lotReducer(state: LotState, action: LotAction): LotState {
  switch (action.type) {
    case 'snapshot':
      return afterSnapshot(state, action.auction)
    case 'event':
      if (isRelisted(state.auction, action.auction)) return { ...emptyLot, auction: action.auction }
      return afterEvent(withView(state, action.auction), action.event)
    case 'standing':
      return regainAlias({ ...state, you: action.you })
    case 'history':
      return afterHistory(state, action.bids, action.hasEarlier)
    case 'history_removed':
      return { ...state, isRemoved: true, hasEarlier: false }
    case 'bid_sent':
      return without({ ...state, pending: action.bid }, 'outcome')
    case 'bid_answered':
      return afterAnswer(without({ ...state, outcome: action.outcome }, 'pending'), action.outcome)
    case 'bid_failed':
      return without(state, 'pending')
    case 'refused':
      return { ...state, refused: action.code }
    case 'stale':
      return { ...state, staleSinceMs: action.sinceMs }
    case 'current':
      return without(state, 'staleSinceMs')
  }
}

/**
 * Linked people bid under one alias, so the reader's alias can change without a bid of theirs. A win reveals no alias,
 * because the buyer of a second one has won too. An alias that only the lead revealed ends with the lead, as it would on a reload.
 */
function withView(state: LotState, auction: AuctionView): LotState {
  const { allocations, highBidder, you = state.you } = auction
  const isAhead = you.status === 'winning'
  if (isAhead && highBidder && !allocations) return { ...state, auction, you, alias: highBidder }

  const { alias: known, ...rest } = state
  const alias = known === undefined || state.usedAliases?.includes(known) ? known : state.usedAliases?.at(-1)
  return { ...rest, auction, you, ...(alias !== undefined && { alias }) }
}

/** If the reader's alias leads and the reader does not, somebody else has that alias now. */
function dropTakenAlias(state: LotState): LotState {
  const { alias, ...rest } = state
  const { allocations, highBidder, you } = state.auction ?? {}
  if (you === undefined || allocations || alias === undefined || alias !== highBidder) return state
  if (you.status === 'winning' || you.status === 'won') return state
  // A cancelled purchase leaves the reader's own bid on top.
  if (state.auction !== undefined && isEnded(state.auction)) return rest

  const leading = state.history.findLast(({ bidder }) => bidder === alias)
  return {
    ...rest,
    history: state.history.map((bid) => (bid === leading ? { ...bid, isNamesake: true } : bid)),
  }
}

/** A reader who gets a lost lot back is known by the alias of their bids again, as on a reload. */
function regainAlias(state: LotState): LotState {
  const alias = state.alias ?? state.usedAliases?.at(-1)
  return state.you.status === 'won' && alias !== undefined ? { ...state, alias } : state
}

/** Whether a new lot has taken the number of the withdrawn lot that the page showed. */
function isRelisted(before: AuctionView | undefined, after: AuctionView): boolean {
  return before !== undefined && (after.relistedSeq ?? 0) > (before.relistedSeq ?? 0)
}

/** After a restore, a recovery or the reuse of the lot's number, the known bids and standing no longer apply. */
function afterSnapshot(state: LotState, auction: AuctionView): LotState {
  const { auction: before, staleSinceMs } = state
  const isOther = before !== undefined && timelineOf(before.epoch) !== timelineOf(auction.epoch)
  const kept =
    isOther || isRelisted(before, auction)
      ? { ...emptyLot, ...(staleSinceMs !== undefined && { staleSinceMs }) }
      : state
  return regainAlias(dropTakenAlias(withView(kept, auction)))
}

type OptionalField = 'pending' | 'outcome' | 'staleSinceMs'

function without(state: LotState, field: OptionalField): LotState {
  const { [field]: _, ...rest } = state
  return rest as Omit<LotState, OptionalField>
}

/** Whether the page may be out of date. An ended auction never counts as stale. */
export function isStale({ staleSinceMs, auction }: LotState): boolean {
  return staleSinceMs !== undefined && auction !== undefined && !isEnded(auction)
}

function afterEvent(state: LotState, event: PublicEventFrame): LotState {
  if (event.type === 'bid_placed') {
    const { bidder, seq } = event
    const history = merged(state.history, [historyBid(event)])
    const { outcome } = state
    const isOwn = outcome?.type === 'bid_accepted' && outcome.seq === seq
    return isOwn ? withUsed({ ...state, history, alias: bidder }, [bidder]) : { ...state, history }
  }
  if (event.type !== 'bid_retracted') return state
  if (event.renamed) return dropTakenAlias(state)

  // A page of history may already have brought later bids.
  const standing = state.history.filter(({ retracted, seq }) => !retracted && seq < event.seq)
  const struck = new Set(dropRetracted(standing, event))
  return {
    ...state,
    history: state.history.map((bid) => {
      if (struck.has(bid)) return { ...bid, retracted: true }
      return bid === standing.at(-1) && bid.price !== event.price
        ? { ...bid, repricedBy: explainRepricing(event) }
        : bid
    }),
  }
}

function afterAnswer(state: LotState, outcome: BidOutcome): LotState {
  // A sealed bid or a withdrawal causes no public event.
  if (outcome.type !== 'bid_accepted' || outcome.you.status === 'none') return state
  const own = state.history.find(({ seq }) => seq === outcome.seq)
  return own === undefined ? state : withUsed({ ...state, alias: own.bidder }, [own.bidder])
}

function afterHistory(state: LotState, bids: readonly BidEntry[], hasEarlier = state.hasEarlier): LotState {
  // A page of the withdrawn lot's bids may arrive after its number was reused.
  if (bids.some(({ seq }) => seq < (state.auction?.relistedSeq ?? 0))) return state
  const used = bids.flatMap(({ bidder, you }) => (you ? [bidder] : []))
  // The server's standing outranks an alias, which somebody else may have by now.
  const isTaken = used.at(-1) === state.auction?.highBidder && ['outbid', 'lost'].includes(state.you.status)
  const alias = state.alias ?? (isTaken ? undefined : used.at(-1))
  const marked = bids.map(
    (bid): HistoryBid =>
      bid.you === undefined && used.includes(bid.bidder)
        ? { ...historyBid(bid), isNamesake: true }
        : historyBid(bid),
  )
  const history = merged(state.history, marked)
  const next = { ...withUsed(state, used), history, hasEarlier: hasEarlier && history.length < historyMax }
  return alias === undefined ? next : { ...next, alias }
}

function withUsed(state: LotState, aliases: readonly string[]): LotState {
  if (aliases.length === 0) return state
  return { ...state, usedAliases: [...new Set([...(state.usedAliases ?? []), ...aliases])] }
}

/** Whether `bidder` meant the reader at `seq`. */
export function isOwnAlias(
  { alias, history, usedAliases = [] }: LotState,
  bidder: string,
  seq: number,
): boolean {
  if (!usedAliases.includes(bidder)) {
    // While the reader led under an earlier number, their present one was somebody else's.
    const earlierLead = history.findLast(({ highBidder }) => usedAliases.includes(highBidder))
    if (bidder !== alias || (earlierLead !== undefined && seq <= earlierLead.seq)) return false
  }
  return history.findLast((bid) => bid.seq <= seq && bid.bidder === bidder)?.isNamesake !== true
}

/** The leader's new paddle number may be the reader's old one, so such a line goes by the name on the leader's bid. */
export function isOwnLine(state: LotState, line: HistoryLine): boolean {
  const { bidder, seq } = line.formerly ?? line
  const isLeader = state.you.status === 'winning' && line.bidder === state.alias
  return isOwnAlias(state, bidder, seq) || (line.formerly !== undefined && isLeader)
}

function historyBid(bid: BidEntry | BidPlaced): HistoryBid {
  const { bidCount, bidder, highBidder, price, seq, serverTime, source } = bid
  return {
    seq,
    atMs: serverTime,
    bidder,
    price,
    highBidder,
    bidCount,
    ...(source && { source }),
    ...('retracted' in bid && { retracted: true }),
    ...('repricedBy' in bid && { repricedBy: bid.repricedBy }),
  }
}

/** Returns the `seq` of each bid that staff struck out. */
export function retractedBids({ history }: LotState): ReadonlySet<number> {
  return new Set(history.filter(({ retracted }) => retracted).map(({ seq }) => seq))
}

/** Merges two lists of bids in order of `seq`, without duplicates. */
function merged(a: readonly HistoryBid[], b: readonly HistoryBid[]): readonly HistoryBid[] {
  const last = a.at(-1)?.seq ?? 0
  const joined =
    b.every(({ seq }) => seq > last) && isRising(b)
      ? [...a, ...b]
      : [...new Map([...a, ...b].map((bid) => [bid.seq, bid])).values()].sort((x, y) => x.seq - y.seq)
  return joined.length > historyMax ? joined.slice(-historyMax) : joined
}

function isRising(bids: readonly HistoryBid[]): boolean {
  return bids.every((bid, at) => at === 0 || bid.seq > (bids[at - 1] as HistoryBid).seq)
}
