/**
 * The account page: who is signed in, its bids and orders, registering, pasting a token.
 * Invariant: a token is shown only when its owner asks for it.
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
        h('h1', {}, identity === undefined ? t`Who are you?` : nameOf(identity)),
      ),
      ...(identity === undefined
        ? waysIn(app)
        : [
            signedIn(app, identity),
            ...panels.map(({ element }) => element),
            isBuyer(identity) && profilePanel(app, identity),
            pasting(app),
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
  return [single, register, pasting(app)]
}

function signedIn(app: App, identity: Identity): HTMLElement {
  const until = identity.expiresAtMs === undefined ? t`without end` : momentInWords(identity.expiresAtMs)
  function signOut(): void {
    // Signing out must not depend on the network; the browser drops its subscription first.
    stopPush(app, identity.id as SubjectId).catch(() => undefined)
    app.signOut()
  }
  const copy = button(t`Copy my token`, () => {
    navigator.clipboard.writeText(identity.token).then(
      () => app.say(t`Copied. Keep it to yourself: who has it bids as you.`, 'good'),
      () => app.say(t`The browser does not allow copying here.`, 'bad'),
    )
  })
  return h(
    'div',
    { class: 'panel' },
    termsList([
      [t`Signed in as`, identity.id],
      [t`You may`, identity.roles.length === 0 ? t`watch` : identity.roles.map(roleInWords).join(', ')],
      [t`Until`, until],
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
      copy,
      button(t`Sign out`, signOut, { class: 'button button-danger' }),
    ),
  )
}

function roleInWords(role: string): string {
  return { bidder: t`bid`, seller: t`sell`, operator: t`run the house` }[role] ?? role
}

function registration(app: App): HTMLElement {
  const name = field(
    'name',
    t`Your name`,
    textInput({ maxlength: nameLengthMax, autocomplete: 'nickname' }),
    {
      hint: t`Other bidders never see it: to them you are a number.`,
    },
  )
  const interests = field('interests', t`Interests`, textInput({ placeholder: t`clocks, maps` }), {
    optional: true,
    hint: t`Tags separated by commas. The house tells you of auctions that match.`,
  })
  const endpoint = field('endpoint', t`Webhook`, textInput({ type: 'url', placeholder: 'https://…' }), {
    optional: true,
    hint: t`Where the house posts notifications, if you run a receiver.`,
  })
  const message = h('p', { class: 'message', role: 'alert' })
  const submit = h('button', { type: 'submit', class: 'button button-primary' }, t`Register`)
  const form = h(
    'form',
    { class: 'panel form', novalidate: true },
    h('h2', {}, t`Register as a buyer`),
    name.element,
    interests.element,
    h('details', { class: 'details' }, h('summary', {}, t`For receivers of notifications`), endpoint.element),
    message,
    h('div', { class: 'form-end' }, submit),
  )
  let key: RequestId | undefined

  function faults(): boolean {
    const tags = tagsOf(interests.control.value)
    const nameFault = name.control.value.trim() === '' ? t`A name, please; any will do.` : undefined
    const tagsFault =
      tags.length > interestsMax
        ? t`At most ${interestsMax} tags.`
        : tags.some((tag) => tag.length > tagLengthMax)
          ? t`A tag has at most ${tagLengthMax} characters.`
          : undefined
    const address = endpoint.control.value.trim()
    const endpointFault =
      address === '' || (/^https?:\/\/\S+$/.test(address) && address.length <= endpointLengthMax)
        ? undefined
        : t`An address that begins with http:// or https://.`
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

function pasting(app: App): HTMLElement {
  const token = field(
    'token',
    t`Token`,
    h('textarea', { rows: 3, spellcheck: 'false', class: 'token-text' }),
    {
      hint: t`Sellers and operators get one from the house: npx martillo token --role seller --subject NAME`,
    },
  )
  const form = h(
    'form',
    { class: 'panel form', novalidate: true },
    h('h2', {}, t`Sign in with a token`),
    token.element,
    h('div', { class: 'form-end' }, h('button', { type: 'submit', class: 'button' }, t`Sign in`)),
  )
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    const identity = identityOf(token.control.value)
    if (identity === undefined) token.fault(t`That is no token. It has three parts with points between them.`)
    else if ((identity.expiresAtMs ?? Number.POSITIVE_INFINITY) <= Date.now())
      token.fault(t`This token has expired.`)
    else {
      app.signIn(identity.token)
      app.say(t`Signed in as ${nameOf(identity)}.`, 'good')
    }
  })
  return form
}
