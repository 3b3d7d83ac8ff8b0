/** The reader's standing in every lot of a sale, for its filter "Your bids" and for cards that are not on the board yet. */
import { computed, type ReadonlySignal, signal } from '@preact/signals'
import type { AuctionId, SaleId } from '../../../protocol/ids.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { markOf, type OwnMark, type OwnMarks, type OwnResult } from '../auction/own-mark.ts'
import { shareRunningBids } from '../auction/running-bids.ts'
import type { App } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { type Share, share } from '../base/shared.ts'
import { readResults, readWins } from './own-results.ts'

interface FollowedMarks {
  readonly marks: ReadonlySignal<OwnMarks>
  /** Adds the lots that the reader has lost. Cards know that by themselves, so a room need not read it at the close. */
  includeLosses(): void
  leave(): void
}

/** A sale has no result until a lot has ended. The catalogue reads its index anyway, and the whole room shares that read. */
async function hasResults(http: HouseHttp, saleId: SaleId): Promise<boolean> {
  const { summary } = await callRoute(http, 'GET /sales/:id/index', { id: saleId, query: {} })
  return summary.over > 0
}

function followMarks(app: App, saleId: SaleId): FollowedMarks {
  const { identity } = app
  const running = shareRunningBids(app)
  const results = signal<readonly OwnResult[]>([])
  const follow = (read: typeof readWins): (() => void) =>
    followLive(
      app,
      async (http) => {
        const mayHaveAny = identity?.roles.includes('bidder') && (await hasResults(http, saleId))
        return mayHaveAny && identity ? await read(http, identity.id, { saleId }) : []
      },
      (latest) => {
        results.value = latest
      },
    )
  let stop = follow(readWins)

  // A result counts only once it is final. The running auctions have newer information on who is outbid.
  const marks = computed(() => {
    const all = new Map<AuctionId, OwnMark>()
    for (const result of results.value) if (result.status !== 'outbid') all.set(result.auctionId, result)
    for (const [id, auction] of running.value.auctions.value) all.set(id, markOf(auction))
    return all
  })
  return {
    marks,
    includeLosses() {
      const stopEarlier = stop
      stop = follow(readResults)
      stopEarlier()
    },
    leave() {
      running.release()
      stop()
    },
  }
}

export const shareMarks = (app: App, saleId: SaleId): Share<FollowedMarks> =>
  share(app.session, `marks/${saleId}`, () => followMarks(app, saleId))
