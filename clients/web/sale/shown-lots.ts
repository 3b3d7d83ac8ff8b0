/**
 * The part of a catalogue that a guest has seen, with the numbers of all lots and the sale's totals.
 *
 * A lot here is a card: its `item` may have only a picture and the estimate. Cards on the screen follow the session's board.
 * Source: docs/reference/protocol.md, "Browsing a catalogue".
 */

import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { cardsMax, readLotRanges, writeLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { CatalogueIndex, CatalogueSummary, FirstScreen } from '../../../protocol/sales/browsing.ts'
import { lotIdOf } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { isEnded } from '../../core/index.ts'
import { CardLoader } from '../auction/card-loader.ts'
import { openPageBoard } from '../auction/page-board.ts'
import { SaleLots, type SaleTotals } from '../auction/sale-lots.ts'
import type { SaleEvent } from '../auction/sale-visit.ts'
import type { LotApp } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { findShared, type Share, share } from '../base/shared.ts'
import { loadFirstScreen } from './first-screen.ts'

/** Long enough for the cards of a page that has come back to join the board again. */
const handOverMs = 2_000

interface FoundLots {
  readonly ids: readonly AuctionId[]
  readonly summary: CatalogueSummary
}

export class ShownLots extends SaleLots {
  /** Rises when cards arrive or lots change their status. */
  readonly revision = signal(0)
  /** Undefined until the first cards have arrived. */
  summary: CatalogueSummary | undefined
  /** Whether the first screen named a goal. The page then keeps room for the total, which arrives later. */
  hasGoal = false
  /** All lots, in catalogue order. */
  ids: readonly AuctionId[] = []
  readonly #app: LotApp
  readonly #saleId: SaleId
  /** The cards on the screen, each with the list that it is part of. */
  readonly #shown = new Map<AuctionId, readonly AuctionId[]>()
  readonly #summaries = new CardLoader(() => this.#readSummary())
  readonly #cards = new CardLoader(() => this.#readShown())
  readonly #stopIndex: () => void
  #index: FoundLots | undefined
  #version = ''
  /** Until the first summary has been read. */
  #firstScreen: Promise<FirstScreen | undefined> | undefined
  /** The lot that opened last, if its card is still missing. */
  #opened: AuctionId | undefined
  #heldCards: readonly (() => void)[] = []

  constructor(app: LotApp, saleId: SaleId) {
    super()
    this.#app = app
    this.#saleId = saleId
    this.#firstScreen = loadFirstScreen(app, saleId)
    this.#summaries.request()
    this.#stopIndex = followLive(
      app,
      (http) => this.search(http, {}),
      (index) => {
        this.#index = index
        this.#summaries.request()
      },
    )
  }

  override get totals(): SaleTotals {
    return this.summary ?? super.totals
  }

  /** Most lots are not loaded, so the server names the next one. */
  override front(current?: AuctionId): AuctionView | undefined {
    const known = super.front(current)
    if (known !== undefined && known.status !== 'scheduled' && (known.id === current || this.isLed(known.id)))
      return known
    const next = this.get(lotIdOf(this.#saleId, this.summary?.front ?? ''))
    return next === undefined || isEnded(next) ? undefined : next
  }

  readonly revise = (): void => {
    this.revision.value = this.revision.peek() + 1
  }

  async search(http: HouseHttp, query: object): Promise<FoundLots> {
    return this.#readIndex(await callRoute(http, 'GET /sales/:id/index', { id: this.#saleId, query }))
  }

  #readIndex({ lots, summary }: CatalogueIndex): FoundLots {
    return {
      summary,
      ids: (readLotRanges(lots, summary.count) ?? []).map((lot) => lotIdOf(this.#saleId, lot)),
    }
  }

  /** Loads a card, with its neighbours in `list`. Call the result when the card leaves the screen. */
  show(id: AuctionId, list: readonly AuctionId[]): () => void {
    this.#shown.set(id, list)
    if (this.get(id) === undefined) this.#cards.request()
    return () => void this.#shown.delete(id)
  }

  /** The sale's stream is quicker than the summary, which matters when an auctioneer opens a lot. */
  happened(event: SaleEvent): void {
    const id = lotIdOf(event.saleId, event.lot)
    if (event.type === 'announced' && event.kind === 'fair_warning') this.warned(id)
    if (event.type !== 'lot_changed') return
    if (this.change(event) !== undefined) this.revise()
    else if (event.status === 'open' && this.summary?.front !== undefined) {
      this.#opened = id
      this.#cards.request()
    }
  }

  /** Keeps the screen's cards on the board while the guest is away, so that going back sends nothing. */
  holdCards(): void {
    this.releaseCards()
    this.#heldCards = Array.from(this.#shown.keys(), (id) => {
      const lot = openPageBoard(this.#app).lot(id)
      return lot.subscribe(() => {
        const { auction } = lot.getSnapshot()
        if (auction !== undefined) this.add([auction])
      })
    })
  }

  releaseCards(): void {
    for (const stop of this.#heldCards) setTimeout(stop, handOverMs)
    this.#heldCards = []
  }

  leave(): void {
    this.#summaries.stop()
    this.#cards.stop()
    this.#stopIndex()
    this.releaseCards()
  }

  async #readSummary(): Promise<void> {
    const screen = await this.#firstScreen
    this.#firstScreen = undefined
    if (screen !== undefined) this.add(screen.cards)
    this.hasGoal ||= screen?.goal !== undefined

    this.#index ??= screen && this.#readIndex(screen.index)
    const index = this.#index
    if (index === undefined) return
    const { summary } = index
    if (summary.version !== this.#version) {
      this.ids = index.ids
      this.#version = summary.version
    }

    const [firstId] = this.ids
    const first = firstId === undefined || this.get(firstId) ? [] : this.ids.slice(0, cardsMax)
    const front =
      summary.front !== this.summary?.front && summary.front && lotIdOf(this.#saleId, summary.front)
    const fresh = screen?.cards.map(({ id }) => id) ?? first
    // A live lot's card came with the next lots, and its bid panel brings it up to date.
    const known = front ? this.get(front) : undefined
    const isMissing = front && !fresh.includes(front) && !(known?.live && !isEnded(known))
    await Promise.all([this.#readCards(first), isMissing && this.#readCards([front])])

    this.summary = summary
    this.isComplete = true
    this.revise()
  }

  /** Requests start at multiples of `cardsMax`, so that guests share their cached texts. */
  async #readShown(): Promise<void> {
    const opened = this.#opened
    const blocks = new Map<string, readonly AuctionId[]>()
    for (const [id, list] of [...this.#shown, ...(opened ? [[opened, this.ids] as const] : [])]) {
      if (this.get(id) !== undefined) continue
      const from = Math.floor(list.indexOf(id) / cardsMax) * cardsMax
      const block = list.slice(from, from + cardsMax)
      blocks.set(block.join(), block)
    }
    await Promise.all(Array.from(blocks.values(), (block) => this.#readCards(block)))
    if (opened !== undefined && opened === this.#opened) {
      if (this.get(opened)?.live) this.warned(opened)
      this.#opened = undefined
    }
    this.revise()
  }

  async #readCards(ids: readonly AuctionId[]): Promise<void> {
    if (ids.length === 0) return
    const lots = writeLotRanges(ids.map((id) => id.slice(this.#saleId.length + 1)))
    const [texts, prices] = await Promise.all([
      callRoute(this.#app.http, 'GET /sales/:id/index/texts', {
        id: this.#saleId,
        query: { lots, version: this.#version },
      }),
      callRoute(this.#app.http, 'GET /sales/:id/index/prices', { id: this.#saleId, query: { lots } }),
    ])
    for (const price of prices.lots) {
      const text = texts.lots.find(({ id }) => id === price.id)
      if (text !== undefined && price.seq >= (this.get(price.id)?.seq ?? 0)) this.add([{ ...price, ...text }])
    }
  }
}

/** `isKept` says on leaving whether the guest can come back to the same cards. */
export function shareLots(
  app: LotApp,
  saleId: SaleId,
  phase: string,
  isKept: () => boolean,
): Share<ShownLots> {
  const key = `lots/${saleId}/${phase}`
  const { release, value } = share(app.session, key, () => new ShownLots(app, saleId))
  value.releaseCards()
  return {
    value,
    release() {
      if (isKept() && findShared(app.session, key) === value) value.holdCards()
      release(isKept() ? undefined : 0)
    },
  }
}
