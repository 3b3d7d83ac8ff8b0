/**
 * Continues `pages.tsx` with the pages that need a sign-in, or that few guests open. The list of their files alone would weigh on
 * every first visit.
 */

import type { JSX } from 'preact'
import type { AuctionId, SaleId } from '../../protocol/ids.ts'
import type { App } from './base/app.ts'
import { mayOpen } from './base/page-access.ts'
import type { Route } from './base/route.ts'
import type { RecordsPageName } from './office/frame/office-menu.tsx'

type OpenPage = 'account' | 'auction' | 'home' | 'list' | 'sale' | 'sales' | 'watching'

export async function loadOtherPage(
  app: App,
  route: Exclude<Route, { readonly page: OpenPage }>,
): Promise<JSX.Element> {
  if (!mayOpen(app.identity, route)) {
    const { SignInPage } = await import('./account/sign-in-page.tsx')
    return <SignInPage route={route} />
  }

  switch (route.page) {
    case 'bids': {
      const { BidsPage } = await import('./account/bids-page.tsx')
      return <BidsPage />
    }
    case 'invoice': {
      const { InvoicePage } = await import('./invoices/invoice-page.tsx')
      return <InvoicePage id={route.id} />
    }
    case 'card': {
      const { SaveCardPage } = await import('./invoices/save-card-page.tsx')
      return <SaveCardPage saleId={route.id as SaleId} />
    }
    case 'office':
    case 'house':
    case 'manage':
    case 'edit': {
      const { Office } = await import('./office/office.tsx')
      return <Office route={route} />
    }
    case 'desk': {
      const { DeskPage } = await import('./desk/desk-page.tsx')
      return <DeskPage saleId={route.id as SaleId} />
    }
    case 'projector': {
      const { ProjectorPage } = await import('./desk/projector-page.tsx')
      return <ProjectorPage saleId={route.id as SaleId} />
    }
    case 'room': {
      const { RoomPage } = await import('./desk/room-page.tsx')
      return <RoomPage saleId={route.id as SaleId} />
    }
    case 'logs': {
      const { LogsPage } = await import('./office/logs-page.tsx')
      return addOfficeMenu('logs', <LogsPage />)
    }
    case 'reports': {
      const { ReportsPage } = await import('./office/reports-page.tsx')
      return addOfficeMenu('reports', <ReportsPage />)
    }
    case 'sell': {
      const { SellPage } = await import('./office/sell-page.tsx')
      return <SellPage />
    }
    case 'order': {
      const { OrderPage } = await import('./orders/order-page.tsx')
      return <OrderPage id={route.id} />
    }
    case 'audit': {
      const { AuditPage } = await import('./office/audit/audit-page.tsx')
      return addOfficeMenu('audit', <AuditPage id={route.id} />)
    }
    case 'receipt': {
      const { ReceiptPage } = await import('./proofs/receipt-page.tsx')
      return <ReceiptPage id={route.id as AuctionId} />
    }
    case 'verify': {
      const { VerifyPage } = await import('./proofs/verify-page.tsx')
      return <VerifyPage />
    }
    case 'markets': {
      const { MarketsPage } = await import('./trade/markets-page.tsx')
      return <MarketsPage />
    }
    case 'book': {
      const { TradePage } = await import('./trade/trade-page.tsx')
      return <TradePage bookId={route.id} />
    }
  }
}

async function addOfficeMenu(current: RecordsPageName, page: JSX.Element): Promise<JSX.Element> {
  const { RecordsFrame } = await import('./office/frame/records-frame.tsx')
  return <RecordsFrame current={current}>{page}</RecordsFrame>
}
