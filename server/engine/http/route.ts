/**
 * A route pairs an operation of the protocol with its handler.
 *
 * `protocol/operations` defines the paths, methods, roles, parameters and bodies. A handler gets only
 * parameters and bodies that passed their schemas. Source: docs/reference/protocol.md, "HTTP";
 * docs/internals/spec.md HTTP30.
 */

import type { Span } from '../../../lib/runtime/traces.ts'
import { type HttpBodyName, type HttpBodyOf, readHttpBody } from '../../../protocol/http/http-bodies.ts'
import { type HttpQueryName, type HttpQueryOf, readHttpQuery } from '../../../protocol/http/http-queries.ts'
import type { RequestId } from '../../../protocol/ids.ts'
import type { OperationId, OperationOf } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import type { MatchedPerson } from '../../../protocol/values/named-person.ts'
import type { Cluster, SaleView } from '../../../state-cluster/engine.ts'
import type { Identity } from '../auth/auth.ts'
import type { HttpAnswer, HttpRequest } from '../transport/socket.ts'
import { problemAnswer, withIgnoredFields } from './answers.ts'

/** The request as a handler receives it. */
export interface FoundTarget {
  readonly matched: MatchedPerson | undefined
}

export interface Call<Query = unknown> {
  readonly request: HttpRequest
  /** Values of the `:name` parts of the path, decoded. */
  readonly params: Readonly<Record<string, string>>
  readonly query: Query
  readonly identity: Identity | undefined
  /** The client's IP address, taking trusted proxies into account. */
  readonly address: string
  /**
   * A cluster handle whose reads are scheduled round-robin per client, so that another client's flood does
   * not delay them.
   */
  readonly cluster: Cluster
  /** The same for a retry with the same `Idempotency-Key`. */
  readonly requestId: RequestId
  /** For a retry, the time since the first attempt was sent (`Idempotency-Age`). */
  readonly ageMs?: number
  /** Builds the address of an invoice's pay page. Absent without a Stripe key. */
  readonly buildPayUrl?: ((invoiceId: string) => string | undefined) | undefined
  /** Set once the dispatcher has looked for the operation's `target`. */
  readonly target?: FoundTarget
  /** Set if the request is traced. */
  readonly span?: Span
}

export type Outcome = HttpAnswer | Promise<HttpAnswer>

type QueryOf<Id extends OperationId> =
  OperationOf<Id> extends { readonly query: infer Name extends HttpQueryName } ? HttpQueryOf<Name> : undefined

export type BodyOf<Id extends OperationId> =
  OperationOf<Id> extends { readonly body: infer Name extends HttpBodyName }
    ? HttpBodyOf<Name>
    : OperationOf<Id> extends { readonly upload: unknown }
      ? Uint8Array
      : undefined

/** What the dispatcher loads for each kind of resource. A feature adds its own kinds, beside their guards. */
export interface Resources {
  readonly none: undefined
  readonly sale: SaleView
  readonly 'sale-if-any': SaleView | undefined
  readonly admission: SaleView
  readonly 'chosen-sale': SaleView | undefined
  readonly lot: SaleView
  readonly auction: undefined
  readonly subject: undefined
}

/** One handler for each operation, called only if the policy admits the caller. A missing handler is a compile error. */
export type Handlers = {
  readonly [Id in OperationId]: (
    call: Call<QueryOf<Id>>,
    body: BodyOf<Id>,
    resource: Resources[OperationOf<Id>['resource']],
  ) => Outcome
}

/** JSON text, or the bytes of an upload. */
export type Content = string | Uint8Array

export interface Route {
  readonly id: OperationId
  readonly operation: Operation
  handle(call: Call<URLSearchParams>, body: Content): Outcome
}

function refuseMisspeltScope(
  { appliesToAllWithout: scope }: Operation,
  body: object,
  unknownFields: readonly string[],
): HttpAnswer | undefined {
  if (scope === undefined || scope.some((field) => field in body)) return undefined
  const detail = `${unknownFields.join(', ')} is not a field, and without ${scope.join(' or ')} this would apply to all: correct it, or leave it out`
  return problemAnswer('field_invalid', { detail })
}

/** `handle` gets the checked query and body. */
export function routeOf(
  id: OperationId,
  operation: Operation,
  handle: (call: Call, body: unknown) => Outcome,
): Route {
  const { body, query } = operation
  return {
    id,
    operation,
    handle(call, text) {
      const asked = query === undefined ? undefined : readHttpQuery(query, (name) => call.query.get(name))
      if (asked?.ok === false) return problemAnswer('field_invalid', { detail: asked.message })
      const checked = { ...call, query: asked?.query }
      if (typeof text !== 'string') return handle(checked, text)
      if (body === undefined) return handle(checked, undefined)
      const read = readHttpBody(body, text)
      if (!read.ok) return problemAnswer(read.code, { detail: read.message })
      const { ignoredFields } = read
      const doubt = ignoredFields && refuseMisspeltScope(operation, read.body, ignoredFields)
      if (doubt !== undefined) return doubt

      const outcome = handle(checked, read.body)
      if (ignoredFields === undefined) return outcome
      return Promise.resolve(outcome).then((answer) => withIgnoredFields(answer, ignoredFields))
    },
  }
}
