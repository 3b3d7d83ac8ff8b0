/**
 * Loads a sale's catalogue, and keeps its lots up to date from the sale's event stream.
 *
 * Prices come from watching individual lots.
 * Source: docs/reference/protocol.md, "Sales"; spec SALE4, SALE5.
 */
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { SaleLots } from './sale-lots.ts'
import type { SaleEvent } from './sale-visit.ts'

/** The first page is small so that it shows soon. */
const lotsAtFirst = 100
const lotsPerRequest = 500
const againMs = 3_000

export interface SaleFeedListener {
  /** Called when lots are added or change status. */
  readonly arranged: () => void
  /** Called when the sale's stream reports a change to one lot. */
  readonly changed: (id: AuctionId) => void
}

export class SaleFeed {
  readonly lots = new SaleLots()
  readonly #http: App['http']
  readonly #saleId: SaleId
  readonly #listener: SaleFeedListener
  readonly #timers = new Set<number>()
  #hasLeft = false

  constructor({ http }: App, saleId: SaleId, listener: SaleFeedListener) {
    this.#http = http
    this.#saleId = saleId
    this.#listener = listener
  }

  /** Reads the catalogue page by page; each page is shown as it comes. */
  async load(after?: string): Promise<void> {
    let next = after
    try {
      do {
        const query = next === undefined ? { limit: lotsAtFirst } : { limit: lotsPerRequest, after: next }
        const page = await this.#http.lots(this.#saleId, query)
        if (this.#hasLeft) return
        this.lots.add(page.lots)
        next = page.next
        this.lots.isComplete = next === undefined
        this.#listener.arranged()
      } while (next !== undefined)
    } catch (error) {
      // The masthead shows a lost connection, and the load is retried. `sentenceFor` rethrows programming
      // errors.
      sentenceFor(error)
      this.later(againMs, () => void this.load(next))
    }
  }

  /** Applies an event from the sale's stream. */
  happened(event: Exclude<SaleEvent, { readonly type: 'announced' }>): void {
    const id = lotIdOf(event.saleId, event.lot)
    if (event.type === 'lot_edited') {
      if ((this.lots.get(id)?.seq ?? 0) < event.seq) void this.#meet(id)
      return
    }
    if (this.lots.change(event) === undefined) void this.#meet(id)
    else this.#listener.changed(id)
    this.#listener.arranged()
  }

  /** Calls `run` after a delay, unless the reader has left the page. */
  later(delayMs: number, run: () => void): void {
    const timer = window.setTimeout(() => {
      this.#timers.delete(timer)
      if (!this.#hasLeft) run()
    }, delayMs)
    this.#timers.add(timer)
  }

  leave(): void {
    this.#hasLeft = true
    for (const timer of this.#timers) window.clearTimeout(timer)
  }

  /** Fetches a lot that was added or edited after the catalogue was read. */
  async #meet(id: AuctionId): Promise<void> {
    try {
      const lot = await this.#http.auction(id)
      if (this.#hasLeft) return
      const known = this.lots.get(id)
      if (known !== undefined && known.seq > lot.seq) return
      this.lots.add([lot])
      if (known !== undefined) this.#listener.changed(id)
      this.#listener.arranged()
    } catch (error) {
      // The lot's next event retries. `sentenceFor` rethrows programming errors.
      sentenceFor(error)
    }
  }
}
