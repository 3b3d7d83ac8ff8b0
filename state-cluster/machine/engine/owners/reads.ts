/**
 * Reads a group's servers, sorted by id, and its monitor's lease.
 *
 * Source: docs/internals/spec.md OWNER1, LINK1.
 */

import { type Codec, count, record } from '../../../../lib/wire/codec.ts'
import type { GroupId } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { closingRooms, roomRecovery } from './lost-room.ts'
import { viableBids } from './viable-bids.ts'
import { ownersView, ownersViewCodec } from './view.ts'

const groupId = count as Codec<GroupId>

const owners = readOfGroup({
  code: 48,
  args: record('owners', { groupId }),
  answer: ownersViewCodec,
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.recovery, keys.moment],
  validForMs: (_, { atMs, reconnectingUntilMs }) => reconnectingUntilMs && reconnectingUntilMs - atMs,
  run: ({ state }) => ownersView(state),
})

export const ownerReads = { closingRooms, owners, roomRecovery, viableBids }
