/** Lists what a block in the whole deployment leaves standing. Source: docs/internals/spec.md GUEST12. */

import { uniqBy } from 'es-toolkit'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { PreviewBody, PreviewItem } from '../../../../protocol/office/billing/previews.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { Call } from '../../../engine/http/route.ts'
import { readActPreview } from '../../billing/act-preview.ts'
import { readJoinedSales, readOwnBids } from '../../directory/account-use.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'

/** The auctions outside sales that the person leads. Their other bids there may be hidden ones. */
async function listStandaloneLeads({ cluster }: Call, bidderId: SubjectId): Promise<PreviewItem[]> {
  const items: PreviewItem[] = []
  for await (const { auction, you } of readOwnBids(cluster, bidderId)) {
    const { currency, id, price, title } = auction
    if (you.status === 'winning' && price !== undefined && lotOfId(id) === undefined)
      items.push({ kind: 'bid', effect: 'stays', bidderId, id, title, currency, amount: price })
  }
  return items
}

export async function previewBlock(call: Call, bidderId: SubjectId): Promise<PreviewBody> {
  const previews: PreviewBody[] = []
  const person = await resolvePerson(call.cluster, bidderId)
  for (const { id } of await readJoinedSales(call.cluster, person))
    previews.push(await readActPreview(call, id, { act: 'block', bidderId }))

  const inSales = previews.flatMap(({ items }) => items)
  const address = inSales.find(({ kind }) => kind === 'email')
  return {
    items: [
      ...(await listStandaloneLeads(call, bidderId)),
      ...inSales.filter(({ kind }) => kind !== 'email'),
      ...(address ? [address] : []),
    ],
    people: uniqBy(
      previews.flatMap(({ people }) => people),
      (person) => person.bidderId,
    ),
    withheld: 0,
  }
}
