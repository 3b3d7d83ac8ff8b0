/**
 * Tracks the lots on which the bidder is outbid or has won, and those that were corrected after its bid.
 */

import { signal } from '@preact/signals'
import { hasBookAbovePrice, isBiddingOpen } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { calledLot, type RunningBids, shareRunningBids } from '../auction/running-bids.ts'
import type { App } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { houseUrlOf, routeOf } from '../base/route.ts'
import { localStore } from '../base/storage.ts'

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
  if (isBiddingOpen(auction) && you?.status === 'outbid' && !hasBookAbovePrice(auction, you))
    return [{ kind: 'outbid', auction, key: `${id}/${you.maxBid}` }]
  return status === 'sold' && you?.status === 'won' ? [{ kind: 'won', auction, key: `${id}/won` }] : []
}

/** A lot's own page shows the bidder's standing and the bid form, so that lot needs no notice. */
export function shownLot(): string | undefined {
  const route = routeOf(location.hash)
  return route.page === 'auction' ? route.id : undefined
}

/** The next lot may be called before a win is listed, so this covers all wins under the same hammer. */
function isInBidBar({ auction, kind }: BidNotice): boolean {
  const called = calledLot.peek()
  if (called === undefined || !auction.live) return false
  if (kind === 'won') return lotOfId(auction.id)?.saleId === lotOfId(called)?.saleId
  return kind === 'outbid' && auction.id === called
}

export class BidNotices {
  /** Newest first. */
  readonly notices = signal<readonly BidNotice[]>([])
  readonly #storageKey: string
  #wins: readonly AuctionView[] = []
  readonly #ends: readonly (() => void)[]
  readonly #running: RunningBids
  #hasStopped = false
  #lot = shownLot()

  constructor(app: App) {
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
      () => window.removeEventListener('hashchange', navigated),
      running.value.auctions.subscribe(() => this.#update()),
      calledLot.subscribe(() => this.#update()),
      followLive(app, running.value.store.readRecentWins, ({ auctions }) => {
        this.#wins = auctions.filter(({ result }) => result?.cancelledTotal === undefined).reverse()
        this.#update()
      }),
    ]
  }

  /** Hides notices in this browser, also after a reload. */
  dismiss(notices: readonly BidNotice[]): void {
    if (notices.length === 0) return
    const keys = notices.map(({ key }) => key)
    const kept = [...new Set([...keys, ...this.#dismissed()])].slice(0, rememberedDismissals)
    localStore.setItem(this.#storageKey, kept.join(' '))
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
    this.#show([...[...own, ...this.#wins].flatMap(toNotices), ...corrections.values()])
  }

  #show(current: readonly BidNotice[]): void {
    if (this.#hasStopped) return
    const isOnPage = (notice: BidNotice): boolean => notice.auction.id === this.#lot || isInBidBar(notice)
    this.dismiss(current.filter((notice) => notice.kind === 'won' && isOnPage(notice)))
    const dismissed = this.#dismissed()
    const order = this.notices.value.map(({ key }) => key)
    // A new notice is not in `order`, so it sorts first.
    this.notices.value = current
      .filter((notice) => !isOnPage(notice) && !dismissed.includes(notice.key))
      .sort((one, other) => order.indexOf(one.key) - order.indexOf(other.key))
  }
}
