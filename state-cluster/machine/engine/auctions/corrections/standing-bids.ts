/**
 * Reads the bids that still count from an auction's events, and works out who leads with only some of them.
 *
 * Undoing bids, removing a person's bids, the second chance and the offline audit all use these functions.
 * Source: docs/internals/spec.md UNDO1, RESALE4.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { BidSource } from '../../../../../protocol/sales/sale-modes.ts'
import type { StreamEvent } from '../../../core/domain.ts'
import { pickVersions, type Versions } from '../bid-versions.ts'
import type { BidKind } from '../commands.ts'
import type { BidPlaced } from '../events.ts'
import type { AuctionFacts, BidderFacts, Format } from '../formats/format.ts'

export interface StandingBid {
  readonly seq: number
  readonly bidderId: SubjectId
  /** Set while the bid counts for a linked person. */
  readonly placedBy?: SubjectId | undefined
  /** After rounding to the ladder, and after any withdrawal of the unexecuted part. */
  readonly amount: Amount
  readonly kind: BidKind
  readonly source: BidSource
  /** Staff entered it between two rungs, and it counted in full. */
  readonly isInFull?: boolean
  /** Placed for an absent bidder as the lot opened. */
  readonly isOpening?: boolean
  /** Placed before the lot was called. */
  readonly isAdvance?: boolean
  /** The amount at which bidding had started. */
  readonly start?: Amount
  readonly versions?: Versions
  /** The recorded result. Absent once an earlier bid is gone, because the result may depend on that bid. */
  readonly result?: { readonly price: Amount; readonly leads: boolean } | undefined
}

interface Rules {
  readonly format: Format
  readonly terms: AuctionFacts['terms'] & { readonly isLive?: boolean | undefined }
}

const weakerOf = ({ direction }: Format, one: Amount, other: Amount): Amount =>
  direction === 'rising' ? Math.min(one, other) : Math.max(one, other)

export const beforeBids = ({ terms }: Rules): AuctionFacts => ({
  terms,
  bidders: [],
  clock: undefined,
  price: undefined,
  highBidder: undefined,
})

/** Keeps the bids that `isKept` accepts, and forgets each result that may depend on one of the others. */
export function keepBids(bids: readonly StandingBid[], isKept: (bid: StandingBid) => boolean): StandingBid[] {
  const first = bids.findIndex((bid) => !isKept(bid))
  return bids
    .filter(isKept)
    .map((bid, at) => (first === -1 || at < first ? bid : { ...bid, result: undefined }))
}

export const findPlacer = ({ bidderId, placedBy = bidderId }: StandingBid): SubjectId => placedBy

export interface BidMove {
  readonly movedSeqs?: readonly number[]
  readonly movedTo?: number
}

/** Lets bids count for whoever placed the bid `movedTo`, and forgets each result that may depend on that. */
export function moveBids(bids: StandingBid[], { movedSeqs = [], movedTo }: BidMove): StandingBid[] {
  const to = bids.find(({ seq }) => seq === movedTo)
  if (to === undefined) return bids
  const moved = new Set(movedSeqs)
  const bidderId = findPlacer(to)
  return bids.map((bid) => {
    if (!moved.has(bid.seq)) return bid.seq < (movedSeqs[0] ?? 0) ? bid : { ...bid, result: undefined }
    return {
      ...bid,
      bidderId,
      placedBy: findPlacer(bid) === bidderId ? undefined : findPlacer(bid),
      result: undefined,
    }
  })
}

/** A leader withdrew or lowered a maximum, or their limit changed it. Without `amount`, it was cut to the price. */
export interface MaximumCut {
  readonly bidderId: SubjectId
  readonly amount?: Amount
  /** The leader's limit then gave the maximum back, as far as this. */
  readonly restoredTo?: Amount
}

/** Joins a limit's change with a lowering after the same event. In either order, the maximum ends at the lower of the two. */
export function joinCuts(
  { amount, bidderId, restoredTo = amount }: MaximumCut & { readonly amount: Amount },
  loweredTo: Amount = Number.POSITIVE_INFINITY,
): Required<MaximumCut> {
  return { bidderId, amount: Math.min(amount, loweredTo), restoredTo: Math.min(restoredTo, loweredTo) }
}

/** Raises the bidder's latest bid that reached `restoredTo` before any cut. `placed` has those amounts, by `seq`. */
function restoreBid(
  bids: StandingBid[],
  placed: ReadonlyMap<number, Amount>,
  { amount = 0, bidderId, restoredTo = amount }: MaximumCut,
): StandingBid[] {
  if (restoredTo <= amount) return bids

  const restored = bids.findLast(
    (bid) => bid.bidderId === bidderId && (placed.get(bid.seq) ?? 0) >= restoredTo,
  )
  return bids.map((bid) => (bid === restored ? { ...bid, amount: restoredTo } : bid))
}

/** `cuts` are by the `seq` that they followed. */
export function listStandingBids(
  rules: Rules,
  events: Iterable<StreamEvent>,
  cuts: ReadonlyMap<number, MaximumCut>,
): StandingBid[] {
  let bids: StandingBid[] = []
  const placed = new Map<number, Amount>()
  let asked = rules.terms.openingBid
  let start = asked
  let price: Amount | undefined
  let openedAtMs: number | undefined
  let isAdvance = true
  for (const event of events) {
    if (event.type === 'bid_placed') {
      const isOpening = event.atMs === openedAtMs && /^absentee-\d+$/.test(event.secret.requestId)
      if (bids.length === 0) start = asked
      const bid = readBid(rules, event, isOpening ? undefined : asked)
      bids.push({ ...bid, start, isAdvance })
      placed.set(bid.seq, bid.amount)
    } else if (event.type === 'bid_retracted') {
      const seqs = event.seqs && new Set(event.seqs)
      if (seqs)
        bids = moveBids(
          keepBids(bids, ({ seq }) => !seqs.has(seq)),
          event,
        )
      else bids.pop()
    } else if (event.type === 'auction_edited' && event.auction.bidCount === 0) bids = []
    else if (['auction_opened', 'lot_reopened', 'auction_resumed'].includes(event.type))
      openedAtMs = event.atMs

    // An edit can make a lot wait for its call again, as when a new lot takes the number of a withdrawn one.
    if (event.type === 'auction_edited') isAdvance = event.auction.status === 'scheduled'
    else if (event.type === 'lot_reopened') isAdvance = event.opensAt !== undefined
    else if (event.type === 'auction_opened') isAdvance = false

    const shown = event.type === 'auction_edited' ? event.auction : event
    if ('askingBid' in shown) asked = shown.askingBid ?? asked
    if ('price' in shown) price = shown.price
    const cut = 'seq' in event ? cuts.get(event.seq) : undefined
    if (cut === undefined) continue
    const lowered = bids.map((bid) =>
      bid.bidderId === cut.bidderId
        ? { ...bid, amount: weakerOf(rules.format, bid.amount, cut.amount ?? price ?? bid.amount) }
        : bid,
    )
    bids = restoreBid(lowered, placed, cut)
  }
  return bids
}

/** `asked` is the asking bid at the time, or `undefined` for a bid that was placed as the lot opened. */
function readBid(rules: Rules, event: BidPlaced, asked: Amount | undefined): StandingBid {
  const { bidder, highBidder, price, secret, seq, via } = event
  const { amount: offered, bidderId, kind } = secret
  const isInFull = secret.inFull === true
  const isOpening = asked === undefined
  const floor = bidder === 'room' || bidder === 'telephone' ? bidder : via
  const source = floor === 'book' || isOpening ? 'absentee' : (floor ?? 'online')
  // After paddles are renumbered, two bidders can have the same public name.
  const leads = bidder === highBidder && weakerOf(rules.format, price, offered) === price
  const isCalled = (floor !== undefined && rules.terms.isLive === true) || (leads && price === offered)
  const lot = { askingBid: weakerOf(rules.format, asked ?? rules.terms.openingBid, offered) }
  const alone = rules.format.decideBid(
    { ...beforeBids(rules), lot },
    { bidder: undefined, amount: offered, kind, atMs: 0, isCalled, isInFull },
  )
  const amount = alone.isAccepted ? alone.maxBid : offered
  return {
    seq,
    bidderId,
    amount,
    kind,
    source,
    isInFull,
    isOpening,
    versions: pickVersions(event),
    result: { price, leads },
  }
}

export interface Resolved extends AuctionFacts {
  /** Each bidder's maximum and latest bid. */
  readonly standings: ReadonlyMap<SubjectId, BidderFacts & { readonly last: StandingBid }>
}

interface Standing extends BidderFacts {
  maxBid: Amount
  hasBidInFull?: boolean
  last: StandingBid
}

/** The auction as these bids leave it. Each was accepted once, so none has to reach an asking bid again. */
export function resolveBids(rules: Rules, bids: readonly StandingBid[]): Resolved {
  const { format, terms } = rules
  const standings = new Map<SubjectId, Standing>()
  let facts = beforeBids(rules)
  const parties = new Set<SubjectId>()
  for (const bid of bids) {
    const { amount, bidderId: id, isInFull, source, start = terms.openingBid } = bid
    const bidder: Standing = standings.get(id) ?? { id, maxBid: amount, order: 0, offers: [], last: bid }
    if (bid.placedBy !== bidder.last.placedBy) parties.add(id)
    // A bid against one's own partner only raises the maximum.
    const isOverPartner = parties.has(id) && facts.highBidder === bidder
    const kind = isOverPartner ? 'max' : bid.kind
    const lot = { askingBid: facts.price === undefined ? weakerOf(format, start, amount) : amount }
    const isFromBook = source === 'absentee'
    const decision = format.decideBid(
      { ...facts, lot },
      { bidder, amount, kind, atMs: 0, isCalled: true, isInFull, isFromBook },
    )
    const result = bid.result ?? (decision.isAccepted ? decision : undefined)
    if (decision.isAccepted) bidder.maxBid = decision.maxBid
    else if (!isOverPartner) bidder.maxBid = amount
    if (isInFull) bidder.hasBidInFull = true
    bidder.last = bid
    standings.set(id, bidder)
    if (result)
      facts = { ...facts, price: result.price, highBidder: result.leads ? bidder : facts.highBidder }
  }
  // The reserve may have been lowered since the bids.
  return { ...facts, price: format.priceWithReserve?.(facts) ?? facts.price, standings }
}
