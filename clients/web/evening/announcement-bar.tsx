/**
 * Shows a sale's announcement above every page. Pages that belong to no sale, such as My bids, follow the last one visited.
 * It also marks the pages of a practice sale and of the demo, and holds the strip of a demo's tour.
 */

import { useSignal } from '@preact/signals'
import { type JSX, render } from 'preact'
import type { EveningBody } from '../../../protocol/office/evening.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { callRoute } from '../../core/api/call.ts'
import { lastNoteShown } from '../auction/announcements.tsx'
import type { App } from '../base/app.ts'
import { isDemo } from '../base/organisation.ts'
import type { Route } from '../base/route.ts'
import { localStore, sessionStore } from '../base/storage.ts'
import { t } from '../base/text.ts'
import { AppContext, useApp } from '../base/ui/app-context.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useModule } from '../base/ui/use-module.ts'
import { momentInWords } from '../base/words.ts'
import './evening.css'

const storageKey = 'martillo.lastSale'
let lastSaleId: string | undefined
let lastSession: App['session'] | undefined

/** Tells the styles how far the masthead has moved down, so that whatever keeps clear of it moves too. */
const heightReporter = new ResizeObserver(([entry]) =>
  document.documentElement.style.setProperty('--above-masthead', `${entry?.contentRect.height ?? 0}px`),
)

function chooseSale(route: Route): string | undefined {
  if (route.page === 'auction') lastSaleId = lotOfId(route.id)?.saleId ?? lastSaleId
  else if ('id' in route && ['sale', 'desk', 'room', 'projector', 'card'].includes(route.page))
    lastSaleId = route.id
  lastSaleId ??= localStore.getItem(storageKey) ?? undefined
  if (lastSaleId !== undefined) localStore.setItem(storageKey, lastSaleId)
  return ['office', 'manage', 'house', 'edit'].includes(route.page) ? undefined : lastSaleId
}

/** Call after each navigation. The subscription lasts while the sale and the session stay the same. */
export function showAnnouncements(app: App, route: Route, isPractice: boolean): void {
  const home = document.getElementById('announcement') as HTMLElement
  heightReporter.observe(home)

  const saleId = chooseSale(route)
  if (lastSession !== app.session) render(null, home)
  lastSession = app.session
  render(
    <AppContext.Provider value={app}>
      <Tour route={route} />
      {saleId ? (
        <Bar
          key={saleId}
          saleId={saleId}
          isPractice={isPractice}
          isOwnPage={'id' in route && route.id?.split(':')[0] === saleId}
        />
      ) : (
        <Mark isPractice={isPractice} />
      )}
    </AppContext.Provider>,
    home,
  )
}

function Tour({ route }: { readonly route: Route }): JSX.Element | undefined {
  // Outside a demo, that code only deletes the token that an earlier tour has kept.
  const hasToured = useApp().identity?.operatorToken !== undefined
  const code = useModule(isDemo.value || hasToured, () => import('../tour/strip.tsx'))
  return isDemo.value ? code && <code.TourStrip route={route} /> : undefined
}

/** The announcement, until its time is up. */
export function useAnnouncement(evening: EveningBody | undefined): EveningBody['announcement'] {
  const { until = 0 } = evening?.announcement ?? {}
  const { isOver } = useTick(
    (nowMs) => ({ isOver: nowMs >= until, nextChangeMs: nowMs < until ? until - nowMs : Infinity }),
    (reading) => reading.isOver,
    [until],
  )
  return isOver ? undefined : evening?.announcement
}

interface MarkProps {
  readonly isPractice: boolean
  /** Outside a demo deployment, which has the tour's strip, the pages of the demo's own sales have a mark. */
  readonly isDemoSale?: boolean | undefined
}

function Mark({ isDemoSale, isPractice }: MarkProps): JSX.Element | null {
  if (isPractice) return <p class="practice-mark">{t`Practice sale: its lots are not really sold.`}</p>
  return isDemoSale && !isDemo.value ? (
    <p class="practice-mark">{t`Demo: nothing here is really sold.`}</p>
  ) : null
}

interface BarProps {
  readonly saleId: string
  readonly isOwnPage: boolean
  readonly isPractice: boolean
}

function Bar({ isOwnPage, isPractice, saleId }: BarProps): JSX.Element {
  const evening = useLive((http) => callRoute(http, 'GET /sales/:id/evening', { id: saleId }), [saleId], {
    waitsForSocket: true,
  })
  const announcement = useAnnouncement(evening.data)
  const mark = <Mark isPractice={isPractice} isDemoSale={isOwnPage && evening.data?.demo} />
  const hiddenKey = `martillo.announcementRead:${saleId}`
  const hiddenAt = useSignal(Number(sessionStore.getItem(hiddenKey)))
  if (announcement === undefined || [hiddenAt.value, lastNoteShown.value].includes(announcement.at))
    return mark
  const { at, lot, text } = announcement
  const hide = (): void => {
    sessionStore.setItem(hiddenKey, String(at))
    hiddenAt.value = at
  }
  return (
    <>
      {mark}
      <div class="announcement" role="alert" key={at} data-long={text.length > 80}>
        <p>
          {lot !== undefined && `${t`Lot ${lot}`}: `}
          <strong dir="auto">{text}</strong>{' '}
          <time dateTime={new Date(at).toISOString()}>{momentInWords(at, undefined, 'minute')}</time>
        </p>
        <button type="button" class="button" onClick={hide}>{t`Got it`}</button>
      </div>
    </>
  )
}
