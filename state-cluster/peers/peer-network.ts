/**
 * Implements `PeerTransport` over byte streams.
 *
 * Every node dials every other node, and sends its messages only on the connection that it dialled. On
 * accepted connections it receives messages and acknowledges snapshots. Two nodes therefore never have to
 * choose between two connections. The one exception: a node that does not know a peer's address responds on
 * the connection that the peer dialled (PEER17).
 *
 *     node 1 ──dials──► node 2    messages and snapshots of 1 →    ← credit, done, abort; messages of 2 to an unknown 1
 *     node 1 ◄──dials── node 2    credit, done, abort →            ← messages and snapshots of 2
 *
 * All messages of one event-loop iteration are sent in one write. A peer that is down or not reading costs
 * only a limited queue and never blocks the sender. A second process with the same node id is refused while
 * the first is alive.
 *
 * Source: PEER1 to PEER17.
 */

import { assert } from '../../lib/runtime/assert.ts'
import type { BackoffLimits } from '../../lib/runtime/backoff.ts'
import type { RoleOwner } from '../../lib/wire/acceptor.ts'
import { type Codec, count, integer, message, text } from '../../lib/wire/codec.ts'
import {
  type Connection,
  type ConnectionHandlers,
  type ConnectionLimits,
  connectionLimits,
} from '../../lib/wire/connection.ts'
import { Dialer } from '../../lib/wire/dialer.ts'
import { TransportError } from '../../lib/wire/errors.ts'
import { type Hello, judgeHello, type Refusal } from '../../lib/wire/handshake.ts'
import { frameKinds } from '../../lib/wire/kinds.ts'
import { type Address, type Dial, formatAddress } from '../../lib/wire/stream.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import { malformed, packed, unpacked } from '../../lib/wire/tuples.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { Message } from '../raft/types.ts'
import { type Cosignature, cosignature } from './cosignature.ts'
import { type FailureReport, failureReport } from './failure-report.ts'
import { type CallOutcome, PeerCalls, serveCall } from './peer-calls.ts'
import type { PeerHandlers, PeerStats, PeerTransport, SnapshotSource } from './peer-transport.ts'
import { decodeRaftMessage, encodeRaftMessage, type GroupMessage, groupIdMax } from './raft-codec.ts'
import { type SnapshotLimits, snapshotLimits } from './snapshot-limits.ts'
import { SnapshotReceivers } from './snapshot-receiver.ts'
import { SnapshotSenders } from './snapshot-sender.ts'
import { UnreachableNotes } from './unreachable-notes.ts'

export interface PeerNetworkOptions {
  /** This node's handshake message, with role `peer`. */
  readonly hello: Hello
  readonly dial: Dial
  readonly timing: Timing
  readonly handlers: PeerHandlers
  /** An additional check of a peer's hello. Returns a refusal to reject the peer. */
  readonly judge?: (theirs: Hello) => Refusal | undefined
  readonly limits?: ConnectionLimits
  readonly backoff?: BackoffLimits
  readonly connectTimeoutMs?: number
  readonly snapshots?: SnapshotLimits
}

const peerBackoff: BackoffLimits = { baseMs: 20, maxMs: 1_000 }
const peerConnectTimeoutMs = 1_000

const groupId = integer(0, groupIdMax) as Codec<GroupId>
const stateHash = message('state hash', { groupId, index: count, hash: text(128) })
const neededLog = message('log that is needed', { groupId, index: count })
const cosigned = message('cosigned', { groupId, cosignature })
const failed = message('failed entry', { groupId, report: failureReport })
const acquaintance = message('acquaintance', { incarnation: text(64) })

interface Peer {
  readonly nodeId: number
  readonly address: Address
  readonly dialer: Dialer
  /** The peer's hello on the last dialled connection. */
  theirs: Hello | undefined
  /** Set while the dialled connection is open. */
  senders: SnapshotSenders | undefined
  /** Set while the dialled connection is open, if the peer's version serves calls. */
  calls: PeerCalls | undefined
  sentMessages: number
  receivedMessages: number
  droppedMessages: number
}

/** A connection on which a peer sends. */
interface Accepted {
  readonly connection: Connection
  readonly theirs: Hello
  readonly receivers: SnapshotReceivers
}

/** Also acts as the `Acceptor`'s owner for incoming connections of role `peer`. */
export class PeerNetwork implements PeerTransport, RoleOwner {
  readonly nodeId: number
  readonly #options: PeerNetworkOptions
  readonly #peers = new Map<number, Peer>()
  readonly #accepted = new Map<number, Accepted>()
  readonly #unreachable: UnreachableNotes
  #closed = false

  constructor(options: PeerNetworkOptions) {
    this.nodeId = options.hello.nodeId
    this.#options = options
    this.#unreachable = new UnreachableNotes(options.timing.afterTurn, (nodeId, groupId) => {
      if (!this.#closed) options.handlers.unreachable(nodeId, groupId)
    })
  }

  addPeer(nodeId: number, address: Address): void {
    if (this.#closed || nodeId === this.nodeId) return
    const known = this.#peers.get(nodeId)
    if (known !== undefined) {
      if (formatAddress(known.address) === formatAddress(address)) return
      this.removePeer(nodeId)
    }
    const { hello, dial, timing, handlers } = this.#options
    const peer: Peer = {
      nodeId,
      address,
      dialer: new Dialer({
        address,
        dial,
        timing,
        limits: this.#options.limits ?? connectionLimits,
        backoff: this.#options.backoff ?? peerBackoff,
        connectTimeoutMs: this.#options.connectTimeoutMs ?? peerConnectTimeoutMs,
        hello: () => hello,
        judge: (theirs) =>
          judgeHello(hello, theirs, { roles: ['node'], nodeId }) ?? this.#options.judge?.(theirs),
        opened: (connection, theirs) => this.#dialled(peer, connection, theirs),
        failed: (cause) => {
          if (cause.code !== 'connect_failed' && cause.code !== 'closed') handlers.fault(nodeId, cause)
        },
      }),
      theirs: undefined,
      senders: undefined,
      calls: undefined,
      sentMessages: 0,
      receivedMessages: 0,
      droppedMessages: 0,
    }
    this.#peers.set(nodeId, peer)
  }

  removePeer(nodeId: number): void {
    const peer = this.#peers.get(nodeId)
    if (peer === undefined) return
    this.#peers.delete(nodeId)
    peer.dialer.close()
    this.#accepted.get(nodeId)?.connection.close()
  }

  send(groupId: GroupId, message: Message): void {
    assert(message.type !== 'MsgSnap', 'a snapshot is streamed: sendSnapshot')
    const peer = this.#peers.get(message.to)
    const connection = peer === undefined ? this.#wayBack(message.to) : peer.dialer.connection
    if (connection?.send(frameKinds.raft, encodeRaftMessage(groupId, message)) === true) {
      if (peer !== undefined) peer.sentMessages++
      return
    }
    if (peer !== undefined) peer.droppedMessages++
    this.#unreachable.note(message.to, groupId)
  }

  async sendSnapshot(
    groupId: GroupId,
    message: Message,
    source: SnapshotSource,
    signal?: AbortSignal,
  ): Promise<void> {
    const senders = this.#peers.get(message.to)?.senders
    if (senders === undefined) throw new TransportError('closed', `node ${message.to} is not connected`)
    await senders.send(groupId, message, source, signal)
  }

  /**
   * The accepted connection, for responding to a node with an unknown address. This includes removed nodes,
   * which may have rejoined and now be the leader or need this node's vote.
   */
  #wayBack(nodeId: number): Connection | undefined {
    return this.#accepted.get(nodeId)?.connection
  }

  /** Sends this node's state hash to every connected node. Lost frames are not resent. */
  tellHash(groupId: GroupId, index: number, hash: string): void {
    const body = packed(stateHash, { groupId, index, hash })
    for (const { dialer } of this.#peers.values()) dialer.connection?.send(frameKinds.stateHash, [body])
  }

  /** Tells every connected node which part of the log members need. This is repeated, so loss is harmless. */
  tellNeeded(groupId: GroupId, index: number): void {
    const body = packed(neededLog, { groupId, index })
    for (const { dialer } of this.#peers.values()) dialer.connection?.send(frameKinds.logNeeded, [body])
  }

  /** Sends a failure report to every connected node. This is repeated, so loss is harmless. */
  tellFailure(groupId: GroupId, report: FailureReport): void {
    const body = packed(failed, { groupId, report })
    for (const { dialer } of this.#peers.values()) dialer.connection?.send(frameKinds.failureReport, [body])
  }

  /** Sends a cosignature to every connected node. */
  tellCosignature(groupId: GroupId, signed: Cosignature): void {
    const body = packed(cosigned, { groupId, cosignature: signed })
    for (const { dialer } of this.#peers.values()) dialer.connection?.send(frameKinds.cosignature, [body])
  }

  sendClocks(nodeId: number, body: Uint8Array): void {
    const peer = this.#peers.get(nodeId)
    const connection = peer === undefined ? this.#wayBack(nodeId) : peer.dialer.connection
    connection?.send(frameKinds.clocks, [body])
  }

  canCall(nodeId: number): boolean {
    return this.#peers.get(nodeId)?.calls !== undefined
  }

  /** Sends a request to a node, and resolves with its response. Never rejects. */
  async call(nodeId: number, body: Uint8Array): Promise<CallOutcome> {
    return (await this.#peers.get(nodeId)?.calls?.call(body)) ?? 'unreachable'
  }

  /** Informs a connected node that its incarnation is noted permanently. */
  tellAcquainted(nodeId: number, incarnation: string): void {
    const peer = this.#peers.get(nodeId)
    if (peer?.theirs?.incarnation !== incarnation) return
    peer.dialer.connection?.send(frameKinds.acquainted, [packed(acquaintance, { incarnation })])
  }

  /** The hello of a connected node. */
  helloOf(nodeId: number): Hello | undefined {
    const peer = this.#peers.get(nodeId)
    return this.#accepted.get(nodeId)?.theirs ?? (peer?.dialer.connection && peer.theirs)
  }

  /** Judges each connection again, and closes those that would be refused now. */
  judgeAgain(): void {
    const { judge } = this.#options
    for (const { connection, theirs } of [...this.#accepted.values()]) {
      if (judge?.(theirs) !== undefined) connection.close()
    }
    for (const { dialer, theirs } of this.#peers.values()) {
      if (theirs !== undefined && judge?.(theirs) !== undefined) dialer.connection?.close()
    }
  }

  isUp(nodeId: number): boolean {
    return this.#peers.get(nodeId)?.dialer.connection !== undefined
  }

  stats(): readonly PeerStats[] {
    return [...this.#peers.values()].map((peer) => ({
      nodeId: peer.nodeId,
      up: peer.dialer.connection !== undefined,
      waitingBytes: peer.dialer.connection?.waitingBytes ?? 0,
      sentMessages: peer.sentMessages,
      receivedMessages: peer.receivedMessages,
      droppedMessages: peer.droppedMessages,
    }))
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const peer of this.#peers.values()) peer.dialer.close()
    for (const { connection } of [...this.#accepted.values()]) connection.close()
  }

  admit(theirs: Hello): Refusal | undefined {
    if (this.#closed) return { code: 'stopping', reason: `node ${this.nodeId} is stopping` }
    const refusal = this.#options.judge?.(theirs)
    if (refusal !== undefined) return refusal
    const present = this.#accepted.get(theirs.nodeId)
    const isSame = present?.theirs.instance === theirs.instance
    if (present === undefined || isSame || present.connection.isQuiet) return undefined
    const reason = `node ${theirs.nodeId} is connected already, from ${present.connection.remote}`
    return { code: 'duplicate_node_id', reason }
  }

  /** Handles an accepted connection, on which the peer sends. */
  opened(connection: Connection, theirs: Hello): ConnectionHandlers {
    const from = theirs.nodeId
    const { handlers, timing } = this.#options
    this.#accepted.get(from)?.connection.close()
    // It has just connected, so it can be reached: dial now instead of waiting.
    this.#peers.get(from)?.dialer.kick()
    const receivers = new SnapshotReceivers(connection, timing, this.#options.snapshots ?? snapshotLimits, {
      begin: (incoming) => {
        this.#checkEnds(incoming, from)
        return handlers.snapshot(incoming.groupId, incoming.message)
      },
      deliver: (incoming) => {
        if (!this.#closed) handlers.message(incoming.groupId, incoming.message)
      },
    })
    this.#accepted.set(from, { connection, theirs, receivers })
    return {
      isPatient: () => this.#isCarrying(from),
      frame: (kind, body) => {
        if (kind === frameKinds.raft) this.#receive(decodeRaftMessage(body), from)
        else if (isOfSnapshot(kind) || kind === frameKinds.snapshotQuestion) receivers.frame(kind, body)
        else if (kind === frameKinds.stateHash) this.#hash(from, body)
        else if (kind === frameKinds.logNeeded) this.#needed(from, body)
        else if (kind === frameKinds.failureReport) this.#failure(from, body)
        else if (kind === frameKinds.cosignature) this.#cosigned(from, body)
        else if (kind === frameKinds.acquainted) this.#acquainted(from, body)
        else if (kind === frameKinds.clocks) handlers.clocks?.(from, body)
        else if (kind === frameKinds.peerCall)
          serveCall(connection, body, (one) => handlers.called?.(from, one))
        else throw malformed(`frame kind ${kind} from a peer`)
      },
      writable: () => undefined,
      closed: (cause) => {
        if (this.#accepted.get(from)?.connection === connection) this.#accepted.delete(from)
        receivers.close(cause)
        this.#report(from, cause)
      },
    }
  }

  /** Handles a dialled connection, on which this node sends. */
  #dialled(peer: Peer, connection: Connection, theirs: Hello): ConnectionHandlers {
    const { handlers, timing } = this.#options
    peer.theirs = theirs
    const senders = new SnapshotSenders(connection, timing, this.#options.snapshots ?? snapshotLimits)
    peer.senders = senders
    const calls = new PeerCalls(connection)
    peer.calls = calls
    timing.afterTurn(() => {
      if (connection.isOpen) handlers.up(peer.nodeId, theirs.incarnation)
    })
    return {
      isPatient: () => this.#isCarrying(peer.nodeId),
      frame: (kind, body) => {
        if (kind === frameKinds.raft) return this.#receive(decodeRaftMessage(body), peer.nodeId)
        if (kind === frameKinds.clocks) return handlers.clocks?.(peer.nodeId, body)
        if (kind === frameKinds.peerResponse) return calls.receive(body)
        const isAnswer =
          kind === frameKinds.snapshotAnswer || (isOfSnapshot(kind) && kind >= frameKinds.snapshotCredit)
        if (!isAnswer) throw malformed(`frame kind ${kind} from a node that was dialled`)
        senders.frame(kind, body)
      },
      writable: () => senders.writable(),
      closed: (cause) => {
        peer.senders = undefined
        senders.close(cause)
        peer.calls = undefined
        calls.close()
        this.#report(peer.nodeId, cause)
        timing.afterTurn(() => {
          if (!this.#closed) handlers.down(peer.nodeId, cause)
        })
      },
    }
  }

  /**
   * Whether a snapshot is in flight to or from that node, which keeps both sides busy and slow to respond.
   */
  #isCarrying(nodeId: number): boolean {
    const isSending = this.#peers.get(nodeId)?.senders?.isBusy === true
    return isSending || this.#accepted.get(nodeId)?.receivers.isBusy === true
  }

  #receive(incoming: GroupMessage, from: number): void {
    this.#checkEnds(incoming, from)
    if (incoming.message.type === 'MsgSnap') throw malformed('a snapshot without its rows')
    const peer = this.#peers.get(from)
    if (peer !== undefined) peer.receivedMessages++
    if (!this.#closed) this.#options.handlers.message(incoming.groupId, incoming.message)
  }

  #hash(from: number, body: Uint8Array): void {
    const { groupId, index, hash } = unpacked(stateHash, body)
    this.#options.handlers.hash?.(from, groupId, index, hash)
  }

  #needed(from: number, body: Uint8Array): void {
    const { groupId, index } = unpacked(neededLog, body)
    this.#options.handlers.needed?.(from, groupId, index)
  }

  #failure(from: number, body: Uint8Array): void {
    const { groupId, report } = unpacked(failed, body)
    this.#options.handlers.failure?.(from, groupId, report)
  }

  #cosigned(from: number, body: Uint8Array): void {
    const sent = unpacked(cosigned, body)
    this.#options.handlers.cosigned?.(from, sent.groupId, sent.cosignature)
  }

  #acquainted(from: number, body: Uint8Array): void {
    const { incarnation } = unpacked(acquaintance, body)
    if (incarnation === this.#options.hello.incarnation) this.#options.handlers.acquainted?.(from)
  }

  #checkEnds({ message }: GroupMessage, from: number): void {
    if (message.from !== from || message.to !== this.nodeId) {
      throw malformed(
        `a message from ${message.from} to ${message.to} on the connection from ${from} to ${this.nodeId}`,
      )
    }
  }

  /** Reports a closed connection as a fault, unless the other side simply went away. */
  #report(nodeId: number, cause: TransportError): void {
    if (cause.code === 'stopped' || cause.code === 'closed') return
    this.#options.handlers.fault(nodeId, cause)
  }
}

function isOfSnapshot(kind: number): boolean {
  return kind >= frameKinds.snapshotBegin && kind <= frameKinds.snapshotAbort
}
