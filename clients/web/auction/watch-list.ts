/**
 * The auctions that a visitor watches, kept in this browser. A bidder's list is in account-watch-list.ts.
 *
 * Invariant: the list has at most `watchedMax` valid ids, the newest first, whatever the storage holds.
 */

import { type AuctionId, isId } from '../../../protocol/ids.ts'
import { houseUrlOf } from '../base/route.ts'
import { localStore } from '../base/storage.ts'

const watchedMax = 100

const key = (): string => `martillo.watched:${houseUrlOf(location.href)}`

export function watchedIds(): readonly AuctionId[] {
  return (localStore.getItem(key()) ?? '').split(' ').filter(isId).slice(0, watchedMax) as AuctionId[]
}

export function setWatched(id: AuctionId, isWatched: boolean): void {
  const others = watchedIds().filter((other) => other !== id)
  localStore.setItem(key(), (isWatched ? [id, ...others] : others).join(' '))
}
