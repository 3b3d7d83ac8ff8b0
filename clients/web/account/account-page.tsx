/** The account page: registration and sign-in for a visitor, and the bills, orders and settings of a signed-in user. */

import type { JSX } from 'preact'
import type { BuyerProfileBody, SignInMethodsBody } from '../../../protocol/http/page-answers.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { isEncodedUserId } from '../../../protocol/user-ids.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { type Identity, nameOf, usesOffice } from '../base/identity.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { OrdersPanel, sidesOf } from '../orders/orders-panel.tsx'
import { BillsAndOffers } from './bids-page.tsx'
import {
  ContactPanel,
  DataPanel,
  NotificationsPanel,
  UnconfirmedEmail,
  WebhooksFold,
} from './buyer-settings.tsx'
import { canEndOthers } from './code-form.tsx'
import { awaitCode } from './code-prompt.tsx'
import { endDeviceCode } from './device-code.ts'
import { MatchesPanel } from './matches.tsx'
import { SignOutOtherDevices } from './other-devices.tsx'
import { stopPush } from './push.ts'
import { StaffSignIn } from './staff-sign-in.tsx'
import { WaitingLotsNotice } from './waiting-lots.tsx'
import { WaysIn } from './ways-in.tsx'
import './account.css'
import { callRoute } from '../../core/api/call.ts'

export function AccountPage(): JSX.Element {
  const { identity } = useApp()
  useTitle(t`Account`)
  return (
    <section class="page page-narrow stack account">
      <h1>{identity === undefined ? t`Register or sign in` : (nameOf(identity) ?? t`Your account`)}</h1>
      {!usesOffice(identity) && <WaitingLotsNotice />}
      {identity === undefined ? <Visitor /> : <SignedIn identity={identity} />}
      <StaffSignIn />
    </section>
  )
}

function Visitor(): JSX.Element {
  const methods = useLive((http) => http.signInMethods())
  return (
    <div class="panel">
      <Loaded from={methods}>{(offered) => <WaysIn methods={offered} />}</Loaded>
    </div>
  )
}

interface Account {
  readonly methods: SignInMethodsBody
  readonly buyer: BuyerProfileBody | undefined
}

/** An operator who registers a buyer creates another one, so it has no profile of its own. */
const isBuyer = ({ roles }: Identity): boolean => roles.includes('bidder') && !roles.includes('operator')

function SignedIn({ identity }: { readonly identity: Identity }): JSX.Element {
  const account = useLive(async (http): Promise<Account> => {
    const [methods, buyer] = await Promise.all([
      http.signInMethods(),
      isBuyer(identity) ? http.buyer(identity.id as SubjectId).catch(ifMissing) : undefined,
    ])
    return { methods, buyer }
  })
  const known = account.data

  return (
    <>
      <SessionPanel identity={identity} account={known} />
      {known?.methods.email && known.buyer && <UnconfirmedEmail buyer={known.buyer} />}
      {identity.roles.includes('bidder') && <BillsAndOffers buyerId={identity.id} />}
      {sidesOf(identity).map((side) => (
        <OrdersPanel key={side} side={side} />
      ))}
      {known?.buyer && known.buyer.interests.length > 0 && <MatchesPanel buyerId={known.buyer.id} />}
      {isBuyer(identity) && (
        <Loaded from={account}>
          {({ buyer, methods }) => (
            <>
              <ContactPanel buyer={buyer} methods={methods} />
              {buyer && <NotificationsPanel buyer={buyer} methods={methods} />}
              {buyer && <DataPanel id={buyer.id} />}
              {buyer && <WebhooksFold buyer={buyer} />}
            </>
          )}
        </Loaded>
      )}
    </>
  )
}

/** Returns undefined if the reader can sign in again without help. */
function warnOfSignOut(identity: Identity, account: Account | undefined): string | undefined {
  if (identity.id.startsWith('ext:') && !isEncodedUserId(identity.id)) return undefined
  if (!isBuyer(identity)) return t`To sign in again, you will need a new sign-in link. Sign out?`
  if (!account?.methods.email || account.buyer?.email === undefined)
    return t`To get back to your paddle and bids, you will have to ask a member of staff for a QR code. Sign out?`
  if (account.buyer.emailStatus !== 'unverified') return undefined
  return t`You have not confirmed ${account.buyer.email}. If that address is wrong, you will need a member of staff to sign in again. Sign out?`
}

function SessionPanel({
  identity,
  account,
}: {
  readonly identity: Identity
  readonly account: Account | undefined
}): JSX.Element {
  const app = useApp()
  async function signOut(): Promise<void> {
    const warning = warnOfSignOut(identity, account)
    if (warning !== undefined && !(await app.ask(warning, t`Sign out`))) return
    await endDeviceCode(app)
    // Signing out must not depend on the network; the browser drops its subscription first.
    stopPush(app, identity.id as SubjectId).catch(() => undefined)
    awaitCode()
    app.signOut()
  }
  async function signOutOthers(): Promise<void> {
    const question = t`Sign out everywhere except here? Guests whom you checked in stay signed in.`
    if (!(await app.ask(question, t`Sign out my other devices`))) return
    const request = callRoute(app.http, 'POST /tokens/end-others', { body: {} })
    await app.signInWith(
      request.then(({ token }) => ({ token, name: identity.name ?? '' })),
      '#/account',
    )
    app.say(t`Your other devices are signed out.`, 'good')
  }
  return (
    <div class="actions">
      {identity.roles.includes('bidder') && <a class="button" href="#/bids">{t`Bids and bills`}</a>}
      <a class="button" href="#/watching">{t`Watch list`}</a>
      {identity.roles.some((role) => role === 'operator' || role === 'auditor') && (
        <>
          <a class="button" href="#/audit">{t`Audit`}</a>
          <a class="button" href="#/logs">{t`Logs`}</a>
          <a class="button" href="#/reports">{t`Reports`}</a>
        </>
      )}
      {usesOffice(identity) && <ActionButton label={t`Sign out my other devices`} onPress={signOutOthers} />}
      {!usesOffice(identity) && isBuyer(identity) && canEndOthers(identity) && account && (
        <SignOutOtherDevices {...account} />
      )}
      <ActionButton label={t`Sign out on this device`} class="button button-danger" onPress={signOut} />
    </div>
  )
}
