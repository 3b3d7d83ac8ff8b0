/**
 * Reads one group's copy of the deployment-wide state, which contains no readable secrets.
 *
 * Source: docs/internals/spec.md HOUSE1, LINK1.
 */

import { type Codec, count, record } from '../../../../lib/wire/codec.ts'
import type { GroupId } from '../../../../protocol/ids.ts'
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
  fieldKeys: () => ({ settings: keys.house, revoked: keys.revocations }),
  run: ({ state }) => houseView(state),
})

export const houseReads = { house, sharedRecord: readSharedRecord }
