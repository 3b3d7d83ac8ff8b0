/**
 * Codecs for the link's membership messages: changes, their outcomes and the member list.
 *
 * Decoders throw `CodecError` for invalid input.
 *
 * Source: docs/internals/spec.md MEMBER1 to MEMBER5.
 */
import {
  type Codec,
  count,
  flag,
  integer,
  list,
  message,
  optional,
  record,
  text,
  union,
  variant,
  word,
} from '../../lib/wire/codec.ts'
import type { Address } from '../../lib/wire/stream.ts'
import { senderCodec } from '../machine/index.ts'
import {
  type ChangeOutcome,
  type ChangeRefusal,
  type MemberChange,
  type MemberView,
  refused,
} from '../replica/membership.ts'

/** A member with its address in the log. */
export interface MemberRow extends MemberView {
  readonly address: Address
}

const nodeId = integer(1, 2 ** 31 - 1)

export const memberChange: Codec<MemberChange> = union<MemberChange>('change of the members', [
  variant('add', 1, {
    nodeId,
    host: text(255),
    port: integer(1, 65_535),
    incarnation: optional(text(64)),
    replaces: optional(nodeId),
    by: optional(senderCodec),
  }),
  variant('remove', 2, { nodeId, by: optional(senderCodec) }),
])

export const address: Codec<Address> = record('address', { host: text(255), port: integer(0, 65_535) })

export const memberRows: Codec<readonly MemberRow[]> = list(
  message('member', {
    nodeId,
    role: word({ voter: 1, learner: 2 }),
    isActive: flag,
    matchIndex: count,
    address,
  }),
  1_000,
)

const reasonMax = 1_000

const refusal = record('refusal', {
  code: word<ChangeRefusal>({
    not_leader: 1,
    leadership_lost: 2,
    stopped: 3,
    leader_leaves: 4,
    in_progress: 5,
    not_connected: 6,
    already_member: 7,
    not_member: 8,
    only_voter: 9,
    unreachable: 10,
    no_successor: 11,
    not_allowed: 12,
  }),
  reason: text(reasonMax),
})

/** Encodes the outcome of a membership change: the refusal, or null on success. */
export const changeOutcome: Codec<ChangeOutcome> = {
  encode: (outcome) =>
    outcome.ok ? null : refusal.encode({ ...outcome, reason: outcome.reason.slice(0, reasonMax) }),
  decode(value) {
    if (value === null) return { ok: true }
    const { code, reason } = refusal.decode(value)
    return refused(code, reason)
  },
}
