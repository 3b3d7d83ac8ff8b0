/**
 * The interface between a replica and its peers, implemented by peer-network.ts.
 *
 * It carries the Raft messages and snapshots of all groups, and reports which peers are connected. `send`
 * never blocks and never throws because of a peer. Messages may be lost, which Raft tolerates, but they
 * arrive whole, at most once, and in order on one connection. Handlers are never called synchronously from a
 * method of this interface.
 *
 * Source: docs/internals/spec.md PEER1 to PEER14; docs/internals/design.md.
 */

import type { TransportError } from '../../lib/wire/errors.ts'
import type { Address } from '../../lib/wire/stream.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { Message } from '../raft/types.ts'
import type { Cosignature } from './cosignature.ts'
import type { FailureReport } from './failure-report.ts'
import type { SnapshotRow } from './snapshot-codec.ts'

export type { SnapshotRow } from './snapshot-codec.ts'

/** A question that a snapshot's source asks the receiver before it continues. */
export interface SnapshotQuestion {
  readonly question: Uint8Array
  /** Called before the source is asked for more. */
  readonly answered: (answer: Uint8Array) => void
}

/** Yields a snapshot's rows in batches, and questions. An exception aborts the transfer on both sides. */
export type SnapshotSource = AsyncIterable<readonly SnapshotRow[] | SnapshotQuestion>

/** Where the rows of an incoming snapshot go. Calls come one at a time; rows are valid during the call only. */
export interface SnapshotSink {
  write(rows: readonly SnapshotRow[]): Promise<void>
  /** Answers a question of the source, after all rows before it. */
  answer(question: Uint8Array): Promise<Uint8Array>
  /** All rows have come and every checksum matched. Once this resolves, the MsgSnap is delivered. */
  finish(): Promise<void>
  /** The transfer ended before `finish`, so the rows are incomplete. Called at most once. */
  abort(cause: TransportError): void
}

export interface PeerHandlers {
  /** A message from a peer, which the handler may keep. A MsgSnap arrives only after its rows are stored. */
  message(groupId: GroupId, message: Message): void
  /** Messages to this node and group were dropped in an earlier iteration. Used for `reportUnreachable`. */
  unreachable(nodeId: number, groupId: GroupId): void
  /** The node is now reachable. `incarnation` is its data folder id, if the transport knows it. */
  up(nodeId: number, incarnation?: string): void
  /** The connection closed: immediately if the process died, or after several heartbeats if it hangs. */
  down(nodeId: number, cause: TransportError): void
  /** A peer starts to send the snapshot for `message`, a MsgSnap. Return `undefined` to refuse it for now. */
  snapshot(groupId: GroupId, message: Message): SnapshotSink | undefined
  /** A node reports its state hash for a group at an index. */
  hash?(nodeId: number, groupId: GroupId, index: number, hash: string): void
  /** A node says that members need the log of a group after this index. */
  needed?(nodeId: number, groupId: GroupId, index: number): void
  /** A node reports that it cannot get past an entry. */
  failure?(nodeId: number, groupId: GroupId, report: FailureReport): void
  /** A node sends a signature of a ledger checkpoint: its own, or another node's. */
  cosigned?(nodeId: number, groupId: GroupId, cosignature: Cosignature): void
  /** A frame of a node's clocks; for `PeerClocks`. Throws TransportError `malformed`. */
  clocks?(nodeId: number, body: Uint8Array): void
  /** A node reports that it has durably recorded this node's incarnation. */
  acquainted?(nodeId: number): void
  /** Serves a node's call (peer-calls.ts). Never rejects; `undefined` rejects the call. */
  called?(nodeId: number, body: Uint8Array): Promise<Uint8Array | undefined> | undefined
  /**
   * A problem for the operator, such as a refusal or a corrupt frame. `nodeId` is 0 if the node is unknown.
   */
  fault(nodeId: number, cause: TransportError): void
}

export interface PeerStats {
  readonly nodeId: number
  readonly up: boolean
  /** Bytes that wait to leave for this peer. */
  readonly waitingBytes: number
  readonly sentMessages: number
  readonly receivedMessages: number
  readonly droppedMessages: number
}

export interface PeerTransport {
  readonly nodeId: number
  /** Connects to a node, or reconnects if its address has changed. This node's own id is ignored. */
  addPeer(nodeId: number, address: Address): void
  removePeer(nodeId: number): void
  /**
   * Sends a message to `message.to`. A node that is not a current peer is reached on the connection that it
   * dialled, if there is one. If the peer is disconnected or its queue is full, the message is dropped and
   * `unreachable` is called later. Use `sendSnapshot` for a MsgSnap.
   */
  send(groupId: GroupId, message: Message): void
  /**
   * Streams the rows to `message.to`, then delivers `message`, a MsgSnap. Resolves when the peer has stored
   * everything and received the message. Otherwise rejects with a TransportError, such as `snapshot_refused`
   * (the peer is not accepting one now), `snapshot_aborted` or `closed`.
   */
  sendSnapshot(
    groupId: GroupId,
    message: Message,
    source: SnapshotSource,
    signal?: AbortSignal,
  ): Promise<void>
  /** Sends a clock frame if the node is connected. */
  sendClocks(nodeId: number, body: Uint8Array): void
  isUp(nodeId: number): boolean
  stats(): readonly PeerStats[]
  close(): Promise<void>
}
