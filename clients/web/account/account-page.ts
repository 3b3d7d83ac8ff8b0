/**
 * The account page: registration and sign-in, and the signed-in user's bids and orders.
 */

import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import { endpointLengthMax, interestsMax, nameLengthMax, tagLengthMax } from '../../../protocol/limits.ts'
import { newId, ProblemError } from '../../core/index.ts'
import { type App, sentenceFor, type View } from '../base/app.ts'
import { button, h, setText } from '../base/dom.ts'
import { field, textInput } from '../base/field.ts'
import { type Identity, identityOf } from '../base/identity.ts'
import { form as actionForm, panel as titledPanel } from '../base/panels.ts'
import { nameOf } from '../base/shell.ts'
import { termsList } from '../base/terms-list.ts'
import { t } from '../base/text.ts'
import { momentInWords } from '../base/words.ts'
import { tagsOf } from '../office/sell-form.ts'
import { ordersPanel, sidesOf } from '../orders/orders-panel.ts'
import { costsPanel, profilePanel } from './buyer-panels.ts'
import { ownBids } from './own-bids.ts'
import { stopPush } from './push.ts'
import { secondChances } from './second-chances.ts'
import { startOidc } from './sign-in.ts'

export function accountPage(app: App): View {
  const { identity } = app
  const panels =
    identity === undefined
      ? []
      : [
          ...(identity.roles.includes('bidder')
            ? [secondChances(app), ownBids(app), costsPanel(app, identity)]
            : []),
          ...sidesOf(identity).map((side) => ordersPanel(app, identity, side)),
        ]
  return {
    element: h(
      'section',
      { class: 'page page-narrow' },
      h(
        'div',
        { class: 'page-head' },
        h('h1', {}, identity === undefined ? t`Register or sign in` : (nameOf(identity) ?? t`Your account`)),
      ),
      ...(identity === undefined
        ? waysIn(app)
        : [
            signedIn(app, identity),
            ...panels.map(({ element }) => element),
            isBuyer(identity) && profilePanel(app, identity),
            staffSignIn(app),
          ]),
    ),
    title: t`Account`,
    leave() {
      for (const panel of panels) panel.leave()
    },
  }
}

/** An operator who registers a buyer creates another one, so it has no profile of its own. */
const isBuyer = ({ roles }: Identity): boolean => roles.includes('bidder') && !roles.includes('operator')

function waysIn(app: App): readonly HTMLElement[] {
  const single = titledPanel(
    t`Single sign-on`,
    actionForm(t`Continue to your provider`, [], () => startOidc(app).then(() => '')),
  )
  const register = registration(app)
  single.hidden = true
  app.http.signInMethods().then(
    (methods) => {
      single.hidden = !methods.oidc
      register.hidden = !methods.registration
    },
    // The masthead shows a lost connection. Other errors are thrown.
    (error: unknown) => void sentenceFor(error),
  )
  return [single, register, staffSignIn(app)]
}

function signedIn(app: App, identity: Identity): HTMLElement {
  const until = identity.expiresAtMs === undefined ? t`No expiry` : momentInWords(identity.expiresAtMs)
  function signOut(): void {
    // Signing out must not depend on the network; the browser drops its subscription first.
    stopPush(app, identity.id as SubjectId).catch(() => undefined)
    app.signOut()
  }
  return h(
    'div',
    { class: 'panel' },
    termsList([
      [t`You can`, identity.roles.length === 0 ? t`watch` : identity.roles.map(roleInWords).join(', ')],
      [t`Session expires`, until],
    ]),
    h(
      'div',
      { class: 'form-end' },
      ...(identity.roles.some((role) => role === 'operator' || role === 'auditor')
        ? [
            h('a', { class: 'button', href: '#/audit' }, t`Audit`),
            h('a', { class: 'button', href: '#/logs' }, t`Logs`),
            h('a', { class: 'button', href: '#/reports' }, t`Reports`),
          ]
        : []),
      button(t`Sign out`, signOut, { class: 'button button-danger' }),
    ),
  )
}

function roleInWords(role: string): string {
  return { bidder: t`bid`, seller: t`sell`, operator: t`manage the site` }[role] ?? role
}

function registration(app: App): HTMLElement {
  const name = field(
    'name',
    t`Your name`,
    textInput({ maxlength: nameLengthMax, autocomplete: 'nickname' }),
    {
      hint: t`Other bidders see only your bidder number, never your name.`,
    },
  )
  const interests = field('interests', t`Interests`, textInput({ placeholder: t`clocks, maps` }), {
    optional: true,
    hint: t`Separate tags with commas. We will notify you of matching auctions.`,
  })
  const endpoint = field('endpoint', t`Webhook`, textInput({ type: 'url', placeholder: 'https://…' }), {
    optional: true,
    hint: t`If you run a webhook receiver, notifications are posted to this address.`,
  })
  const message = h('p', { class: 'message', role: 'alert' })
  const submit = h('button', { type: 'submit', class: 'button button-primary' }, t`Register`)
  const form = h(
    'form',
    { class: 'panel form', novalidate: true },
    h('h2', {}, t`Register as a buyer`),
    name.element,
    interests.element,
    h('details', { class: 'details' }, h('summary', {}, t`Advanced: webhooks`), endpoint.element),
    message,
    h('div', { class: 'form-end' }, submit),
  )
  let key: RequestId | undefined

  function faults(): boolean {
    const tags = tagsOf(interests.control.value)
    const nameFault = name.control.value.trim() === '' ? t`Please enter a name.` : undefined
    const tagsFault =
      tags.length > interestsMax
        ? t`Use up to ${interestsMax} tags.`
        : tags.some((tag) => tag.length > tagLengthMax)
          ? t`Each tag can have up to ${tagLengthMax} characters.`
          : undefined
    const address = endpoint.control.value.trim()
    const endpointFault =
      address === '' || (/^https?:\/\/\S+$/.test(address) && address.length <= endpointLengthMax)
        ? undefined
        : t`Enter an address that starts with http:// or https://.`
    name.fault(nameFault)
    interests.fault(tagsFault)
    endpoint.fault(endpointFault)
    return nameFault !== undefined || tagsFault !== undefined || endpointFault !== undefined
  }

  form.addEventListener('input', () => {
    key = undefined
  })
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    if (faults()) {
      form.querySelector<HTMLElement>('[aria-invalid]')?.focus()
      return
    }
    void register()
  })

  async function register(): Promise<void> {
    // The same key for a second try of the same content: one buyer is made.
    key ??= newId() as RequestId
    submit.disabled = true
    const address = endpoint.control.value.trim()
    try {
      const buyer = await app.http.registerBuyer(
        {
          name: name.control.value.trim(),
          interests: tagsOf(interests.control.value),
          ...(address === '' ? {} : { endpoint: address }),
        },
        key,
      )
      app.signIn(buyer.token, buyer.name)
      app.say(t`Welcome, ${buyer.name}. You can bid now.`, 'good')
    } catch (error) {
      if (error instanceof ProblemError) key = undefined
      setText(message, sentenceFor(error))
      message.dataset['tone'] = 'bad'
      submit.disabled = false
    }
  }
  return form
}

function copyTokenButton(app: App, identity: Identity): HTMLElement {
  return button(t`Copy my access token`, () => {
    navigator.clipboard.writeText(identity.token).then(
      () => app.say(t`Copied. Keep it private: anyone who has it can use your account.`, 'good'),
      () => app.say(t`The browser does not allow copying here.`, 'bad'),
    )
  })
}

/** Everything about tokens sits in a closed disclosure, because guests do not need it. */
function staffSignIn(app: App): HTMLElement {
  const token = field(
    'token',
    t`Token`,
    h('textarea', { rows: 3, spellcheck: 'false', class: 'token-text' }),
    {
      hint: t`Paste the access token that your administrator gave you.`,
    },
  )
  const form = h(
    'form',
    { class: 'form', novalidate: true },
    token.element,
    h(
      'div',
      { class: 'form-end' },
      app.identity !== undefined && copyTokenButton(app, app.identity),
      h('button', { type: 'submit', class: 'button' }, t`Sign in`),
    ),
  )
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    const identity = identityOf(token.control.value)
    if (identity === undefined) token.fault(t`This token is not valid. Check that you copied all of it.`)
    else if ((identity.expiresAtMs ?? Number.POSITIVE_INFINITY) <= Date.now())
      token.fault(t`This token has expired.`)
    else {
      app.signIn(identity.token)
      app.say(t`Signed in as ${nameOf(identity) ?? identity.id}.`, 'good')
    }
  })
  const account = app.identity !== undefined && termsList([[t`Account`, app.identity.id]])
  return h('details', { class: 'panel details' }, h('summary', {}, t`Staff sign-in`), account, form)
}
