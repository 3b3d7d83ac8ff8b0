/**
 * The frames of the cluster link between clients and state nodes.
 *
 * Connections and handshakes are in `lib/wire/`, and membership messages in member-wire.ts. A node sends the
 * events that a response reflects before it sends the response. Decoders throw `malformed` for invalid input.
 * Codes never change their meaning.
 *
 * Source: docs/internals/spec.md LINK1 to LINK4, COMPAT6, COMPAT7.
 */

import {
  added,
  any,
  bytes,
  type Codec,
  count,
  flag,
  id,
  integer,
  knownHere,
  list,
  message,
  optional,
  pair,
  record,
  text,
  type UnionCodec,
  union,
  type ValueOf,
  type VariantOf,
  variant,
  word,
} from '../../lib/wire/codec.ts'
import { packed, understood, unpacked, unpackTuple } from '../../lib/wire/tuples.ts'
import type { AuctionId, GroupId, ServerId } from '../../protocol/ids.ts'
import {
  type BatchOutcome,
  type ClusterErrorCode,
  type ClusterStatus,
  type FeedBatch,
  presenceAuctionsMax,
} from '../cluster.ts'
import { decodeEvent, encodeEvent, laneCodec, replyCodec } from '../machine/index.ts'
import { groupIdMax } from '../peers/raft-codec.ts'
import { batchBytesMax, batchCommandsMax } from '../replica/command-batch.ts'
import type { Standstill } from '../replica/failed-entries.ts'
import type { LeaderView } from '../replica/feed.ts'
import type { Member, ProposeOutcome } from './backend.ts'
import { address, memberChange } from './member-wire.ts'
import { announcement } from './survey-wire.ts'

const groupsMax = groupIdMax + 1
const membersMax = 1_000

const groupId = integer(0, groupIdMax) as Codec<GroupId>
const groupIndex = record('group index', { groupId, index: count })
export type GroupIndex = ValueOf<typeof groupIndex>

const member: Codec<Member> = message('member', {
  nodeId: integer(1),
  address,
})

// ── Requests: client → state node ────────────────────────────────────────────────────────────────────────

const batch = message('batch', {
  /** See `CommandBatch`. */
  ageMs: count,
  /** The encoded commands, which `readBatch` decodes. */
  bytes: bytes(batchBytesMax),
  /** Absent: 0. */
  lane: added(laneCodec),
})

const ofGroup = { id: count, groupId }
/** Asks the receiver to pass the request on to that node. Sent only to a node that has offered this. */
const forwardTo = added(integer(1))
/** The batches have at most `batchCommandsMax` commands and `batchBytesMax` bytes together. */
const propose = variant('propose', 1, { ...ofGroup, batches: list(batch, batchCommandsMax), forwardTo })
const read = variant('read', 2, {
  id: count,
  /** The response must reflect at least these indexes. */
  minIndexes: list(groupIndex, groupsMax),
  code: count,
  /** Decoded by the read's own codec. */
  args: any,
})
const subscribe = variant('subscribe', 3, { ...ofGroup, after: optional(count) })
const unsubscribe = variant('unsubscribe', 4, ofGroup)
const status = variant('status', 5, { id: count })
const readIndex = variant('readIndex', 6, { ...ofGroup, forwardTo })
const members = variant('members', 7, { ...ofGroup, forwardTo })
const change = variant('change', 8, { ...ofGroup, change: memberChange, forwardTo })
const clients = variant('clients', 9, { id: count })
const reportWatchers = variant('reportWatchers', 10, {
  id: count,
  counts: list(pair(id<AuctionId>(), integer(0, 2 ** 32)), presenceAuctionsMax),
})
const countWatchers = variant('countWatchers', 11, { id: count, auctionId: id<AuctionId>() })
const report = variant('report', 12, { id: count, forwardTo })
const announce = variant('announce', 13, { id: count, announcement })
const setAside = variant('setAside', 14, { ...ofGroup, isAccepted: flag, forwardTo })
/** Asks the leader whether it commits and applies entries. The answer is a flag. */
const probe = variant('probe', 15, { ...ofGroup, forwardTo })

export type Request =
  | VariantOf<typeof propose>
  | VariantOf<typeof read>
  | VariantOf<typeof subscribe>
  | VariantOf<typeof unsubscribe>
  | VariantOf<typeof status>
  | VariantOf<typeof readIndex>
  | VariantOf<typeof members>
  | VariantOf<typeof change>
  | VariantOf<typeof clients>
  | VariantOf<typeof reportWatchers>
  | VariantOf<typeof countWatchers>
  | VariantOf<typeof report>
  | VariantOf<typeof announce>
  | VariantOf<typeof setAside>
  | VariantOf<typeof probe>

const requests: UnionCodec<Request> = union<Request>('link request', [
  propose,
  read,
  subscribe,
  unsubscribe,
  status,
  readIndex,
  members,
  change,
  clients,
  reportWatchers,
  countWatchers,
  report,
  announce,
  setAside,
  probe,
])

const forwardableTypes = ['propose', 'readIndex', 'members', 'change', 'report', 'setAside', 'probe'] as const

/** A request whose reply does not depend on the client's connection. */
export type ForwardableRequest = Extract<Request, { type: (typeof forwardableTypes)[number] }>

export function isForwardable(request: Request | StrangeRequest): request is ForwardableRequest {
  return (forwardableTypes as readonly string[]).includes(request.type)
}

export function encodeRequest(request: Request): Uint8Array {
  return packed(requests, request)
}

/**
 * A request that only a newer version knows. Every request has its id second, so it can still be answered.
 */
export interface StrangeRequest {
  readonly type: 'strange'
  readonly id: number
}

/** Throws `malformed`. */
export function decodeRequest(body: Uint8Array): Request | StrangeRequest {
  const tuple = unpackTuple(body)
  return understood(
    () => knownHere(() => requests.decode(tuple)) ?? { type: 'strange', id: count.decode(tuple[1]) },
  )
}

// ── Replies: state node → client ─────────────────────────────────────────────────────────────────────────

const failureCodes = {
  /** Nothing was proposed: another node leads, or none. */
  not_leader: 1,
  unavailable: 2,
  overloaded: 3,
  unknown: 4,
  stopped: 5,
  /** The node did not apply the requested index in time. */
  stale: 6,
  /** This version does not know what was requested: nothing was done. */
  unsupported: 7,
  /** A read has an argument that is out of range. A client of release 0.3.0 reconnects when it gets this code. */
  refused: 8,
  /** Only a server gives this code, so no node sends it. */
  replaced: 9,
} as const

/** The reasons why a request can fail. */
export type Failure = keyof typeof failureCodes

const failure = word<Failure>(failureCodes)
const leaderView: Codec<LeaderView> = message('leader', { leaderId: count, term: count })

const done = variant('done', 0, { id: count, answer: any })
const failed = variant('failed', 1, { id: count, failure, leader: optional(leaderView) })

/** `answer` is decoded by the codec that belongs to the request. */
export type ReplyBody = VariantOf<typeof done> | VariantOf<typeof failed>

const replies: UnionCodec<ReplyBody> = union<ReplyBody>('link reply', [done, failed])

/** Encodes a successful reply. */
export function encodeDone<T>(id: number, codec: Codec<T>, answer: T): Uint8Array {
  return packed(replies, { type: 'done', id, answer: codec.encode(answer) })
}

export function encodeFailure(id: number, failure: Failure, leader?: LeaderView): Uint8Array {
  return packed(replies, { type: 'failed', id, failure, ...(leader !== undefined && { leader }) })
}

/** Throws `malformed`. */
export function decodeReplyBody(body: Uint8Array): ReplyBody {
  return unpacked(replies, body)
}

export function failureOf(code: ClusterErrorCode): Failure {
  return code
}

const batchReplies = list(replyCodec, batchCommandsMax)
/** The outcome of a batch: the replies to its commands, or a failure code. */
const outcome: Codec<BatchOutcome | Failure> = {
  encode: (value) => (typeof value === 'string' ? failure.encode(value) : batchReplies.encode(value)),
  decode: (value) => (typeof value === 'number' ? failure.decode(value) : batchReplies.decode(value)),
}

export const proposeAnswer = message('proposal', { index: count, outcomes: list(outcome, batchCommandsMax) })

export function encodeProposeDone(
  id: number,
  proposed: Extract<ProposeOutcome, { kind: 'done' }>,
): Uint8Array {
  return encodeDone(id, proposeAnswer, proposed)
}

/** `answer` is decoded by the read's own codec. */
export const readAnswer = message('read', { applied: list(groupIndex, groupsMax), answer: any })

const statusCodec: Codec<ClusterStatus> = message('status', {
  ready: flag,
  groups: list(
    message('group status', {
      groupId,
      ready: flag,
      term: count,
      commitIndex: count,
      appliedIndex: count,
      firstIndex: count,
      checkpointIndex: count,
      stateHash: text(128),
      openAuctions: count,
      auctions: count,
      buyers: count,
      outboxLength: count,
    }),
  ),
})

export const statusAnswer = message('status', { status: statusCodec, members: list(member, membersMax) })

/** The node's connected clients, each with the features that its version knows. */
export const clientsAnswer = list(
  message('client', { name: text(160), features: list(count), hold: added(text(64)) }),
)

/** `undefined`: the group does not wait at a failed entry. */
export const standstillAnswer: Codec<Standstill | undefined> = optional(
  message('standstill', {
    index: count,
    commands: list(message('failing command', { incident: text(), command: text(), reason: text() })),
    unproven: list(count),
    obstacle: optional(text()),
  }),
)

// ── Pushed frames: state node → client ───────────────────────────────────────────────────────────────────

const welcome = message('link welcome', {
  groups: list(groupId, groupsMax),
  members: list(member, membersMax),
  /** Never set. It keeps its place, because the next field is found by its position. */
  reportsKeys: added(flag),
  /** Why the node is in drill mode, or `ended`. */
  drill: added(text()),
})
export type Welcome = ValueOf<typeof welcome>

export const encodeWelcome = (value: Welcome): Uint8Array => packed(welcome, value)
/** This decoder and those below throw `malformed` on invalid input. */
export const decodeWelcome = (body: Uint8Array): Welcome => unpacked(welcome, body)

const groupLeader = message('link leader', {
  groupId,
  view: leaderView,
  /** The sender offers to forward requests to that leader. */
  forwards: added(flag),
})

export const encodeLeader = (groupId: GroupId, view: LeaderView, forwards = false): Uint8Array =>
  packed(groupLeader, { groupId, view, ...(forwards && { forwards }) })
export const decodeLeader = (body: Uint8Array): ValueOf<typeof groupLeader> => unpacked(groupLeader, body)

export const encodeGap = (groupId: GroupId, index: number): Uint8Array =>
  packed(groupIndex, { groupId, index })
export const decodeGap = (body: Uint8Array): GroupIndex => unpacked(groupIndex, body)

const feed: Codec<FeedBatch> = message('link feed', {
  groupId,
  index: count,
  atMs: count,
  hasOutboxEntries: flag,
  events: list({ encode: encodeEvent, decode: decodeEvent } as Codec<FeedBatch['events'][number]>),
  firstPosition: count,
  gained: optional(list(id<ServerId>())),
  deadlines: optional(list(message('deadline', { serverId: id<ServerId>(), atMs: count }))),
  keys: list(text()),
})

export const encodeFeed = (batch: FeedBatch): Uint8Array => packed(feed, batch)
export const decodeFeed = (body: Uint8Array): FeedBatch => unpacked(feed, body)
