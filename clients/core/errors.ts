/**
 * The errors that the client throws, each with a stable code.
 *
 * On a session, a rejected bid is a normal result (`BidOutcome`) rather than an error. Over HTTP it is a
 * `ProblemError` with the rejection code.
 */

import type { Problem } from '../../protocol/http/problems.ts'
import type { FrameErrorCode } from '../../protocol/socket/frame-errors.ts'

export type ClientErrorCode =
  /** The connection could not be made, or no response arrived in time. */
  | 'unreachable'
  /** The session was closed by `close()`, or permanently by the server. */
  | 'closed'
  /** The request may or may not have taken effect. Retry with the same request id. */
  | 'outcome_unknown'
  /** An order over HTTP did not get its turn in time, and was never sent. */
  | 'not_placed'
  /** An order was not sent, because its trading session has lost cancel on disconnect. Send `open_session` again. */
  | 'session_ended'
  /** Too many requests are waiting for a response. */
  | 'too_many_pending'
  /** The response does not follow the protocol. The server is not Martillo, or is a newer version. */
  | 'unexpected_answer'
  /** The server refused the frame itself. `frameCode` gives the reason. */
  | 'frame_refused'

export class ClientError extends Error {
  readonly code: ClientErrorCode
  readonly frameCode: FrameErrorCode | undefined
  /** The key of a write over HTTP. The write may have taken effect, so pass the key when you send it again. */
  declare idempotencyKey?: string
  /** The request id of a bid over a socket. The bid may have counted, so pass the id when you send it again. */
  declare requestId?: string
  constructor(
    code: ClientErrorCode,
    message: string,
    options?: ErrorOptions & { frameCode?: FrameErrorCode },
  ) {
    super(message, options)
    this.name = 'ClientError'
    this.code = code
    this.frameCode = options?.frameCode
  }
}

/** An HTTP error response with problem details (RFC 9457). */
export class ProblemError extends Error {
  readonly problem: Problem
  readonly code: Problem['code']
  /** The key of the write. After a status of 500 or more, pass it when you send the write again. */
  declare idempotencyKey?: string
  constructor(problem: Problem) {
    super(problem.detail === undefined ? problem.title : `${problem.title}: ${problem.detail}`)
    this.name = 'ProblemError'
    this.problem = problem
    this.code = problem.code
  }
}
