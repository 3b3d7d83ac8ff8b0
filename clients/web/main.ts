/**
 * The web client's entry point. It shows the view that the URL names, and replaces the view when the URL or
 * the identity changes.
 */

import '@fontsource/newsreader/500.css'
import './style/index.css'
import './base/old-browsers.ts'
import './base/no-eval.ts'
import './base/ui/translation.ts'
import { type App, type Connected, connect, heedBrowser } from './base/app.ts'
import { identityStore } from './base/identity.ts'
import { loadFallback } from './base/load-fallback.ts'
import { refuseNewerFields } from './base/newer-fields.ts'
import { waitForNextTask } from './base/next-task.ts'
import { followOrganisation } from './base/organisation.ts'
import { pictureBase } from './base/picture-address.ts'
import { houseUrlOf, routeOf } from './base/route.ts'
import { durableStore, localStore } from './base/storage.ts'
import { language, t } from './base/text.ts'
import { askTwice, declineQuestions } from './base/ui/confirm.tsx'
import { askToDiscard, unsavedForms } from './base/unsaved.ts'
import { takeDroppedBid } from './lot/held-bid.ts'
import { revealElsewhere } from './lot/reveal-elsewhere.ts'
import { toast } from './notices/toasts.tsx'
import { mayBeFromCache, prepareForFailover, recallAddresses } from './preload.ts'
import { applyBrand } from './shell/brand.ts'
import { leavePage, showFrame, showPage } from './shell/frame.tsx'
import { keepFocus } from './shell/keep-focus.ts'
import { checkRelease, reloadWhileAway } from './shell/release.ts'

// Starting up in one task would block a slow phone for a fifth of a second.
await waitForNextTask()

/** A room that reconnects together should get its prices back first. */
const releaseCheckSpreadMs = 3_000

const main = document.getElementById('main') as HTMLElement
const houseUrl = houseUrlOf(location.href)
/** Whether the reader must be told that a session has ended without their signing out. */
let hasSessionEnded = false
const identities = identityStore(localStore, houseUrl)
/**
 * Uses the token in a sign-in link (`martillo token` prints one) or an invitation, and removes it from the browser's history.
 */
function takeLink(hashBefore = ''): boolean {
  const link = location.hash
  // The page then asks for a reload, which must find the link again.
  const putBack = (): void => history.replaceState(null, '', link)
  const [page, invitation] = location.hash.split('?invitation=')
  if (invitation !== undefined) {
    history.replaceState(null, '', page)
    void import('./account/invitation.tsx').then(
      ({ openInvitation }) => openInvitation(app(), invitation),
      putBack,
    )
  }
  const [, token, confirm] = /^#\/sign-in\/([\w.-]+)(\/confirm)?$/.exec(location.hash) ?? []
  if (token === undefined) return false
  history.replaceState(null, '', '#/')
  // A token has dots; a one-time code (`martillo start` prints one) has none.
  if (!token.includes('.'))
    void import('./account/sign-in.ts').then(
      ({ redeemCode }) => redeemCode(app(), token, confirm !== undefined, hashBefore),
      putBack,
    )
  return identities.write(token) !== undefined
}
let isLinked = takeLink()

/** A request that will replace the current token. */
let signingIn: Promise<unknown> | undefined

function connected(before?: Connected): Connected {
  const first = identities.read()
  // This tab or another may have stored a newer token for the same account.
  const currentToken = (): string | undefined => {
    const stored = identities.read()
    return stored?.id === first?.id ? stored?.token : undefined
  }
  const identity = first && {
    ...first,
    get token(): string {
      return currentToken() ?? first.token
    },
  }
  const renewToken = async (): Promise<string | undefined> => {
    await signingIn
    return currentToken()
  }
  return connect({
    url: houseUrl,
    identity,
    fallback: loadFallback,
    keep: durableStore,
    currentToken,
    renewToken,
    before: before?.session,
    beforeWrite: refuseNewerFields,
    otherUrls: recallAddresses(),
  })
}
let house = connected()

function app(): App {
  return {
    ...house,
    cameFrom,
    hasSessionEnded,
    lastOfficePage,
    signIn(token, name, next = cameFrom) {
      if (identities.write(token, name) === undefined) return false
      reconnect()
      app().go(next ?? '#/')
      return true
    },
    signInWith(request, next) {
      const done = request.then(
        (account) => void (account && app().signIn(account.token, account.name, next)),
      )
      signingIn = done.catch(() => undefined)
      return done
    },
    signOut() {
      identities.clear()
      reconnect()
      render()
    },
    rename(name) {
      app().signIn(house.identity?.token ?? '', name, location.hash)
    },
    say: toast,
    ask: askTwice,
    go(hash) {
      if (location.hash === hash || (hash === '#/' && location.hash === '')) render()
      else location.hash = hash
    },
  }
}

function reconnect(): void {
  leavePage()
  house.session.close()
  house = connected(house)
  follow()
}

/** All tabs of a browser act for the same person. */
function followOtherTabs(): void {
  if (identities.read()?.id === house.identity?.id) return
  unsavedForms.clear()
  reconnect()
  render()
}

/** Starts what belongs to an identity and its session. */
function follow(): void {
  // A sale's page gets the organisation with its first screen.
  followOrganisation(house, routeOf(location.hash).page === 'sale')
  revealElsewhere({
    ...house,
    isShown(auctionId) {
      const route = routeOf(location.hash)
      return route.page === 'auction' && route.id === auctionId
    },
    say: toast,
  })
  house.session.on('moved', (url) => {
    pictureBase.value = url === houseUrl ? '.' : url
  })
  // An upgrade restarts the server, so the page finds out when it connects again.
  let mayBeOutdated = mayBeFromCache
  house.session.on('hello', ({ otherUrls }) => {
    if (otherUrls) prepareForFailover([house.session.url, ...house.session.otherUrls])
    if (mayBeOutdated) window.setTimeout(checkRelease, releaseCheckSpreadMs * Math.random())
    mayBeOutdated = true
  })
  house.session.on('state', ({ name, reason }) => {
    if (name !== 'closed' || reason !== 'token') return
    // The server no longer accepts this token, so continue without it.
    if (identities.read()?.id === house.identity?.id) identities.clear()
    hasSessionEnded = true
    reconnect()
    render()
  })
  startNotices()
}

let stopNotices: (() => void) | undefined

/** Visitors who have never signed in need none of this code. */
function startNotices(): void {
  const current = house
  hasSessionEnded &&= current.identity === undefined
  stopNotices?.()
  stopNotices = undefined
  if (current.identity === undefined && !hasSessionEnded) return
  import('./account/background.tsx').then(
    ({ showNotices }) => {
      if (house === current) stopNotices = showNotices(app(), identities)
    },
    // `CodeSign` reports the failure.
    () => undefined,
  )
}

/** The page that the reader was on before signing in. */
let cameFrom: string | undefined
let lastOfficePage: string | undefined
let lastHash = location.hash

function render(): void {
  if (isLinked) toast(t`You are signed in.`, 'good')
  isLinked = false
  const route = routeOf(location.hash)
  if (route.page === 'account' && routeOf(lastHash).page !== 'account') cameFrom = lastHash
  lastHash = location.hash
  if (route.page === 'office' || route.page === 'manage') lastOfficePage = lastHash
  showPage(app(), route)
}

// Views place the scroll position themselves. The browser would restore it a frame or more later, over theirs.
history.scrollRestoration = 'manual'
document.documentElement.lang = language
const skip = document.querySelector('.skip')
skip?.replaceChildren(t`Skip to content`)
skip?.addEventListener('click', (event) => {
  // The hash is the route: following the link would leave the view.
  event.preventDefault()
  main.focus()
})
applyBrand(houseUrl)
follow()
window.addEventListener('hashchange', async () => {
  if (unsavedForms.size > 0 && !(await askToDiscard())) {
    history.pushState(null, '', lastHash)
    return
  }
  declineQuestions()
  isLinked = takeLink(lastHash)
  if (isLinked) reconnect()
  render()
  window.scrollTo(0, 0)
  main.focus({ preventScroll: true })
})
// A page that the browser has frozen or cached misses the first of these.
for (const type of ['storage', 'pageshow', 'focus']) window.addEventListener(type, followOtherTabs)
keepFocus(main)
heedBrowser(() => house)
reloadWhileAway()
await waitForNextTask()
showFrame()
await waitForNextTask()
render()
if (takeDroppedBid()) toast(t`Your bid was not placed`, 'bad')
document.getElementById('not-started')?.remove()
if (new URLSearchParams(location.search).has('state'))
  void import('./account/sign-in.ts').then(({ finishOidc }) => finishOidc(app()))
