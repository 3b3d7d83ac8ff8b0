/**
 * Read-only views of buyers. A call costs O(limit × tags), however many buyers there are.
 *
 * Source: docs/internals/spec.md BUYER1.
 */

import { added, id, list, message, optional, text, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { mergeAfter, type OrderedSet } from '../../core/ordered-set.ts'
import { endpointCodec } from './endpoint.ts'

export const buyerViewCodec = message('buyer', {
  id: id<SubjectId>(),
  name: text(),
  interests: list(text()),
  endpoint: optional(text()),
  endpoints: added(list(endpointCodec)),
  pausedEndpoint: added(text()),
})
export type BuyerView = ValueOf<typeof buyerViewCodec>

export function buyerView(state: DomainState, id: SubjectId): BuyerView | undefined {
  const buyer = state.buyers.getPresent(id)
  if (buyer === undefined) return undefined
  const { endpoint, endpoints, interests, name, pausedEndpoint } = buyer
  return {
    id: buyer.id,
    name,
    interests,
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(endpoints === undefined ? {} : { endpoints }),
    ...(pausedEndpoint === undefined ? {} : { pausedEndpoint }),
  }
}

/** A page of the distinct buyers who are interested in any of the tags, sorted by id (in UTF-16 units). */
export function interestedBuyers(
  state: DomainState,
  tags: readonly string[],
  after: SubjectId | undefined,
  limit: number,
): readonly BuyerView[] {
  const sets: OrderedSet<SubjectId>[] = []
  for (const name of new Set(tags)) {
    const set = state.tags.get(name)?.buyers
    if (set !== undefined) sets.push(set)
  }
  const views: BuyerView[] = []
  for (const id of mergeAfter(sets, after, limit)) {
    const view = buyerView(state, id)
    if (view !== undefined) views.push(view)
  }
  return views
}
