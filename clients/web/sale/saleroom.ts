/**
 * Decides which lot of a sale is in front, for those who follow it.
 *
 * The stream of the sale says when a lot opens and ends; prices come from the lots that are watched.
 *
 * Invariant: the lot in front changes only by `SaleLots.front`, and its result stays for `restMs`, unless the auctioneer goes
 * on before. After `leave` nothing is drawn, and no watch or timer is left.
 * Source: docs/reference/protocol.md, "Sales"; spec SALE4, SALE5.
 */
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotIdOf } from '../../../protocol/lots.ts'
import { isEnded } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { markOf, noMark, type OwnMarks } from '../browse/own-mark.ts'
import type { LiveLot } from '../lot/live-lot.ts'
import type { LotState } from '../lot/lot-model.ts'
import type { Announced } from '../lot/rostrum.ts'
import { SaleFeed } from './sale-feed.ts'
import type { SaleLots } from './sale-lots.ts'
import type { SaleEvent, SaleVisit } from './sale-visit.ts'

const restMs = 5_000

/** The lot that is being sold, as it is shown. */
export interface FrontLot extends LiveLot {
  readonly auctionId: AuctionId
  say(said: Announced): void
}

export interface SaleroomParts {
  /** Shows a lot. `follows`: another one was in front before. `changed` gets each state. */
  readonly frontOf: (id: AuctionId, follows: boolean, changed: (state: LotState) => void) => FrontLot
  /** Puts a lot in front; `undefined`: none is. */
  readonly showFront: (front: FrontLot | undefined) => void
  /** Lots or marks have changed. */
  readonly arrange: () => void
  /** One lot has changed, by the stream of the sale. */
  readonly showLot: (id: AuctionId) => void
}

export class Saleroom {
  readonly marks: OwnMarks = new Map()
  readonly #visit: SaleVisit
  readonly #parts: SaleroomParts
  readonly #feed: SaleFeed
  #front: FrontLot | undefined

  constructor(app: App, visit: SaleVisit, parts: SaleroomParts) {
    this.#visit = visit
    this.#parts = parts
    this.#feed = new SaleFeed(app, visit.saleId, {
      arranged: () => this.#arrange(),
      changed: (id) => parts.showLot(id),
    })
  }

  get lots(): SaleLots {
    return this.#feed.lots
  }

  load(): Promise<void> {
    return this.#feed.load()
  }

  happened(event: SaleEvent): void {
    if (event.type !== 'announced') {
      this.#feed.happened(event)
      return
    }
    const id = lotIdOf(event.saleId, event.lot)
    if (event.kind === 'fair_warning') this.lots.warned(id)
    this.#choose()
    if (this.#front?.auctionId === id) this.#front.say(event)
  }

  /** The reader's place in the sale has changed. */
  refresh(): void {
    for (const id of this.#visit.paddle?.openLots ?? [])
      if ((this.marks.get(id) ?? noMark).status === 'none') this.marks.set(id, { status: 'bid' })
    this.#front?.refresh()
    this.#parts.arrange()
  }

  leave(): void {
    this.#feed.leave()
    this.#front?.leave()
  }

  #arrange(): void {
    this.#choose()
    this.#parts.arrange()
  }

  /** Puts another lot in front where that is due. The result of `restedId` was there long enough. */
  #choose(restedId?: AuctionId): void {
    const before = this.#front
    const next = this.lots.front(before?.auctionId)
    if (next?.id === before?.auctionId) return
    const last = before && this.lots.get(before.auctionId)
    const isResult = last !== undefined && isEnded(last) && !(next !== undefined && this.lots.isLed(next.id))
    if (isResult && restedId !== last.id) {
      this.#feed.later(restMs, () => this.#choose(last.id))
      return
    }
    before?.leave()
    this.#front =
      next && this.#parts.frontOf(next.id, before !== undefined, (state) => this.#frontChanged(state))
    this.#parts.showFront(this.#front)
  }

  #frontChanged({ auction, you }: LotState): void {
    if (auction === undefined) return
    const before = this.lots.get(auction.id)
    this.lots.add([auction])
    this.marks.set(auction.id, markOf(you, auction, this.marks.get(auction.id)))
    this.#parts.showLot(auction.id)
    if (before?.status !== auction.status) this.#arrange()
  }
}
