/** Loads what a sale's page shows first in one request, and hands its parts to the masthead and to the visit. */
import type { SaleId } from '../../../protocol/ids.ts'
import type { FirstScreen } from '../../../protocol/sales/browsing.ts'
import { callRoute } from '../../core/api/call.ts'
import { offerSale } from '../auction/sale-visit.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'
import { loadOrganisation, setOrganisation } from '../base/organisation.ts'

/** Resolves with `undefined` if the request fails, as it does at a server of release 0.6.0. Each part is then read by itself. */
export function loadFirstScreen({ http, session }: LotApp, id: SaleId): Promise<FirstScreen | undefined> {
  const loading = callRoute(http, 'GET /sales/:id/first-screen', { id }).then(
    (screen) => {
      setOrganisation(screen.site)
      return screen
    },
    (error: unknown) => {
      // Rethrows programming errors.
      sentenceFor(error)
      void loadOrganisation(http)
      return undefined
    },
  )
  offerSale(
    session,
    id,
    loading.then((screen) => screen?.sale),
  )
  return loading
}
