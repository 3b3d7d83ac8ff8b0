/**
 * Encodes and decodes Raft messages.
 *
 *     | version u8 | header length u32 | header: MessagePack tuple | payload of each entry … | snapshot data |
 *
 * The payloads of entries and snapshots follow the header (`headerCodec`), so sending copies none of them and
 * receiving copies them once, out of the network's buffer. Invalid input throws `malformed`. Messages to the
 * node itself or its storage threads are never sent.
 *
 * Source: raftpb of etcd-io/raft 3.6.
 */

import { assert } from '../../lib/runtime/assert.ts'
import {
  bytes,
  type Codec,
  count,
  flag,
  integer,
  list,
  optional,
  record,
  type ValueOf,
  word,
} from '../../lib/wire/codec.ts'
import { malformed, packed, unpacked } from '../../lib/wire/tuples.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { Entry, EntryType, Message, MessageType, Snapshot } from '../raft/types.ts'
import { EMPTY_BYTES, EMPTY_ENTRIES, EMPTY_MESSAGES } from '../raft/types.ts'

const version = 1
const prefixBytes = 5
/** A read index context, or what a configuration change carries along. */
const contextBytesMax = 64 * 1024
const entriesMax = 1_000_000
const membersMax = 1_000
export const groupIdMax = 65_535

/** The message types that may be sent, with their stable codes. Never reuse a number. */
export const messageCodes: Readonly<Partial<Record<MessageType, number>>> = {
  MsgProp: 1,
  MsgApp: 2,
  MsgAppResp: 3,
  MsgVote: 4,
  MsgVoteResp: 5,
  MsgSnap: 6,
  MsgHeartbeat: 7,
  MsgHeartbeatResp: 8,
  MsgTransferLeader: 9,
  MsgTimeoutNow: 10,
  MsgReadIndex: 11,
  MsgReadIndexResp: 12,
  MsgPreVote: 13,
  MsgPreVoteResp: 14,
}

const nodeId = integer(1)
const nodeIds = list(nodeId, membersMax)

/** The header. Each `length` is the size of one payload in bytes. */
const headerCodec = record('raft message', {
  groupId: integer(0, groupIdMax) as Codec<GroupId>,
  type: word(messageCodes as Readonly<Record<MessageType, number>>),
  to: nodeId,
  from: nodeId,
  term: count,
  logTerm: count,
  index: count,
  commit: count,
  vote: count,
  reject: flag,
  rejectHint: count,
  context: bytes(contextBytesMax),
  entries: list(
    record('entry', {
      type: word<EntryType>({ EntryNormal: 0, EntryConfChange: 1, EntryConfChangeV2: 2 }),
      term: count,
      index: count,
      length: count,
    }),
    entriesMax,
  ),
  snapshot: optional(
    record('snapshot', {
      index: count,
      term: count,
      confState: record('members', {
        voters: nodeIds,
        learners: nodeIds,
        votersOutgoing: nodeIds,
        learnersNext: nodeIds,
        autoLeave: flag,
      }),
      length: count,
    }),
  ),
})
type Header = ValueOf<typeof headerCodec>

export interface GroupMessage {
  readonly groupId: GroupId
  readonly message: Message
}

/** The parts of a frame's body. Payloads are in them by reference. */
export function encodeRaftMessage(groupId: GroupId, message: Message): Uint8Array[] {
  assert(
    messageCodes[message.type] !== undefined && message.responses.length === 0,
    `a local raft message never leaves its node: ${message.type}`,
  )
  const { entries, snapshot } = message
  const payloads = entries.map(({ data }) => data)
  // The fields are listed because copying with a rest pattern costs more than all the other work here.
  const known = {
    groupId,
    type: message.type,
    to: message.to,
    from: message.from,
    term: message.term,
    logTerm: message.logTerm,
    index: message.index,
    commit: message.commit,
    vote: message.vote,
    reject: message.reject,
    rejectHint: message.rejectHint,
    context: message.context,
    entries: entries.map(({ data, index, term, type }) => ({ type, term, index, length: data.length })),
  }
  if (snapshot !== null) payloads.push(snapshot.data)
  const header = packed(
    headerCodec,
    snapshot === null
      ? known
      : { ...known, snapshot: { ...snapshot.metadata, length: snapshot.data.length } },
  )
  const prefix = Buffer.allocUnsafe(prefixBytes)
  prefix[0] = version
  prefix.writeUInt32BE(header.length, 1)
  return [prefix, header, ...payloads.filter(({ length }) => length > 0)]
}

/** Throws `malformed`. The message holds no view of `body`. */
export function decodeRaftMessage(body: Uint8Array): GroupMessage {
  if (body.length < prefixBytes) throw malformed('raft message: too short')
  if (body[0] !== version) throw malformed(`raft message: version ${body[0]}, ${version} is known`)
  const headerEnd = prefixBytes + new DataView(body.buffer, body.byteOffset + 1, 4).getUint32(0)
  if (headerEnd > body.length) throw malformed('raft message: the header is cut off')
  const header = unpacked(headerCodec, body.subarray(prefixBytes, headerEnd))
  const payloads = new Payloads(body.subarray(headerEnd))
  const entries = entriesOf(header, payloads)
  const { snapshot } = header
  // Use the same field order as `newMessage`, so that V8 sees a single object shape.
  const message: Message = {
    type: header.type,
    to: header.to,
    from: header.from,
    term: header.term,
    logTerm: header.logTerm,
    index: header.index,
    entries,
    commit: header.commit,
    vote: header.vote,
    snapshot: snapshot === undefined ? null : snapshotOf(snapshot, payloads),
    reject: header.reject,
    rejectHint: header.rejectHint,
    context: header.context.length === 0 ? EMPTY_BYTES : header.context,
    responses: EMPTY_MESSAGES,
  }
  payloads.end()
  return { groupId: header.groupId, message }
}

function entriesOf({ entries }: Header, payloads: Payloads): readonly Entry[] {
  if (entries.length === 0) return EMPTY_ENTRIES
  return entries.map(({ type, term, index, length }) => ({ type, term, index, data: payloads.next(length) }))
}

function snapshotOf({ length, ...metadata }: NonNullable<Header['snapshot']>, payloads: Payloads): Snapshot {
  return { data: payloads.next(length), metadata }
}

/** Copies the bytes after the header once and slices them into payloads. All bytes must be consumed. */
class Payloads {
  readonly #bytes: Uint8Array
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes.length === 0 ? EMPTY_BYTES : new Uint8Array(bytes)
  }

  next(length: number): Uint8Array {
    if (length === 0) return EMPTY_BYTES
    const end = this.#at + length
    if (end > this.#bytes.length) throw malformed('raft message: a payload is cut off')
    const piece = this.#bytes.subarray(this.#at, end)
    this.#at = end
    return piece
  }

  end(): void {
    if (this.#at !== this.#bytes.length) throw malformed('raft message: bytes are left over')
  }
}
