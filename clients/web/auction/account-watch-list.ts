/** The watch list of a signed-in bidder, which the server keeps. Lots that this browser watched before are moved into it. */
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { ProblemError } from '../../core/index.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { setWatched, watchedIds } from './watch-list.ts'

/** By HTTP client, of which each session has its own. */
const merges = new WeakMap<App['http'], Promise<void>>()

const lastRead = new WeakMap<App['http'], Set<AuctionId>>()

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
export async function readWatchList(app: App): Promise<readonly AuctionId[]> {
  const id = accountOf(app)
  if (id === undefined) return watchedIds()
  await mergeWatchList(app)
  try {
    const ids = [...new Set([...(await app.http.watchList(id)).auctionIds.toReversed(), ...watchedIds()])]
    lastRead.set(app.http, new Set(ids))
    return ids
  } catch (error) {
    if (hasNoList(error)) return watchedIds()
    throw error
  }
}

/** Reads the list once per session. A change on another device shows after the watch list has been opened. */
export async function isOnWatchList(app: App, auctionId: AuctionId): Promise<boolean> {
  return lastRead.get(app.http)?.has(auctionId) ?? (await readWatchList(app)).includes(auctionId)
}

export async function changeWatchList(app: App, auctionId: AuctionId, isWatched: boolean): Promise<void> {
  const id = accountOf(app)
  if (id === undefined) return setWatched(auctionId, isWatched)
  await mergeWatchList(app)
  try {
    await app.http.setWatching(id, auctionId, isWatched)
    lastRead.get(app.http)?.[isWatched ? 'add' : 'delete'](auctionId)
    setWatched(auctionId, false)
  } catch (error) {
    if (!hasNoList(error)) throw error
    setWatched(auctionId, isWatched)
  }
}
