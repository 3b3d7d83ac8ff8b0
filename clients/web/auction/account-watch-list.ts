/** The watch list of a signed-in bidder, which the server keeps. Lots that this browser watched before are moved into it. */

import { computed, signal } from '@preact/signals'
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

/** A bidder without a buyer's record has no list on the server. */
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

/** One live read serves every star of a session. */
class WatchList {
  readonly leave: () => void
  readonly #app: App
  readonly #listed = signal<readonly AuctionId[] | undefined>(undefined)
  /** The taps that have no response yet. */
  readonly #tapped = signal<readonly Tap[]>([])
  #changing = Promise.resolve()

  /** The newest first. */
  readonly ids = computed(() => this.#tapped.value.reduce(applyTap, this.#listed.value ?? watchedIds()))

  constructor(app: App) {
    this.#app = app
    this.leave = followLive(
      app,
      (http) => readWatchList(http, app),
      (ids) => {
        this.#listed.value = ids
      },
    )
  }

  get isLoaded(): boolean {
    return this.#listed.value !== undefined
  }

  /** Shows the change immediately. Changes are sent one after another, so that the last tap wins. */
  toggle(id: AuctionId): void {
    const tap = { id, isWatched: !this.ids.value.includes(id) }
    this.#tapped.value = [...this.#tapped.value, tap]
    this.#changing = this.#changing.then(async () => {
      try {
        await changeWatchList(this.#app, id, tap.isWatched)
        this.#listed.value = applyTap(this.#listed.value ?? watchedIds(), tap)
      } catch (error) {
        this.#app.say(sentenceFor(error), 'bad')
      }
      this.#tapped.value = this.#tapped.value.slice(1)
    })
  }
}

interface Tap {
  readonly id: AuctionId
  readonly isWatched: boolean
}

function applyTap(ids: readonly AuctionId[], { id, isWatched }: Tap): readonly AuctionId[] {
  const others = ids.filter((other) => other !== id)
  return isWatched ? [id, ...others] : others
}

/** Keeps the list live from one page to the next. */
export const shareWatchList = (app: App): Share<WatchList> =>
  share(app.session, 'watching', () => new WatchList(app))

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
