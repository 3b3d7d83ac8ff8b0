/**
 * A sale as its reader meets it: terms, events, and the reader's paddle.
 *
 * No event tells a bidder that it was approved, so a paddle that cannot bid is looked at again and again.
 *
 * Invariant: one request for the paddle is under way at a time; after `leave` nothing is called.
 * Source: docs/reference/protocol.md, "Sales"; spec PADDLE1, PADDLE4, SALE5.
 */

import type { SaleId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/lots.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sale-answers.ts'
import type { StreamEventBody } from '../../../protocol/server-frames.ts'
import { ProblemError } from '../../core/index.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'

const lookAgainMs = 10_000

export type SaleEvent = Extract<StreamEventBody, { readonly saleId: SaleId; readonly lot: string }>

export interface SaleListener {
  /** Terms or paddle are known, or have changed. */
  readonly changed: () => void
  readonly happened: (event: SaleEvent) => void
}

export class SaleVisit {
  readonly saleId: SaleId
  /** `null`: there is no such sale; `undefined`: the house has not answered yet. */
  sale: SaleBody | null | undefined
  /** `null`: the reader has none; `undefined`: not known yet, or the reader is no bidder. */
  paddle: PaddleBody | null | undefined
  readonly #app: LotApp
  readonly #listener: SaleListener
  readonly #ends: readonly (() => void)[]
  #hasLeft = false
  #isLooking = false
  #isLookDue = false
  #isSaleStale = false

  constructor(app: LotApp, saleId: SaleId, listener: SaleListener) {
    this.#app = app
    this.saleId = saleId
    this.#listener = listener
    const timer = window.setInterval(() => {
      if (!document.hidden && this.#isWaiting) this.look()
    }, lookAgainMs)
    this.#ends = [
      () => window.clearInterval(timer),
      app.session.follow(`sale/${saleId}`, (heard) => {
        if (heard.type === 'event' && 'lot' in heard.event) listener.happened(heard.event)
        else if (heard.type === 'event') this.look(true)
        // The house was restored: what this page knows is of another history, so it begins anew.
        if (heard.type === 'refused' && heard.code === 'cursor_unknown') app.go(location.hash)
      }),
      app.session.on('private', ({ auctionId, type }) => {
        if (lotOfId(auctionId)?.saleId === saleId) this.look(type === 'terms_corrected')
      }),
    ]
    this.look()
  }

  /** Whether bids on its lots can be sent. Lots of a sale that was removed are auctions as others. */
  get isAdmitted(): boolean {
    return this.sale === null || this.paddle?.status === 'approved'
  }

  /** Reads the paddle again, because what the bidder owes may have changed. `withSale` reads the sale's terms too. */
  look(withSale = false): void {
    this.#isSaleStale ||= withSale
    this.#isLookDue = true
    if (!this.#isLooking) void this.#lookWhileDue()
  }

  /** Asks for a paddle; a refusal is shown to the reader. */
  async enter(): Promise<void> {
    try {
      this.#learn({ paddle: await this.#app.http.enterSale(this.saleId) })
    } catch (error) {
      if (!this.#hasLeft) this.#app.say(sentenceFor(error), 'bad')
    }
  }

  leave(): void {
    this.#hasLeft = true
    for (const end of this.#ends) end()
  }

  /** Whether an answer is missing that comes without an event. */
  get #isWaiting(): boolean {
    if (this.sale === undefined) return true
    return this.sale !== null && this.#isBidder && this.paddle !== null && !this.isAdmitted
  }

  get #isBidder(): boolean {
    return this.#app.identity?.roles.includes('bidder') === true
  }

  async #lookWhileDue(): Promise<void> {
    this.#isLooking = true
    while (this.#isLookDue && !this.#hasLeft) {
      this.#isLookDue = false
      try {
        const isStale = this.#isSaleStale
        this.#isSaleStale = false
        if (this.sale == null || isStale) this.#learn({ sale: await this.#app.http.sale(this.saleId) })
        if (this.#isBidder) this.#learn({ paddle: await this.#app.http.paddle(this.saleId) })
      } catch (error) {
        this.#failed(error)
      }
    }
    this.#isLooking = false
  }

  #failed(error: unknown): void {
    const code = error instanceof ProblemError ? error.problem.code : undefined
    if (code === 'sale_not_found') this.#learn({ sale: null })
    else if (code === 'not_admitted') this.#learn({ paddle: null })
    // The masthead shows a lost connection, and the next look comes by itself. Other errors are thrown.
    else sentenceFor(error)
  }

  #learn(news: { readonly sale?: SaleBody | null; readonly paddle?: PaddleBody | null }): void {
    if (this.#hasLeft) return
    Object.assign(this, news)
    this.#listener.changed()
  }
}
