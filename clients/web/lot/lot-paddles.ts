/**
 * Which paddle each bidder on a lot has, for those who hold its sale.
 *
 * Bidders are aliases in every event. An alias that is not known yet is looked up, and shown as it is until then.
 *
 * Invariant: one request is under way at a time, and the next one begins `pauseMs` later at the earliest.
 * Source: docs/reference/spec.md PADDLE9.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/lots.ts'
import type { PaddleBody } from '../../../protocol/sale-answers.ts'
import { ProblemError } from '../../core/index.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { t } from '../base/text.ts'
import { aliasInWords } from '../base/words.ts'

const pauseMs = 500
const paddlesPerRequest = 1_000

export class LotPaddles {
  readonly #http: App['http']
  readonly #auctionId: AuctionId
  readonly #changed: () => void
  readonly #paddles = new Map<string, Pick<PaddleBody, 'paddle' | 'name'>>()
  #isBusy = false
  /** A name was asked for while a request was under way that may not have it. */
  #isDue = false
  #hasLeft = false

  /** `changed` is called when more names are known. */
  constructor({ http }: App, auctionId: AuctionId, changed: () => void) {
    this.#http = http
    this.#auctionId = auctionId
    this.#changed = changed
  }

  /** Returns `Paddle 12`, or `Paddle 12 (Ann Lee)` with `withName`. The saleroom display is public and shows no names. */
  nameOf(alias: string, withName = false): string {
    const holder = this.#paddles.get(alias)
    if (holder !== undefined) {
      const paddle = t`Paddle ${holder.paddle}`
      return withName && holder.name !== undefined ? `${paddle} (${holder.name})` : paddle
    }
    if (this.#isBusy) this.#isDue = true
    else void this.#look()
    return aliasInWords(alias)
  }

  leave(): void {
    this.#hasLeft = true
  }

  async #look(): Promise<void> {
    const lot = lotOfId(this.#auctionId)
    if (lot === undefined || this.#hasLeft) return
    this.#isBusy = true
    this.#isDue = false
    const before = this.#paddles.size
    try {
      let after: number | undefined = 0
      while (after !== undefined && !this.#hasLeft) {
        const query = { lot: lot.number, after, limit: paddlesPerRequest }
        const page = await this.#http.paddles(lot.saleId, query)
        for (const holder of page.paddles)
          if (holder.bidder !== undefined) this.#paddles.set(holder.bidder, holder)
        after = page.next
      }
    } catch (error) {
      // Another's sale: it would be refused each time.
      if (error instanceof ProblemError) this.leave()
      // Aliases are right too, and are all that others get to see. Errors of our own are thrown.
      sentenceFor(error)
    }
    window.setTimeout(() => {
      this.#isBusy = false
      if (this.#isDue) void this.#look()
    }, pauseMs)
    if (!this.#hasLeft && this.#paddles.size > before) this.#changed()
  }
}
