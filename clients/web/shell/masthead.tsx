/** The bar at the top of every page: the organisation's logo and name, and the links that this visitor can use. */

import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import type { App } from '../base/app.ts'
import { followLive } from '../base/follow-live.ts'
import type { IconName } from '../base/icons.ts'
import { nameOf, usesOffice } from '../base/identity.ts'
import { isDemo, organisation } from '../base/organisation.ts'
import { pictureAddress } from '../base/picture-address.ts'
import type { Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { siteName } from './brand.ts'
import { ConnectionSign } from './connection-sign.tsx'

/** The pages that belong to each link. */
const sections = {
  '': [],
  markets: ['markets', 'book'],
  bids: ['bids'],
  office: ['sell', 'office', 'house', 'manage', 'edit', 'desk'],
  account: ['account', 'order', 'invoice'],
} satisfies Record<string, readonly Route['page'][]>

/** Whether the site has order books. The read ends once it has. */
function useHasMarkets(app: App, isSkipped: boolean): boolean {
  const [has, setHas] = useState(false)
  useEffect(() => {
    if (has || isSkipped) return
    return followLive(
      app,
      (http) => http.markets(),
      ({ markets }) => setHas(markets.length > 0),
    )
  }, [app.live, has, isSkipped])
  return has
}

function Logo(): JSX.Element {
  const [failed, setFailed] = useState('')
  const logo = organisation.value?.logo
  return logo === undefined || logo === failed ? (
    <span class="brand-mark">
      <Icon name="gavel" />
    </span>
  ) : (
    <img class="brand-logo" src={pictureAddress(logo)} alt="" onError={() => setFailed(logo)} />
  )
}

export function Masthead({ app, route }: { readonly app: App; readonly route: Route }): JSX.Element {
  const { identity, session } = app
  const isStaff = usesOffice(identity)
  // The office has menus of its own.
  const isInOffice = isStaff && ['office', 'house', 'manage', 'edit'].includes(route.page)
  // A sale's pages skip the request, because thousands of guests open them at the same time.
  const isInSale = route.page === 'sale' || (route.page === 'auction' && lotOfId(route.id) !== undefined)
  // The demo's exchange is a side show, which has its row on the home page.
  const hasMarkets = useHasMarkets(app, isInSale) && !isDemo.value
  const link = (to: keyof typeof sections, icon: IconName, label: string, more = ''): JSX.Element => (
    <a
      class={`nav-link ${more}`}
      href={`#/${to}`}
      aria-current={sections[to].some((page) => page === route.page) ? 'page' : undefined}
    >
      <Icon name={icon} />
      <span>{label}</span>
    </a>
  )
  const accountLabel = identity === undefined ? t`Sign in` : (nameOf(identity) ?? t`Account`)
  return (
    <div class="masthead-inner">
      <a class="brand" href="#/" aria-label={siteName() === '' ? t`Home` : undefined}>
        <Logo />
        <bdi>{siteName()}</bdi>
      </a>
      <ConnectionSign live={app.live} session={session} />
      <nav class="nav" aria-label={t`Main`}>
        {isInOffice ? (
          route.page !== 'manage' && link('', 'grid', t`Public site`)
        ) : (
          <>
            {hasMarkets && link('markets', 'chart', t`Markets`)}
            {identity?.roles.includes('bidder') &&
              !identity.roles.includes('operator') &&
              link('bids', 'paddle', t`My bids`)}
          </>
        )}
        {isStaff && link('office', 'case', t`Office`)}
        {link('account', 'person', accountLabel, 'account-link')}
      </nav>
    </div>
  )
}
