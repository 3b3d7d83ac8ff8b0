/**
 * What an operation over HTTP is, and the refusals that many share.
 *
 * Invariant: the server has no path, method, role, parameter or body beside those of an operation (`server/http/http.ts`), and
 * answers with its `answer` or with a problem that `problemsOf` lists: the tests of the server hold every answer to it.
 * Source: docs/reference/protocol.md, "HTTP"; docs/reference/spec.md HTTP30; RFC 9457.
 */
import type { z } from 'zod'
import { type HttpBodyName, httpBodies } from '../http-bodies.ts'
import type { HttpQueryName } from '../http-queries.ts'
import type { ProblemCode } from '../problems.ts'
import type { Role } from '../server-frames.ts'

export interface Operation {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  /** As `/auctions/:id/bids`. A last part `:rest` takes slashes too. */
  readonly path: string
  /** One sentence for people, without a full stop. */
  readonly summary: string
  /** The request needs one of these roles. Absent: anyone. */
  readonly allow?: readonly Role[]
  /** Parts of the path that take a few words alone; all others are ids. */
  readonly parts?: Readonly<Record<string, readonly string[]>>
  readonly query?: HttpQueryName
  readonly body?: HttpBodyName
  /** Instead of `body`: the request is a file of one of these media types, of at most `pictureBytesMax`. */
  readonly upload?: readonly string[]
  /** Media types of an answer that is not JSON. */
  readonly mediaTypes?: readonly string[]
  /** Of the answer when nothing is refused. */
  readonly status: 101 | 200 | 201 | 204
  /** Its body in JSON; absent: it has none, or text. */
  readonly answer?: z.ZodType
  /** Its body is bytes. */
  readonly isBinary?: true
  /** Its headers beside those of every answer. */
  readonly headers?: readonly ('ETag' | 'Location')[]
  /** Takes `If-Match`. */
  readonly isConditional?: true
  /** Why it may be refused, beside what can happen to every request. */
  readonly refusals?: readonly ProblemCode[]
  /** Not rate limited: a health probe. */
  readonly isProbe?: true
  /** An older name of another one. */
  readonly isDeprecated?: true
}

/** Of requests that put something into the log. */
export const decided = ['duplicate_request_differs', 'limit_exceeded', 'terms_invalid'] as const

/** Of bids in all their forms. */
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
  'related_account',
  'deposit_short',
  'over_limit',
] as const

/** Of what sellers and operators do to an auction. */
export const manageRefusals = [
  ...decided,
  'auction_not_found',
  'not_the_seller',
  'auction_not_open',
  'auction_closed',
  'not_paused',
  'state_changed',
] as const

/** What can happen to every request, whatever it asks for. */
const always = [
  'field_invalid',
  'request_malformed',
  'token_invalid',
  'rate_limited',
  'headers_too_large',
  'internal',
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

/** Every problem that an operation may be answered with. */
export function problemsOf({ allow, body, path, refusals = [] }: Operation): readonly ProblemCode[] {
  const isForBidders = allow?.length === 1 && allow[0] === 'bidder'
  const ofRole = isForBidders ? 'not_a_bidder' : 'role_missing'
  return [
    ...new Set([
      ...refusals,
      // Where a part of the path is no text.
      ...(path.includes(':') ? (['not_found'] as const) : []),
      ...(allow === undefined ? [] : (['token_missing', ofRole] as const)),
      ...(body === undefined ? [] : withBody),
      // Where its amount is the only fault.
      ...(body !== undefined && 'amount' in httpBodies[body].shape ? (['amount_invalid'] as const) : []),
      ...always,
    ]),
  ]
}
