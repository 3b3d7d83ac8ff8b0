/**
 * The definition of an HTTP operation, and the problem codes that many operations share.
 *
 * The server takes its paths, methods, permissions, parameters and bodies only from operations
 * (`server/engine/http/http.ts`). It responds with the operation's `answer` or with a problem from `problemsOf`,
 * which the server's tests check.
 * Source: docs/reference/protocol.md, "HTTP"; docs/internals/spec.md HTTP30; RFC 9457.
 */
import type { z } from 'zod'
import { type HttpBodyName, httpBodies } from '../http/http-bodies.ts'
import type { HttpQueryName } from '../http/http-queries.ts'
import {
  backendPermissions,
  bookkeeperPermissions,
  type Permission,
  salePermissions,
} from '../http/permissions.ts'
import type { ProblemCode } from '../http/problems.ts'
import type { Role } from '../socket/server-frames.ts'
import type { Audit, LinkScope } from './effects.ts'

/** What the server loads before it asks the policy. Each kind has a guard (`server/engine/access/guards.ts`). */
export type ResourceKind =
  /** Nothing is loaded, so only a role can grant the permission. */
  | 'none'
  /** The sale that `:id` names. */
  | 'sale'
  /** The same, but a missing sale is left to the handler, so that a repeated removal gets its first response. */
  | 'sale-if-any'
  /** The sale that `:id` names. A request that only sets a tax exemption needs `invoices.adjust` instead of the permission. */
  | 'admission'
  /** The sale that `saleId` names in the body or the query. Without one, the handler decides. */
  | 'chosen-sale'
  /** The sale of the lot that `:id` names. */
  | 'lot'
  /** The lot, draft lot or standalone auction that `:id` names. */
  | 'auction'
  /** The book of the sale, auction, purchase or offer that `:id` names. */
  | 'book'
  /** The same, but `:id` must name a sale. */
  | 'sale-book'
  /** The book of the payment problem that `:id` names. Operators need none, because the payment's sale may be unknown. */
  | 'payment-problem'
  /** The book of a statement, whose owner is `:consignorId`. */
  | 'statement'
  /** The invoice that `:id` names, whose owners are its payer and its payee. */
  | 'invoice'
  /** Nothing is loaded, and `:subject` or `:id` is the owner. It is for the engine, which knows no people. */
  | 'subject'
  /** The person that `:subject` or `:id` names, who is the owner. The handler gets them with all their ids. */
  | 'person'
  /** The same, but a refusal is a 404. */
  | 'person-billing'

/** The person on whom staff act. */
export interface PersonTarget {
  /** A parameter of the path, or else a field of the body. */
  readonly field: string
  readonly among: 'buyers' | 'blocks' | 'staff' | 'sale-staff' | 'everybody'
  /**
   * What happens if nobody matches:
   * - `refuse`: the response is `not_found`.
   * - `ignore`: the same for an address, a number or a name. Any other id succeeds without an audit event, so that a site
   *   can remove a user who never came.
   * - `proceed`: the handler gets the text as an id, because a token needs no record.
   */
  readonly ifUnmatched: 'refuse' | 'ignore' | 'proceed'
  /**
   * The act's `dryRun` also finds a person by an e-mail address, a phone number or a full name. The act itself refuses such a
   * text without `asId`, because the id of a site's user without a record can be somebody else's address.
   */
  readonly searches?: true
}

/** A link's token has only the role `bidder`, so every operation that such a token can reach declares its scope. */
export type Operation = Definition &
  (
    | { readonly link: LinkScope }
    | { readonly link?: never; readonly allow: readonly Exclude<Role, 'bidder'>[] }
  )

/** How a GET behaves as a live read. It follows whatever it reads from the replicated state without any of this. */
export interface Liveness {
  /**
   * `guests` get the same response as an anonymous client, and `operators` the same as each other. The read then runs once
   * for all of them.
   */
  readonly sharedBy?: readonly ('guests' | 'operators')[]
  /** With this query parameter, the response is the caller's own. */
  readonly ownWith?: string
  /** For a list that most bids change, or a long report, so that it does not hold up other reads. */
  readonly urgency?: 'low'
  /** The response also comes from another service, a file, a signer or a count of sockets, and is computed again this often. */
  readonly pollMs?: number
}

interface Definition {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  /** For example, `/auctions/:id/bids`. A final `:rest` parameter also matches slashes. */
  readonly path: string
  /** One sentence for people, without a full stop. */
  readonly summary: string
  /** The request needs one of these roles. Absent: anyone. */
  readonly allow?: readonly Role[]
  readonly resource: ResourceKind
  /** The caller must hold it for the resource. */
  readonly permission: Permission
  /** Fields of the body that need a further permission in the same sale, unless they are absent or `false`. */
  readonly fieldPermissions?: Readonly<Record<string, Permission>>
  /**
   * Callers without the permission may use what is their own. The dispatcher checks the owner of a statement, an invoice or a
   * person. With any other resource, a rule of the policy, the handler or its command must confine such a caller.
   */
  readonly allowsOwn?: true
  /** What is recorded when staff succeed: `byDispatcher(…)`, `byCommand(…)` or nothing. */
  readonly audit: Audit | 'none'
  /** The allowed values of path parameters that are enumerations. All other parameters are ids. */
  readonly parts?: Readonly<Record<string, readonly string[]>>
  readonly query?: HttpQueryName
  readonly body?: HttpBodyName
  /** The fields of the body, and the parameters of the path, in which staff name a person. The rules and the handler get the id that a merge has kept. */
  readonly personFields?: readonly string[]
  readonly target?: PersonTarget
  /** Without any of these fields, the write applies to everybody or everything. An unknown field is then refused, as it may be one of them. */
  readonly appliesToAllWithout?: readonly string[]
  /** Instead of `body`: the request is a file of one of these media types, of at most `uploadBytesMax`. */
  readonly upload?: readonly string[]
  /** The media types of a response that is not JSON. */
  readonly mediaTypes?: readonly string[]
  /** The status of a successful response. */
  readonly status: 101 | 200 | 201 | 204 | 303
  /** The schema of the JSON response. Absent if the response has no body or is not JSON. */
  readonly answer?: z.ZodType
  /** The response body is binary. */
  readonly isBinary?: true
  /** Response headers in addition to the common ones. */
  readonly headers?: readonly ('ETag' | 'Location' | 'Content-Disposition' | 'Missing-Glyphs')[]
  /** Takes `If-Match`. */
  readonly isConditional?: true
  /** The operation's own problem codes, in addition to those that any request can get. */
  readonly refusals?: readonly ProblemCode[]
  /**
   * Skips the read barrier, because the operation reads no replicated state before its command, or only content that is
   * addressed by version. Health probes skip it too.
   */
  readonly skipsBarrier?: true
  readonly live?: Liveness
  /** Not rate limited: a health probe. */
  readonly isProbe?: true
  /** The operation is an older name for another one. */
  readonly isDeprecated?: true
}

/** The roles of which a request needs one: those of `allow`, the bookkeeper for reads of money, and a backend for its permissions. */
export function listRoles({ allow, method, permission }: Operation): readonly Role[] | undefined {
  if (allow === undefined) return undefined
  const roles = [...allow]
  if (method === 'GET' && bookkeeperPermissions.includes(permission)) roles.push('bookkeeper')
  if (allow.includes('operator') && backendPermissions.includes(permission)) roles.push('backend')
  return roles
}

/** The rejections that any request with a command for the state machine can get. */
export const decided = ['duplicate_request_differs', 'limit_exceeded', 'terms_invalid'] as const

/** The rejections of all kinds of bids. */
export const bidRefusals = [
  ...decided,
  'auction_not_found',
  'auction_not_open',
  'auction_closed',
  'own_auction',
  'amount_invalid',
  'quantity_invalid',
  'bid_too_low',
  'bid_too_high',
  'already_leading',
  'buy_now_gone',
  'bid_binding',
  'no_bid',
  'commitment_needed',
  'no_commitments',
  'not_admitted',
  'bidder_blocked',
  'would_lower',
  'multiplier_mismatch',
  'room_only',
  'related_account',
  'deposit_short',
  'over_limit',
] as const

/** The rejections of sellers' and operators' actions on an auction. */
export const manageRefusals = [
  ...decided,
  'auction_not_found',
  'not_the_seller',
  'auction_not_open',
  'auction_closed',
  'not_paused',
  'paddle_needed',
  'state_changed',
] as const

/** The problems that any request can get. */
const always = [
  'field_invalid',
  'request_malformed',
  'token_invalid',
  'rate_limited',
  'headers_too_large',
  'internal',
  'set_aside',
  'unavailable',
  'outcome_unknown',
  'overloaded',
  'draining',
  'version_unsupported',
] as const satisfies readonly ProblemCode[]

const withBody = [
  'malformed_json',
  'not_an_object',
  'too_deep',
  'request_timeout',
  'body_too_large',
  'unsupported_media_type',
] as const satisfies readonly ProblemCode[]

/** Lists every problem code that an operation can respond with. */
export function problemsOf({
  allow,
  body,
  path,
  permission,
  refusals = [],
  resource,
  target,
}: Operation): readonly ProblemCode[] {
  const isForBidders = allow?.length === 1 && allow[0] === 'bidder'
  const ofRole = isForBidders ? 'not_a_bidder' : 'role_missing'
  return [
    ...new Set([
      ...refusals,
      // A path parameter may be impossible to decode.
      ...(path.includes(':') ? (['not_found'] as const) : []),
      // A token from a clerk's link gets `role_missing` outside its sale.
      ...(allow === undefined ? [] : (['token_missing', 'role_missing', ofRole] as const)),
      ...(permission in salePermissions && resource !== 'none' ? (['not_the_seller'] as const) : []),
      ...(target?.searches ? (['several_match'] as const) : []),
      ...(body === undefined ? [] : withBody),
      // This code is used when the amount is the body's only error.
      ...(body !== undefined && 'amount' in httpBodies[body].shape ? (['amount_invalid'] as const) : []),
      ...always,
    ]),
  ]
}
