/**
 * A guest for `npm run bench -- room`. It runs the pages' own data code as their components do, but renders nothing.
 *
 * The benchmark fails if Chromium makes a kind of request that this guest does not.
 */

import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { callRoute } from '../../core/api/call.ts'
import { apiOf } from '../../core/api/index.ts'
import type { LiveLoad, LotWatch } from '../../core/index.ts'
import { shareMarks } from '../account/own-marks.ts'
import { shareWatchList } from '../auction/account-watch-list.ts'
import { openPageBoard } from '../auction/page-board.ts'
import { shareVisit } from '../auction/sale-visit.ts'
import { type App, connect } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { identityOf } from '../base/identity.ts'
import { followOrganisation } from '../base/organisation.ts'
import { sessionStore } from '../base/storage.ts'
import { shareGiving } from '../giving/giving-feed.ts'
import { LotFeed } from '../lot/lot-feed.ts'
import { findLotIds, findNeighbours } from '../lot/neighbours.ts'
import { followWatchers } from '../lot/watcher-count.ts'
import { BidNotices } from '../notices/bid-notices.ts'
import { type ShownLots, shareLots } from '../sale/shown-lots.ts'

const ignore = (): undefined => undefined

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 100))
}

export class RoomGuest {
  readonly #app: App
  readonly #saleId: SaleId
  /** The cards on the screen, or the open lot. */
  #shown: readonly LotWatch[] = []
  #lots: ShownLots | undefined
  #hasBid = false
  #ends: (() => void)[] = []

  constructor(url: string, token: string, saleId: SaleId) {
    this.#saleId = saleId
    this.#app = {
      ...connect({ url, identity: identityOf(token), keep: sessionStore }),
      say: ignore,
      go: ignore,
      signOut: ignore,
      rename: ignore,
      ask: async () => true,
      signIn: () => false,
      signInWith: async () => undefined,
    }
    followOrganisation(this.#app, true)
    followLive(this.#app, (http) => callRoute(http, 'GET /sales/:id/evening', { id: saleId }), ignore)
    // The announcer follows the watch list on every page.
    shareWatchList(this.#app)
    const ownBill = { id: this.#app.identity?.id ?? '', query: { about: saleId as string as AuctionId } }
    let stop: (() => void) | undefined
    new BidNotices(this.#app).notices.subscribe(([top]) => {
      // A watch tells its listeners apart by identity, so each needs its own function.
      const before = stop
      stop = top?.kind === 'outbid' ? this.#app.session.watch(top.auction.id, () => undefined) : undefined
      if (top?.kind === 'won')
        stop = followLive(this.#app, (http) => callRoute(http, 'GET /buyers/:id/bills', ownBill), ignore)
      before?.()
    })
  }

  get isCurrent(): boolean {
    return this.#app.session.isLive && this.#shown.every((lot) => lot.getSnapshot().isLive)
  }

  get seesEnd(): boolean {
    return this.#lots?.summary?.open === 0
  }

  /** Opens the catalogue with these cards near the screen. */
  async browse(ids: readonly AuctionId[], search?: string): Promise<void> {
    const app = this.#app
    const saleId = this.#saleId
    this.#leavePage()
    const visit = shareVisit(app, saleId, (event) => lots.happened(event))
    const { release, value: lots } = shareLots(app, saleId, 'public', () => true)
    this.#lots = lots
    this.#ends = [release, visit.release]
    await until(() => lots.isComplete)
    this.#ends.push(shareMarks(app, saleId).release, shareGiving(app, saleId).release)
    if (search !== undefined) await this.#show((http) => lots.search(http, { q: search }))
    this.#ends.push(...ids.map((id) => lots.show(id, lots.ids)))
    await until(() => ids.every((id) => lots.get(id) !== undefined))
    this.#shown = ids.map((id) => openPageBoard(app).lot(id))
    this.#ends.push(...this.#shown.map((lot) => lot.subscribe(ignore)))
  }

  /** Opens a lot's page, and bids there. */
  async bid(id: AuctionId, nextAmount: () => number): Promise<void> {
    const app = this.#app
    this.#leavePage()
    const { release, value: visit } = shareVisit(app, this.#saleId, ignore)
    const feed = new LotFeed(app, id)
    this.#ends = [release, feed.start(), shareWatchList(app).release]
    this.#shown = [app.session.lot(id)]
    await Promise.all([
      this.#show((http) => findNeighbours(http, id, findLotIds(app.session, this.#saleId))),
      until(() => feed.state.value.auction !== undefined),
    ])
    this.#ends.push(followWatchers(feed))
    await feed.requests.bid(nextAmount(), 'exact', undefined, visit.sale)
    const { outcome } = feed.state.value
    if (outcome === undefined) throw new Error('a bid got no response')

    if (this.#hasBid) return
    this.#hasBid = true
    const own = { id: app.identity?.id ?? '' }
    // The prompt lets go of its read, because the benchmark's site has no channel to offer.
    const stop = followLive(
      app,
      (http) => callRoute(http, 'GET /buyers/:id/reach', own),
      () => stop(),
    )
  }

  async openInvoice(): Promise<void> {
    const { identity } = this.#app
    this.#leavePage()
    const [invoice] = (await this.#show((http) => apiOf(http).listBuyerInvoices({ id: identity?.id ?? '' })))
      .invoices
    if (invoice === undefined) return
    this.#leavePage()
    await this.#show((http) => apiOf(http).getInvoice({ id: invoice.id }))
  }

  /** Stands for `useLive`, and resolves with the first result. */
  #show<Data>(load: LiveLoad<Data>): Promise<Data> {
    return new Promise((resolve) => this.#ends.push(followLive(this.#app, load, resolve)))
  }

  #leavePage(): void {
    for (const end of this.#ends.splice(0)) end()
    this.#shown = []
  }
}
