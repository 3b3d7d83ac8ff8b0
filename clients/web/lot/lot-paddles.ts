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
  readonly #paddles = new Map<string, number>()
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

  /** As `Paddle 12`. */
  nameOf(alias: string): string {
    const paddle = this.#paddles.get(alias)
    if (paddle !== undefined) return t`Paddle ${paddle}`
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
        for (const { bidder, paddle } of page.paddles)
          if (bidder !== undefined) this.#paddles.set(bidder, paddle)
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
