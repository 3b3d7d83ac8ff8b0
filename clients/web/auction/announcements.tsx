/**
 * The auctioneer's fair warning and latest notes for a lot.
 *
 * A warning applies to the lot as it stood, so any later event of the lot clears it, such as a bid or a new asking price.
 * Source: spec SALE5, CLERK1.
 */

import { signal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
import { isEnded } from '../../core/index.ts'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { momentInWords } from '../base/words.ts'
import { useOvertakenByTime } from './unnumbered-warning.ts'

const notesShown = 3

/** The time of the latest note that was shown beside its lot. The sale's announcement bar does not repeat it. */
export const lastNoteShown = signal(0)

export type Announced = Extract<StreamEventBody, { readonly type: 'announced' }>

interface AnnouncementsProps {
  /** The announcements for this lot, oldest first. */
  readonly said: readonly Announced[]
  readonly auction: AuctionView
}

/**
 * The fair warning that is in force. `auction` is `undefined` while it loads.
 * Warnings and bids come on different streams, so only the lot's sequence number says which came first.
 */
export function useWarning(
  said: readonly Announced[],
  auction: AuctionView | undefined,
): Announced | undefined {
  const warning = said.findLast(({ kind }) => kind === 'fair_warning')
  const isOvertaken = useOvertakenByTime(warning, auction)
  if (warning === undefined || auction === undefined || isEnded(auction)) return undefined
  return (warning.seq === undefined ? isOvertaken : auction.seq > warning.seq) ? undefined : warning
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
