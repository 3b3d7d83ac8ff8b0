/**
 * The codes of `{type: "error"}`: faults of a frame or of its session.
 * Invariant: an `error` never means that a bid was refused by a rule (that is `bid_rejected`); where `retry` is true
 * nothing is known to be decided and the same request id may be sent again. Source: docs/reference/websocket.md, "Requests".
 */

export interface FrameErrorMeaning {
  /** Whether sending the same frame again, after a pause, can succeed. */
  readonly retry: boolean
  readonly title: string
}

export const frameErrors = {
  malformed_json: { retry: false, title: 'The text is not valid JSON' },
  malformed_msgpack: { retry: false, title: 'The frame is not valid msgpack, or uses an unsupported type' },
  wrong_encoding: { retry: false, title: 'The frame type (text or binary) does not match the subprotocol' },
  too_deep: { retry: false, title: 'Arrays or objects are nested too deeply' },
  frame_too_large: { retry: false, title: 'The frame is larger than allowed' },
  not_an_object: { retry: false, title: 'A frame must be an object' },
  unknown_type: { retry: false, title: 'Unknown client frame type' },
  field_invalid: { retry: false, title: 'A field is missing or invalid' },
  auction_not_found: { retry: false, title: 'There is no such auction' },
  sale_not_found: { retry: false, title: 'There is no such sale' },
  book_not_found: { retry: false, title: 'There is no such book' },
  not_subscribed: { retry: false, title: 'This session is not subscribed to that auction or stream' },
  role_missing: { retry: false, title: "This session's token is not allowed to read that" },
  cursor_unknown: {
    retry: false,
    title: 'Unknown cursor: the data was restored from a backup, or the cursor is from another deployment',
  },
  history_removed: {
    retry: false,
    title: "The auction's history was removed by the retention policy",
  },
  limit_exceeded: { retry: false, title: 'A session limit has been reached' },
  rate_limited: { retry: true, title: 'Too many frames; slow down' },
  unavailable: { retry: true, title: 'The service is unavailable; the request was not applied' },
  outcome_unknown: {
    retry: true,
    title: 'The outcome is unknown; retry with the same id',
  },
  overloaded: { retry: true, title: 'The server is overloaded; the request was not applied' },
  draining: { retry: true, title: 'This server is stopping; reconnect' },
  internal: { retry: true, title: 'An internal error occurred while handling this frame' },
} as const satisfies Readonly<Record<string, FrameErrorMeaning>>

export type FrameErrorCode = keyof typeof frameErrors
