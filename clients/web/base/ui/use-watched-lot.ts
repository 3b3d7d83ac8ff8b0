/** Follows one auction's public state, for cards, rows and screens. */
import { useLayoutEffect, useState } from 'preact/hooks'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { type Board, isEnded, type Session, viewAt } from '../../../core/index.ts'
import { staleMark } from '../stale-mark.ts'
import { throttled } from '../throttle.ts'
import { useLotApp } from './app-context.ts'
import { useTick } from './countdown.tsx'

export interface WatchedLot {
  /** `undefined` until the server has answered. A falling price is already applied. */
  readonly auction: AuctionView | undefined
  /** Whether the connection has been interrupted for long enough that `auction` may be out of date. */
  readonly isStale: boolean
  /** The server's code if it refused the watch. */
  readonly refusal?: string
}

/** A page that has only just loaded is not out of date while its first connection is being made. */
const isInterrupted = (session: Session): boolean => !session.isLive && session.state.name !== 'connecting'

/**
 * Renders at most ten times a second. `first` is shown until the server answers. Without an id, nothing is watched.
 * Pass a `board` for a card, but not for a control that bids, because a board lags by a tick.
 */
export function useWatchedLot(id: AuctionId | undefined, first?: AuctionView, board?: Board): WatchedLot {
  const { session } = useLotApp()
  const initial = { id, auction: first, isStale: first !== undefined && isInterrupted(session) }
  const [state, setState] = useState<WatchedLot & { readonly id: AuctionId | undefined }>(initial)
  // Unlike a lot, an ended single item cannot be reopened, so it needs no watch. A corrected result arrives in `first`.
  const isFinal = first !== undefined && isEnded(first) && lotOfId(first.id) === undefined
  useLayoutEffect(() => {
    if (id === undefined || isFinal) return
    let latest: typeof state = initial
    let hasLeft = false
    const draw = throttled(() => hasLeft || setState(latest))
    const change = (part: Partial<WatchedLot>): void => {
      latest = { ...latest, ...part }
      draw()
    }
    const mark = staleMark(
      {
        stale: () => change({ isStale: true }),
        current: () => change({ isStale: false }),
      },
      initial.isStale,
    )

    const lot = (board ?? session).lot(id)
    const show = (): void => {
      const { auction, isLive, refusal } = lot.getSnapshot()
      change({ ...(auction && { auction }), ...(refusal && { refusal: refusal.code }) })
      mark.setCurrent(isLive || refusal !== undefined)
    }
    // Until the watch has a view, `first` is as old as the interruption.
    const stopJudging = session.on('live', (isLive) => isLive || mark.setCurrent(false))
    const stop = lot.subscribe(show)
    if (lot.getSnapshot().auction !== undefined) show()
    return () => {
      hasLeft = true
      mark.leave()
      stopJudging()
      stop()
    }
  }, [session, id])
  const watched = state.id === id ? state : initial
  const known = isFinal ? first : (watched.auction ?? first)
  const { view } = useTick(
    (nowMs) => {
      const at = known && viewAt(known, nowMs)
      return { view: at?.view, nextChangeMs: at?.nextMs ?? Number.POSITIVE_INFINITY }
    },
    (at) => at.view?.schedule && at.view.askingBid,
    [known?.schedule && known],
  )
  return { ...watched, auction: view }
}
