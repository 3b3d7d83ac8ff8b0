/**
 * Stands in for a page that the reader cannot open. The address stays, so that page appears once they have signed in.
 * Source: docs/internals/spec.md SIGNIN10.
 */
import type { JSX } from 'preact'
import { usesOffice } from '../base/identity.ts'
import { organisation } from '../base/organisation.ts'
import { type Audience, findAudience } from '../base/page-access.ts'
import { hashOf, type Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useTitle } from '../base/ui/use-title.ts'
import { StaffSignIn } from './staff-sign-in.tsx'
import { WaitingLotsNotice } from './waiting-lots.tsx'
import { WaysIn } from './ways-in.tsx'
import './account.css'

const staffWords: Readonly<Partial<Record<Audience, string>>> = {
  staff: t`This page is for staff.`,
  seller: t`This page is for sellers.`,
  auditor: t`This page is for operators and auditors.`,
  operator: t`This page is for operators.`,
}

export function SignInPage({ route }: { readonly route: Route }): JSX.Element {
  const { identity } = useApp()
  const audience = findAudience(route)
  const title = identity === undefined ? t`Sign in to see this page` : t`You do not have access to this page`
  useTitle(title)

  return (
    <section class="page page-narrow stack account">
      <h1>{title}</h1>
      {!usesOffice(identity) && <WaitingLotsNotice />}
      {identity === undefined ? <Visitor audience={audience} /> : <OtherAccount audience={audience} />}
    </section>
  )
}

function Visitor({ audience }: { readonly audience: Audience }): JSX.Element {
  const methods = useLive((http) => http.signInMethods())
  const forStaff = staffWords[audience]
  // Some pages keep their filters in the address, and not in the route.
  const next = location.hash

  return (
    <>
      <div class="panel stack">
        {forStaff !== undefined && (
          <p>{`${forStaff} ${t`Open your sign-in link in this browser, or ask the operator for one.`}`}</p>
        )}
        {forStaff !== undefined && organisation.value !== undefined && !organisation.value.name && (
          <p>{t`If you run this server, the command “martillo sign-in” prints a sign-in link.`}</p>
        )}
        <Loaded from={methods}>
          {(offered) =>
            (forStaff === undefined || offered.email || offered.oidc) && (
              <WaysIn
                methods={{ ...offered, registration: offered.registration && audience === 'bidder' }}
                next={next}
                isForStaff={forStaff !== undefined}
              />
            )
          }
        </Loaded>
      </div>
      <StaffSignIn next={next} />
    </>
  )
}

/** The account page returns here after a sign-in. */
function OtherAccount({ audience }: { readonly audience: Audience }): JSX.Element {
  const forStaff = staffWords[audience]
  return (
    <div class="empty">
      <p>
        {forStaff === undefined
          ? t`You are signed in, but not as a bidder.`
          : `${forStaff} ${t`Ask the operator for a sign-in link.`}`}
      </p>
      <a class="button" href={hashOf({ page: 'account' })}>{t`Change account`}</a>
    </div>
  )
}
