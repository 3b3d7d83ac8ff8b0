/**
 * Keeps the reader's standing in one watched auction true.
 *
 * The server states it in snapshots, on resuming, in responses to bids and in private events. These arrive in any order, so
 * each counts by its `seq`. A public event can take a lead away, but only the server can give one. Whatever a public event
 * leaves in doubt stays marked until the server has stated it, and the watch asks for it if necessary.
 *
 * Source: spec CLIENT51.
 */
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import { findOutcome, type Holding } from '../../../protocol/auctions/lot-outcome.ts'
import type {
  PrivateEventFrame,
  PublicEventFrame,
  ServerFrameOf,
} from '../../../protocol/socket/server-frames.ts'
import { isEnded } from './auction-state.ts'

/** These events change nobody's standing. */
const neutralEvents = ['auction_extended', 'auction_paused', 'auction_resumed', 'asking_bid_set']

/** Whether the reader has a bid of any kind, or had one that a correction removed. */
export const hasStake = (you: Standing | undefined): boolean =>
  you !== undefined && Object.values(you).some((value) => value !== 'none')

/** Returns the newer rank, because a requested view can arrive after an event that it does not include. */
function pickRank(known: Standing | undefined, stated: Standing): Pick<Standing, 'rank' | 'rankAt'> {
  const { rank, rankAt } = (stated.rankAt ?? -1) >= (known?.rankAt ?? 0) ? stated : (known ?? stated)
  return rank === undefined || rankAt === undefined ? {} : { rank, rankAt }
}

export class OwnStanding {
  /** Undefined for a reader who is not a bidder. */
  #you: Standing | undefined
  #held: Holding | undefined
  /** The reader's public name, once they have been seen to lead. */
  #alias: string | undefined
  /** The last `seq` at which the lead changed hands or the lot ended. */
  #leadSeq = -1
  /** The `seq` of the server's last word on the status, and on the whole standing. */
  readonly #stated = { status: -1, whole: -1 }
  /** The last `seq` that may have changed each of them. */
  readonly #due = { status: -1, whole: -1 }
  /** Something has changed without a public event, so only a read that starts now is sure to include it. */
  needsRead = false

  get isInDoubt(): boolean {
    return this.needsRead || this.#due.status > this.#stated.status || this.#due.whole > this.#stated.whole
  }

  /** Returns the view with the reader's standing and outcome. */
  addTo({ outcome: _, you: __, ...view }: AuctionView): AuctionView {
    const you = this.#you
    if (you === undefined) return view
    const outcome = findOutcome(view, { status: you.status, held: this.#held })
    return { ...view, you, ...(outcome && { outcome }) }
  }

  onSnapshot(view: AuctionView): void {
    const { outcome, seq, you } = view
    if (outcome?.type === 'won') this.#held = outcome
    this.onRead(you, seq, view)
  }

  /** Takes the whole standing as of `seq`. */
  onRead(you: Standing | undefined, seq: number, view: AuctionView): void {
    if (seq < this.#stated.whole) return
    const known = this.#you
    this.#stated.whole = seq
    this.#you = you && { ...you, ...(you.rank !== undefined && pickRank(known, you)) }
    if (you === undefined) this.#stated.status = seq
    else if (known !== undefined && seq < this.#stated.status) this.#setStatus(known.status)
    else this.#takeStatus(you.status, seq, view)
  }

  /** The response to a bid leaves out ranks, corrections and the bids for several units. */
  onAccepted({ seq, you }: ServerFrameOf<'bid_accepted'>, view: AuctionView): void {
    const known = this.#you
    const isSecret = you.status === 'none'
    this.needsRead ||= isSecret || known?.corrected !== undefined
    const bids = isSecret && hasStake(you) && known?.bids
    const lowered = known?.hasLowered && { hasLowered: known.hasLowered }
    const written = pickWrittenBid(known)
    this.onRead({ ...you, ...(bids && { bids }), ...lowered, ...written, ...pickRank(known, you) }, seq, view)
  }

  onPrivate(event: PrivateEventFrame, view: AuctionView | undefined): void {
    if (event.type === 'terms_corrected') this.needsRead = true
    if (!('you' in event)) return
    const known = this.#you
    if (event.type === 'ranked') {
      this.#you = known && { ...known, ...pickRank(known, event.you) }
      return
    }
    if (event.seq < this.#stated.status) return

    // Being outbid changes only the status. Anything else may come with a bid or a purchase that this session has not seen.
    if (event.type !== 'outbid' || known?.maxBid === undefined) this.onRefresh(event.seq)
    // Staff can change a lead or a purchase without a public event.
    const isChange = event.you.status !== known?.status || event.type === 'won'
    this.needsRead ||= event.seq === this.#stated.whole && isChange
    this.#you = { ...known, ...event.you }
    this.#takeStatus(event.you.status, event.seq, view)
    if (event.type === 'won')
      this.#held = { quantity: event.quantity ?? 1, total: event.total ?? event.price }
  }

  /** The server says that the standing has changed, with the public event `seq` or without one. */
  onRefresh(seq: number | undefined): void {
    if (seq === undefined) this.needsRead = true
    else this.#due.whole = Math.max(this.#due.whole, seq)
  }

  /** `isTold`: the server sends `refresh` for each bid of the reader's, from whichever device. */
  onEvent(event: PublicEventFrame, before: AuctionView, after: AuctionView, isTold: boolean): void {
    const { seq, type } = event
    const you = this.#you
    // The leader is the same person, under a new paddle number.
    if (event.type === 'bid_retracted' && event.renamed) {
      if (you?.status === 'winning') this.#alias = event.highBidder
      return
    }

    if (before.highBidder !== after.highBidder || isEnded(before) !== isEnded(after)) this.#leadSeq = seq
    if (you === undefined || !hasStake(you) || neutralEvents.includes(type)) return

    const mayBeOwn = type !== 'bid_placed' || (this.#alias ? event.bidder === this.#alias : !isTold)
    // A rival's bid can use up the part of a maximum that the reader could still withdraw.
    if (mayBeOwn || you.corrected?.mayWithdraw) this.onRefresh(seq)
    if (seq === this.#stated.status) this.#takeStatus(you.status, seq, after)
    if (seq <= this.#stated.status) return

    if (type === 'auction_edited' && !hasStake(after.you)) this.#you = { status: 'none' }
    else if (seq === this.#leadSeq) this.#inferStatus(after, before.highBidder === after.highBidder)
  }

  #takeStatus(status: Standing['status'], seq: number, view: AuctionView | undefined): void {
    this.#stated.status = seq
    this.#setStatus(status)
    if (view === undefined) return
    if (seq < this.#leadSeq) this.#inferStatus(view, false)
    else if (status === 'winning' && seq <= view.seq) this.#alias = view.highBidder ?? undefined
  }

  /** Assumes the likely status after the lead has changed hands or the lot has ended, until the server states it. */
  #inferStatus(view: AuctionView, hasSameLeader: boolean): void {
    const status = this.#you?.status ?? 'none'
    if (status === 'none') return
    const wasRunning = status === 'winning' || status === 'outbid'
    if (status !== 'outbid' || isEnded(view)) this.#due.status = view.seq

    if (view.status === 'cancelled') this.#setStatus('none')
    else if (!isEnded(view)) this.#setStatus(wasRunning && view.highBidder !== null ? 'outbid' : 'none')
    else this.#setStatus(view.status === 'sold' && status === 'winning' && hasSameLeader ? 'won' : 'lost')
  }

  #setStatus(status: Standing['status']): void {
    this.#you = { ...this.#you, status }
    if (status !== 'won') this.#held = undefined
  }
}

/** The response to a bid leaves these fields out. */
export function pickWrittenBid(you: WrittenPart | undefined): WrittenPart {
  const { writtenBid, writtenBidCovered } = you ?? {}
  return {
    ...(writtenBid !== undefined && { writtenBid }),
    ...(writtenBidCovered !== undefined && { writtenBidCovered }),
  }
}

type WrittenPart = Pick<NonNullable<AuctionView['you']>, 'writtenBid' | 'writtenBidCovered'>
