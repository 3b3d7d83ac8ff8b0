/**
 * Signs the reader in with a one-time code, or through an identity provider.
 *
 * A provider's response is accepted once, and only in the tab that started the sign-in. It is removed from
 * the URL immediately.
 * Source: docs/internals/spec.md SIGNIN1, SIGNIN2.
 */

import type { OidcStartedBody } from '../../../protocol/http/page-answers.ts'
import { ProblemError } from '../../core/index.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { identityOf, usesOffice } from '../base/identity.ts'
import { mayOpen } from '../base/page-access.ts'
import { hashOf, routeOf } from '../base/route.ts'
import { sessionStore } from '../base/storage.ts'
import { t } from '../base/text.ts'

const pendingKey = `martillo.oidc:${new URL('.', location.href).pathname}`

type Pending = Omit<OidcStartedBody, 'url'> & { readonly next?: string }

const isRefused = (error: unknown): boolean => error instanceof ProblemError && error.problem.status <= 401

/** `hashBefore` is the page that this tab showed before the link. If that page asked for this sign-in, the reader returns to it. */
export async function redeemCode(
  app: App,
  code: string,
  asksFirst: boolean,
  hashBefore: string,
): Promise<void> {
  if (asksFirst && !(await app.ask(t`Sign in on this device? The link works only once.`, t`Sign in`))) return
  try {
    const { name, token } = await app.http.redeemSignInCode(code)
    const identity = identityOf(token)
    const start = identity?.saleId === undefined ? '#/' : hashOf({ page: 'sale', id: identity.saleId })
    const home = usesOffice(identity) ? '#/office' : start
    const before = routeOf(hashBefore)
    const wasAsked = !mayOpen(app.identity, before) && mayOpen(identity, before)
    app.signIn(token, name, wasAsked ? hashBefore : home)
    app.say(t`You are signed in.`, 'good')
  } catch (error) {
    const used = t`This sign-in link has expired, has already been used or only works on another computer. Please ask for a new one.`
    app.say(isRefused(error) ? used : sentenceFor(error), 'bad')
  }
}

/** Redirects to the identity provider's sign-in page. */
export async function startOidc({ cameFrom, http }: App, next = cameFrom): Promise<void> {
  const { url, ...pending } = await http.startOidc()
  sessionStore.setItem(pendingKey, JSON.stringify({ ...pending, next }))
  location.assign(url)
}

export async function finishOidc(app: App): Promise<void> {
  const query = location.search
  const kept = sessionStore.getItem(pendingKey)
  sessionStore.removeItem(pendingKey)
  history.replaceState(null, '', location.pathname + location.hash)
  const failed = t`Sign-in failed. Try again.`
  if (kept === null) return app.say(failed, 'bad')
  const { next, ...pending } = JSON.parse(kept) as Pending
  try {
    const { name, token } = await app.http.finishOidc({ ...pending, query })
    app.signIn(token, name, next)
    app.say(t`You are signed in.`, 'good')
  } catch (error) {
    app.say(isRefused(error) ? failed : sentenceFor(error), 'bad')
  }
}
