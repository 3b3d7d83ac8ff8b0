/**
 * Requests from one node to another, and their responses. Both travel on the connection that the caller dialled.
 *
 * The bodies are opaque here: they are link requests that a node forwards (link/service/forwarding.ts).
 * A call is never queued or retried, so it cannot outlive its connection.
 *
 * Source: docs/internals/spec.md LINK18.
 */
import { bytes, count, message, optional } from '../../lib/wire/codec.ts'
import type { Connection } from '../../lib/wire/connection.ts'
import { frameBytesMax } from '../../lib/wire/frame.ts'
import { frameKinds } from '../../lib/wire/kinds.ts'
import { malformed, packed, unpacked } from '../../lib/wire/tuples.ts'

/** Calls share the send buffer with Raft's messages, and must leave most of it to them. */
const waitingBytesMax = 4 * 1024 * 1024

const callFrame = message('call', { id: count, body: bytes(frameBytesMax) })
const responseFrame = message('response', { id: count, body: optional(bytes(frameBytesMax)) })

/**
 * `unreachable` and `full`: nothing was sent. `lost`: the connection closed, and the request may have been served.
 * `rejected`: the other node did not serve it.
 */
export type CallOutcome = Uint8Array | 'unreachable' | 'full' | 'lost' | 'rejected'

/** The calls in flight on one dialled connection. */
export class PeerCalls {
  readonly #connection: Connection
  readonly #awaited = new Map<number, (outcome: CallOutcome) => void>()
  #lastId = 0

  constructor(connection: Connection) {
    this.#connection = connection
  }

  /** Never rejects. */
  async call(body: Uint8Array): Promise<CallOutcome> {
    if (this.#connection.waitingBytes > waitingBytesMax) return 'full'

    const id = ++this.#lastId
    if (!this.#connection.send(frameKinds.peerCall, [packed(callFrame, { id, body })])) return 'unreachable'
    return await new Promise((resolve) => this.#awaited.set(id, resolve))
  }

  /** Throws `malformed`. */
  receive(frame: Uint8Array): void {
    const { id, body } = unpacked(responseFrame, frame)
    const resolve = this.#awaited.get(id)
    if (resolve === undefined) throw malformed(`a response to call ${id}, which waits for none`)

    this.#awaited.delete(id)
    resolve(body ?? 'rejected')
  }

  close(): void {
    for (const resolve of this.#awaited.values()) resolve('lost')
    this.#awaited.clear()
  }
}

/** Serves a call on an accepted connection. `serve` resolves with `undefined` to reject it. Throws `malformed`. */
export function serveCall(
  connection: Connection,
  frame: Uint8Array,
  serve: (body: Uint8Array) => Promise<Uint8Array | undefined> | undefined,
): void {
  const { id, body: request } = unpacked(callFrame, frame)

  void Promise.resolve(serve(request)).then((body) => {
    const response = packed(responseFrame, { id, ...(body && { body }) })
    // Only a closed connection tells the caller that a response will not come.
    if (!connection.send(frameKinds.peerResponse, [response])) connection.close()
  })
}
