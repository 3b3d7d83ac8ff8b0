/**
 * Chooses the transport ("carrier"). The default is uWebSockets.js if it loads, and otherwise `node:http` and
 * `ws`.
 *
 * Using the slower transport always logs a warning. A transport that was chosen explicitly never falls back.
 * Source: docs/internals/spec.md EDGE1.
 */
import { openNodeEdge } from './node.ts'
import type { Edge, EdgeHandlers, EdgeOptions } from './socket.ts'
import { EdgeUnavailableError, loadNative, type Native, openNativeEdge } from './uws.ts'

export type Carrier = 'auto' | 'uws' | 'node'

/** The content of the warning about the slower transport. */
export interface CarrierCost {
  readonly reason: string
  readonly cost: string
}

export interface CarrierChoice {
  readonly carrier: Carrier
  /** Called when the slower transport is used. */
  readonly warn: (cost: CarrierCost) => void
  /** Replaced by tests. */
  readonly load?: () => Promise<Native>
}

const nodeCost =
  'using node:http and ws as the transport: messages and requests cost more CPU time than on uWebSockets.js'

/** Loads uWebSockets.js, or says why it is not used. Rejects with `EdgeUnavailableError` if `uws` was named and does not load. */
export async function chooseCarrier({
  carrier,
  load = loadNative,
}: Omit<CarrierChoice, 'warn'>): Promise<{ readonly native: Native } | CarrierCost> {
  if (carrier === 'node') return { reason: 'it is set', cost: nodeCost }
  try {
    return { native: await load() }
  } catch (error) {
    if (carrier === 'uws' || !(error instanceof EdgeUnavailableError)) throw error
    return { reason: error.message, cost: nodeCost }
  }
}

/** Listens. Rejects with `ListenError` (port in use, address not ours), or as `chooseCarrier` does. */
export async function openEdge<SocketSession>(
  choice: CarrierChoice,
  options: EdgeOptions,
  handlers: EdgeHandlers<SocketSession>,
): Promise<Edge> {
  const chosen = await chooseCarrier(choice)
  if ('native' in chosen) return await openNativeEdge(chosen.native, options, handlers)
  choice.warn(chosen)
  return await openNodeEdge(options, handlers)
}
