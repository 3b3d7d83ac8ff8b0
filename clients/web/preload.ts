/**
 * Loads the code of the bidders' pages ahead of need, in a deployment whose servers have addresses of their own.
 *
 * Scripts come only from the server that served the page. If that server fails, the session moves to another, and the
 * bidder can go on to the pages that are loaded already.
 */

/** The page that the reader asked for comes first, and a crowd that arrives together is spread out. */
const delayMs = 2_000
const spreadMs = 3_000

const parts = [
  () => import('./lot/lot-page.tsx'),
  () => import('./bidder-pages.ts'),
  () => import('./lot/lot-purchase.tsx'),
  () => import('./account/bids-page.tsx'),
  () => import('./invoices/invoice-page.tsx'),
  () => import('./account/account-page.tsx'),
  () => import('./account/join-dialog.tsx'),
  () => import('./invoices/save-card-page.tsx'),
  () => import('./giving/giving.tsx'),
  () => import('./evening/section-list.tsx'),
  () => import('./browse/sales-page.tsx'),
  () => import('./browse/watching-page.tsx'),
  () => import('./lot/gallery.tsx'),
  () => import('./lot/corrections.tsx'),
  () => import('./lot/price-chart.tsx'),
]

let hasStarted = false

export function preloadBidderPages(): void {
  if (hasStarted) return
  hasStarted = true
  window.setTimeout(loadParts, delayMs + spreadMs * Math.random())
}

async function loadParts(): Promise<void> {
  // A page that needs a part which failed here reports that itself.
  for (const load of parts) await load().catch(() => undefined)
}
