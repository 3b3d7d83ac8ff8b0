/**
 * Runs a recorded auction again from its terms and bids, and compares every result.
 *
 * The replay uses the same format code as the state machine. Actions of operators and auctioneers, and
 * outages, are taken as recorded. Prices, the leader, soft close and the result are recomputed. It needs only
 * the auction's events, its dossier and its audit events.
 *
 * Source: docs/internals/spec.md LEDGER10.
 */

import type { PriceSchedule } from '../../../../protocol/auctions/price-schedule.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { noDeadlineMs } from '../../../../protocol/sales/sale-modes.ts'
import type { PublicEvent, StreamEvent } from '../../core/domain.ts'
import { isPublic } from '../../core/streams.ts'
import {
  joinCuts,
  listStandingBids,
  type MaximumCut,
  resolveBids,
} from '../auctions/corrections/standing-bids.ts'
import { type AuctionStatus, aliasNumberOf, type BidPlaced } from '../auctions/events.ts'
import type { AuctionFacts, BidDecision, BidderFacts, Format, Hammer } from '../auctions/formats/format.ts'
import { formatOf } from '../auctions/formats/registry.ts'
import { absenteeRequestId } from '../auctions/sales/absentee-bids.ts'
import type { BidUnsealed, TermsRecorded } from './events.ts'

export type Replayed =
  | {
      readonly ok: true
      readonly status: AuctionStatus
      readonly bidCount: number
      /** Alias of the winner. */
      readonly winner?: string
      readonly hammerPrice?: number
    }
  /** `seq` identifies the first event that breaks the rules. */
  | { readonly ok: false; readonly seq: number; readonly fault: string }

/** `terms`: the first version. `events`: all of one auction in the order of the journal, with their secrets. */
export function replayAuction(terms: TermsRecorded, events: readonly StreamEvent[]): Replayed {
  const format = formatOf(terms.format, terms.formatTerms)
  if (format === undefined) return { ok: false, seq: 0, fault: `this version has no format ${terms.format}` }
  const replay = new Replay(terms, format, events)
  const shown = events.filter(isPublic)
  const withdrawals = new Map(
    events.flatMap((one) => (one.type === 'maximum_withdrawn' ? [[one.afterSeq, one.bidder] as const] : [])),
  )
  // If several cuts follow the same event, the lowest counts.
  const lowerings = new Map(
    events
      .filter((one) => one.type === 'maximum_lowered')
      .sort((x, y) => y.amount - x.amount)
      .map((one) => [one.afterSeq, one]),
  )
  const limitChanges = new Map(
    events
      .flatMap((one) => (one.type === 'limits_applied' ? one.changes : []))
      .map((one) => [one.afterSeq, one]),
  )
  for (const [at, event] of shown.entries()) {
    const fault =
      event.seq === at + 1
        ? (replay.step(event, shown[at + 1]) ??
          replay.changeMaximum(lowerings.get(event.seq), limitChanges.get(event.seq)) ??
          replay.withdraw(withdrawals.get(event.seq), event.seq))
        : 'the event is missing (AUCTION3)'
    if (fault !== undefined) return { ok: false, seq: at + 1, fault }
  }
  const { bidCount, sold, status } = replay
  return { ok: true, status, bidCount, ...(status === 'sold' && sold) }
}

interface Bidder extends BidderFacts {
  alias: string
  maxBid: number
  hasBidInFull?: boolean
  /** The highest maximum that a limit has cut, unless the bidder has lowered theirs since. */
  uncut?: number
}

type Fault = string | undefined
type Lowered = Extract<StreamEvent, { readonly type: 'maximum_lowered' }>
type LimitChange = Extract<StreamEvent, { readonly type: 'limits_applied' }>['changes'][number]
type EventOf<Type> = Extract<PublicEvent, { readonly type: Type }>

const aliasOf = (bidder: BidderFacts | undefined): string | undefined => (bidder as Bidder | undefined)?.alias

const hasAbsenteeRequestId = ({ bidder, secret }: BidPlaced): boolean =>
  secret.kind === 'max' &&
  (bidder.startsWith('paddle-')
    ? /^absentee-\d+$/.test(secret.requestId)
    : secret.requestId === absenteeRequestId(aliasNumberOf(bidder)))

const isUnnamed = (bidder: Bidder | undefined): boolean =>
  bidder?.alias === 'room' || bidder?.alias === 'telephone'

const toFacts = (recorded: TermsRecorded): AuctionFacts['terms'] => ({
  ...recorded,
  reserve: recorded.reserve,
  own: recorded.formatTerms,
})

/** The terms that no edit may change after a public bid. */
const lockedTerms = [
  'format',
  'formatTerms',
  'currency',
  'openingBid',
  'buyNow',
  'increments',
  'bidsOnLadder',
  'softClose',
  'showsAdvanceBids',
] as const

class Replay implements AuctionFacts {
  terms: AuctionFacts['terms']
  readonly bidders: Bidder[] = []
  clock: { readonly schedule: PriceSchedule } | undefined
  lot: AuctionFacts['lot']
  price: number | undefined
  highBidder: Bidder | undefined
  status: AuctionStatus = 'scheduled'
  bidCount = 0
  sold: { readonly winner: string; readonly hammerPrice: number } | undefined
  private recorded: TermsRecorded
  private format: Format
  private readonly events: readonly StreamEvent[]
  private readonly byId = new Map<SubjectId, Bidder>()
  /** The time and request id of each floor bid. */
  private readonly floorRequests = new Set<string>()
  private readonly cuts = new Map<number, MaximumCut>()
  private closesAt = 0
  private softExtensions = 0
  /** When the auction opened, or reopened; cleared by the first bid that is not an absentee bid. */
  private absenteeBidsAt: number | undefined
  /** Set if the last bid ended the auction. */
  private bought: Hammer | undefined
  /** What the last bid overwrote. */
  private undo:
    | {
        readonly bidder: Bidder
        maxBid: number
        readonly highBidder: Bidder | undefined
        readonly price: number | undefined
      }
    | undefined

  constructor(recorded: TermsRecorded, format: Format, events: readonly StreamEvent[]) {
    this.recorded = recorded
    this.format = format
    this.events = events
    this.terms = toFacts(recorded)
    // No event states a live lot's deadline before its call.
    if (recorded.showsAdvanceBids) this.closesAt = noDeadlineMs
    for (const one of events)
      if (one.type === 'act_done' && one.act === 'place_floor_bid')
        this.floorRequests.add(`${one.atMs} ${one.request}`)
  }

  step(event: PublicEvent, next: PublicEvent | undefined): Fault {
    const hasEnded = this.status === 'sold' || this.status === 'passed' || this.status === 'cancelled'
    const isReturn = event.type === 'auction_edited' && this.status === 'cancelled'
    if (hasEnded !== (event.type === 'lot_reopened') && !isReturn)
      return `${event.type} where the auction is ${this.status}`
    if (event.type === 'auction_opened' || event.type === 'lot_reopened') this.absenteeBidsAt = event.atMs
    if ('closesAt' in event) this.closesAt = event.closesAt
    if ('schedule' in event && event.schedule !== undefined) this.clock = { schedule: event.schedule }
    switch (event.type) {
      case 'bid_placed':
        return this.bid(event, next)
      case 'bid_retracted':
        // The extension after a correction counts against the limit of the soft close (SOFT4).
        if (next?.type === 'auction_extended' && next.reason === 'soft_close' && next.atMs === event.atMs)
          this.softExtensions += 1
        return event.renamed ? this.rename(event) : this.retract(event)
      case 'auction_edited':
        return this.edit(event)
      case 'bids_opened':
        return this.unseal(event)
      case 'auction_sold':
      case 'auction_passed':
        return this.close(event)
      case 'asking_bid_set':
        this.lot = { askingBid: event.askingBid }
        return this.byAct('set_asking_bid', event)
      case 'auction_paused':
        this.status = 'paused'
        return this.hasAct('set_aside', event) ? undefined : this.byAct('pause_auction', event)
      case 'auction_cancelled':
        this.status = 'cancelled'
        return this.byAct('cancel_auction', event)
      case 'lot_reopened':
        this.status = event.opensAt === undefined ? 'open' : 'scheduled'
        this.bought = undefined
        return this.byAct('reopen_lot', event)
      case 'auction_opened':
      case 'auction_resumed':
      case 'reveal_started':
        this.status = 'open'
        return undefined
      case 'auction_extended':
        return undefined
    }
  }

  /** The leader with this alias cut its maximum to the price, after the event just replayed. */
  withdraw(alias: string | undefined, afterSeq: number): Fault {
    const { highBidder, price } = this
    if (alias === undefined) return undefined

    // A withdrawal is recorded when the lot ends, under the number that the paddle has by then.
    const isNewNumber = this.events.some((one) =>
      one.type === 'bid_placed'
        ? one.secret.bidderId === highBidder?.id && one.bidder === alias
        : one.type === 'bid_retracted' && one.renamed && one.seq > afterSeq && one.bidder === alias,
    )
    if (highBidder === undefined || price === undefined || !(highBidder.alias === alias || isNewNumber))
      return `${alias} withdrew a maximum without leading (PROOF4)`
    this.cutMaximum(highBidder, price, afterSeq)
    return undefined
  }

  /** The leader, their limit or both changed the maximum, after the event just replayed. */
  changeMaximum(lowered: Lowered | undefined, change: LimitChange | undefined): Fault {
    if (change === undefined) return lowered && this.lower(lowered)

    const { highBidder: leader, price = 0 } = this
    const cut = joinCuts(change, lowered?.amount)
    if (leader?.id !== cut.bidderId || (lowered !== undefined && lowered.bidderId !== leader.id))
      return 'a limit changed the maximum of a bidder who did not lead (PADDLE12)'

    const uncut = Math.max(leader.uncut ?? 0, leader.maxBid)
    if (
      cut.amount < price ||
      cut.amount > leader.maxBid ||
      cut.restoredTo < cut.amount ||
      cut.restoredTo > uncut
    )
      return `a limit changed the maximum of ${leader.alias} to an amount that the rules refuse (PADDLE12)`

    this.cutMaximum(leader, cut.amount, change.afterSeq)
    this.cuts.set(change.afterSeq, cut)
    leader.maxBid = cut.restoredTo
    leader.uncut = Math.min(uncut, lowered?.amount ?? uncut)
    if (change.restoredTo !== undefined && this.undo?.bidder === leader) this.undo = undefined
    return undefined
  }

  private lower({ afterSeq, amount, bidder, bidderId }: Lowered): Fault {
    const { highBidder, price = 0 } = this
    if (highBidder?.id !== bidderId) return `${bidder} lowered a maximum without leading (LOWER1)`
    if (amount < price || amount >= highBidder.maxBid)
      return `${bidder} lowered a maximum to an amount that the rules refuse (LOWER1)`
    this.cutMaximum(highBidder, amount, afterSeq)
    return undefined
  }

  private cutMaximum(leader: Bidder, amount: number, afterSeq: number): void {
    const { undo } = this
    leader.maxBid = amount
    leader.uncut = amount
    this.cuts.set(afterSeq, { bidderId: leader.id, amount })
    if (undo?.bidder === leader && undo.maxBid > 0 && this.beats(undo.maxBid, amount)) undo.maxBid = amount
  }

  private beats(amount: number, other: number): boolean {
    return this.format.direction === 'rising' ? amount > other : amount < other
  }

  private edit(event: EventOf<'auction_edited'>): Fault {
    const { auction: view, fields } = event
    const version = (this.recorded.version ?? 1) + 1
    const next = this.events.find(
      (one): one is TermsRecorded => one.type === 'terms_recorded' && one.version === version,
    )
    const format = next && formatOf(next.format, next.formatTerms)
    if (next === undefined || format === undefined || view.version !== version)
      return `version ${version} of the terms is missing (PROOF1)`
    const isRelisted = this.status === 'cancelled'
    if (isRelisted) this.startAfresh()
    const locked = this.highBidder && this.findLockedChange(next)
    if (locked !== undefined) return `an edit changed ${locked} after a bid (PROOF1)`
    const { price } = this
    this.recorded = next
    this.format = format
    this.terms = toFacts(next)
    this.status = view.status
    this.closesAt = view.closesAt
    this.clock = view.schedule && { schedule: view.schedule }
    this.price = format.priceWithReserve?.(this) ?? price
    if (this.price !== price || fields.includes('openingBid') || fields.includes('opensAt'))
      this.lot = undefined
    return this.standsAs(view) ?? (isRelisted ? undefined : this.byAct('edit_auction', event))
  }

  private findLockedChange(next: TermsRecorded): string | undefined {
    const { reserve } = this.recorded
    const isTighter =
      next.reserve !== undefined && (reserve === undefined || this.beats(next.reserve, reserve))
    return isTighter
      ? 'the reserve'
      : lockedTerms.find((name) => JSON.stringify(next[name]) !== JSON.stringify(this.recorded[name]))
  }

  /** A withdrawn lot returns under its number, without its bids. */
  private startAfresh(): void {
    this.bidders.length = 0
    this.byId.clear()
    this.bidCount = 0
    this.softExtensions = 0
    this.price = undefined
    this.highBidder = undefined
    this.lot = undefined
    this.undo = undefined
  }

  private hasAct(act: string, { atMs }: PublicEvent): boolean {
    return this.events.some((one) => one.type === 'act_done' && one.act === act && one.atMs === atMs)
  }

  private byAct(act: string, event: PublicEvent): Fault {
    return this.hasAct(act, event) ? undefined : `${event.type} without an act that says who did it (STREAM3)`
  }

  private bid(event: BidPlaced, next: PublicEvent | undefined): Fault {
    const { bidderId: id } = event.secret
    const isOpen = this.status === 'open' && event.atMs < this.closesAt
    if (!isOpen && !this.isAdvanceBid(event)) return 'a bid while the auction was not open (BID13)'
    if (id === this.recorded.sellerId) return 'a bid of the seller (BID12)'
    const isAbsentee = event.atMs === this.absenteeBidsAt && hasAbsenteeRequestId(event)
    if (!isAbsentee) this.absenteeBidsAt = undefined
    const bound = event.version ?? 1
    const current = this.recorded.version ?? 1
    const mayBeOlder = isAbsentee || (event.via === 'book' && this.highBidder?.id === id)
    if (mayBeOlder ? bound > current : bound !== current)
      return `a bid on version ${bound} while version ${current} applied (PROOF2)`
    if (event.via === 'book' && event.secret.kind === 'exact' && !this.hasAct('execute_written_bid', event))
      return 'a plain bid from the book without an act that says who placed it (LIVE14)'
    if (event.secret.inFull && event.via === undefined && !event.secret.requestId.startsWith('absentee-'))
      return 'an online bid that counted between two rungs (BID14)'
    const ordinary = this.decide(event, next, false)
    const decision = ordinary.isAccepted || !isAbsentee ? ordinary : this.decide(event, next, true)
    if (!decision.isAccepted) return `a bid that the rules refuse as ${decision.code} (BID2)`
    const bidder = this.byId.get(id) ?? this.add({ id, alias: event.bidder, maxBid: 0, order: 0, offers: [] })
    const { highBidder, price } = this
    this.undo = { bidder, maxBid: bidder.maxBid, highBidder, price }
    bidder.maxBid = decision.maxBid
    bidder.alias = event.bidder
    if (event.secret.inFull) bidder.hasBidInFull = true
    this.price = decision.price
    this.lot = undefined
    this.bidCount += 1
    if (decision.leads) this.highBidder = bidder
    if (decision.ends) this.bought = { winner: bidder, price: decision.price }
    const isNews = this.price !== price || this.highBidder !== highBidder
    return this.standsAs(event) ?? (decision.ends ? undefined : this.softClose(event, next, isNews))
  }

  /** Whether the terms let this bid come before the call (ADVANCE2). */
  private isAdvanceBid({ secret, via }: BidPlaced): boolean {
    const isMaximum = secret.kind === 'max' && (via === undefined || via === 'book')
    return isMaximum && this.status === 'scheduled' && this.recorded.showsAdvanceBids === true
  }

  private decide(event: BidPlaced, next: PublicEvent | undefined, isAbsentee: boolean): BidDecision {
    const { atMs, bidder, highBidder, price, secret, via } = event
    const { amount, bidderId, kind } = secret
    const buys: BidDecision = { isAccepted: true, leads: true, price, maxBid: price, ends: true }
    const isAtFixedPrice = kind === 'exact' && amount === price && price === this.recorded.buyNow
    const isSoldNow = next === undefined || (next.type === 'auction_sold' && next.atMs === atMs)
    if (isAtFixedPrice && isSoldNow && bidder === highBidder && this.format.offersBuyNow(this)) return buys
    const isFromBook = via === 'book'
    const isCalled =
      this.closesAt === noDeadlineMs
        ? isFromBook || this.floorRequests.has(`${atMs} ${secret.requestId}`)
        : isFromBook && kind === 'exact'
    const decision = this.format.decideBid(this, {
      amount,
      atMs,
      kind,
      isAbsentee,
      isCalled,
      isInFull: secret.inFull,
      isFromBook,
      maySplit: isCalled && via !== undefined,
      bidder: this.byId.get(bidderId),
    })
    // A Dutch price is frozen during an outage, and no event records that until the outage ends (DUTCH4).
    const highest = Math.min(amount, this.clock?.schedule.price ?? -1)
    return decision.isAccepted && decision.price < price && price <= highest ? buys : decision
  }

  private softClose({ atMs }: BidPlaced, next: PublicEvent | undefined, isNews: boolean): Fault {
    const { softClose: terms } = this.recorded
    if (terms === undefined || this.closesAt - atMs > terms.windowMs || !(isNews || terms.anyBid))
      return undefined
    const closesAt = atMs + terms.extensionMs
    if (closesAt <= this.closesAt || this.softExtensions >= (terms.limit ?? Number.POSITIVE_INFINITY))
      return undefined
    this.softExtensions += 1
    const isExtended = next === undefined || (next.type === 'auction_extended' && next.closesAt === closesAt)
    return isExtended ? undefined : 'a bid near the close did not extend it as the terms say (SOFT1)'
  }

  /** The leader stays the same person, whose paddle has a new number (LIVE3). */
  private rename(event: EventOf<'bid_retracted'>): Fault {
    const { highBidder } = this
    const isPaddle = (alias: string): boolean => alias.startsWith('paddle-')
    if (highBidder === undefined || !isPaddle(highBidder.alias) || !isPaddle(event.bidder))
      return 'a new number for a leader who has no paddle (LIVE3)'
    if (event.seqs?.length !== 0 || event.movedTo !== undefined)
      return 'a new number that changes bids (LIVE3)'

    highBidder.alias = event.bidder
    return this.standsAs(event)
  }

  private retract(event: EventOf<'bid_retracted'>): Fault {
    if (this.undo === undefined || event.seqs !== undefined) return this.strike(event)
    const { bidder, highBidder, maxBid, price } = this.undo
    bidder.maxBid = maxBid
    this.highBidder = highBidder
    this.price = price
    // The reserve may have been lowered since the bid.
    if (this.recorded.version !== undefined) this.price = this.format.priceWithReserve?.(this)
    this.undo = undefined
    this.lot = undefined
    this.bidCount -= 1
    return this.standsAs(event) ?? this.byAct('retract_bid', event)
  }

  /** Works the auction out again from the bids that remain after a removal, or after a further retraction. */
  private strike(event: EventOf<'bid_retracted'>): Fault {
    const rules = { format: this.format, terms: { ...this.terms, isLive: this.closesAt === noDeadlineMs } }
    const bids = listStandingBids(rules, this.events.filter(isPublic).slice(0, event.seq), this.cuts)
    this.bidCount -= event.seqs?.length ?? 1
    if (bids.length !== this.bidCount) return 'there is no such bid to take back (CLERK4)'
    const { highBidder, price, standings } = resolveBids(rules, bids)
    for (const bidder of this.bidders) bidder.maxBid = standings.get(bidder.id)?.maxBid ?? 0
    this.highBidder = highBidder && this.byId.get(highBidder.id)
    if (highBidder?.hasBidInFull && this.highBidder !== undefined) this.highBidder.hasBidInFull = true
    this.price = price
    this.undo = undefined
    this.lot = undefined
    if (event.seqs?.length === 0) return this.standsAs(event) ?? this.byAct('regroup_bids', event)
    const removal = this.hasAct('restart_lot', event) ? 'restart_lot' : 'remove_bids'
    return this.standsAs(event) ?? this.byAct(event.seqs === undefined ? 'retract_bid' : removal, event)
  }

  private standsAs({ highBidder, price }: Pick<EventOf<'bid_retracted'>, 'highBidder' | 'price'>): Fault {
    const leader = aliasOf(this.highBidder)
    if (price === this.price && highBidder === leader) return undefined
    return `${highBidder} leads at ${price}, and by the rules ${leader} at ${this.price}`
  }

  private unseal({ bidCount }: EventOf<'bids_opened'>): Fault {
    const bids = this.events.filter((event): event is BidUnsealed => event.type === 'bid_unsealed')
    for (const { amount, bidder, bidderId, offers, order } of bids) {
      this.add({ id: bidderId, alias: bidder, maxBid: amount, order, offers })
      this.bidCount += Math.max(1, offers.length)
    }
    return this.bidCount === bidCount
      ? undefined
      : `${bidCount} bids were opened, and ${this.bidCount} are here (SEALED4)`
  }

  private close(event: EventOf<'auction_sold' | 'auction_passed'>): Fault {
    if (this.isByDesk(event)) return undefined
    const isDue = this.bought !== undefined || (this.status === 'open' && event.atMs >= this.closesAt)
    const hammer = this.bought ?? this.format.hammer(this)
    const shares = hammer?.allocations?.map((one) => ({ ...one, bidder: aliasOf(one.bidder) ?? '' }))
    this.status = hammer === undefined ? 'passed' : 'sold'
    this.sold = hammer && { winner: aliasOf(hammer.winner) ?? '', hammerPrice: hammer.price }
    const byRules = resultText(this.sold && { ...this.sold, ...(shares && { allocations: shares }) })
    const recorded = resultText(event.type === 'auction_sold' ? event : undefined)
    if (recorded !== byRules) return `it was ${recorded}, and by the rules ${byRules}`
    return isDue ? undefined : this.byAct('close_auction', event)
  }

  /** Records a result that the desk's commands allow (LIVE5 to LIVE9). Any other is left to the rules of a close. */
  private isByDesk(event: EventOf<'auction_sold' | 'auction_passed'>): boolean {
    const { highBidder, price, terms } = this
    if (event.type === 'auction_passed') {
      const mayPass = isUnnamed(highBidder) || this.format.hammer(this) === undefined
      if (!mayPass || !this.hasAct('pass_lot', event)) return false
      this.status = 'passed'
      return true
    }
    const { hammerPrice, onPaper, winner } = event
    const isLeader =
      hammerPrice === price &&
      (isUnnamed(highBidder) ? winner.startsWith('paddle-') : winner === highBidder?.alias)
    const isAllowed = onPaper
      ? this.hasAct('enter_paper_result', event)
      : isLeader && this.hasAct('hammer_lot', event)
    if (!isAllowed || (hammerPrice < (terms.reserve ?? 0) && !this.hasAct('sell_below_reserve', event)))
      return false
    this.status = 'sold'
    this.sold = { winner, hammerPrice }
    return true
  }

  private add(bidder: Bidder): Bidder {
    this.byId.set(bidder.id, bidder)
    this.bidders.push(bidder)
    return bidder
  }
}

function resultText(
  sold: Pick<EventOf<'auction_sold'>, 'allocations' | 'hammerPrice' | 'winner'> | undefined,
): string {
  if (sold === undefined) return 'passed'
  const shares = (sold.allocations ?? []).map(
    ({ bidder, quantity, total }) => `, ${quantity} to ${bidder} for ${total}`,
  )
  return `sold to ${sold.winner} at ${sold.hammerPrice}${shares.join('')}`
}
