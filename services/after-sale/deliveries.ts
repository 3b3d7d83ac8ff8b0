/**
 * Adds the delivery address to requests to the warehouse and the carrier.
 *
 * The address is looked up for each request and is never stored here, so erasing the buyer's record erases it.
 */
import type { OrderDelivery } from '../../protocol/office/after-sale.ts'
import type { Party } from './kit/party.ts'

/** Resolves with one entry for each buyer, in order. */
export type LookUpDeliveries = (buyerIds: readonly string[]) => Promise<readonly OrderDelivery[]>

export function withDeliveries(party: Party, lookUp: LookUpDeliveries): Party {
  return {
    ...party,
    async ask(requests) {
      const ids = [...new Set(requests.flatMap(({ facts }) => facts.order?.buyerId ?? []))]
      const deliveries = await lookUp(ids)
      const byBuyer = new Map(ids.map((id, at) => [id, deliveries[at]]))
      return await party.ask(
        requests.map((request) => ({
          ...request,
          delivery: byBuyer.get(request.facts.order?.buyerId ?? ''),
        })),
      )
    },
  }
}
