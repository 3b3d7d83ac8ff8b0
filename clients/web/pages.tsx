/**
 * Loads the page for a route. Each page is a component in a file of its own, which is fetched on demand:
 *
 *     case 'bids': {
 *       const { BidsPage } = await import('./account/bids-page.tsx')
 *       return <BidsPage />
 *     }
 *
 * A page gets the `App` from `useApp` and names itself with `useTitle`. It is mounted anew on each navigation.
 */
import type { JSX } from 'preact'
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import type { App } from './base/app.ts'
import { maySell } from './base/identity.ts'
import { mayOpen } from './base/page-access.ts'
import type { Route } from './base/route.ts'

export async function loadPage(app: App, route: Route): Promise<JSX.Element> {
  if (!mayOpen(app.identity, route)) {
    const { SignInPage } = await import('./account/sign-in-page.tsx')
    return <SignInPage route={route} />
  }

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
    case 'bids': {
      const { BidsPage } = await import('./account/bids-page.tsx')
      return <BidsPage />
    }
    case 'list': {
      const { ListPage } = await import('./bidder-pages.ts')
      return <ListPage filter={route.filter} />
    }
    case 'sales': {
      const { SalesPage } = await import('./browse/sales-page.tsx')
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
    case 'invoice': {
      const { InvoicePage } = await import('./invoices/invoice-page.tsx')
      return <InvoicePage id={route.id} />
    }
    case 'card': {
      const { SaveCardPage } = await import('./invoices/save-card-page.tsx')
      return <SaveCardPage saleId={route.id as SaleId} />
    }
    default: {
      const { loadOtherPage } = await import('./other-pages.tsx')
      return await loadOtherPage(route)
    }
  }
}
