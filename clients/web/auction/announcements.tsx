/**
 * The auctioneer's fair warning and latest notes for a lot.
 *
 * A warning applies to one asking price, so a new bid, a retracted bid or the end of the lot clears it.
 * Source: spec SALE5, CLERK1.
 */

import { signal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { PublicEventFrame, StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import { isEnded } from '../../core/index.ts'
import { t } from '../base/text.ts'
import { useLotApp } from '../base/ui/app-context.ts'
import { Icon } from '../base/ui/icon.tsx'
import { momentInWords } from '../base/words.ts'

const notesShown = 3

/** The time of the latest note that was shown beside its lot. The sale's announcement bar does not repeat it. */
export const lastNoteShown = signal(0)

export type Announced = Extract<StreamEventBody, { readonly type: 'announced' }>

interface AnnouncementsProps {
  /** The announcements for this lot, oldest first. */
  readonly said: readonly Announced[]
  readonly auction: AuctionView
}

const clearingTypes: readonly PublicEventFrame['type'][] = ['bid_placed', 'bid_retracted', 'lot_reopened']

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

/**
 * The fair warning that is in force. `auction` is `undefined` while it loads.
 * Warnings and bids come on different streams, so they can arrive out of order. If a bid's event gives its time, that decides
 * which came first. Otherwise the order of arrival does.
 */
export function useWarning(
  said: readonly Announced[],
  auction: AuctionView | undefined,
): Announced | undefined {
  const seen = useRef<{ bidCount?: number; cleared?: Announced | undefined }>({}).current
  const times = useEventTimes(auction?.id)
  if (auction === undefined) return undefined

  const hasMoved = auction.bidCount !== (seen.bidCount ?? auction.bidCount)
  seen.bidCount = auction.bidCount
  const warning = said.findLast(({ kind }) => kind === 'fair_warning')
  if (warning === undefined) return undefined

  const isViewOlder = auction.seq <= times.seq && times.atMs < warning.serverTime
  const isOvertaken = times.clearedAtMs > warning.serverTime || (hasMoved && !isViewOlder)
  if (isOvertaken || isEnded(auction)) seen.cleared = warning
  return warning === seen.cleared ? undefined : warning
}

export function Announcements({ said, auction }: AnnouncementsProps): JSX.Element {
  const warning = useWarning(said, auction)
  const notes = said.filter(({ kind }) => kind !== 'fair_warning').slice(-notesShown)
  const latestAt = notes.at(-1)?.serverTime
  useLayoutEffect(() => {
    if (latestAt !== undefined) lastNoteShown.value = latestAt
  }, [latestAt])
  return (
    <div class="rostrum" hidden={!warning && notes.length === 0}>
      {warning && (
        <div class="warning" role="alert">
          <Icon name="gavel" />
          <strong>{warning.text}</strong>
        </div>
      )}
      <div role="log" aria-label={t`From the auctioneer`} hidden={notes.length === 0}>
        <ul class="notes">
          {notes.toReversed().map(({ serverTime, text }) => (
            <li key={`${serverTime} ${text}`}>
              <span>{text}</span>
              <time dateTime={new Date(serverTime).toISOString()}>
                {momentInWords(serverTime, undefined, 'second')}
              </time>
            </li>
          ))}
        </ul>
      </div>
    </div>
  )
}
