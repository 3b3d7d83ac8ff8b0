/** Loads what a sale's page shows first in one request, and hands its parts to the masthead and to the visit. */
import type { SaleId } from '../../../protocol/ids.ts'
import type { FirstScreen } from '../../../protocol/sales/browsing.ts'
import { callRoute } from '../../core/api/call.ts'
import { offerSale } from '../auction/sale-visit.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'
import { organisation, setOrganisation } from '../base/organisation.ts'

const waitMs = 4_000

/** Resolves with `undefined` if the request fails or hangs. Each part is then read by itself. */
export function loadFirstScreen({ http, session }: LotApp, id: SaleId): Promise<FirstScreen | undefined> {
  const loading = callRoute(http, 'GET /sales/:id/first-screen', { id }).then(
    (screen) => {
      if (organisation.peek() === undefined) setOrganisation(screen.site)
      return screen
    },
    (error: unknown) => {
      // Rethrows programming errors.
      sentenceFor(error)
      return undefined
    },
  )
  offerSale(
    session,
    id,
    loading.then((screen) => screen?.sale),
  )
  return Promise.race([loading, new Promise<undefined>((resolve) => setTimeout(resolve, waitMs))])
}
