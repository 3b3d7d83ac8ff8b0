/**
 * Loads a sale's catalogue, and keeps its lots up to date from the sale's event stream.
 *
 * Prices come from watching individual lots.
 * Source: docs/reference/protocol.md, "Sales"; spec SALE4, SALE5.
 */

import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { CardLoader } from './card-loader.ts'
import { SaleLots } from './sale-lots.ts'
import type { SaleEvent } from './sale-visit.ts'

/** The first page is small so that it shows soon. */
const lotsAtFirst = 100
const lotsPerRequest = 500

export interface SaleFeedListener {
  /** Called when lots are added or change status. */
  readonly arranged: () => void
  /** Called when the sale's stream reports a change to one lot. */
  readonly changed: (id: AuctionId) => void
}

export class SaleFeed {
  readonly lots = new SaleLots()
  readonly #app: App
  readonly #saleId: SaleId
  readonly #listener: SaleFeedListener
  readonly #timers = new Set<number>()
  readonly #loader = new CardLoader(() => this.#readAll())
  #stopIndex: (() => void) | undefined
  #summary: CatalogueSummary | undefined
  /** How the server's totals last differed from those of the lots. Second ones make a lasting difference. */
  #gap = { sold: 0, hammer: 0 }
  #hasLeft = false

  constructor(app: App, saleId: SaleId, listener: SaleFeedListener) {
    this.#app = app
    this.#saleId = saleId
    this.#listener = listener
  }

  /** Call after following the sale's stream. The catalogue is read again whenever its texts have changed. */
  load(): void {
    const index = this.#app.live.query((http) =>
      callRoute(http, 'GET /sales/:id/index', { id: this.#saleId }),
    )
    let version: string | undefined
    this.#stopIndex = index.subscribe(() => {
      // A read from before the stream has started can miss a change, so only a live version counts.
      const { data, isLive } = index.getSnapshot()
      const latest = isLive ? data?.summary.version : (version ?? '')
      if (latest !== version) this.#loader.request()
      version = latest
      this.#summary = data?.summary
      this.#checkTotals()
    })
  }

  /** The sale's stream does not report a corrected purchase, but the server's totals show it. */
  #checkTotals(): void {
    const { hammer, over, sold } = this.lots.totals
    if (!this.lots.isComplete || this.#summary?.over !== over) return

    const gap = { sold: this.#summary.sold - sold, hammer: this.#summary.hammer - hammer }
    const isNew = gap.sold !== this.#gap.sold || gap.hammer !== this.#gap.hammer
    if (isNew && (gap.sold !== 0 || gap.hammer !== 0)) this.#loader.request()
    this.#gap = gap
  }

  /** Each page is shown as it comes. */
  async #readAll(): Promise<void> {
    let next: string | undefined
    do {
      const query = next === undefined ? { limit: lotsAtFirst } : { limit: lotsPerRequest, after: next }
      const page = await this.#app.http.lots(this.#saleId, query)
      if (this.#hasLeft) return
      this.lots.add(page.lots.filter(({ id, seq }) => seq >= (this.lots.get(id)?.seq ?? 0)))
      next = page.next
      this.lots.isComplete ||= next === undefined
      this.#listener.arranged()
    } while (next !== undefined)
    this.#checkTotals()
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
    this.#checkTotals()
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
    this.#loader.stop()
    this.#stopIndex?.()
    for (const timer of this.#timers) window.clearTimeout(timer)
  }

  /** Fetches a lot that was added or edited after the catalogue was read. */
  async #meet(id: AuctionId): Promise<void> {
    try {
      const lot = await this.#app.http.auction(id)
      if (this.#hasLeft) return
      const known = this.lots.get(id)
      if (known !== undefined && known.seq > lot.seq) return
      this.lots.add([lot])
      if (known !== undefined) this.#listener.changed(id)
      this.#listener.arranged()
    } catch (error) {
      // `sentenceFor` rethrows programming errors.
      sentenceFor(error)
      this.#loader.request()
    }
  }
}
