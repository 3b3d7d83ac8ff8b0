/**
 * The reads of buyers. Except for `isErased`, they go to the first group, and do not find removed buyers.
 *
 * Source: docs/internals/spec.md BUYER1, LINK1.
 */

import { type Codec, count, flag, id, list, optional, record, text } from '../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { limits } from '../../core/limits.ts'
import { type ReadSource, readLimit, readOfGroup } from '../../core/read.ts'
import { doorChange } from './door-change.ts'
import { mailReads } from './mail-reads.ts'
import { peopleReads } from './people.ts'
import { buyerView, buyerViewCodec, interestedBuyers as interestedIn } from './view.ts'

const buyer = readOfGroup({
  code: 32,
  args: record('buyer', { buyerId: id<SubjectId>() }),
  answer: optional(buyerViewCodec),
  scope: () => 'first',
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run: ({ state }, { buyerId }) => buyerView(state, buyerId),
})

/** A page of the buyers who are interested in any of the tags, sorted by id. */
const interestedBuyers = readOfGroup({
  code: 33,
  args: record('interested buyers', {
    /** At most one auction's worth of tags, because each tag is checked for every buyer found. */
    tags: list(text(), limits.tagsPerAuctionMax),
    after: optional(id<SubjectId>()),
    limit: readLimit,
  }),
  answer: list(buyerViewCodec),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run: ({ state }, { after, limit, tags }) => interestedIn(state, tags, after, limit),
})

/** The same, but only those with a webhook that takes NEW_AUCTION. The others cost nothing. */
const interestedWebhooks: typeof interestedBuyers = {
  ...interestedBuyers,
  code: 868,
  run([source], { after, limit, tags }) {
    const { state } = source as ReadSource
    const buyerIds = state.buyers.interests.withWebhooks.page(tags, after, limit)
    return buyerIds.flatMap((buyerId) => buyerView(state, buyerId) ?? [])
  },
}

/** Whether a group refuses this person's bids because they have erased their details. */
const isErased = readOfGroup({
  code: 514,
  args: record('erased person', { groupId: count as Codec<GroupId>, buyerId: id<SubjectId>() }),
  answer: flag,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run: ({ state }, { buyerId }) => state.office.isErased(state, buyerId),
})

export const buyerReads = {
  buyer,
  doorChange,
  interestedBuyers,
  interestedWebhooks,
  isErased,
  ...peopleReads,
  ...mailReads,
}
