/**
 * Passes a client's request on to a node that the client cannot reach, usually the leader.
 *
 *   client ──link──► follower ──peer call──► leader        the reply returns the same way, unchanged
 *
 * The client asks for this by naming the node. A request is forwarded once, so it cannot go round in circles.
 *
 * Source: docs/internals/spec.md LINK18.
 */
import { bytes, message, text } from '../../../lib/wire/codec.ts'
import { frameBytesMax } from '../../../lib/wire/frame.ts'
import { malformed, packed, unpacked } from '../../../lib/wire/tuples.ts'
import type { CallOutcome } from '../../peers/peer-calls.ts'
import {
  decodeRequest,
  encodeFailure,
  encodeRequest,
  type Failure,
  type ForwardableRequest,
  isForwardable,
} from '../wire.ts'

/** A node's connections to the other nodes. */
export interface PeerCaller {
  /** Whether that node is connected, and its version serves calls. */
  canCall(nodeId: number): boolean
  call(nodeId: number, body: Uint8Array): Promise<CallOutcome>
}

const envelope = message('forwarded request', { principal: text(160), request: bytes(frameBytesMax) })

const failures = {
  unreachable: 'unavailable',
  full: 'overloaded',
  lost: 'unknown',
} as const satisfies Record<string, Failure>

/** Resolves with the reply for the client. Rejects with `malformed` if the other node rejected the request. */
export async function forwardRequest(
  peers: PeerCaller | undefined,
  nodeId: number,
  request: ForwardableRequest,
  principal: string,
): Promise<Uint8Array> {
  const body = packed(envelope, { principal, request: encodeRequest(request) })
  const outcome = (await peers?.call(nodeId, body)) ?? 'unreachable'
  if (outcome === 'rejected') throw malformed(`node ${nodeId} rejected a forwarded request`)
  return typeof outcome === 'string' ? encodeFailure(request.id, failures[outcome]) : outcome
}

/** Throws `malformed`. `request` is only an id if it comes from a newer version. */
export function decodeForwarded(body: Uint8Array): {
  readonly principal: string
  readonly request: ForwardableRequest | { readonly type: 'strange'; readonly id: number }
} {
  const { principal, request: encoded } = unpacked(envelope, body)
  const request = decodeRequest(encoded)
  return { principal, request: isForwardable(request) ? request : { type: 'strange', id: request.id } }
}
