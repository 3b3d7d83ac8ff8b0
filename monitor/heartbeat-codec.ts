/**
 * The frames that a server sends to a monitor, and the hello of both sides.
 *
 *     heartbeat   [sockets, [[group, epoch] …], cut off?]      every `heartbeatMs`
 *     farewell    []                                            before a planned stop
 *
 * The connection itself is handled by `lib/wire/`. A monitor sends no frames of its own after its hello.
 *
 * Source: docs/internals/spec.md WATCH1 and WATCH2.
 */

import { added, type Codec, count, flag, list, message, type ValueOf } from '../lib/wire/codec.ts'
import type { ConnectionLimits } from '../lib/wire/connection.ts'
import { type Hello, helloWithoutNode } from '../lib/wire/handshake.ts'
import { frameKinds } from '../lib/wire/kinds.ts'
import { malformed, packed, unpacked } from '../lib/wire/tuples.ts'
import type { GroupId, ServerId } from '../protocol/ids.ts'

/** How often a server sends a heartbeat. */
export const heartbeatMs = 60

/**
 * The detector notices silence much earlier, so this timeout only frees connections to machines that are
 * gone. It is twice the longest configurable silence, so a paused monitor finds its connections still open.
 */
export const heartbeatLimits: ConnectionLimits = {
  heartbeatMs: 1_000,
  silentHeartbeatsMax: 120,
  outBytesMax: 64 * 1024,
  greetingMs: 2_000,
}

const heartbeat = message('heartbeat', {
  sockets: count,
  /** The epoch that the server acts under in each group, where it has one. */
  epochs: list(message('epoch', { groupId: count as Codec<GroupId>, epoch: count }), 1_024),
  /** Whether the server cannot reach the state nodes. */
  isCutOff: added(flag),
})

export type Heartbeat = { readonly type: 'heartbeat' } & ValueOf<typeof heartbeat>

export type ServerMessage = Heartbeat | { readonly type: 'farewell' }

export function serverHello(serverId: ServerId, instance: string): Hello {
  return helloWithoutNode('heartbeat', { instance, serverId })
}

/** `name`: as the monitor's certificate names it. */
export function monitorHello(instance: string, name: string): Hello {
  return helloWithoutNode('monitor', { instance, principal: `monitor:${name}` })
}

export function encodeHeartbeat(facts: ValueOf<typeof heartbeat>): Uint8Array {
  return packed(heartbeat, facts)
}

/** Throws `malformed`. */
export function decodeServerMessage(kind: number, body: Uint8Array): ServerMessage {
  if (kind === frameKinds.farewell && body.length === 0) return { type: 'farewell' }
  if (kind !== frameKinds.heartbeat) throw malformed(`a frame of kind ${kind} from a server`)
  return { type: 'heartbeat', ...unpacked(heartbeat, body) }
}
