/**
 * Follows each bid, withdrawal and reveal to its outcome, on whichever page the bidder is, and across a reload.
 *
 * A prompt response is left to the form that sent the bid, if that form stays. A bid whose response was lost is looked up
 * by its request id and never sent again, because the bidder may no longer want it. Source: docs/internals/spec.md ROOM7.
 */
import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { BidOutcome, ClientError } from '../../core/index.ts'
import { platformClock } from '../../core/platform.ts'
import type { SessionEvents } from '../../core/session-types.ts'
import { shareRunningBids } from '../auction/running-bids.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'
import { type Share, share } from '../base/shared.ts'
import { sessionStore } from '../base/storage.ts'
import { sentenceOf } from '../base/words.ts'
import type { BidResult, SentBid, SentBidNotices } from './sent-bid-types.ts'

const slowMs = 3_000

interface SentBidNotice extends BidResult {
  readonly bid: SentBid
}

function describeOutcome(outcome: BidOutcome): BidResult {
  return outcome.type === 'bid_accepted'
    ? { status: 'accepted', seq: outcome.seq }
    : { status: 'not_placed', reason: sentenceOf(outcome.code) }
}

export class SentBids implements SentBidNotices {
  /** The bids that were slow or failed. */
  readonly shown = signal<readonly SentBidNotice[]>([])
  readonly #app: LotApp
  readonly #storageKey: string
  readonly #unsettled: Set<SentBid>
  readonly #latest = new Map<AuctionId, SentBid>()
  readonly #ends: readonly (() => void)[]

  /** `scope` keeps apart the stored bids of several deployments that one page embeds. */
  constructor(app: LotApp, scope = '') {
    this.#app = app
    this.#storageKey = `martillo.sending${scope}:${app.identity?.id}`
    const running = shareRunningBids(app)
    this.#ends = [
      // A frame with an age is one of this class's own look-ups.
      app.session.on('bid', (sent) => sent.frame.ageMs ?? void this.#follow(sent)),
      running.value.auctions.subscribe((auctions) => this.#dismissBeaten(auctions)),
      () => running.release(0),
    ]

    this.#unsettled = new Set(JSON.parse(sessionStore.getItem(this.#storageKey) ?? '[]') as SentBid[])
    for (const bid of this.#unsettled) this.#latest.set(bid.auctionId, bid)
    for (const bid of this.#unsettled) void this.#lookUp(bid)
  }

  isLatest(bid: SentBid): boolean {
    return this.#latest.get(bid.auctionId) === bid
  }

  show(bid: SentBid, result: BidResult): void {
    this.dismiss(bid)
    this.shown.value = [...this.shown.peek(), { ...result, bid }]
  }

  dismiss(bid: SentBid): void {
    this.shown.value = this.shown.peek().filter((notice) => notice.bid !== bid)
  }

  /** Reports a bid that the page had promised to send, and cannot. */
  reportUnsent({ id, title }: AuctionView, reason: string): void {
    const bid = { auctionId: id, title }
    this.#replaceLatest(bid)
    this.show(bid, { status: 'not_placed', reason })
  }

  leave(): void {
    for (const end of this.#ends) end()
  }

  /** The notice of an accepted bid looks like a lead, so it must not outlast one. */
  #dismissBeaten(auctions: ReadonlyMap<AuctionId, AuctionView>): void {
    for (const { bid, seq = Number.POSITIVE_INFINITY } of this.shown.peek()) {
      const auction = auctions.get(bid.auctionId)
      if (auction?.you?.status === 'outbid' && auction.seq > seq) this.dismiss(bid)
    }
  }

  /** Old results go, but an earlier bid without one is still followed. */
  #replaceLatest(next: SentBid): void {
    this.#latest.set(next.auctionId, next)
    this.shown.value = this.shown
      .peek()
      .filter(({ bid }) => bid.auctionId !== next.auctionId || this.#unsettled.has(bid))
  }

  #save(): void {
    sessionStore.setItem(this.#storageKey, JSON.stringify([...this.#unsettled]))
  }

  /** Without a result, the form shows the outcome. A closed session leaves the bid to the next one. */
  #settle(bid: SentBid, result?: BidResult): void {
    if (this.#app.session.state.name === 'closed') return
    this.#unsettled.delete(bid)
    this.#save()
    if (result !== undefined) this.show(bid, result)
  }

  async #follow({ auction, frame, outcome }: SessionEvents['bid']): Promise<void> {
    const bid: SentBid = {
      auctionId: frame.auctionId,
      title: auction?.title,
      frame,
      sentAtMs: platformClock.nowMs(),
    }
    this.#replaceLatest(bid)
    this.#unsettled.add(bid)
    this.#save()

    let isShown = false
    const showSending = (): void => {
      isShown = true
      this.show(bid, { status: 'sending' })
    }
    const timer = setTimeout(showSending, slowMs)
    window.addEventListener('hashchange', showSending)
    const answer = await outcome.catch((error: ClientError) => error)
    clearTimeout(timer)
    window.removeEventListener('hashchange', showSending)

    if (answer instanceof Error) {
      // The refusal of a later copy says nothing about the first.
      const mayCount = answer.code === 'outcome_unknown' || (answer.code === 'frame_refused' && isShown)
      if (mayCount) await this.#lookUp(bid)
      else this.#settle(bid, { status: 'not_placed', reason: sentenceFor(answer) })
      return
    }

    // A lot that has closed or paused takes its form away, with the form's message.
    const code = answer.type === 'bid_rejected' && answer.code
    const losesForm = code === 'auction_closed' || code === 'auction_not_open'
    let result = isShown || losesForm ? describeOutcome(answer) : undefined
    if (result && code && frame.type === 'reveal_bid')
      result = (await (await loadFollowUps())?.findOtherReveal(this.#app, bid)) ?? result
    this.#settle(bid, result)
    if (code === 'auction_closed')
      (await loadFollowUps())?.watchForExtension(this.#app.session, this, bid, auction?.closesAt)
  }

  async #lookUp(bid: SentBid): Promise<void> {
    this.show(bid, { status: 'unconfirmed' })
    // The session may have sent the bid again just before it gave up, or before the reload.
    const lastSentMs = platformClock.monotonicMs()
    const found = await (await loadFollowUps())?.findOutcome(this.#app, bid, lastSentMs)
    if (found !== undefined) this.#settle(bid, 'type' in found ? describeOutcome(found) : found)
  }
}

/** If only a reload can bring this code, the page asks for one, and a stored bid is looked up then. */
const loadFollowUps = () => import('./bid-follow-ups.ts').catch(() => undefined)

export const shareSentBids = (app: LotApp, scope?: string): Share<SentBids> =>
  share(app.session, 'sent', () => new SentBids(app, scope))
