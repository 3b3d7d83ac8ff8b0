/**
 * Follows a sale for the desk and the saleroom display, and keeps one of its lots "at the rostrum".
 *
 * A lot's state arrives by the sale's stream, by a watch and in responses. The view with the highest `seq` wins.
 * Source: docs/internals/spec.md SALE5, CLERK11.
 */
import { signal } from '@preact/signals'
import { useLayoutEffect, useMemo } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { isEnded } from '../../core/index.ts'
import type { Announced } from '../auction/announcements.tsx'
import { SaleFeed } from '../auction/sale-feed.ts'
import type { SaleLots } from '../auction/sale-lots.ts'
import { type SaleEvent, SaleVisit } from '../auction/sale-visit.ts'
import type { App } from '../base/app.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { lotAtRostrum } from './desk-model.ts'

export class Rostrum {
  readonly lot = signal<AuctionView | undefined>(undefined)
  /** All lots, in catalogue order. */
  readonly all = signal<readonly AuctionView[]>([])
  /** The announcements for the current lot. */
  readonly said = signal<readonly Announced[]>([])
  readonly #feed: SaleFeed
  readonly #visit: SaleVisit
  readonly #resultMs: number
  /** A lot that the clerk chose stays until another lot opens. */
  #chosen: AuctionId | undefined
  #resting: { readonly id: AuctionId; isOver: boolean } | undefined

  /** A result stays for `resultMs` if other lots are running by the clock. */
  constructor(app: App, saleId: SaleId, resultMs: number) {
    this.#resultMs = resultMs
    this.#feed = new SaleFeed(app, saleId, { arranged: () => this.#arrange(), changed: () => undefined })
    let isLoading = false
    this.#visit = new SaleVisit(app, saleId, {
      changed: () => {
        if (isLoading || this.sale == null) return
        isLoading = true
        this.#feed.load()
      },
      happened: (event) => this.#happened(event),
    })
  }

  /** `null` if the sale does not exist. */
  get sale(): SaleBody | null | undefined {
    return this.#visit.sale
  }

  get lots(): SaleLots {
    return this.#feed.lots
  }

  /** Takes in a view of a lot, unless a later one is known. */
  learn(view: AuctionView): void {
    if ((this.lots.get(view.id)?.seq ?? 0) > view.seq) return
    this.lots.add([view])
    this.#arrange()
  }

  choose(id: AuctionId): void {
    this.#chosen = id
    this.#arrange()
  }

  isChosen(id: AuctionId): boolean {
    return this.#chosen === id
  }

  leave(): void {
    this.#visit.leave()
    this.#feed.leave()
  }

  #happened(event: SaleEvent): void {
    const id = lotIdOf(event.saleId, event.lot)
    if (event.type !== 'announced') {
      const isNews = event.seq > (this.lots.get(id)?.seq ?? 0)
      if (event.type === 'lot_changed' && event.status === 'open' && isNews) this.#chosen = undefined
      this.#feed.happened(event)
      return
    }
    if (event.kind === 'fair_warning') this.lots.warned(id)
    this.#arrange()
    if (id === this.lot.peek()?.id) this.said.value = [...this.said.peek(), event]
  }

  #arrange(): void {
    const before = this.lot.peek()?.id
    const next = this.#chosen ? this.lots.get(this.#chosen) : lotAtRostrum(this.lots, before)
    const last = before && this.lots.get(before)
    const lot = last && next && last.id !== next.id && this.#keepsResult(last, next) ? last : next
    if (lot?.id !== before) this.said.value = []
    this.lot.value = lot
    this.all.value = this.lots.all
  }

  #keepsResult(last: AuctionView, next: AuctionView): boolean {
    if (this.#resultMs === 0 || !isEnded(last) || next.live || this.lots.isLed(next.id)) return false
    if (this.#resting?.id !== last.id) {
      const resting = { id: last.id, isOver: false }
      this.#resting = resting
      this.#feed.later(this.#resultMs, () => {
        resting.isOver = true
        this.#arrange()
      })
    }
    return !this.#resting.isOver
  }
}

export interface DeskProps {
  readonly sale: SaleBody
  readonly rostrum: Rostrum
}

export function useRostrum(saleId: SaleId, resultMs = 0): Rostrum {
  const app = useApp()
  const rostrum = useMemo(() => new Rostrum(app, saleId, resultMs), [saleId])
  useLayoutEffect(() => () => rostrum.leave(), [rostrum])
  return rostrum
}

/** Watches the lot at the rostrum. Returns whether a lost connection may have made it out of date. */
export function useRostrumWatch(rostrum: Rostrum): boolean {
  const { auction, isStale } = useWatchedLot(rostrum.lot.value?.id)
  useLayoutEffect(() => auction && rostrum.learn(auction), [auction])
  return isStale
}
