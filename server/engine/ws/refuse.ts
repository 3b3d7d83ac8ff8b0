/**
 * Answers a frame with an error, which leaves the socket open. Only a fault outside a frame's handler closes it.
 *
 * Invariant: the answer repeats the id of the frame, where it has one. Source: docs/reference/websocket.md.
 */
import type { ClientFrame, FrameId } from '../../../protocol/socket/client-frames.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import { type FrameErrorCode, frameErrors } from '../../../protocol/socket/frame-errors.ts'
import type { ServerMetrics } from '../metrics.ts'
import type { SocketSession } from './socket-session.ts'

export interface FrameError {
  readonly code: FrameErrorCode
  readonly message: string
  readonly retryAfterMs?: number
  readonly final?: true
}

/** The error for a bid that is refused because too many others are waiting. */
export const tooBusy: FrameError = { code: 'overloaded', message: frameErrors.overloaded.title }

export function refuse(session: SocketSession, replyTo: FrameId | undefined, error: FrameError): void {
  session.send(encodeServerFrame({ type: 'error', ...(replyTo === undefined ? {} : { replyTo }), ...error }))
}

export interface FaultContext {
  readonly metrics: ServerMetrics
  /** Reports an exception in a frame's handler. The client has already been sent an error. */
  readonly fault: (error: unknown, where: string) => void
}

/** Responds to a frame whose handler failed with an `internal` error, and reports the failure. */
export function refuseByFault(
  { metrics, fault }: FaultContext,
  session: SocketSession,
  { id, type }: Pick<ClientFrame, 'id' | 'type'>,
  error: unknown,
): void {
  refuse(session, id, { code: 'internal', message: 'an internal error occurred while handling this frame' })
  metrics.frameErrors.add(1, { code: 'internal' })
  fault(error, type)
}

/** Runs a session's scheduled work. An error closes the session, where it would otherwise end the process. */
export function runGuarded(
  context: FaultContext,
  session: SocketSession,
  where: string,
  work: () => void,
): void {
  try {
    work()
  } catch (error) {
    session.close(1011)
    context.fault(error, where)
  }
}

export const noMemory: FrameError = {
  code: 'overloaded',
  message: 'this server has no memory for more subscriptions of this client: end some, or use HTTP',
}
