/**
 * The read of owners.
 *
 * Source: docs/reference/spec.md OWNER1, LINK1. Invariant: servers come in order of id.
 */

import { type Codec, count, record } from '../../../../lib/wire/codec.ts'
import type { GroupId } from '../../../../protocol/ids.ts'
import { readOfGroup } from '../../read.ts'
import { ownersView, ownersViewCodec } from './view.ts'

const groupId = count as Codec<GroupId>

/** Who owns the group's auctions, and who acts as its monitor. */
const owners = readOfGroup({
  code: 48,
  args: record('owners', { groupId }),
  answer: ownersViewCodec,
  scope: ({ groupId }) => ({ groupId }),
  run: ({ state }) => ownersView(state),
})

export const ownerReads = { owners }
