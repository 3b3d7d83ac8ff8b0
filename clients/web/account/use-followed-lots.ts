/** The lots that the reader has bid on or watches. They come from the board, so other people's bids rerun no read. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { boardLotsMax } from '../../../protocol/limits.ts'
import { type Board, isEnded } from '../../core/index.ts'
import { shareWatchList } from '../auction/account-watch-list.ts'
import { byRelevance } from '../auction/auction-card.ts'
import { openPageBoard } from '../auction/page-board.ts'
import { shareRunningBids } from '../auction/running-bids.ts'
import { isShownHere } from '../base/rehearsal.ts'
import { throttled } from '../base/throttle.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useShared } from '../base/ui/use-shared.ts'

/** A lot that no longer exists is null, and one that is loading is missing. */
type Cards = ReadonlyMap<AuctionId, AuctionView | null>

function useCards(board: Board, ids: readonly AuctionId[]): Cards {
  const [cards, setCards] = useState<Cards>(new Map())
  useLayoutEffect(() => {
    const latest = new Map([...cards].filter(([id]) => ids.includes(id)))
    let hasLeft = false
    const draw = throttled(() => hasLeft || setCards(new Map(latest)))
    const stops = ids.map((id) => {
      const store = board.lot(id)
      const take = (): void => {
        const { auction, refusal } = store.getSnapshot()
        if (auction !== undefined || refusal !== undefined) latest.set(id, auction ?? null)
        draw()
      }
      const stop = store.subscribe(take)
      take()
      return stop
    })
    return () => {
      hasLeft = true
      for (const stop of stops) stop()
    }
  }, [board, ids.join()])
  return cards
}

/** In order of closing, without the lots that `results` settles. `undefined` until the whole list is known. */
export function useFollowedLots(results: readonly AuctionView[]): readonly AuctionView[] | undefined {
  const app = useApp()
  const running = useShared(() => shareRunningBids(app))
  const watchList = useShared(() => shareWatchList(app))
  const own = running.auctions.value
  const watchedIds = watchList.ids.value.filter(isShownHere)
  const settledIds = new Set(results.map(({ id }) => id))

  // A lot that has just closed keeps its line until its result has arrived.
  const seen = useRef(new Map<AuctionId, AuctionView>()).current
  for (const id of settledIds) seen.delete(id)
  for (const [id, lot] of own) seen.set(id, lot)

  const otherIds = [...new Set([...seen.keys(), ...watchedIds])]
    .filter((id) => !own.has(id))
    .slice(0, boardLotsMax)
  const cards = useCards(openPageBoard(app), otherIds)
  const others = otherIds
    .flatMap((id) => cards.get(id) ?? seen.get(id) ?? [])
    .filter(({ id, you }) => watchedIds.includes(id) || you?.status !== 'none')
    .filter((lot) => !(isEnded(lot) && settledIds.has(lot.id)))

  const isLoaded = useRef(false)
  isLoaded.current ||= running.isListed.value && watchList.isLoaded && otherIds.every((id) => cards.has(id))
  return isLoaded.current ? [...own.values(), ...others].sort(byRelevance) : undefined
}
