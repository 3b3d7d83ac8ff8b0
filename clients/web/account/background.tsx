/** Everything that accompanies a session on every page: notices, the prompt for the mailed code, and token renewal. */

import { type Signal, useSignal } from '@preact/signals'
import { type JSX, render } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { mergeWatchList, shareWatchList } from '../auction/account-watch-list.ts'
import { shareRunningBids } from '../auction/running-bids.ts'
import type { App } from '../base/app.ts'
import type { IdentityStore } from '../base/identity.ts'
import { type Route, routeOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { AppContext, useApp } from '../base/ui/app-context.ts'
import { useModule } from '../base/ui/use-module.ts'
import { useShared } from '../base/ui/use-shared.ts'
import { BidNotices } from '../notices/bid-notices.ts'
import { DismissButton } from '../notices/dismiss-button.tsx'
import { SentBidList } from '../notices/sent-bid-list.tsx'
import { type SentBids, shareSentBids } from '../notices/sent-bids.ts'
import { hasToast } from '../notices/toasts.tsx'
import { CodePrompt } from './code-prompt.tsx'
import { keepSignedIn } from './renewal.ts'
import '../notices/notices.css'

/** Without an identity, says that the session has ended. Returns a function that stops everything. */
export function showNotices(app: App, identities: IdentityStore): () => void {
  const { identity } = app
  const tracker = identity?.roles.includes('bidder') ? new BidNotices(app) : undefined
  const sent = tracker && shareSentBids(app)
  const stopRenewing = identity && keepSignedIn(app, identities)
  void mergeWatchList(app)
  // A browser without a worker has no subscription, and need not load that code.
  navigator.serviceWorker
    ?.getRegistration()
    .then(async (worker) => worker && (await import('./push.ts')).dropOthersPush(app))
    .catch((error: unknown) => console.warn('martillo: push will be checked at the next visit', error))
  const show = (id: string, content: JSX.Element | undefined): void =>
    render(
      <AppContext.Provider value={app}>{content}</AppContext.Provider>,
      document.getElementById(id) as HTMLElement,
    )
  show('notices', <Notices hasEnded={identity === undefined} tracker={tracker} sent={sent?.value} />)
  show('prompt', tracker && <Prompt />)
  return () => {
    for (const id of ['notices', 'prompt']) show(id, undefined)
    tracker?.stop()
    sent?.release(0)
    stopRenewing?.()
  }
}

function usePage(): Route['page'] {
  const page = useSignal(routeOf(location.hash).page)
  useLayoutEffect(() => {
    const update = (): void => {
      page.value = routeOf(location.hash).page
    }
    window.addEventListener('hashchange', update)
    return () => window.removeEventListener('hashchange', update)
  }, [])
  return page.value
}

function Notices({
  hasEnded,
  tracker,
  sent,
}: {
  readonly sent: SentBids | undefined
  readonly hasEnded: boolean
  readonly tracker: BidNotices | undefined
}): JSX.Element {
  const page = usePage()
  const hasFollowed = useSignal(false)
  useNoticePlaces(
    hasEnded || hasFollowed.value || (sent !== undefined && (sent.shown.value.length > 0 || hasToast())),
  )
  return (
    // The saleroom display is seen by everybody in the room.
    <section class="notice-stack" aria-label={t`Notices`} hidden={page === 'room'}>
      {hasEnded && <SessionEnded isOnAccountPage={page === 'account'} />}
      {sent && <SentBidList bids={sent} />}
      {tracker && <FollowedLots tracker={tracker} hasFollowed={hasFollowed} page={page} />}
    </section>
  )
}

/** A guest who follows no lot, and has had no message, needs none of the code that keeps notices off bid buttons. */
function useNoticePlaces(isNeeded: boolean): void {
  const wasNeeded = useRef(false)
  wasNeeded.current ||= isNeeded
  const code = useModule(wasNeeded.current, () => import('../notices/notice-places.ts'))
  useLayoutEffect(() => code?.keepNoticesClear(), [code])
}

interface FollowedLotsProps {
  readonly page: Route['page']
  readonly tracker: BidNotices
  /** Set here, once the guest has bid on a lot or watches one. */
  readonly hasFollowed: Signal<boolean>
}

/** A guest who follows no lot has no news, and needs none of the code that shows and speaks it. */
function FollowedLots({ hasFollowed, ...shown }: FollowedLotsProps): JSX.Element | undefined {
  const app = useApp()
  const running = useShared(() => shareRunningBids(app))
  const watched = useShared(() => shareWatchList(app)).ids.value
  const count = shown.tracker.notices.value.length + running.auctions.value.size + watched.length
  if (count > 0) hasFollowed.value = true

  const code = useModule(hasFollowed.value, () => import('../notices/lot-news.tsx'))
  return code && <code.LotNews {...shown} running={running} watched={watched} />
}

const focusNotice = (): void => document.querySelector<HTMLElement>('#notices :is(a, button)')?.focus()

/** Stands above the page rather than among the notices, where it would cover a phone's bid button until dismissed. */
function Prompt(): JSX.Element {
  const page = usePage()
  return (
    <>
      <CodePrompt isHidden={page === 'account' || page === 'room'} />
      <button
        type="button"
        class="skip skip-to-notices"
        // biome-ignore lint/a11y/noAccessKey: from within a catalogue, a notice is hundreds of tab stops away
        accessKey="n"
        onClick={focusNotice}
      >{t`Skip to notices`}</button>
    </>
  )
}

function SessionEnded({ isOnAccountPage }: { readonly isOnAccountPage: boolean }): JSX.Element | null {
  const isDismissed = useSignal(false)
  if (isDismissed.value) return null
  return (
    <div class="notice" data-kind="outbid" role="alert">
      <p class="notice-text">
        <strong>{t`You have been signed out`}</strong>{' '}
        {t`Your session expired or was ended from another device. Any bids you placed still stand.`}
      </p>
      <DismissButton
        about={t`You have been signed out`}
        onPress={() => {
          isDismissed.value = true
        }}
      />
      {!isOnAccountPage && (
        <a class="button button-primary notice-action" href="#/account">{t`Sign in again`}</a>
      )}
    </div>
  )
}
