/**
 * The auctioneer's fair warning and latest notes for a lot.
 *
 * A warning applies to one asking price, so a new bid, a retracted bid or the end of the lot clears it.
 * Source: spec SALE5, CLERK1.
 */

import { signal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { StreamEventBody } from '../../../protocol/socket/server-frames.ts'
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

/**
 * The fair warning that is in force. `auction` is `undefined` while it loads.
 * Warnings and bids come on different streams and can overtake each other, so the server's times decide which was later.
 */
export function useWarning(
  said: readonly Announced[],
  auction: AuctionView | undefined,
): Announced | undefined {
  const { session } = useLotApp()
  const id = auction?.id
  // Not a signal: the new `auction` causes the render, at a pace that a flood of bids does not raise.
  const clearedAtMs = useRef(0)
  useLayoutEffect(() => {
    if (id === undefined) return
    let bidCount: number | undefined
    return session.watch(id, (heard) => {
      if (heard.type === 'refused') return
      bidCount ??= heard.auction.bidCount
      if (heard.auction.bidCount !== bidCount || isEnded(heard.auction))
        clearedAtMs.current = heard.type === 'event' ? heard.event.serverTime : session.serverNowMs()
      bidCount = heard.auction.bidCount
    })
  }, [session, id])

  if (auction === undefined || isEnded(auction)) return undefined
  return said.findLast(({ kind, serverTime }) => kind === 'fair_warning' && serverTime > clearedAtMs.current)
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
