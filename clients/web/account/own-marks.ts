/** The reader's standing in every lot of a sale, for its filter "Your bids" and for cards that are not on the board yet. */
import { computed, type ReadonlySignal, signal } from '@preact/signals'
import type { AuctionsBody } from '../../../protocol/http/http-answers.ts'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import type { CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import type { AuctionView, HouseHttp, LiveLoad } from '../../core/index.ts'
import { readOwnLots } from '../../core/lots/read-own-lots.ts'
import { markOf, markResult, type OwnMark, type OwnMarks } from '../auction/own-mark.ts'
import { shareRunningBids } from '../auction/running-bids.ts'
import { ifAbsent } from '../auction/sale-visit.ts'
import type { App } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { type Share, share } from '../base/shared.ts'

interface FollowedMarks {
  readonly marks: ReadonlySignal<OwnMarks>
  /** Adds the lots that the reader has lost. Cards know that by themselves, so a room need not read it at the close. */
  includeLosses(): void
  leave(): void
}

/** The catalogue reads its index anyway, and the whole room shares that read. */
async function readSummary(http: HouseHttp, saleId: SaleId): Promise<CatalogueSummary> {
  return (await callRoute(http, 'GET /sales/:id/index', { id: saleId, query: {} })).summary
}

/** Only the paddle lists absentee bids. It changes with every bid, so it is read only while a lot has yet to open. */
async function readAwaitedLots(http: HouseHttp, saleId: SaleId): Promise<readonly AuctionId[]> {
  if ((await readSummary(http, saleId)).scheduled === 0) return []
  return (await http.paddle(saleId).catch(ifAbsent))?.openLots ?? []
}

function followMarks(app: App, saleId: SaleId): FollowedMarks {
  const { identity } = app
  const isBidder = identity?.roles.includes('bidder')
  const running = shareRunningBids(app)
  const results = signal<readonly AuctionView[]>([])
  const follow = (read: LiveLoad<AuctionsBody>): (() => void) =>
    followLive(
      app,
      async (http) => (isBidder ? (await read(http)).auctions : []),
      (latest) => {
        results.value = latest.filter(({ id }) => lotOfId(id)?.saleId === saleId)
      },
    )

  // The notices follow the recent wins anyway. Those include all of a sale whose first lot ends while this page is open.
  let hasEarlierResults: boolean | undefined
  let stop = follow(async (http) => {
    hasEarlierResults ??= (await readSummary(http, saleId)).over > 0
    const recent = hasEarlierResults ? undefined : await running.value.store.readRecentWins(http)
    return recent && recent.next === undefined ? recent : readOwnLots(http, { status: 'won', saleId })
  })

  const awaited = signal<readonly AuctionId[]>([])
  const stopAwaited = followLive(
    app,
    async (http) => (isBidder ? await readAwaitedLots(http, saleId) : []),
    (latest) => {
      awaited.value = latest
    },
  )

  const marks = computed(() => {
    const all = new Map<AuctionId, OwnMark>()
    for (const id of awaited.value) all.set(id, { status: 'bid' })
    for (const lot of results.value) all.set(lot.id, markResult(lot))
    for (const [id, auction] of running.value.auctions.value) all.set(id, markOf(auction))
    return all
  })
  return {
    marks,
    includeLosses() {
      const stopEarlier = stop
      stop = follow((http) => readOwnLots(http, { status: 'ended', saleId }))
      stopEarlier()
    },
    leave() {
      running.release()
      stop()
      stopAwaited()
    },
  }
}

export const shareMarks = (app: App, saleId: SaleId): Share<FollowedMarks> =>
  share(app.session, `marks/${saleId}`, () => followMarks(app, saleId))
