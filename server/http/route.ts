/**
 * A route: an operation of the contract with the handler that answers it.
 *
 * Paths, methods, roles, parameters and bodies are those of `protocol/operations`. Invariant: a handler gets parameters and a
 * body that passed their schemas. Source: docs/reference/protocol.md, "HTTP"; docs/reference/spec.md HTTP30.
 */

import type { Span } from '../../lib/runtime/traces.ts'
import { type HttpBodyName, type HttpBodyOf, readHttpBody } from '../../protocol/http-bodies.ts'
import { type HttpQueryName, type HttpQueryOf, readHttpQuery } from '../../protocol/http-queries.ts'
import type { RequestId } from '../../protocol/ids.ts'
import { type OperationId, type OperationOf, operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import type { Cluster } from '../../state-cluster/index.ts'
import type { Identity } from '../auth/auth.ts'
import type { HttpAnswer, HttpRequest } from '../transport/socket.ts'
import { problemAnswer, withIgnoredFields } from './answers.ts'

/** What a handler is called with. */
export interface Call<Query = unknown> {
  readonly request: HttpRequest
  /** Values of the `:name` parts of the path, decoded. */
  readonly params: Readonly<Record<string, string>>
  readonly query: Query
  readonly identity: Identity | undefined
  /** The client's address, by the trusted proxies. */
  readonly address: string
  /** Its reads wait for the turn of this client, so the floods of others do not hold them up. */
  readonly cluster: Cluster
  /** The same for a retry with the same `Idempotency-Key`. */
  readonly requestId: RequestId
  /** Of a retry: how long ago the first one was sent (`Idempotency-Age`). */
  readonly ageMs?: number
  /** Where this request is followed. */
  readonly span?: Span
}

export type Outcome = HttpAnswer | Promise<HttpAnswer>

type QueryOf<Id extends OperationId> =
  OperationOf<Id> extends { readonly query: infer Name extends HttpQueryName } ? HttpQueryOf<Name> : undefined

type BodyOf<Id extends OperationId> =
  OperationOf<Id> extends { readonly body: infer Name extends HttpBodyName }
    ? HttpBodyOf<Name>
    : OperationOf<Id> extends { readonly upload: unknown }
      ? Uint8Array
      : undefined

/** One handler for each operation: the table in which a missing one does not compile. */
export type Handlers = {
  readonly [Id in OperationId]: (call: Call<QueryOf<Id>>, body: BodyOf<Id>) => Outcome
}

/** JSON text, or the bytes of an upload. */
export type Content = string | Uint8Array

export interface Route {
  readonly id: OperationId
  readonly operation: Operation
  handle(call: Call<URLSearchParams>, body: Content): Outcome
}

export function routesOf(handlers: Handlers): readonly Route[] {
  return Object.entries(operations).map(([id, operation]) =>
    routeOf(id as OperationId, operation, handlers[id as OperationId] as Handler),
  )
}

type Handler = (call: Call, body: unknown) => Outcome

function routeOf(id: OperationId, operation: Operation, handle: Handler): Route {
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
      const outcome = handle(checked, read.body)
      if (ignoredFields === undefined) return outcome
      return Promise.resolve(outcome).then((answer) => withIgnoredFields(answer, ignoredFields))
    },
  }
}
