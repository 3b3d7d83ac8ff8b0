/** The site's webhooks belong to no person, so ending an operator's access lists them. Source: docs/internals/spec.md ENDPOINT5. */
import { reads } from '../../../state-cluster/index.ts'
import type { ListWebhooksToCheck } from '../../engine/access/token-routes.ts'
import { readSellerStanding } from './seller-standings.ts'

/** No list names every operator, so only a registered buyer who is not one of the house's people counts as harmless. */
export const listWebhooksToCheck: ListWebhooksToCheck = async (cluster, subject) => {
  const isOnlyBuyer =
    subject !== undefined &&
    (await cluster.read(reads.buyer, { buyerId: subject })) !== undefined &&
    (await readSellerStanding(cluster, { sellerId: subject })) !== 'house'
  if (isOnlyBuyer) return []
  return (await cluster.read(reads.siteWebhooks, {})).map(({ id, url }) => ({ id, url }))
}
