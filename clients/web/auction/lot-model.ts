/**
 * The reducer for an auction's page. It holds the public view, the bid history and the reader's standing.
 *
 * Each snapshot, event, response or page of history produces the next state, which `lot-page.tsx` shows. The
 * history holds each bid once, ordered by `seq`. The page never says "you lead" after another bid has taken
 * the lead, or while that may have happened unnoticed.
 */

import type { AuctionView, Standing } from '../../../protocol/auction-view.ts'
import type { BidKind } from '../../../protocol/fields.ts'
import type { BidEntry } from '../../../protocol/http-answers.ts'
import { timelineOf } from '../../../protocol/ids.ts'
import type { Amount } from '../../../protocol/money.ts'
import { dropRetracted, explainRepricing } from '../../../protocol/retractions.ts'
import type { PrivateEventFrame, PublicEventFrame, ServerFrameOf } from '../../../protocol/server-frames.ts'
import { type BidOutcome, isEnded } from '../../core/index.ts'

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
  /** The `seq` of the last event that `you` reflects. Older events do not change `you`. */
  readonly youSeq: number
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
  | { readonly type: 'private'; readonly event: PrivateEventFrame }
  /** The current standing after a reconnect. It arrives before the missed events. */
  | { readonly type: 'standing'; readonly you: Standing; readonly seq: number }
  | { readonly type: 'history'; readonly bids: readonly BidEntry[]; readonly hasEarlier?: boolean }
  | { readonly type: 'history_removed' }
  | { readonly type: 'bid_sent'; readonly bid: PendingBid }
  | { readonly type: 'bid_answered'; readonly outcome: BidOutcome }
  /** The bid has no outcome, because the network failed or the server refused the frame. */
  | { readonly type: 'bid_failed' }
  | { readonly type: 'refused'; readonly code: string }
  | { readonly type: 'stale'; readonly sinceMs: number }
  | { readonly type: 'current' }

export const emptyLot: LotState = { history: [], hasEarlier: false, you: { status: 'none' }, youSeq: 0 }

export function lotReducer(state: LotState, action: LotAction): LotState {
  switch (action.type) {
    case 'snapshot':
      return afterSnapshot(state, action.auction)
    case 'event':
      if (isRelisted(state.auction, action.auction)) return { ...emptyLot, auction: action.auction }
      return afterEvent({ ...state, auction: action.auction }, action.event)
    case 'private':
      return afterPrivate(state, action.event)
    case 'standing':
      // This standing is older than the one already known.
      if (action.seq < state.youSeq) return state
      return withStanding(
        {
          ...(action.seq === state.auction?.seq ? learnAlias(state, action.you) : state),
          youSeq: action.seq,
        },
        action.you,
      )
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

function afterPrivate(state: LotState, event: PrivateEventFrame): LotState {
  // Offers have their own panel, and the view reports corrections and the time to reveal.
  if (!('you' in event) || event.seq < state.youSeq) return state
  // A rank says nothing of how the auction ended.
  if (event.type === 'ranked') return withStanding(state, { ...event.you, status: state.you.status })
  return withStanding(event.seq === state.auction?.seq ? learnAlias(state, event.you) : state, event.you)
}

/** Linked people bid under one alias, so the reader's alias can change without a bid of theirs. */
function learnAlias(state: LotState, you: Standing | undefined): LotState {
  const { alias, ...rest } = state
  const { allocations, highBidder, price } = state.auction ?? {}
  if (you === undefined || highBidder == null || allocations) return state
  if (you.status !== 'winning' && you.status !== 'won') {
    if (alias !== highBidder) return state
    const leading = state.history.findLast(({ bidder }) => bidder === alias)
    return {
      ...rest,
      history: state.history.map((bid) => (bid === leading ? { ...bid, isNamesake: true } : bid)),
    }
  }
  // A partner has raised the maximum that this page knew.
  const isRaised = state.auction?.format === 'english' && (state.you.maxBid ?? 0) < (price ?? 0)
  return { ...state, alias: highBidder, ...(isRaised && { you }) }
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
  return withStanding(learnAlias({ ...kept, auction }, auction.you), auction.you ?? kept.you)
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
  if (event.type === 'auction_edited' && event.correction?.voidsBids) return { ...state, you: emptyLot.you }
  if (event.type === 'bid_placed') {
    const { bidder, seq } = event
    const history = merged(state.history, [historyBid(event)])
    const { outcome } = state
    const isOwn = outcome?.type === 'bid_accepted' && outcome.seq === seq
    return inferred(isOwn ? withUsed({ ...state, history, alias: bidder }, [bidder]) : { ...state, history })
  }
  if (event.type !== 'bid_retracted') return inferred(state)
  // A page of history may already have brought later bids.
  const standing = state.history.filter(({ retracted, seq }) => !retracted && seq < event.seq)
  const struck = new Set(dropRetracted(standing, event))
  return inferred({
    ...state,
    history: state.history.map((bid) => {
      if (struck.has(bid)) return { ...bid, retracted: true }
      return bid === standing.at(-1) && bid.price !== event.price
        ? { ...bid, repricedBy: explainRepricing(event) }
        : bid
    }),
  })
}

function afterAnswer(state: LotState, outcome: BidOutcome): LotState {
  if (outcome.type !== 'bid_accepted') return state
  // A sealed bid causes no public event. A standing without an amount means that the bid was withdrawn.
  if (outcome.you.status === 'none')
    return { ...state, you: { ...outcome.you, ...latestRank(state.you, {}) } }
  const own = state.history.find(({ seq }) => seq === outcome.seq)
  const named = own === undefined ? state : withUsed({ ...state, alias: own.bidder }, [own.bidder])
  // Later events can arrive before the response. They then decide who leads.
  const isOvertaken = (state.auction?.seq ?? 0) > outcome.seq
  return isOvertaken
    ? inferred(withStanding(named, { ...outcome.you, status: named.you.status }))
    : withStanding({ ...named, youSeq: Math.max(named.youSeq, outcome.seq) }, outcome.you)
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
  return alias === undefined ? next : inferred({ ...next, alias })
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
  if (bidder !== alias && !usedAliases.includes(bidder)) return false
  return history.findLast((bid) => bid.seq <= seq && bid.bidder === bidder)?.isNamesake !== true
}

/** Whether a link, a partner or another phone may have changed the maximum, which events do not carry. */
export function outdatesMaximum({ alias, outcome, pending, you }: LotState, action: LotAction): boolean {
  if (action.type !== 'event' && action.type !== 'private') return false
  const { event } = action
  if (event.type === 'bid_retracted') return you.status !== 'none'
  if (event.type !== 'leading' && !(event.type === 'bid_placed' && event.bidder === alias)) return false
  return pending === undefined && !(outcome?.type === 'bid_accepted' && outcome.seq === event.seq)
}

/** The standing that public events imply, once the reader's alias is known. */
function inferred(state: LotState): LotState {
  const { auction, alias, you, youSeq } = state
  if (auction === undefined || alias === undefined || auction.seq < youSeq) return state
  const own = state.history.filter(({ bidder }) => bidder === alias)
  if (own.length > 0 && own.every(({ retracted }) => retracted) && auction.highBidder !== alias)
    return { ...state, you: emptyLot.you }
  if (auction.status === 'sold') return withStanding(state, { ...you, status: isWinner(auction, alias) })
  if (auction.status === 'cancelled') return withStanding(state, { ...you, status: 'none' })
  if (isEnded(auction)) return withStanding(state, { ...you, status: 'lost' })
  return withStanding(state, { ...you, status: auction.highBidder === alias ? 'winning' : 'outbid' })
}

function isWinner(auction: AuctionView, alias: string): 'won' | 'lost' {
  return auction.winner === alias ? 'won' : 'lost'
}

function withStanding(state: LotState, you: Standing): LotState {
  const { commitment, status } = you
  if (commitment !== undefined) return { ...state, you: { status, commitment } }
  const maxBid = you.maxBid ?? state.you.maxBid
  const known = maxBid === undefined ? { status } : { status, maxBid }
  return { ...state, you: { ...known, ...latestRank(state.you, you) } }
}

type Rank = Pick<Standing, 'rank' | 'rankAt'>

/** Returns the newer rank, because a requested view can arrive after an event that it does not include. */
function latestRank(known: Rank, heard: Rank): Rank {
  const { rank, rankAt } = (heard.rankAt ?? -1) >= (known.rankAt ?? 0) ? heard : known
  return rank === undefined || rankAt === undefined ? {} : { rank, rankAt }
}

function historyBid(bid: BidEntry | BidPlaced): HistoryBid {
  const { bidder, highBidder, price, seq, serverTime } = bid
  return {
    seq,
    atMs: serverTime,
    bidder,
    price,
    highBidder,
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
