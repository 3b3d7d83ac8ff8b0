/**
 * Builds HTTP responses: JSON bodies and problem details (RFC 9457).
 *
 * A refusal because of a rate limit or an outage says how many seconds to wait before retrying.
 * Source: docs/reference/protocol.md, "Problems".
 */

import { ignoredFieldsHeader, writeIgnoredFields } from '../../../protocol/http/ignored-fields.ts'
import {
  type ProblemCode,
  type ProblemFacts,
  problem,
  problemContentType,
  problems,
} from '../../../protocol/http/problems.ts'
import { statusOfRejection } from '../../../protocol/rejection-codes.ts'
import { frameErrors } from '../../../protocol/socket/frame-errors.ts'
import {
  ClusterError,
  type ClusterErrorCode,
  ReadRefusedError,
  type Rejected,
} from '../../../state-cluster/engine.ts'
import type { HttpAnswer } from '../transport/socket.ts'

const apiHeaders = { 'Cache-Control': 'no-store', 'X-Content-Type-Options': 'nosniff' }

export function jsonAnswer(
  status: number,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): HttpAnswer {
  return {
    status,
    headers: { 'Content-Type': 'application/json', ...apiHeaders, ...headers },
    body: JSON.stringify(body),
  }
}

/** Names a request's unknown fields in a header, and also in the body if that is the JSON of a success. */
export function withIgnoredFields(answer: HttpAnswer, fields: readonly string[]): HttpAnswer {
  const { body, headers } = answer
  const isJson = headers['Content-Type'] === 'application/json' && typeof body === 'string' && body[0] === '{'
  const json = isJson ? JSON.parse(body) : {}
  const ignoredFields = [...(json.ignoredFields ?? []), ...fields]
  return {
    ...answer,
    headers: { ...headers, [ignoredFieldsHeader]: writeIgnoredFields(ignoredFields) },
    body: isJson ? JSON.stringify({ ...json, ignoredFields }) : body,
  }
}

/**
 * Builds the problem response for a code. A 503 has a Retry-After of one second, unless `headers` override
 * it.
 */
export function problemAnswer(
  code: ProblemCode,
  facts: ProblemFacts = {},
  headers: Readonly<Record<string, string>> = {},
): HttpAnswer {
  const status = facts.status ?? problems[code].status
  return {
    status,
    headers: {
      'Content-Type': problemContentType,
      ...apiHeaders,
      ...(status === 401 ? { 'WWW-Authenticate': 'Bearer' } : {}),
      ...(status === 503 ? { 'Retry-After': '1' } : {}),
      ...headers,
    },
    body: JSON.stringify(problem(code, facts)),
  }
}

export function rateAnswer(waitMs: number): HttpAnswer {
  return problemAnswer('rate_limited', {}, { 'Retry-After': String(Math.ceil(waitMs / 1000)) })
}

/** The detail of an `outcome_unknown` that a retry cannot resolve. */
export const forgotten =
  'the request is too old to look up, and retrying will not help: read the auction to see whether it was applied'

/** A rejection with the text of rejection-causes.ts. */
export type Explained = Rejected & { readonly detail?: string | undefined }

/** Facts from the request and its auction that the state machine's reply lacks. */
interface RejectionContext {
  /** The HTTP status for a low bid depends on whether the auction has bids. By default it is assumed to. */
  readonly bidCount?: number | undefined
  /** The `detail` text for each code, such as which field of the terms is invalid and why. */
  readonly details?: { readonly [code in Rejected['code']]?: string | undefined }
}

/** Converts a rejection by the state machine to a problem response. */
export function rejectionAnswer(
  reply: Explained,
  { bidCount = 1, details }: RejectionContext = {},
): HttpAnswer {
  const detail = details?.[reply.code] ?? reply.detail
  if (reply.code === 'outcome_unknown') return problemAnswer(reply.code, { status: 409, detail: forgotten })
  return problemAnswer(reply.code, {
    status: statusOfRejection(reply.code, bidCount),
    ...(detail === undefined ? {} : { detail }),
    ...(reply.askingBid === undefined ? {} : { askingBid: reply.askingBid }),
    ...(reply.closesAt === undefined ? {} : { closesAt: reply.closesAt }),
    ...(reply.incident === undefined ? {} : { incident: reply.incident }),
  })
}

type ClusterFault = 'unavailable' | 'outcome_unknown' | 'overloaded' | 'draining'

const faults: Readonly<Record<ClusterErrorCode, ClusterFault>> = {
  unavailable: 'unavailable',
  // Another server can handle the request, or this one after the upgrade.
  unsupported: 'unavailable',
  unknown: 'outcome_unknown',
  overloaded: 'overloaded',
  replaced: 'unavailable',
  stopped: 'draining',
}

const faultDetails: Readonly<Partial<Record<ClusterErrorCode, string>>> = {
  unavailable: 'no leader of the state nodes is reachable: try again shortly',
  unsupported:
    'the state nodes run an older version that does not support this: the operator must upgrade them',
  replaced:
    'this server was replaced by a restored copy, and changes nothing: ask the organiser for the new address',
  unknown: 'send the request again with the same Idempotency-Key',
}

/** The cause of a failure of the cluster link, if the title of its code does not give it. */
export function faultFacts(error: unknown): ProblemFacts {
  const detail = error instanceof ClusterError ? faultDetails[error.code] : undefined
  return detail === undefined ? {} : { detail }
}

/** Like `faultFacts`, but for the message of an error frame. */
export function faultMessage(code: ClusterErrorCode): string {
  return (code === 'unknown' ? undefined : faultDetails[code]) ?? frameErrors[faultOf(code)].title
}

/** Maps a cluster error code to the code that clients see. */
export function faultOf(code: ClusterErrorCode): ClusterFault {
  return faults[code]
}

/** The code for a failure of the cluster link or a refused read; `undefined` for any other error. */
export function clusterFault(error: unknown): ClusterFault | 'field_invalid' | undefined {
  if (error instanceof ReadRefusedError) return 'field_invalid'
  return error instanceof ClusterError ? faultOf(error.code) : undefined
}
