/**
 * Chooses the transport ("carrier"). The default is uWebSockets.js if it loads, and otherwise `node:http` and
 * `ws`.
 *
 * A transport that was chosen explicitly never falls back.
 * Source: docs/internals/spec.md EDGE1.
 */
import { openNodeEdge } from './node.ts'
import type { Edge, EdgeHandlers, EdgeOptions } from './socket.ts'
import { openNativeEdge } from './uws.ts'
import { EdgeUnavailableError, loadNative, type Native } from './uws-library.ts'

export type Carrier = 'auto' | 'uws' | 'node'

export interface CarrierChoice {
  readonly carrier: Carrier
  /** Called when the slower transport is used. */
  readonly onSlowCarrier: (reason: string) => void
  /** Replaced by tests. */
  readonly load?: () => Native
}

/** Names Node's transport and says why a server with this setting has it, in the words of the start and of `doctor`. */
export function explainNodeCarrier(setting: Carrier): string {
  const why = setting === 'node' ? 'MARTILLO_SERVER_CARRIER selects it' : 'uWebSockets.js does not load here'
  return `Node's own HTTP server, which needs more CPU, because ${why}`
}

/** Loads uWebSockets.js, or says why it is not used. Throws `EdgeUnavailableError` if `uws` was named and does not load. */
export function chooseCarrier({
  carrier,
  load = loadNative,
}: Omit<CarrierChoice, 'onSlowCarrier'>): { readonly native: Native } | { readonly reason: string } {
  if (carrier === 'node') return { reason: 'MARTILLO_SERVER_CARRIER is node' }
  try {
    return { native: load() }
  } catch (error) {
    if (carrier === 'uws' || !(error instanceof EdgeUnavailableError)) throw error
    return { reason: error.message }
  }
}

/** Listens. Rejects with `ListenError` (port in use, address not ours), or as `chooseCarrier` does. */
export async function openEdge<SocketSession>(
  choice: CarrierChoice,
  options: EdgeOptions,
  handlers: EdgeHandlers<SocketSession>,
): Promise<Edge> {
  const chosen = chooseCarrier(choice)
  if ('native' in chosen) return await openNativeEdge(chosen.native, options, handlers)
  choice.onSlowCarrier(chosen.reason)
  return await openNodeEdge(options, handlers)
}
