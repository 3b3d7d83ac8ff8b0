/**
 * Tracks the lots on which the bidder is outbid or has won, and those that were corrected after its bid.
 *
 * Standings come from `running-bids.ts`. A win is read from the server, because staff may have corrected its purchase.
 */

import { signal } from '@preact/signals'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { ProblemError } from '../../core/index.ts'
import { readAccountEvents } from '../auction/account-events.ts'
import { type RunningBids, shareRunningBids } from '../auction/running-bids.ts'
import type { App } from '../base/app.ts'
import { Rereading } from '../base/rereading.ts'
import { houseUrlOf, routeOf } from '../base/route.ts'
import { localStore } from '../base/storage.ts'

/** How far back a page that has just loaded looks for wins. */
const recentWinMs = 7 * 86_400_000
const winsPerRead = 50
const rememberedDismissals = 500

export interface BidNotice {
  readonly kind: 'outbid' | 'won' | 'corrected' | 'conditions'
  readonly auction: AuctionView
  /** Differs each time that the bidder is outbid, so that dismissing one notice does not hide the next. */
  readonly key: string
}

/** A change of conditions has one key for the whole sale, so that it shows once. */
function toCorrections(auction: AuctionView): readonly BidNotice[] {
  const { conditionsVersion, version } = auction.you?.corrected ?? {}
  return [
    ...(version === undefined
      ? []
      : [{ kind: 'corrected', auction, key: `${auction.id}/v${version}` } as const]),
    ...(conditionsVersion === undefined
      ? []
      : [
          {
            kind: 'conditions',
            auction,
            key: `${lotOfId(auction.id)?.saleId}/c${conditionsVersion}`,
          } as const,
        ]),
  ]
}

function toNotices(auction: AuctionView): readonly BidNotice[] {
  const { id, status, you } = auction
  if (status === 'open' && you?.status === 'outbid')
    return [{ kind: 'outbid', auction, key: `${id}/${you.maxBid}` }]
  return status === 'sold' && you?.status === 'won' ? [{ kind: 'won', auction, key: `${id}/won` }] : []
}

/** A lot's own page shows the bidder's standing and the bid form, so that lot needs no notice. */
function shownLot(): string | undefined {
  const route = routeOf(location.hash)
  return route.page === 'auction' ? route.id : undefined
}

export class BidNotices {
  /** Newest first. */
  readonly notices = signal<readonly BidNotice[]>([])
  readonly #app: App
  readonly #storageKey: string
  readonly #wins = new Map<AuctionId, AuctionView>()
  /** Lots that may have been won or reopened since the last read. */
  readonly #winsToCheck = new Set<AuctionId>()
  readonly #ends: readonly (() => void)[]
  readonly #running: RunningBids
  readonly #reading = new Rereading(() => this.#readWins().then(() => this.#update()))
  #needsWinHistory = true
  /** How far the account's events have been read. */
  #cursor = '0'
  #hasStopped = false
  #lot = shownLot()

  constructor(app: App) {
    this.#app = app
    this.#storageKey = `martillo.dismissed:${houseUrlOf(location.href)}:${app.identity?.id}`
    const running = shareRunningBids(app)
    this.#running = running.value
    const navigated = (): void => {
      this.#lot = shownLot()
      this.#update()
    }
    window.addEventListener('hashchange', navigated)
    this.#ends = [
      () => running.release(0),
      this.#reading.stop,
      () => window.removeEventListener('hashchange', navigated),
      running.value.auctions.subscribe(() => this.#update()),
      app.session.on('hello', () => {
        this.#needsWinHistory = true
        this.#reading.request()
      }),
      app.session.on('private', ({ auctionId, type }) => {
        if (type !== 'won' && !this.#wins.has(auctionId)) return
        this.#winsToCheck.add(auctionId)
        this.#reading.request()
      }),
    ]
    if (app.session.state.name === 'open') this.#reading.request()
  }

  /** Hides notices in this browser, also after a reload. */
  dismiss(notices: readonly BidNotice[]): void {
    if (notices.length === 0) return
    const keys = notices.map(({ key }) => key)
    const kept = [...new Set([...keys, ...this.#dismissed()])].slice(0, rememberedDismissals)
    localStore.setItem(this.#storageKey, kept.join(' '))
    for (const { auction } of notices) this.#wins.delete(auction.id)
    this.notices.value = this.notices.value.filter(({ key }) => !keys.includes(key))
  }

  /** Takes a notice away before the next read confirms that it is no longer true. */
  remove(id: AuctionId): void {
    this.notices.value = this.notices.value.filter(({ auction }) => auction.id !== id)
  }

  stop(): void {
    this.#hasStopped = true
    for (const end of this.#ends) end()
  }

  #dismissed(): readonly string[] {
    return localStore.getItem(this.#storageKey)?.split(' ') ?? []
  }

  #update(): void {
    const own = [...this.#running.auctions.peek().values()]
    const corrections = new Map(own.flatMap(toCorrections).map((notice) => [notice.key, notice]))
    this.#show([...[...own, ...this.#wins.values()].flatMap(toNotices), ...corrections.values()])
  }

  /** Finds the lots that the bidder has won, or may have lost again, while no socket was open. */
  async #readWinHistory(): Promise<void> {
    const { http, session } = this.#app
    const from = Math.round(session.serverNowMs() - recentWinMs)
    const dismissed = this.#dismissed()

    let page = await readAccountEvents(this.#app, this.#cursor).catch((error: unknown) => {
      // The deployment was restored from a backup.
      if (error instanceof ProblemError && error.code === 'cursor_unknown')
        return readAccountEvents(this.#app, '0')
      throw error
    })
    for (;;) {
      for (const { event } of page.events)
        if (event.type === 'won' && event.serverTime >= from && !dismissed.includes(`${event.auctionId}/won`))
          this.#winsToCheck.add(event.auctionId)
      if (page.isEnd) break
      page = await http.stream('account', { type: 'won', from, limit: 1_000, after: page.next })
    }

    for (const id of this.#wins.keys()) this.#winsToCheck.add(id)
    this.#cursor = page.next
    this.#needsWinHistory = false
  }

  async #readWins(): Promise<void> {
    const { http } = this.#app
    if (this.#needsWinHistory) await this.#readWinHistory()

    const ids = [...this.#winsToCheck].slice(-winsPerRead)
    const auctions = await Promise.all(ids.map((id) => http.auction(id).catch(ignoreRemoved)))
    for (const [at, id] of ids.entries()) {
      const auction = auctions[at]
      this.#winsToCheck.delete(id)
      if (auction?.you?.status === 'won') this.#wins.set(id, auction)
      else this.#wins.delete(id)
    }
  }

  #show(current: readonly BidNotice[]): void {
    if (this.#hasStopped) return
    const isOnPage = ({ auction }: BidNotice): boolean => auction.id === this.#lot
    this.dismiss(current.filter((notice) => notice.kind === 'won' && isOnPage(notice)))
    const dismissed = this.#dismissed()
    const order = this.notices.value.map(({ key }) => key)
    // A new notice is not in `order`, so it sorts first.
    this.notices.value = current
      .filter((notice) => !isOnPage(notice) && !dismissed.includes(notice.key))
      .sort((one, other) => order.indexOf(one.key) - order.indexOf(other.key))
  }
}

function ignoreRemoved(error: unknown): undefined {
  if (!(error instanceof ProblemError && [404, 410].includes(error.problem.status))) throw error
}
