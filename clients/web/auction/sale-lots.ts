/**
 * Holds a sale's lots, and chooses the one to feature at the top of the page (the "front" lot). It does no
 * I/O.
 *
 * If the sale's stream and the catalogue disagree about a lot, the higher `seq` wins.
 * Source: spec SALE2, SALE5, SALE7.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { computeLotTotal } from '../../../protocol/auctions/multiplier.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { type Amount, addCapped } from '../../../protocol/money.ts'
import { lotIdOf, lotOfId, placeOfLot } from '../../../protocol/sales/lots.ts'
import { isEnded } from '../../core/index.ts'
import type { SaleEvent } from './sale-visit.ts'

export type LotChanged = Extract<SaleEvent, { readonly type: 'lot_changed' }>

export function numberOf(lot: AuctionView): string {
  return lotOfId(lot.id)?.number ?? ''
}

const isRunning = ({ status }: AuctionView): boolean => status === 'open' || status === 'paused'
/** Applies a sale event to a lot. The event has fewer fields than a full view. */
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
  /** The sum of the hammer prices of the sold lots. */
  readonly hammer: Amount
}

export class SaleLots {
  readonly #lots = new Map<AuctionId, AuctionView>()
  readonly #changes = new Map<AuctionId, LotChanged>()
  /** Lot ids in catalogue order. This cache is cleared when a lot is added. */
  #ids: readonly AuctionId[] | undefined
  /** The lot that the auctioneer is selling, if an event has shown that. */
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

  /** The lots for the auctioneer. In a sale with live sections, the silent lots are left to their clocks. */
  get staged(): readonly AuctionView[] {
    const { all } = this
    const live = all.filter((lot) => lot.live)
    return live.length > 0 && all.some((lot) => lot.section) ? live : all
  }

  get(id: AuctionId): AuctionView | undefined {
    return this.#lots.get(id)
  }

  /** Adds lots, or replaces them with newer views. */
  add(lots: readonly AuctionView[]): void {
    for (const lot of lots) {
      if (!this.#lots.has(lot.id)) this.#ids = undefined
      const change = this.#changes.get(lot.id)
      this.#lots.set(lot.id, change === undefined ? lot : changed(lot, change))
    }
  }

  /** Applies an event from the sale's stream. Returns the updated lot, if it is known. */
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

  /** Whether an event has reported a new status of the lot at or after this time. */
  hasChangedSince(id: AuctionId, atMs: number): boolean {
    return (this.#changes.get(id)?.serverTime ?? -1) >= atMs
  }

  /** Records the auctioneer's fair warning on a lot. */
  warned(id: AuctionId): void {
    this.#led = id
  }

  /** Whether the auctioneer is selling this lot. */
  isLed(id: AuctionId): boolean {
    return this.#led === id
  }

  /**
   * Returns the lot to feature. In order of preference: the auctioneer's lot, `current` unless it has ended,
   * the next to close, and the next to open. Returns `undefined` if the sale is over or not loaded far
   * enough.
   */
  front(current?: AuctionId): AuctionView | undefined {
    const { staged } = this
    for (const id of [this.#led, current]) {
      const lot = id && this.#lots.get(id)
      if (lot !== undefined && isRunning(lot) && staged.includes(lot)) return lot
    }
    const first = (lots: readonly AuctionView[], timeOf: (lot: AuctionView) => number) =>
      lots.reduce<AuctionView | undefined>(
        (best, lot) => (best === undefined || timeOf(lot) < timeOf(best) ? lot : best),
        undefined,
      )
    const running = first(staged.filter(isRunning), ({ closesAt }) => closesAt)
    if (running !== undefined || !this.isComplete) return running
    return first(
      staged.filter(({ status }) => status === 'scheduled'),
      ({ opensAt }) => opensAt,
    )
  }

  get totals(): SaleTotals {
    return sumLots(this.all)
  }
}

export function sumLots(lots: readonly AuctionView[]): SaleTotals {
  const over = lots.filter(isEnded)
  const sold = over.filter(({ status }) => status === 'sold')
  return {
    over: over.length,
    sold: sold.length,
    hammer: sold.reduce((sum, lot) => addCapped(sum, computeLotTotal(lot, lot.hammerPrice ?? 0)), 0),
  }
}
