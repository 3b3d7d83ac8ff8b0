/**
 * Every HTTP error, by its stable code (RFC 9457, `application/problem+json`). Each rejection of the state machine is a
 * problem with the same code. docs/reference/codes.md is generated from this table.
 * The server decides which request gets which problem. Source: docs/reference/protocol.md, "HTTP"; RFC 9457 §3.
 */
import { z } from 'zod'
import type { Amount } from '../money.ts'
import { type ConsignedLotBody, consignedLotBody } from '../office/billing/consignors.ts'
import { type DuplicateBody, duplicatesBody } from '../office/guests.ts'
import { type RejectionCode, rejections } from '../rejection-codes.ts'
import { instantMs, unitPrice } from '../values/fields.ts'

export interface ProblemMeaning {
  readonly status: number
  /** One sentence for people, without a full stop. */
  readonly title: string
}

const edgeProblems = {
  malformed_json: { status: 400, title: 'The body is not valid JSON' },
  not_an_object: { status: 400, title: 'The body is not an object' },
  too_deep: { status: 400, title: 'Arrays or objects are nested too deeply' },
  field_invalid: { status: 400, title: 'A field or parameter is missing or invalid' },
  request_malformed: { status: 400, title: 'The HTTP request is malformed' },
  token_missing: { status: 401, title: 'A token is required' },
  token_invalid: { status: 401, title: 'The token is not valid or has expired' },
  role_missing: { status: 403, title: 'The token does not have the required role' },
  registration_closed: { status: 403, title: 'Registration is closed' },
  not_found: { status: 404, title: 'There is nothing at this path' },
  method_not_allowed: { status: 405, title: 'This method is not allowed for this path' },
  likely_duplicate: { status: 409, title: 'This person may already be registered' },
  consignor_has_lots: { status: 409, title: 'Lots use this code or name, so say whether they follow' },
  several_match: { status: 409, title: 'More than one person matches' },
  bidders_reconnecting: { status: 409, title: 'Online bidders are reconnecting after a server has failed' },
  cards_off: { status: 409, title: 'Card payments are not set up' },
  card_refused: { status: 409, title: 'This cannot be done by card' },
  cursor_unknown: {
    status: 410,
    title: 'Unknown cursor: the data was restored from a backup, or the cursor is from another deployment',
  },
  history_removed: {
    status: 410,
    title: "The auction's history was removed by the retention policy",
  },
  request_timeout: { status: 408, title: 'The request took too long to arrive' },
  body_too_large: { status: 413, title: 'The body is larger than allowed' },
  unsupported_media_type: { status: 415, title: 'The body must be application/json' },
  upgrade_required: { status: 426, title: 'This path requires a WebSocket upgrade' },
  rate_limited: { status: 429, title: 'Too many requests; slow down' },
  headers_too_large: { status: 431, title: 'The headers are larger than allowed' },
  internal: { status: 500, title: 'An internal server error occurred' },
  stripe_unavailable: { status: 502, title: 'Stripe did not respond; it is safe to try again' },
  unavailable: { status: 503, title: 'The service is unavailable; the request was not applied' },
  overloaded: { status: 503, title: 'The server is overloaded; the request was not applied' },
  draining: { status: 503, title: 'This server is stopping' },
  version_unsupported: { status: 505, title: 'This HTTP version is not supported' },
} as const satisfies Readonly<Record<string, ProblemMeaning>>

export const problems = { ...rejections, ...edgeProblems } as const

export type ProblemCode = keyof typeof edgeProblems | RejectionCode

/** The second HTTP status of the codes that can have two. */
const otherStatuses: { readonly [Code in ProblemCode]?: number } = {
  // With no earlier bid to conflict with, the bid itself is invalid.
  bid_too_low: 422,
  bid_too_high: 422,
  // The request is too old for a retry to help.
  outcome_unknown: 409,
  // `If-Match` names another version.
  state_changed: 412,
}

/** Every status that a problem of this code can have, the usual one first. */
export function statusesOf(code: ProblemCode): readonly number[] {
  const other = otherStatuses[code]
  const { status } = problems[code]
  return other === undefined ? [status] : [status, other]
}

/** The body of a problem with one of these codes. */
export const problemBody = (codes: readonly ProblemCode[]) =>
  z.strictObject({
    type: z.string().describe('A relative reference into the catalogue of codes'),
    title: z.string(),
    status: z.int(),
    code: z.enum(codes as [ProblemCode, ...ProblemCode[]]),
    detail: z
      .string()
      .exactOptional()
      .describe('Details of this occurrence, such as the field and the expected value'),
    askingBid: unitPrice
      .exactOptional()
      .describe('For a rejected bid: the amount that would have been accepted'),
    closesAt: instantMs.exactOptional(),
    balance: z
      .int()
      .exactOptional()
      .describe('For a refused payment, refund or payout: the current balance of the invoice or statement'),
    duplicates: duplicatesBody.exactOptional().describe('For `likely_duplicate`: the similar people'),
    lots: z
      .array(consignedLotBody)
      .readonly()
      .exactOptional()
      .describe('For `consignor_has_lots`: the lots in question'),
    incident: z
      .string()
      .exactOptional()
      .describe('For `internal` and `set_aside`: the id under which the log and the office show the failure'),
  })
export type Problem = z.infer<ReturnType<typeof problemBody>>

/** The fields of a problem response other than its code. */
export interface ProblemFacts {
  /** Instead of the code's own status, where it has two (a bid below the opening bid). */
  readonly status?: number
  readonly detail?: string
  readonly askingBid?: Amount
  readonly closesAt?: number
  readonly balance?: number
  readonly duplicates?: readonly DuplicateBody[]
  readonly lots?: readonly ConsignedLotBody[]
  readonly incident?: string
}

export const problemContentType = 'application/problem+json'

export function problem(code: ProblemCode, facts: ProblemFacts = {}): Problem {
  const { status, title } = problems[code]
  return { type: `/problems/${code}`, title, status, code, ...facts }
}
