/**
 * Sends the requests of an auction's page, and turns the responses into reducer actions.
 *
 * Every bid ends in exactly one action: answered or failed. A failure is shown to the reader, unless they
 * have left the page or the auction does not exist, which the page reports itself.
 */

import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import type { RecentActivity } from '../../../protocol/auctions/bid-entry.ts'
import { computeLotTotal, pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import type { Amount } from '../../../protocol/money.ts'
import { chargesOn } from '../../../protocol/sales/charges.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import type { BidKind } from '../../../protocol/values/fields.ts'
import { type BidOutcome, type BidRequest, ProblemError } from '../../core/index.ts'
import { weakensBid } from '../auction/bid-words.ts'
import { billWords } from '../auction/bill-words.ts'
import type { LotAction, LotState } from '../auction/lot-model.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'
import { bidMoney } from '../base/bid-money.ts'
import { type MoneyText, t } from '../base/text.ts'
import type { Question } from '../base/ui/question.ts'
import { isFalling, isHidden } from '../base/words.ts'

/** The number of events that one history request covers. */
const historyPage = 500

/** Detects the usual typing mistake of one digit too many or too few. */
function isLargeJump(auction: AuctionView, amount: Amount): boolean {
  const { askingBid } = auction
  return askingBid > 0 && (isFalling(auction) ? amount * 10 <= askingBid : amount >= askingBid * 10)
}

/** Returns the question to ask before sending a bid, with the label of its confirm button. */
function findDoubt(
  auction: AuctionView,
  you: Standing,
  amount: Amount,
): readonly [Question, string] | undefined {
  const format = (minor: Amount): MoneyText => bidMoney(minor, auction)
  const bid = format(amount)
  if (weakensBid(auction, you, amount))
    return [
      {
        isOwn: true,
        text: t`You have already bid ${format(you.maxBid ?? 0)}. Replace that bid with ${bid}?`,
      },
      t`Change to ${bid}`,
    ]
  if (isLargeJump(auction, amount))
    return [
      { isOwn: true, text: t`The asking bid is ${format(auction.askingBid)}. Do you mean ${bid}?` },
      t`Bid ${bid}`,
    ]
  return undefined
}

/** The page's state, as its requests see it. */
export interface LotStore {
  readonly state: () => LotState
  /** Ignored once the page has left. */
  readonly dispatch: (action: LotAction) => void
  readonly hasLeft: () => boolean
}

export class LotRequests {
  readonly #app: LotApp
  readonly #auctionId: AuctionId
  readonly #store: LotStore
  /** False until a page of bids has loaded. Events can bring some bids before that. */
  #hasHistory = false

  constructor(app: LotApp, auctionId: AuctionId, store: LotStore) {
    this.#app = app
    this.#auctionId = auctionId
    this.#store = store
  }

  /** Takes the bids that came with a snapshot. Returns false if the page has older ones, which must be read again. */
  takeRecent({ after, bids }: RecentActivity): boolean {
    if (this.#store.state().history.some(({ seq }) => seq <= after)) return false
    this.#store.dispatch({ type: 'history', bids, hasEarlier: after > 0 })
    this.#hasHistory = true
    return true
  }

  /**
   * Loads the bids that are missing after a snapshot: the latest ones at first, and the missed ones after a
   * gap. Rejects if a request fails.
   */
  async loadHistory(): Promise<void> {
    const { auction, history, hasEarlier: hadEarlier } = this.#store.state()
    if (auction === undefined) return

    const known = history.at(-1)?.seq
    // Recent bids are read again, because staff may have struck some out.
    const after = Math.min(known ?? auction.seq, Math.max(0, auction.seq - historyPage))
    const hasEarlier = this.#hasHistory && known !== undefined ? hadEarlier : after > 0
    for (let from = after; ;) {
      const page = await this.#bidsAfter(from)
      if (page === undefined) return
      this.#store.dispatch({ type: 'history', bids: page.bids, hasEarlier })
      this.#hasHistory = true
      if (page.next === undefined) return
      from = page.next
    }
  }

  /** Loads one page of bids older than those that are known. */
  async loadEarlier(): Promise<void> {
    const first = this.#store.state().history[0]?.seq
    if (first === undefined) return
    const after = Math.max(0, first - 1 - historyPage)
    const page = await this.#answered(this.#bidsAfter(after))
    if (page !== undefined) this.#store.dispatch({ type: 'history', bids: page.bids, hasEarlier: after > 0 })
  }

  /** What the screen shows. A bid names it, so that it is never bound to terms that the bidder could not see. */
  #seen(sale: SaleBody | null | undefined): Pick<BidRequest, 'conditionsVersion' | 'multiplier' | 'version'> {
    const { multiplier, version } = this.#store.state().auction ?? {}
    return {
      ...pickMultiplier({ multiplier }),
      ...(version && { version }),
      ...(sale?.conditionsVersion && { conditionsVersion: sale.conditionsVersion }),
    }
  }

  /** Asks the reader first if the amount looks like a typing mistake, or would weaken their own bid. */
  async bid(amount: Amount, kind: BidKind, quantity?: number, sale?: SaleBody | null): Promise<void> {
    const { auction, pending, you } = this.#store.state()
    if (pending !== undefined) return
    const seen = this.#seen(sale)
    const { sealedBids, session } = this.#app
    const doubt = auction && findDoubt(auction, you, amount)
    if (doubt !== undefined && (!(await this.#app.ask(...doubt)) || this.#store.hasLeft())) return
    this.#store.dispatch({ type: 'bid_sent', bid: { amount, kind } })
    await this.#settle(
      auction !== undefined && isHidden(auction)
        ? sealedBids.commit(this.#auctionId, amount, seen)
        : session.placeBid({
            auctionId: this.#auctionId,
            amount,
            kind,
            ...seen,
            ...(quantity !== undefined && { quantity }),
          }),
    )
  }

  /** Whether this browser holds a bid that is still secret from the server, placed from any tab. */
  get hasHiddenBid(): boolean {
    return this.#app.sealedBids.hasBid(this.#auctionId)
  }

  /** Reveals the reader's hidden bid, where there is one. */
  async reveal(): Promise<void> {
    const revealed = await this.#answered(this.#app.sealedBids.reveal(this.#auctionId))
    if (revealed === undefined) return
    if (revealed.type === 'bid_accepted' || revealed.type === 'bid_rejected')
      this.#store.dispatch({ type: 'bid_answered', outcome: revealed })
    else if (revealed.type === 'not_kept')
      this.#app.say(
        t`Your bid is not saved in this browser. Open this page in the browser you used to place it.`,
        'bad',
      )
  }

  /** Asks the reader first: buying ends the auction. */
  async buyNow(sale?: SaleBody | null): Promise<void> {
    const seen = this.#seen(sale)
    const charges = sale?.charges
    const { auction } = this.#store.state()
    if (auction === undefined || auction.buyNow === null) return
    const price = bidMoney(auction.buyNow, auction)
    const bill =
      charges &&
      billWords(
        chargesOn(charges, auction.lotFee, auction.chargeClass),
        computeLotTotal(auction, auction.buyNow),
        auction.currency,
        false,
      )
    const cost = bill === undefined ? '' : ` ${bill.total}.`
    const text = t`Buy “${auction.title}” for ${price}?${cost} This ends the auction.`
    if (!(await this.#app.ask({ isOwn: true, text }, t`Buy for ${price}`))) return
    this.#store.dispatch({ type: 'bid_sent', bid: { kind: 'exact' } })
    await this.#settle(this.#app.session.buyNow({ auctionId: this.#auctionId, ...seen }))
  }

  /** Withdraws a sealed or absentee bid, or the unused part of a maximum. `amount` selects one of several bids. */
  async withdraw(amount?: Amount): Promise<void> {
    this.#store.dispatch({ type: 'bid_sent', bid: { kind: 'exact' } })
    await this.#settle(
      this.#app.session.withdrawBid({ auctionId: this.#auctionId, ...(amount !== undefined && { amount }) }),
    )
  }

  async #settle(sent: Promise<BidOutcome>): Promise<void> {
    const outcome = await this.#answered(sent)
    this.#store.dispatch(outcome === undefined ? { type: 'bid_failed' } : { type: 'bid_answered', outcome })
  }

  #bidsAfter(after: number) {
    return this.#app.http.bids(this.#auctionId, { after, limit: historyPage }).catch((error: unknown) => {
      if (!(error instanceof ProblemError && error.problem.code === 'history_removed')) throw error
      this.#store.dispatch({ type: 'history_removed' })
      return undefined
    })
  }

  /** Returns the response. On failure, shows the error and returns `undefined`. */
  async #answered<Answer>(sent: Promise<Answer>): Promise<Answer | undefined> {
    try {
      return await sent
    } catch (error) {
      const code = error instanceof ProblemError ? error.problem.code : undefined
      if (code === 'history_removed') this.#store.dispatch({ type: 'history_removed' })
      else if (!this.#store.hasLeft() && code !== 'auction_not_found')
        this.#app.say(sentenceFor(error), 'bad')
      return undefined
    }
  }
}
