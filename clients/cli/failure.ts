/**
 * Maps errors to exit codes and one-line messages.
 *
 * Exit code 1 means that the server refused, 2 that the command was used wrongly, and 3 that the server could
 * not be reached. Each message says what went wrong and, if possible, what to do. Source:
 * docs/reference/protocol.md, "Command line".
 */

import type { ProblemCode } from '../../protocol/http/problems.ts'
import type { RejectionCode } from '../../protocol/rejection-codes.ts'
import { ClientError, ProblemError } from '../core/errors.ts'

export const exitCodes = { done: 0, refused: 1, usage: 2, unreachable: 3 } as const
export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes]

export interface FailureFacts {
  /** The protocol's error code, if there is one. */
  readonly code?: string
  readonly askingBid?: number
  readonly closesAt?: number
}

/** Ends the run with an exit code other than 0. */
export class CliFailure extends Error {
  readonly exitCode: ExitCode
  readonly facts: FailureFacts
  constructor(exitCode: ExitCode, message: string, facts: FailureFacts = {}) {
    super(message)
    this.name = 'CliFailure'
    this.exitCode = exitCode
    this.facts = facts
  }
}

export function usageFailure(message: string): CliFailure {
  return new CliFailure(exitCodes.usage, message)
}

/** Hints for the error codes whose titles do not say what to do. */
const advice: Readonly<Partial<Record<ProblemCode | RejectionCode, string>>> = {
  would_void: 'on the command line, add --void-written-bids',
  auction_not_found: 'list auctions: martillo auction list',
  token_missing: "use --token, or --data with the server's data folder",
  token_invalid:
    "use --data with the running server's data folder, which is ./demo-data for a demo; or get a new token: martillo buyer add, or martillo token",
  role_missing: 'get a token with that role: martillo token --role ROLE --subject NAME',
  not_the_seller: "use the seller's token, or --data with the server's data folder",
  not_a_bidder: 'get a bidder token: martillo buyer add --name NAME',
  registration_closed: "pass your bidder token with --token, or the server's data folder with --data",
  rate_limited: 'wait a moment and try again',
}

function withAdvice(message: string, code: string): string {
  const text = (advice as Readonly<Record<string, string | undefined>>)[code]
  return text === undefined ? message : `${message} (${text})`
}

function ofProblem({ problem }: ProblemError): CliFailure {
  const { status, code, title, detail, askingBid, closesAt } = problem
  const facts = {
    code,
    ...(askingBid === undefined ? {} : { askingBid }),
    ...(closesAt === undefined ? {} : { closesAt }),
  }
  const text = detail === undefined ? title : `${title}: ${detail}`
  if (status >= 500)
    return new CliFailure(exitCodes.unreachable, `the server could not handle the request: ${text}`, facts)
  if (status === 400) return new CliFailure(exitCodes.usage, withAdvice(text, code), facts)
  // The server's message already names the required role, which is not always that of an operator.
  if (code === 'not_the_seller' && detail !== undefined)
    return new CliFailure(exitCodes.refused, `refused: ${text}`, facts)
  return new CliFailure(exitCodes.refused, withAdvice(`refused: ${text}`, code), facts)
}

const mayHaveCounted = '; if the request arrived, it may have taken effect'

function ofClientError(error: ClientError): CliFailure {
  switch (error.code) {
    case 'unreachable':
      return new CliFailure(
        exitCodes.unreachable,
        `${error.message} (start a server with martillo start, or choose another with --url)${error.idempotencyKey === undefined ? '' : mayHaveCounted}`,
        { code: 'unreachable' },
      )
    case 'outcome_unknown':
    case 'not_placed':
    case 'unexpected_answer':
      return new CliFailure(exitCodes.unreachable, error.message, { code: error.code })
    case 'closed':
    case 'session_ended':
    case 'too_many_pending':
    case 'frame_refused': {
      const refusal = `refused: ${error.message}`
      const message = error.cause === 'token' ? withAdvice(refusal, 'token_invalid') : refusal
      return new CliFailure(exitCodes.refused, message, { code: error.frameCode ?? error.code })
    }
  }
}

/** Converts an expected error to a `CliFailure`. Returns `undefined` for any other error. */
export function failureOf(error: unknown): CliFailure | undefined {
  if (error instanceof CliFailure) return error
  if (error instanceof ProblemError) return ofProblem(error)
  if (error instanceof ClientError) return ofClientError(error)
  return undefined
}
