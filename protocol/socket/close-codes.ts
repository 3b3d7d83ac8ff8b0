/**
 * The WebSocket close codes, and what a client should do after each. Invariant: 4xxx codes are Martillo's own
 * and keep their meaning; `retry` is what clients/core obeys. Source: docs/reference/websocket.md; RFC 6455 §7.4.
 */

export interface CloseMeaning {
  /** A stable identifier, which is also sent as the close reason. */
  readonly reason: string
  /** `soon`: reconnect with back-off; `later`: with the longest back-off; `never`: the same would happen again. */
  readonly retry: 'soon' | 'later' | 'never'
}

export const closeCodes = {
  1001: { reason: 'going_away', retry: 'soon' },
  1008: { reason: 'policy', retry: 'never' },
  1009: { reason: 'frame_too_large', retry: 'later' },
  1011: { reason: 'internal', retry: 'soon' },
  1012: { reason: 'restart', retry: 'soon' },
  1013: { reason: 'overloaded', retry: 'later' },
  4401: { reason: 'token', retry: 'never' },
  4408: { reason: 'heartbeat', retry: 'soon' },
  4413: { reason: 'slow_reader', retry: 'soon' },
  4429: { reason: 'rate', retry: 'later' },
} as const satisfies Readonly<Record<number, CloseMeaning>>

/**
 * A client sends this code when it gives up a socket but still wants a connection. Lots can then wait for its bidder, but not
 * for one who leaves on purpose, with 1000 or without a code.
 */
export const abandonedCode = 4000

export type CloseCode = keyof typeof closeCodes

/** For the reference. It is a table of its own, so that client bundles omit it. */
export const closeTitles: Readonly<Record<string, string>> = {
  1001: 'The server or its network is going away',
  1008: 'The session violated the protocol',
  1009: 'A frame was larger than allowed',
  1011: 'An internal server error ended the session',
  1012: 'The server is restarting; reconnect',
  1013: 'The server is overloaded; retry later',
  4401: 'The token is not valid or has expired',
  4408: 'The client was idle for too long',
  4413: 'The client reads too slowly for its private frames',
  4429: 'The client kept exceeding its rate limit',
} satisfies Record<CloseCode, string>

/** Looks up a close code. Codes that Martillo does not define, such as 1006 for a broken network, get `retry: 'soon'`. */
export function meaningOfClose(code: number): CloseMeaning {
  const known = (closeCodes as Readonly<Record<number, CloseMeaning>>)[code]
  return known ?? { reason: 'connection_lost', retry: 'soon' }
}
