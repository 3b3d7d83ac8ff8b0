/**
 * Fallback for release 0.13.0, whose fair warnings have no sequence number. So do this release's, until its features are on.
 * If a bid's event gives its time, that decides whether the bid came after the warning. Otherwise the order of arrival does.
 */
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { PublicEventFrame } from '../../../protocol/socket/server-frames.ts'
import { isEnded } from '../../core/index.ts'
import { useLotApp } from '../base/ui/app-context.ts'

const clearingTypes: readonly PublicEventFrame['type'][] = ['bid_placed', 'bid_retracted', 'lot_reopened']

interface Warning {
  readonly serverTime: number
}

interface EventTimes {
  /** The number and time of the lot's latest event. */
  seq: number
  atMs: number
  /** When the latest bid, retraction or reopening happened. A warning from before then no longer applies. */
  clearedAtMs: number
}

/** Records the server's times of a lot's events, without causing a render. Snapshots and HTTP responses give no times. */
function useEventTimes(id: AuctionView['id'] | undefined): Readonly<EventTimes> {
  const { session } = useLotApp()
  const times = useMemo((): EventTimes => ({ seq: -1, atMs: 0, clearedAtMs: 0 }), [id])
  useLayoutEffect(() => {
    if (id === undefined) return
    return session.watch(id, (heard) => {
      if (heard.type !== 'event') return
      const { seq, serverTime, type } = heard.event
      times.seq = seq
      times.atMs = serverTime
      if (clearingTypes.includes(type)) times.clearedAtMs = serverTime
    })
  }, [session, id])
  return times
}

export function useOvertakenByTime(warning: Warning | undefined, auction: AuctionView | undefined): boolean {
  const seen = useRef<{ bidCount?: number; cleared?: Warning }>({}).current
  const times = useEventTimes(auction?.id)
  if (auction === undefined) return false

  const hasMoved = auction.bidCount !== (seen.bidCount ?? auction.bidCount)
  seen.bidCount = auction.bidCount
  if (warning === undefined) return false

  const isViewOlder = auction.seq <= times.seq && times.atMs < warning.serverTime
  const isOvertaken = times.clearedAtMs > warning.serverTime || (hasMoved && !isViewOlder)
  if (isOvertaken || isEnded(auction)) seen.cleared = warning
  return warning === seen.cleared
}
