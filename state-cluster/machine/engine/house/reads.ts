/**
 * Reads one group's copy of the deployment-wide state, which contains no readable secrets.
 *
 * Source: docs/internals/spec.md HOUSE1, LINK1.
 */

import { type Codec, count, id, list, record } from '../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { roleHolders as roleHoldersCodec } from './house.ts'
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

/** The subjects that have had an auditor's, a bookkeeper's or a backend's token. Needs the feature `site_backends`. */
const roleHolders = readOfGroup({
  code: 19,
  args: record('role holders', {}),
  answer: roleHoldersCodec,
  scope: () => 'first',
  dependsOn: () => [keys.access],
  run: ({ state }) => state.house.roleHolders ?? [],
})

export const houseReads = { house, operatorIds, roleHolders, sharedRecord: readSharedRecord }
