/**
 * Reads one group's copy of the deployment-wide state, which contains no readable secrets.
 *
 * Source: docs/internals/spec.md HOUSE1, LINK1.
 */

import { type Codec, count, id, list, record } from '../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { readSharedRecord } from './shared-record.ts'
import { houseView, houseViewCodec } from './view.ts'

/** Settings and features that the operator decides. */
const house = readOfGroup({
  code: 16,
  args: record('house', { groupId: count as Codec<GroupId> }),
  answer: houseViewCodec,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [],
  fieldKeys: () => ({ settings: keys.house, revoked: keys.revocations, earlierSellers: keys.access }),
  run: ({ state }) => houseView(state),
})

/** The subjects that have had an operator's token. Needs the feature `independent_sellers`. */
const operatorIds = readOfGroup({
  code: 18,
  args: record('operator ids', {}),
  answer: list(id<SubjectId>()),
  scope: () => 'first',
  dependsOn: () => [keys.access],
  run: ({ state }) => state.house.operatorIds ?? [],
})

export const houseReads = { house, operatorIds, sharedRecord: readSharedRecord }
