/** The watch list of a signed-in bidder, which the server keeps. Lots that this browser watched before are moved into it. */

import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { HouseHttp } from '../../core/index.ts'
import { ProblemError } from '../../core/index.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import { type Share, share } from '../base/shared.ts'
import { setWatched, watchedIds } from './watch-list.ts'

/** By HTTP client, of which each session has its own. */
const merges = new WeakMap<App['http'], Promise<void>>()

const accountOf = ({ identity }: App): SubjectId | undefined =>
  identity?.roles.includes('bidder') ? (identity.id as SubjectId) : undefined

const isRefusal = (error: unknown): error is ProblemError =>
  error instanceof ProblemError && error.problem.status < 500

/** Runs once per session. A lot leaves the browser's list only when the account has it. */
export function mergeWatchList(app: App): Promise<void> {
  const id = accountOf(app)
  async function merge(): Promise<void> {
    if (id === undefined) return
    for (const auctionId of watchedIds().toReversed()) {
      try {
        await app.http.setWatching(id, auctionId, true)
        setWatched(auctionId, false)
      } catch (error) {
        // `sentenceFor` rethrows programming errors.
        sentenceFor(error)
        if (!isRefusal(error) || error.problem.code !== 'auction_not_found') return
      }
    }
  }
  const merging = merges.get(app.http) ?? merge()
  merges.set(app.http, merging)
  return merging
}

/** A bidder without a buyer's record has no list on the server, and neither has anybody before the feature is on. */
const hasNoList = (error: unknown): boolean => isRefusal(error) && error.problem.code === 'not_found'

/** The newest first. */
export async function readWatchList(http: HouseHttp, app: App): Promise<readonly AuctionId[]> {
  const id = accountOf(app)
  if (id === undefined) return watchedIds()
  await mergeWatchList(app)
  try {
    return [...new Set([...(await http.watchList(id)).auctionIds.toReversed(), ...watchedIds()])]
  } catch (error) {
    if (hasNoList(error)) return watchedIds()
    throw error
  }
}

/** Keeps the list live from one lot's page to the next. */
export const shareWatchList = (app: App): Share<unknown> =>
  share(app.session, 'watching', () => ({
    leave: followLive(
      app,
      (http) => readWatchList(http, app),
      () => undefined,
    ),
  }))

export async function changeWatchList(app: App, auctionId: AuctionId, isWatched: boolean): Promise<void> {
  const id = accountOf(app)
  if (id === undefined) return setWatched(auctionId, isWatched)
  await mergeWatchList(app)
  try {
    await app.http.setWatching(id, auctionId, isWatched)
    setWatched(auctionId, false)
  } catch (error) {
    if (!hasNoList(error)) throw error
    setWatched(auctionId, isWatched)
  }
}
