/**
 * Loads the page for a route. Each page is a component in a file of its own, which is fetched on demand:
 *
 *     case 'sales': {
 *       const { SalesPage } = await import('./browse/sales-page.tsx')
 *       return <SalesPage />
 *     }
 *
 * A page gets the `App` from `useApp` and names itself with `useTitle`. It is mounted anew on each navigation.
 * Only pages that anyone may open belong here. `other-pages.tsx` asks for a sign-in.
 */
import type { JSX } from 'preact'
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import type { App } from './base/app.ts'
import { maySell } from './base/identity.ts'
import type { Route } from './base/route.ts'

export async function loadPage(app: App, route: Route): Promise<JSX.Element> {
  switch (route.page) {
    case 'auction': {
      const id = route.id as AuctionId
      const { LotPage } = await import('./lot/lot-page.tsx')
      if (!maySell(app.identity)) return <LotPage auctionId={id} />
      const { DraftPreview } = await import('./lot/draft-preview.tsx')
      return (
        <DraftPreview id={id}>
          <LotPage auctionId={id} />
        </DraftPreview>
      )
    }
    case 'home': {
      const { HomePage } = await import('./home/pages.ts')
      return <HomePage />
    }
    case 'list': {
      const { ListPage } = await import('./home/pages.ts')
      return <ListPage filter={route.filter} />
    }
    case 'sales': {
      const { SalesPage } = await import('./home/pages.ts')
      return <SalesPage />
    }
    case 'sale': {
      const { SalePage } = await import('./bidder-pages.ts')
      return <SalePage saleId={route.id as SaleId} />
    }
    case 'account': {
      const { AccountPage } = await import('./account/account-page.tsx')
      return <AccountPage />
    }
    case 'watching': {
      const { WatchingPage } = await import('./browse/watching-page.tsx')
      return <WatchingPage />
    }
    default: {
      const { loadOtherPage } = await import('./other-pages.tsx')
      return await loadOtherPage(app, route)
    }
  }
}
