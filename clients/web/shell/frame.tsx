/** Fills the regions of index.html: the masthead, the page, the toasts and the footer. */

import { type ComponentChildren, type JSX, render } from 'preact'
import { useErrorBoundary } from 'preact/hooks'
import type { App } from '../base/app.ts'
import { MissingCodeError } from '../base/load-code.ts'
import { keepZeroFraction } from '../base/money-text.ts'
import { waitForNextTask } from '../base/next-task.ts'
import { pageTitle } from '../base/organisation.ts'
import { followRehearsal } from '../base/rehearsal.ts'
import type { Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { AppContext } from '../base/ui/app-context.ts'
import { Toasts } from '../notices/toasts.tsx'
import { loadPage } from '../pages.tsx'
import { CodeSign } from './code-sign.tsx'
import { Footer } from './footer.tsx'
import { Masthead } from './masthead.tsx'
import { reloadIfSafe } from './release.ts'

const fill = (id: string, content: ComponentChildren): void =>
  render(content, document.getElementById(id) as HTMLElement)

export function showFrame(): void {
  fill('code-sign', <CodeSign />)
  fill('toasts', <Toasts />)
  fill('footer', <Footer />)
}

/** Counts navigations, so that a page whose code arrives late is not shown over a newer one. */
let visit = 0

/** Unmounts the page, which ends its watches and timers. */
export function leavePage(): void {
  visit += 1
  fill('main', null)
}

const pagesForBidding: readonly Route['page'][] = [
  'home',
  'list',
  'sale',
  'auction',
  'bids',
  'watching',
  'account',
]

export function showPage(app: App, route: Route): void {
  leavePage()
  const turn = visit
  pageTitle.value = ''
  keepZeroFraction(!pagesForBidding.includes(route.page))
  const isPractice = followRehearsal(route)
  fill('masthead', <Masthead app={app} route={route} />)
  fill('footer', <Footer hasLinks={!['office', 'manage', 'edit', 'desk'].includes(route.page)} />)
  fill('main', <Waiting />)
  loadPage(app, route).then(
    async (page) => {
      await waitForNextTask()
      if (turn === visit)
        fill(
          'main',
          <AppContext.Provider value={app}>
            <Guarded>{page}</Guarded>
          </AppContext.Provider>,
        )
      // `CodeSign` reports a failure.
      const bar = await import('../evening/announcement-bar.tsx').catch(() => undefined)
      if (turn === visit) bar?.showAnnouncements(app, route, isPractice)
    },
    (error: unknown) => {
      if (turn === visit) fill('main', <NotLoaded />)
      if (!(error instanceof MissingCodeError)) throw error
      void reloadIfSafe(() => turn === visit)
    },
  )
}

/** Replaces a page that fails to render, and still reports the error to the console. */
function Guarded({ children }: { readonly children: ComponentChildren }): ComponentChildren {
  const [error] = useErrorBoundary((cause) => void Promise.reject(cause))
  return error === undefined ? children : <NotLoaded />
}

function Waiting(): JSX.Element {
  return (
    <section class="page">
      <div class="page-waiting placeholder" aria-hidden="true" />
    </section>
  )
}

function NotLoaded(): JSX.Element {
  return (
    <section class="page">
      <div class="empty" role="alert">
        <p class="empty-title">{t`This part of the page could not be loaded.`}</p>
        <button type="button" class="button" onClick={() => location.reload()}>{t`Reload the page`}</button>
      </div>
    </section>
  )
}
