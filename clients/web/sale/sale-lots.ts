/**
 * The lots of a sale as a page knows them, and which is in front. Pure.
 *
 * Invariant: of what the stream of the sale and the catalogue say of a lot, the later counts, by its `seq`. Source: spec SALE2, SALE5, SALE7.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotIdOf, lotOfId, placeOfLot } from '../../../protocol/lots.ts'
import { type Amount, addCapped } from '../../../protocol/money.ts'
import { isEnded } from '../../core/index.ts'
import type { SaleEvent } from './sale-visit.ts'

export type LotChanged = Extract<SaleEvent, { readonly type: 'lot_changed' }>

export function numberOf(lot: AuctionView): string {
  return lotOfId(lot.id)?.number ?? ''
}

const isRunning = ({ status }: AuctionView): boolean => status === 'open' || status === 'paused'
/** A lot after an event of its sale, which says less than a view. */
function changed(lot: AuctionView, { hammerPrice, seq, serverTime, status }: LotChanged): AuctionView {
  if (seq <= lot.seq) return lot
  if (isEnded(lot) && status === 'open') {
    const { hammerPrice: _, winner: __, ...open } = lot
    return { ...open, status, closesAt: serverTime + lot.closesAt - lot.opensAt }
  }
  const next = { ...lot, status }
  if (hammerPrice !== undefined) return { ...next, price: hammerPrice, hammerPrice }
  // The auctioneer may open a lot before its time; it is then open for as long as its terms say.
  if (status === 'open' && serverTime < lot.opensAt)
    return { ...next, opensAt: serverTime, closesAt: serverTime + lot.closesAt - lot.opensAt }
  return next
}

export interface SaleTotals {
  readonly over: number
  readonly sold: number
  /** Of what was sold: hammer prices together. */
  readonly hammer: Amount
}

export class SaleLots {
  readonly #lots = new Map<AuctionId, AuctionView>()
  readonly #changes = new Map<AuctionId, LotChanged>()
  /** In the order of the catalogue; absent after a new lot. */
  #ids: readonly AuctionId[] | undefined
  /** The lot to which the auctioneer has turned, where it has shown that. */
  #led: AuctionId | undefined
  /** Whether the whole catalogue was read. */
  isComplete = false

  /** In the order of the catalogue. */
  get all(): readonly AuctionView[] {
    this.#ids ??= [...this.#lots.values()]
      .map((lot) => ({ id: lot.id, place: placeOfLot(numberOf(lot)) }))
      .sort((a, b) => (a.place < b.place ? -1 : 1))
      .map(({ id }) => id)
    return this.#ids.map((id) => this.#lots.get(id) as AuctionView)
  }

  get(id: AuctionId): AuctionView | undefined {
    return this.#lots.get(id)
  }

  /** Takes lots of the catalogue, or later views of them. */
  add(lots: readonly AuctionView[]): void {
    for (const lot of lots) {
      if (!this.#lots.has(lot.id)) this.#ids = undefined
      const change = this.#changes.get(lot.id)
      this.#lots.set(lot.id, change === undefined ? lot : changed(lot, change))
    }
  }

  /** Takes an event of the sale's stream; returns the lot after it, where it is known. */
  change(event: LotChanged): AuctionView | undefined {
    const id = lotIdOf(event.saleId, event.lot)
    this.#changes.set(id, event)
    const lot = this.#lots.get(id)
    if (lot === undefined) return undefined
    const isOpenedByHand = event.serverTime < lot.opensAt || isEnded(lot)
    if (event.status === 'open' && event.seq > lot.seq && isOpenedByHand) this.#led = id
    this.add([lot])
    return this.#lots.get(id)
  }

  /** The auctioneer is about to bring the hammer down on a lot. */
  warned(id: AuctionId): void {
    this.#led = id
  }

  /** Whether the auctioneer has turned to this lot. */
  isLed(id: AuctionId): boolean {
    return this.#led === id
  }

  /**
   * The lot that belongs in front: the one to which the auctioneer has turned, or the one that is there as long as it is not
   * over, or the next to close, or the next to open. `undefined`: the sale is over, or not known well enough.
   */
  front(current?: AuctionId): AuctionView | undefined {
    for (const id of [this.#led, current]) {
      const lot = id && this.#lots.get(id)
      if (lot !== undefined && isRunning(lot)) return lot
    }
    const first = (lots: readonly AuctionView[], timeOf: (lot: AuctionView) => number) =>
      lots.reduce<AuctionView | undefined>(
        (best, lot) => (best === undefined || timeOf(lot) < timeOf(best) ? lot : best),
        undefined,
      )
    const running = first(this.all.filter(isRunning), ({ closesAt }) => closesAt)
    if (running !== undefined || !this.isComplete) return running
    return first(
      this.all.filter(({ status }) => status === 'scheduled'),
      ({ opensAt }) => opensAt,
    )
  }

  get totals(): SaleTotals {
    const over = this.all.filter(isEnded)
    const sold = over.filter(({ status }) => status === 'sold')
    return {
      over: over.length,
      sold: sold.length,
      hammer: sold.reduce((sum, { hammerPrice }) => addCapped(sum, hammerPrice ?? 0), 0),
    }
  }
}
