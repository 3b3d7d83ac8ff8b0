/** A buyer's choice to hear of matching auctions, and the matches that their page shows. */

import type { BuyerProfileBody } from '../../../../protocol/http/page-answers.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { type Cluster, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { propose } from '../../../engine/http/call-parts.ts'

const matchesShown = 20

/** The only refusal is for a buyer who was removed meanwhile, and who gets no notice. */
export async function setInterestNotices(cluster: Cluster, buyerId: SubjectId, isOn: boolean): Promise<void> {
  await propose(cluster, firstGroup(cluster), { type: 'set_interest_notices', buyerId, isOn })
}

export async function readMatches(
  cluster: Cluster,
  buyerId: SubjectId,
): Promise<Pick<BuyerProfileBody, 'matches'>> {
  const found = await cluster.read(reads.matches, { buyerId, purpose: 'page', limit: matchesShown })
  const matches = found.map(({ id, interests, picture, price, tags, title }) => ({
    auctionId: id,
    title,
    tags,
    ...(interests && { interests }),
    ...(picture && { picture }),
    ...(price && { currency: price.currency, price: price.amount, hasBids: price.hasBids }),
    ...(price?.multiplier && { multiplier: price.multiplier }),
  }))
  return { matches }
}
