/**
 * Asks a bidder once how to reach them, unless alerts already do. Source: docs/internals/spec.md REACH2.
 *
 * Render it after the last bid button of a page, so that it moves none.
 */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useLive } from '../base/ui/use-live.ts'

/** Stands where the id of the lot or sale that asks would be. It is not a valid id. */
const answered = '!'

/** The bid bar's share of a phone's screen, in CSS pixels. */
const bidBarHeight = 80
const mastheadHeight = 56

/** Bidders to whom this site and browser have nothing to offer. The next visit looks again. */
const withoutOffers = new Set<string>()

/** `place` is the lot or the sale on whose page the reader has bid. Once one has had the question on screen, no other asks. */
export function ReachPrompt({ place }: { readonly place: string }): JSX.Element | null {
  const buyerId = useApp().identity?.id ?? ''
  const key = `martillo.reach:${buyerId}`
  const isOpen = useSignal(!withoutOffers.has(buyerId) && (localStore.getItem(key) ?? place) === place)

  function end(isAnswered: boolean): void {
    if (isAnswered) localStore.setItem(key, answered)
    else withoutOffers.add(buyerId)
    isOpen.value = false
  }
  return isOpen.value ? (
    <Question buyerId={buyerId} onShow={() => localStore.setItem(key, place)} onEnd={end} />
  ) : null
}

interface QuestionProps {
  readonly buyerId: string
  readonly onShow: () => void
  readonly onEnd: (isAnswered: boolean) => void
}

async function readReach(http: HouseHttp, id: string) {
  const reach = await callRoute(http, 'GET /buyers/:id/reach', { id })
  const needsProfile = reach.isRegistered && reach.offers.length > 0
  const profile = needsProfile ? await callRoute(http, 'GET /buyers/:id', { id }) : undefined
  return { ...reach, hasAddress: profile?.email !== undefined }
}

function Question({ buyerId, onEnd, onShow }: QuestionProps): JSX.Element | null {
  const app = useApp()
  const box = useRef<HTMLElement>(null)
  const { data: reach, error } = useLive((http) => readReach(http, buyerId), [], { waitsForSocket: true })
  const offers = reach?.offers.filter((offer) => offer !== 'push' || 'PushManager' in window) ?? []
  const isKnown = (reach ?? error) !== undefined
  const isAsking = offers.length > 0

  useLayoutEffect(() => {
    if (box.current !== null && bringIntoView(box.current, reach?.hasAddress === true)) onShow()
    if (!isAsking && isKnown) onEnd(reach?.channel !== undefined)
  }, [isAsking, isKnown])

  if (reach === undefined || !isAsking) return null
  // `load-code.ts` reports a failed download.
  const choose = (): void =>
    void import('./reach-dialog.tsx').then(
      (code) => code.offerAlerts(app, buyerId, { ...reach, offers }),
      () => undefined,
    )
  return (
    <section class="reach-prompt" aria-label={t`Alerts`} ref={box}>
      <p role="status">
        <strong>{t`How can we reach you?`}</strong> {t`Get an alert if someone bids higher.`}
      </p>
      <button type="button" class="button button-primary" onClick={choose}>{t`Get alerts`}</button>
      <button type="button" class="button button-quiet" onClick={() => onEnd(true)}>{t`No, thanks`}</button>
    </section>
  )
}

/**
 * On a phone, the place under the bid form is often off the screen. The prompt then lies on the lot's picture, if that has room.
 * A guest who has given an address has answered once already, and keeps their view of the picture. Returns false if the reader may not see it.
 */
function bringIntoView(prompt: HTMLElement, hasAddress: boolean): boolean {
  const isInView = (): boolean => prompt.getBoundingClientRect().bottom <= innerHeight - bidBarHeight
  const picture = document.querySelector('.lot-page > .lot-images')?.getBoundingClientRect()
  const room = picture ? picture.bottom - Math.max(picture.top, mastheadHeight) : 0
  if (!hasAddress && !isInView() && room > prompt.offsetHeight) prompt.dataset['onPicture'] = ''
  return isInView()
}
