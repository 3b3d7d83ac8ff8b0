/**
 * Runs a recorded auction again from its terms and bids, and compares every result.
 *
 * The replay uses the same format code as the state machine. Actions of operators and auctioneers, and
 * outages, are taken as recorded. Prices, the leader, soft close and the result are recomputed. It needs only
 * the auction's events, its dossier and its audit events.
 *
 * Source: docs/reference/spec.md LEDGER10.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PriceSchedule } from '../../../../protocol/price-schedule.ts'
import type { PublicEvent, StreamEvent } from '../../domain.ts'
import { isPublic } from '../../tables.ts'
import type { AuctionStatus, BidPlaced } from '../auctions/events.ts'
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

/** `events`: all of one auction in the order of the journal, with their secrets. */
export function replayAuction(terms: TermsRecorded, events: readonly StreamEvent[]): Replayed {
  const format = formatOf(terms.format, terms.formatTerms)
  if (format === undefined) return { ok: false, seq: 0, fault: `this version has no format ${terms.format}` }
  const replay = new Replay(terms, format, events)
  const shown = events.filter(isPublic)
  for (const [at, event] of shown.entries()) {
    const fault = event.seq === at + 1 ? replay.step(event, shown[at + 1]) : 'the event is missing (AUCTION3)'
    if (fault !== undefined) return { ok: false, seq: at + 1, fault }
  }
  const { bidCount, sold, status } = replay
  return { ok: true, status, bidCount, ...(status === 'sold' && sold) }
}

interface Bidder extends BidderFacts {
  readonly alias: string
  maxBid: number
}

type Fault = string | undefined
type EventOf<Type> = Extract<PublicEvent, { readonly type: Type }>

const aliasOf = (bidder: BidderFacts | undefined): string | undefined => (bidder as Bidder | undefined)?.alias

const hasAbsenteeRequestId = ({ bidder, secret }: BidPlaced): boolean =>
  secret.kind === 'max' && secret.requestId === absenteeRequestId(Number(bidder.slice('bidder-'.length)))

class Replay implements AuctionFacts {
  readonly terms: AuctionFacts['terms']
  readonly bidders: Bidder[] = []
  clock: { readonly schedule: PriceSchedule } | undefined
  lot: AuctionFacts['lot']
  price: number | undefined
  highBidder: Bidder | undefined
  status: AuctionStatus = 'scheduled'
  bidCount = 0
  sold: { readonly winner: string; readonly hammerPrice: number } | undefined
  private readonly recorded: TermsRecorded
  private readonly format: Format
  private readonly events: readonly StreamEvent[]
  private readonly byId = new Map<SubjectId, Bidder>()
  private closesAt = 0
  private softExtensions = 0
  /** When the auction opened, or reopened; cleared by the first bid that is not an absentee bid. */
  private absenteeBidsAt: number | undefined
  /** Set if the last bid ended the auction. */
  private bought: Hammer | undefined
  private undoLastBid: (() => void) | undefined

  constructor(recorded: TermsRecorded, format: Format, events: readonly StreamEvent[]) {
    this.recorded = recorded
    this.format = format
    this.events = events
    this.terms = { ...recorded, reserve: recorded.reserve, own: recorded.formatTerms }
  }

  step(event: PublicEvent, next: PublicEvent | undefined): Fault {
    const hasEnded = this.status === 'sold' || this.status === 'passed' || this.status === 'cancelled'
    if (hasEnded !== (event.type === 'lot_reopened'))
      return `${event.type} where the auction is ${this.status}`
    if (event.type === 'auction_opened' || event.type === 'lot_reopened') this.absenteeBidsAt = event.atMs
    if ('closesAt' in event) this.closesAt = event.closesAt
    if ('schedule' in event && event.schedule !== undefined) this.clock = { schedule: event.schedule }
    switch (event.type) {
      case 'bid_placed':
        return this.bid(event, next)
      case 'bid_retracted':
        return this.retract(event)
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
        return this.byAct('pause_auction', event)
      case 'auction_cancelled':
        this.status = 'cancelled'
        return this.byAct('cancel_auction', event)
      case 'lot_reopened':
        this.status = 'open'
        this.bought = undefined
        return this.byAct('reopen_lot', event)
      case 'auction_opened':
      case 'auction_resumed':
      case 'reveal_started':
        this.status = 'open'
        return undefined
      case 'auction_edited':
        return this.byAct('edit_auction', event)
      case 'auction_extended':
        return undefined
    }
  }

  private byAct(act: string, { atMs, type }: PublicEvent): Fault {
    const isThere = this.events.some((one) => one.type === 'act_done' && one.act === act && one.atMs === atMs)
    return isThere ? undefined : `${type} without an act that says who did it (STREAM3)`
  }

  private bid(event: BidPlaced, next: PublicEvent | undefined): Fault {
    const { bidderId: id } = event.secret
    if (this.status !== 'open' || event.atMs >= this.closesAt)
      return 'a bid while the auction was not open (BID13)'
    if (id === this.recorded.sellerId) return 'a bid of the seller (BID12)'
    const isAbsentee = event.atMs === this.absenteeBidsAt && hasAbsenteeRequestId(event)
    if (!isAbsentee) this.absenteeBidsAt = undefined
    const ordinary = this.decide(event, next, false)
    const decision = ordinary.isAccepted || !isAbsentee ? ordinary : this.decide(event, next, true)
    if (!decision.isAccepted) return `a bid that the rules refuse as ${decision.code} (BID2)`
    const bidder = this.byId.get(id) ?? this.add({ id, alias: event.bidder, maxBid: 0, order: 0, offers: [] })
    const { highBidder, price } = this
    const { maxBid } = bidder
    this.undoLastBid = () => {
      Object.assign(this, { highBidder, price })
      bidder.maxBid = maxBid
    }
    bidder.maxBid = decision.maxBid
    this.price = decision.price
    this.lot = undefined
    this.bidCount += 1
    if (decision.leads) this.highBidder = bidder
    if (decision.ends) this.bought = { winner: bidder, price: decision.price }
    const isNews = this.price !== price || this.highBidder !== highBidder
    return this.standsAs(event) ?? (decision.ends ? undefined : this.softClose(event, next, isNews))
  }

  private decide(
    { atMs, bidder, highBidder, price, secret }: BidPlaced,
    next: PublicEvent | undefined,
    isAbsentee: boolean,
  ): BidDecision {
    const { amount, bidderId, kind } = secret
    const buys: BidDecision = { isAccepted: true, leads: true, price, maxBid: price, ends: true }
    const isAtFixedPrice = kind === 'exact' && amount === price && price === this.recorded.buyNow
    const isSoldNow = next === undefined || (next.type === 'auction_sold' && next.atMs === atMs)
    if (isAtFixedPrice && isSoldNow && bidder === highBidder && this.format.offersBuyNow(this)) return buys
    const decision = this.format.decideBid(this, {
      amount,
      atMs,
      kind,
      isAbsentee,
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
    if (closesAt <= this.closesAt || this.softExtensions === terms.limit) return undefined
    this.softExtensions += 1
    const isExtended = next === undefined || (next.type === 'auction_extended' && next.closesAt === closesAt)
    return isExtended ? undefined : 'a bid near the close did not extend it as the terms say (SOFT1)'
  }

  private retract(event: EventOf<'bid_retracted'>): Fault {
    if (this.undoLastBid === undefined) return 'there is no last bid to take back (CLERK4)'
    this.undoLastBid()
    this.undoLastBid = undefined
    this.lot = undefined
    this.bidCount -= 1
    return this.standsAs(event) ?? this.byAct('retract_bid', event)
  }

  private standsAs({ highBidder, price }: EventOf<'bid_placed' | 'bid_retracted'>): Fault {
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
